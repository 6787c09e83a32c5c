//! Says in one sentence what a chart shows. What is measured is never its subject, because that name may be a plural.

use crate::text::experiment::amounts::with_unit;
use crate::text::experiment::axis::AxisText;
use crate::text::experiment::dot::{Dot, Plot, Shown};
use crate::text::experiment::numbers::name_of_measured;
use crate::text::experiment::population::Population;
use crate::text::vocabulary::listed;
use splitbrain_core::spec::story::some_of;
use splitbrain_experiment::{ChartKind, has_order};

/// A sentence follows no more series.
const SERIES_MAX: usize = 3;

pub(super) fn answer(plot: &Plot<'_>) -> String {
    let file = &plot.experiment.file;
    // A table says "latency, p99".
    let measured = name_of_measured(plot);
    let measured = measured.split_once(", ").map_or(measured.clone(), |(name, which)| format!("{name} ({which})"));
    if matches!(file.chart, ChartKind::Cumulative | ChartKind::Histogram) {
        let median = |(series, all): &(usize, Population)| {
            Some(format!("{} ({})", with_unit(file, all.percentile(50)?), plot.labels[*series]))
        };
        return match &Vec::from_iter(Population::all(plot).iter().filter_map(median))[..] {
            [] => format!("Most runs have no {measured}"),
            medians => format!("The median of the {measured} is {}", some_of(medians)),
        };
    }

    let points = Vec::from_iter(plot.shown.iter().filter_map(|shown| Some((shown, shown.dot?))));
    let by_value = |one: &&(&Shown, Dot), other: &&(&Shown, Dot)| one.1.value.total_cmp(&other.1.value);
    let Some((lowest, highest)) = points.iter().min_by(by_value).zip(points.iter().max_by(by_value)) else {
        return format!("No run has a value for the {measured}");
    };
    let value = |dot: Dot| value_of(plot, dot);
    if value(lowest.1) == value(highest.1) {
        let place = match points.len() {
            some if some < plot.shown.len() => " where there is a value",
            1 => "",
            _ => " throughout",
        };
        return format!("The chart shows the {measured} at {}{place}", value(lowest.1));
    }
    along_the_axis(plot, &measured, &points).unwrap_or_else(|| {
        let [lowest, highest] =
            [lowest, highest].map(|(shown, dot)| format!("{} ({})", value(*dot), place(plot, shown)));
        format!("The chart shows the {measured} ranging from {lowest} to {highest}")
    })
}

fn value_of(plot: &Plot<'_>, dot: Dot) -> String {
    let bound = if dot.is_lower_bound { "at least " } else { "" };
    format!("{bound}{}", with_unit(&plot.experiment.file, dot.value))
}

/// Follows each series from the first position to the last, unless its ends would hide a peak or a dip.
fn along_the_axis(plot: &Plot<'_>, measured: &str, points: &[(&Shown, Dot)]) -> Option<String> {
    let (experiment, file) = (plot.experiment, &plot.experiment.file);
    let axis = file.x.as_ref().filter(|axis| has_order(axis) && file.chart != ChartKind::Heat)?;
    let position = |point: &(&Shown, Dot)| experiment.xs[point.0.number.x].0;
    let all = Vec::from_iter(points.chunk_by(|one, next| one.0.number.series == next.0.number.series));

    let (mut courses, mut ends) = (Vec::new(), Vec::new());
    for series in all.iter().filter(|_| all.len() <= SERIES_MAX) {
        let first = series.iter().min_by(|one, other| position(one).total_cmp(&position(other)))?;
        let last = series.iter().max_by(|one, other| position(one).total_cmp(&position(other)))?;
        let (low, high) = (first.1.value.min(last.1.value), first.1.value.max(last.1.value));
        let slack = (high - low).max(high / 10.0) / 5.0;
        if series.iter().any(|(_, dot)| !(low - slack..=high + slack).contains(&dot.value)) {
            return None;
        }

        let course = match (value_of(plot, first.1), value_of(plot, last.1)) {
            (from, to) if from == to => format!("staying at {from}"),
            (from, to) if first.1.value < last.1.value => format!("rising from {from} to {to}"),
            (from, to) => format!("falling from {from} to {to}"),
        };
        let name = &plot.labels[first.0.number.series];
        courses.push(if all.len() > 1 { format!("{course} ({name})") } else { course });
        ends.push((first.0.number.x, last.0.number.x));
    }

    ends.dedup();
    let ([(first, last)], text) = (&ends[..], AxisText::of_x(experiment)?) else { return None };
    let (from, to) = (text.with_unit(*first), text.with_unit(*last));
    let (axis, courses) = (&axis.name, listed(courses));
    (first != last).then(|| format!("The chart shows the {measured} {courses} as the {axis} goes from {from} to {to}"))
}

/// Names a point by what sets it apart from the others.
fn place(plot: &Plot<'_>, Shown { number, .. }: &Shown) -> String {
    let (experiment, file) = (plot.experiment, &plot.experiment.file);
    let series = (file.series.len() > 1).then(|| plot.labels[number.series].clone());
    let x = file.x.as_ref().zip(AxisText::of_x(experiment)).map(|(axis, text)| (axis, text.with_unit(number.x)));
    let is_heat = file.chart == ChartKind::Heat;
    let y = file.y.as_ref().zip(AxisText::of_y(experiment)).filter(|_| is_heat);
    let y = y.map(|(axis, text)| (axis, text.with_unit(number.y)));

    let positions = x.into_iter().chain(y).filter(|(_, label)| !label.is_empty());
    let positions =
        positions.map(|(axis, label)| if has_order(axis) { format!("{}: {label}", axis.name) } else { label });
    Vec::from_iter(series.into_iter().chain(positions)).join(", ")
}
