//! Metrics: the values to measure in a run. They are integers or pairs of integers, and therefore the same on every
//! platform.

mod by_name;
mod loss;
mod sample;

pub use by_name::{FamilyMetric, MetricInfo, general_metrics};
use sample::{all_done, counted, facts, leaderless, longest_gap, recovery, share, success_rate, time, violates};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::{Sample, Unit};
use splitbrain_engine::observe::service::{Answer, Measurement};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::Finished;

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
    /// The longest time after the start-up in which clients waited and none was served. In a healthy cluster,
    /// this is about the latency.
    Unavailable {
        /// The time from which the measurement counts.
        #[serde(default, skip_serializing_if = "crate::file::is_zero")]
        #[schemars(!skip_serializing_if)]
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
    /// The number of acknowledged writes that the cluster has lost. A run continues after a violation to count them.
    DataLoss {},
    /// The share of the runs that lose at least one acknowledged write.
    AnyLoss {},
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

impl Metric {
    /// Returns the sample of a run whose faults ended at `end`. Metrics of a period ignore the time before `start`.
    pub fn sample_between(&self, run: &Finished, start: Nanos, end: Nanos) -> Sample {
        let summary = &run.summary;
        let service = &summary.clients.service;
        let since = |from: &Nanos| start.max(*from);

        match self {
            Metric::Availability { from, grace } => {
                let (down, all) = service.downtime(since(from), Some(*grace).filter(|grace| *grace > Nanos::ZERO));
                if service.calls.is_empty() { Sample::Nothing } else { share((all - down).0, all.0) }
            }
            Metric::SuccessRate { from, grace } => success_rate(&run.operations, since(from), *grace, end),
            Metric::AllDone { from, grace } | Metric::Tolerated { from, grace } => {
                all_done(service, since(from), *grace, end)
            }
            Metric::Windows { length } => {
                let (served, silent) = service.windows(*length, start);
                share(served, served + silent)
            }
            Metric::Latency { percentile } => time(service.latencies(start).percentile(*percentile)),
            Metric::MeanLatency { from } => time(service.latencies(since(from)).mean()),
            Metric::Throughput {} => match service.throughput(start) {
                (_, Nanos::ZERO) => Sample::Nothing,
                (served, time) => Sample::Ratio(served * 1_000_000_000, time.0),
            },
            Metric::Unavailable { from } => longest_gap(service, since(from)),
            Metric::Leaderless { from } => leaderless(summary, since(from), end),
            Metric::InDoubt {} => match &summary.doubts {
                Some(doubts) => {
                    time(doubts.longest().map(|time| Measurement { time, is_lower_bound: doubts.lasting > 0 }))
                }
                None => Sample::Nothing,
            },
            Metric::Recovery {} => recovery(summary, end),
            Metric::DataLoss {} | Metric::AnyLoss {} => self.sample_of_losses(summary, &Default::default()),
            Metric::TermBumps {} => summary.term_bumps.map_or(Sample::Nothing, Sample::Amount),
            Metric::LeaderChanges {} => summary.leader_changes.map_or(Sample::Nothing, Sample::Amount),
            Metric::Messages {} => {
                let served = service.calls.iter().filter(|call| call.answer == Answer::Served).count();
                Sample::Ratio(summary.traffic.sent, served as u64)
            }
            Metric::Facts { fact } => facts(summary, fact),
            Metric::Counted { name, of } => counted(summary, name, of.as_deref()).unwrap_or(Sample::Nothing),
            Metric::Flawless {} => Sample::Outcome(summary.ending == Ending::Completed),
            Metric::OfFamily(_) => run.measured.unwrap_or(Sample::Nothing),
            Metric::Violations { invariant } => Sample::Outcome(violates(summary, invariant.as_deref())),
        }
    }

    /// Returns the unit of the metric.
    pub fn unit(&self) -> Unit {
        match self {
            Metric::OfFamily(family) => family.info().unit,
            Metric::Availability { .. }
            | Metric::SuccessRate { .. }
            | Metric::AllDone { .. }
            | Metric::Windows { .. }
            | Metric::Flawless {}
            | Metric::AnyLoss {}
            | Metric::Counted { of: Some(_), .. }
            | Metric::Violations { .. } => Unit::Share,
            Metric::Latency { .. }
            | Metric::MeanLatency { .. }
            | Metric::Unavailable { .. }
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
            Metric::AnyLoss {} => "runs that lose a write".to_owned(),
            Metric::Unavailable { .. } => "longest time without service".to_owned(),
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
    pub fn definition(&self) -> Option<String> {
        let text = match self {
            Metric::OfFamily(family) => family.info().about,
            Metric::Messages {} => {
                "Messages between nodes count for the whole run, including heartbeats. An operation need not \
                 involve all nodes. With several clients, batches and entries that a leader sends again decide the \
                 count: `--set clients=1` compares the rounds of protocols"
            }
            Metric::Unavailable { .. } => {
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
                | Metric::Unavailable { .. }
        )
    }

    /// Returns whether the metric measures violations. Otherwise no run may have any.
    pub fn counts_violations(&self) -> bool {
        matches!(self, Metric::Violations { .. } | Metric::Flawless {})
    }

    /// Returns the time that a run must outlast for this metric, if its arguments name one.
    pub(crate) fn time_needed(&self) -> Option<Nanos> {
        match self {
            Metric::Availability { from, grace }
            | Metric::SuccessRate { from, grace }
            | Metric::AllDone { from, grace }
            | Metric::Tolerated { from, grace } => Some(*from + *grace),
            Metric::Leaderless { from } | Metric::MeanLatency { from } | Metric::Unavailable { from } => Some(*from),
            Metric::OfFamily(family) => family.arguments(0).times.into_values().max(),
            _ => None,
        }
    }

    pub(crate) fn is_about_leaders(&self) -> bool {
        matches!(self, Metric::Leaderless { .. } | Metric::TermBumps {} | Metric::LeaderChanges {})
    }

    /// Says what a run must have for a sample.
    pub(crate) fn needs(&self) -> &'static str {
        match self {
            Metric::OfFamily(family) => family.info().about,
            _ if self.is_about_leaders() => "It needs a protocol with one elected leader, such as raft",
            Metric::InDoubt {} => "It needs sites that vote, as in two-phase-commit",
            _ if self.counts_losses() => "It needs a store, or runs that read their writes back and pass all checks",
            Metric::Counted { .. } => "It needs a name that `run` lists under `counted`",
            Metric::Facts { .. } => "It needs a protocol with this fact",
            _ => "It needs clients that are busy while it measures: see `workload.clients` and `workload.operations`",
        }
    }
}
