//! The inputs and results of a run without the types of its protocol, so that the layers above are compiled once too.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::clients::operations::{NumberedEvent, Operations};
use crate::cluster::nodes::Nodes;
use crate::observe::requests::Requests;
use crate::observe::story::Story;
use crate::observe::summary::Summary;
use crate::observe::trace::{LineSink, Recording};
pub use crate::run::Mark;
use crate::run::nemesis::SharedNemesis;
use crate::typed::history::TypedHistory;
use crate::typed::nodes::Typed;
use crate::typed::operations::Ledger;
use crate::typed::settings::Settings;
use splitbrain_core::node::{ClientId, Harness, Nanos, Need, Node, NodeId, Protocol, SortedMap};
use splitbrain_core::programs::external::Surroundings;
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::{History, Operation, operations};
use splitbrain_core::spec::history_check::Checked;
use splitbrain_core::spec::measure::{Arguments, Sample};
use splitbrain_core::spec::outline::Outline;
use std::any::Any;
use std::fmt::{self, Debug, Display};
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::rc::Rc;
use std::sync::Arc;

/// A protocol with its configuration, for one run.
pub struct Blueprint {
    pub(crate) family: &'static Outline,
    pub(crate) operations: Rc<dyn Operations>,
    /// Creates the nodes. This runs code of the protocol and its family, which may panic.
    pub(crate) build: Box<dyn FnOnce(Layout) -> Box<dyn Nodes>>,
    /// Whether clients read back what they have written at the end of a timed run.
    pub read_back: bool,
    /// Whether the nodes that do not heal are disconnected when the faults end.
    pub cut_off: bool,
    /// The groups of nodes that hold the same data, each with the number of disks that must stay intact. They replace
    /// the budget of the whole cluster.
    pub disk_groups: Vec<Need>,
    /// Whether a fault that names its nodes damages their disks even beyond the budget.
    pub damages_named_disks: bool,
    /// Whether a timed run counts its lost writes. It then continues after a violation.
    pub counts_losses: bool,
    /// The surroundings that the nodes expect.
    pub harness: Harness,
    /// The members at the start, for the faults that change or choose them.
    pub first_members: FirstMembers,
    /// The operations that replace the workload.
    pub script: Option<Vec<TimedOp>>,
    /// The operations of the faults `request`, by their index.
    pub guest_ops: SortedMap<usize, GuestOp>,
    /// Whether a timed run tells its story even if it is not recorded.
    pub tells_story: bool,
    /// Where a timed run hands over its recorded events.
    pub line_sink: Option<LineSink>,
    /// What all machines share with each other and with the caller.
    pub surroundings: Surroundings,
    /// It adds faults to a timed run whose places are observed.
    pub nemesis: Option<SharedNemesis>,
}

/// The members of a cluster at the start.
#[derive(Clone, Debug, Default)]
pub struct FirstMembers {
    /// Empty if the protocol does not list them.
    pub members: Vec<NodeId>,
    /// The nodes that nothing but a fault can make members.
    pub outside: Vec<NodeId>,
}

/// Returns a configuration with a change in JSON, or the reason why a cluster of that size cannot have it.
pub type Derive = fn(&dyn Any, &str, u32) -> Result<Box<dyn Any>, String>;

/// Says which node has which configuration. Configurations are numbered from 0.
#[derive(Debug, Default)]
pub struct Variants {
    /// The first configuration of the nodes that do not begin with number 0.
    pub first: SortedMap<NodeId, usize>,
    /// The changes that restarts can make, as JSON.
    pub changes: Vec<String>,
    /// For each configuration, the one that follows from each change.
    pub after: Vec<Vec<usize>>,
    /// Makes the changes that depend on the run, such as the leave of a leader. Has the number of nodes with it.
    pub derive: Option<(Derive, u32)>,
    /// What the oracle learns about the configuration.
    pub described: Option<serde_json::Value>,
}

/// A line of `workload.script`.
#[derive(Clone, Debug)]
pub struct TimedOp {
    pub at: Nanos,
    pub client: ClientId,
    pub node: NodeId,
    pub op: AnyOp,
}

/// The operation of a fault `request`, `join` or `leave`.
#[derive(Clone, Debug)]
pub enum GuestOp {
    Drawn {
        kind: usize,
    },
    Written(AnyOp),
    /// The operation for each node that the fault can hit.
    OfTarget(SortedMap<NodeId, AnyOp>),
}

/// The settings of a run that determine how its nodes are created.
#[derive(Clone, Copy)]
pub(crate) struct Layout {
    pub nodes: u32,
    /// Whether a record is durable as soon as it is written.
    pub immediate: bool,
    /// Whether every handler runs a second time, on a copy of its node.
    pub twins: bool,
    pub salt: u64,
    pub counts_losses: bool,
}

impl Blueprint {
    pub fn of<N: Node<Family: FamilySpec>>(config: N::Config) -> Self {
        Self::of_settings::<N>(Settings {
            configs: vec![config],
            variants: None,
            derived: Vec::new(),
            salt: 0,
            count_bugs: |_| Vec::new(),
        })
    }

    /// Prepares a protocol whose nodes have these configurations. Without `variants`, all have the first one.
    pub fn of_protocol<N: Protocol<Family: FamilySpec>>(
        configs: Vec<N::Config>,
        variants: Option<Arc<Variants>>,
    ) -> Self {
        Self::of_settings::<N>(Settings { configs, variants, derived: Vec::new(), salt: 0, count_bugs: N::bugs })
    }

    fn of_settings<N: Node<Family: FamilySpec>>(settings: Settings<N>) -> Self {
        let ledger = Rc::new(Ledger::new());
        Blueprint {
            family: Outline::of::<N::Family>(),
            operations: ledger.clone(),
            build: Box::new(move |layout| Box::new(Typed::<N>::new(settings, ledger, layout))),
            read_back: true,
            cut_off: true,
            disk_groups: Vec::new(),
            damages_named_disks: false,
            counts_losses: false,
            harness: Harness::default(),
            first_members: FirstMembers::default(),
            script: None,
            guest_ops: SortedMap::new(),
            tells_story: false,
            line_sink: None,
            surroundings: Surroundings::default(),
            nemesis: None,
        }
    }
}

/// The results of a run.
pub struct AnyOutcome {
    pub summary: Summary,
    pub history: AnyHistory,
    /// Empty for a schedule, which has no time.
    pub requests: Requests,
    /// Empty unless the run counts its losses.
    pub replica_sets: Vec<Vec<NodeId>>,
    /// The names in `network.second_connection` that no message has had.
    pub idle_kinds: Vec<String>,
    /// Those in the `messages` of a fault that no message has had while it lasted.
    pub idle_kinds_of_faults: Vec<String>,
    /// Empty unless the run has had a walk.
    pub marks: Vec<Mark>,
    /// The first timer that a schedule lets expire before its time, if a node has also read its clock.
    pub early_timer: Option<String>,
    pub recording: Option<Recording>,
    pub story: Option<Story>,
    /// The configurations of the nodes, with the counts of their planted bugs.
    pub configs: Vec<Box<dyn Any>>,
}

/// The history of a run of any family.
pub struct AnyHistory {
    events: Vec<NumberedEvent>,
    values: Box<dyn FamilyHistory>,
    /// The number of events before the read-back. Measures see only these.
    workload: usize,
}

/// The part of [`AnyHistory`] that needs the types of the family.
pub(crate) trait FamilyHistory: Any {
    fn checker(&self) -> Box<dyn FnMut(usize) -> Checked + '_>;
    fn sample(&self, place: usize, events: usize, arguments: &Arguments) -> Sample;
    fn counted(&self, config: Option<&serde_json::Value>) -> Vec<(&'static str, u64)>;
    fn json_line(&self, event: usize) -> String;
    fn equals(&self, other: &dyn Any) -> bool;
}

impl AnyHistory {
    pub(crate) fn new(events: Vec<NumberedEvent>, operations: &dyn Operations) -> Self {
        AnyHistory { values: operations.take_history(&events), workload: events.len(), events }
    }

    /// Marks all but the first `events` events as part of the read-back.
    pub(crate) fn end_workload(&mut self, events: usize) {
        self.workload = self.workload.min(events);
    }

    /// Returns a function that runs the check at an index of [`FamilySpec::HISTORY_CHECKS`].
    pub fn checker(&self) -> Box<dyn FnMut(usize) -> Checked + '_> {
        self.values.checker()
    }

    /// Takes a sample of the measure at this index of [`FamilySpec::MEASURES`].
    pub fn sample(&self, place: usize, arguments: &Arguments) -> Sample {
        self.values.sample(place, self.workload, arguments)
    }

    /// Returns [`FamilySpec::counted`].
    pub fn counted(&self, config: Option<&serde_json::Value>) -> Vec<(&'static str, u64)> {
        self.values.counted(config)
    }

    /// Returns the time of the event with this index.
    pub fn time_of(&self, event: usize) -> Nanos {
        self.events[event].time
    }

    pub fn json_lines(&self) -> Vec<String> {
        (0..self.events.len()).map(|event| self.values.json_line(event)).collect()
    }

    pub fn operations(&self, unknown_reads: &[Nanos]) -> Vec<Operation> {
        operations(&self.events[..self.workload], unknown_reads)
    }

    /// Restores the types. `F` must be the family of the run.
    pub fn typed<F: FamilySpec>(self) -> History<F> {
        let values: Box<dyn Any> = self.values;
        values.downcast::<TypedHistory<F>>().expect("a history of this family").0
    }
}

impl PartialEq for AnyHistory {
    fn eq(&self, other: &Self) -> bool {
        self.values.equals(&*other.values)
    }
}

/// An operation of any family, in a line of a schedule.
#[derive(Clone, Debug)]
pub struct AnyOp(Arc<dyn OpValue>);

trait OpValue: Any + Debug + Display + Send + Sync {}

impl<O: Any + Debug + Display + Send + Sync> OpValue for O {}

// The engine only reads the operation, so a panic cannot leave it half changed.
impl UnwindSafe for AnyOp {}
impl RefUnwindSafe for AnyOp {}

impl AnyOp {
    pub fn of<F: FamilySpec>(op: F::Op) -> Self {
        AnyOp(Arc::new(op))
    }

    pub(crate) fn get<O: Any>(&self) -> &O {
        let op: &dyn Any = &*self.0;
        op.downcast_ref().expect("an operation of this family")
    }
}

impl Display for AnyOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Display::fmt(&self.0, f)
    }
}
