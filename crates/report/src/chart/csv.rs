//! Writes the numbers of a chart as CSV. The bytes are the same on every platform.

use crate::files::csv::Csv;
use crate::text::experiment::dot::Plot;
use crate::text::experiment::population::Population;
use crate::text::experiment::timeline::{Interval, Period, Timeline};
use splitbrain_core::node::Nanos;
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
    /// Returns the fields of a row, followed by those that this chart needs.
    fn after<'t>(self, fields: [&'t str; 8], series: &'t str, metric: &'t str) -> Vec<&'t str> {
        let mut row = fields.to_vec();
        if self.series {
            row.push(series);
        }
        if self.metric {
            row.push(metric);
        }
        row
    }
}

/// Writes the numbers of all plots. The kinds of those below the first begin with `below-`.
pub fn of_plots(plots: &[Plot<'_>]) -> String {
    let extra =
        Extra { series: plots.iter().any(|plot| !plot.experiment.file.laws.is_empty()), metric: plots.len() > 1 };
    let columns = ["kind", "name", "x", "y", "samples", "value", "low", "high"];
    let mut table = Csv::new(extra.after(columns, "series", "metric"));
    for (place, plot) in plots.iter().enumerate() {
        let numbers: Vec<Drawn> = plot.shown.iter().map(|shown| shown.number).collect();
        add_points(&mut table, plot.experiment, &numbers, if place == 0 { "" } else { "below-" }, extra);
    }
    table.finish()
}

/// Adds one row per measured number, then one per predicted value of each law.
fn add_points(table: &mut Csv, experiment: &Experiment, numbers: &[Drawn], prefix: &str, extra: Extra) {
    let metric = experiment.file.measured_title();
    let spot = |drawn: &Drawn| (&experiment.xs[drawn.x].1, &experiment.ys[drawn.y].1);

    let kind = format!("{prefix}measured");
    for drawn in numbers {
        let (x, y) = spot(drawn);
        let name = &experiment.file.series[drawn.series].name;
        let Some(found) = drawn.estimate else {
            table.row(extra.after([&kind, name, x, y, "0", "", "", ""], name, &metric));
            continue;
        };

        // Leaves out an interval that is not reliable. A width of zero would look like certainty.
        let (low, high) = found.interval;
        let [low, high] = [low, high].map(|end| if found.sure { number(end) } else { String::new() });
        let samples = found.samples.to_string();
        table.row(extra.after([&kind, name, x, y, &samples, &number(found.value), &low, &high], name, &metric));
    }

    let kind = format!("{prefix}law");
    for line in &experiment.file.laws {
        for (place, series) in experiment.file.series.iter().enumerate().filter(|(_, each)| line.is_about(&each.name)) {
            let mut add = |x: &str, y: &str, value: &str| {
                table.row(extra.after([&kind, &line.name, x, y, "", value, "", ""], &series.name, &metric));
            };
            if let Some(cliff) = line.law.cliff() {
                add(&number(cliff), "", "");
            }
            for drawn in numbers.iter().filter(|drawn| drawn.series == place) {
                let Some(law) = law_at(experiment, line, drawn) else { continue };
                let (x, y) = spot(drawn);
                add(x, y, &number(law));
            }
        }
    }
}

/// Writes one line per sample in ascending order, with the share of runs that do not exceed it.
pub fn of_samples(plot: &Plot<'_>) -> String {
    let mut table = Csv::new(["name", "value", "share"]);
    for (series, each) in plot.experiment.file.series.iter().enumerate() {
        let Population { values, size, .. } = Population::of(plot, series);
        for (place, value) in values.iter().enumerate() {
            let share = (place + 1) as f64 / size as f64;
            table.row([&each.name, &number(*value), &number(share)]);
        }
    }
    table.finish()
}

/// Writes one line per time interval, then one per fault, then one per election.
pub fn of_timeline(timeline: &Timeline) -> String {
    let nanos = |time: Nanos| time.0.to_string();
    let mut table = Csv::new(["kind", "from_ns", "to_ns", "done", "median_ns", "node", "longest_ns", "failed", "what"]);
    for Interval { from, to, done, failed, median, longest } in timeline.finest_intervals() {
        let [median, longest] = [median, longest].map(|time| time.map(nanos).unwrap_or_default());
        let [done, failed] = [done, failed].map(|count| count.to_string());
        table.row(["interval", &nanos(from), &nanos(to), &done, &median, "", &longest, &failed, ""]);
    }
    for Period { from, to, what } in &timeline.faults {
        table.row(["fault", &nanos(*from), &nanos(*to), "", "", "", "", "", what]);
    }
    for (at, node) in &timeline.elected {
        table.row(["elected", &nanos(*at), &nanos(*at), "", "", &node.to_string(), "", "", ""]);
    }
    table.finish()
}
