//! Creates the files of a chart.

use crate::chart::{canvas::Style, caption::caption};
use crate::chart::{compose, csv, distribution, paint, picture::Picture, timeline};
use splitbrain_core::spec::escape;
use splitbrain_experiment::{ChartKind, Drawn, Experiment, Measured, drawn, judge};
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

/// Creates the chart of an experiment from its samples and from the numbers estimated from them.
///
/// # Errors
/// If the picture cannot be drawn.
pub fn of_measured(
    experiment: &Experiment,
    measured: &Measured,
    numbers: &[Drawn],
    style: Style,
) -> Result<Files, String> {
    let mut findings = judge(experiment, numbers);
    if matches!(experiment.file.chart, ChartKind::Cumulative | ChartKind::Histogram) {
        let mut picture = distribution::distribution(experiment, measured);
        picture.caption = caption(experiment, Some(measured), &findings);
        return painted(&picture, csv::of_samples(experiment, measured), style);
    }
    let mut picture = compose::compose(experiment, numbers);
    let mut csv = csv::of_points(experiment, numbers);
    if let Some((below, measured)) = experiment.below.as_ref().zip(measured.below.as_ref()) {
        let numbers = drawn(below, measured);
        let mut second = compose::compose(below, &numbers);
        findings.extend(judge(below, &numbers));
        second.legend.retain(|entry| !picture.legend.contains(entry));
        picture.legend.extend(second.legend);
        picture.panels.extend(second.panels);
        csv.extend(csv::of_points(below, &numbers).lines().skip(1).map(|line| format!("below-{line}\n")));
    }
    picture.caption = caption(experiment, Some(measured), &findings);
    painted(&picture, csv, style)
}

/// Creates the chart of a single run.
///
/// # Errors
/// If the picture cannot be drawn.
pub fn of_run(experiment: &Experiment, run: &Finished, style: Style) -> Result<Files, String> {
    let file = &experiment.points[0].ready.scenario().file;
    let (length, workload) = (file.run.length, file.workload.operations);
    let picture = Picture { caption: caption(experiment, None, &[]), ..timeline::timeline(experiment, run, length) };
    let events = run.recording.as_ref().map(|recording| timeline::events(recording, length)).unwrap_or_default();
    painted(&picture, csv::of_timeline(&timeline::intervals(run, workload, length), &events), style)
}

/// Draws a picture and escapes its texts, because they come from files of the user.
fn painted(picture: &Picture, csv: String, style: Style) -> Result<Files, String> {
    let picture = picture.with_texts(&|text| escape::line(text).into_owned());
    let svg = escape::lines(&paint::svg(&picture, style)?).into_owned();
    Ok(Files { svg, png: paint::png(&picture, style)?, csv: escape::lines(&csv).into_owned() })
}
