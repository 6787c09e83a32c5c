//! Metrics: the values to measure in a run. They are integers or pairs of integers, and therefore the same on every
//! platform.

mod sample;

use schemars::JsonSchema;
use serde::de::{Deserializer, Error as _};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::{Nanos, SortedSet, schema_of};
use splitbrain_core::spec::measure::{Arguments, MeasureInfo, Unit};
use splitbrain_core::spec::names::unknown;
use std::collections::BTreeMap;

/// The value to measure in each run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Metric {
    /// The share of the time in which the cluster serves a new request soon enough. Probes measure it, so it does not
    /// depend on the number of clients. The start-up is no outage.
    Availability {
        /// The time from which the measurement counts.
        #[serde(default)]
        from: Nanos,
        /// The time within which a request must be served. By default, it follows the usual latency.
        #[serde(default)]
        grace: Nanos,
    },
    /// The share of the operations that were completed before the faults ended, however late. This hides outages:
    /// waiting clients begin no operations, and they retry until `workload.deadline`.
    SuccessRate {
        /// The time from which operations count.
        #[serde(default)]
        from: Nanos,
        /// Operations do not count if they began within this time before the end of the faults.
        #[serde(default)]
        grace: Nanos,
    },
    /// The share of the runs in which all operations were completed before the faults ended.
    AllDone {
        /// The time from which operations count, including those that are still waiting then.
        #[serde(default)]
        from: Nanos,
        /// Operations do not count if they began within this time before the end of the faults.
        #[serde(default)]
        grace: Nanos,
    },
    /// The largest value on the y axis up to which every run completes all operations.
    Tolerated {
        /// The time from which operations count, including those that are still waiting then.
        #[serde(default)]
        from: Nanos,
        /// Operations do not count if they began within this time before the end of the faults.
        #[serde(default)]
        grace: Nanos,
    },
    /// The share of the time windows in which an operation was served. A window without one counts only if clients
    /// waited throughout it, after the start-up.
    Windows {
        /// The length of a window.
        #[serde(default = "usual_window")]
        length: Nanos,
    },
    /// A percentile of the latency after the start-up. An operation that fails in an outage counts until the outage
    /// ends, and a slow one also stands for those that its client could not begin meanwhile.
    Latency {
        /// The percentile, from 1 to 100.
        percentile: u64,
    },
    /// The mean of the same latencies as for `latency`.
    MeanLatency {
        /// The time from which operations count, after queues have filled.
        #[serde(default)]
        from: Nanos,
    },
    /// The number of served operations per second, from the start-up to the end of the workload or of the faults.
    /// Aborted transactions do not count.
    Throughput {},
    /// [`Metric::UnavailableFrom`] for the whole run.
    #[serde(skip_deserializing)]
    Unavailable {},
    /// The longest time after the start-up in which clients waited and none was served. In a healthy cluster,
    /// this is about the latency.
    #[serde(rename = "unavailable")]
    UnavailableFrom {
        /// The time from which the measurement counts.
        #[serde(default)]
        from: Nanos,
    },
    /// The longest time without a leader, apart from the first election: the failover time. It includes the time until
    /// a leader that is cut off or paused is replaced. If there is none when the faults end, it is a lower bound.
    Leaderless {
        /// The time from which the measurement counts.
        #[serde(default)]
        from: Nanos,
    },
    /// The longest time that a site was in doubt. If it still is when the run ends, the result is a lower bound.
    InDoubt {},
    /// The time from the end of the faults until the cluster had recovered. If it stalls, the result is a lower bound.
    Recovery {},
    /// The number of acknowledged writes that are lost at the end. If the protocol promises to lose none, this is 0 for
    /// a run that reads everything back and passes all checks.
    DataLoss {},
    /// The number of times that the highest term rose after the first election.
    TermBumps {},
    /// The number of times that a different node was elected than before.
    LeaderChanges {},
    /// The number of messages between nodes in the whole run, including heartbeats, for each served operation.
    Messages {},
    /// The number of times that a fact was emitted.
    Facts {
        /// The name of the fact.
        fact: String,
    },
    /// A number that the report of a run lists under `counted`.
    Counted {
        /// The name of the number.
        name: String,
        /// The name of another number. The result is then a share of it.
        #[serde(default)]
        of: Option<String>,
    },
    /// The share of the runs that violate no invariant and recover after the faults.
    Flawless {},
    /// The share of the runs that violate an invariant.
    Violations {
        /// The name of the invariant. By default, every invariant counts.
        #[serde(default)]
        invariant: Option<String>,
    },
    /// A metric of the scenario's family, by name: `{"stale-reads": {"written_before": "1s"}}`.
    #[serde(untagged)]
    OfFamily(FamilyMetric),
}

fn usual_window() -> Nanos {
    Nanos::from_millis(100)
}

/// The definition of a metric that works for every family.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricInfo {
    /// The name in experiment files and for `--measure`.
    pub name: String,
    /// What it measures.
    pub about: String,
    /// The names of its arguments.
    pub arguments: Vec<String>,
}

/// Returns the definitions of the metrics that work for every family. They are the doc comments of [`Metric`].
pub fn general_metrics() -> Vec<MetricInfo> {
    let schema = schema_of::<Metric>();
    let mut metrics = Vec::new();
    for variant in schema["anyOf"].as_array().into_iter().flatten() {
        for (name, arguments) in variant["properties"].as_object().into_iter().flatten() {
            let about = variant["description"].as_str().unwrap_or_default().replace('\n', " ");
            let arguments = arguments["properties"].as_object().into_iter().flatten().map(|(key, _)| key.clone());
            metrics.push(MetricInfo { name: name.clone(), about, arguments: arguments.collect() });
        }
    }
    metrics
}

/// A metric that only the scenario's family has, with its times as arguments.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct FamilyMetric {
    /// The name of the metric, with its arguments.
    written: BTreeMap<String, BTreeMap<String, Nanos>>,
    /// The description that the family provides. It is set when the experiment is loaded.
    #[serde(skip)]
    info: Option<MeasureInfo>,
}

impl FamilyMetric {
    /// Returns the name of the metric.
    pub fn name(&self) -> &str {
        self.written.keys().next().map_or("", String::as_str)
    }

    /// Returns the arguments of the metric, in a cluster of `nodes` nodes.
    pub fn arguments(&self, nodes: u32) -> Arguments {
        Arguments { nodes, times: self.written.values().next().cloned().unwrap_or_default() }
    }

    /// Finds the description of the metric among those of the family.
    ///
    /// # Errors
    /// Returns an error if the family has no such metric, or if the metric has no argument of a given name.
    pub(super) fn resolve(&mut self, offered: &[MeasureInfo]) -> Result<(), String> {
        let Some(info) = offered.iter().find(|info| info.name == self.name()) else {
            let own: SortedSet<&str> = offered.iter().map(|info| info.name).collect();
            let general = general_metrics();
            let names: Vec<&str> = general.iter().map(|info| info.name.as_str()).chain(own).collect();
            return Err(unknown("metric", self.name(), &names));
        };
        let given = self.written.values().flat_map(BTreeMap::keys);
        if let Some(name) = given.into_iter().find(|name| !info.times.contains(&name.as_str())) {
            return Err(unknown("argument", name, info.times));
        }
        self.info = Some(*info);
        Ok(())
    }

    /// Returns the description of the metric.
    ///
    /// # Panics
    /// Panics if the experiment has not been loaded.
    pub(crate) fn info(&self) -> MeasureInfo {
        self.info.expect("a measure is looked up as its experiment is loaded")
    }
}

/// Reads a metric. An unknown name may be a metric of the family, which is only known later.
///
/// # Errors
/// Returns an error if the value is no name or object with one key, or if a general metric has wrong arguments.
pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Metric, D::Error> {
    let map = match Value::deserialize(deserializer)? {
        Value::String(name) => Map::from_iter([(name, Value::Object(Map::new()))]),
        other => Map::deserialize(other).map_err(D::Error::custom)?,
    };
    let mut names = map.keys();
    let (Some(name), None) = (names.next(), names.next()) else {
        return Err(D::Error::custom(format!("found {} keys, expected the name of one metric", map.len())));
    };
    if general_metrics().iter().any(|info| info.name == *name) {
        let why = format!("an argument of `{name}` is missing or wrong: `list metrics` shows them");
        return match Metric::deserialize(Value::Object(map)) {
            // With wrong arguments, serde falls back to the untagged variant.
            Ok(Metric::OfFamily(_)) | Err(_) => Err(D::Error::custom(why)),
            Ok(Metric::UnavailableFrom { from: Nanos::ZERO }) => Ok(Metric::Unavailable {}),
            Ok(metric) => Ok(metric),
        };
    }
    serde_json::from_value(Value::Object(map)).map(Metric::OfFamily).map_err(D::Error::custom)
}

impl Metric {
    /// Returns the unit of the metric.
    pub fn unit(&self) -> Unit {
        match self {
            Metric::OfFamily(family) => family.info().unit,
            Metric::Availability { .. }
            | Metric::SuccessRate { .. }
            | Metric::AllDone { .. }
            | Metric::Windows { .. }
            | Metric::Flawless {}
            | Metric::Counted { of: Some(_), .. }
            | Metric::Violations { .. } => Unit::Share,
            Metric::Latency { .. }
            | Metric::MeanLatency { .. }
            | Metric::Unavailable {}
            | Metric::UnavailableFrom { .. }
            | Metric::Leaderless { .. }
            | Metric::InDoubt {}
            | Metric::Recovery {} => Unit::Time,
            Metric::Tolerated { .. }
            | Metric::Throughput {}
            | Metric::DataLoss {}
            | Metric::TermBumps {}
            | Metric::LeaderChanges {}
            | Metric::Messages {}
            | Metric::Counted { of: None, .. }
            | Metric::Facts { .. } => Unit::Number,
        }
    }

    /// Returns the title to show on the axis.
    pub fn title(&self) -> String {
        match self {
            Metric::Availability { .. } => "availability".to_owned(),
            Metric::SuccessRate { .. } => "operations done".to_owned(),
            Metric::AllDone { .. } => "runs in which all operations completed".to_owned(),
            Metric::Tolerated { .. } => "highest tolerated value".to_owned(),
            Metric::Windows { length } => format!("windows of {length} with a served operation"),
            Metric::Latency { percentile: 50 } => "latency, median".to_owned(),
            Metric::Latency { percentile } => format!("latency, p{percentile}"),
            Metric::MeanLatency { .. } => "mean latency".to_owned(),
            Metric::Throughput {} => "operations per second".to_owned(),
            Metric::DataLoss {} => "writes lost".to_owned(),
            Metric::Unavailable {} | Metric::UnavailableFrom { .. } => "longest time without service".to_owned(),
            Metric::Leaderless { .. } => "time without a leader".to_owned(),
            Metric::InDoubt {} => "longest time in doubt".to_owned(),
            Metric::Recovery {} => "time to recover".to_owned(),
            Metric::TermBumps {} => "increases of the term".to_owned(),
            Metric::LeaderChanges {} => "changes of the leader".to_owned(),
            Metric::Messages {} => "messages per operation".to_owned(),
            Metric::Facts { fact } => format!("occurrences of {fact}"),
            Metric::Counted { name, .. } => name.clone(),
            Metric::Flawless {} => "correct runs".to_owned(),
            Metric::OfFamily(family) => family.info().title.to_owned(),
            Metric::Violations { invariant: Some(name) } => format!("runs that violate {name}"),
            Metric::Violations { invariant: None } => "runs with a violation".to_owned(),
        }
    }

    /// Returns the definition for a caption, if the title can be misread without it.
    #[doc(hidden)]
    pub fn definition(&self) -> Option<String> {
        let text = match self {
            Metric::OfFamily(family) => family.info().about,
            Metric::Messages {} => {
                "Messages between nodes count for the whole run, including heartbeats. An operation need not \
                 involve all nodes. With several clients, batches and entries that a leader sends again decide the \
                 count: `--set clients=1` compares the rounds of protocols"
            }
            Metric::Unavailable {} | Metric::UnavailableFrom { .. } => {
                "A client that asks a dead node waits for its timeout, so the time without service is seldom shorter"
            }
            Metric::InDoubt {} => {
                "A prepared site is in doubt until it learns the decision, also across a restart. One that never \
                 returns counts only until its crash"
            }
            Metric::Throughput {} => "Each client has one open operation, which limits the throughput",
            _ => return None,
        };
        Some(format!("{text}."))
    }

    /// Returns whether the metric is about the cost of an operation.
    #[doc(hidden)]
    pub fn is_cost(&self) -> bool {
        matches!(
            self,
            Metric::Latency { .. } | Metric::MeanLatency { .. } | Metric::Throughput {} | Metric::Messages {}
        )
    }

    /// Returns whether the metric finds the largest position on the second axis.
    pub fn finds_maximum(&self) -> bool {
        matches!(self, Metric::Tolerated { .. })
    }

    /// Returns whether the result is the square root of the combined samples: a deviation is the root of variances.
    pub fn is_root(&self) -> bool {
        matches!(self, Metric::OfFamily(family) if family.info().is_root)
    }

    /// Returns whether the metric measures the service over time, so that it needs clients who are still busy.
    pub(crate) fn needs_demand(&self, has_probes: bool) -> bool {
        if let Metric::Availability { .. } = self {
            return !has_probes;
        }
        matches!(
            self,
            Metric::SuccessRate { .. }
                | Metric::Windows { .. }
                | Metric::Latency { .. }
                | Metric::MeanLatency { .. }
                | Metric::Throughput {}
                | Metric::Unavailable {}
                | Metric::UnavailableFrom { .. }
        )
    }

    /// Returns whether the metric measures violations. Otherwise no run may have any.
    pub fn counts_violations(&self) -> bool {
        matches!(self, Metric::Violations { .. } | Metric::Flawless {})
    }
}
