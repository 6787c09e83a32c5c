//! The servers: which data each of them has, and whether it considers itself the master.

use crate::families::asynchronous_replication::branches::Branches;
use crate::families::asynchronous_replication::{Position, ReplicationId};
use splitbrain_core::node::{NodeId, SortedMap};

/// What the checks know about a server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Server {
    /// The position of its data. `None` if it has none.
    pub(super) position: Option<Position>,
    /// The history that it writes as the master.
    pub(super) leads: Option<ReplicationId>,
    /// For each history, the highest offset that the server has ever reached.
    reached: SortedMap<ReplicationId, u64>,
    /// Whether its disk has lost records, so that it may lack writes without a mistake.
    pub(super) has_lost: bool,
}

impl Server {
    /// Moves the server to another position.
    pub(super) fn at(&mut self, position: Position) {
        self.position = Some(position);
        let highest = self.reached.entry(position.id).or_insert(0);
        *highest = (*highest).max(position.offset);
    }

    /// Returns whether the server has ever had the write with this origin. It is usually in the last history.
    pub(super) fn had(&self, write: Position, branches: &Branches) -> bool {
        let mut later = self.reached.range(write.id..).rev();
        later.any(|(id, offset)| branches.includes(Position { id: *id, offset: *offset }, write))
    }

    /// Forgets what was in its memory.
    pub(super) fn crash(&mut self) {
        (self.position, self.leads) = (None, None);
    }
}

/// All servers that have had data.
pub(super) type Servers = SortedMap<NodeId, Server>;
