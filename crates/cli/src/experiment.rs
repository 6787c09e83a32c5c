//! Writes an experiment from scenarios and options, for `chart --vary` and `new --experiment`.

use crate::output::Failure;
use crate::vary::axes;
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Nanos, Span};
use splitbrain_experiment::Metric;
use splitbrain_scenario::{SeedRange, value_of_text};
use std::collections::BTreeSet;

/// The paths that crash nodes. They belong to experiments, not to scenarios.
pub(crate) const CRASHES: [&str; 2] = ["crashed", "down"];
/// The largest number of series. With more, colours and marks would repeat.
const SERIES_MAX: usize = 49;

/// What a user has asked for.
pub(crate) struct Sketch<'a> {
    /// The names and the JSON of the scenarios to compare.
    pub scenarios: Vec<(String, Value)>,
    pub source: &'a str,
    /// Each is `path=values`. The first is the x axis, and the others multiply the series.
    pub vary: &'a [String],
    /// The metrics or their names.
    pub measure: &'a [String],
    /// Formulas to draw for comparison.
    pub laws: &'a [String],
    /// Overrides of the form `path=value`, with a path from [`CRASHES`].
    pub set: &'a [String],
    /// The other overrides. The scenarios already contain them.
    pub applied: &'a [String],
    pub seeds: SeedRange,
    /// Further keys of the file.
    pub keys: Map<String, Value>,
}

impl Sketch<'_> {
    /// The usual seeds: just enough for every kind of confidence interval.
    pub const SEEDS: SeedRange = SeedRange { first: 0, last: 29 };

    /// Returns the text of the experiment file.
    pub fn text(mut self) -> Result<String, Failure> {
        for (_, scenario) in &mut self.scenarios {
            if let Some(keys) = scenario.as_object_mut() {
                keys.retain(|key, _| !["$schema", "seed", "seeds"].contains(&key.as_str()));
            }
        }
        let axes = axes(self.vary)?;
        let (x, chart) = axes.first().map_or_else(no_axis, |(path, values)| x_axis(path, values));

        let is_fractional =
            |text: &&String| text.strip_prefix("latency-p").is_some_and(|rest| rest.parse::<u64>().is_err());
        if let Some(text) = self.measure.iter().find(is_fractional) {
            return Err(Failure::Bad(format!("--measure: found `{text}`, expected a whole percentile from 1 to 100")));
        }
        let mut plots: Vec<(String, Value)> = self.measure.iter().map(|text| metric(text)).collect();
        if plots.is_empty() {
            plots.push(metric("availability"));
        }
        let names = listed(plots.iter().map(|(name, _)| name.as_str()));
        let question = match &axes[..] {
            [] => format!("How do the scenarios differ in {names}?"),
            [(path, _), ..] => format!("How does {} affect {names}?", title(path)),
        };
        let mut below = Value::Null;
        for (_, metric) in plots[1..].iter().rev() {
            let next = std::mem::replace(&mut below, json!({ "metric": metric }));
            if !next.is_null() {
                below["below"] = next;
            }
        }

        let keys = [
            ("question", json!(question)),
            ("about", self.about(&axes)),
            ("source", json!(self.source)),
            ("series", json!(self.series(&axes)?)),
            ("x", x),
            ("seeds", json!(self.seeds)),
            ("from", json!(self.crash_time(&axes))),
            ("metric", plots[0].1.clone()),
            ("laws", self.laws()),
            ("below", below),
            ("chart", json!(chart)),
        ];
        let further = self.keys.iter().map(|(key, value)| (key.as_str(), value.clone()));
        let head = keys
            .into_iter()
            .chain(further)
            .filter(|(_, value)| !value.is_null())
            .map(|(key, value)| format!("  \"{key}\": {value},\n"));
        let scenario = self.scenarios[0].1.as_object().into_iter().flatten();
        let lines: Vec<String> = scenario.map(|(key, value)| format!("    \"{key}\": {value}")).collect();
        Ok(format!("{{\n{}  \"scenario\": {{\n{}\n  }}\n}}\n", head.collect::<String>(), lines.join(",\n")))
    }

    fn laws(&self) -> Value {
        let law = |formula| json!({ "name": formula, "law": { "formula": { "is": formula } }, "holds": "reference" });
        if self.laws.is_empty() { Value::Null } else { self.laws.iter().map(law).collect() }
    }

    fn about(&self, axes: &[(&str, Vec<String>)]) -> Value {
        let mut about = match &self.scenarios[..] {
            [(name, _)] if axes.iter().any(|(path, _)| *path == "protocol") => {
                format!("Each protocol runs with the settings of {name}")
            }
            [(_, only)] => only["about"].as_str().unwrap_or_default().trim_end_matches('.').to_owned(),
            all => format!("A comparison of {}", listed(all.iter().map(|(name, _)| name.as_str()))),
        };
        // The description was written without these changes.
        if !self.applied.is_empty() {
            about += &format!(", but with {}", listed(self.applied.iter().map(String::as_str)));
        }
        if let Some(time) = self.crash_time(axes) {
            about += &format!(". Random nodes crash at {time} and stay down");
        }
        json!(about + ".")
    }

    fn paths<'p>(&'p self, axes: &'p [(&str, Vec<String>)]) -> impl Iterator<Item = &'p str> {
        let set = self.set.iter().filter_map(|change| change.split('=').next());
        axes.iter().map(|(path, _)| *path).chain(set)
    }

    /// Returns the time at which nodes crash, if any do. The cluster has usually started by then.
    fn crash_time(&self, axes: &[(&str, Vec<String>)]) -> Option<Nanos> {
        let length = |(_, scenario): &(String, Value)| scenario["run"]["for"].as_str()?.parse::<Nanos>().ok();
        let halves = self.scenarios.iter().filter_map(length).map(|length| Nanos(length.0 / 2));
        self.paths(axes).any(|path| CRASHES.contains(&path)).then(|| halves.fold(Nanos::from_secs(1), Nanos::min))
    }

    /// Returns one series for each scenario and each combination of the values of the further axes.
    fn series(&self, axes: &[(&str, Vec<String>)]) -> Result<Vec<Value>, Failure> {
        let further = axes.get(1..).unwrap_or_default();
        let count = further.iter().map(|(_, values)| values.len()).product::<usize>() * self.scenarios.len();
        if count > SERIES_MAX {
            return Err(Failure::Bad(format!(
                "--vary: found {count} series for one chart, expected at most {SERIES_MAX}"
            )));
        }

        let mut all: Vec<(Vec<String>, Map<String, Value>)> = Vec::new();
        for (name, scenario) in &self.scenarios {
            let mut set = difference(&self.scenarios[0].1, scenario);
            set.extend(
                self.set
                    .iter()
                    .filter_map(|change| change.split_once('='))
                    .map(|(path, text)| (path.to_owned(), value_of_text(path, text))),
            );
            let is_named = self.scenarios.len() > 1 || further.is_empty();
            let name = if axes.first().is_some_and(|(path, _)| *path == "protocol") { "measured" } else { name };
            all.push((is_named.then(|| name.to_owned()).into_iter().collect(), set));
        }
        for (path, values) in further {
            let mut longer = Vec::new();
            for ((names, set), text) in all.iter().flat_map(|series| values.iter().map(move |text| (series, text))) {
                let mut set = set.clone();
                set.insert((*path).to_owned(), value_of_text(path, text));
                longer.push(([&names[..], &[format!("{path}={text}")]].concat(), set));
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

fn title(path: &str) -> &str {
    match path {
        "crashed" => "the number of crashed nodes",
        "loss" => "the loss between nodes",
        "nodes" => "the number of nodes",
        "down" => "the probability of a crash",
        _ => path,
    }
}

fn listed<'a>(words: impl Iterator<Item = &'a str>) -> String {
    match &words.collect::<Vec<_>>()[..] {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        few => few.concat(),
    }
}

fn no_axis() -> (Value, &'static str) {
    (json!({ "name": "", "points": [{ "at": 0, "label": "" }] }), "bars")
}

/// Returns the x axis and the type of chart that suits its values.
fn x_axis(path: &str, texts: &[String]) -> (Value, &'static str) {
    let values: Vec<Value> = texts.iter().map(|text| value_of_text(path, text)).collect();
    let name = title(path).trim_start_matches("the ");
    if values.iter().all(Value::is_number) {
        let mut axis = json!({ "name": name, "path": path, "values": values });
        if grow_by_factors(&values) {
            axis["log"] = json!(true);
        }
        (axis, "line")
    } else if texts.iter().all(|text| text.parse::<Nanos>().is_ok()) {
        (json!({ "name": name, "unit": "ms", "path": path, "values": values }), "line")
    } else if let Some(Scale { unit, part, places }) = ranges(&values).or_else(|| percentages(texts)) {
        let point = |(at, value)| json!({ "at": at, "set": { path: value } });
        let points: Value = places.into_iter().zip(values).map(point).collect();
        (json!({ "name": format!("{name}{part}"), "unit": unit, "points": points }), "line")
    } else {
        let point = |at: usize| json!({ "at": at, "label": texts[at], "set": { path: values[at] } });
        (json!({ "name": name, "points": (0..values.len()).map(point).collect::<Vec<_>>() }), "bars")
    }
}

/// Returns whether numbers such as 1, 10 and 100 would crowd at the start of a linear axis.
fn grow_by_factors(values: &[Value]) -> bool {
    let numbers: Vec<f64> = values.iter().filter_map(Value::as_f64).collect();
    matches!(numbers[..], [first, second, .., last] if first > 0.0 && second >= 2.0 * first && last >= 10.0 * second)
        && numbers.windows(2).all(|pair| pair[1] >= 1.5 * pair[0])
}

/// The places of values on a numeric axis.
struct Scale {
    unit: &'static str,
    /// The part of each value that decides its place, as the end of the title.
    part: &'static str,
    places: Vec<f64>,
}

/// Places ranges of time at their lower ends, or at their upper ends if only those all differ.
fn ranges(values: &[Value]) -> Option<Scale> {
    let span = |value: &Value| {
        let inner = value.get("uniform").or(value.get("constant")).unwrap_or(value);
        serde_json::from_value::<Span>(inner.clone()).ok()
    };
    let spans: Vec<Span> = values.iter().map(span).collect::<Option<_>>()?;

    let scale = |part, end: fn(&Span) -> Nanos| {
        let are_distinct = spans.iter().map(end).collect::<BTreeSet<_>>().len() == spans.len();
        let part = if spans.iter().any(|span| span.min < span.max) { part } else { "" };
        are_distinct.then(|| Scale {
            unit: "ms",
            part,
            places: spans.iter().map(|span| end(span).0 as f64 / 1e6).collect(),
        })
    };
    scale(", lower end", |span| span.min).or_else(|| scale(", upper end", |span| span.max))
}

fn percentages(texts: &[String]) -> Option<Scale> {
    let place = |text: &String| if text == "0" { Some(0.0) } else { text.strip_suffix('%')?.parse().ok() };
    Some(Scale { unit: "%", part: "", places: texts.iter().map(place).collect::<Option<_>>()? })
}

/// Returns whether a `--measure` asks for the cost of an operation.
pub(crate) fn is_cost(text: &str) -> bool {
    serde_json::from_value::<Metric>(metric(text).1).is_ok_and(|metric| metric.is_cost())
}

/// Returns the name and the JSON of a metric.
fn metric(text: &str) -> (String, Value) {
    let percentile = text.strip_prefix("latency-p").and_then(|digits| digits.parse::<u64>().ok());
    match (percentile, serde_json::from_str(text)) {
        (Some(percentile), _) => ("latency".to_owned(), json!({ "latency": { "percentile": percentile } })),
        _ if ["failover", "failover-time", "failover_time"].contains(&text) => {
            ("failover time".to_owned(), json!({ "leaderless": {} }))
        }
        _ if text == "latency" => ("latency".to_owned(), json!({ "latency": { "percentile": 50 } })),
        (None, Ok(Value::Object(metric))) => (metric.keys().next().cloned().unwrap_or_default(), json!(metric)),
        (None, _) => (text.to_owned(), json!({ text: {} })),
    }
}
