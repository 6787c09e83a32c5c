//! The copies on the disks of all nodes, and the writes that clients know to be complete.

use crate::families::replicated_store::Partition;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_families::store::{Element, Key, Op};

/// A node's copy of a key: the last write of each client that it includes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Copy(Vec<RequestId>);

/// Returns whether the writes of a copy include this write, or a later one of the same client, which replaces it.
pub(super) fn includes(writes: &[RequestId], write: RequestId) -> bool {
    writes.iter().any(|other| other.client == write.client && other.sequence >= write.sequence)
}

/// The state of a key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct OfKey {
    partition: Partition,
    copies: SortedMap<NodeId, Copy>,
    /// Acknowledged writes that no later acknowledged write has replaced, with the time of their acknowledgement.
    acknowledged: Vec<(RequestId, u64)>,
}

/// The state of all keys, and all requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Copies {
    keys: SortedMap<Key, OfKey>,
    by_partition: SortedMap<Partition, SortedSet<Key>>,
    /// All requests, with the time at which each first arrived.
    asked: Lookup<RequestId, (Op, u64)>,
    /// The requests that put each element. A schedule can use an element twice.
    puts: Lookup<(Key, Element), SortedSet<RequestId>>,
    /// A logical clock that advances with every request and acknowledgement.
    moment: u64,
}

impl Copies {
    /// Handles the arrival of a request. The same request can arrive several times.
    pub fn asked(&mut self, request: RequestId, op: Op) {
        self.moment += 1;
        self.asked.entry(request).or_insert((op, self.moment));
        if let Op::Put(key, element) = op {
            self.puts.entry((key, element)).or_default().insert(request);
        }
    }

    /// Returns whether any node's copy has this write.
    pub fn contain(&self, request: RequestId) -> bool {
        let of_key = self.asked.get(&request).and_then(|(op, _)| self.keys.get(&op.key()));
        of_key.is_some_and(|of_key| of_key.copies.values().any(|Copy(writes)| writes.contains(&request)))
    }

    /// Returns the key of a request.
    pub fn key_of(&self, request: RequestId) -> Option<Key> {
        self.asked.get(&request).map(|(op, _)| op.key())
    }

    /// Iterates over the requests that put an element.
    pub fn puts(&self, key: Key, element: Element) -> impl Iterator<Item = RequestId> {
        self.puts.get(&(key, element)).into_iter().flatten().copied()
    }

    /// Returns the key that a request writes, or `None` for a read.
    pub fn written_by(&self, request: RequestId) -> Option<Key> {
        match self.asked.get(&request) {
            Some((Op::Put(key, _) | Op::Delete(key), _)) => Some(*key),
            Some((Op::Get(_) | Op::Append(..) | Op::Cas(..), _)) | None => None,
        }
    }

    /// Checks that a copy contains only writes to its key.
    pub fn valid(&self, node: NodeId, key: Key, requests: &[RequestId]) -> Result<(), Evidence> {
        match requests.iter().find(|request| self.written_by(**request) != Some(key)) {
            None => Ok(()),
            Some(request) => Err(evidence!(
                "not-a-write",
                "the copy of {key} on {node} contains {request}, which is not a write to that key"
            )),
        }
    }

    /// Replaces a node's copy of a key.
    pub fn stored(&mut self, node: NodeId, key: Key, partition: Partition, writes: &[RequestId]) {
        let fresh = || OfKey { partition, copies: SortedMap::new(), acknowledged: Vec::new() };
        let Copy(copy) = self.keys.entry(key).or_insert_with(fresh).copies.entry(node).or_insert(Copy(Vec::new()));
        writes.clone_into(copy);
        self.by_partition.entry(partition).or_default().insert(key);
    }

    /// Removes a node's copy of a key.
    pub fn dropped(&mut self, node: NodeId, key: Key) {
        if let Some(of_key) = self.keys.get_mut(&key) {
            of_key.copies.remove(&node);
        }
    }

    /// Removes all copies of a node, because its disk has lost records.
    pub fn lost(&mut self, node: NodeId) {
        self.keys.values_mut().for_each(|of_key| drop(of_key.copies.remove(&node)));
    }

    /// Records that a client knows its write to be complete. The write replaces all writes that were acknowledged
    /// before the client requested it. If a read still returns one of those, the check of the client history reports
    /// it.
    pub fn acknowledged(&mut self, request: RequestId, key: Key) {
        self.moment += 1;
        let (_, asked) = self.asked[&request];
        let Some(of_key) = self.keys.get_mut(&key) else { return };
        of_key.acknowledged.retain(|(before, at)| *at > asked && *before != request);
        of_key.acknowledged.push((request, self.moment));
    }

    /// Returns the partition of a key.
    pub fn partition_of(&self, key: Key) -> Option<Partition> {
        self.keys.get(&key).map(|of_key| of_key.partition)
    }

    /// Returns whether a node's copy of a key includes the write.
    fn has(&self, node: NodeId, key: Key, write: RequestId) -> bool {
        let copy = self.keys.get(&key).and_then(|of_key| of_key.copies.get(&node));
        copy.is_some_and(|copy| includes(&copy.0, write))
    }

    /// Checks that at least `least` of the nodes have the write.
    pub fn is_held(&self, key: Key, write: RequestId, nodes: &[NodeId], least: u32) -> Result<(), Evidence> {
        let has = |node: &&NodeId| self.has(**node, key, write);
        if nodes.iter().filter(has).count() >= least as usize {
            return Ok(());
        }
        let holders: Vec<String> = nodes.iter().filter(has).map(NodeId::to_string).collect();
        let owners: Vec<String> = nodes.iter().map(NodeId::to_string).collect();
        let holders = match &holders[..] {
            [] => "none has".to_owned(),
            [one] => format!("only {one} has"),
            several => format!("only {} have", several.join(", ")),
        };
        let owners = owners.join(", ");
        Err(evidence!(
            "too-few-copies",
            "{least} of the owners of {key} ({owners}) must have the acknowledged write {write}, but {holders} it"
        ))
    }

    /// Checks that at least `least` of the nodes have every acknowledged write to the key.
    pub fn all_held(&self, key: Key, nodes: &[NodeId], least: u32) -> Result<(), Evidence> {
        let acknowledged = self.keys.get(&key).map_or(&[][..], |of_key| &of_key.acknowledged);
        acknowledged.iter().try_for_each(|(write, _)| self.is_held(key, *write, nodes, least))
    }

    /// Returns the keys of a partition.
    pub fn keys_of(&self, partition: Partition) -> impl Iterator<Item = Key> + '_ {
        self.by_partition.get(&partition).into_iter().flatten().copied()
    }

    /// Counts what the survivors still have to repair: copies on nodes that do not own them, owners without a copy, and
    /// copies that differ from the others.
    pub fn astray<'a>(&self, survivors: &[bool], owners: impl Fn(Partition) -> &'a [NodeId]) -> u64 {
        let of_one = |of_key: &OfKey| {
            let within: Vec<(&NodeId, &Copy)> =
                of_key.copies.iter().filter(|(node, _)| survivors[node.index()]).collect();
            if within.is_empty() {
                return 0;
            }
            let owners = owners(of_key.partition);
            let misplaced = within.iter().filter(|(node, _)| !owners.contains(node)).count();
            let lacking = owners.iter().filter(|node| !of_key.copies.contains_key(node)).count();
            let apart = within.iter().enumerate();
            let apart = apart.filter(|(at, (_, copy))| within[..*at].iter().all(|(_, other)| other != copy)).count();
            (misplaced + lacking + apart - 1) as u64
        };
        self.keys.values().map(of_one).sum()
    }

    /// Checks that every key with a surviving copy has identical copies on all of its owners and on no other node.
    pub fn is_quiescent<'a>(
        &self,
        survivors: &[bool],
        owners: impl Fn(Partition) -> &'a [NodeId],
    ) -> Result<(), Evidence> {
        for (key, of_key) in &self.keys {
            let within: Vec<(&NodeId, &Copy)> =
                of_key.copies.iter().filter(|(node, _)| survivors[node.index()]).collect();
            let Some((first, copy)) = within.first() else { continue };
            let owners = owners(of_key.partition);
            if let Some((node, _)) = within.iter().find(|(node, _)| !owners.contains(node)) {
                return Err(phrase!("{node} keeps a copy of {key}, but its owners are {owners:?}"));
            }
            if let Some(node) = owners.iter().find(|node| !of_key.copies.contains_key(node)) {
                return Err(phrase!("{node} owns {key} but has no copy, although {first} has one"));
            }
            if let Some((node, _)) = within.iter().find(|(_, other)| other != copy) {
                return Err(phrase!("{first} and {node} have different copies of {key}"));
            }
        }
        Ok(())
    }
}
