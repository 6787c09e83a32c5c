//! The checks of what clients get. The oracle works out the oldest chunk and version that each reply may come from.

use super::checks::Check;
use super::namespace::Place;
use super::oracle::{FileOracle, Request};
use super::{Block, Chunk, Extent, Op, Path, Reply};
use splitbrain_core::node::{NodeId, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::CheckResults;

impl FileOracle {
    pub(crate) fn answered(&mut self, node: NodeId, id: RequestId, reply: &Reply, results: &mut CheckResults) {
        let Some(request) = self.requests.get(&id).cloned() else { return };
        let op = &request.op;

        match (op, reply) {
            (Op::Write(path, offset, data), Reply::Written(extents)) => {
                self.written(id, (*path, Some(*offset)), data, extents, results);
            }
            (Op::Append(path, data), Reply::Written(extents)) => {
                self.written(id, (*path, None), data, extents, results)
            }
            (Op::Read(..), Reply::Data(chunk, version, blocks)) => {
                self.read(id, &request, (*chunk, *version), blocks, results);
            }
            _ => return self.answered_from_log(node, id, &request, reply, results),
        }
        self.check_location(node, id, &request, reply, results);
    }

    fn answered_from_log(
        &mut self,
        node: NodeId,
        id: RequestId,
        request: &Request,
        reply: &Reply,
        results: &mut CheckResults,
    ) {
        let Request { op, result, .. } = request;
        results.require(Check::Namespace as usize, result.as_ref() == Some(reply), || match result {
            Some(expected) => evidence!("wrong-reply", "{id} (`{op}`) returned `{reply}`, expected `{expected}`"),
            None => evidence!("not-in-log", "{id} (`{op}`) returned `{reply}` before it was in the log"),
        });

        if let Op::Create(path) | Op::Delete(path) | Op::Rename(path, _) | Op::Snapshot(path, _) = *op
            && let Some(began) = results.true_time().and(request.clock)
        {
            self.caches.forget(node, path, began, self.requests.len());
        }
    }

    /// Checks that the blocks of a read are those of the version in its reply.
    fn read(
        &mut self,
        id: RequestId,
        request: &Request,
        (chunk, version): (Chunk, u32),
        blocks: &[Block],
        results: &mut CheckResults,
    ) {
        let op = &request.op;
        let explained = match self.chunks.get(&chunk) {
            None => Err(phrase!("no file has ever had this chunk")),
            Some(known) if known.reached.values().all(|reached| *reached < version) && version > 0 => {
                Err(phrase!("no server has version {version}"))
            }
            Some(known) => known.explains(blocks, self.rules.chunk_size, version, request.acknowledged_before),
        };
        results.check(
            Check::Regions as usize,
            explained.map_err(|why| evidence!("wrong-read", "{id} (`{op}`) read {chunk}, but {why}")),
        );
    }

    /// Checks that the extents of a write or an append contain its data, and marks them as acknowledged.
    fn written(
        &mut self,
        id: RequestId,
        (path, start): (Path, Option<u32>),
        data: &[Block],
        extents: &[Extent],
        results: &mut CheckResults,
    ) {
        let size = self.rules.chunk_size;
        let mut written = Vec::new();
        self.acknowledged += 1;

        for &Extent { chunk, order, offset, ref replicas } in extents {
            let is_next = start.is_none_or(|start| (start as usize + written.len()) % size == offset as usize);
            let Some(known) = self.chunks.get_mut(&chunk) else { continue };
            let Some(mutation) = known.mutations.get_mut(&order).filter(|one| is_next && one.offset == offset) else {
                continue;
            };
            mutation.acknowledged.get_or_insert(self.acknowledged);
            written.extend_from_slice(&mutation.blocks);

            let mutation = &known.mutations[&order];
            let servers = known.servers_of(order.0);
            for node in servers.iter().chain(replicas) {
                results.require(Check::Everywhere as usize, mutation.applied_at.contains(node), || {
                    evidence!("acknowledged-early", "{id} was acknowledged before {node} had applied it to {chunk}")
                });
            }
            results.require(Check::Everywhere as usize, servers.iter().all(|node| replicas.contains(node)), || {
                evidence!(
                    "wrong-servers",
                    "the reply to {id} names {replicas:?} as the servers of {chunk}, expected {servers:?}"
                )
            });

            if start.is_none() {
                let fits = offset as usize + data.len() <= size;
                results.require(Check::AtomicAppend as usize, mutation.is_at_end && fits, || {
                    evidence!(
                        "not-free",
                        "{id} was appended to {chunk} at {offset}, where {} blocks are not free",
                        data.len()
                    )
                });
            }
        }

        results.require(Check::Everywhere as usize, written == data, || {
            evidence!(
                "wrong-data",
                "{id} was acknowledged, but its place in {path} received {written:?} instead of {data:?}"
            )
        });
    }

    /// Checks that a reply comes from a location that the client was allowed to use.
    fn check_location(
        &self,
        node: NodeId,
        id: RequestId,
        request: &Request,
        reply: &Reply,
        results: &mut CheckResults,
    ) {
        let cached = self.caches.oldest(node, request, self.rules.cache);
        let oldest = [request.consulted, cached].into_iter().flatten().fold(request.index, u64::min);
        let oldest = if self.rules.annotates { oldest } else { 0 };

        let op = &request.op;
        let Err(why) = self.is_located_since(op, reply, oldest) else {
            return results.met(Check::FreshLocations as usize, 1);
        };
        // A reply that was right for an earlier location is stale. Any other one is simply wrong.
        match self.caches.age(node, request, oldest).filter(|_| self.is_located_since(op, reply, 0).is_ok()) {
            Some(age) => results.require(Check::FreshLocations as usize, false, || {
                let (age, limit) = (age.rounded(), self.rules.cache);
                evidence!(
                    "wrong-reply",
                    "{id} (`{op}`) returned `{reply}`, but {why}; the last such location at {node} was {age} old, and \
                     `cache` is {limit}"
                )
            }),
            None => {
                let check = if matches!(op, Op::Read(..)) { Check::Regions } else { Check::Everywhere };
                results.require(check as usize, false, || {
                    evidence!("wrong-reply", "{id} (`{op}`) returned `{reply}`, but {why}")
                });
            }
        }
    }

    /// Checks that the chunks of a reply have been in the right places since a position in the log.
    fn is_located_since(&self, op: &Op, reply: &Reply, index: u64) -> Result<(), Evidence> {
        match (op, reply) {
            (&Op::Read(path, position), &Reply::Data(chunk, version, _)) => {
                match self.oldest_version((path, position), chunk, index) {
                    None => Err(phrase!("{chunk} is not at this place")),
                    Some(needed) if version < needed => Err(phrase!("the data there has at least version {needed}")),
                    Some(_) => Ok(()),
                }
            }
            (&Op::Write(path, offset, _), Reply::Written(extents)) => {
                for (position, Extent { chunk, .. }) in (offset / self.rules.chunk_size as u32..).zip(extents) {
                    if self.namespace.since((path, position), index).all(|(found, _)| found != *chunk) {
                        return Err(phrase!("{chunk} is not chunk {position} of {path}"));
                    }
                }
                Ok(())
            }
            (&Op::Append(path, _), Reply::Written(extents)) => {
                let misplaced = extents.iter().find(|extent| !self.namespace.was_last(extent.chunk, path, index));
                misplaced.map_or(Ok(()), |extent| Err(phrase!("{} is not the last chunk of {path}", extent.chunk)))
            }
            _ => Ok(()),
        }
    }

    /// Returns the oldest version with which a chunk has had the data of a place since a position in the log.
    fn oldest_version(&self, place: Place, chunk: Chunk, index: u64) -> Option<u32> {
        let oldest = |(found, index): (Chunk, u64)| {
            let known = &self.chunks[&found];
            let version = known.version_at(index);
            let Some(parent) = known.parent.filter(|_| version == 0) else {
                return (found == chunk).then_some(version);
            };

            // The original has the data until the copy gets its first version.
            let inherited = self.chunks[&parent].version_at(index);
            let first = known.versions.first_key_value().map_or(u32::MAX, |(first, _)| *first);
            if found == chunk { Some(inherited.min(first)) } else { (parent == chunk).then_some(inherited) }
        };
        self.namespace.since(place, index).filter_map(oldest).min()
    }
}
