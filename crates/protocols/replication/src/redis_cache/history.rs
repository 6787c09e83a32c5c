//! The position of a server in the history of the data, and its recent writes.

use crate::families::asynchronous_replication::{Position, ReplicationId, Write};
use std::collections::VecDeque;

/// Where a server is, and what it can send to replicas that were away.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct History {
    position: Option<Position>,
    /// Master: the position of the earlier history that this one continues.
    continues: Option<Position>,
    /// The last writes.
    backlog: VecDeque<Write>,
}

impl History {
    /// Creates the history of a server that has the data of this position.
    pub(super) fn at(position: Option<Position>) -> Self {
        History { position, continues: None, backlog: VecDeque::new() }
    }

    /// Returns the position. `None` if the server has no data.
    pub(super) fn position(&self) -> Option<Position> {
        self.position
    }

    /// Begins a new history that continues the old one. Returns its first position, and where it continues.
    pub(super) fn begin(&mut self, id: ReplicationId) -> (Position, Option<Position>) {
        self.continues = self.position;
        let offset = self.position.map_or(0, |old| old.offset);
        let position = Position { id, offset };
        self.position = Some(position);
        (position, self.continues)
    }

    /// Adopts the replication ID that a new master has given to the same data.
    pub(super) fn rename(&mut self, id: ReplicationId) -> Option<Position> {
        self.position = self.position.map(|old| Position { id, ..old });
        self.position
    }

    /// Adds a write, and returns the position after it. Keeps at most `limit` writes.
    ///
    /// # Panics
    /// Panics if the server has no data yet.
    pub(super) fn push(&mut self, write: Write, limit: u32) -> Position {
        let position = self.position.expect("a server without data executes no writes").next();
        self.position = Some(position);
        self.backlog.push_back(write);
        if self.backlog.len() > limit as usize {
            self.backlog.pop_front();
        }
        position
    }

    /// Returns whether a replica at this position has the same data as this server had there.
    pub(super) fn shares(&self, from: Position) -> bool {
        let up_to = |end: Option<Position>| end.is_some_and(|end| end.id == from.id && from.offset <= end.offset);
        up_to(self.position) || up_to(self.continues)
    }

    /// Returns the writes after an offset. `None` if some of them are no longer there.
    pub(super) fn since(&self, offset: u64) -> Option<Vec<Write>> {
        let missing = self.position?.offset.checked_sub(offset)?;
        let first = (self.backlog.len() as u64).checked_sub(missing)?;
        Some(self.backlog.iter().skip(first as usize).cloned().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::families::asynchronous_replication::Epoch;
    use splitbrain_families::store::Key;

    fn id(epoch: u64) -> ReplicationId {
        ReplicationId { epoch: Epoch(epoch), start: 1 }
    }

    #[test]
    fn a_replica_continues_only_where_both_histories_agree() {
        let mut history = History::default();
        history.begin(id(1));
        (0..5).for_each(|key| {
            history.push(Write::Evict(Key(key)), 3);
        });
        assert_eq!(history.begin(id(2)).1, Some(Position { id: id(1), offset: 5 }));
        history.push(Write::Evict(Key(5)), 3);
        let shares = |epoch, offset| history.shares(Position { id: id(epoch), offset });
        assert!(shares(1, 5) && shares(2, 6) && !shares(1, 6) && !shares(2, 7) && !shares(3, 1));
        assert_eq!(history.since(6), Some(vec![]));
        assert_eq!(history.since(3).map(|writes| writes.len()), Some(3));
        assert_eq!((history.since(2), history.since(7)), (None, None));
    }
}
