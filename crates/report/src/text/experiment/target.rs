//! Says where each series keeps the target of a chart.

use crate::text::experiment::amounts::with_unit;
use crate::text::experiment::axis::AxisText;
use crate::text::experiment::caption::statistic;
use crate::text::experiment::dot::{Dot, Plot, Shown};
use serde_json::{Value, json};
use splitbrain_core::text::sheet::listed;
use splitbrain_experiment::{ExperimentFile, RUNS_FOR_A_MEAN, Sample, Target, has_order, interval_of_share};

/// Where one series keeps the target.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The answer as a sentence, with the name of the series.
    pub sentence: String,
    /// The worst outcome of its points. One without a value is undecided.
    pub outcome: Outcome,
    /// The same as JSON.
    pub json: Value,
}

/// The comparison of one point with the target.
#[derive(Clone, Copy, Debug)]
struct Compared {
    /// The index of the position on the x axis.
    x: usize,
    outcome: Outcome,
    /// Whether the true value may be higher than the measured one, however many seeds there are.
    is_lower_bound: bool,
}

/// What the runs say about a target, from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// A bound of the value keeps the target.
    Kept,
    /// The value may lie on either side.
    Undecided,
    /// A bound of the value breaks it.
    Missed,
}

/// Returns the target of a loaded experiment, if it has one.
pub fn target_of(file: &ExperimentFile) -> Option<Target> {
    Target::of(file).ok().flatten()
}

/// Returns a target in words, such as `at most 100 ms`.
pub fn in_words(file: &ExperimentFile, target: Target) -> String {
    match target {
        Target::AtMost(limit) => format!("at most {}", with_unit(file, limit)),
        Target::AtLeast(limit) => format!("at least {}", with_unit(file, limit)),
    }
}

/// Returns an answer for each series that has values; none if the plot has no target.
pub fn answers(plot: &Plot<'_>) -> Vec<Answer> {
    let (experiment, file) = (plot.experiment, &plot.experiment.file);
    let Some((target, axis)) = target_of(file).zip(AxisText::of_x(experiment)) else { return Vec::new() };
    let is_ordered = file.x.as_ref().is_some_and(has_order);

    let mut answers = Vec::new();
    for (series, each) in file.series.iter().enumerate() {
        // A target needs one axis, so each value has the samples of its own place.
        let of_series =
            plot.shown.iter().zip(&plot.measured.samples).filter(|(shown, _)| shown.number.series == series);
        let mut points: Vec<Compared> = of_series.map(|(shown, samples)| compare(shown, samples, target)).collect();
        if points.is_empty() || plot.is_vacuous[series] {
            continue;
        }
        points.sort_by(|one, other| experiment.xs[one.x].0.total_cmp(&experiment.xs[other.x].0));

        let label = |point: &Compared| axis.with_unit(point.x);
        let mut words = if is_ordered { along_an_axis(&points, &label) } else { among_names(&points, &label) };
        let with = |outcome| points.iter().filter(move |point| point.outcome == outcome);
        if with(Outcome::Undecided).any(|point| point.is_lower_bound) {
            words += "; a lower bound cannot decide";
        }
        if with(Outcome::Undecided).any(|point| !point.is_lower_bound) {
            words += "; too few seeds to be sure";
        }

        let position = |point: &Compared| experiment.xs[point.x].0;
        let decided = Vec::from_iter(points.iter().copied().filter(|point| point.outcome != Outcome::Undecided));
        let edge = edge(&decided).filter(|_| is_ordered);
        let outcome = points.iter().map(|point| point.outcome).max().expect("the series has points");
        let json = json!({
            "series": each.name,
            "limit": target.limit(),
            "outcome": outcome,
            "keeps": edge.map(|(keeps, _)| position(keeps)),
            "breaks": edge.map(|(_, breaks)| position(breaks)),
            "kept_at": with(Outcome::Kept).map(position).collect::<Value>(),
            "missed_at": with(Outcome::Missed).map(position).collect::<Value>(),
            "undecided_at": with(Outcome::Undecided).map(position).collect::<Value>(),
            "meaning": words,
        });
        let of_runs = match statistic(plot) {
            name @ ("mean" | "median") => format!(", by the {name} of its runs,"),
            _ => String::new(),
        };
        answers.push(Answer { sentence: format!("{}{of_runs} {words}", plot.labels[series]), outcome, json });
    }
    answers
}

fn compare(shown: &Shown, samples: &[Sample], target: Target) -> Compared {
    let is_lower_bound = shown.dot.is_some_and(|dot| dot.is_lower_bound);
    let outcome = match bounds(shown, samples, target).map(|ends| ends.map(|end| target.is_kept_by(end))) {
        Some([true, true]) => Outcome::Kept,
        Some([false, false]) => Outcome::Missed,
        Some(_) | None => Outcome::Undecided,
    };
    Compared { x: shown.number.x, outcome, is_lower_bound }
}

/// Returns the least and the most that the true value can be, if the runs show that.
fn bounds(shown: &Shown, samples: &[Sample], target: Target) -> Option<[f64; 2]> {
    let Dot { value, interval, is_lower_bound } = shown.dot?;
    match (interval, samples.first()?) {
        _ if is_lower_bound => Some([value, f64::INFINITY]),
        (Some(ends), _) => Some(ends.into()),
        _ if !shown.is_unanimous => None,

        // Runs that all break the target settle it, but a few that keep it may have missed a rare event.
        _ if !target.is_kept_by(value) => Some([value; 2]),
        _ if samples.len() < RUNS_FOR_A_MEAN => None,
        (None, Sample::Share(..) | Sample::Outcome(_)) => {
            let size = |sample: &Sample| if let Sample::Share(_, whole) = sample { *whole } else { 1 };
            let unseen = interval_of_share(0, samples.iter().map(size).sum::<u64>() as usize).1;
            Some([value * (1.0 - unseen), value + unseen * (1.0 - value)])
        }
        (None, _) => Some([value; 2]),
    }
}

/// Returns the first two neighbours of which one keeps the target and the other breaks it, in this order.
fn edge(points: &[Compared]) -> Option<(&Compared, &Compared)> {
    let pair = points.windows(2).find(|pair| pair[0].outcome != pair[1].outcome)?;
    Some(if pair[0].outcome == Outcome::Kept { (&pair[0], &pair[1]) } else { (&pair[1], &pair[0]) })
}

/// Describes points that are sorted by their quantity.
fn along_an_axis(points: &[Compared], label: &dyn Fn(&Compared) -> String) -> String {
    let stretches: Vec<&[Compared]> = points.chunk_by(|one, next| one.outcome == next.outcome).collect();
    let last_of_first = &stretches[0][stretches[0].len() - 1];
    let Some(second) = stretches.get(1) else {
        let (low, high) = (label(&points[0]), label(last_of_first));
        let range = if points.len() == 1 { format!("at {low}") } else { format!("from {low} to {high}") };
        let beyond = if points[0].outcome == Outcome::Undecided { "" } else { ": the limit is not on this axis" };
        return format!("{} the target {range}{beyond}", verb(&points[0]));
    };

    let mut words = format!("{} the target up to {}", verb(last_of_first), label(last_of_first));
    words += &format!(" and {} it at {}", verb(&second[0]), label(&second[0]));
    if let Some(third) = stretches.get(2) {
        let (joiner, again) = if third[0].outcome == points[0].outcome { ("but", " again") } else { ("and", "") };
        words += &format!(", {joiner} {} it{again} at {}", verb(&third[0]), label(&third[0]));
    }
    words
}

/// Describes points that have no order.
fn among_names(points: &[Compared], label: &dyn Fn(&Compared) -> String) -> String {
    let mut parts = Vec::new();
    for outcome in [Outcome::Kept, Outcome::Missed, Outcome::Undecided] {
        let alike: Vec<&Compared> = points.iter().filter(|point| point.outcome == outcome).collect();
        if let Some(first) = alike.first() {
            parts.push(format!("{} the target{}", verb(first), at(alike.iter().copied().map(label).collect())));
        }
    }
    parts.join(", and ")
}

fn verb(point: &Compared) -> &'static str {
    match point.outcome {
        Outcome::Kept => "keeps",
        Outcome::Undecided => "may break",
        Outcome::Missed => "breaks",
    }
}

/// Names some positions. The only position of a plain comparison has no name.
fn at(labels: Vec<String>) -> String {
    const NAMED_MAX: usize = 4;
    if labels.len() > NAMED_MAX {
        return format!(" at {} values", labels.len());
    }
    let names = listed(labels);
    if names.is_empty() { names } else { format!(" at {names}") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_experiment::Drawn;

    #[test]
    fn each_change_along_the_axis_is_told() {
        let told = |keeps: &[bool]| {
            let point = |(x, keeps): (usize, &bool)| Compared {
                x,
                outcome: if *keeps { Outcome::Kept } else { Outcome::Missed },
                is_lower_bound: false,
            };
            along_an_axis(&keeps.iter().enumerate().map(point).collect::<Vec<_>>(), &|point| point.x.to_string())
        };
        assert_eq!(told(&[true, true, false, false]), "keeps the target up to 1 and breaks it at 2");
        assert_eq!(told(&[false, true]), "breaks the target up to 0 and keeps it at 1");
        assert!(told(&[true, false, true]).ends_with("breaks it at 1, but keeps it again at 2"));
        assert_eq!(told(&[false, false]), "breaks the target from 0 to 1: the limit is not on this axis");
    }

    #[test]
    fn only_what_excludes_the_limit_decides() {
        let is_decided = |value, interval, is_lower_bound| {
            let number = Drawn { series: 0, x: 0, y: 0, nodes: 1, estimate: None };
            let shown = Shown { number, dot: Some(Dot { value, interval, is_lower_bound }), is_unanimous: false };
            compare(&shown, &[Sample::Amount(1)], Target::AtMost(100.0)).outcome != Outcome::Undecided
        };
        assert!(is_decided(90.0, Some((80.0, 99.0)), false) && !is_decided(90.0, Some((80.0, 101.0)), false));
        assert!(is_decided(110.0, None, true) && !is_decided(90.0, None, true) && !is_decided(90.0, None, false));
    }
}
