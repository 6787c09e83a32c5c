//! The types of experiment files. They are strict: unknown keys, duplicate keys and wrong types are errors.

use crate::Metric;
use crate::defaults;
use crate::law::{Expectation, Law};
use crate::read_metric;
use crate::short::read_values;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::Unit;
use splitbrain_scenario::SeedRange;
use std::collections::BTreeMap;

/// An experiment: a scenario, the values to vary in it, and the metric to measure.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExperimentFile {
    /// The location of the JSON Schema, for editors.
    #[serde(default, rename = "$schema", skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    /// The question that the chart answers. It is the title of the chart. By default, it names the metric and the axes.
    #[serde(default, alias = "title")]
    pub question: String,
    /// A summary of what the chart shows, and why.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub about: String,
    /// The source of the laws and claims, such as a paper or an incident.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub source: String,
    /// The scenario that the experiment varies.
    pub scenario: Map<String, Value>,
    /// The series to compare, such as protocols or settings. By default, the scenario is the only one.
    #[serde(default = "defaults::series")]
    pub series: Vec<Series>,
    /// The horizontal axis. Distributions and timelines have none, and bars need none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub x: Option<Axis>,
    /// The vertical axis of a heat map, or the values among which `tolerated` finds the largest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub y: Option<Axis>,
    /// The seeds to run at each point.
    #[serde(default = "defaults::seeds")]
    pub seeds: SeedRange,
    /// The value to measure in each run. It may be a name as for `--measure`, such as `latency-p99`.
    #[serde(default = "defaults::metric", deserialize_with = "read_metric")]
    pub metric: Metric,
    /// The time at which the measurement begins, for all metrics that cover a period. The paths `crashed` and `down`
    /// crash their nodes at this time.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub from: Nanos,
    /// The title of the measured value in the chart. By default, this is the name of the metric.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measured: Option<String>,
    /// The requests per second of the open load.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rate: Option<f64>,
    /// The time within which a request must succeed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deadline: Option<Nanos>,
    /// The only kind of request that counts, such as `write`. By default, all count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operation: Option<String>,
    /// How the amounts of many runs are combined into one number. The default depends on the metric.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub statistic: Option<Statistic>,
    /// The unit in which times are shown, instead of milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub times: Option<Multiple>,
    /// The type of the chart. By default, two axes give a heat map, quantities a line, and anything else bars.
    #[serde(default, rename = "chart", skip_serializing_if = "Option::is_none")]
    pub named_chart: Option<ChartKind>,
    /// The type of the chart that is drawn. It is set when the experiment is loaded.
    #[serde(skip, default = "defaults::chart")]
    pub chart: ChartKind,
    /// An upper limit for the first plot, such as `100ms`. The chart says where each series keeps it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_most: Option<Value>,
    /// A lower limit for the first plot, such as `99%`. The chart says where each series keeps it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_least: Option<Value>,
    /// Whether the axis of the measured value is logarithmic, in charts of lines, steps and bars.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub log: bool,
    /// Laws that theory predicts, and claims to test.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub laws: Vec<LawLine>,
    /// For each law with `within`, by its name: the approximation of the theory that needs this tolerance.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub tolerances: BTreeMap<String, String>,
    /// Changes that must change the result. They show that the chart measures what it claims to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub controls: Vec<Control>,
    /// A second plot below the first one, with the same series and the same x axis.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub below: Option<Plot>,
    /// Whether this is a further plot of an experiment that has a control, or tests a law.
    #[serde(skip)]
    pub is_below_theory: bool,
    /// Whether the series stay as they are, even if their loss has two readings.
    #[serde(skip)]
    pub has_one_reading: bool,
}

pub(crate) fn is_zero(time: &Nanos) -> bool {
    *time == Nanos::ZERO
}

/// A change of every point, such as no fault or no safety margin. It must change the result of each of its series.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Control {
    /// What is changed, such as `no partition`.
    pub name: String,
    /// Paths in the scenario, with the values to set there. They apply after those of the series and the axes.
    pub set: Map<String, Value>,
    /// The series whose results must change. By default, these are all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub series: Vec<String>,
}

impl Control {
    /// Returns whether the control applies to a series.
    pub fn is_about(&self, series: &str) -> bool {
        self.series.is_empty() || self.series.iter().any(|name| name == series)
    }
}

/// The keys in which a further plot of a chart differs from the first one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Plot {
    /// The value to measure in each run.
    #[serde(deserialize_with = "read_metric")]
    pub metric: Metric,
    /// The title of the measured value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measured: Option<String>,
    /// How the amounts of many runs are combined, if not as in the plot above.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub statistic: Option<Statistic>,
    /// The laws and claims about this value.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub laws: Vec<LawLine>,
    /// The next plot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub below: Option<Box<Plot>>,
}

/// A series of points that are drawn alike.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Series {
    /// The name in the legend. By default, it lists the settings of the series, or is that of the protocol.
    #[serde(default)]
    pub name: String,
    /// Paths in the scenario, with the values to set there. `null` removes a key of the scenario itself.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    pub set: Map<String, Value>,
    /// The smallest position on the x axis. Use this if smaller ones make no sense for the series.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<f64>,
    /// Nodes that are chosen at random for each run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draw: Option<DrawnNodes>,
}

/// Chooses some of the scenario's nodes at random for each seed, and sets their names at a path. Use this if a result
/// depends on the names of the nodes, so that one choice is only one sample.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DrawnNodes {
    /// The path in the scenario.
    pub path: String,
    /// The number of nodes to choose. With 0, it is the number of names that the scenario of the point has at the path.
    pub nodes: u32,
}

/// An axis with the values to vary. It needs exactly one of `path`, `crashes`, `down` and `points`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Axis {
    /// The title of the axis. By default, it is the path in words.
    #[serde(default)]
    pub name: String,
    /// The unit to show on the axis, if there is one. `share` shows positions from 0 to 1 in per cent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// Whether the axis is logarithmic.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub log: bool,
    /// The path in the scenario at which the values are set. `crashed` is a number of nodes that the seed chooses, and
    /// `down` the probability for each node. They crash at the time `from` and stay down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
    /// The time at which nodes crash and stay down. The values are the numbers of crashed nodes, starting with the last
    /// node. If a value exceeds the number of nodes, the point is left out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub crashes: Option<Nanos>,
    /// The time from which nodes are down. The values are the probabilities with which each node is down, independently
    /// of the others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub down: Option<Nanos>,
    /// The values: numbers, times, ranges such as `150ms..300ms`, percentages or words. Instead of a list, this may be
    /// a text as for `--vary`, such as `0:0.3:0.05`.
    #[serde(default, deserialize_with = "read_values", skip_serializing_if = "Vec::is_empty")]
    pub values: Vec<Value>,
    /// Points that each set several paths.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub points: Vec<PointAt>,
}

/// A position on an axis.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PointAt {
    /// The position.
    pub at: f64,
    /// The label to show instead of the number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
    /// Paths in the scenario, with the values to set there.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    pub set: Map<String, Value>,
    /// Additional paths and values for some series only, by the name of the series.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub only: BTreeMap<String, Map<String, Value>>,
}

/// How many amounts are combined into one number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Statistic {
    /// The amount in the middle.
    #[default]
    Median,
    /// The sum divided by the number of amounts.
    Mean,
    /// The largest amount: the worst run. It has no confidence interval.
    Max,
}

/// A unit for times.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Multiple {
    /// The length of the unit.
    pub of: Nanos,
    /// The name of the unit, in the plural.
    pub name: String,
}

/// The type of a chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ChartKind {
    /// A line with marks, and a band for the confidence interval.
    Line,
    /// A line with steps, for values that jump.
    Step,
    /// The share of the samples that do not exceed each value.
    #[serde(alias = "distribution")]
    Cumulative,
    /// The number of samples in each of several equal intervals.
    Histogram,
    /// A heat map with one field for each pair of x and y.
    Heat,
    /// A bar for each series at each position, with its confidence interval.
    Bars,
    /// One run over simulated time: throughput and latency, with the leaders and the periods of faults.
    Timeline,
}

/// A law or claim that is compared with the measurement.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LawLine {
    /// The name in the legend.
    pub name: String,
    /// The law.
    pub law: Law,
    /// The series that the law applies to. By default, it applies to all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub series: Vec<String>,
    /// The expected result of the comparison.
    pub holds: Expectation,
}

impl LawLine {
    /// Returns whether the law applies to a series.
    pub fn is_about(&self, series: &str) -> bool {
        self.series.is_empty() || self.series.iter().any(|name| name == series)
    }
}

impl ExperimentFile {
    /// Returns the number by which measured values are divided for the chart.
    pub fn scale(&self) -> f64 {
        match (self.metric.unit(), &self.times) {
            (Unit::Time, Some(multiple)) => multiple.of.0 as f64,
            (Unit::Time, None) => 1e6,
            (Unit::Share | Unit::Number, _) => 1.0,
        }
    }

    /// Converts a measured value to the unit of the chart.
    pub fn shown(&self, number: f64) -> f64 {
        let scaled = number / self.scale();
        if self.metric.is_root() { scaled.sqrt() } else { scaled }
    }

    /// Returns whether the chart shows the latency of each request, so that no percentile applies.
    pub fn shows_each_latency(&self) -> bool {
        matches!(self.chart, ChartKind::Cumulative | ChartKind::Histogram)
            && matches!(self.metric, Metric::Latency { .. })
    }

    /// Returns the title of the measured value in the chart.
    pub fn measured_title(&self) -> String {
        let title = match (&self.measured, &self.y) {
            (Some(title), _) => title.clone(),
            (None, Some(axis)) if self.metric.finds_maximum() => format!("{} tolerated", axis.name),
            (None, _) if self.shows_each_latency() => "latency".to_owned(),
            (None, _) => self.metric.title(),
        };
        match (self.metric.unit(), &self.times) {
            (Unit::Time, Some(multiple)) => format!("{title} [{}]", multiple.name),
            (Unit::Time, None) => format!("{title} [ms]"),
            (Unit::Share | Unit::Number, _) => title,
        }
    }
}
