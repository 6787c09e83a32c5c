//! The oracle: it passes each event to the checks that need it, and decides when the cluster is quiescent.

use super::checks::Check;
use super::chunks::KnownChunk;
use super::freshness::Caches;
use super::leases::{Admission, check_claim};
use super::masters::{Master, PATIENCE, check_silence};
use super::namespace::Namespace;
use super::replicas::{Clones, Unsettled, check_priority};
use super::rules::Rules;
use super::{Block, Chunk, ChunkedFiles, FileFact, Op, Path, Reply};
use splitbrain_core::compact::{Lookup, LookupSet};
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, read_config};
use splitbrain_families::replicated_log::LogOracle;

/// A request, with the state of the system when it first arrived.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Request {
    pub op: Op,
    /// The number of earlier requests.
    pub number: usize,
    pub acknowledged_before: u64,
    /// The position in the masters' log.
    pub index: u64,
    /// The clock of the client's node, if time means anything in this run.
    pub clock: Option<Nanos>,
    /// The lowest position in the log among the masters that have located its chunks.
    pub consulted: Option<u64>,
    /// Its result in the model of the namespace, once it is in the log.
    pub result: Option<Reply>,
}

/// The memory of the checks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct FileOracle {
    pub(super) rules: Rules,
    pub(super) log: LogOracle,
    pub(super) masters: SortedMap<NodeId, Master>,
    pub(super) namespace: Namespace,
    pub(super) chunks: SortedMap<Chunk, KnownChunk>,
    pub(super) clones: SortedMap<NodeId, Clones>,
    pub(super) caches: Caches,
    /// What each server has ordered as a primary since its last start.
    pub(super) admitted: SortedMap<NodeId, LookupSet<Admission>>,
    /// The leases that each server has used since its last heartbeat, and still has.
    pub(super) used: SortedMap<NodeId, LookupSet<(Chunk, u32)>>,
    pub(super) requests: Lookup<RequestId, Request>,
    /// The true time at which a client first asked to write each block.
    pub(super) requested: Lookup<Block, Nanos>,
    /// The number of acknowledged writes and appends.
    pub(super) acknowledged: u64,
    /// The position in the log that shadow masters must reach after the faults.
    due: Option<u64>,
}

impl FileOracle {
    pub(super) fn chunk(&mut self, chunk: Chunk) -> &mut KnownChunk {
        self.chunks.entry(chunk).or_default()
    }

    /// Handles a request. `clock` is that of the client's node when the request arrived there.
    pub(crate) fn asked(&mut self, id: RequestId, op: &Op, clock: Option<Nanos>, results: &CheckResults) {
        if let Op::Write(_, _, blocks) | Op::Append(_, blocks) = op {
            let now = results.time().map_or(Nanos::ZERO, |time| time.now);
            for block in blocks {
                self.requested.entry(block.clone()).or_insert(now);
            }
        }

        let number = self.requests.len();
        let request = self.requests.entry(id).or_insert_with(|| Request {
            op: op.clone(),
            number,
            acknowledged_before: self.acknowledged,
            index: self.namespace.index,
            clock,
            consulted: None,
            result: None,
        });
        // A copy of the request can arrive after the clock has jumped back.
        request.clock = request.clock.min(clock);
    }

    /// Returns the operation of a request, and its result if it is in the masters' log.
    pub(crate) fn request(&self, id: RequestId) -> Option<(&Op, Option<&Reply>)> {
        self.requests.get(&id).map(|request| (&request.op, request.result.as_ref()))
    }

    /// Returns the acknowledged blocks of a file, without padding.
    pub(crate) fn content(&self, path: Path) -> Vec<Block> {
        let chunks = self.namespace.files.get(&path).into_iter().flat_map(SortedMap::values);
        chunks.flat_map(|chunk| self.chunks[chunk].acknowledged_blocks()).filter(|block| !block.is_empty()).collect()
    }

    /// Notes that a master has applied an entry of the log. Returns whether it is the first one to do so.
    fn advance(&mut self, node: NodeId, index: u64) -> bool {
        self.master(node).applied = index;
        let is_first = index > self.namespace.index;
        self.namespace.index = self.namespace.index.max(index);
        is_first
    }

    fn check_age(&self, node: NodeId, age: Nanos, results: &mut CheckResults) {
        let limit = self.rules.cache;
        results.require(Check::FreshLocations as usize, age <= limit, || {
            evidence!(
                "old-locations",
                "{node} used locations that were {} old, expected at most {limit}",
                age.rounded()
            )
        });
    }

    fn fact(&mut self, node: NodeId, fact: &FileFact, results: &mut CheckResults) {
        if let FileFact::Executed { index, .. }
        | FileFact::Allocated { index, .. }
        | FileFact::Versioned { index, .. } = *fact
        {
            let is_first = self.advance(node, index);
            if !is_first {
                return;
            }
        }

        match *fact {
            FileFact::Logged { ref fact } => self.logged(node, fact, results),
            FileFact::TookOver { index, at } => {
                check_claim(node, at, Nanos::ZERO, results);
                self.took_over(node, index, at, results);
            }
            FileFact::Copied { index } => self.copied(node, index, results),
            FileFact::Missed { server, heartbeats } => check_silence(node, server, heartbeats, PATIENCE, results),
            FileFact::Heard { server, life, number, complete } => {
                self.heard(node, server, (life, number), complete, results)
            }
            FileFact::Preferred { chunk, replicas, fewest } => check_priority(node, chunk, replicas, fewest, results),
            FileFact::Executed { request, .. } => self.executed(request, results),
            FileFact::Allocated { path, position, chunk, .. } => self.allocated((path, position), chunk, results),
            FileFact::Versioned { chunk, version, ref replicas, .. } => {
                self.versioned(node, (chunk, version), replicas, results);
            }

            FileFact::Granted { chunk, version, at, since } => self.granted(node, (chunk, version), at, since, results),
            FileFact::Reclaimed { chunk, at } => {
                self.reclaimed(node, chunk, at, results);
                self.clones.entry(node).or_default().start(chunk);
            }
            FileFact::Released { chunk, version } => self.released(node, chunk, version),
            FileFact::Extending { leases } => self.extending(node, leases, results),
            FileFact::Ordered { chunk, version, serial, offset, ref blocks, at } => {
                self.check_primary(node, (chunk, version), at, results);
                self.ordered(node, (chunk, (version, serial)), (offset, blocks), at, results);
            }
            FileFact::Admitted { chunk, version, request, position } => {
                self.admitted(node, Admission { chunk, version, request, position }, results);
            }

            FileFact::Consulted { request } => self.consulted(node, request, results),
            FileFact::Located { chunk, version, ref replicas, .. } => {
                self.located(node, (chunk, version), replicas, results);
            }
            FileFact::Cached { request, at } => {
                let at = results.true_time().map_or(at, |now| at.min(now));
                if let Some(request) = self.requests.get(&request) {
                    self.caches.add(node, request, at);
                }
            }
            FileFact::CacheUsed { age } => self.check_age(node, age, results),

            FileFact::Stored { chunk, version, serial, ref blocks } => {
                self.stored(node, (chunk, (version, serial)), blocks.as_ref(), results);
            }
            FileFact::Damaged { chunk, block } => self.damaged(node, chunk, block),
            FileFact::Dropped { chunk, corrupt } => self.dropped(node, chunk, corrupt, results),
            // The oracle recognises a clone by its record.
            FileFact::Cloned { .. } => {}
        }
    }

    /// Handles a fact that is still on a disk that has lost records.
    fn still_holds(&mut self, node: NodeId, fact: &FileFact, results: &mut CheckResults) {
        match *fact {
            FileFact::Logged { ref fact } => self.in_log(node, &Observed::Holds(node, fact), results),
            FileFact::Stored { chunk, version, serial, ref blocks } => {
                self.holds(node, (chunk, (version, serial)), blocks.as_ref());
            }
            FileFact::Damaged { chunk, block } => self.damaged(node, chunk, block),
            FileFact::Dropped { chunk, .. } => drop(self.chunk(chunk).replicas.remove(&node)),
            _ => {}
        }
    }

    /// Iterates over the surviving shadow masters that lack changes from before the end of the faults.
    fn lagging_shadows(&self, survivors: &[bool]) -> impl Iterator<Item = NodeId> {
        let due = self.due.filter(|_| self.rules.annotates).unwrap_or(0);
        let shadows = self.rules.shadow_masters().filter(|index| survivors[*index]);
        let applied = |node: &NodeId| self.masters.get(node).map_or(0, |shadow| shadow.applied);
        shadows.map(|index| NodeId::new(index as u32)).filter(move |node| applied(node) < due)
    }
}

impl Oracle<ChunkedFiles> for FileOracle {
    fn new(_: u32) -> Self {
        FileOracle {
            rules: Rules::default(),
            log: LogOracle::new(0),
            masters: SortedMap::new(),
            namespace: Namespace::default(),
            chunks: SortedMap::new(),
            clones: SortedMap::new(),
            caches: Caches::default(),
            admitted: SortedMap::new(),
            used: SortedMap::new(),
            requests: Lookup::new(),
            requested: Lookup::new(),
            acknowledged: 0,
            due: None,
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.rules = read_config(config);
        self.log = LogOracle::new(self.rules.masters as u32);
        self.namespace.files = (1..=self.rules.files).map(|number| (Path(number), SortedMap::new())).collect();
    }

    fn observe(&mut self, seen: &Observed<ChunkedFiles>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => self.asked(request, op, results.time().map(|time| time.clock), results),
            Observed::Answered(node, request, Outcome::Done(reply)) => self.answered(node, request, reply, results),
            Observed::Answered(_, request, Outcome::Refused(why)) => {
                let size = self.rules.chunk_size;
                let is_too_long = |(op, _): (&Op, _)| matches!(op, Op::Append(_, record) if record.len() > size);
                let is_right = !self.rules.annotates || self.request(request).is_none_or(is_too_long);
                results.require(Check::AtomicAppend as usize, is_right, || {
                    evidence!(
                        "wrong-refusal",
                        "{request} was refused ({why}), but it is not a record that exceeds a chunk"
                    )
                });
            }
            Observed::Answered(..) | Observed::Restarted(_) => {}
            Observed::Crashed(node) => {
                self.in_log(node, &Observed::Crashed(node), results);
                self.masters.remove(&node);
                self.admitted.remove(&node);
                self.used.remove(&node);
            }
            Observed::Lost(node) => {
                self.in_log(node, &Observed::Lost(node), results);
                for known in self.chunks.values_mut() {
                    known.replicas.remove(&node);
                }
            }
            Observed::Holds(node, fact) => self.still_holds(node, fact, results),
        }
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        let (_, result) = self.request(request)?;
        result.map(|_| Check::Namespace as usize)
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        if let Some(Unsettled { chunk, current, goal, garbage }) = self.unsettled(survivors).next() {
            return Err(if current == 0 && goal > 0 {
                phrase!("{chunk} cannot be restored: each of its replicas is damaged, stale or unreachable")
            } else {
                phrase!("{chunk} has {current} of {goal} replicas, and {garbage} that should be deleted")
            });
        }
        if let Some(shadow) = self.lagging_shadows(survivors).next() {
            return Err(phrase!("the shadow master {shadow} has old metadata"));
        }
        self.log.is_quiescent(&survivors[..self.rules.masters])
    }

    fn begin_bound(&mut self) {
        self.due.get_or_insert(self.namespace.index);
        self.log.begin_bound();
    }

    fn known(&self, survivors: &[bool]) -> u64 {
        self.log.known(&survivors[..self.rules.masters])
    }

    /// Counts the missing replicas and those that should be deleted.
    fn backlog(&self, survivors: &[bool]) -> Backlog {
        let work = self.unsettled(survivors).map(|chunk| chunk.goal.saturating_sub(chunk.current) + chunk.garbage);
        Backlog { missing: work.sum::<usize>() as u64, unseen: 0 }
    }
}
