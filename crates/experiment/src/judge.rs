//! Compares the measurements with the laws. No other module sees both.

mod cliff;
mod curve;

use crate::Metric;
use crate::estimate::{Estimate, value_of};
use crate::file::{ExperimentFile, LawLine};
use crate::law::{ChartPoint, Expectation};
use crate::load::{Experiment, Point};
use crate::measure::Measured;
use splitbrain_core::spec::measure::{Sample, Unit};

pub use cliff::may_be;

/// A value in the chart: the measurement of one series at one position.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Drawn {
    /// The index of the series.
    pub series: usize,
    /// The index of the position on the x axis.
    pub x: usize,
    /// The index of the position on the y axis; 0 if there is no y axis.
    pub y: usize,
    /// The number of nodes in the scenario at this point.
    pub nodes: u32,
    /// The value in the unit of the chart; `None` if there was nothing to measure.
    pub estimate: Option<Estimate>,
}

/// The result of comparing a law with the measurement.
#[derive(Clone, Debug, PartialEq)]
pub struct Finding {
    /// The name of the law in the legend.
    pub law: String,
    /// The expected result of the comparison.
    pub expectation: Expectation,
    /// Whether the expectation is met. This is always true for laws that are only shown for reference.
    pub kept: bool,
    /// Whether the comparison could have failed.
    pub tested: bool,
    /// A description of what was measured.
    pub evidence: String,
}

/// Returns the values to draw, sorted by series, then by x, then by y.
pub fn drawn(experiment: &Experiment, measured: &Measured) -> Vec<Drawn> {
    let points: Vec<(&Point, &Vec<Sample>)> = experiment.points.iter().zip(&measured.samples).collect();
    if experiment.file.metric.finds_maximum() {
        return climbed(experiment, &points);
    }
    let one = |(place, point): (usize, &Point)| Drawn {
        series: point.series,
        x: point.x,
        y: point.y,
        nodes: experiment.nodes(point),
        estimate: measured.estimate(&experiment.file, place).map(|found| shown(&experiment.file, found)),
    };
    experiment.points.iter().enumerate().map(one).collect()
}

fn shown(file: &ExperimentFile, found: Estimate) -> Estimate {
    let both = |(low, high): (f64, f64)| (file.shown(low), file.shown(high));
    Estimate { value: file.shown(found.value), interval: both(found.interval), ..found }
}

/// Returns for each series and each x the largest y up to which all operations were completed in every run.
fn climbed(experiment: &Experiment, points: &[(&Point, &Vec<Sample>)]) -> Vec<Drawn> {
    let mut drawn = Vec::new();
    for series in 0..experiment.file.series.len() {
        for x in 0..experiment.xs.len() {
            let column: Vec<_> = points.iter().filter(|(point, _)| point.series == series && point.x == x).collect();
            let Some((first, _)) = column.first() else { continue };
            let holds = |(_, samples): &&&(&Point, &Vec<Sample>)| {
                !samples.is_empty() && samples.iter().all(|sample| *sample == Sample::Outcome(true))
            };
            let highest = column.iter().take_while(holds).last();
            let value = highest.map(|(point, _)| experiment.ys[point.y].0);
            let samples = column.iter().map(|(_, samples)| samples.len()).sum();
            let sure = |value| Estimate { value, interval: (value, value), samples, sure: true };
            drawn.push(Drawn { series, x, y: 0, nodes: experiment.nodes(first), estimate: value.map(sure) });
        }
    }
    drawn
}

/// Returns the prediction of a law at the position of a value.
pub fn law_at(experiment: &Experiment, line: &LawLine, drawn: &Drawn) -> Option<f64> {
    let (x, y) = (experiment.xs[drawn.x].0, experiment.ys[drawn.y].0);
    line.law.at(ChartPoint { x, y, nodes: drawn.nodes })
}

/// Compares the laws of all plots with the samples.
pub fn findings(experiment: &Experiment, measured: &Measured) -> Vec<Finding> {
    let plots = experiment.plots().zip(measured.plots());
    plots.flat_map(|(plot, measured)| findings_of_plot(plot, measured)).collect()
}

/// Compares the laws of the uppermost plot with the samples.
pub fn findings_of_plot(experiment: &Experiment, measured: &Measured) -> Vec<Finding> {
    // `tolerated` combines several points into one value, and has already looked at every run.
    let samples = if experiment.file.metric.finds_maximum() { &[] } else { &measured.samples[..] };
    compare(experiment, &drawn(experiment, measured), samples)
}

/// A value of the chart, with the samples of its runs.
struct Observed<'a> {
    number: &'a Drawn,
    samples: &'a [Sample],
}

impl Observed<'_> {
    /// Returns the value of each run with its seed. Without samples, returns the combined value.
    fn runs(&self, file: &ExperimentFile) -> Vec<(f64, Option<u64>)> {
        if self.samples.is_empty() {
            return self.number.estimate.iter().map(|found| (found.value, None)).collect();
        }
        let runs = self.samples.iter().zip(file.seeds.all());
        runs.filter_map(|(sample, seed)| Some((file.shown(value_of(*sample)?), Some(seed)))).collect()
    }
}

/// Whether the expectation is met, whether anything was tested, and a description.
type Comparison = (bool, bool, String);

/// Compares all laws with the values, and with the samples of their runs if there are any.
pub fn compare(experiment: &Experiment, numbers: &[Drawn], samples: &[Vec<Sample>]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for line in &experiment.file.laws {
        let mut observed = Vec::new();
        for (place, number) in numbers.iter().enumerate() {
            if line.is_about(&experiment.file.series[number.series].name) {
                observed.push(Observed { number, samples: samples.get(place).map_or(&[], Vec::as_slice) });
            }
        }

        let (kept, tested, evidence) = match (line.holds, line.law.cliff().zip(line.law.direction(line.holds))) {
            (Expectation::Reference, _) => (true, false, "shown for reference, not tested".to_owned()),
            (expectation, Some(threshold)) => cliff::compare(experiment, expectation, threshold, &observed),
            (_, None) => curve::compare(experiment, line, &observed),
        };
        findings.push(Finding { law: line.name.clone(), expectation: line.holds, kept, tested, evidence });
    }
    findings
}

/// Formats the value of a run, or a combined value.
fn in_run(file: &ExperimentFile, (value, seed): (f64, Option<u64>)) -> String {
    match (seed, &file.metric) {
        (Some(seed), Metric::Violations { .. }) if value > 0.0 => format!("a violation in seed {seed}"),
        (Some(seed), _) => format!("{} in seed {seed}", amount(file, value)),
        (None, _) => amount(file, value),
    }
}

/// Formats a value with its unit.
pub(crate) fn amount(file: &ExperimentFile, value: f64) -> String {
    let short = |value: f64, places: usize| {
        let text = format!("{value:.places$}");
        if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.').to_owned() } else { text }
    };
    match (file.metric.unit(), &file.times) {
        (Unit::Share, _) => format!("{} %", short(value * 100.0, 2)),
        (Unit::Time, None) => format!("{} ms", short(value, 2)),
        (Unit::Time, Some(multiple)) => format!("{} {}", short(value, 3), multiple.name),
        (Unit::Number, _) => short(value, 4),
    }
}
