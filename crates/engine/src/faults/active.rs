//! The active faults of each node, with the occurrences that caused them.

use crate::faults::plan::NodeFault;
use splitbrain_core::node::{NodeId, Span};
use splitbrain_core::spec::picture::Health;

/// One active fault of one node.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ActiveFault {
    /// The index of the occurrence that caused the fault.
    pub by: usize,
    pub node: NodeId,
    pub node_fault: NodeFault,
}

/// All active faults of nodes. Overlapping occurrences have separate entries, so each heals on its own.
#[derive(Debug, Default)]
pub(crate) struct ActiveFaults {
    active: Vec<ActiveFault>,
    /// Whether any node is paused or slow.
    delay_steps: bool,
    /// Whether nodes take time without any fault.
    always_delay: bool,
}

impl ActiveFaults {
    pub fn is_empty(&self) -> bool {
        self.active.is_empty()
    }

    pub fn new(always_delay: bool) -> Self {
        ActiveFaults { delay_steps: always_delay, always_delay, ..ActiveFaults::default() }
    }

    /// Returns whether any node is paused or slow.
    #[inline]
    pub fn delay_steps(&self) -> bool {
        self.delay_steps
    }

    pub fn add(&mut self, by: usize, node: NodeId, node_fault: NodeFault) {
        self.active.push(ActiveFault { by, node, node_fault });
        self.delay_steps |= delays_steps(node_fault);
    }

    fn remove(&mut self, which: impl Fn(&ActiveFault) -> bool) -> Vec<ActiveFault> {
        let removed = self.active.extract_if(.., |active| which(active)).collect();
        self.delay_steps = self.always_delay || self.active.iter().any(|active| delays_steps(active.node_fault));
        removed
    }

    /// Removes the faults that an occurrence has caused at the nodes selected by `which`. Returns them.
    pub fn end(&mut self, by: usize, which: impl Fn(NodeId) -> bool) -> Vec<ActiveFault> {
        self.remove(|active| active.by == by && which(active.node))
    }

    /// Removes all faults of a node. Returns them.
    pub fn heal_node(&mut self, node: NodeId) -> Vec<ActiveFault> {
        self.remove(|active| active.node == node)
    }

    /// Removes the pauses of a node.
    pub fn wake(&mut self, node: NodeId) {
        self.remove(|active| active.node == node && active.node_fault == NodeFault::Paused);
    }

    /// Returns the faults of a node in the order in which they began.
    pub fn of(&self, node: NodeId) -> impl DoubleEndedIterator<Item = &ActiveFault> {
        self.active.iter().filter(move |active| active.node == node)
    }

    /// Returns the nodes that an occurrence still affects.
    pub fn nodes_of(&self, by: usize) -> impl Iterator<Item = NodeId> {
        self.active.iter().filter(move |active| active.by == by).map(|active| active.node)
    }

    /// Returns the latest fault of a node that `kind` accepts, with the occurrence that caused it.
    pub fn find<T>(&self, node: NodeId, kind: impl Fn(NodeFault) -> Option<T>) -> Option<(usize, T)> {
        if self.active.is_empty() {
            return None;
        }
        self.of(node).rev().find_map(|active| kind(active.node_fault).map(|found| (active.by, found)))
    }

    /// Returns the slowdown of a node with the longest times among those that `kind` accepts, with its occurrence.
    fn slowest(&self, node: NodeId, kind: impl Fn(NodeFault) -> Option<Span>) -> Option<(usize, Span)> {
        let slowdowns = self.of(node).filter_map(|active| Some((active.by, kind(active.node_fault)?)));
        slowdowns.max_by_key(|(_, takes)| takes.min + takes.max)
    }

    /// Returns the occurrence that pauses a node.
    pub fn paused(&self, node: NodeId) -> Option<usize> {
        self.find(node, |node_fault| (node_fault == NodeFault::Paused).then_some(())).map(|(by, ())| by)
    }

    /// Returns the duration of a node's steps, and the occurrence that slows them down.
    pub fn slow(&self, node: NodeId) -> Option<(usize, Span)> {
        self.slowest(node, |node_fault| if let NodeFault::Slow(takes) = node_fault { Some(takes) } else { None })
    }

    /// Returns the occurrence that prevents new syncs of a node's disk.
    pub fn no_sync_begins(&self, node: NodeId) -> Option<usize> {
        let blocks = |node_fault| matches!(node_fault, NodeFault::Stalled | NodeFault::Full);
        self.find(node, |node_fault| blocks(node_fault).then_some(())).map(|(by, ())| by)
    }

    /// Returns the occurrence that prevents the running sync of a node's disk from completing.
    pub fn no_sync_completes(&self, node: NodeId) -> Option<usize> {
        self.find(node, |node_fault| (node_fault == NodeFault::Stalled).then_some(())).map(|(by, ())| by)
    }

    /// Returns the duration of a node's syncs, and the occurrence that slows them down.
    pub fn slow_sync(&self, node: NodeId) -> Option<(usize, Span)> {
        self.slowest(node, |node_fault| if let NodeFault::SlowSync(takes) = node_fault { Some(takes) } else { None })
    }

    /// Returns the occurrence that makes a node's disk report false syncs.
    pub fn lies(&self, node: NodeId) -> Option<usize> {
        self.find(node, |node_fault| (node_fault == NodeFault::Lies).then_some(())).map(|(by, ())| by)
    }

    /// Makes a clock that jumps back and forth jump once. Returns the distance in nanoseconds.
    pub fn turn(&mut self, occurrence: usize, node: NodeId) -> Option<i64> {
        let mine = self.active.iter_mut().filter(|active| active.by == occurrence && active.node == node);
        for active in mine {
            if let NodeFault::Strobes { by, off } = &mut active.node_fault {
                *off = !*off;
                return Some(if *off { *by } else { -*by });
            }
        }
        None
    }

    pub fn health(&self, node: NodeId) -> Health {
        let has = |kind| self.of(node).any(|active| active.node_fault == kind);
        Health { is_paused: has(NodeFault::Paused), is_killed: has(NodeFault::Killed), words: self.describe(node) }
    }

    /// Describes the faults of a node for the report of a stalled run.
    pub fn describe(&self, node: NodeId) -> Vec<&'static str> {
        let mut words: Vec<&'static str> = self.of(node).map(|active| active.node_fault.symptom()).collect();
        words.dedup();
        words
    }
}

fn delays_steps(node_fault: NodeFault) -> bool {
    matches!(node_fault, NodeFault::Paused | NodeFault::Slow(_))
}
