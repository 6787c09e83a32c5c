//! The numbers of a chart, as tables and as JSON.

use crate::text::experiment::amounts::{percent, short, unit_of, with_unit};
use crate::text::experiment::axis::AxisText;
use crate::text::experiment::dot::{Plot, Shown};
use crate::text::experiment::population::Population;
use crate::text::experiment::timeline::{Interval, Period, Timeline, millis, seconds};
use crate::text::table::{columns, number};
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_experiment::ChartKind;

/// The cell of a value that was not measured.
const NOTHING: &str = "-";
/// The percentiles of a distribution, with their headings.
const PERCENTILES: [(u64, &str); 6] =
    [(0, "lowest"), (10, "p10"), (50, "median"), (90, "p90"), (99, "p99"), (100, "highest")];
/// The number of rows for the requests of a timeline. The JSON and the CSV have finer intervals.
const TIMELINE_ROWS: u64 = 20;

/// The numbers of a chart.
#[derive(Clone, Debug, Default)]
pub struct Numbers {
    /// The lines of each table.
    pub tables: Vec<Vec<String>>,
    /// One object for each plot.
    pub json: Vec<Value>,
}

impl Numbers {
    /// Returns the numbers of all plots.
    pub fn of_plots(plots: &[Plot<'_>]) -> Numbers {
        let mut numbers = Numbers::default();
        for plot in plots {
            let file = &plot.experiment.file;
            let mut json =
                json!({ "metric": file.metric.name(), "title": file.measured_title(), "unit": unit_of(file) });
            if matches!(file.chart, ChartKind::Cumulative | ChartKind::Histogram) {
                let populations = Population::all(plot);
                numbers.tables.push(distributions(plot, &populations));
                json["distributions"] = populations.iter().map(|each| json_of_distribution(plot, each)).collect();
            } else {
                numbers.tables.extend(if file.chart == ChartKind::Heat { grids(plot) } else { vec![list(plot)] });
                json["points"] = plot.shown.iter().map(|shown| json_of_point(plot, shown)).collect();
            }
            numbers.json.push(json);
        }
        numbers
    }

    /// Returns the numbers of one run.
    pub fn of_timeline(timeline: &Timeline) -> Numbers {
        let interval = |interval: &Interval| {
            json!({
                "from_ns": interval.from.0,
                "to_ns": interval.to.0,
                "done": interval.done,
                "failed": interval.failed,
                "median_ns": interval.median.map(|time| time.0),
                "longest_ns": interval.longest.map(|time| time.0),
            })
        };
        let fault = |fault: &Period| json!({ "from_ns": fault.from.0, "to_ns": fault.to.0, "what": fault.what });
        let elected = timeline.elected.iter().map(|(at, node)| json!({ "at_ns": at.0, "node": node.to_string() }));
        let json = json!({
            "intervals": timeline.finest_intervals().iter().map(interval).collect::<Value>(),
            "faults": timeline.faults.iter().map(fault).collect::<Value>(),
            "elected": elected.collect::<Value>(),
        });
        Numbers { tables: vec![over_time(timeline)], json: vec![json] }
    }
}

fn value(plot: &Plot<'_>, shown: &Shown) -> String {
    shown.dot.map_or(NOTHING.to_owned(), |dot| dot.text(|value| with_unit(&plot.experiment.file, value)))
}

pub(super) fn name_of_measured(plot: &Plot<'_>) -> String {
    let file = &plot.experiment.file;
    let usual = || if file.shows_each_latency() { "latency".to_owned() } else { file.metric.title() };
    file.measured.clone().unwrap_or_else(|| usual() + file.suffix_of_statistic())
}

/// Returns a table with one row for each point.
fn list(plot: &Plot<'_>) -> Vec<String> {
    let file = &plot.experiment.file;
    let axis = AxisText::of_x(plot.experiment).filter(|axis| axis.labels.iter().any(|label| !label.is_empty()));
    let has_intervals = !file.metric.finds_maximum();

    let mut heading = vec!["series".to_owned()];
    heading.extend(axis.as_ref().map(|axis| axis.title.clone()));
    heading.push(name_of_measured(plot));
    heading.extend(has_intervals.then(|| "99.9 % interval".to_owned()));

    let mut rows = vec![heading];
    for shown in &plot.shown {
        let mut row = vec![plot.labels[shown.number.series].clone()];
        row.extend(axis.as_ref().map(|axis| axis.labels[shown.number.x].clone()));
        row.push(value(plot, shown));
        row.extend(has_intervals.then(|| interval(plot, shown)));
        rows.push(row);
    }
    columns(&rows)
}

fn interval(plot: &Plot<'_>, shown: &Shown) -> String {
    let file = &plot.experiment.file;
    match shown.dot.map(|dot| dot.interval) {
        Some(Some((low, high))) => format!("{} to {}", with_unit(file, low), with_unit(file, high)),
        Some(None) if shown.is_unanimous => "all runs equal".to_owned(),
        Some(None) | None => NOTHING.to_owned(),
    }
}

/// Returns a grid for each series of a heat map. As in the picture, the first value of y is at the bottom.
fn grids(plot: &Plot<'_>) -> Vec<Vec<String>> {
    let Some((x, y)) = AxisText::of_x(plot.experiment).zip(AxisText::of_y(plot.experiment)) else { return Vec::new() };
    let mut grids = Vec::new();
    for (series, name) in plot.labels.iter().enumerate() {
        let row = |label: &String| [vec![label.clone()], vec![NOTHING.to_owned(); x.labels.len()]].concat();
        let mut rows: Vec<Vec<String>> = y.labels.iter().map(row).collect();
        for shown in plot.shown.iter().filter(|shown| shown.number.series == series) {
            rows[shown.number.y][shown.number.x + 1] =
                value(plot, shown) + &plot.wide_interval(shown).map(|text| format!(" {text}")).unwrap_or_default();
        }
        rows.push([vec![y.title.clone()], x.labels.clone()].concat());
        rows.reverse();

        let heading = format!("{}: {}, with a column for each {}", name, name_of_measured(plot), x.title);
        grids.push([vec![heading], columns(&rows)].concat());
    }
    grids
}

fn json_of_point(plot: &Plot<'_>, shown: &Shown) -> Value {
    let (experiment, number) = (plot.experiment, shown.number);
    let found = number.estimate.filter(|_| shown.dot.is_some());
    let mut point = json!({
        "series": experiment.file.series[number.series].name,
        "x": experiment.xs[number.x].0,
        "x_label": experiment.xs[number.x].1,
        "value": found.map(|found| found.value),
        "interval": found.filter(|found| found.sure).map(|found| found.interval),
        "is_lower_bound": shown.dot.is_some_and(|dot| dot.is_lower_bound),
        "samples": number.estimate.map_or(0, |found| found.samples),
    });
    if experiment.file.chart == ChartKind::Heat {
        point["y"] = json!(experiment.ys[number.y].0);
        point["y_label"] = json!(experiment.ys[number.y].1);
    }
    point
}

fn distributions(plot: &Plot<'_>, populations: &[(usize, Population)]) -> Vec<String> {
    let file = &plot.experiment.file;
    let Some((_, first)) = populations.first() else { return Vec::new() };
    let with_missing = populations.iter().find(|(_, population)| population.missing() > 0.0);

    let mut heading = vec![name_of_measured(plot), first.members.to_owned()];
    heading.extend(PERCENTILES.map(|(_, name)| name.to_owned()));
    heading.extend(with_missing.map(|(_, population)| population.instead.to_owned()));

    let mut rows = vec![heading];
    for (series, population) in populations {
        let mut row = vec![plot.labels[*series].clone(), number(population.size as u64)];
        for (percentile, _) in PERCENTILES {
            row.push(population.percentile(percentile).map_or(NOTHING.to_owned(), |value| with_unit(file, value)));
        }
        row.extend(with_missing.map(|_| percent(population.missing())));
        rows.push(row);
    }
    columns(&rows)
}

fn json_of_distribution(plot: &Plot<'_>, (series, population): &(usize, Population)) -> Value {
    let mut json = json!({
        "series": plot.experiment.file.series[*series].name,
        "of": population.members,
        "size": population.size,
        "without_value": population.size - population.values.len(),
    });
    for (percentile, name) in PERCENTILES {
        json[name] = json!(population.percentile(percentile));
    }
    json
}

/// Returns a table with the requests of each interval, and with what happened in it.
fn over_time(timeline: &Timeline) -> Vec<String> {
    let latency = |time: Option<Nanos>| time.map_or(NOTHING.to_owned(), |time| format!("{} ms", short(millis(time))));
    let heading = ["from", "successes/s", "failures/s", "median latency", "slowest"];
    let (mut rows, mut events) = (vec![heading.map(str::to_owned).to_vec()], vec![String::new()]);

    for interval in timeline.intervals(TIMELINE_ROWS) {
        let [done, failed] = [interval.done, interval.failed].map(|count| short(interval.per_second(count)));
        let from = format!("{} s", short(seconds(interval.from)));
        rows.push(vec![from, done, failed, latency(interval.median), latency(interval.longest)]);

        let is_inside = |time: Nanos| (interval.from..interval.to).contains(&time);
        let faults = timeline.faults.iter().filter(|fault| is_inside(fault.from));
        let faults = faults.map(|fault| {
            format!(
                "{} until {} s",
                fault.what.trim_end_matches(&format!(" until {}", fault.to.rounded())),
                short(seconds(fault.to))
            )
        });
        let leaders = timeline.elected.iter().filter(|(at, _)| is_inside(*at)).map(|(_, node)| format!("{node} leads"));
        events.push(faults.chain(leaders).collect::<Vec<_>>().join("; "));
    }
    let with_events = |(line, events)| format!("{line}  {events}").trim_end().to_owned();
    columns(&rows).into_iter().zip(events).map(with_events).collect()
}
