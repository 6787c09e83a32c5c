//! Compares the measurements with the laws. No other module sees both.

use crate::estimate::{Estimate, cannot_disagree, estimate};
use crate::file::{ExperimentFile, LawLine};
use crate::law::{ChartPoint, Direction, Expectation};
use crate::load::{Experiment, Point};
use crate::measure::Measured;
use splitbrain_core::spec::measure::{Sample, Unit};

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
    let one = |(point, samples): &(&Point, &Vec<Sample>)| Drawn {
        series: point.series,
        x: point.x,
        y: point.y,
        nodes: experiment.nodes(point),
        estimate: estimate(samples, experiment.file.statistic).map(|found| shown(&experiment.file, found)),
    };
    points.iter().map(one).collect()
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

/// Compares the laws of both plots with the samples.
pub fn findings(experiment: &Experiment, measured: &Measured) -> Vec<Finding> {
    let plots = [(experiment, measured)].into_iter().chain(experiment.below.as_deref().zip(measured.below.as_deref()));
    plots.flat_map(|(plot, measured)| judge(plot, &drawn(plot, measured))).collect()
}

/// Compares all laws with the values.
pub fn judge(experiment: &Experiment, numbers: &[Drawn]) -> Vec<Finding> {
    experiment.file.laws.iter().map(|line| one(experiment, line, numbers)).collect()
}

fn one(experiment: &Experiment, line: &LawLine, numbers: &[Drawn]) -> Finding {
    let about = |number: &&Drawn| line.is_about(&experiment.file.series[number.series].name);
    let (law, expectation) = (line.name.clone(), line.holds);
    if expectation == Expectation::Reference {
        let evidence = "shown for reference, not tested".to_owned();
        return Finding { law, expectation, kept: true, tested: false, evidence };
    }
    let finding = |(kept, tested, evidence)| Finding { law: law.clone(), expectation, kept, tested, evidence };
    if let (Some(place), Some(direction)) = (line.law.cliff(), line.law.direction(expectation)) {
        let Seen { most, wrong, tested } = cliff(experiment, place, direction, numbers.iter().filter(about));
        let (one, other) = match direction {
            Direction::Falls => (format!("below {place}"), format!("from {place} upwards")),
            Direction::Rises => (format!("above {place}"), format!("up to {place}")),
        };
        let shown = |value| amount(&experiment.file, value);
        if !tested {
            return finding((false, false, format!("no value was measured {other}")));
        }
        return finding(match (wrong, expectation) {
            (Some((at, value)), _) => {
                let evidence = format!("{} at {at}; it predicts 0 {other}", shown(value));
                (expectation == Expectation::Refuted, true, evidence)
            }
            (None, Expectation::Refuted) => (false, true, format!("0 {other}, as the law predicts")),
            (None, _) => (most > 0.0, true, format!("up to {} {one}, 0 {other}", shown(most))),
        });
    }
    finding(curve(experiment, line, numbers.iter().filter(about)))
}

/// Compares a law that predicts numbers with each value. Returns whether the expectation is met, whether anything was
/// tested, and a description.
fn curve<'a>(
    experiment: &Experiment,
    line: &LawLine,
    numbers: impl Iterator<Item = &'a Drawn>,
) -> (bool, bool, String) {
    let by_interval = matches!(line.holds, Expectation::Agrees | Expectation::Refuted);
    let is_share = experiment.file.metric.unit() == Unit::Share;
    let (mut compared, mut unsure, mut few, mut unmeasured) = (0, 0, 0, 0);
    let mut off = Vec::new();
    for number in numbers {
        let Some(law) = law_at(experiment, line, number) else { continue };
        let Some(found) = number.estimate else {
            // `tolerated` has no value if even the smallest y is not tolerated.
            unmeasured += usize::from(!experiment.file.metric.finds_maximum());
            continue;
        };
        if by_interval && !found.sure {
            unsure += 1;
            continue;
        }
        if by_interval && is_share && cannot_disagree(law, found.samples) {
            few += 1;
            continue;
        }
        compared += 1;
        if !agrees(line.holds, found, law) {
            let (series, x) = (&experiment.file.series[number.series].name, &experiment.xs[number.x].1);
            let (found, law) = (amount(&experiment.file, found.value), amount(&experiment.file, law));
            off.push(format!("{found} for {series} at {x}; it predicts {law}"));
        }
    }
    let mut evidence = match off.first() {
        None if compared == 0 => "no point could be compared".to_owned(),
        None => format!("all {compared} points agree"),
        Some(first) => format!("{} of {compared} points disagree: {first}", off.len()),
    };
    if unsure > 0 {
        evidence.push_str(&format!("; {unsure} points have no interval, because all samples are equal"));
    }
    if few > 0 {
        evidence.push_str(&format!("; {few} points have too few seeds to disagree"));
    }
    if unmeasured > 0 {
        evidence.push_str(&format!("; at {unmeasured} points no run had anything to measure"));
    }
    if line.holds == Expectation::Refuted {
        return (!off.is_empty(), compared > 0, evidence);
    }
    // A statement about every point is not tested if some points have no samples.
    let is_tested = compared > 0 && (unmeasured == 0 || !off.is_empty());
    (off.is_empty() && is_tested, is_tested, evidence)
}

/// Formats a value with its unit.
fn amount(file: &ExperimentFile, value: f64) -> String {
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

fn agrees(expectation: Expectation, found: Estimate, law: f64) -> bool {
    const ROUNDING: f64 = 1e-9;
    let within = |(low, high): (f64, f64)| low - ROUNDING <= law && law <= high + ROUNDING;
    match expectation {
        Expectation::Exactly => (found.value - law).abs() <= ROUNDING,
        Expectation::Within(share) => (found.value - law).abs() <= share * law.abs(),
        Expectation::Agrees
        | Expectation::Refuted
        | Expectation::Falls
        | Expectation::Rises
        | Expectation::Reference => within(found.interval),
    }
}

/// The values around a cliff: the largest one on the side where values above 0 are allowed, and the first position and
/// value that should be 0 but are not.
struct Seen {
    most: f64,
    wrong: Option<(f64, f64)>,
    /// Whether anything was measured on the side where all values should be 0.
    tested: bool,
}

/// Collects the values around a cliff. They should be 0 from `place` on if it falls, and up to `place` if it rises.
fn cliff<'a>(
    experiment: &Experiment,
    place: f64,
    direction: Direction,
    numbers: impl Iterator<Item = &'a Drawn>,
) -> Seen {
    let mut seen = Seen { most: 0.0, wrong: None, tested: false };
    for number in numbers {
        let at = experiment.xs[number.x].0;
        // For `tolerated`, a missing value means 0: even the smallest y is not tolerated. For other metrics, it says
        // nothing.
        let least = experiment.file.metric.finds_maximum().then_some(0.0);
        let Some(value) = number.estimate.map(|found| found.value).or(least) else { continue };
        seen.tested |= !may_be(at, place, direction);
        if may_be(at, place, direction) {
            seen.most = f64::max(seen.most, value);
        } else if value > 0.0 && seen.wrong.is_none() {
            seen.wrong = Some((at, value));
        }
    }
    seen
}

/// Returns whether values above 0 are allowed at a position.
pub fn may_be(at: f64, cliff: f64, direction: Direction) -> bool {
    match direction {
        Direction::Falls => at < cliff,
        Direction::Rises => at > cliff,
    }
}
