//! The two messages of gossip.

use crate::families::placement::View;
use splitbrain_core::kinds_of;
use splitbrain_core::node::{NodeId, SortedMap};

/// A heartbeat. Heartbeats of one node are ordered and only grow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Beat {
    /// How many times the node has started.
    pub generation: u64,
    /// How many times the node has gossiped since its last start.
    pub count: u64,
}

/// The messages between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// Sent to the next node in the gossip round.
    Push {
        /// The sender's view.
        view: View,
        /// The highest heartbeat of each node that the sender knows. Empty without `evict_after`.
        beats: SortedMap<NodeId, Beat>,
    },
    /// The answer to `Push`, if the receiver knows more than the sender.
    Pull {
        /// The sender's view.
        view: View,
        /// The same as in `Push`.
        beats: SortedMap<NodeId, Beat>,
    },
}

impl Message {
    /// Returns the view and the heartbeats in the message.
    pub(super) fn content(&self) -> (&View, &SortedMap<NodeId, Beat>) {
        match self {
            Message::Push { view, beats } | Message::Pull { view, beats } => (view, beats),
        }
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: Push Pull)
}
