//! What a host needs from the protocol that orders its commands.

use splitbrain_core::node::{Chance, Context, Node, NodeId};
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

    /// Returns whether this replica leads, but refuses commands for now.
    fn is_handing_over(&self) -> bool;

    /// Returns whether a leader sends its entries before they are on its own disk.
    fn appends_lazily(config: &Self::Config) -> bool;

    /// Returns the number of entries between two snapshots.
    fn snapshot_every(config: &Self::Config) -> Option<u64>;

    /// Returns the probability of a snapshot before that.
    fn snapshot_now(config: &Self::Config) -> Chance;

    /// Returns whether this replica still needs commands that are not in its log. A snapshot would delete them.
    fn needs_other_commands(&self) -> bool;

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
