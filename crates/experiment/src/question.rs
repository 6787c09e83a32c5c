//! A question that options ask about scenarios. It becomes the same typed experiment that a file gives.

use crate::Metric;
use crate::chosen::{CRASHED, DOWN};
use crate::defaults;
use crate::file::{Axis, ChartKind, ExperimentFile, LawLine, Plot, Series};
use crate::law::{Expectation, Law};
use crate::wording::setting;
use serde_json::{Map, Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_scenario::{Scenario, with_usual_keys};
use std::collections::BTreeMap;

/// The paths that crash nodes. They belong to experiments, not to scenarios.
pub const CRASHES: [&str; 2] = [CRASHED, DOWN];
/// The largest number of series. With more, colours and marks would repeat.
const SERIES_MAX: usize = 49;

/// A path with its values.
#[derive(Clone, Debug)]
pub struct Varied {
    /// The path in the scenario.
    pub path: String,
    /// The values to set there.
    pub values: Vec<Value>,
}

/// What a user has asked for.
#[derive(Clone, Debug, Default)]
pub struct Question {
    /// The scenarios to compare, with their names. There is at least one.
    pub scenarios: Vec<(String, Scenario)>,
    /// The first ones are the axes of the chart, and the others multiply the series.
    pub varied: Vec<Varied>,
    /// One for each plot.
    pub metrics: Vec<Metric>,
    /// Formulas to draw for comparison.
    pub laws: Vec<String>,
    /// Paths from [`CRASHES`], with their values.
    pub crashes: Map<String, Value>,
    /// The type of the chart, if the user has chosen one.
    pub chart: Option<ChartKind>,
}

impl Question {
    /// Returns the experiment that answers the question.
    ///
    /// # Errors
    /// If the varied paths do not fit into the chart.
    pub fn to_file(&self) -> Result<ExperimentFile, String> {
        let documents = Vec::from_iter(self.scenarios.iter().map(|(_, scenario)| document(scenario)));
        let (axes, further) = self.varied.split_at(self.number_of_axes()?);

        let usual_metric = match self.chart {
            Some(ChartKind::Cumulative) => Metric::Latency { percentile: 50 },
            _ => defaults::metric(),
        };
        let plot = |below: Option<Plot>, metric: &Metric| {
            let (metric, below) = (metric.clone(), below.map(Box::new));
            Some(Plot { metric, measured: None, statistic: None, laws: Vec::new(), below })
        };
        Ok(ExperimentFile {
            series: self.series(&documents, further)?,
            x: axes.first().map(axis),
            y: axes.get(1).map(axis),
            from: self.crash_time(),
            metric: self.metrics.first().cloned().unwrap_or(usual_metric),
            below: self.metrics.iter().skip(1).rfold(None, plot),
            laws: self.laws.iter().map(|formula| reference(formula)).collect(),
            named_chart: self.chart,
            ..defaults::file(documents[0].clone())
        })
    }

    fn number_of_axes(&self) -> Result<usize, String> {
        let varied = self.varied.len();
        match self.chart {
            Some(ChartKind::Heat) if varied < 2 => {
                Err(format!("--heat: found {varied} --vary, expected one for each of the two axes"))
            }
            Some(ChartKind::Heat) => Ok(2),
            Some(ChartKind::Cumulative | ChartKind::Histogram | ChartKind::Timeline) => Ok(0),
            Some(ChartKind::Line | ChartKind::Step | ChartKind::Bars) | None => Ok(varied.min(1)),
        }
    }

    /// Returns the time at which nodes crash, if any do. The cluster has usually started by then.
    fn crash_time(&self) -> Nanos {
        let halves = self.scenarios.iter().map(|(_, scenario)| Nanos(scenario.file.run.length.0 / 2));
        let has_crashes = !self.crashes.is_empty() || self.varied.iter().any(|it| CRASHES.contains(&it.path.as_str()));
        if has_crashes { halves.fold(Nanos::from_secs(1), Nanos::min) } else { Nanos::ZERO }
    }

    /// Returns one series for each scenario and each combination of the further values.
    fn series(&self, documents: &[Map<String, Value>], further: &[Varied]) -> Result<Vec<Series>, String> {
        let count = further.iter().map(|varied| varied.values.len()).product::<usize>() * documents.len();
        if count > SERIES_MAX {
            return Err(format!("--vary: found {count} series for one chart, expected at most {SERIES_MAX}"));
        }

        let mut all = Vec::new();
        for ((name, scenario), document) in self.scenarios.iter().zip(documents) {
            let name = match documents.len() {
                1 if !further.is_empty() => "",
                _ if self.varied.first().is_some_and(|x| x.path == "protocol") => "measured",
                1 => &scenario.file.protocol,
                _ => name,
            };
            let mut set = difference(&documents[0], document);
            set.extend(self.crashes.clone());
            all.push(Series { name: name.to_owned(), set, from: None, draw: None });
        }

        for Varied { path, values } in further {
            let with = |series: &Series, value: &Value| {
                let mut series = series.clone();
                series.name += &format!("{}{}", if series.name.is_empty() { "" } else { ", " }, setting(path, value));
                series.set.insert(path.clone(), value.clone());
                series
            };
            all = all.iter().flat_map(|series| values.iter().map(move |value| with(series, value))).collect();
        }
        Ok(all)
    }
}

/// Returns the document of a scenario, without the keys that an experiment has itself.
fn document(scenario: &Scenario) -> Map<String, Value> {
    let Value::Object(mut keys) = with_usual_keys(scenario.document()) else { return Map::new() };
    keys.retain(|key, _| !["$schema", "seed", "seeds"].contains(&key.as_str()));
    keys.insert("protocol".to_owned(), json!(scenario.file.protocol));
    keys
}

/// Returns the keys to set so that `base` becomes `other`.
fn difference(base: &Map<String, Value>, other: &Map<String, Value>) -> Map<String, Value> {
    let differing = base.keys().chain(other.keys()).filter(|key| base.get(*key) != other.get(*key));
    differing.map(|key| (key.clone(), other.get(key).cloned().unwrap_or_default())).collect()
}

fn axis(Varied { path, values }: &Varied) -> Axis {
    let (path, log, values) = (Some(path.clone()), grow_by_factors(values), values.clone());
    Axis { name: String::new(), unit: None, log, path, crashes: None, down: None, values, points: Vec::new() }
}

/// Returns whether numbers such as 1, 10 and 100 would crowd at the start of a linear axis.
fn grow_by_factors(values: &[Value]) -> bool {
    let numbers: Vec<f64> = values.iter().filter_map(Value::as_f64).collect();
    matches!(numbers[..], [first, second, .., last] if first > 0.0 && second >= 2.0 * first && last >= 10.0 * second)
        && numbers.windows(2).all(|pair| pair[1] >= 1.5 * pair[0])
}

fn reference(formula: &str) -> LawLine {
    let law = Law::Formula { is: formula.to_owned(), with: BTreeMap::new() };
    LawLine { name: formula.to_owned(), law, series: Vec::new(), holds: Expectation::Reference }
}

/// Returns the text of an experiment, with one line for each key and without the names that have defaults.
pub fn short_text(file: &ExperimentFile) -> String {
    let Value::Object(mut keys) = json!(file) else { return String::new() };
    keys.retain(|key, value| key != "scenario" && *value != "");
    for axis in keys.values_mut().filter_map(Value::as_object_mut) {
        axis.retain(|key, name| key != "name" || *name != "");
    }

    let head: String = keys.iter().map(|(key, value)| format!("  \"{key}\": {value},\n")).collect();
    let lines = Vec::from_iter(file.scenario.iter().map(|(key, value)| format!("    {}: {value}", json!(key))));
    format!("{{\n{head}  \"scenario\": {{\n{}\n  }}\n}}\n", lines.join(",\n"))
}
