//! Creates the files of a chart.

use crate::experiment::{ChartKind, Drawn, Experiment, Measured, drawn};
use crate::report::chart::{compose, csv, distribution, paint, picture::Picture, timeline};
use crate::report::json::ENGINE;
use crate::scenario::Finished;
use crate::spec::escape;

/// The files of a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Files {
    /// The picture as SVG.
    pub svg: String,
    /// The picture as PNG.
    pub png: Vec<u8>,
    /// The numbers as CSV.
    pub csv: String,
}

/// Creates the chart of an experiment from its samples and from the numbers estimated from them.
///
/// # Errors
/// If the picture cannot be drawn.
pub fn of_measured(experiment: &Experiment, measured: &Measured, numbers: &[Drawn]) -> Result<Files, String> {
    let distributed = matches!(experiment.file.chart, ChartKind::Cumulative | ChartKind::Histogram);
    if distributed {
        let picture = distribution::distribution(experiment, measured, caption(experiment, "no interval"));
        return painted(&picture, csv::of_samples(experiment, measured));
    }
    let interval = match (experiment.file.metric.finds_maximum(), experiment.file.chart) {
        (true, _) | (_, ChartKind::Heat | ChartKind::Step) => "no interval",
        _ => "95 % intervals",
    };
    let mut picture = compose::compose(experiment, numbers, caption(experiment, interval));
    let mut csv = csv::of_points(experiment, numbers);
    if let Some((below, measured)) = experiment.below.as_ref().zip(measured.below.as_ref()) {
        let numbers = drawn(below, measured);
        let mut second = compose::compose(below, &numbers, Vec::new());
        second.legend.retain(|entry| !picture.legend.contains(entry));
        picture.legend.extend(second.legend);
        picture.panels.extend(second.panels);
        csv.extend(csv::of_points(below, &numbers).lines().skip(1).map(|line| format!("below-{line}\n")));
    }
    painted(&picture, csv)
}

/// Creates the chart of a single run.
///
/// # Errors
/// If the picture cannot be drawn.
pub fn of_run(experiment: &Experiment, run: &Finished) -> Result<Files, String> {
    let file = &experiment.points[0].ready.scenario().file;
    let (length, workload) = (file.run.length, file.workload.operations);
    let picture = timeline::timeline(experiment, run, length, caption(experiment, "one run"));
    let events = run.recording.as_ref().map(|recording| timeline::events(recording, length)).unwrap_or_default();
    painted(&picture, csv::of_timeline(&timeline::intervals(run, workload, length), &events))
}

/// Draws a picture and escapes its texts, because they come from files of the user.
fn painted(picture: &Picture, csv: String) -> Result<Files, String> {
    let picture = picture.with_texts(&|text| escape::line(text).into_owned());
    let svg = escape::lines(&paint::svg(&picture)?).into_owned();
    Ok(Files { svg, png: paint::png(&picture)?, csv: escape::lines(&csv).into_owned() })
}

/// Returns the caption: the experiment, the number of runs and the source.
fn caption(experiment: &Experiment, interval: &str) -> Vec<String> {
    let file = &experiment.file;
    let seeds = file.seeds.count();
    let runs = match file.chart {
        ChartKind::Timeline => format!("seed {}", file.seeds.first),
        _ => format!("{seeds} seeds per point ({})", file.seeds),
    };
    let (id, source) = (&experiment.id, &file.source);
    vec![format!("{id} · {runs} · {interval} · {ENGINE}"), source.clone()]
}
