//! What the caller of a handler lends it for one step.

use crate::node::{Choices, DurableShadow, Effect, Nanos, Node, NodeId};
use std::cell::Cell;

/// The maximum number of effects in one step: a hundred for each node of the largest cluster.
const EFFECTS_MAX: usize = 1 << 20;

/// The environment of a node in one step. The engine, the exhaustive search and unit tests create it.
pub struct StepEnv<'a, N: Node> {
    /// The node itself.
    pub id: NodeId,
    /// The number of nodes in the cluster.
    pub nodes: u32,
    /// The time on the node's own clock.
    pub now: Nanos,
    /// Becomes true when the node reads its clock.
    pub now_read: &'a Cell<bool>,
    /// The configuration of the cluster.
    pub config: &'a N::Config,
    /// The data on disk as the node reads it, with every record written so far.
    pub stable: &'a mut N::Stable,
    /// The source of the results of [`Context::choose`](crate::node::Context::choose).
    pub choices: &'a mut Choices,
    /// The list that receives the effects of the step.
    pub effects: &'a mut Vec<Effect<N>>,
    /// Whether choices and log lines are added to the effects.
    pub note_choices: bool,
    /// Whether a fault has filled the node's disk.
    pub disk_is_full: bool,
    /// The durable image of the disk. `None` if the caller keeps track of it.
    pub shadow: Option<&'a mut DurableShadow<N::Stable>>,
}

impl<N: Node> StepEnv<'_, N> {
    /// Returns the list of effects with room for one more, so that the caller builds it in place. The length is checked
    /// only when the list must grow.
    #[inline(always)]
    #[track_caller]
    pub(in crate::node) fn room(&mut self) -> &mut Vec<Effect<N>> {
        // After a loop, the compiler knows that `push` need not grow the list.
        while self.effects.len() == self.effects.capacity() {
            self.grow();
        }
        self.effects
    }

    /// Stops a handler that produces effects in an endless loop, before it uses up all memory.
    #[cold]
    #[inline(never)]
    #[track_caller]
    fn grow(&mut self) {
        assert!(self.effects.len() < EFFECTS_MAX, "{} asks for more than {EFFECTS_MAX} effects in one step", self.id);
        self.effects.reserve(8);
    }
}
