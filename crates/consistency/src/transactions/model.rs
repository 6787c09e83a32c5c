//! Consistency models of transactions, and the anomalies that each forbids.
//!
//! The models come from Adya, "Weak Consistency" (1999); Adya, Liskov & O'Neil, "Generalized Isolation Level
//! Definitions" (2000); Cerone, Bernardi & Gotsman, "A Framework for Transactional Consistency Models with Atomic
//! Visibility" (2015); and, for sessions, Daudjee & Salem, "Lazy Database Replication with Snapshot Isolation" (2006).
//! Cerone & Gotsman, "Analysing Snapshot Isolation" (2018), prove two theorems. Snapshot isolation is the absence of
//! cycles in which no two anti-dependencies are adjacent. Parallel snapshot isolation is the absence of cycles with at
//! most one anti-dependency. Elle (Kingsbury & Alvaro 2020) defines which anomaly violates which model.
//!
//! Cut isolation and monotonic atomic view come from Bailis et al., "Highly Available Transactions" (2014).
//!
//! Predicates are not supported. Adya's repeatable read (PL-2.99) therefore forbids the same anomalies as
//! serializability. What many products call repeatable read is snapshot isolation or weaker.

use super::anomaly::{Anomaly, Kind, Scope};
use std::fmt;
use std::sync::LazyLock;

/// Defines the models, each with its name, the models that follow directly from it, and its meaning.
macro_rules! models {
    ($($model:ident $name:literal [$($weaker:ident),*] $meaning:literal)+) => {
        /// A consistency model of transactions.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Model {
            $( #[doc = concat!("`", $name, "`: ", $meaning, ".")] $model, )+
        }

        /// All models. Each comes after those that follow from it.
        pub const MODELS: [Model; TABLE.len()] = [$(Model::$model),+];

        const TABLE: &[(&str, &[Model], &str)] = &[$( ($name, &[$(Model::$weaker),*], $meaning) ),+];
    };
}

models! {
    ReadUncommitted "read-uncommitted" []
        "writes do not overwrite each other in a cycle"
    StrongSessionReadUncommitted "strong-session-read-uncommitted" [ReadUncommitted]
        "the order of writes agrees with each session"
    StrongReadUncommitted "strong-read-uncommitted" [StrongSessionReadUncommitted]
        "the order of writes agrees with real time"
    CutIsolation "cut-isolation" [ReadUncommitted]
        "a transaction that reads a key twice gets the same result"
    ReadCommitted "read-committed" [ReadUncommitted]
        "reads return committed writes, and no information flows in a cycle"
    StrongSessionReadCommitted "strong-session-read-committed" [ReadCommitted, StrongSessionReadUncommitted]
        "no information flows to an earlier transaction of a session"
    StrongReadCommitted "strong-read-committed" [StrongSessionReadCommitted, StrongReadUncommitted]
        "no information flows backward in real time"
    CursorStability "cursor-stability" [ReadCommitted]
        "no update is lost"
    MonotonicAtomicView "monotonic-atomic-view" [ReadCommitted]
        "after seeing one write of a transaction, later reads see all its writes"
    MonotonicView "monotonic-view" [MonotonicAtomicView]
        "after seeing a transaction, later reads see everything that it depends on"
    MonotonicSnapshotRead "monotonic-snapshot-read" [MonotonicAtomicView]
        "each read has a snapshot that is no older than that of the read before it"
    ReadAtomic "read-atomic" [MonotonicAtomicView, CutIsolation]
        "a transaction sees all writes of another one, or none"
    StrongSessionReadAtomic "strong-session-read-atomic" [ReadAtomic, StrongSessionReadCommitted]
        "read-atomic, and each transaction sees the earlier ones of its session"
    UpdateAtomic "update-atomic" [ReadAtomic, CursorStability]
        "read-atomic, and of two writers of a key, one sees the other"
    CausalCerone "causal-cerone" [ReadAtomic]
        "a transaction that sees another one also sees everything that the other has seen"
    Causal "causal" [CausalCerone, StrongSessionReadAtomic]
        "each transaction sees all that precede it through reads and sessions"
    Prefix "prefix" [CausalCerone, MonotonicSnapshotRead]
        "each transaction reads from a snapshot, and all snapshots have one order"
    StrongSessionPrefix "strong-session-prefix" [Prefix, Causal]
        "each snapshot contains the earlier transactions of its session"
    ParallelSnapshotIsolation "parallel-snapshot-isolation" [CausalCerone, UpdateAtomic, MonotonicView]
        "snapshot isolation, but snapshots may have different orders"
    UpdateSerializable "update-serializable" [ParallelSnapshotIsolation]
        "all updates together with any one read-only transaction are serializable"
    RepeatableRead "repeatable-read" [UpdateSerializable]
        "serializable, except for predicates"
    SnapshotIsolation "snapshot-isolation" [ParallelSnapshotIsolation, Prefix]
        "each transaction reads from a snapshot, and writers of a key are not concurrent"
    Serializable "serializable" [RepeatableRead, SnapshotIsolation]
        "the results are the same as if the transactions ran one after another"
    StrongSessionSnapshotIsolation "strong-session-snapshot-isolation" [SnapshotIsolation, StrongSessionPrefix]
        "snapshot isolation that agrees with each session"
    StrongSnapshotIsolation "strong-snapshot-isolation" [StrongSessionSnapshotIsolation, StrongReadCommitted]
        "snapshot isolation that agrees with real time"
    StrongSessionSerializable "strong-session-serializable" [Serializable, StrongSessionSnapshotIsolation]
        "serializable in an order that agrees with each session"
    StrictSerializable "strict-serializable" [StrongSessionSerializable, StrongSnapshotIsolation]
        "serializable in an order that agrees with real time"
}

/// Other names of models, from Adya and Elle. Some differ only in things that clients cannot observe.
pub const ALIASES: &[(&str, Model)] = &[
    ("PL-1", Model::ReadUncommitted),
    ("strong-session-PL-1", Model::StrongSessionReadUncommitted),
    ("strong-PL-1", Model::StrongReadUncommitted),
    ("item-cut-isolation", Model::CutIsolation),
    ("PL-2", Model::ReadCommitted),
    ("strong-session-PL-2", Model::StrongSessionReadCommitted),
    ("strong-PL-2", Model::StrongReadCommitted),
    ("PL-CS", Model::CursorStability),
    ("PL-2L", Model::MonotonicView),
    ("PL-MSR", Model::MonotonicSnapshotRead),
    ("transactional-causal", Model::Causal),
    ("PL-2+", Model::ParallelSnapshotIsolation),
    ("consistent-view", Model::ParallelSnapshotIsolation),
    ("PL-FCV", Model::ParallelSnapshotIsolation),
    ("forward-consistent-view", Model::ParallelSnapshotIsolation),
    ("PL-3U", Model::UpdateSerializable),
    ("PL-2.99", Model::RepeatableRead),
    ("PL-SI", Model::SnapshotIsolation),
    ("PL-3", Model::Serializable),
    ("1SR", Model::Serializable),
    ("conflict-serializable", Model::Serializable),
    ("view-serializable", Model::Serializable),
    ("session-serializable", Model::StrongSessionSerializable),
    ("PL-SS", Model::StrictSerializable),
    ("strong-serializable", Model::StrictSerializable),
];

/// For each model, one bit for each model that it implies.
static IMPLIED: LazyLock<[u32; MODELS.len()]> = LazyLock::new(|| {
    let mut implied = [0; MODELS.len()];
    for model in MODELS {
        implied[model as usize] =
            model.weaker().iter().fold(1 << model as u32, |all, one| all | implied[*one as usize]);
    }
    implied
});

impl Model {
    /// Returns the name on the command line.
    pub const fn name(self) -> &'static str {
        TABLE[self as usize].0
    }

    /// Returns the model with this name or alias, in upper or lower case.
    pub fn named(name: &str) -> Option<Model> {
        let mut all = MODELS.into_iter().map(|model| (model.name(), model)).chain(ALIASES.iter().copied());
        all.find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, model)| model)
    }

    /// Returns the models that follow directly from this one: the arrows of the hierarchy.
    pub fn weaker(self) -> &'static [Model] {
        TABLE[self as usize].1
    }

    /// Returns what the model guarantees, in one line.
    pub const fn meaning(self) -> &'static str {
        TABLE[self as usize].2
    }

    /// Returns the order that the model respects in addition to reads and writes.
    pub fn scope(self) -> Scope {
        match (self.implies(Model::StrongReadUncommitted), self.implies(Model::StrongSessionReadUncommitted)) {
            (true, _) => Scope::Realtime,
            (false, true) => Scope::Process,
            (false, false) => Scope::Data,
        }
    }

    /// Returns whether every history that satisfies this model also satisfies the other one.
    pub fn implies(self, other: Model) -> bool {
        IMPLIED[self as usize] >> other as u32 & 1 == 1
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
        (_, Kind::NoOrder(model)) => std::slice::from_ref(&MODELS[model as usize]),
        (Scope::Process, Kind::G0) => &[Model::StrongSessionReadUncommitted],
        (Scope::Realtime, Kind::G0) => &[Model::StrongReadUncommitted],
        (Scope::Process, Kind::G1c) => &[Model::StrongSessionReadCommitted],
        (Scope::Realtime, Kind::G1c) => &[Model::StrongReadCommitted],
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
            Kind::LostUpdate => &[Model::CursorStability],
            Kind::GSingle => &[Model::ParallelSnapshotIsolation],
            Kind::GNonadjacent => &[Model::SnapshotIsolation, Model::RepeatableRead],
            Kind::G2Item | Kind::NoOrder(_) => &[Model::RepeatableRead],
        },
    }
}
