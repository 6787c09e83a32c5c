//! Writes the numbers of a chart as CSV. The bytes are the same on every platform.

use crate::files::measured::field;
use crate::text::experiment::dot::Plot;
use crate::text::experiment::population::Population;
use crate::text::experiment::timeline::{Interval, Period, Timeline};
use splitbrain_experiment::{Drawn, Experiment, law_at};

/// Formats a number with up to nine decimal places. Further places are only rounding errors.
pub fn number(value: f64) -> String {
    let text = format!("{value:.9}");
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// The columns that only some charts need.
#[derive(Clone, Copy)]
struct Extra {
    /// The series to which a law applies.
    series: bool,
    /// The metric, if the chart has several plots.
    metric: bool,
}

impl Extra {
    fn cells(self, series: &str, metric: &str) -> String {
        let cell =
            |(is_needed, text): (bool, &str)| if is_needed { format!(",{}", field(text)) } else { String::new() };
        [(self.series, series), (self.metric, metric)].map(cell).concat()
    }
}

/// Writes the numbers of all plots. The kinds of those below the first begin with `below-`.
pub fn of_plots(plots: &[Plot<'_>]) -> String {
    let extra =
        Extra { series: plots.iter().any(|plot| !plot.experiment.file.laws.is_empty()), metric: plots.len() > 1 };
    let mut text = format!("kind,name,x,y,samples,value,low,high{}\n", extra.cells("series", "metric"));
    for (place, plot) in plots.iter().enumerate() {
        let numbers: Vec<Drawn> = plot.shown.iter().map(|shown| shown.number).collect();
        text += &of_points(plot.experiment, &numbers, if place == 0 { "" } else { "below-" }, extra);
    }
    text
}

/// Writes one line per measured number, then one per predicted value of each law.
fn of_points(experiment: &Experiment, numbers: &[Drawn], prefix: &str, extra: Extra) -> String {
    let mut text = String::new();
    let last = |series: usize| extra.cells(&experiment.file.series[series].name, &experiment.file.measured_title());
    let spot = |drawn: &Drawn| (&experiment.xs[drawn.x].1, &experiment.ys[drawn.y].1);
    for drawn in numbers {
        let (x, y) = spot(drawn);
        let name = field(&experiment.file.series[drawn.series].name);
        let rest = drawn.estimate.map_or_else(
            || "0,,,".to_owned(),
            |found| {
                let (low, high) = found.interval;
                // Leaves out an interval that is not reliable. A width of zero would look like certainty.
                let [low, high] = [low, high].map(|end| if found.sure { number(end) } else { String::new() });
                format!("{},{},{low},{high}", found.samples, number(found.value))
            },
        );
        let series = last(drawn.series);
        text.push_str(&format!("{prefix}measured,{name},{},{},{rest}{series}\n", field(x), field(y)));
    }

    for line in &experiment.file.laws {
        let name = field(&line.name);
        for (place, _) in experiment.file.series.iter().enumerate().filter(|(_, each)| line.is_about(&each.name)) {
            let series = last(place);
            if let Some(cliff) = line.law.cliff() {
                text.push_str(&format!("{prefix}law,{name},{},,,,,{series}\n", number(cliff)));
            }
            for drawn in numbers.iter().filter(|drawn| drawn.series == place) {
                let Some(law) = law_at(experiment, line, drawn) else { continue };
                let (x, y) = spot(drawn);
                text.push_str(&format!("{prefix}law,{name},{},{},,{},,{series}\n", field(x), field(y), number(law)));
            }
        }
    }
    text
}

/// Writes one line per sample in ascending order, with the share of runs that do not exceed it.
pub fn of_samples(plot: &Plot<'_>) -> String {
    let mut text = "name,value,share\n".to_owned();
    for (series, each) in plot.experiment.file.series.iter().enumerate() {
        let Population { values, size, .. } = Population::of(plot, series);
        for (place, value) in values.iter().enumerate() {
            let share = (place + 1) as f64 / size as f64;
            text.push_str(&format!("{},{},{}\n", field(&each.name), number(*value), number(share)));
        }
    }
    text
}

/// Writes one line per time interval, then one per fault, then one per election.
pub fn of_timeline(timeline: &Timeline) -> String {
    let mut text = "kind,from_ns,to_ns,done,median_ns,node,longest_ns,failed,what\n".to_owned();
    for Interval { from, to, done, failed, median, longest } in timeline.finest_intervals() {
        let [median, longest] = [median, longest].map(|time| time.map_or_else(String::new, |time| time.0.to_string()));
        text.push_str(&format!("interval,{},{},{done},{median},,{longest},{failed},\n", from.0, to.0));
    }
    for Period { from, to, what } in &timeline.faults {
        text.push_str(&format!("fault,{},{},,,,,,{}\n", from.0, to.0, field(what)));
    }
    for (at, node) in &timeline.elected {
        text.push_str(&format!("elected,{0},{0},,,{node},,,\n", at.0));
    }
    text
}
