//! Creates the files of a chart.

use crate::chart::{canvas::Style, caption::caption, compose, csv, distribution, paint, picture::Picture, timeline};
use crate::charted::Results;
use splitbrain_core::spec::escape;
use splitbrain_experiment::{ChartKind, Drawn, Experiment, Measured, drawn};
use splitbrain_scenario::Finished;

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

/// Creates the same chart with the results of its controls in the caption.
///
/// # Errors
/// If the picture cannot be drawn.
pub fn of_results(
    experiment: &Experiment,
    measured: &Measured,
    numbers: &[Drawn],
    results: &Results,
    style: Style,
) -> Result<Files, String> {
    let caption = caption(experiment, Some(measured), results);
    if matches!(experiment.file.chart, ChartKind::Cumulative | ChartKind::Histogram) {
        let picture = Picture { caption, ..distribution::distribution(experiment, measured) };
        return painted(&picture, csv::of_samples(experiment, measured), style);
    }

    let mut picture = Picture { caption, ..compose::compose(experiment, measured, numbers) };
    let mut plots = vec![(experiment, numbers.to_vec())];
    for (plot, measured) in experiment.plots().zip(measured.plots()).skip(1) {
        let numbers = drawn(plot, measured);
        let mut next = compose::compose(plot, measured, &numbers);
        next.legend.retain(|entry| !picture.legend.contains(entry));
        picture.legend.extend(next.legend);
        picture.panels.extend(next.panels);
        plots.push((plot, numbers));
    }
    painted(&picture, csv::of_plots(&plots), style)
}

/// Creates the chart of a single run.
///
/// # Errors
/// If the picture cannot be drawn.
pub fn of_run(experiment: &Experiment, run: &Finished, style: Style) -> Result<Files, String> {
    let file = &experiment.points[0].ready.scenario().file;
    let (length, workload) = (file.run.length, file.workload.operations);
    let picture = Picture {
        caption: caption(experiment, None, &Results::default()),
        ..timeline::timeline(experiment, run, length)
    };
    let events = run.recording.as_ref().map(|recording| timeline::events(recording, length)).unwrap_or_default();
    painted(&picture, csv::of_timeline(&timeline::intervals(run, workload, length), &events), style)
}

/// Draws a picture and escapes its texts, because they come from files of the user.
pub(super) fn painted(picture: &Picture, csv: String, style: Style) -> Result<Files, String> {
    let picture = picture.with_texts(&|text| escape::line(text).into_owned());
    let svg = escape::lines(&paint::svg(&picture, style)?).into_owned();
    Ok(Files { svg, png: paint::png(&picture, style)?, csv: escape::lines(&csv).into_owned() })
}
