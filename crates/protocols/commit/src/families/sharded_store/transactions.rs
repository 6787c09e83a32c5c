//! Passes the requests and transactions of all groups to the checks of atomic commitment.
//!
//! These checks expect that a key stays at its site, but shards move between groups. So every key is a site of its own
//! here, and a group acts for all keys of its part. A value that changes during a move then shows in the next read.

use super::invariants::{Check, FIRST_OF_TRANSACTIONS};
use super::oracle::{Rules, with_words_replaced};
use super::ranges::Ranges;
use super::{Group, Shard, Stage};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain_families::atomic_commit::{
    AtomicCommit, CommitFact, CommitOracle, Decision, Op, Part, Site, Step, Txn, Value,
};

/// With this number of sites, no two keys share one.
const SITES: u32 = u32::MAX;

/// The node to which all facts are attributed. They are facts of groups, and the checks ask for no node.
const REPORTER: NodeId = NodeId::new(0);

/// The memory of the checks of transactions.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Transactions {
    oracle: CommitOracle,
    /// The request of each undecided transaction, and the position of its first key.
    undecided: SortedMap<Txn, (RequestId, Shard)>,
    /// The steps that each group has prepared.
    parts: Lookup<(Txn, Group), Vec<Step>>,
    /// The number of requests that groups have executed alone. They are the transactions of epoch 0.
    local: u32,
    /// What the transactions have put into the shards.
    pub ranges: Ranges,
}

impl Transactions {
    pub fn new(nodes: u32) -> Self {
        let mut transactions = Transactions {
            oracle: CommitOracle::new(nodes),
            undecided: SortedMap::new(),
            parts: Lookup::new(),
            local: 0,
            ranges: Ranges::default(),
        };
        let configured = CommitFact::Configured { part: Part::CoordinatorGroup, sites: SITES };
        transactions.fact(&configured, &mut CheckResults::default());
        transactions
    }

    /// Passes an event to the checks, and lets their evidence name keys instead of sites.
    pub fn observe(&mut self, seen: &Observed<AtomicCommit>, results: &mut CheckResults) {
        if results.violated.is_some() {
            return;
        }
        self.oracle.observe_within(FIRST_OF_TRANSACTIONS, seen, results);

        if let Some((_, evidence)) = &mut results.violated {
            let key = |word: &str| word.strip_prefix('s')?.parse::<u64>().ok().map(|number| format!("k{number}"));
            *evidence = evidence.renamed(&|node| node, &|value| with_words_replaced(value, key));
        }
    }

    pub fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        Some(FIRST_OF_TRANSACTIONS + self.oracle.contradicts_refusal(request)?)
    }

    fn fact(&mut self, fact: &CommitFact, results: &mut CheckResults) {
        self.observe(&Observed::Fact(REPORTER, fact), results);
    }

    /// Checks a request that a group has executed alone, as a transaction that passes all stages at once.
    pub fn executed(
        &mut self,
        request: RequestId,
        op: &Op,
        reads: &[Value],
        rules: &Rules,
        results: &mut CheckResults,
    ) {
        self.local += 1;
        let txn = Txn { epoch: 0, number: self.local };
        self.began(txn, request, op, rules, results);
        self.prepared(txn, &op.steps, reads, results);
        self.decided(txn, Decision::Commit, results);
        self.finished(txn, &op.steps, Decision::Commit, rules, results);
    }

    /// Checks a stage of a transaction between groups.
    pub fn reached(&mut self, group: Group, txn: Txn, stage: &Stage, rules: &Rules, results: &mut CheckResults) {
        match stage {
            Stage::Began(request, op) => self.began(txn, *request, op, rules, results),
            Stage::Prepared(steps, reads) => {
                let before = self.parts.insert((txn, group), steps.clone());
                results.require(Check::PreparedOnce as usize, before.is_none(), || {
                    evidence!("prepared-twice", "{group} has prepared {txn} a second time")
                });
                self.prepared(txn, steps, reads, results);
            }
            // The vote permits an abort, whichever key it is about.
            Stage::Refused => self.fact(&CommitFact::VotedNo { site: Site(0), txn, why: "" }, results),
            Stage::Decided(decision) => self.decided(txn, *decision, results),
            Stage::Finished(decision) => {
                let steps = self.parts.get(&(txn, group)).cloned().unwrap_or_default();
                self.finished(txn, &steps, *decision, rules, results);
            }
            Stage::Forgotten => self.fact(&CommitFact::Forgotten { txn }, results),
        }
    }

    fn began(&mut self, txn: Txn, request: RequestId, op: &Op, rules: &Rules, results: &mut CheckResults) {
        if let Some(first) = op.steps.first() {
            self.undecided.insert(txn, (request, rules.position(first.key())));
        }
        self.fact(&CommitFact::Began { txn, request, op: op.clone() }, results);
    }

    fn prepared(&mut self, txn: Txn, steps: &[Step], reads: &[Value], results: &mut CheckResults) {
        let mut reads = reads.iter().cloned();
        let mut by_key: SortedMap<Site, (Vec<Step>, Vec<Value>)> = SortedMap::new();
        for step in steps {
            let (steps, values) = by_key.entry(step.key().site(SITES)).or_default();
            steps.push(*step);
            if step.only_reads() {
                values.extend(reads.next());
            }
        }

        for (site, (steps, reads)) in by_key {
            self.fact(&CommitFact::Prepared { site, txn, steps, reads }, results);
        }
    }

    fn decided(&mut self, txn: Txn, decision: Decision, results: &mut CheckResults) {
        if let Some((request, first)) = self.undecided.remove(&txn)
            && decision == Decision::Commit
        {
            self.ranges.committed(request, first);
        }
        self.fact(&CommitFact::Decided { txn, decision }, results);
    }

    fn finished(&mut self, txn: Txn, steps: &[Step], decision: Decision, rules: &Rules, results: &mut CheckResults) {
        if decision == Decision::Commit {
            self.ranges.applied(steps, rules);
        }
        for step in steps {
            self.fact(&CommitFact::Finished { site: step.key().site(SITES), txn, decision }, results);
        }
    }
}
