//! The oracle: a model of the namespace, and the history of each chunk.

use super::chunks::{KnownChunk, Mutation};
use super::facts::Check;
use super::{Block, Chunk, ChunkedFiles, Extent, FileFact, Op, Path, Reply};
use serde::Deserialize;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, ensure};
use std::collections::BTreeMap;

/// What the family reads from the configuration of a protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
struct Rules {
    masters: usize,
    shadows: usize,
    servers: Option<usize>,
    copies: usize,
    chunk_size: usize,
    files: u64,
    lease: Nanos,
    cache: Nanos,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Request {
    op: Op,
    acknowledged_before: u64,
    result: Option<Reply>,
}

/// The memory of the checks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct FileOracle {
    rules: Rules,
    /// The last position in the masters' log that the model has executed.
    index: u64,
    files: SortedMap<Path, SortedMap<u32, Chunk>>,
    /// Every place that a chunk has ever had. A client may use it after a rename, like an open file.
    places: SortedSet<(Chunk, Path, u32)>,
    chunks: SortedMap<Chunk, KnownChunk>,
    requests: BTreeMap<RequestId, Request>,
    took_over: SortedMap<NodeId, (Nanos, u64)>,
    acknowledged: u64,
}

impl FileOracle {
    fn chunk(&mut self, chunk: Chunk) -> &mut KnownChunk {
        self.chunks.entry(chunk).or_default()
    }

    fn link(&mut self, path: Path, position: u32, chunk: Chunk) -> Option<Chunk> {
        let stand_in = self.chunk(chunk).parent.filter(|_| self.chunk(chunk).version() == 0);
        self.places.extend([chunk].into_iter().chain(stand_in).map(|chunk| (chunk, path, position)));
        let known = self.chunk(chunk);
        known.files += 1;
        if known.files > 1 {
            known.shared.insert(known.version());
        }
        self.files.entry(path).or_default().insert(position, chunk).inspect(|old| self.chunk(*old).files -= 1)
    }

    fn execute(&mut self, op: &Op) -> Reply {
        let (from, to) = match *op {
            Op::Create(path) => (None, Some(path)),
            Op::Delete(path) => (Some(path), None),
            Op::Rename(from, to) | Op::Snapshot(from, to) => (Some(from), Some(to)),
            Op::Write(path, ..) | Op::Append(path, _) | Op::Read(path, _) => {
                let has = |file: &SortedMap<u32, Chunk>| !matches!(op, Op::Read(_, index) if !file.contains_key(index));
                return if self.files.get(&path).is_some_and(has) { Reply::Exists } else { Reply::NotFound };
            }
        };
        let Some(content) = from.map_or(Some(SortedMap::new()), |from| self.files.get(&from).cloned()) else {
            return Reply::NotFound;
        };
        if to.is_some_and(|to| self.files.contains_key(&to)) {
            return Reply::Exists;
        }
        if let Some(from) = from.filter(|_| !matches!(op, Op::Snapshot(..))) {
            self.files.remove(&from);
            content.values().for_each(|chunk| self.chunk(*chunk).files -= 1);
        }
        if let Some(to) = to {
            self.files.insert(to, SortedMap::new());
            for (position, chunk) in content {
                self.link(to, position, chunk);
            }
        }
        Reply::Done
    }

    fn logged(&mut self, fact: &FileFact, results: &mut CheckResults) {
        match *fact {
            FileFact::Executed { request, .. } => {
                let Some(mut open) = self.requests.remove(&request) else { return };
                results.require(Check::Namespace as usize, open.result.is_none(), || {
                    format!("{request} was executed twice")
                });
                open.result = Some(self.execute(&open.op));
                self.requests.insert(request, open);
            }
            FileFact::Allocated { path, position, chunk, .. } => {
                if let Some(parent) = self.link(path, position, chunk) {
                    self.chunk(chunk).parent = Some(parent);
                    self.chunk(chunk).mutations = self.chunk(parent).mutations.clone();
                }
            }
            FileFact::Versioned { index, chunk, version, ref replicas } => {
                let (size, known) = (self.rules.chunk_size, self.chunk(chunk));
                results.require(Check::NoStaleReplica as usize, version > known.version(), || {
                    format!("{chunk} got version {version} again, so a replica that is left out looks current")
                });
                known.versions.insert(version, replicas.clone());
                known.logged_at = index;
                if known.files > 1 {
                    known.shared.insert(version);
                }
                for (node, (order, blocks)) in known.replicas.iter().filter(|(node, _)| replicas.contains(node)) {
                    let explained = known.explains(blocks, size, version.max(order.0), u64::MAX);
                    results.check(
                        Check::Regions as usize,
                        explained.map_err(|why| format!("{node} has a current replica of {chunk}, but {why}")),
                    );
                }
            }
            _ => {}
        }
    }

    fn granted(
        &mut self,
        master: NodeId,
        (chunk, version): (Chunk, u32),
        at: Nanos,
        since: Nanos,
        results: &mut CheckResults,
    ) {
        let (lease, known) = (self.rules.lease, self.chunk(chunk));
        results.require(Check::NoStaleReplica as usize, known.versions.contains_key(&version), || {
            format!("{master} granted a lease on {chunk} before it had logged version {version}")
        });
        let own = known.granted.insert(master, (version, at + lease));
        results.require(Check::OneLease as usize, own.is_some_and(|(old, _)| old == 0 || old == version), || {
            format!("{master} granted a lease on {chunk} without ending the previous one")
        });
        let end = known.usable.entry(version).or_default();
        *end = (since + lease).max(*end);
    }

    fn reclaimed(&mut self, master: NodeId, chunk: Chunk, at: Nanos, results: &mut CheckResults) {
        let (took_over, index) = self.took_over.get(&master).copied().unwrap_or_default();
        let (lease, known) = (self.rules.lease, self.chunk(chunk));
        // A lease of an earlier master can last until one lease after the takeover.
        let inherited = (known.logged_at <= index && known.usable.contains_key(&known.version()))
            .then(|| (known.version(), took_over + lease));
        if let Some((version, until)) = known.granted.insert(master, (0, Nanos::ZERO)).or(inherited) {
            let has_ended = at >= until || known.released.contains(&version) || known.files == 0;
            results.require(Check::OneLease as usize, has_ended, || {
                format!("{master} took the lease on {chunk} back {} before it ended", (until - at).rounded())
            });
        }
    }

    fn stored(&mut self, node: NodeId, chunk: Chunk, order: (u32, u32), blocks: Option<&Vec<Block>>) {
        let known = self.chunk(chunk);
        let (replica, reached) = (known.replicas.entry(node).or_default(), known.reached.entry(node).or_default());
        (replica.0, *reached) = (order, order.0.max(*reached));
        blocks.into_iter().for_each(|blocks| replica.1.clone_from(blocks));
    }

    fn of_server(&mut self, node: NodeId, fact: &FileFact, results: &mut CheckResults) {
        match *fact {
            FileFact::Ordered { chunk, version, serial, offset, ref blocks, at } => {
                let known = self.chunk(chunk);
                let has_lease =
                    known.usable.get(&version).is_some_and(|end| at < *end) && !known.released.contains(&version);
                results.require(Check::OneLease as usize, has_lease, || {
                    format!("{node} ordered a mutation of {chunk} after its lease for version {version} had ended")
                });
                results.require(Check::CopyOnWrite as usize, !known.shared.contains(&version), || {
                    format!("{node} changes {chunk}, which a snapshot shares")
                });
                let mutation =
                    Mutation { offset, blocks: blocks.clone(), applied_at: SortedSet::new(), acknowledged: None };
                let is_new = known.mutations.insert((version, serial), mutation).is_none();
                results.require(Check::SerialOrder as usize, is_new, || {
                    format!("two mutations of {chunk} have number {serial} in version {version}")
                });
            }
            FileFact::Stored { chunk, version, serial, ref blocks } => {
                if let Some(blocks) = blocks.as_ref().filter(|_| serial > 0) {
                    let applied = self.chunk(chunk).applied(node, (version, serial), blocks);
                    results.check(
                        Check::SerialOrder as usize,
                        applied.map_err(|why| format!("{node} applied mutation {serial} of {chunk}, but {why}")),
                    );
                }
                self.stored(node, chunk, (version, serial), blocks.as_ref());
            }
            FileFact::Dropped { chunk, corrupt } => {
                let known = self.chunk(chunk);
                let is_stale = known.replicas.remove(&node).is_none_or(|(order, _)| order.0 < known.version());
                results.require(Check::Garbage as usize, corrupt || is_stale || known.files == 0, || {
                    format!("{node} deleted a current replica of {chunk}")
                });
            }
            FileFact::Released { chunk, version } => drop(self.chunk(chunk).released.insert(version)),
            _ => {}
        }
    }

    fn fact(&mut self, node: NodeId, fact: &FileFact, results: &mut CheckResults) {
        match *fact {
            FileFact::Executed { index, .. }
            | FileFact::Allocated { index, .. }
            | FileFact::Versioned { index, .. } => {
                if index > self.index {
                    self.index = index;
                    self.logged(fact, results);
                }
            }
            FileFact::TookOver { at, index } => {
                self.took_over.insert(node, (at, index));
                self.chunks.values_mut().for_each(|known| known.granted.retain(|master, _| *master != node));
            }
            FileFact::Granted { chunk, version, at, since } => self.granted(node, (chunk, version), at, since, results),
            FileFact::Reclaimed { chunk, at } => self.reclaimed(node, chunk, at, results),
            FileFact::Located { chunk, version, ref replicas, .. } => {
                for replica in replicas {
                    let is_current = self.chunk(chunk).reached.get(replica) >= Some(&version);
                    results.require(Check::NoStaleReplica as usize, is_current, || {
                        format!("{node} sent a client to {replica}, which lacks version {version} of {chunk}")
                    });
                }
            }
            FileFact::CacheUsed { age } => {
                results.require(Check::FreshLocations as usize, age <= self.rules.cache, || {
                    format!(
                        "{node} used locations that were {} old, expected at most {}",
                        age.rounded(),
                        self.rules.cache
                    )
                })
            }
            _ => self.of_server(node, fact, results),
        }
    }

    fn written(
        &mut self,
        request: RequestId,
        (path, start): (Path, Option<u32>),
        data: &[Block],
        extents: &[Extent],
        results: &mut CheckResults,
    ) {
        let (size, mut written) = (self.rules.chunk_size as u32, Vec::new());
        self.acknowledged += 1;
        for &Extent { chunk, order, offset, .. } in extents {
            let next = start.map(|start| start + written.len() as u32);
            let mut places = self.places.range((chunk, path, 0)..=(chunk, path, u32::MAX));
            let is_in_file = places.any(|(.., position)| next.is_none_or(|next| next == position * size + offset));
            let known = self.chunks.entry(chunk).or_default();
            let Some(mutation) = known.mutations.get_mut(&order).filter(|one| is_in_file && one.offset == offset)
            else {
                continue;
            };
            mutation.acknowledged = Some(self.acknowledged);
            written.extend_from_slice(&mutation.blocks);
            for node in known.versions.get(&order.0).into_iter().flatten() {
                results.require(Check::Everywhere as usize, mutation.applied_at.contains(node), || {
                    format!("{request} was acknowledged before {node} had applied it to {chunk}")
                });
            }
            if start.is_none() {
                let record = offset as usize..offset as usize + data.len();
                let overlaps = known.mutations.range(..order).any(|(_, old)| {
                    old.acknowledged.is_some() && record.clone().any(|place| old.block(place).is_some())
                });
                results.require(Check::AtomicAppend as usize, !overlaps && record.end <= size as usize, || {
                    format!("{request} was appended to {chunk} at {offset}, where {} blocks are not free", data.len())
                });
            }
        }
        results.require(Check::Everywhere as usize, written == data, || {
            format!("{request} was acknowledged, but its place in {path} received {written:?} instead of {data:?}")
        });
    }

    fn answered(&mut self, request: RequestId, reply: &Reply, results: &mut CheckResults) {
        let Some(Request { op, acknowledged_before, result }) = self.requests.get(&request).cloned() else { return };
        match (&op, reply) {
            (Op::Write(path, offset, data), Reply::Written(extents)) => {
                self.written(request, (*path, Some(*offset)), data, extents, results)
            }
            (Op::Append(path, data), Reply::Written(extents)) => {
                self.written(request, (*path, None), data, extents, results)
            }
            (Op::Read(path, position), Reply::Data(chunk, version, blocks)) => {
                let size = self.rules.chunk_size;
                let explained = ensure(self.places.contains(&(*chunk, *path, *position)), || {
                    "this chunk was never there".to_owned()
                })
                .and_then(|()| self.chunk(*chunk).explains(blocks, size, *version, acknowledged_before));
                results.check(
                    Check::Regions as usize,
                    explained.map_err(|why| format!("{request} (`{op}`) read {chunk}, but {why}")),
                );
            }
            _ => results.require(Check::Namespace as usize, result.as_ref() == Some(reply), || match &result {
                Some(expected) => format!("{request} (`{op}`) returned `{reply}`, expected `{expected}`"),
                None => format!("{request} (`{op}`) returned `{reply}` before it was in the log"),
            }),
        }
    }

    /// Iterates over the chunks with too few current replicas or with garbage: their numbers, and the goal.
    fn unsettled(&self, survivors: &[bool]) -> impl Iterator<Item = (Chunk, usize, usize, usize)> {
        let Rules { masters, shadows, servers, copies, .. } = self.rules;
        let goal = survivors
            .iter()
            .skip(masters + shadows)
            .take(servers.unwrap_or(usize::MAX))
            .filter(|is_up| **is_up)
            .count()
            .min(copies);
        self.chunks.iter().filter(|(_, known)| known.version() > 0).filter_map(move |(chunk, known)| {
            let replicas = || known.replicas.iter().filter(|(node, _)| survivors[node.index()]);
            let current = replicas().filter(|(_, (order, _))| known.files > 0 && order.0 >= known.version()).count();
            let (garbage, goal) = (replicas().count() - current, if known.files > 0 { goal } else { 0 });
            (current < goal || garbage > 0).then_some((*chunk, current, garbage, goal))
        })
    }
}

impl Oracle<ChunkedFiles> for FileOracle {
    fn new(_: u32) -> Self {
        Self::default()
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.rules = Rules::deserialize(config).unwrap_or_default();
        self.files = (1..=self.rules.files).map(|number| (Path(number), SortedMap::new())).collect();
    }

    fn observe(&mut self, seen: &Observed<ChunkedFiles>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => {
                self.requests.entry(request).or_insert(Request {
                    op: op.clone(),
                    acknowledged_before: self.acknowledged,
                    result: None,
                });
            }
            Observed::Answered(_, request, Outcome::Done(reply)) => self.answered(request, reply, results),
            Observed::Lost(node) => self.chunks.values_mut().for_each(|known| drop(known.replicas.remove(&node))),
            Observed::Holds(node, FileFact::Stored { chunk, version, serial, blocks }) => {
                self.stored(node, *chunk, (*version, *serial), blocks.as_ref())
            }
            Observed::Holds(node, FileFact::Dropped { chunk, .. }) => drop(self.chunk(*chunk).replicas.remove(&node)),
            _ => {}
        }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        self.unsettled(survivors).try_for_each(|(chunk, current, garbage, goal)| {
            if current == 0 && goal > 0 {
                return Err(format!(
                    "{chunk} cannot be restored: each of its replicas is damaged, stale or unreachable"
                ));
            }
            Err(format!("{chunk} has {current} of {goal} replicas, and {garbage} that should be deleted"))
        })
    }

    fn backlog(&self, survivors: &[bool]) -> Backlog {
        Backlog {
            missing: self
                .unsettled(survivors)
                .map(|(_, current, garbage, goal)| (goal.saturating_sub(current) + garbage) as u64)
                .sum(),
            unseen: 0,
        }
    }
}
