//! Replication: the master sends its writes, and replicas ask for what they miss.
//!
//! Redis sends the writes through a TCP connection. Here, messages can be lost or overtake each other. A replica keeps
//! writes that arrive too early, and asks again if one is missing for too long.

use crate::families::asynchronous_replication::{Epoch, Position, ReplicationFact, ReplicationId, Write};
use crate::redis_cache::history::History;
use crate::redis_cache::node::Cx;
use crate::redis_cache::server::{Role, Server};
use crate::redis_cache::{Bug, Change, Data, Message};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_families::store::Reply;
use std::sync::Arc;

/// What the master knows about a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Follower {
    /// The highest offset that the replica has confirmed.
    pub(super) confirmed: u64,
    /// The number of pings since its last message.
    pub(super) silent: u32,
}

/// What a replica has received from its master.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Inbox {
    /// Writes that arrived before earlier ones, by the position after them.
    early: SortedMap<Position, Write>,
    /// The highest position that the master has mentioned, if the replica has not reached it.
    newest: Option<Position>,
    /// Whether a write was missing at the last ping, and none has arrived since.
    is_stuck: bool,
    /// The number of pings since the last message of the master.
    silent: u32,
}

impl Server {
    /// Executes a write as the master, and sends it to the replicas. Returns the answer for the client.
    pub(super) fn append(&mut self, write: Write, cx: Cx<'_, '_>) -> Option<Reply> {
        let after = self.history.position().expect("a master has a position");
        let had_time = self.data.expires(write.key()).is_some();
        let reply = self.data.apply(&write);
        let position = self.history.push(write.clone(), cx.config().backlog);
        Self::save(Change::Written(write.clone()), cx);
        cx.fact(ReplicationFact::Changed { position, write: write.clone(), state: self.data.hash() });
        if !had_time || !cx.config().bugs.makes(Bug::OldExpiryKept) {
            self.watch(write.key(), cx);
        }
        let confirm = cx.config().wait > 0;
        for replica in self.followers.keys() {
            cx.send(*replica, Message::Stream { after, write: Some(write.clone()), confirm });
        }
        reply
    }

    /// Sends a heartbeat to all replicas, and forgets those that are silent.
    pub(super) fn show_life(&mut self, cx: Cx<'_, '_>) {
        let after = self.history.position().expect("a master has a position");
        let most = cx.config().pings_in(cx.config().down_after.max(cx.config().max_lag));
        self.followers.retain(|_, follower| follower.silent <= most);
        for (replica, follower) in self.followers.iter_mut() {
            follower.silent += 1;
            cx.send(*replica, Message::Stream { after, write: None, confirm: true });
        }
    }

    /// Sends a replica what it misses: the last writes, or all data.
    pub(super) fn on_psync(&mut self, from: NodeId, epoch: Epoch, position: Option<Position>, cx: Cx<'_, '_>) {
        // A replica that follows another epoch would ignore the answer, or mistake it for that of its own master.
        if self.role != Role::Master || epoch != cx.stable().configuration.epoch {
            return;
        }
        let end = self.history.position().expect("a master has a position");

        // The data of the replica counts only if it is a part of this history.
        let common = position.filter(|position| {
            let is_in_backlog = || self.history.since(position.offset).is_some();
            self.history.shares(*position) || cx.config().bugs.makes_if(Bug::DivergedReplicaContinued, is_in_backlog)
        });
        self.followers.insert(from, Follower { confirmed: common.map_or(0, |at| at.offset), silent: 0 });

        let missing = common.and_then(|after| Some((after, self.history.since(after.offset)?)));
        cx.fact(ReplicationFact::Resynced { position, is_full: missing.is_none() });
        match missing {
            Some((after, writes)) => cx.send(from, Message::Continue { after, id: end.id, writes }),
            None => cx.send(from, Message::Copy { position: end, data: Arc::new(self.data.clone()) }),
        }
    }

    /// Notes how far a replica is, and answers the clients that have waited for it.
    pub(super) fn on_ack(&mut self, from: NodeId, position: Position, cx: Cx<'_, '_>) {
        // An offset of another history says nothing about the writes of this one.
        let is_current = self.role == Role::Master && self.history.shares(position);
        let Some(follower) = self.followers.get_mut(&from).filter(|_| is_current) else { return };
        follower.silent = 0;
        follower.confirmed = follower.confirmed.max(position.offset);
        self.answer_waiting(cx);
        self.try_to_hand_over(cx);
    }

    /// Asks the master for everything that this replica misses.
    pub(super) fn ask(&mut self, cx: Cx<'_, '_>) {
        let configuration = cx.stable().configuration;
        let position = self.history.position();
        cx.send(configuration.master, Message::Psync { epoch: configuration.epoch, position });
    }

    /// Asks again if the master is silent, or if a write has been missing since the last ping.
    pub(super) fn look_for_gaps(&mut self, cx: Cx<'_, '_>) {
        let most = cx.config().pings_in(cx.config().down_after);
        let position = self.history.position();
        let is_behind = position.is_none() || self.inbox.newest.is_some();
        let was_stuck = std::mem::replace(&mut self.inbox.is_stuck, is_behind);
        self.inbox.silent = (self.inbox.silent + 1).min(most);
        if is_behind && was_stuck || self.inbox.silent == most {
            self.ask(cx);
        }
    }

    /// Returns whether a message comes from the master that this replica follows.
    fn follows(&self, from: NodeId, cx: Cx<'_, '_>) -> bool {
        self.role == Role::Replica && cx.stable().configuration.master == from
    }

    /// Receives the missing writes. The data then belongs to the history of the master.
    pub(super) fn on_continue(
        &mut self,
        from: NodeId,
        (after, id): (Position, ReplicationId),
        writes: Vec<Write>,
        cx: Cx<'_, '_>,
    ) {
        if !self.follows(from, cx) {
            return;
        }
        self.inbox.silent = 0;

        // The answer to an earlier question does not fit the data any more.
        if self.history.position() != Some(after) {
            return;
        }
        if after.id != id
            && let Some(position) = self.history.rename(id)
        {
            Self::save(Change::Renamed(position), cx);
            cx.fact(ReplicationFact::Replicated { position, state: self.data.hash() });
        }

        for write in writes {
            self.execute(write, cx);
        }
        self.execute_early(cx);
        self.confirm(cx);
    }

    /// Replaces the data with that of the master, unless the copy is older.
    pub(super) fn on_copy(&mut self, from: NodeId, position: Position, data: Arc<Data>, cx: Cx<'_, '_>) {
        if !self.follows(from, cx) {
            return;
        }
        self.inbox.silent = 0;

        // A late copy would undo writes that this replica has confirmed.
        if self.history.position() >= Some(position) {
            return;
        }
        self.data = (*data).clone();
        self.history = History::at(Some(position));
        Self::save(Change::Copied(position, data), cx);
        cx.fact(ReplicationFact::Copied { position, state: self.data.hash() });
        self.watch_all(cx);

        self.execute_early(cx);
        self.confirm(cx);
    }

    /// Receives the next write, or a heartbeat.
    pub(super) fn on_stream(
        &mut self,
        from: NodeId,
        after: Position,
        write: Option<Write>,
        confirm: bool,
        cx: Cx<'_, '_>,
    ) {
        if !self.follows(from, cx) {
            return;
        }
        self.inbox.silent = 0;

        let end = if write.is_some() { after.next() } else { after };
        // After a restart or a failover, the master begins a new history.
        let known = self.inbox.newest.max(self.history.position());
        let is_new = known.is_none_or(|known| known.id < end.id);
        self.inbox.newest = self.inbox.newest.max(Some(end));
        if is_new {
            self.ask(cx);
        }
        if let Some(write) = write.filter(|_| self.inbox.early.len() < cx.config().backlog as usize) {
            self.inbox.early.insert(end, write);
        }
        self.execute_early(cx);
        if confirm {
            self.confirm(cx);
        }
    }

    /// Tells the master how far this replica is.
    fn confirm(&self, cx: Cx<'_, '_>) {
        if let Some(position) = self.history.position() {
            cx.send(cx.stable().configuration.master, Message::Ack(position));
        }
    }

    /// Executes the writes that are next in order, and forgets those that it has.
    fn execute_early(&mut self, cx: Cx<'_, '_>) {
        while let Some(write) = self.history.position().and_then(|at| self.inbox.early.remove(&at.next())) {
            self.execute(write, cx);
        }
        let position = self.history.position();
        self.inbox.early.retain(|at, _| Some(*at) > position);
        self.inbox.newest = self.inbox.newest.filter(|newest| Some(*newest) > position);
    }

    /// Executes a write of the master.
    fn execute(&mut self, write: Write, cx: Cx<'_, '_>) {
        self.inbox.is_stuck = false;
        self.data.apply(&write);
        let key = write.key();
        let position = self.history.push(write.clone(), cx.config().backlog);
        Self::save(Change::Written(write), cx);
        self.watch(key, cx);
        cx.fact(ReplicationFact::Replicated { position, state: self.data.hash() });

        // A replica keeps surplus keys until the master's eviction arrives.
        if cx.config().bugs.makes_if(Bug::ReplicaEvictsKeys, || self.is_over_limit(cx.config())) {
            self.evict(cx);
        }
    }
}
