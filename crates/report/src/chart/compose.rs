//! Turns the numbers of an experiment into a picture with lines, steps, bars or a heat map.

use crate::chart::picture::{CLAIM, Colour, Entry, LAW, Layer, Look, PALETTE, PAPER, Panel, Picture, Ruler, Stroke};
use crate::chart::scale::{linear, logarithm, logarithmic, percent, short, whole};
use crate::chart::series::{self, Dot, Lines, Series, in_legend, look_of, stairs};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::spec::measure::Unit;
use splitbrain_experiment::{
    Axis, ChartKind, Drawn, Expectation, Experiment, Finding, LawLine, Measured, findings_of_plot, law_at,
};

/// What a plot shows.
struct Plot<'a> {
    experiment: &'a Experiment<'a>,
    numbers: &'a [Drawn],
    /// One for each of the numbers.
    dots: Vec<Option<Dot>>,
    findings: Vec<Finding>,
}

/// Returns the picture of an experiment whose points lie on axes.
pub fn compose(experiment: &Experiment, measured: &Measured, numbers: &[Drawn]) -> Picture {
    let dot = |(place, number): (usize, &Drawn)| {
        // The values of `tolerated` come from several points.
        let samples = if experiment.file.metric.finds_maximum() { &[] } else { &measured.samples[place][..] };
        Some(Dot::of(number.estimate?, samples, experiment.file.statistic()))
    };
    let dots = numbers.iter().enumerate().map(dot).collect();
    let plot = Plot { experiment, numbers, dots, findings: findings_of_plot(experiment, measured) };
    match experiment.file.chart {
        ChartKind::Heat => heat(&plot),
        ChartKind::Bars => bars(&plot),
        _ => lines(&plot),
    }
}

/// Returns the axis for the measured values, from 0 to at least `highest`.
pub fn measured_axis(experiment: &Experiment, highest: f64) -> Ruler {
    let title = experiment.file.measured_title();
    match experiment.file.metric.unit() {
        _ if experiment.file.metric.finds_maximum() => whole(title, highest),
        Unit::Share => linear(title, highest.min(1.0), percent),
        Unit::Number if highest >= 2.0 && highest.fract() == 0.0 => whole(title, highest),
        Unit::Time | Unit::Number => linear(title, highest, short),
    }
}

fn title_of(axis: &Axis) -> String {
    // Values that are texts are times.
    let unit = axis.unit.as_deref().or(axis.values.iter().any(serde_json::Value::is_string).then_some("ms"));
    unit.map_or_else(|| axis.name.clone(), |unit| format!("{} [{unit}]", axis.name))
}

/// Returns the x axis and the position of each point on it.
fn x_axis(experiment: &Experiment, axis: &Axis) -> (Ruler, Vec<f64>) {
    let at: Vec<f64> = experiment.xs.iter().map(|(at, _)| *at).collect();
    let (lowest, highest) = at.iter().fold((f64::MAX, f64::MIN), |(low, high), at| (low.min(*at), high.max(*at)));
    let log = axis.log && lowest > 0.0;
    let place = |value: f64| if log { logarithm(value) } else { value };
    let span = (place(highest) - place(lowest)).max(1e-9);
    let mut ticks: Vec<(f64, String)> = experiment.xs.iter().map(|(at, label)| (place(*at), grouped(label))).collect();
    ticks.compact_sort_by(|one, other| one.0.total_cmp(&other.0));
    // Leaves out labels that would touch the previous one. About 80 digits fit along the axis.
    ticks.dedup_by(|next, kept| (next.0 - kept.0) * 160.0 < span * (next.1.len() + kept.1.len() + 3) as f64);
    let (low, high) = (place(lowest) - 0.04 * span, place(highest) + 0.04 * span);
    (Ruler { title: title_of(axis), low, high, ticks }, at.into_iter().map(place).collect())
}

fn grouped(label: &str) -> String {
    label.parse().map_or_else(|_| label.to_owned(), crate::table::number)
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
fn y_axis(Plot { experiment, numbers, dots, .. }: &Plot<'_>) -> (Ruler, impl Fn(f64) -> f64 + use<>) {
    let mut all: Vec<f64> = dots.iter().flatten().flat_map(|dot| <[f64; 2]>::from(dot.ends())).collect();
    for number in *numbers {
        let laws =
            experiment.file.laws.iter().filter(|line| line.is_about(&experiment.file.series[number.series].name));
        all.extend(laws.filter_map(|line| law_at(experiment, line, number)));
    }
    // The sign of a lower bound needs room above its point.
    let room = if dots.iter().flatten().any(|dot| dot.is_lower_bound) { 1.05 } else { 1.0 };
    let highest = all.iter().copied().fold(0.0, f64::max) * room;

    // An interval that reaches down to almost 0 must not stretch a logarithmic axis.
    let least = dots.iter().flatten().map(|dot| dot.value).filter(|value| *value > 0.0).fold(f64::MAX, f64::min);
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

fn lines(plot: &Plot<'_>) -> Picture {
    let Plot { experiment, numbers, .. } = *plot;
    let axis = experiment.file.x.as_ref().expect("a chart of lines has an x axis");
    let (x, places) = x_axis(experiment, axis);
    let step = experiment.file.chart == ChartKind::Step;
    let (y, up) = y_axis(plot);
    let shaped = |line: Vec<(f64, f64)>| if step { stairs(&line) } else { line };
    let (width, height) = (x.high - x.low, y.high - y.low);

    let mut all: Vec<Series> = vec![Vec::new(); experiment.file.series.len()];
    for (number, dot) in numbers.iter().zip(&plot.dots) {
        all[number.series].push((places[number.x], dot.map(|dot| dot.map(&up))));
    }
    all.iter_mut().for_each(|series| series.compact_sort_by(|one, other| one.0.total_cmp(&other.0)));
    let Lines { behind: mut layers, mut marks } = series::lines(&all, &x, &y, step);
    let mut legend: Vec<Entry> =
        experiment.file.series.iter().enumerate().map(|(series, each)| in_legend(series, &each.name)).collect();

    for (line, finding) in experiment.file.laws.iter().zip(&plot.findings) {
        for (series, law) in law_lines(experiment, line, numbers, &places) {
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

fn verdict(finding: &Finding) -> String {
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
fn add_to_legend(legend: &mut Vec<Entry>, finding: &Finding, stroke: Stroke, colour: Colour) {
    let name = format!("{} ({})", finding.law, verdict(finding));
    match legend.iter_mut().find(|entry| entry.name == name) {
        Some(entry) if entry.colour != colour => entry.colour = LAW,
        Some(_) => {}
        None => legend.push(Entry { name, colour, sample: Look::Line(stroke, None) }),
    }
}

/// Returns the style for a law. Laws are dashed, in the colour of their series, or red if they fail. Claims that must
/// be refuted are dotted and red, with wider gaps after the first.
fn stroke_of(laws: &[LawLine], line: &LawLine, finding: &Finding, series: Option<usize>) -> (Stroke, Colour) {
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
fn law_lines(
    experiment: &Experiment,
    line: &LawLine,
    numbers: &[Drawn],
    places: &[f64],
) -> Vec<(Option<usize>, Curve)> {
    let mut found: Vec<(Option<usize>, Curve)> = Vec::new();
    for (series, each) in experiment.file.series.iter().enumerate() {
        if !line.is_about(&each.name) {
            continue;
        }
        let mine = numbers.iter().filter(|number| number.series == series);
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

/// Draws bars. On a logarithmic axis, the length of a bar would mean nothing, so it draws marks instead.
fn bars(plot: &Plot<'_>) -> Picture {
    let Plot { experiment, numbers, .. } = *plot;
    let axis = experiment.file.x.as_ref().expect("a chart of bars has an x axis");
    let series = experiment.file.series.len();
    let width = 0.8 / series as f64;
    let ticks = experiment.xs.iter().enumerate().map(|(place, (_, label))| (place as f64, label.clone())).collect();
    let x = Ruler { title: title_of(axis), low: -0.5, high: experiment.xs.len() as f64 - 0.5, ticks };
    let (y, up) = y_axis(plot);
    let mut layers = Vec::new();
    for (number, dot) in numbers.iter().zip(&plot.dots) {
        let Some(dot) = dot.map(|dot| dot.map(&up)) else { continue };
        let left = number.x as f64 - 0.4 + width * number.series as f64;
        let (middle, (colour, mark)) = (left + width * 0.46, look_of(number.series));
        if experiment.file.log {
            layers.push(Layer::Marks(vec![(middle, dot.value)], colour, mark));
        } else {
            layers.push(Layer::Field((left, y.low), (left + width * 0.92, dot.value), colour, 85));
            // A bar that is too short to see is still a measurement.
            let is_tiny =
                dot.value < 0.1 * y.high && dot.interval.is_none_or(|(_, high)| high < dot.value + 0.02 * y.high);
            layers.extend(
                is_tiny.then(|| Layer::Label((middle, dot.value + 0.05 * y.high), show(experiment, dot.value), LAW)),
            );
        }
        layers.extend(dot.interval.map(|(low, high)| Layer::Whisker(middle, low, high, LAW)));
        layers.extend(dot.is_lower_bound.then_some(Layer::AtLeast((middle, dot.value), LAW)));
    }

    let entry = |(series, each): (usize, &splitbrain_experiment::Series)| {
        let entry = in_legend(series, &each.name);
        if experiment.file.log { entry } else { Entry { sample: Look::Field(85), ..entry } }
    };
    let mut legend: Vec<Entry> = experiment.file.series.iter().enumerate().map(entry).collect();
    for (line, finding) in experiment.file.laws.iter().zip(&plot.findings) {
        // In the colour of its bar, a law would be invisible.
        let (stroke, colour) = stroke_of(&experiment.file.laws, line, finding, None);
        for number in numbers {
            let mine = line.is_about(&experiment.file.series[number.series].name);
            let Some(law) = law_at(experiment, line, number).filter(|_| mine).map(&up) else { continue };
            let left = number.x as f64 - 0.4 + width * number.series as f64;
            layers.push(Layer::Line(vec![(left, law), (left + width * 0.92, law)], colour, stroke));
        }
        add_to_legend(&mut legend, finding, stroke, colour);
    }
    Picture::stacked(&experiment.file.question, x, vec![Panel { y, layers }], legend)
}

fn show(experiment: &Experiment, value: f64) -> String {
    match experiment.file.metric.unit() {
        Unit::Share => percent(value),
        Unit::Time | Unit::Number => short(value),
    }
}

/// Draws a rectangle for each pair of x and y values, with its number. Higher values are darker.
fn heat(plot: &Plot<'_>) -> Picture {
    let Plot { experiment, numbers, .. } = *plot;
    let along = experiment.file.x.as_ref().expect("a heat map has an x axis");
    let up = experiment.file.y.as_ref().expect("a heat map has a y axis");
    let ruler = |axis: &Axis, places: &[(f64, String)]| Ruler {
        title: title_of(axis),
        low: -0.5,
        high: places.len() as f64 - 0.5,
        ticks: places.iter().enumerate().map(|(place, (_, label))| (place as f64, label.clone())).collect(),
    };
    let highest = numbers.iter().filter_map(|number| number.estimate).map(|found| found.value).fold(0.0, f64::max);
    let mut layers = Vec::new();
    for (number, dot) in numbers.iter().zip(&plot.dots) {
        let Some(found) = dot else { continue };
        let (x, y) = (number.x as f64, number.y as f64);
        let share = if highest > 0.0 { found.value / highest } else { 0.0 };
        // Zero is white, to distinguish it from low values.
        let opaque = if found.value > 0.0 { 12 + (share * 83.0) as u8 } else { 0 };
        layers.push(Layer::Field((x - 0.48, y - 0.46), (x + 0.48, y + 0.46), PALETTE[0], opaque));
        let ink = if opaque > 55 { PAPER } else { LAW };
        let sign = if found.is_lower_bound { "≥ " } else { "" };
        layers.push(Layer::Label((x, y), format!("{sign}{}", show(experiment, found.value)), ink));
    }
    let legend = vec![Entry { name: experiment.file.measured_title(), colour: PALETTE[0], sample: Look::Field(85) }];
    let (x, y) = (ruler(along, &experiment.xs), ruler(up, &experiment.ys));
    Picture::stacked(&experiment.file.question, x, vec![Panel { y, layers }], legend)
}
