//! Writes an experiment from scenarios and options, for `chart --vary` and `new --experiment`. The file is short,
//! and the library fills in the rest.

use crate::output::Failure;
use crate::vary::axes;
use serde_json::{Map, Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_experiment::{ChartKind, setting};
use splitbrain_scenario::{SeedRange, value_of_text};

/// The paths that crash nodes. They belong to experiments, not to scenarios.
pub(crate) const CRASHES: [&str; 2] = ["crashed", "down"];
/// The largest number of series. With more, colours and marks would repeat.
const SERIES_MAX: usize = 49;

/// A varied path with its values.
type Varied<'a> = (&'a str, Vec<Value>);

/// What a user has asked for.
pub(crate) struct Sketch<'a> {
    /// The names and the JSON of the scenarios to compare.
    pub scenarios: Vec<(String, Value)>,
    /// Each is `path=values`. The first ones are the axes of the chart, and the others multiply the series.
    pub vary: &'a [String],
    /// The metrics or their names.
    pub measure: &'a [String],
    /// Formulas to draw for comparison.
    pub laws: &'a [String],
    /// Overrides of the form `path=value`, with a path from [`CRASHES`].
    pub set: &'a [String],
    pub seeds: SeedRange,
    pub chart: Option<ChartKind>,
    /// Further keys of the file.
    pub keys: Map<String, Value>,
}

impl Sketch<'_> {
    /// Returns the text of the experiment file.
    pub fn text(mut self) -> Result<String, Failure> {
        for (_, scenario) in &mut self.scenarios {
            if let Some(keys) = scenario.as_object_mut() {
                keys.retain(|key, _| !["$schema", "seed", "seeds"].contains(&key.as_str()));
            }
        }
        let mut varied: Vec<Varied> = Vec::new();
        for (path, texts) in axes(self.vary)? {
            varied.push((path, texts.iter().map(|text| value_of_text(path, text)).collect()));
        }
        let (axes, further) = varied.split_at(self.number_of_axes()?);

        let mut keys = vec![
            ("series", self.series(further)?),
            ("x", json!(axes.first().map(axis))),
            ("y", json!(axes.get(1).map(axis))),
            ("seeds", json!(self.seeds)),
            ("from", json!(self.crash_time(&varied))),
            ("metric", self.first_metric()),
            ("laws", self.laws()),
            ("below", further_plots(self.measure.get(1..).unwrap_or_default())),
            ("chart", json!(self.chart)),
        ];
        keys.extend(self.keys.iter().map(|(key, value)| (key.as_str(), value.clone())));
        keys.retain(|(_, value)| !value.is_null());

        let head: String = keys.iter().map(|(key, value)| format!("  \"{key}\": {value},\n")).collect();
        let scenario = self.scenarios[0].1.as_object().into_iter().flatten();
        let lines: Vec<String> = scenario.map(|(key, value)| format!("    \"{key}\": {value}")).collect();
        Ok(format!("{{\n{head}  \"scenario\": {{\n{}\n  }}\n}}\n", lines.join(",\n")))
    }

    fn number_of_axes(&self) -> Result<usize, Failure> {
        let varied = self.vary.len();
        match self.chart {
            Some(ChartKind::Heat) if varied < 2 => {
                Err(Failure::Bad(format!("--heat: found {varied} --vary, expected one for each of the two axes")))
            }
            Some(ChartKind::Heat) => Ok(2),
            Some(ChartKind::Cumulative | ChartKind::Histogram | ChartKind::Timeline) => Ok(0),
            Some(ChartKind::Line | ChartKind::Step | ChartKind::Bars) | None => Ok(varied.min(1)),
        }
    }

    fn first_metric(&self) -> Value {
        match self.measure.first() {
            Some(text) => written_metric(text),
            None if self.chart == Some(ChartKind::Cumulative) => json!("latency"),
            None => Value::Null,
        }
    }

    fn laws(&self) -> Value {
        let law = |formula| json!({ "name": formula, "law": { "formula": { "is": formula } }, "holds": "reference" });
        if self.laws.is_empty() { Value::Null } else { self.laws.iter().map(law).collect() }
    }

    /// Returns the time at which nodes crash, if any do. The cluster has usually started by then.
    fn crash_time(&self, varied: &[Varied]) -> Option<Nanos> {
        let length = |(_, scenario): &(String, Value)| scenario["run"]["for"].as_str()?.parse::<Nanos>().ok();
        let halves = self.scenarios.iter().filter_map(length).map(|length| Nanos(length.0 / 2));
        let has_crashes = !self.set.is_empty() || varied.iter().any(|(path, _)| CRASHES.contains(path));
        has_crashes.then(|| halves.fold(Nanos::from_secs(1), Nanos::min))
    }

    /// Returns one series for each scenario and each combination of the further values.
    fn series(&self, further: &[Varied]) -> Result<Value, Failure> {
        let count = further.iter().map(|(_, values)| values.len()).product::<usize>() * self.scenarios.len();
        if count > SERIES_MAX {
            return Err(Failure::Bad(format!(
                "--vary: found {count} series for one chart, expected at most {SERIES_MAX}"
            )));
        }
        if self.scenarios.len() == 1 && further.is_empty() && self.set.is_empty() {
            return Ok(Value::Null);
        }

        let mut all: Vec<(Vec<String>, Map<String, Value>)> = Vec::new();
        for (name, scenario) in &self.scenarios {
            let mut set = difference(&self.scenarios[0].1, scenario);
            for (path, text) in self.set.iter().filter_map(|change| change.split_once('=')) {
                set.insert(path.to_owned(), value_of_text(path, text));
            }
            let is_named = self.scenarios.len() > 1 || further.is_empty();
            let name = if self.vary.first().is_some_and(|x| x.starts_with("protocol=")) { "measured" } else { name };
            all.push((is_named.then(|| name.to_owned()).into_iter().collect(), set));
        }
        for (path, values) in further {
            let mut longer = Vec::new();
            for (names, set) in &all {
                for value in values {
                    let (mut names, mut set) = (names.clone(), set.clone());
                    names.push(setting(path, value));
                    set.insert((*path).to_owned(), value.clone());
                    longer.push((names, set));
                }
            }
            all = longer;
        }

        let written = |(names, set): (Vec<String>, Map<String, Value>)| {
            if set.is_empty() {
                json!({ "name": names.join(", ") })
            } else {
                json!({ "name": names.join(", "), "set": set })
            }
        };
        Ok(all.into_iter().map(written).collect())
    }
}

/// Returns the keys to set so that `base` becomes `scenario`.
fn difference(base: &Value, scenario: &Value) -> Map<String, Value> {
    let keys = [base, scenario].into_iter().filter_map(Value::as_object).flat_map(Map::keys);
    keys.filter(|key| base[key] != scenario[key]).map(|key| (key.clone(), scenario[key].clone())).collect()
}

fn axis((path, values): &Varied) -> Value {
    let mut axis = json!({ "path": path, "values": values });
    if grow_by_factors(values) {
        axis["log"] = json!(true);
    }
    axis
}

/// Returns whether numbers such as 1, 10 and 100 would crowd at the start of a linear axis.
fn grow_by_factors(values: &[Value]) -> bool {
    let numbers: Vec<f64> = values.iter().filter_map(Value::as_f64).collect();
    matches!(numbers[..], [first, second, .., last] if first > 0.0 && second >= 2.0 * first && last >= 10.0 * second)
        && numbers.windows(2).all(|pair| pair[1] >= 1.5 * pair[0])
}

/// Returns the plots below the first one, each within the one above it.
fn further_plots(metrics: &[String]) -> Value {
    match metrics {
        [] => Value::Null,
        [last] => json!({ "metric": written_metric(last) }),
        [next, rest @ ..] => json!({ "metric": written_metric(next), "below": further_plots(rest) }),
    }
}

/// Returns a `--measure` as JSON: an object or a name.
fn written_metric(text: &str) -> Value {
    serde_json::from_str(text).ok().filter(Value::is_object).unwrap_or_else(|| json!(text))
}

/// Returns the metric of a `--measure`, unless it is invalid.
#[cfg(feature = "charts")]
pub(crate) fn metric(text: &str) -> Option<splitbrain_experiment::Metric> {
    splitbrain_experiment::read_metric(written_metric(text)).ok()
}
