//! The histories of the data, as their masters have written them.

use crate::families::asynchronous_replication::database::hash_of;
use crate::families::asynchronous_replication::{Position, ReplicationId, Write};
use splitbrain_core::node::{ClientId, Nanos, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::ensure;
use splitbrain_families::store::{Key, Model, Op, Reply};
use std::collections::BTreeSet;

/// The data at the end of a history, according to a simple model.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Content {
    pub(super) model: Model,
    /// The last request of each client that was executed, with the offset of its write.
    pub(super) executed: SortedMap<ClientId, (u32, u64)>,
    /// The keys with a value, each with the time at which it expires.
    pub(super) keys: SortedMap<Key, Option<Nanos>>,
    /// The keys that came from the database.
    pub(super) cached: SortedMap<Key, Cached>,
}

/// A value from the database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Cached {
    /// The version of the database that returned it.
    pub(super) version: u64,
    /// The hash of the key and the value.
    pub(super) hash: u64,
}

impl Content {
    fn apply(&mut self, offset: u64, write: &Write) {
        match write {
            Write::Execute { request, op, expires } => {
                let reply = self.model.execute(*request, op);
                self.executed.insert(request.client, (request.sequence, offset));
                if self.model.value(op.key()).is_empty() {
                    self.keys.remove(&op.key());
                } else if reply != Some(Reply::Swapped(false)) {
                    self.keys.insert(op.key(), *expires);
                }
            }
            Write::Expire { key, .. } | Write::Evict(key) | Write::Invalidate { key, .. } => {
                self.model.step(&Op::Delete(*key));
                self.keys.remove(key);
                self.cached.remove(key);
            }
            Write::Fill { key, value, version, expires } => {
                self.keys.insert(*key, *expires);
                self.cached.insert(*key, Cached { version: *version, hash: hash_of(*key, value) });
            }
        }
    }

    /// Checks that the master may remove a key. `most` is the largest number of keys, if there is one.
    fn may_remove(&self, write: &Write, most: Option<u32>) -> Result<(), Evidence> {
        match write {
            Write::Expire { key, now } => match self.keys.get(key) {
                Some(Some(time)) if time <= now => Ok(()),
                Some(Some(time)) => Err(phrase!("{key} expired at {now}, but its expiry time is {time}")),
                Some(None) => Err(phrase!("{key} expired at {now}, but it has no expiry time")),
                None => Err(phrase!("{key} expired at {now}, but it has no value")),
            },
            Write::Evict(key) if !self.keys.contains_key(key) => Err(phrase!("{key} was evicted, but it has no value")),
            Write::Evict(key) => match most {
                Some(most) if self.keys.len() > most as usize => Ok(()),
                Some(most) => Err(phrase!("{key} was evicted, although no more than {most} keys are there")),
                None => Err(phrase!("{key} was evicted, although the number of keys has no limit")),
            },
            Write::Execute { .. } | Write::Fill { .. } | Write::Invalidate { .. } => Ok(()),
        }
    }
}

/// One history: what a master has written since it became the master or restarted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Branch {
    pub(super) master: NodeId,
    /// The position of an earlier history that this one continues.
    pub(super) continues: Option<Position>,
    /// The offset and the hash of the data at the beginning.
    begins: (u64, u64),
    /// The writes, each with the hash of the data afterwards.
    writes: Vec<(Write, u64)>,
    pub(super) content: Content,
    /// For each key, the highest version of the database that has made its value invalid.
    pub(super) invalid: SortedMap<Key, u64>,
    /// The highest offset of an acknowledged write.
    pub(super) acknowledged: u64,
}

impl Branch {
    /// Returns the offset of the last write.
    pub(super) fn end(&self) -> u64 {
        self.begins.0 + self.writes.len() as u64
    }
}

/// All histories.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Branches {
    all: SortedMap<ReplicationId, Branch>,
}

impl Branches {
    pub(super) fn get(&self, id: ReplicationId) -> Option<&Branch> {
        self.all.get(&id)
    }
    pub(super) fn get_mut(&mut self, id: ReplicationId) -> Option<&mut Branch> {
        self.all.get_mut(&id)
    }

    /// Returns whether no master has begun a history.
    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Checks that the next write of a history does not remove a key without a reason.
    pub(super) fn may_remove(&self, at: Position, write: &Write, most: Option<u32>) -> Result<(), Evidence> {
        self.get(at.id).map_or(Ok(()), |branch| branch.content.may_remove(write, most))
    }

    /// Returns the last history that a master has begun before `id` in the same epoch.
    pub(super) fn before(&self, id: ReplicationId) -> Option<(ReplicationId, &Branch)> {
        let of_epoch = ReplicationId { start: 0, ..id }..id;
        self.all.range(of_epoch).next_back().map(|(id, branch)| (*id, branch))
    }

    /// Begins a history.
    pub(super) fn begin(&mut self, master: NodeId, position: Position, continues: Option<Position>, state: u64) {
        let content = continues.map(|at| self.content_at(at)).unwrap_or_default();
        let known = continues.and_then(|at| self.get(at.id)).map_or(0, |parent| parent.acknowledged);
        let branch = Branch {
            master,
            continues,
            begins: (position.offset, state),
            writes: Vec::new(),
            content,
            invalid: SortedMap::new(),
            acknowledged: known.min(position.offset),
        };
        self.all.insert(position.id, branch);
    }

    /// Checks that a node has begun the history of a position, and that the position is the next one there.
    pub(super) fn may_write(&self, node: NodeId, at: Position) -> Result<(), Evidence> {
        let Some(branch) = self.get(at.id).filter(|branch| branch.master == node) else {
            return Err(evidence!(
                "foreign-history",
                "{node} executed a write at {at}, but it has not begun that history"
            ));
        };
        let end = branch.end();
        ensure(at.offset == end + 1, || {
            evidence!("wrong-position", "{node} executed a write at {at}, but the last one was at {}:{end}", at.id)
        })
    }

    /// Adds a write that has passed [`Self::may_write`] to the end of its history.
    pub(super) fn write(&mut self, at: Position, write: &Write, state: u64) {
        let branch = self.get_mut(at.id).expect("the history has begun");
        branch.content.apply(at.offset, write);
        if let Write::Invalidate { key, version } = write {
            let highest = branch.invalid.entry(*key).or_insert(0);
            *highest = (*highest).max(*version);
        }
        branch.writes.push((write.clone(), state));
    }

    /// Returns the position in the history in which its write took place. `None` if there is no such position.
    pub(super) fn origin(&self, mut at: Position) -> Option<Position> {
        loop {
            let branch = self.get(at.id).filter(|branch| at.offset <= branch.end())?;
            match branch.continues {
                Some(earlier) if at.offset <= branch.begins.0 => at.id = earlier.id,
                Some(_) | None => return (at.offset >= branch.begins.0).then_some(at),
            }
        }
    }

    /// Returns the hash of the data at a position.
    fn state_at(&self, at: Position) -> Option<u64> {
        let at = self.origin(at)?;
        let branch = self.get(at.id)?;
        let place = at.offset - branch.begins.0;
        Some(if place == 0 { branch.begins.1 } else { branch.writes[place as usize - 1].1 })
    }

    /// Checks that a node has the data of this position.
    pub(super) fn check(&self, node: NodeId, at: Position, state: u64) -> Result<(), Evidence> {
        match self.state_at(at) {
            Some(expected) if expected == state => Ok(()),
            Some(_) => {
                let master = self.get(at.id).map_or(node, |branch| branch.master);
                Err(evidence!("other-data", "{node} has other data at {at} than its master {master}"))
            }
            None => Err(evidence!(
                "unreached-position",
                "{node} claims to have the data of {at}, but no master has reached that position"
            )),
        }
    }

    /// Returns whether the data at one position includes the write with this [origin](Self::origin).
    pub(super) fn includes(&self, mut at: Position, write: Position) -> bool {
        while at.id > write.id {
            match self.get(at.id).and_then(|branch| branch.continues) {
                Some(earlier) => at = Position { id: earlier.id, offset: at.offset.min(earlier.offset) },
                None => return false,
            }
        }
        at.id == write.id && at.offset >= write.offset
    }

    /// Returns the data at a position. It is at hand if the position is the end of a history.
    fn content_at(&self, at: Position) -> Content {
        match self.get(at.id) {
            Some(branch) if branch.end() == at.offset => branch.content.clone(),
            Some(_) | None => self.replay(at),
        }
    }

    /// Returns the writes up to a position: for each history, its first offset and its writes, the oldest one first.
    fn past(&self, at: Position) -> Vec<(u64, &[(Write, u64)])> {
        let mut parts = Vec::new();
        let mut next = Some(at);
        while let Some((at, branch)) = next.and_then(|at| Some((at, self.get(at.id)?))) {
            let count = at.offset.saturating_sub(branch.begins.0).min(branch.writes.len() as u64);
            parts.push((branch.begins.0, &branch.writes[..count as usize]));

            // A disk that loses records can make a history continue itself.
            let earlier = branch.continues.filter(|earlier| earlier.id < at.id);
            next = earlier.map(|earlier| Position { offset: at.offset.min(earlier.offset), ..earlier });
        }
        parts.reverse();
        parts
    }

    /// Executes all writes up to a position again.
    fn replay(&self, at: Position) -> Content {
        let mut content = Content::default();
        for (first, writes) in self.past(at) {
            for (offset, (write, _)) in (first + 1..).zip(writes) {
                content.apply(offset, write);
            }
        }
        content
    }

    /// Returns whether this is the last write of its client in any history.
    pub(super) fn has_executed(&self, request: RequestId) -> bool {
        let mut last = self.all.values().filter_map(|branch| branch.content.executed.get(&request.client));
        last.any(|(sequence, _)| *sequence == request.sequence)
    }

    /// Returns the requests that the latest history has executed, including those that it has inherited.
    pub(super) fn latest_requests(&self) -> BTreeSet<RequestId> {
        let mut requests = BTreeSet::new();
        let Some((id, branch)) = self.all.last_key_value() else { return requests };
        for (_, writes) in self.past(Position { id: *id, offset: branch.end() }) {
            for (write, _) in writes {
                if let Write::Execute { request, .. } = write {
                    requests.insert(*request);
                }
            }
        }
        requests
    }
}
