//! The problems that protocols solve, called *families*, such as consensus or a replicated log.
//!
//! Each family defines its operations, facts and checks. To write one, start with [`FamilySpec`](family::FamilySpec)
//! and `examples/own_family.rs`.

/// What a family consists of.
pub mod family {
    pub use splitbrain_core::spec::family::{
        Doubt, FactRoles, FactShape, FamilySpec, Generator, Invariant, Leadership, Obligation, ReadBack, fact, facts,
        invariant,
    };
}

/// The fields of facts, as the patterns of a scenario see them.
pub mod field {
    pub use splitbrain_core::spec::field::{FieldValue, field_values};
}

/// The checks after every step.
pub mod oracle {
    pub use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle, Time, ensure};
}

/// What a failed check has seen, as data.
pub mod evidence {
    pub use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
}

/// The operations that clients began, and their results.
pub mod history {
    pub use splitbrain_core::spec::history::{Event, History, Stage};
}

/// The checks of a whole history.
pub mod history_check {
    pub use splitbrain_core::spec::history_check::{Checked, Failure, HistoryCheck};
}

/// The metrics that a family offers to charts.
pub mod measure {
    pub use splitbrain_core::spec::measure::{Arguments, Measure, MeasureInfo, Sample, Unit};
}

/// The picture of a cluster in `view`.
pub mod picture {
    pub use splitbrain_core::spec::picture::{Cell, Illustrator, Look, Picture, Votes};
}

/// A family's lines in the story of a run.
pub mod story {
    pub use splitbrain_core::spec::story::{Moment, Narrator, Sentence, Setting, some_of};
}

/// The smallest family: a node repeats a client's word.
pub mod echo {
    pub use splitbrain_core::spec::echo::{Echo, EchoFact};
}

/// Transactions that commit at all sites or at none.
pub mod atomic_commit {
    pub use splitbrain_families::atomic_commit::{
        AtomicCommit, CommitFact, Decision, Element, IMPOSSIBLE, Key, Op, Part, Reply, Site, Step, Txn, Value,
    };
}

/// Agreement on single values.
pub mod consensus {
    pub use splitbrain_families::consensus::{Ballot, Consensus, ConsensusFact, Decided, Decree, Op, Value, Vote};
}

/// A log that all nodes apply in the same order.
pub mod replicated_log {
    pub use splitbrain_families::replicated_log::{
        Command, Configuration, Entry, Index, LogFact, NodeSet, ReplicatedLog, Term,
    };
}

/// The operations of a key-value store.
pub mod store {
    pub use splitbrain_families::store::{Element, Key, Op, Reply};
}
