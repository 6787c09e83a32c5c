//! Consistency models of transactions, and the anomalies that each forbids.
//!
//! The models come from Adya, "Weak Consistency" (1999); Adya, Liskov & O'Neil, "Generalized Isolation Level
//! Definitions" (2000); Cerone, Bernardi & Gotsman, "A Framework for Transactional Consistency Models with Atomic
//! Visibility" (2015); and, for sessions, Daudjee & Salem, "Lazy Database Replication with Snapshot Isolation" (2006).
//! Cerone & Gotsman, "Analysing Snapshot Isolation" (2018), prove two theorems. Snapshot isolation is the absence of
//! cycles in which no two anti-dependencies are adjacent. Parallel snapshot isolation is the absence of cycles with at
//! most one anti-dependency. Elle (Kingsbury & Alvaro 2020) defines which anomaly violates which model.
//!
//! Predicates are not supported. Adya's repeatable read (PL-2.99) therefore forbids the same anomalies as
//! serializability. What many products call repeatable read is snapshot isolation or weaker.

use super::anomaly::{Anomaly, Kind, Scope};
use std::fmt;

/// A consistency model of transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Model {
    /// Writes of different transactions do not overwrite each other in a cycle (Adya: PL-1).
    ReadUncommitted,
    /// Transactions read only committed writes, and none sees a write that depends on its own writes (Adya: PL-2).
    ReadCommitted,
    /// A transaction sees all writes of another transaction or none (Bailis et al. 2014; Cerone et al. 2015).
    ReadAtomic,
    /// Transactions read snapshots whose parts may be of different age. No update is lost (Sovran et al. 2011).
    ParallelSnapshotIsolation,
    /// Values that a transaction has read do not change until it commits (Adya: PL-2.99).
    RepeatableRead,
    /// All reads come from one snapshot, which may be old. If two concurrent transactions write the same key, one
    /// aborts.
    SnapshotIsolation,
    /// The results are the same as if transactions ran one after another (Adya: PL-3).
    Serializable,
    /// Snapshot isolation in which each session sees the effects of its earlier transactions.
    StrongSessionSnapshotIsolation,
    /// Snapshot isolation in which each transaction sees all transactions that ended before it began.
    StrongSnapshotIsolation,
    /// Serializable in an order that agrees with the order of each session.
    StrongSessionSerializable,
    /// Serializable in an order that agrees with real time.
    StrictSerializable,
}

/// All models, the weakest first.
pub const MODELS: [Model; 11] = [
    Model::ReadUncommitted,
    Model::ReadCommitted,
    Model::ReadAtomic,
    Model::ParallelSnapshotIsolation,
    Model::RepeatableRead,
    Model::SnapshotIsolation,
    Model::Serializable,
    Model::StrongSessionSnapshotIsolation,
    Model::StrongSnapshotIsolation,
    Model::StrongSessionSerializable,
    Model::StrictSerializable,
];

impl Model {
    /// Returns the name on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Model::ReadUncommitted => "read-uncommitted",
            Model::ReadCommitted => "read-committed",
            Model::ReadAtomic => "read-atomic",
            Model::ParallelSnapshotIsolation => "parallel-snapshot-isolation",
            Model::RepeatableRead => "repeatable-read",
            Model::SnapshotIsolation => "snapshot-isolation",
            Model::Serializable => "serializable",
            Model::StrongSessionSnapshotIsolation => "strong-session-snapshot-isolation",
            Model::StrongSnapshotIsolation => "strong-snapshot-isolation",
            Model::StrongSessionSerializable => "strong-session-serializable",
            Model::StrictSerializable => "strict-serializable",
        }
    }

    /// Returns the model with this name.
    pub fn named(name: &str) -> Option<Model> {
        MODELS.into_iter().find(|model| model.name() == name)
    }

    /// Returns the models that follow directly from this one: the arrows of the hierarchy.
    pub fn weaker(self) -> &'static [Model] {
        match self {
            Model::ReadUncommitted => &[],
            Model::ReadCommitted => &[Model::ReadUncommitted],
            Model::ReadAtomic => &[Model::ReadCommitted],
            Model::ParallelSnapshotIsolation | Model::RepeatableRead => &[Model::ReadAtomic],
            Model::SnapshotIsolation => &[Model::ParallelSnapshotIsolation],
            Model::Serializable => &[Model::RepeatableRead, Model::SnapshotIsolation],
            Model::StrongSessionSnapshotIsolation => &[Model::SnapshotIsolation],
            Model::StrongSnapshotIsolation => &[Model::StrongSessionSnapshotIsolation],
            Model::StrongSessionSerializable => &[Model::Serializable, Model::StrongSessionSnapshotIsolation],
            Model::StrictSerializable => &[Model::StrongSessionSerializable, Model::StrongSnapshotIsolation],
        }
    }

    /// Returns whether every history that satisfies this model also satisfies the other one.
    pub fn implies(self, other: Model) -> bool {
        self == other || self.weaker().iter().any(|weaker| weaker.implies(other))
    }

    /// Returns whether no history that satisfies this model can show the anomaly.
    pub fn forbids(self, anomaly: Anomaly) -> bool {
        forbidden_by(anomaly).iter().any(|weakest| self.implies(*weakest))
    }
}

impl fmt::Display for Model {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Returns the weakest models that forbid an anomaly.
fn forbidden_by(anomaly: Anomaly) -> &'static [Model] {
    match (anomaly.scope, anomaly.kind) {
        (Scope::Process, Kind::G2Item) => &[Model::StrongSessionSerializable],
        (Scope::Realtime, Kind::G2Item) => &[Model::StrictSerializable],
        (Scope::Process, _) => &[Model::StrongSessionSnapshotIsolation],
        (Scope::Realtime, _) => &[Model::StrongSnapshotIsolation],
        (Scope::Data, kind) => match kind {
            Kind::G0 | Kind::DuplicateElements | Kind::ThinAirRead | Kind::ScrambledAppends | Kind::CyclicVersions => {
                &[Model::ReadUncommitted]
            }
            Kind::G1a | Kind::DirtyUpdate | Kind::G1b | Kind::IncompatibleOrder | Kind::FutureRead | Kind::G1c => {
                &[Model::ReadCommitted]
            }
            Kind::Internal | Kind::FracturedRead => &[Model::ReadAtomic],
            Kind::LostUpdate | Kind::GSingle => &[Model::ParallelSnapshotIsolation, Model::RepeatableRead],
            Kind::GNonadjacent => &[Model::SnapshotIsolation, Model::RepeatableRead],
            Kind::G2Item => &[Model::RepeatableRead],
        },
    }
}
