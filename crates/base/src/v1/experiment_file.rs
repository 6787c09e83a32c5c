//! The content of an experiment file.

use super::convert::{Released, convert_struct};
use super::metric::Metric;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::Nanos;
use splitbrain_experiment::{self as inner, Axis, ChartKind, Control, LawLine, Multiple, Series, Statistic};
use splitbrain_scenario::SeedRange;
use std::collections::BTreeMap;

/// An experiment: a scenario, the values to vary in it, and the metric to measure.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExperimentFile {
    /// The location of the JSON Schema, for editors.
    #[serde(default, rename = "$schema", skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    /// The question that the chart answers. It is the title of the chart.
    pub question: String,
    /// A summary of what the chart shows, and why.
    pub about: String,
    /// The source of the laws and claims, such as a paper or an incident.
    pub source: String,
    /// The scenario that the experiment varies.
    pub scenario: Map<String, Value>,
    /// The series to compare, such as protocols or settings.
    pub series: Vec<Series>,
    /// The horizontal axis. Charts of distributions and timelines have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub x: Option<Axis>,
    /// The vertical axis of a heat map, or the values among which `tolerated` finds the largest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub y: Option<Axis>,
    /// The seeds to run at each point.
    pub seeds: SeedRange,
    /// The value to measure in each run.
    #[serde(deserialize_with = "super::metric::read")]
    pub metric: Metric,
    /// The time at which the measurement begins, for all metrics that cover a period. The paths `crashed` and `down`
    /// crash their nodes at this time.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub from: Nanos,
    /// The title of the measured value in the chart. By default, this is the name of the metric.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measured: Option<String>,
    /// How the amounts of many runs are combined into one number.
    #[serde(default)]
    pub statistic: Statistic,
    /// The unit in which times are shown, instead of milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub times: Option<Multiple>,
    /// The type of the chart.
    pub chart: ChartKind,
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
}

impl Released for ExperimentFile {
    type Inner = inner::ExperimentFile;

    fn from_inner(inner: Self::Inner) -> Self {
        ExperimentFile {
            statistic: inner.statistic(),
            schema: inner.schema,
            question: inner.question,
            about: inner.about,
            source: inner.source,
            scenario: inner.scenario,
            series: inner.series,
            x: inner.x,
            y: inner.y,
            seeds: inner.seeds,
            from: inner.from,
            measured: inner.measured,
            times: inner.times,
            chart: inner.chart,
            log: inner.log,
            laws: inner.laws,
            tolerances: inner.tolerances,
            controls: inner.controls,
            metric: Released::from_inner(inner.metric),
            below: Released::from_inner(inner.below),
        }
    }

    fn to_inner(&self) -> Self::Inner {
        inner::ExperimentFile {
            schema: self.schema.clone(),
            question: self.question.clone(),
            about: self.about.clone(),
            source: self.source.clone(),
            scenario: self.scenario.clone(),
            series: self.series.clone(),
            x: self.x.clone(),
            y: self.y.clone(),
            seeds: self.seeds,
            from: self.from,
            measured: self.measured.clone(),
            times: self.times.clone(),
            chart: self.chart,
            log: self.log,
            laws: self.laws.clone(),
            tolerances: self.tolerances.clone(),
            controls: self.controls.clone(),
            metric: self.metric.to_inner(),
            below: self.below.to_inner(),
            statistic: Some(self.statistic),
            named_chart: Some(self.chart),
            at_most: None,
            at_least: None,
            rate: None,
            deadline: None,
            operation: None,
            is_below_theory: false,
        }
    }
}

impl ExperimentFile {
    /// Returns the inner file, with the keys of `whole` for which this type has no field.
    pub(super) fn to_inner_with(&self, whole: &inner::ExperimentFile) -> inner::ExperimentFile {
        let mut file = self.to_inner();
        // The field has a statistic even if the file names none.
        if self.statistic == whole.statistic() {
            file.statistic = whole.statistic;
        }
        file.at_most.clone_from(&whole.at_most);
        file.at_least.clone_from(&whole.at_least);
        file.is_below_theory = whole.is_below_theory;
        file.rate = whole.rate;
        file.deadline = whole.deadline;
        file.operation.clone_from(&whole.operation);
        file
    }

    /// Returns the number by which measured values are divided for the chart.
    pub fn scale(&self) -> f64 {
        self.to_inner().scale()
    }

    /// Converts a measured value to the unit of the chart.
    pub fn shown(&self, number: f64) -> f64 {
        self.to_inner().shown(number)
    }

    /// Returns the title of the measured value in the chart.
    pub fn measured_title(&self) -> String {
        self.to_inner().measured_title()
    }
}

fn is_zero(time: &Nanos) -> bool {
    *time == Nanos::ZERO
}

/// The keys in which a further plot of a chart differs from the first one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Plot {
    /// The value to measure in each run.
    #[serde(deserialize_with = "super::metric::read")]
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

convert_struct!(Plot = inner::Plot { measured, statistic, laws; metric, below });
