//! The checks of versions and replicas: what the disks hold, repair and its limits, and garbage (section 4).

use super::checks::Check;
use super::chunks::{KnownChunk, Order, Replica, Version};
use super::oracle::FileOracle;
use super::{Block, Chunk};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// A server must find its damaged replicas in the end if it has at most this many. With more, a round of checksums
/// can take longer than the time limit.
const SCRUBBED_IN_TIME: usize = 8;

/// The clones of a master since it began to act, in the order of its own facts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Clones {
    /// For each chunk that awaits a new version, the number of clones that were complete when the master started.
    started: SortedMap<Chunk, usize>,
    /// For each complete clone, how many clones are known to have been running at its end.
    running: Vec<usize>,
}

impl Clones {
    pub fn start(&mut self, chunk: Chunk) {
        self.started.insert(chunk, self.running.len());
    }

    /// Ends the work on a new version. For a clone, returns the most clones that were running together with it.
    fn end(&mut self, chunk: Chunk, is_clone: bool) -> Option<usize> {
        let first = self.started.remove(&chunk).filter(|_| is_clone)?;
        self.running.push(0);
        for running in &mut self.running[first..] {
            *running += 1;
        }
        self.running[first..].iter().copied().max()
    }
}

/// Checks that the chunk that is closest to being lost is cloned first. A master can only go by the reports that have
/// reached it, so the numbers are its own.
pub(super) fn check_priority(master: NodeId, chunk: Chunk, replicas: u32, fewest: u32, results: &mut CheckResults) {
    results.require(Check::CloneLimits as usize, replicas <= fewest, || {
        evidence!(
            "wrong-priority",
            "{master} clones {chunk}, which has {replicas} replicas, while a chunk with {fewest} waits"
        )
    });
}

/// A chunk with too few current replicas, or with replicas that should be deleted.
pub(super) struct Unsettled {
    pub chunk: Chunk,
    pub current: usize,
    pub goal: usize,
    pub garbage: usize,
}

impl FileOracle {
    /// Checks a new version in the masters' log against the disks of its servers.
    pub(super) fn versioned(
        &mut self,
        master: NodeId,
        (chunk, version): (Chunk, u32),
        replicas: &[NodeId],
        results: &mut CheckResults,
    ) {
        let size = self.rules.chunk_size;
        let index = self.namespace.index;
        results.require(Check::NoStaleReplica as usize, version > self.chunk(chunk).version(), || {
            evidence!(
                "version-reused",
                "{chunk} got version {version} again, so a replica that is left out looks current"
            )
        });
        self.check_lease_is_over(chunk, results);

        let known = self.chunk(chunk);
        known.versions.insert(version, Version { index, replicas: replicas.to_vec() });
        if known.files > 1 {
            known.shared.insert(version);
        }

        for node in replicas {
            results.require(Check::NoStaleReplica as usize, known.reached.get(node) >= Some(&version), || {
                evidence!("logged-early", "version {version} of {chunk} was logged before {node} had it")
            });
            let Some(replica) = known.replicas.get(node) else { continue };
            let explained = known.explains(&replica.blocks, size, version.max(replica.order.0), u64::MAX);
            let explained = explained
                .map_err(|why| evidence!("wrong-replica", "{node} has a current replica of {chunk}, but {why}"));
            results.check(Check::Regions as usize, explained);
        }

        let is_clone = known.cloned.contains(&version);
        self.check_replica_count((chunk, version), replicas, results);
        let running = self.clones.entry(master).or_default().end(chunk, is_clone);
        if let (Some(running), Some(limit)) = (running, self.rules.clones) {
            results.require(Check::CloneLimits as usize, running <= limit, || {
                evidence!(
                    "too-many-clones",
                    "{master} ran {running} clones at a time, including one of {chunk}, expected at most {limit}"
                )
            });
        }
    }

    fn check_replica_count(&self, (chunk, version): (Chunk, u32), replicas: &[NodeId], results: &mut CheckResults) {
        let count = (0..replicas.len()).filter(|place| !replicas[..*place].contains(&replicas[*place])).count();
        let copies = self.rules.copies;
        // A clone adds one replica at a time, so it may end below the minimum.
        let is_clone = self.chunks[&chunk].cloned.contains(&version);
        let least = if is_clone { 2 } else { self.rules.min_copies.unwrap_or(1) };

        let is_right = count == replicas.len() && (least..=copies).contains(&count);
        results.require(Check::ReplicaCount as usize, is_right, || {
            evidence!(
                "wrong-replica-count",
                "version {version} of {chunk} is on {replicas:?}, expected {least} to {copies} different servers"
            )
        });
    }

    pub(super) fn located(
        &mut self,
        node: NodeId,
        (chunk, version): (Chunk, u32),
        replicas: &[NodeId],
        results: &mut CheckResults,
    ) {
        for replica in replicas {
            let is_current = self.chunk(chunk).reached.get(replica) >= Some(&version);
            results.require(Check::NoStaleReplica as usize, is_current, || {
                evidence!(
                    "stale-replica",
                    "{node} sent a client to {replica}, which lacks version {version} of {chunk}"
                )
            });
        }
    }

    /// Checks a change of a replica.
    pub(super) fn stored(
        &mut self,
        node: NodeId,
        (chunk, order): (Chunk, Order),
        blocks: Option<&Vec<Block>>,
        results: &mut CheckResults,
    ) {
        let (version, serial) = order;
        let clone_time = self.rules.clone_time;
        let known = self.chunk(chunk);
        let now = results.true_time();
        let announced = now.map(|now| *known.announced.entry(version).or_insert(now));

        match blocks {
            Some(blocks) if serial > 0 => {
                let applied = known.applied(node, order, blocks);
                let applied = applied.map_err(|why| {
                    evidence!("wrong-mutation", "{node} applied mutation {serial} of {chunk}, but {why}")
                });
                results.check(Check::SerialOrder as usize, applied);
            }
            // If one server has only raised its version, a whole replica with that version is a clone.
            Some(_) if known.raised.contains(&version) => {
                known.cloned.insert(version);
                if let (Some(now), Some(announced), Some(least)) = (now, announced, clone_time) {
                    results.require(Check::CloneLimits as usize, now >= announced + least, || {
                        let took = (now - announced).rounded();
                        evidence!("fast-clone", "the clone of {chunk} at {node} took {took}, expected at least {least}")
                    });
                }
            }
            Some(_) => {}
            None => drop(known.raised.insert(version)),
        }
        self.holds(node, (chunk, order), blocks);
    }

    /// Updates the copy of a server's disk.
    pub(super) fn holds(&mut self, node: NodeId, (chunk, order): (Chunk, Order), blocks: Option<&Vec<Block>>) {
        let known = self.chunk(chunk);
        let reached = known.reached.entry(node).or_default();
        *reached = order.0.max(*reached);

        let replica = known.replicas.entry(node).or_default();
        replica.order = order;
        if let Some(blocks) = blocks {
            replica.blocks.clone_from(blocks);
            replica.is_damaged = false;
        }
    }

    pub(super) fn damaged(&mut self, node: NodeId, chunk: Chunk, block: u32) {
        if let Some(replica) = self.chunk(chunk).replicas.get_mut(&node) {
            replica.is_damaged |= (block as usize) < replica.blocks.len();
        }
    }

    pub(super) fn dropped(&mut self, node: NodeId, chunk: Chunk, corrupt: bool, results: &mut CheckResults) {
        let Some(replica) = self.chunk(chunk).replicas.remove(&node) else { return };
        let known = &self.chunks[&chunk];

        if corrupt {
            results.require(Check::Garbage as usize, replica.is_damaged || !self.rules.annotates, || {
                evidence!(
                    "falsely-corrupt",
                    "{node} deleted its replica of {chunk} as corrupt, but nothing has damaged it"
                )
            });
        } else {
            let is_stale = replica.order.0 < known.version();
            results.require(Check::Garbage as usize, is_stale || !self.is_needed(known), || {
                evidence!("current-deleted", "{node} deleted a current replica of {chunk}")
            });
        }
    }

    /// Returns whether a chunk is in a file, or has the data of an unfinished copy that is.
    fn is_needed(&self, known: &KnownChunk) -> bool {
        let is_waiting = |child: &Chunk| self.chunks[child].files > 0 && self.chunks[child].version() == 0;
        known.files > 0 || known.children.iter().any(is_waiting)
    }

    /// Returns whether a server must find the damage of a replica before the cluster is quiescent.
    fn must_be_found(&self, node: NodeId, replica: &Replica) -> bool {
        let stored = self.chunks.values().filter(|known| known.replicas.contains_key(&node));
        replica.is_damaged && !self.rules.rots_for_ever() && stored.count() <= SCRUBBED_IN_TIME
    }

    /// Iterates over the chunks that the survivors must still repair or delete.
    pub(super) fn unsettled(&self, survivors: &[bool]) -> impl Iterator<Item = Unsettled> {
        let wanted = self.rules.servers_among(survivors).min(self.rules.copies);
        self.chunks.iter().filter(|(_, known)| known.version() > 0).filter_map(move |(chunk, known)| {
            let goal = if known.files > 0 { wanted } else { 0 };
            let mut state = Unsettled { chunk: *chunk, current: 0, goal, garbage: 0 };

            for (node, replica) in known.replicas.iter().filter(|(node, _)| survivors[node.index()]) {
                if known.files > 0 && replica.order.0 >= known.version() && !self.must_be_found(*node, replica) {
                    state.current += 1;
                } else {
                    state.garbage += 1;
                }
            }
            (state.current < goal || state.garbage > 0).then_some(state)
        })
    }

    /// Returns whether these nodes can serve every request without waiting for the repair of other chunks.
    pub(crate) fn can_serve(&self, nodes: &[bool]) -> bool {
        if nodes.iter().all(|works| *works) {
            return true;
        }
        let Some(least) = self.rules.min_copies.filter(|_| !self.rules.rots_for_ever()) else { return false };

        let masters = nodes.iter().take(self.rules.masters).filter(|works| **works).count();
        let is_available = |known: &KnownChunk| {
            let usable = known.replicas.iter().filter(|(node, replica)| {
                nodes[node.index()] && replica.order.0 >= known.version() && !replica.is_damaged
            });
            known.version() == 0 || !self.is_needed(known) || usable.count() >= least
        };
        masters * 2 > self.rules.masters
            && self.rules.servers_among(nodes) >= least
            && self.chunks.values().all(is_available)
    }
}
