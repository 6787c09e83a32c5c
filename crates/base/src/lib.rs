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

/// Everything that a crate with its own protocol needs: `use splitbrain::prelude::*;`.
pub mod prelude {
    pub use crate::node::{
        BugCount, Bugs, Chance, ClientId, Context, Deadline, Delays, Fact, Family, Feature, Hosts, Nanos, Need, Node,
        NodeId, NotDurable, Op, Outcome, PlantedBug, Protocol, Record, Reply, RequestId, Requires, SortedMap,
        SortedSet, Span, Stable, schema_of,
    };
    pub use crate::registry::{entry, explorable_entry, replayed_entry};
    pub use crate::scenario::{Scenario, Simulation, VerdictKind};
}
