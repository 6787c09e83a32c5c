//! Metrics: the values to measure in a run. They are integers or pairs of integers, and therefore the same on every
//! platform.

use schemars::JsonSchema;
use serde::de::{Deserializer, Error as _};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::history::Operation;
use splitbrain_core::spec::measure::{Arguments, MeasureInfo, Sample, Unit};
use splitbrain_core::spec::names::unknown;
use splitbrain_engine::observe::summary::{DoubtTimes, Ending, Summary};
use splitbrain_scenario::Finished;
use std::collections::BTreeMap;

/// The value to measure in each run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Metric {
    /// The share of operations that were completed before the faults ended. Operations count if they began at `from` or
    /// later, and more than `grace` before the end of the faults.
    Availability {
        /// The time from which operations count.
        #[serde(default)]
        from: Nanos,
        /// The time that an operation may take.
        #[serde(default)]
        grace: Nanos,
    },
    /// The share of runs in which all these operations were completed.
    AllDone {
        /// The time from which operations count.
        #[serde(default)]
        from: Nanos,
        /// The time that an operation may take.
        #[serde(default)]
        grace: Nanos,
    },
    /// The largest y up to which all these operations were completed in every run.
    Tolerated {
        /// The time from which operations count.
        #[serde(default)]
        from: Nanos,
        /// The time that an operation may take.
        #[serde(default)]
        grace: Nanos,
    },
    /// The share of time windows in which an operation was completed, before the faults end.
    Windows {
        /// The length of a window.
        length: Nanos,
    },
    /// A percentile of the time that completed operations took.
    Latency {
        /// The percentile, from 1 to 100.
        percentile: u64,
    },
    /// The mean time of the completed operations that began at `from` or later, and before the faults ended.
    MeanLatency {
        /// The time from which operations count, after queues have filled.
        #[serde(default)]
        from: Nanos,
    },
    /// The number of completed operations per second.
    Throughput {},
    /// The longest time during which operations were open but none was completed.
    Unavailable {},
    /// The longest time without a leader that began at `from` or later, and ended.
    Leaderless {
        /// The time from which leaderless periods count.
        #[serde(default)]
        from: Nanos,
    },
    /// The longest time that a site was in doubt. If it still is when the run ends, the time until then counts.
    InDoubt {},
    /// The time from the end of the faults until the cluster had recovered.
    Recovery {},
    /// The number of times that the highest term rose after the first election.
    TermBumps {},
    /// The number of times that a different node was elected than before.
    LeaderChanges {},
    /// The number of messages between nodes for each completed operation.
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
    /// The share of runs that violate no invariant and complete all operations.
    Flawless {},
    /// The share of runs that violate an invariant.
    Violations {
        /// The name of the invariant. By default, every invariant counts.
        #[serde(default)]
        invariant: Option<String>,
    },
    /// A metric of the scenario's family, by name: `{"stale-reads": {"written_before": "1s"}}`.
    #[serde(untagged)]
    OfFamily(FamilyMetric),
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
            let names: Vec<&str> = GENERAL.iter().copied().chain(offered.iter().map(|info| info.name)).collect();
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
    fn info(&self) -> MeasureInfo {
        self.info.expect("a measure is looked up as its experiment is loaded")
    }
}

/// The names of the metrics that work for every family.
const GENERAL: &[&str] = &[
    "availability",
    "all-done",
    "tolerated",
    "windows",
    "latency",
    "mean-latency",
    "throughput",
    "unavailable",
    "leaderless",
    "in-doubt",
    "recovery",
    "term-bumps",
    "leader-changes",
    "messages",
    "facts",
    "counted",
    "flawless",
    "violations",
];

/// Reads a metric. An unknown name may be a metric of the family, which is only known later.
///
/// # Errors
/// Returns an error if the value is not an object with one key, or if a general metric has wrong arguments.
pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Metric, D::Error> {
    let map = Map::<String, Value>::deserialize(deserializer)?;
    let mut names = map.keys();
    let (Some(name), None) = (names.next(), names.next()) else {
        return Err(D::Error::custom(format!("found {} keys, expected the name of one metric", map.len())));
    };
    if GENERAL.contains(&name.as_str()) {
        let why = format!("an argument of `{name}` is missing or wrong: `schema experiments` lists them");
        // With wrong arguments, serde falls back to the untagged variant.
        let found = Metric::deserialize(Value::Object(map)).ok();
        return found.filter(|metric| !matches!(metric, Metric::OfFamily(_))).ok_or_else(|| D::Error::custom(why));
    }
    serde_json::from_value(Value::Object(map)).map(Metric::OfFamily).map_err(D::Error::custom)
}

impl Metric {
    /// Returns the unit of the metric.
    pub fn unit(&self) -> Unit {
        match self {
            Metric::OfFamily(family) => family.info().unit,
            Metric::Availability { .. }
            | Metric::AllDone { .. }
            | Metric::Windows { .. }
            | Metric::Flawless {}
            | Metric::Counted { of: Some(_), .. }
            | Metric::Violations { .. } => Unit::Share,
            Metric::Latency { .. }
            | Metric::MeanLatency { .. }
            | Metric::Unavailable {}
            | Metric::Leaderless { .. }
            | Metric::InDoubt {}
            | Metric::Recovery {} => Unit::Time,
            Metric::Tolerated { .. }
            | Metric::Throughput {}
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
            Metric::Availability { .. } => "operations done".to_owned(),
            Metric::AllDone { .. } => "runs in which all operations completed".to_owned(),
            Metric::Tolerated { .. } => "highest tolerated value".to_owned(),
            Metric::Windows { length } => format!("windows of {length} with a completed operation"),
            Metric::Latency { percentile: 50 } => "latency, median".to_owned(),
            Metric::Latency { percentile } => format!("latency, percentile {percentile}"),
            Metric::MeanLatency { .. } => "mean latency".to_owned(),
            Metric::Throughput {} => "operations per second".to_owned(),
            Metric::Unavailable {} => "longest outage".to_owned(),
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

    /// Returns whether the metric finds the largest position on the second axis.
    pub fn finds_maximum(&self) -> bool {
        matches!(self, Metric::Tolerated { .. })
    }

    /// Returns whether the result is the square root of the combined samples: a deviation is the root of variances.
    pub fn is_root(&self) -> bool {
        matches!(self, Metric::OfFamily(family) if family.info().is_root)
    }

    /// Returns whether the metric measures violations. Otherwise no run may have any.
    pub fn counts_violations(&self) -> bool {
        matches!(self, Metric::Violations { .. } | Metric::Flawless {})
    }

    /// Returns the sample of a run whose faults lasted for `length`.
    pub fn sample(&self, run: &Finished, length: Nanos) -> Sample {
        let summary = &run.summary;
        match self {
            Metric::Availability { from, grace } => availability(&run.operations, *from, *grace, length),
            Metric::AllDone { from, grace } | Metric::Tolerated { from, grace } => {
                match availability(&run.operations, *from, *grace, length) {
                    Sample::Share(done, all) => Sample::Outcome(done == all),
                    nothing => nothing,
                }
            }
            Metric::Windows { length: window } => windows(&run.operations, *window, length),
            Metric::Latency { percentile } => time(summary.clients.percentile(*percentile)),
            Metric::MeanLatency { from } => {
                let within = run.operations.iter().filter(|operation| (*from..length).contains(&operation.begun));
                let took = within.filter_map(|operation| Some(u128::from((operation.done? - operation.begun).0)));
                time(took.clone().sum::<u128>().checked_div(took.count() as u128).map(|mean| Nanos(mean as u64)))
            }
            Metric::Throughput {} => {
                let done = run.operations.iter().filter(|operation| done_before(operation, length)).count() as u64;
                Sample::Ratio(done * 1_000_000_000, length.0)
            }
            Metric::Unavailable {} => Sample::Amount(summary.clients.longest_gap.0.0),
            Metric::Leaderless { from } => {
                let late = summary.leaderless_spells.iter().filter(|(begun, _)| begun >= from);
                time(late.map(|(begun, ended)| ended.saturating_sub(*begun)).max())
            }
            Metric::InDoubt {} => time(summary.doubts.as_ref().and_then(DoubtTimes::longest)),
            Metric::Recovery {} => time(summary.settled.map(|(took, _)| took)),
            Metric::TermBumps {} => summary.term_bumps.map_or(Sample::Nothing, Sample::Amount),
            Metric::LeaderChanges {} => summary.leader_changes.map_or(Sample::Nothing, Sample::Amount),
            Metric::Messages {} if summary.clients.done == 0 => Sample::Nothing,
            Metric::Messages {} => Sample::Ratio(summary.traffic.sent, summary.clients.done),
            Metric::Facts { fact } => facts(summary, fact),
            Metric::Counted { name, of } => counted(summary, name, of.as_deref()).unwrap_or(Sample::Nothing),
            Metric::Flawless {} => Sample::Outcome(summary.ending == Ending::Completed),
            Metric::OfFamily(_) => run.measured.unwrap_or(Sample::Nothing),
            Metric::Violations { invariant } => Sample::Outcome(violates(summary, invariant.as_deref())),
        }
    }
}

fn time(found: Option<Nanos>) -> Sample {
    found.map_or(Sample::Nothing, |time| Sample::Amount(time.0))
}

fn counted(summary: &Summary, name: &str, of: Option<&str>) -> Option<Sample> {
    let count = |name: &str| summary.counted.iter().find(|(other, _)| *other == name).map(|(_, count)| *count);
    let Some(of) = of else { return count(name).map(Sample::Amount) };
    let (part, whole) = (count(name)?, count(of)?);
    (whole > 0 && part <= whole).then_some(Sample::Share(part, whole))
}

fn facts(summary: &Summary, fact: &str) -> Sample {
    let found = summary.reached.iter().find(|(name, _)| *name == fact);
    found.map_or(Sample::Nothing, |(_, count)| Sample::Amount(*count))
}

/// Returns whether a run violated this invariant; without a name, any invariant.
fn violates(summary: &Summary, invariant: Option<&str>) -> bool {
    match &summary.ending {
        Ending::Violated(violation) => invariant.is_none_or(|name| name == violation.invariant),
        Ending::Completed | Ending::Stalled(_) | Ending::Undecided(_) | Ending::Unplayable(_) => false,
    }
}

fn done_before(operation: &Operation, end: Nanos) -> bool {
    operation.done.is_some_and(|done| done < end)
}

fn availability(operations: &[Operation], from: Nanos, grace: Nanos, end: Nanos) -> Sample {
    let counts = |operation: &&Operation| operation.begun >= from && operation.begun + grace < end;
    let (done, all) = operations
        .iter()
        .filter(counts)
        .fold((0, 0), |(done, all), operation| (done + u64::from(done_before(operation, end)), all + 1));
    if all == 0 { Sample::Nothing } else { Sample::Share(done, all) }
}

fn windows(operations: &[Operation], window: Nanos, end: Nanos) -> Sample {
    let count = end.0 / window.0.max(1);
    let mut seen = vec![false; count as usize];
    for done in operations.iter().filter_map(|operation| operation.done) {
        if let Some(seen) = seen.get_mut((done.0 / window.0.max(1)) as usize) {
            *seen = true;
        }
    }
    Sample::Share(seen.iter().filter(|seen| **seen).count() as u64, count)
}
