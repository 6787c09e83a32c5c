//! What a host needs from the protocol that orders its commands.

use splitbrain_core::node::{Context, Node, NodeId};
use splitbrain_families::replicated_log::{Command, Index, ReplicatedLog};

/// A replicated log that can run inside another protocol.
pub trait Consensus: Node<Family = ReplicatedLog> {
    /// Starts a replica that takes a snapshot only when its host says so.
    fn start_hosted(cx: &mut Context<Self>) -> Self;

    /// Returns the index of the last applied entry.
    fn last_applied(&self) -> Index;

    /// Returns the leader, if this replica knows it.
    fn known_leader(&self) -> Option<NodeId>;

    /// Returns whether this replica is the leader.
    fn is_leader(&self) -> bool;

    /// Returns the number of entries between two snapshots, or `None` if the replica must not take one now.
    fn snapshot_every(&self, config: &Self::Config) -> Option<u64>;

    /// Replaces the applied entries by a snapshot.
    fn take_snapshot(&mut self, cx: &mut Context<Self>);

    /// Returns the last index of the snapshot, and that of the log.
    fn extent(disk: &Self::Stable) -> (Index, Index);

    /// Returns the command at an index.
    fn command(disk: &Self::Stable, index: Index) -> Option<Command>;

    /// Visits the commands in a message. If it carries a snapshot, returns its last index.
    fn content(message: &Self::Message, visit: &mut dyn FnMut(Command)) -> Option<Index>;

    /// Returns the last index that a message acknowledges.
    fn acknowledges(message: &Self::Message) -> Option<Index>;
}
