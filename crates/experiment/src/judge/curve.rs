//! Compares a law that predicts numbers with the measurement.

use super::{Comparison, Observed, amount, in_run, law_at};
use crate::estimate::{Estimate, are_equal, cannot_disagree, is_lower_bound};
use crate::file::{ExperimentFile, LawLine};
use crate::interval::{RUNS_FOR_A_MEAN, of_share};
use crate::law::Expectation;
use crate::load::Experiment;
use splitbrain_core::spec::measure::{Sample, Unit};

const ROUNDING: f64 = 1e-9;

/// The result at one point.
enum Agreement {
    Agrees,
    /// Contains what was found instead.
    Disagrees(String),
    /// Contains the reason, which follows the number of such points.
    Open(&'static str),
}

pub(super) fn compare(experiment: &Experiment, line: &LawLine, observed: &[Observed<'_>]) -> Comparison {
    let file = &experiment.file;
    let (mut compared, mut off) = (0, Vec::new());
    let mut open: Vec<(&str, usize)> = Vec::new();
    for point in observed {
        let Some(law) = law_at(experiment, line, point.number) else { continue };
        let agreement = match point.number.estimate {
            Some(found) => at_point(file, line.holds, point, found, law),
            // `tolerated` has no value if even the smallest y is not tolerated.
            None if file.metric.finds_maximum() && line.holds == Expectation::Refuted => continue,
            None if file.metric.finds_maximum() => Agreement::Disagrees("nothing is tolerated".to_owned()),
            None => Agreement::Open("no run had anything to measure"),
        };

        match agreement {
            Agreement::Agrees => compared += 1,
            Agreement::Disagrees(found) => {
                let (series, x) = (&file.series[point.number.series].name, &experiment.xs[point.number.x].1);
                let at = if x.is_empty() { String::new() } else { format!(" at {x}") };
                off.push(format!("{found} for {series}{at}; it predicts {}", amount(file, law)));
                compared += 1;
            }
            Agreement::Open(why) => match open.iter_mut().find(|(other, _)| *other == why) {
                Some((_, count)) => *count += 1,
                None => open.push((why, 1)),
            },
        }
    }

    let points = |count: usize| if count == 1 { "1 point".to_owned() } else { format!("{count} points") };
    let mut evidence = match (off.first(), compared) {
        (None, 0) => "no point could be compared".to_owned(),
        (None, 1) => "the only point agrees".to_owned(),
        (None, _) => format!("all {compared} points agree"),
        (Some(first), _) => format!("it misses {} of {}: {first}", off.len(), points(compared)),
    };
    for (why, count) in &open {
        evidence += &format!("; at {}, {why}", points(*count));
    }

    // One point can contradict a law. Only all points together can agree with it.
    let is_tested = !off.is_empty() || compared > 0 && open.is_empty();
    (is_tested && off.is_empty() != (line.holds == Expectation::Refuted), is_tested, evidence)
}

fn at_point(file: &ExperimentFile, holds: Expectation, point: &Observed<'_>, found: Estimate, law: f64) -> Agreement {
    const UNFINISHED: &str = "runs ended before their value was known";
    let by_value =
        |is_close: bool| if is_close { Agreement::Agrees } else { Agreement::Disagrees(amount(file, found.value)) };
    match holds {
        // A law of 0 means never. A median would hide the runs in which it does happen.
        _ if holds == Expectation::Exactly || law == 0.0 => {
            match point.runs(file).into_iter().find(|(value, _)| (value - law).abs() > ROUNDING) {
                Some(run) => Agreement::Disagrees(in_run(file, run)),
                None if point.samples.iter().any(|sample| matches!(sample, Sample::AtLeast(_))) => {
                    Agreement::Open(UNFINISHED)
                }
                None => Agreement::Agrees,
            }
        }
        _ if is_lower_bound(point.samples, file.statistic()) => Agreement::Open(UNFINISHED),
        Expectation::Within(share) => by_value((found.value - law).abs() <= share * law.abs()),

        // Equal runs have no interval, but few others can differ. Allow each of these to differ by the whole value, or
        // a count by 1.
        _ if !found.sure && point.samples.len() >= RUNS_FOR_A_MEAN && are_equal(point.samples) => {
            let step = if file.metric.unit() == Unit::Number { found.value.max(1.0) } else { found.value };
            by_value((found.value - law).abs() <= step * of_share(0, found.samples).1)
        }
        _ if !found.sure || file.metric.unit() == Unit::Share && cannot_disagree(law, found.samples) => {
            Agreement::Open("there are too few seeds to disagree")
        }
        _ => by_value(found.interval.0 - ROUNDING <= law && law <= found.interval.1 + ROUNDING),
    }
}
