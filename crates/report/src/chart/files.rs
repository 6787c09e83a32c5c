//! Creates the files of a chart.

use crate::chart::picture::{Entry, LAW, Look, Picture, Texts};
use crate::chart::{bars, canvas::Style, compose, csv, distribution, heat, paint, timeline};
use crate::files::json::ENGINE;
use crate::text::experiment::dot::{Plot, Shown, plots};
use crate::text::experiment::timeline::Timeline;
use crate::text::experiment::{Results, caption, target};
use splitbrain_core::text::escape;
use splitbrain_experiment::{ChartKind, Drawn, Expectation, Experiment, Measured, Unit};
use splitbrain_scenario::Finished;

/// The files of a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Files {
    /// The picture as SVG.
    pub svg: String,
    /// The picture as PNG. It is empty in WebAssembly.
    pub png: Vec<u8>,
    /// The numbers as CSV.
    pub csv: String,
}

/// Creates the chart of an experiment. `numbers` are those of its first plot.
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
    let plots = plots(experiment, measured, numbers, &results.hidden);
    let mut picture = picture_of(&plots[0]);
    for plot in &plots[1..] {
        let mut next = picture_of(plot);
        next.legend.retain(|entry| !picture.legend.contains(entry));
        picture.legend.extend(next.legend);
        picture.panels.extend(next.panels);
    }

    picture.explain_marks("99.9 %");
    picture.legend.extend(unseen(&plots));

    let mut subtitles = vec![caption::subtitle(experiment)];
    subtitles.append(&mut picture.texts.subtitles);
    if plots.iter().any(|plot| plot.has_wide_intervals()) {
        subtitles.push("Brackets hold the 99.9 % confidence interval, if it is wide.".to_owned());
    }
    subtitles.extend(target::answers(&plots[0]).into_iter().map(|answer| answer.sentence));
    let is_distribution = matches!(experiment.file.chart, ChartKind::Cumulative | ChartKind::Histogram);
    if is_distribution {
        // A distribution has no laws in its legend.
        let tested = results.findings.iter().filter(|finding| finding.expectation != Expectation::Reference);
        subtitles.extend(tested.map(|finding| format!("{} ({})", finding.law, compose::verdict(finding))));
    }
    picture.texts = Texts { subtitles, ..texts(experiment, results) };
    painted(&picture, if is_distribution { csv::of_samples(&plots[0]) } else { csv::of_plots(&plots) }, style)
}

fn picture_of(plot: &Plot<'_>) -> Picture {
    match plot.experiment.file.chart {
        ChartKind::Cumulative | ChartKind::Histogram => distribution::distribution(plot),
        ChartKind::Heat => heat::heat(plot),
        ChartKind::Bars => bars::bars(plot),
        ChartKind::Line | ChartKind::Step | ChartKind::Timeline => compose::lines(plot),
    }
}

/// Runs that all give 0 have no interval, but they do not show that nothing else can happen.
fn unseen(plots: &[Plot<'_>]) -> Option<Entry> {
    let counts_events = |plot: &&Plot| plot.experiment.file.metric.unit() != Unit::Time;
    let is_unseen = |shown: &Shown| shown.is_unanimous && shown.dot.is_some_and(|dot| dot.value == 0.0);
    let plot = plots.iter().filter(counts_events).find(|plot| plot.shown.iter().any(is_unseen))?;
    let name = format!("0 means: none in {} runs", plot.experiment.file.seeds.count());
    Some(Entry { name, colour: LAW, sample: Look::Blank })
}

fn texts(experiment: &Experiment, results: &Results) -> Texts {
    let origin = [("command", results.command(experiment)), ("version", ENGINE.to_owned())];
    let details = results.details(experiment).into_iter().chain(origin);
    Texts {
        subtitles: vec![caption::subtitle(experiment)],
        warnings: results.warnings().iter().map(|warning| format!("Warning: {warning}")).collect(),
        details: details.map(|(heading, text)| format!("{heading}: {text}")).collect(),
    }
}

/// Creates the chart of a single run.
///
/// # Errors
/// If the picture cannot be drawn.
pub fn of_run(experiment: &Experiment, run: &Finished, results: &Results, style: Style) -> Result<Files, String> {
    let timeline = Timeline::of(experiment, run);
    let picture =
        Picture { texts: texts(experiment, results), ..timeline::timeline(&experiment.file.question, &timeline) };
    painted(&picture, csv::of_timeline(&timeline), style)
}

/// Draws a picture and escapes its texts, because they come from files of the user.
pub(super) fn painted(picture: &Picture, csv: String, style: Style) -> Result<Files, String> {
    let picture = picture.with_texts(&|text| escape::line(text).into_owned());
    let svg = escape::lines(&paint::svg(&picture, style)?).into_owned();
    let png = if cfg!(target_family = "wasm") { Vec::new() } else { paint::png(&picture, style)? };
    Ok(Files { svg, png, csv: escape::lines(&csv).into_owned() })
}
