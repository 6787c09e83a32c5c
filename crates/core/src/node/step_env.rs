//! What the caller of a handler lends it for one step.

use crate::node::{Choices, DurableShadow, Effect, Nanos, Node, NodeId};
use std::cell::Cell;

/// Any step may have so many effects: a hundred for each node of the largest cluster.
const EFFECTS_OF_ANY_STEP: u64 = 1 << 20;

/// A step may finish what earlier ones have put off, such as all requests of a long outage. It may have so many effects
/// for each of them.
const EFFECTS_PER_EARLIER_STEP: u64 = 4;

/// The environment of a node in one step. The engine, the exhaustive search and unit tests create it.
pub struct StepEnv<'a, N: Node> {
    /// The node itself.
    pub id: NodeId,
    /// The number of nodes in the cluster.
    pub nodes: u32,
    /// The time on the node's own clock.
    pub now: Nanos,
    /// The number of steps that the run has had.
    pub steps: u64,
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
        let most = EFFECTS_OF_ANY_STEP.max(self.steps.saturating_mul(EFFECTS_PER_EARLIER_STEP));
        assert!((self.effects.len() as u64) < most, "{} asks for more than {most} effects in one step", self.id);
        self.effects.reserve(8);
    }
}
