//! The metrics of experiments, as an enum that cannot grow.

use super::convert::{Released, convert_enum};
use super::finished::Finished;
use super::scenario::ScenarioFile;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::{Arguments, Sample, Unit};
use splitbrain_experiment as inner;
use std::borrow::Cow;
use std::collections::BTreeMap;

/// The value to measure in each run.
#[derive(Clone, Debug, PartialEq)]
pub enum Metric {
    /// The share of the requests that succeed within the deadline.
    Availability {
        /// The time from which the measurement counts.
        from: Nanos,
        /// The deadline. By default, it is that of the experiment.
        grace: Nanos,
    },
    /// The share of the operations that were completed before the faults ended, however late. This hides outages:
    /// waiting clients begin no operations, and they retry until `workload.deadline`.
    SuccessRate {
        /// The time from which operations count.
        from: Nanos,
        /// Operations do not count if they began within this time before the end of the faults.
        grace: Nanos,
    },
    /// The share of the runs in which all operations were completed before the faults ended.
    AllDone {
        /// The time from which operations count, including those that are still waiting then.
        from: Nanos,
        /// Operations do not count if they began within this time before the end of the faults.
        grace: Nanos,
    },
    /// The largest value on the y axis up to which every run completes all operations.
    Tolerated {
        /// The time from which operations count, including those that are still waiting then.
        from: Nanos,
        /// Operations do not count if they began within this time before the end of the faults.
        grace: Nanos,
    },
    /// The share of the time windows in which an operation was served. A window without one counts only if clients
    /// waited throughout it, after the start-up.
    Windows {
        /// The length of a window.
        length: Nanos,
    },
    /// A percentile of the latency. A request without success counts as beyond the deadline.
    Latency {
        /// The percentile, from 1 to 100.
        percentile: u64,
    },
    /// The mean of the same latencies as for `latency`.
    MeanLatency {
        /// The time from which operations count, after queues have filled.
        from: Nanos,
    },
    /// The number of served operations per second, from the start-up to the end of the workload or of the faults.
    /// Aborted transactions do not count.
    Throughput {},
    /// [`Metric::UnavailableFrom`] for the whole run.
    Unavailable {},
    /// The longest time after the start-up in which clients waited and none was served. In a healthy cluster,
    /// this is about the latency.
    UnavailableFrom {
        /// The time from which the measurement counts.
        from: Nanos,
    },
    /// The longest time without a leader, apart from the first election: the failover time. It includes the time until
    /// a leader that is cut off or paused is replaced. If there is none when the faults end, it is a lower bound.
    Leaderless {
        /// The time from which the measurement counts.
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
        of: Option<String>,
    },
    /// The share of the runs that violate no invariant and recover after the faults.
    Flawless {},
    /// The share of the runs that violate an invariant.
    Violations {
        /// The name of the invariant. By default, every invariant counts.
        invariant: Option<String>,
    },
    /// A metric of the scenario's family, by name: `{"stale-reads": {"written_before": "1s"}}`.
    OfFamily(FamilyMetric),
}

/// A metric by name: one of the scenario's family, or one that has no variant.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct FamilyMetric(inner::Metric);

impl FamilyMetric {
    /// Returns the name of the metric.
    pub fn name(&self) -> &str {
        splitbrain_core::interned::intern(&self.0.name())
    }

    /// Returns the arguments of the metric, in a cluster of `nodes` nodes.
    pub fn arguments(&self, nodes: u32) -> Arguments {
        match &self.0 {
            inner::Metric::OfFamily(family) => family.arguments(nodes),
            _ => Arguments { nodes, times: BTreeMap::new() },
        }
    }
}

convert_enum!(Metric = inner::Metric {
    Availability { from, grace }, SuccessRate { from, grace }, AllDone { from, grace }, Tolerated { from, grace },
    Windows { length }, Latency { percentile }, MeanLatency { from }, Throughput {}, Leaderless { from },
    InDoubt {}, Recovery {}, DataLoss {}, TermBumps {}, LeaderChanges {}, Messages {}, Facts { fact },
    Counted { name, of }, Flawless {}, Violations { invariant },
} from_inner {
    Inner::Unavailable { from: Nanos::ZERO } => Self::Unavailable {},
    Inner::Unavailable { from } => Self::UnavailableFrom { from },
    other => Self::OfFamily(FamilyMetric(other)),
} to_inner {
    Self::Unavailable {} => Inner::Unavailable { from: Nanos::ZERO },
    Self::UnavailableFrom { from } => Inner::Unavailable { from },
    Self::OfFamily(FamilyMetric(other)) => other,
});

impl Metric {
    /// Returns the unit of the metric.
    pub fn unit(&self) -> Unit {
        self.to_inner().unit()
    }

    /// Returns the title to show on the axis.
    pub fn title(&self) -> String {
        self.to_inner().title()
    }

    /// Returns whether the metric finds the largest position on the second axis.
    pub fn finds_maximum(&self) -> bool {
        self.to_inner().finds_maximum()
    }

    /// Returns whether the result is the square root of the combined samples: a deviation is the root of variances.
    pub fn is_root(&self) -> bool {
        self.to_inner().is_root()
    }

    /// Returns whether the metric measures violations. Otherwise no run may have any.
    pub fn counts_violations(&self) -> bool {
        self.to_inner().counts_violations()
    }

    /// Returns the sample of a run whose faults lasted for `length`.
    pub fn sample(&self, run: &Finished, length: Nanos) -> Sample {
        let run = run.to_inner();
        self.to_inner().sample_between(&run, &run.observations.requests, Nanos::ZERO, length)
    }

    /// Returns the sample of a run of this scenario. Metrics that cover a period ignore the time before `from`.
    pub fn sample_from(&self, run: &Finished, scenario: &ScenarioFile, from: Nanos) -> Sample {
        self.to_inner().sample_from(&run.to_inner(), &scenario.to_inner(), from)
    }

    #[deprecated = "use `finds_maximum`"]
    #[doc(hidden)]
    pub fn is_climb(&self) -> bool {
        self.finds_maximum()
    }
}

impl Serialize for Metric {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.to_inner().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Metric {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // As released, only an experiment file gives the variant without a time.
        Ok(match inner::Metric::deserialize(deserializer)? {
            inner::Metric::Unavailable { from } => Metric::UnavailableFrom { from },
            other => Metric::from_inner(other),
        })
    }
}

impl JsonSchema for Metric {
    fn schema_name() -> Cow<'static, str> {
        inner::Metric::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        inner::Metric::json_schema(generator)
    }
}

/// Reads a metric as experiment files write it.
pub(super) fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Metric, D::Error> {
    inner::Metric::read(deserializer).map(Metric::from_inner)
}
