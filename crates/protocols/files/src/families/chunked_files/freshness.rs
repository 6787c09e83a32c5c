//! How old a location may be. Its age is the position in the masters' log at which it was right (section 2.7.1).

use super::oracle::Request;
use super::{Op, Path};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId};

/// A client's node and a file, with the index of the chunk for reads. All mutations of a file share one key.
type Key = (NodeId, Path, Option<u32>);

/// The locations that the caches of the clients can contain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Caches {
    /// The times at which locations arrived, with their positions. Both ascend: a location that is as old as an
    /// earlier one and lasts longer replaces it.
    received: Lookup<Key, Vec<(Nanos, u64)>>,
    /// The last change of each name through each node: when it began, and the number of requests before its reply.
    changed: Lookup<(NodeId, Path), (Nanos, usize)>,
}

fn key(node: NodeId, op: &Op) -> Option<Key> {
    match *op {
        Op::Read(path, index) => Some((node, path, Some(index))),
        Op::Write(path, ..) | Op::Append(path, _) => Some((node, path, None)),
        Op::Create(_) | Op::Delete(_) | Op::Rename(..) | Op::Snapshot(..) => None,
    }
}

impl Caches {
    /// Adds the location that a master has given for a request. A hit in the cache renews nothing.
    pub fn add(&mut self, node: NodeId, request: &Request, at: Nanos) {
        let (Some(key), Some(index)) = (key(node, &request.op), request.consulted) else { return };
        let received = self.received.entry(key).or_default();

        // If the clock has jumped back, the entry seems to last longer. That can only excuse a client.
        let at = received.last().map_or(at, |(last, _)| at.max(*last));
        // Nor may such a jump make the entry look older than a change that has come before it.
        let at = self.changed.get(&(node, key.1)).map_or(at, |(began, _)| at.max(*began));

        while received.last().is_some_and(|(_, newer)| *newer >= index) {
            received.pop();
        }
        received.push((at, index));
    }

    /// Notes that a client has changed a name. Its node must have forgotten the locations from before.
    pub fn forget(&mut self, node: NodeId, path: Path, began: Nanos, requests: usize) {
        self.changed.insert((node, path), (began, requests));
    }

    /// Returns the position of the oldest location that the cache may have had when a request arrived.
    pub fn oldest(&self, node: NodeId, request: &Request, timeout: Nanos) -> Option<u64> {
        let key = key(node, &request.op)?;
        let received = self.received.get(&key)?;
        let Some(clock) = request.clock else { return received.first().map(|(_, index)| *index) };

        let changed = self.changed.get(&(node, key.1)).filter(|(_, requests)| *requests <= request.number);
        let forgotten = changed.map_or(Nanos::ZERO, |(began, _)| *began);
        let expired = received.partition_point(|(at, _)| *at + timeout <= clock || *at < forgotten);
        received.get(expired).map(|(_, index)| *index)
    }

    /// Returns how long before a request the cache received its last location that is older than a position.
    pub fn age(&self, node: NodeId, request: &Request, index: u64) -> Option<Nanos> {
        let received = self.received.get(&key(node, &request.op)?)?;
        let (at, _) = received.iter().rev().find(|(_, older)| *older < index)?;
        Some(request.clock?.saturating_sub(*at))
    }
}
