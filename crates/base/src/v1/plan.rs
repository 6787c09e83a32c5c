//! The occurrences of faults, with actions for the first 14 kinds.

use super::convert::{Released, all_to_inner};
use super::fault::Fault;
use splitbrain_core::node::{Nanos, NodeId, Span};
use splitbrain_engine::faults::crash_point::CrashPoint;
use splitbrain_engine::faults::plan::{self as inner, Links, Remains, Whom, Window};

/// One occurrence of a declared fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Planned {
    /// The index of the declared fault in the scenario.
    pub fault: usize,
    /// The time of the occurrence.
    pub at: Nanos,
    /// The duration.
    pub length: Window,
    /// The effect.
    pub action: Action,
    /// The node that emitted the fact to which the fault reacts.
    pub emitter: Option<NodeId>,
    /// Whether the occurrence has changed anything in the run so far.
    pub effective: bool,
}

/// The effect of an occurrence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Crashes nodes.
    Crash {
        /// The nodes.
        whom: Whom,
        /// The point inside a step, or `None` for a crash between two steps.
        inside: Option<CrashPoint>,
        /// The point after the restart at which the node crashes again.
        again: Option<CrashPoint>,
        /// The unsynced records that survive.
        remains: Remains,
    },
    /// Makes nodes slow, or affects their disks or clocks, until the occurrence ends.
    Node(Whom, NodeFault),
    /// Corrupts a record on the disks of nodes. The random word selects it.
    Corrupt(Whom, u64),
    /// Silently damages data of running nodes. The random number selects it.
    Rot(Whom, u64),
    /// Cuts links.
    Cut(Links),
    /// Holds back the messages on links.
    Hold(Links),
    /// Changes the properties of links. `None` means all links.
    Degrade(Option<Links>),
}

/// A fault of a node that is up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeFault {
    /// The node does not run.
    Paused,
    /// Each step of the node takes this long.
    Slow(Span),
    /// The disk completes no sync.
    Stalled,
    /// The disk has no room for new records.
    Full,
    /// Each sync of the disk takes this long.
    SlowSync(Span),
    /// The disk reports syncs as complete without performing them.
    Lies,
    /// The clock is off by this number of nanoseconds. The end of the fault reverts it.
    Offset(i64),
    /// The clock was moved once, by this number of nanoseconds. The end of the fault does not revert it.
    Jumped(i64),
    /// The clock jumps back and forth.
    Strobes {
        /// The distance in nanoseconds.
        by: i64,
        /// Whether the clock is currently off.
        off: bool,
    },
    /// The clock runs too fast by this number of parts per million.
    Drifts(i64),
    /// The clock stands still.
    Frozen,
    /// The processes of the node are dead, and its machine runs.
    Killed,
}

impl NodeFault {
    /// Returns whether the fault affects the clock of the node.
    pub fn is_of_clock(self) -> bool {
        match self {
            NodeFault::Offset(_)
            | NodeFault::Jumped(_)
            | NodeFault::Strobes { .. }
            | NodeFault::Drifts(_)
            | NodeFault::Frozen => true,
            NodeFault::Paused
            | NodeFault::Killed
            | NodeFault::Slow(_)
            | NodeFault::Stalled
            | NodeFault::Full
            | NodeFault::SlowSync(_)
            | NodeFault::Lies => false,
        }
    }
}

impl Planned {
    fn of(planned: inner::Planned) -> Self {
        use inner::Action::{Corrupt, Crash, Cut, Degrade, Hold, Node, Order, Rot};

        let inner::Planned { fault, at, length, emitter, effective, .. } = planned;
        let whom = planned.whom.unwrap_or(Whom::Nodes(Vec::new()));
        let action = match planned.action {
            Crash { inside, again, remains } => Action::Crash { whom, inside, again, remains },
            Node(fault) if let Some(fault) = NodeFault::of(fault) => Action::Node(whom, fault),
            Corrupt(word) => Action::Corrupt(whom, word),
            Rot(draw) => Action::Rot(whom, draw),
            Cut(links) => Action::Cut(links),
            Hold(links) => Action::Hold(links),
            Degrade(links) => Action::Degrade(links),
            // As released, a later kind looks like a kill if it ends a server, and else like rot. No run reads this.
            Order { lasts: true, .. } => Action::Node(whom, NodeFault::Killed),
            _ => Action::Rot(whom, 0),
        };
        Planned { fault, at, length, action, emitter, effective }
    }
}

impl NodeFault {
    fn of(fault: inner::NodeFault) -> Option<Self> {
        Some(match fault {
            inner::NodeFault::Paused => Self::Paused,
            inner::NodeFault::Slow(takes) => Self::Slow(takes),
            inner::NodeFault::Stalled => Self::Stalled,
            inner::NodeFault::Full => Self::Full,
            inner::NodeFault::SlowSync(takes) => Self::SlowSync(takes),
            inner::NodeFault::Lies => Self::Lies,
            inner::NodeFault::Offset(by) => Self::Offset(by),
            inner::NodeFault::Jumped(by) => Self::Jumped(by),
            inner::NodeFault::Strobes { by, off } => Self::Strobes { by, off },
            inner::NodeFault::Drifts(ppm) => Self::Drifts(ppm),
            inner::NodeFault::Frozen => Self::Frozen,
            inner::NodeFault::Killed => Self::Killed,
            _ => return None,
        })
    }
}

/// Draws the occurrences of all declared faults. Each fault has its own random stream.
#[derive(Clone, Debug)]
pub struct Draws(inner::Draws);

impl Draws {
    /// Creates the streams. No occurrence is drawn yet.
    pub fn new(faults: &[Fault], nodes: u32, has_leaders: bool, run_for: Nanos, seed: u64) -> Self {
        Draws(inner::Draws::new(&all_to_inner(faults), nodes, has_leaders, run_for, seed))
    }

    /// Draws all occurrences that are known before the run, in chronological order. Occurrences at the same time are
    /// in the order of their faults.
    pub fn ahead(&mut self, faults: &[Fault]) -> Vec<Planned> {
        self.0.ahead(&all_to_inner(faults)).into_iter().map(Planned::of).collect()
    }

    /// Draws an occurrence that reacts to a fact emitted now. Returns `None` if chance or the end of the faults
    /// prevents it.
    pub fn reacting(&mut self, place: usize, fault: &Fault, now: Nanos, emitter: NodeId) -> Option<Planned> {
        self.0.reacting(place, &fault.to_inner(), now, emitter).map(Planned::of)
    }

    /// Returns the key of a fault's stream.
    pub fn key(&self, place: usize) -> u64 {
        self.0.key(place)
    }

    /// Puts reactions of faults into the order of the faults. The sort is stable, so a fault that reacts twice does so
    /// in the order of its facts.
    pub fn sort_reactions(&self, reactions: &mut [(usize, NodeId)]) {
        self.0.sort_reactions(reactions)
    }

    /// Changes the draws of the faults that react to facts from now on.
    pub fn rekey(&mut self, salt: u64) {
        self.0.rekey(salt)
    }

    /// Returns whether a declared fault is left out for this seed.
    pub fn is_absent(&self, place: usize) -> bool {
        self.0.is_absent(place)
    }
}
