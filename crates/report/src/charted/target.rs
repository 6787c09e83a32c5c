//! Says where each series keeps the target of a chart.

use crate::charted::amounts::with_unit;
use crate::charted::axis::AxisText;
use crate::charted::dot::{Plot, Shown};
use serde_json::{Value, json};
use splitbrain_core::compact::CompactSort;
use splitbrain_experiment::{ExperimentFile, Target, has_order, listed};

/// Where one series keeps the target.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The answer as a sentence, with the name of the series.
    pub sentence: String,
    /// The same as JSON.
    pub json: Value,
}

/// The comparison of one point with the target.
#[derive(Clone, Copy, Debug)]
struct Compared {
    /// The index of the position on the x axis.
    x: usize,
    keeps: bool,
    /// Whether more runs would hardly change `keeps`.
    is_decided: bool,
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
        let of_series = plot.shown.iter().filter(|shown| shown.number.series == series);
        let mut points: Vec<Compared> = of_series.filter_map(|shown| compare(shown, target)).collect();
        if points.is_empty() {
            continue;
        }
        points.compact_sort_by(|one, other| experiment.xs[one.x].0.total_cmp(&experiment.xs[other.x].0));

        let label = |point: &Compared| axis.with_unit(point.x);
        let mut words = if is_ordered { along_an_axis(&points, &label) } else { among_names(&points, &label) };
        let undecided: Vec<&Compared> = points.iter().filter(|point| !point.is_decided).collect();
        if !undecided.is_empty() {
            words += &format!("; too few seeds to be sure{}", at(undecided.iter().copied().map(label).collect()));
        }

        let position = |point: &Compared| experiment.xs[point.x].0;
        let edge = edge(&points).filter(|_| is_ordered);
        let json = json!({
            "series": each.name,
            "limit": target.limit(),
            "keeps": edge.map(|(keeps, _)| position(keeps)),
            "breaks": edge.map(|(_, breaks)| position(breaks)),
            "kept_at": points.iter().filter(|point| point.keeps).map(position).collect::<Value>(),
            "undecided_at": undecided.into_iter().map(position).collect::<Value>(),
            "meaning": words,
        });
        answers.push(Answer { sentence: format!("{} {words}", plot.labels[series]), json });
    }
    answers
}

fn compare(shown: &Shown, target: Target) -> Option<Compared> {
    let dot = shown.dot?;
    let keeps = target.is_kept_by(dot.value);
    let is_decided = if dot.is_lower_bound {
        // The true value can only be higher.
        keeps == target.is_kept_by(f64::INFINITY)
    } else if let Some((low, high)) = dot.interval {
        target.is_kept_by(low) == target.is_kept_by(high)
    } else {
        shown.is_unanimous
    };
    Some(Compared { x: shown.number.x, keeps, is_decided })
}

/// Returns the first two neighbours of which one keeps the target and the other breaks it, in this order.
fn edge(points: &[Compared]) -> Option<(&Compared, &Compared)> {
    let pair = points.windows(2).find(|pair| pair[0].keeps != pair[1].keeps)?;
    Some(if pair[0].keeps { (&pair[0], &pair[1]) } else { (&pair[1], &pair[0]) })
}

/// Describes points that are sorted by their quantity.
fn along_an_axis(points: &[Compared], label: &dyn Fn(&Compared) -> String) -> String {
    let stretches: Vec<&[Compared]> = points.chunk_by(|one, next| one.keeps == next.keeps).collect();
    let last_of_first = &stretches[0][stretches[0].len() - 1];
    let Some(second) = stretches.get(1) else {
        let (low, high) = (label(&points[0]), label(last_of_first));
        let range = if points.len() == 1 { format!("at {low}") } else { format!("from {low} to {high}") };
        return format!("{} the target {range}: the limit is not on this axis", verb(&points[0]));
    };

    let mut words = format!("{} the target up to {}", verb(last_of_first), label(last_of_first));
    words += &format!(" and {} it at {}", verb(&second[0]), label(&second[0]));
    if let Some(third) = stretches.get(2) {
        words += &format!(", but {} it again at {}", verb(&third[0]), label(&third[0]));
    }
    words
}

/// Describes points that have no order.
fn among_names(points: &[Compared], label: &dyn Fn(&Compared) -> String) -> String {
    let mut parts = Vec::new();
    for keeps in [true, false] {
        let alike: Vec<&Compared> = points.iter().filter(|point| point.keeps == keeps).collect();
        if let Some(first) = alike.first() {
            parts.push(format!("{} the target{}", verb(first), at(alike.iter().copied().map(label).collect())));
        }
    }
    parts.join(", and ")
}

fn verb(point: &Compared) -> &'static str {
    if point.keeps { "keeps" } else { "breaks" }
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
    use crate::charted::dot::Dot;
    use splitbrain_experiment::Drawn;

    #[test]
    fn each_change_along_the_axis_is_told() {
        let told = |keeps: &[bool]| {
            let point = |(x, keeps): (usize, &bool)| Compared { x, keeps: *keeps, is_decided: true };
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
            compare(&shown, Target::AtMost(100.0)).unwrap().is_decided
        };
        assert!(is_decided(90.0, Some((80.0, 99.0)), false) && !is_decided(90.0, Some((80.0, 101.0)), false));
        assert!(is_decided(110.0, None, true) && !is_decided(90.0, None, true) && !is_decided(90.0, None, false));
    }
}
