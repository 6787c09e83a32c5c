//! Compares a threshold with the measurement. On one side, no run may have a value above 0. On the other side, some run
//! must have one close to the threshold. Otherwise any lower threshold would agree too.

use super::{Comparison, Observed, amount, in_run};
use crate::law::{Direction, Expectation};
use crate::load::Experiment;

/// The largest distance that is close to a threshold, as a share of it. On an axis of whole numbers, 1 is close too.
const CLOSE: f64 = 0.1;

/// Returns whether values above 0 are allowed at a position.
pub fn may_be(at: f64, cliff: f64, direction: Direction) -> bool {
    match direction {
        Direction::Falls => at < cliff,
        Direction::Rises => at > cliff,
    }
}

/// The run with the highest value at a point.
struct Worst {
    series: usize,
    at: f64,
    run: (f64, Option<u64>),
}

pub(super) fn compare(
    experiment: &Experiment,
    expectation: Expectation,
    (place, direction): (f64, Direction),
    observed: &[Observed<'_>],
) -> Comparison {
    let file = &experiment.file;
    let (beyond, safe): (Vec<Worst>, Vec<Worst>) =
        observed.iter().filter_map(|point| worst(experiment, point)).partition(|one| may_be(one.at, place, direction));
    let (beyond_words, safe_words) = match direction {
        Direction::Falls => (format!("below {place}"), format!("from {place} upwards")),
        Direction::Rises => (format!("above {place}"), format!("up to {place}")),
    };

    if let Some(wrong) = safe.iter().find(|one| one.run.0 > 0.0) {
        let evidence = format!("{} at {}; it predicts 0 {safe_words}", in_run(file, wrong.run), wrong.at);
        return (expectation == Expectation::Refuted, true, evidence);
    }
    if safe.is_empty() {
        return (false, false, format!("no value was measured {safe_words}"));
    }
    if expectation == Expectation::Refuted {
        return (false, true, format!("0 {safe_words}, as the law predicts"));
    }

    let is_counted = experiment.xs.iter().all(|(at, _)| at.fract() == 0.0);
    let highest = experiment.xs.iter().map(|(at, _)| at.abs()).fold(0.0, f64::max);
    let reach = f64::max(CLOSE * if place == 0.0 { highest } else { place.abs() }, is_counted.into());
    let is_close = |one: &&Worst| (one.at - place).abs() <= reach * (1.0 + 1e-9);
    let mut all_series: Vec<usize> = observed.iter().map(|point| point.number.series).collect();
    all_series.dedup();

    let mut example = String::new();
    for series in all_series {
        let name = &file.series[series].name;
        let [near_safe, near_beyond] = [&safe, &beyond]
            .map(|side| side.iter().filter(|one| one.series == series).filter(is_close).collect::<Vec<_>>());
        if near_safe.is_empty() || near_beyond.is_empty() {
            let reach = (reach * 1e6).round() / 1e6;
            return (false, false, format!("{name} needs a point on each side of {place}, at most {reach} away"));
        }
        let Some(hit) = near_beyond.iter().find(|one| one.run.0 > 0.0) else {
            return (
                false,
                true,
                format!("0 in every run of {name} just {beyond_words}, so the threshold is elsewhere"),
            );
        };
        example = format!("up to {} in a run at {}", amount(file, hit.run.0), hit.at);
        if file.metric.counts_violations() {
            example = format!("not at {}", hit.at);
        }
    }
    (true, true, format!("0 in every run {safe_words}, but {example}"))
}

fn worst(experiment: &Experiment, point: &Observed<'_>) -> Option<Worst> {
    // For `tolerated`, a missing value means 0: even the smallest y is not tolerated.
    let least = experiment.file.metric.finds_maximum().then_some((0.0, None));
    let run = point.runs(&experiment.file).into_iter().reduce(|most, run| if run.0 > most.0 { run } else { most });
    Some(Worst { series: point.number.series, at: experiment.xs[point.number.x].0, run: run.or(least)? })
}
