//! Splitbrain without its built-in protocols, for a crate that tests its own. It builds much faster.
//!
//! Every item has the same path as in the crate `splitbrain`. If your manifest renames this crate to `splitbrain`, you
//! can switch between the two without a change to your code.

mod deprecated;

#[cfg(feature = "cli")]
pub use splitbrain_cli::{self as cli, main};
pub use splitbrain_core::{node, planted_bugs};
pub use splitbrain_engine as engine;
pub use splitbrain_experiment as experiment;
pub use splitbrain_parts as parts;
pub use splitbrain_registry as registry;
#[cfg(feature = "cli")]
pub use splitbrain_report as report;
pub use splitbrain_scenario as scenario;
pub use splitbrain_search as search;
pub use splitbrain_simple as simple;

/// Consistency models and the histories that are checked against them. [`splitbrain_consistency`] has an overview.
pub mod consistency {
    #[doc(hidden)]
    pub use crate::deprecated::*;
    pub use splitbrain_consistency::*;
}

/// The interface of families, and the families that several groups of protocols share.
pub mod spec {
    pub use splitbrain_core::spec::*;
    pub use splitbrain_families::*;
}

/// Everything that a crate with its own protocol or family needs: `use splitbrain::prelude::*;`.
pub mod prelude {
    pub use crate::node::{
        BugCount, Bugs, Chance, ClientId, Context, Deadline, Delays, Fact, Family, Feature, Hosts, Nanos, Need, Node,
        NodeId, NotDurable, Op, Outcome, PlantedBug, Protocol, Record, Reply, RequestId, Requires, SortedMap,
        SortedSet, Span, Stable, Stream, debug_is_display, debug_is_inner, deserialised_from_text, planted_bugs,
        schema_of, serialised_as_text,
    };
    pub use crate::registry::{entry, explorable_entry, replayed_entry};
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
