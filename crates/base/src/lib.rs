//! Splitbrain without its built-in protocols, for a crate that tests its own. It builds much faster.
//!
//! Every item has the same path as in the crate `splitbrain`. If your manifest renames this crate to `splitbrain`, you
//! can switch between the two without a change to your code.

// The facade exports what the manual, the examples and the crates from `new` show, and the types in their signatures.
pub mod faults;
pub mod node;
pub mod parts;
pub mod spec;

pub use splitbrain_core::{kinds_of, planted_bugs};

/// Runs the command line for these protocols.
#[cfg(feature = "cli")]
pub fn main(entries: &[registry::Entry]) -> std::process::ExitCode {
    splitbrain_cli::main_with_bundle(entries, &splitbrain_cli::Bundle::default(), std::env::args_os().collect())
}

/// Helps to keep the state of a node small and quick to compare.
pub mod compact {
    pub use splitbrain_core::compact::Cached;
}

/// Protocols by name, as `main` takes them.
pub mod registry {
    pub use splitbrain_registry::{Entry, entry, explorable_entry, find, replayed_entry};
    pub use splitbrain_simple::actor_entry;
}

/// Scenarios, their runs and their verdicts.
///
/// ```
/// # mod splitbrain { pub use {splitbrain_base::scenario, splitbrain_consensus as protocols}; }
/// use splitbrain::protocols::raft::Raft;
/// use splitbrain::scenario::{Scenario, Simulation, VerdictKind};
///
/// let scenario = Scenario::builder("raft", 5)
///     .set("network.latency.uniform", ["1ms", "10ms"])
///     .set("run.for", "5s")
///     .fault("crash leader at 2s for 1s")
///     .build()?;
/// assert_eq!(Simulation::<Raft>::of(scenario)?.seed(7).run().verdict.kind, VerdictKind::Pass);
/// # Ok::<(), splitbrain::scenario::ScenarioError>(())
/// ```
pub mod scenario {
    pub use splitbrain_engine::observe::checks::Violation;
    pub use splitbrain_engine::observe::summary::{Ending, Summary};
    pub use splitbrain_scenario::{
        Run, Scenario, ScenarioBuilder, ScenarioError, SeedRange, Simulation, Verdict, VerdictKind,
    };
}

/// Searches that start from one run.
pub mod search {
    /// A run, and its branches with other faults or other fates of messages, as in `play`.
    pub mod branches {
        pub use splitbrain_engine::overrides::NewFate;
        pub use splitbrain_search::branches::{Branches, Fork, FutureHunt, Intervention, Outcome, branches};
    }
}

/// Tests a protocol without a family, a scenario file or clients.
///
/// Implement [`Actor`](simple::Actor) for the state of a node. Give a [`Cluster`](simple::Cluster) the properties as
/// closures over all [`Nodes`](simple::Nodes). Then sweep, hunt or explore it, or pass it to
/// [`actor_entry`](registry::actor_entry) for all commands.
///
/// ```
/// # use splitbrain_base as splitbrain;
/// use splitbrain::prelude::*;
///
/// #[derive(Clone, Debug, PartialEq, Eq, Hash)]
/// struct Highest(usize);
///
/// impl Actor for Highest {
///     type Message = usize;
///
///     fn start(cx: &mut Cx<Self>) -> Self {
///         cx.broadcast(cx.id().index());
///         Highest(cx.id().index())
///     }
///
///     fn on_message(&mut self, _: NodeId, number: usize, _: &mut Cx<Self>) {
///         self.0 = self.0.max(number);
///     }
/// }
///
/// let cluster = Cluster::<Highest>::new(3).eventually("agreed", |nodes| nodes.all(|node| node.0 == 2));
/// cluster.clone().no_faults().sweep();
///
/// // Nobody repeats a message that is lost.
/// assert_eq!(cluster.try_sweep().unwrap_err().check.as_deref(), Some("agreed"));
/// ```
pub mod simple {
    pub use splitbrain_simple::{Actor, Cluster, Cx, Failure, FailureKind, Nodes, Passed};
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
