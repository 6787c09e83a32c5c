//! Splitbrain without its built-in protocols, for a crate that tests its own. It builds much faster.
//!
//! Every item has the same path as in the crate `splitbrain`. If your manifest renames this crate to `splitbrain`, you
//! can switch between the two without a change to your code.

// Each module lists its exports. They come from `v1` if the inside has outgrown them.
#[cfg(feature = "cli")]
pub mod cli;
pub mod consistency;
pub mod engine;
pub mod experiment;
pub mod faults;
pub mod registry;
#[cfg(feature = "cli")]
pub mod report;
pub mod scenario;
pub mod search;
mod v1;

#[cfg(feature = "cli")]
pub use cli::main;
// Users implement the traits in these, so the inside shares them.
#[doc(hidden)]
pub use splitbrain_core::{compact, kinds_of};
pub use splitbrain_core::{node, planted_bugs};
pub use splitbrain_simple as simple;

/// Job files that spread a search over many machines.
#[cfg(feature = "cli")]
pub mod jobs {
    pub use splitbrain_results::jobs::{Job, SbatchOptions};
}

/// Building blocks that several protocols share. They know neither the protocols nor the engine.
pub mod parts {
    pub use splitbrain_parts::{
        connections, features, gossip, leader_timeouts, log, machine, membership, quorum, reads, session, settings,
        snapshot, sometimes, status, waiting,
    };
}

/// The interface of families, and the families that several groups of protocols share.
pub mod spec {
    #[doc(hidden)]
    pub use splitbrain_core::spec::judged;
    pub use splitbrain_core::spec::{
        echo, escape, evidence, family, field, history, history_check, measure, names, oracle, pattern, picture,
        scoped, sometimes, story,
    };
    pub use splitbrain_families::{atomic_commit, consensus, quorum_core, replicated_log, store, version_vector};
}

/// Everything that a crate with its own protocol or family needs: `use splitbrain::prelude::*;`.
pub mod prelude {
    pub use crate::node::{
        BugCount, Bugs, Chance, ClientId, Context, Deadline, Delays, Fact, Family, Feature, Hosts, Nanos, Need, Node,
        NodeId, NotDurable, Op, Outcome, PlantedBug, Protocol, Record, Reply, RequestId, Requires, SortedMap,
        SortedSet, Span, Stable, Stream, debug_is_display, debug_is_inner, deserialised_from_text, planted_bugs,
        schema_of, serialised_as_text,
    };
    pub use crate::registry::{actor_entry, entry, explorable_entry, replayed_entry};
    pub use crate::scenario::{Scenario, Simulation, VerdictKind};
    pub use crate::simple::{Actor, Cluster, Cx, FailureKind, Nodes};
    pub use crate::spec::family::{
        FactRoles, FactShape, FamilySpec, Generator, Invariant, Leadership, ReadBack, facts, invariant,
    };
    pub use crate::spec::field::{FieldValue, field_values};
    pub use crate::spec::history::{History, Stage};
    pub use crate::spec::history_check::{Checked, HistoryCheck};
    pub use crate::spec::oracle::{CheckResults, Observed, Oracle, ensure};
    pub use crate::spec::store;
}
