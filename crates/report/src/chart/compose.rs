//! Turns the numbers of a plot into a picture with lines or steps. Bars share its axes and laws.

use crate::chart::picture::{CLAIM, Colour, Entry, LAW, Layer, Look, Panel, Picture, Ruler, Stroke};
use crate::chart::scale::{linear, logarithm, logarithmic, percent, short, whole};
use crate::chart::series::{self, Lines, Series, in_legend, look_of, stairs};
use crate::text::experiment::axis::AxisText;
use crate::text::experiment::dot::{Plot, Shown};
use crate::text::experiment::target::{in_words, target_of};
use splitbrain_core::spec::measure::Unit;
use splitbrain_experiment::{
    Axis, ChartKind, Expectation, Experiment, Finding, LawLine, Target, findings_of_plot, law_at,
};

/// The number of digits that fit along an x axis.
const DIGITS_ALONG_X: f64 = 80.0;

/// Returns the axis for the measured values, from 0 to at least `highest`.
pub fn measured_axis(experiment: &Experiment, highest: f64) -> Ruler {
    let title = experiment.file.measured_title() + experiment.file.suffix_of_statistic();
    match experiment.file.metric.unit() {
        _ if experiment.file.metric.finds_maximum() => whole(title, highest),
        Unit::Share => linear(title, highest.min(1.0), percent),
        Unit::Number if highest >= 2.0 && highest.fract() == 0.0 => whole(title, highest),
        Unit::Time | Unit::Number => linear(title, highest, short),
    }
}

/// Returns the x axis and the position of each point on it.
fn x_axis(experiment: &Experiment, axis: &Axis) -> (Ruler, Vec<f64>) {
    let at: Vec<f64> = experiment.xs.iter().map(|(at, _)| *at).collect();
    let (lowest, highest) = at.iter().fold((f64::MAX, f64::MIN), |(low, high), at| (low.min(*at), high.max(*at)));
    let log = axis.log && lowest > 0.0;
    let place = |value: f64| if log { logarithm(value) } else { value };
    // A single position stands in the middle.
    let span = if highest > lowest { place(highest) - place(lowest) } else { 1.0 };
    let AxisText { title, labels, .. } = AxisText::of_x(experiment).expect("a chart of lines has an x axis");
    let places: Vec<f64> = at.into_iter().map(place).collect();
    let ticks = places.iter().copied().zip(labels).collect();
    let (low, high) = (place(lowest) - 0.04 * span, place(highest) + 0.04 * span);
    (thinned(Ruler { title, low, high, ticks }), places)
}

/// Leaves out the labels of an x axis that would touch the previous one.
pub fn thinned(mut x: Ruler) -> Ruler {
    let digit = (x.high - x.low) / DIGITS_ALONG_X;
    let needed = |one: &str, other: &str| digit * (one.chars().count() + other.chars().count() + 3) as f64 / 2.0;
    x.ticks.sort_by(|one, other| one.0.total_cmp(&other.0));
    x.ticks.dedup_by(|next, kept| next.0 - kept.0 < needed(&next.1, &kept.1));
    x
}

/// Returns the line of the plot's target and its entry in the legend, if there is a target.
pub fn target_line(experiment: &Experiment, x: &Ruler, up: impl Fn(f64) -> f64) -> Option<(Layer, Entry)> {
    let target = target_of(&experiment.file)?;
    let height = up(target.limit());
    let name = format!("target: {}", in_words(&experiment.file, target));
    let entry = Entry { name, colour: CLAIM, sample: Look::Line(Stroke::Solid, None) };
    Some((Layer::Line(vec![(x.low, height), (x.high, height)], CLAIM, Stroke::Solid), entry))
}

/// Returns a logarithmic axis with a small margin on both sides.
pub fn around(title: String, lowest: f64, highest: f64, show: impl Fn(f64) -> String) -> Ruler {
    let ruler = logarithmic(title, lowest, highest, show);
    let margin = 0.04 * (logarithm(highest) - logarithm(lowest)).max(0.1);
    let (low, high) = (logarithm(lowest) - margin, logarithm(highest) + margin);
    // The axis begins at a tick, so that the lowest values can be read.
    let low = ruler.ticks.iter().map(|(place, _)| *place).rfind(|place| *place <= logarithm(lowest)).unwrap_or(low);
    let ticks = ruler.ticks.into_iter().filter(|(place, _)| (low..=high).contains(place)).collect();
    Ruler { low, high, ticks, ..ruler }
}

/// Returns the axis for the measured values, and a function from a value to its position. The axis is logarithmic if
/// the experiment says so. The value 0 is then at its lower end.
pub fn y_axis(Plot { experiment, shown, .. }: &Plot<'_>) -> (Ruler, impl Fn(f64) -> f64 + use<>) {
    let dots = || shown.iter().filter_map(|shown| shown.dot);
    let mut all: Vec<f64> = dots().flat_map(|dot| <[f64; 2]>::from(dot.ends())).collect();
    all.extend(target_of(&experiment.file).map(Target::limit));
    for Shown { number, .. } in shown {
        let laws =
            experiment.file.laws.iter().filter(|line| line.is_about(&experiment.file.series[number.series].name));
        all.extend(laws.filter_map(|line| law_at(experiment, line, number)));
    }
    // The sign of a lower bound needs room above its point.
    let room = if dots().any(|dot| dot.is_lower_bound) { 1.05 } else { 1.0 };
    let highest = all.iter().copied().fold(0.0, f64::max) * room;

    // An interval that reaches down to almost 0 must not stretch a logarithmic axis.
    let least = dots().map(|dot| dot.value).filter(|value| *value > 0.0).fold(f64::MAX, f64::min);
    let lowest = all.into_iter().filter(|value| *value > least / 10.0).fold(f64::MAX, f64::min);
    let log = experiment.file.log && lowest < f64::MAX;
    let ruler = match experiment.file.metric.unit() {
        _ if !log => measured_axis(experiment, highest),
        Unit::Share => around(experiment.file.measured_title(), lowest, highest, percent),
        Unit::Time | Unit::Number => around(experiment.file.measured_title(), lowest, highest, short),
    };
    let low = ruler.low;
    (ruler, move |value: f64| match (log, value > 0.0) {
        (false, _) => value,
        (true, true) => logarithm(value).max(low),
        (true, false) => low,
    })
}

/// Returns the picture of lines or steps.
pub fn lines(plot: &Plot<'_>) -> Picture {
    let experiment = plot.experiment;
    let axis = experiment.file.x.as_ref().expect("a chart of lines has an x axis");
    let (x, places) = x_axis(experiment, axis);
    let step = experiment.file.chart == ChartKind::Step;
    let (y, up) = y_axis(plot);
    let shaped = |line: Vec<(f64, f64)>| if step { stairs(&line) } else { line };
    let (width, height) = (x.high - x.low, y.high - y.low);

    let mut all: Vec<Series> = vec![Vec::new(); experiment.file.series.len()];
    for Shown { number, dot, .. } in &plot.shown {
        all[number.series].push((places[number.x], dot.map(|dot| dot.map(&up))));
    }
    all.iter_mut().for_each(|series| series.sort_by(|one, other| one.0.total_cmp(&other.0)));
    let Lines { behind: mut layers, mut marks } = series::lines(&all, &x, &y, step);
    let mut legend = series_in_legend(plot);
    if let Some((line, entry)) = target_line(experiment, &x, &up) {
        layers.push(line);
        legend.push(entry);
    }

    for (line, finding) in experiment.file.laws.iter().zip(&findings_of_plot(experiment, plot.measured)) {
        for (series, law) in law_lines(experiment, line, &plot.shown, &places) {
            let (stroke, colour) = stroke_of(&experiment.file.laws, line, finding, series);
            let law: Curve = match line.law.cliff() {
                Some(cliff) => {
                    let at = if axis.log { logarithm(cliff) } else { cliff };
                    [0.0, 0.6, 1.0].map(|share| (at, y.low + share * height)).into()
                }
                None => shaped(law.iter().map(|(x, value)| (*x, up(*value))).collect()),
            };
            if line.holds == Expectation::Refuted {
                // The label is to the left of the middle, on the side that the line leaves free.
                let (at, value) = law[law.len() / 2];
                let above = if law[0].1 < value { 0.04 } else { -0.04 };
                marks.push(Layer::Label((at - 0.05 * width, value + above * height), verdict(finding), CLAIM));
            }
            layers.push(Layer::Line(law, colour, stroke));
            add_to_legend(&mut legend, finding, stroke, colour);
        }
    }
    let panels = vec![Panel { y, layers: [layers, marks].concat() }];
    Picture::stacked(&experiment.file.question, x, panels, legend)
}

/// Returns an entry for each series that has a value.
pub fn series_in_legend(plot: &Plot<'_>) -> Vec<Entry> {
    let has_value = |series: usize| plot.shown.iter().any(|shown| shown.number.series == series && shown.dot.is_some());
    let shown = plot.labels.iter().enumerate().filter(|(series, _)| has_value(*series));
    shown.map(|(series, label)| in_legend(series, label)).collect()
}

pub fn verdict(finding: &Finding) -> String {
    match (finding.expectation, finding.tested, finding.kept) {
        (_, false, _) => "not tested".to_owned(),
        (Expectation::Refuted, _, true) => "refuted".to_owned(),
        (Expectation::Refuted, _, false) => "NOT REFUTED".to_owned(),
        (Expectation::Within(share), _, true) => format!("agrees within {}", percent(share)),
        (_, _, true) => "agrees".to_owned(),
        (_, _, false) => "DOES NOT AGREE".to_owned(),
    }
}

/// Laws with the same name and verdict, one for each series, share an entry in a neutral colour.
pub fn add_to_legend(legend: &mut Vec<Entry>, finding: &Finding, stroke: Stroke, colour: Colour) {
    let name = match finding.expectation {
        // Nobody has claimed that it holds.
        Expectation::Reference => finding.law.clone(),
        _ => format!("{} ({})", finding.law, verdict(finding)),
    };
    match legend.iter_mut().find(|entry| entry.name == name) {
        Some(entry) if entry.colour != colour => entry.colour = LAW,
        Some(_) => {}
        None => legend.push(Entry { name, colour, sample: Look::Line(stroke, None) }),
    }
}

/// Returns the style for a law. Laws are dashed, in the colour of their series, or red if they fail. Claims that must
/// be refuted are dotted and red, with wider gaps after the first.
pub fn stroke_of(laws: &[LawLine], line: &LawLine, finding: &Finding, series: Option<usize>) -> (Stroke, Colour) {
    if line.holds != Expectation::Refuted && finding.tested && !finding.kept {
        return (Stroke::Dashed, CLAIM);
    }
    if line.holds != Expectation::Refuted {
        return (Stroke::Dashed, series.map_or(LAW, |series| look_of(series).0));
    }
    let first = laws.iter().find(|each| each.holds == Expectation::Refuted) == Some(line);
    (if first { Stroke::Dotted } else { Stroke::Sparse }, CLAIM)
}

type Curve = Vec<(f64, f64)>;

/// Returns the lines of a law, each with its series. Series with the same prediction share the line of the first one.
fn law_lines(experiment: &Experiment, line: &LawLine, shown: &[Shown], places: &[f64]) -> Vec<(Option<usize>, Curve)> {
    let mut found: Vec<(Option<usize>, Curve)> = Vec::new();
    for (series, each) in experiment.file.series.iter().enumerate() {
        if !line.is_about(&each.name) {
            continue;
        }
        let mine = shown.iter().map(|shown| &shown.number).filter(|number| number.series == series);
        let law: Vec<(f64, f64)> =
            mine.filter_map(|number| Some((places[number.x], law_at(experiment, line, number)?))).collect();
        let is_new = !found.iter().any(|(_, other)| law.iter().all(|place| other.contains(place)));
        if is_new && (!law.is_empty() || line.law.cliff().is_some()) {
            let is_tested = line.holds != Expectation::Reference || line.series.len() == 1;
            found.push((is_tested.then_some(series), law));
        }
    }
    found
}
