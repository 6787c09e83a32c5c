//! Metrics: the values to measure in a run. They are integers or pairs of integers, and therefore the same on every
//! platform.

pub(crate) mod by_name;
pub(crate) mod loss;
pub(crate) mod sample;

use crate::file::scenario_file::ScenarioFile;
use crate::judge::outcome::Finished;
pub use by_name::{FamilyMetric, MetricInfo, general_metrics, read_metric};
use sample::{counted, done_before, facts, longest_outage, recovery, share, time, violates};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::{Sample, Unit};
use splitbrain_engine::observe::requests::{Measurement, Outcome, Requests, Share};
use splitbrain_engine::observe::summary::Ending;

/// The value to measure in each run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Metric {
    /// The share of the requests that succeed within the deadline.
    Availability {
        /// The time from which the measurement counts.
        #[serde(default)]
        from: Nanos,
        /// Another name for the `deadline` of the experiment.
        #[serde(default)]
        grace: Nanos,
    },
    /// The share of the requests of the scenario's own clients that succeed before the faults end, however late.
    SuccessRate {
        /// The time from which operations count.
        #[serde(default)]
        from: Nanos,
        /// Operations do not count if they began within this time before the end of the faults.
        #[serde(default)]
        grace: Nanos,
    },
    /// The share of the runs in which all requests succeed before the faults end.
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
    /// The share of the time windows that have a success, out of those that have one or lie in an outage.
    Windows {
        /// The length of a window.
        #[serde(default = "usual_window")]
        length: Nanos,
    },
    /// A percentile of the time from the arrival of a request to its answer, where a request without success counts as
    /// beyond the deadline.
    Latency {
        /// The percentile, from 1 to 100.
        percentile: u64,
    },
    /// The mean time from the arrival of a request to its answer, which exists only if all requests succeed.
    MeanLatency {
        /// The time from which operations count, after queues have filled.
        #[serde(default)]
        from: Nanos,
    },
    /// The number of requests per second that end with `ok`.
    Throughput {},
    /// The share of the answers that are errors or abort a transaction.
    AbortRate {},
    /// The longest outage: a time between two successes, from when a request first waits in it.
    Unavailable {
        /// The time from which the measurement counts.
        #[serde(default, skip_serializing_if = "is_zero")]
        #[schemars(!skip_serializing_if)]
        from: Nanos,
    },
    /// The failover time: the longest time after the first election in which no running leader reaches a majority.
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
    /// The number of messages between nodes in the whole run, including heartbeats, for each `ok` request.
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

fn is_zero(time: &Nanos) -> bool {
    *time == Nanos::ZERO
}

fn usual_window() -> Nanos {
    Nanos::from_millis(100)
}

impl Metric {
    /// Returns the sample of a run of this scenario. Metrics that cover a period ignore the time before `from`.
    pub fn sample_from(&self, run: &Finished, scenario: &ScenarioFile, from: Nanos) -> Sample {
        self.sample_of(run, &run.observations.requests, scenario, from)
    }

    /// Returns the sample of a run for the requests in `table`. Metrics that cover a period ignore the time before
    /// `from`.
    pub fn sample_of(&self, run: &Finished, table: &Requests, scenario: &ScenarioFile, from: Nanos) -> Sample {
        if self.counts_losses() {
            return self.sample_of_losses(&run.summary, &scenario.expect);
        }
        self.sample_between(run, table, from, scenario.faults_end())
    }

    /// Returns the sample of a run whose faults ended at `end`. Metrics of a period ignore the time before `start`.
    pub fn sample_between(&self, run: &Finished, table: &Requests, start: Nanos, end: Nanos) -> Sample {
        let summary = &run.summary;
        let since = |from: Nanos| table.clone().since(start.max(from));

        match *self {
            Metric::Availability { from, grace } => {
                let deadline = if grace > Nanos::ZERO { grace } else { table.deadline };
                share(Requests { deadline, ..since(from) }.availability())
            }
            Metric::SuccessRate { from, grace } => {
                share(done_before(table, end, grace, &|request| request.arrival >= start.max(from)))
            }
            // A client that has been stuck since before `from` begins nothing later, so its open request must count.
            Metric::AllDone { from, grace } | Metric::Tolerated { from, grace } => {
                let Share { part, whole } = done_before(table, end, grace, &|request| request.end >= start.max(from));
                if whole == 0 { Sample::Nothing } else { Sample::Outcome(part == whole) }
            }
            Metric::Windows { length } => share(since(start).intervals_served(length)),
            Metric::Latency { percentile } => time(since(start).latencies().percentile(percentile)),
            Metric::MeanLatency { from } => time(since(from).latencies().mean()),
            Metric::Throughput {} => match since(start) {
                measured if measured.length() == Nanos::ZERO => Sample::Nothing,
                measured => Sample::Ratio(measured.completed() * Nanos::from_secs(1).0, measured.length().0),
            },
            Metric::AbortRate {} => share(since(start).aborts()),
            Metric::Unavailable { from } => longest_outage(&since(from)),
            Metric::Leaderless { from } => {
                let longest = summary.longest_failover(start.max(from), end);
                time(longest.map(|longest| Measurement { time: longest.length, is_lower_bound: longest.is_lasting }))
            }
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
            // The operations before a fault would give a finite cost to a cluster that has stopped.
            Metric::Messages {}
                if start > Nanos::ZERO
                    && !table.counted().any(|one| {
                        one.outcome == Outcome::Ok && one.arrival > start + table.timeout && one.end < end
                    }) =>
            {
                Sample::Nothing
            }
            Metric::Messages {} => {
                let served = table.counted().filter(|request| request.outcome == Outcome::Ok).count();
                Sample::Ratio(summary.traffic.sent, served as u64)
            }
            Metric::Facts { ref fact } => facts(summary, fact),
            Metric::Counted { ref name, ref of } => counted(summary, name, of.as_deref()).unwrap_or(Sample::Nothing),
            Metric::Flawless {} => Sample::Outcome(summary.ending == Ending::Completed),
            Metric::OfFamily(_) => run.measured.unwrap_or(Sample::Nothing),
            Metric::Violations { ref invariant } => Sample::Outcome(violates(summary, invariant.as_deref())),
        }
    }

    /// Returns whether a run is complete enough. After a violation, only its clients and its losses can be trusted.
    pub fn can_measure(&self, run: &Finished, scenario: &ScenarioFile) -> bool {
        let has_all_requests = self.is_about_clients() && run.summary.time >= scenario.run.length;
        run.shows_no_violation()
            || run.has_failed_at_end()
            || self.counts_violations()
            || self.counts_losses()
            || has_all_requests
    }

    /// Returns the unit of the metric.
    pub fn unit(&self) -> Unit {
        match self {
            Metric::OfFamily(family) => family.info().unit,
            Metric::Availability { .. }
            | Metric::SuccessRate { .. }
            | Metric::AllDone { .. }
            | Metric::Windows { .. }
            | Metric::AbortRate {}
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
            Metric::AbortRate {} => "attempts with an error or abort".to_owned(),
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
                 count"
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

    /// Returns whether the metric is a function of the table of requests.
    pub fn is_about_clients(&self) -> bool {
        self.has_window()
            || matches!(self, Metric::SuccessRate { .. } | Metric::AllDone { .. } | Metric::Tolerated { .. })
            || matches!(self, Metric::Messages {})
    }

    /// Returns whether the metric leaves out the warm-up.
    pub fn has_window(&self) -> bool {
        self.is_about_waiting() || matches!(self, Metric::Throughput {} | Metric::Windows { .. })
    }

    /// Returns whether clients that wait would distort the metric, so that it gets an open load.
    pub fn is_about_waiting(&self) -> bool {
        self.has_deadline()
            || matches!(self, Metric::Latency { .. } | Metric::MeanLatency { .. })
            || matches!(self, Metric::Unavailable { .. } | Metric::AbortRate {})
    }

    /// Returns whether the metric counts the requests that meet a deadline.
    pub fn has_deadline(&self) -> bool {
        matches!(self, Metric::Availability { .. })
    }

    /// Returns whether a single run with a high value matters, however rare it is.
    pub fn is_about_harm(&self) -> bool {
        matches!(self, Metric::DataLoss {} | Metric::InDoubt {})
            || matches!(self, Metric::OfFamily(family) if family.name() == "lost-appends")
    }

    /// Returns whether the metric measures violations. Otherwise no run may have any.
    pub fn counts_violations(&self) -> bool {
        matches!(self, Metric::Violations { .. } | Metric::Flawless {})
    }

    /// Returns the time from which the metric counts by its own arguments.
    pub fn own_start(&self) -> Nanos {
        match *self {
            Metric::Availability { from, .. } | Metric::MeanLatency { from } | Metric::Unavailable { from } => from,
            Metric::SuccessRate { from, .. } | Metric::AllDone { from, .. } | Metric::Tolerated { from, .. } => from,
            _ => Nanos::ZERO,
        }
    }

    /// Returns the time that a run must outlast for this metric, if its arguments name one.
    pub fn time_needed(&self) -> Option<Nanos> {
        match self {
            Metric::SuccessRate { from, grace }
            | Metric::AllDone { from, grace }
            | Metric::Tolerated { from, grace } => Some(*from + *grace),
            Metric::Availability { from, .. }
            | Metric::Leaderless { from }
            | Metric::MeanLatency { from }
            | Metric::Unavailable { from } => Some(*from),
            Metric::OfFamily(family) => family.arguments(0).times.into_values().max(),
            _ => None,
        }
    }

    /// Returns whether the metric needs a protocol that elects a leader.
    pub fn is_about_leaders(&self) -> bool {
        matches!(self, Metric::Leaderless { .. } | Metric::TermBumps {} | Metric::LeaderChanges {})
    }

    /// Says what a run must have for a sample.
    pub fn needs(&self) -> &'static str {
        match self {
            Metric::OfFamily(family) => family.info().about,
            _ if self.is_about_leaders() => "It needs a protocol with one elected leader, such as raft",
            Metric::InDoubt {} => "It needs sites that vote, as in two-phase-commit",
            _ if self.counts_losses() => "It needs a store, or runs that read their writes back and pass all checks",
            Metric::MeanLatency { .. } => "It needs requests that all succeed: measure a percentile instead",
            Metric::Counted { .. } => "It needs a name that `run` lists under `counted`",
            Metric::Facts { .. } => "It needs a protocol with this fact",
            _ => "It needs clients that are busy while it measures: see `workload.clients` and `workload.operations`",
        }
    }
}
