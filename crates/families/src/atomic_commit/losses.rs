//! Finds the committed transactions that have lost at least one of their writes.

use super::{AtomicCommit, CommitFact, Decision, Element, Key, Op, Part, Reply, Site, Step, Txn, Value};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Family, NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::oracle::Observed;

/// Finds the appends that the last read of their list misses. It needs no facts.
#[derive(Default)]
pub struct Appends {
    /// The number of events so far, which orders them.
    now: u64,
    /// The transactions without a result, each with its first arrival.
    open: Lookup<RequestId, (Op, u64)>,
    ended: SortedSet<RequestId>,
    /// The acknowledged appends, each with the time of its acknowledgement.
    appended: Vec<(RequestId, Key, Element, u64)>,
    /// For each list, the read that arrived last: its arrival and its result.
    last_reads: Lookup<Key, (u64, Vec<Element>)>,
}

impl Appends {
    fn committed(&mut self, request: RequestId, results: &[Value]) {
        let Some((op, arrived)) = self.open.remove(&request) else { return };
        self.ended.insert(request);

        let mut results = results.iter();
        for step in op.steps {
            match step {
                Step::Append(key, element) => self.appended.push((request, key, element, self.now)),
                Step::Read(key) => {
                    let is_last = self.last_reads.get(&key).is_none_or(|(other, _)| *other < arrived);
                    if let Some(Value::List(elements)) = results.next()
                        && is_last
                    {
                        self.last_reads.insert(key, (arrived, elements.clone()));
                    }
                }
                Step::Add(..) | Step::Relink(..) => {}
            }
        }
    }

    fn missed(&self) -> SortedSet<RequestId> {
        let mut lost = SortedSet::new();
        for (request, key, element, acknowledged) in &self.appended {
            if let Some((arrived, elements)) = self.last_reads.get(key)
                && arrived > acknowledged
                && !elements.contains(element)
            {
                lost.insert(*request);
            }
        }
        lost
    }
}

impl<F: Family<Op = Op, Reply = Reply>> WriteTracker<F> for Appends {
    fn observe(&mut self, seen: &Observed<F>) {
        self.now += 1;
        match *seen {
            Observed::Asked(request, op) if !self.ended.contains(&request) => {
                self.open.entry(request).or_insert_with(|| (op.clone(), self.now));
            }
            Observed::Answered(_, request, Outcome::Done(Reply::Committed(results))) => {
                self.committed(request, results);
            }
            _ => {}
        }
    }

    fn lost(&self) -> SortedSet<RequestId> {
        self.missed()
    }
}

/// A transaction with its request. A coordinator with an empty disk uses the same ids again.
type Attempt = (Txn, RequestId);

/// Adds the transactions that a site with a single node has forgotten. No read can tell which transfers these are.
#[derive(Default)]
pub(super) struct Sites {
    appends: Appends,
    nodes: SortedMap<Site, SortedSet<NodeId>>,
    /// The latest request with each id.
    requests: Lookup<Txn, RequestId>,
    committed: Vec<Attempt>,
    /// For each node, the attempts whose writes it has prepared, and whether it still has them.
    prepared: SortedMap<NodeId, SortedMap<Attempt, bool>>,
}

impl Sites {
    fn attempt(&self, txn: Txn) -> Option<Attempt> {
        Some((txn, *self.requests.get(&txn)?))
    }

    fn fact(&mut self, node: NodeId, fact: &CommitFact) -> Option<()> {
        match fact {
            CommitFact::Configured { part: Part::Site(site), .. } => {
                self.nodes.entry(*site).or_default().insert(node);
            }
            CommitFact::Began { txn, request, .. } => _ = self.requests.insert(*txn, *request),
            CommitFact::Prepared { site, txn, steps, .. } => {
                // The other nodes of a group can restore what one of them loses.
                let is_alone = self.nodes.get(site)?.len() == 1;
                if is_alone && !steps.iter().all(|step| step.only_reads()) {
                    let attempt = self.attempt(*txn)?;
                    self.prepared.entry(node).or_default().insert(attempt, true);
                }
            }
            CommitFact::Decided { txn, decision: Decision::Commit } => self.committed.push(self.attempt(*txn)?),
            CommitFact::Finished { txn, decision: Decision::Abort, .. } => {
                let attempt = self.attempt(*txn)?;
                *self.prepared.get_mut(&node)?.get_mut(&attempt)? = false;
            }
            _ => {}
        }
        Some(())
    }
}

impl WriteTracker<AtomicCommit> for Sites {
    fn observe(&mut self, seen: &Observed<AtomicCommit>) {
        self.appends.observe(seen);
        match *seen {
            Observed::Fact(node, fact) | Observed::Holds(node, fact) => _ = self.fact(node, fact),
            Observed::Lost(node) => {
                self.prepared.entry(node).or_default().values_mut().for_each(|is_held| *is_held = false);
            }
            _ => {}
        }
    }

    fn lost(&self) -> SortedSet<RequestId> {
        let is_whole = |attempt: &&Attempt| self.prepared.values().all(|held| held.get(attempt) != Some(&false));
        let (whole, broken): (Vec<&Attempt>, Vec<&Attempt>) = self.committed.iter().partition(is_whole);
        let mut lost: SortedSet<RequestId> = broken.iter().map(|(_, request)| *request).collect();

        // A client that repeats a lost transaction saves it.
        for (_, request) in whole {
            lost.remove(request);
        }
        lost.extend(self.appends.missed());
        lost
    }
}
