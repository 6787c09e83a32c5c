//! The oracle of the family: it passes each fact to the checks that need it.

use crate::atomic_commit::audits::{Preserved, account, bank_total, one_cycle};
use crate::atomic_commit::group_logs::GroupLogs;
use crate::atomic_commit::invariants::{Findings, INVARIANTS, OF_TRANSACTIONS, place};
use crate::atomic_commit::model::Model;
use crate::atomic_commit::progress::Progress;
use crate::atomic_commit::requests::Requests;
use crate::atomic_commit::votes::Votes;
use crate::atomic_commit::{AtomicCommit, CommitFact, Decision, IMPOSSIBLE, Op, Part, Reply, Site, Step, Txn, Value};
use splitbrain_core::compact::{Lookup, LookupSet};
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, ensure, read_setting};
use std::sync::Arc;

/// The memory of all checks of the family.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct CommitOracle {
    /// The nodes with each role, as they state at their start.
    pub(super) members: SortedMap<Part, SortedSet<NodeId>>,
    /// The number of sites.
    sites: u32,
    transactions: Lookup<Txn, Progress>,
    stores: SortedMap<Site, Model>,
    /// Committed transactions that some site has not executed yet.
    unfinished: SortedSet<Txn>,
    /// The committed transaction of each request.
    committed: Lookup<RequestId, Txn>,
    /// Requests whose clients were told that they had no effect and never will.
    told_aborted: LookupSet<RequestId>,
    /// The number of crashes so far.
    crashes: u64,
    /// The number of accounts, as far as transactions have used them.
    accounts: u32,
    preserved: Preserved,
    /// The votes that acceptors store.
    votes: Votes,
    requests: Requests,
    logs: GroupLogs,
}

impl Oracle<AtomicCommit> for CommitOracle {
    fn new(nodes: u32) -> Self {
        CommitOracle {
            members: SortedMap::new(),
            sites: 1,
            transactions: Lookup::new(),
            stores: SortedMap::new(),
            unfinished: SortedSet::new(),
            committed: Lookup::new(),
            told_aborted: LookupSet::new(),
            crashes: 0,
            accounts: 0,
            preserved: Preserved::ALL,
            votes: Votes::new(nodes),
            requests: Requests::default(),
            logs: GroupLogs::new(nodes),
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.requests.retries_conflicts = read_setting::<Option<bool>>(config, "retries_conflicts") == Some(true);
    }

    fn observe(&mut self, seen: &Observed<AtomicCommit>, results: &mut CheckResults) {
        self.event(seen, &mut Findings { results, first: 0, count: INVARIANTS.len() });
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        self.committed.contains_key(&request).then_some(place::EXACTLY_ONCE)
    }

    /// Checks that no surviving site is in doubt, and that each has executed all commits that concern it.
    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        for (site, store) in self.stores.iter().filter(|(site, _)| self.serves(**site, survivors)) {
            if let Some(txn) = store.in_doubt().next() {
                return Err(phrase!("{site} is in doubt about {txn}"));
            }
        }
        for txn in &self.unfinished {
            let progress = &self.transactions[txn];
            let lags = |site: &Site| {
                self.serves(*site, survivors) && progress.shares.get(site).is_none_or(|share| share.finished.is_none())
            };
            if let Some(site) = progress.first_site(self.sites, lags) {
                return Err(phrase!("{site} has not executed the commit of {txn}"));
            }
        }
        Ok(())
    }

    /// Counts the doubts of the surviving sites and the commits that they have not executed.
    fn backlog(&self, survivors: &[bool]) -> Backlog {
        let serving = self.stores.iter().filter(|(site, _)| self.serves(**site, survivors));
        let in_doubt: usize = serving.map(|(_, store)| store.in_doubt().count()).sum();
        let lacking = |txn: &Txn| {
            let progress = &self.transactions[txn];
            let lacks = |site: &Site| {
                self.serves(*site, survivors) && progress.shares.get(site).is_none_or(|share| share.finished.is_none())
            };
            progress.sites(self.sites).iter().filter(|site| lacks(site)).count()
        };
        let unfinished: usize = self.unfinished.iter().map(lacking).sum();
        Backlog { missing: (in_doubt + unfinished) as u64, unseen: 0 }
    }
}

impl CommitOracle {
    /// Observes an event for another family, whose invariants include [`OF_TRANSACTIONS`] from the index `first` on.
    pub fn observe_within(&mut self, first: usize, seen: &Observed<AtomicCommit>, results: &mut CheckResults) {
        self.event(seen, &mut Findings { results, first, count: OF_TRANSACTIONS.len() });
    }

    fn event(&mut self, seen: &Observed<AtomicCommit>, results: &mut Findings) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => {
                self.preserved = self.preserved.after(op);
                self.requests.arrived(request, op, self.crashes);
            }
            Observed::Answered(node, request, Outcome::Done(reply)) => self.answered(node, request, reply, results),
            // A refused attempt says nothing about the other attempts.
            Observed::Answered(_, _, Outcome::Refused(_) | Outcome::Unknown | Outcome::Redirect(_))
            | Observed::Restarted(_) => {}
            Observed::Crashed(node) => {
                self.crashed(node);
                self.logs.observe_in_all(&Observed::Crashed(node), results);
            }
            Observed::Lost(node) => {
                for site in self.sites_of_alone(node) {
                    self.stores.entry(site).or_default().clear();
                }
                self.requests.are_ambiguous = true;
                self.logs.observe_in_all(&Observed::Lost(node), results);
            }
            Observed::Holds(_, CommitFact::Prepared { site, txn, steps, .. }) => {
                self.stores.entry(*site).or_default().prepare(*txn, steps[..].into());
            }
            Observed::Holds(_, CommitFact::Finished { site, txn, decision }) => {
                self.stores.entry(*site).or_default().finish(*txn, *decision);
            }
            Observed::Holds(node, CommitFact::Logged { part, fact }) => {
                self.logs.observe(*part, &Observed::Holds(node, fact), results);
            }
            // An acceptor remains bound by its promises and votes, whatever its disk has lost.
            Observed::Holds(..) => {}
        }
    }

    /// Returns the sites that consist of this node alone.
    fn sites_of_alone(&self, node: NodeId) -> Vec<Site> {
        let alone = |(part, members): (&Part, &SortedSet<NodeId>)| match part {
            Part::Site(site) if members.len() == 1 && members.contains(&node) => Some(*site),
            Part::Site(_) | Part::Coordinator | Part::CoordinatorGroup => None,
        };
        self.members.iter().filter_map(alone).collect()
    }

    fn crashed(&mut self, node: NodeId) {
        self.crashes += 1;
        for site in self.sites_of_alone(node) {
            let Some(store) = self.stores.get(&site) else { continue };
            for txn in store.in_doubt() {
                let progress = self.transactions.entry(txn).or_default();
                progress.shares.entry(site).or_default().failed = true;
            }
        }
    }

    fn of(&mut self, txn: Txn) -> &mut Progress {
        self.transactions.entry(txn).or_default()
    }

    fn fact(&mut self, node: NodeId, fact: &CommitFact, results: &mut Findings) {
        match fact {
            CommitFact::Configured { part, sites } => {
                self.sites = *sites;
                self.members.entry(*part).or_default().insert(node);
                if *part == Part::Coordinator {
                    self.votes.configured(node);
                }
            }
            CommitFact::Began { txn, request, op } => self.began(*txn, *request, op, results),
            CommitFact::Prepared { site, txn, steps, reads } => self.prepared(*site, *txn, steps, reads, results),
            CommitFact::VotedNo { site, txn, why } => self.voted_no(*site, *txn, why, results),
            CommitFact::TimedOut { txn } | CommitFact::InDoubt { txn, .. } => {
                self.of(*txn).excused = true;
            }
            CommitFact::Precommitted { site, txn } => {
                self.of(*txn).shares.entry(*site).or_default().precommitted = true;
            }
            CommitFact::Decided { txn, decision } => self.decided(node, *txn, *decision, results),
            CommitFact::Finished { site, txn, decision } => self.finished(*site, *txn, *decision, results),
            CommitFact::Forgotten { txn } => {
                let sites = self.sites;
                results.check(place::FORGET_SAFE, self.of(*txn).may_forget(*txn, sites));
            }
            CommitFact::Promised { txn, ballot } => self.votes.promised(node, *txn, *ballot, results),
            CommitFact::Accepted { txn, site, ballot, vote } => {
                let prepared = self.of(*txn).shares.get(site).is_some_and(|share| share.prepared.is_some());
                self.votes.accepted(node, (*txn, *site), (*ballot, *vote), prepared, results);
            }
            CommitFact::Logged { part, fact } => self.logs.observe(*part, &Observed::Fact(node, fact), results),
        }
    }

    fn began(&mut self, txn: Txn, request: RequestId, op: &Op, results: &mut Findings) {
        results.check(place::AS_REQUESTED, self.requests.began(txn, request, op));

        let accounts = op.steps.iter().filter_map(|step| account(step.key()));
        self.accounts = accounts.fold(self.accounts, |most, account| most.max(account + 1));

        let progress = self.transactions.entry(txn).or_default();
        if progress.begun.is_none() {
            progress.begun = Some((request, op.clone()));
            progress.crashes_before = self.crashes;
        }
    }

    /// Records a vote against a commit. Of all reasons, only an impossible part shows in the data of the site.
    fn voted_no(&mut self, site: Site, txn: Txn, why: &str, results: &mut Findings) {
        let progress = self.transactions.entry(txn).or_default();
        progress.excused = true;
        let Some((request, op)) = progress.begun.as_ref().filter(|_| why == IMPOSSIBLE) else { return };

        let steps = op.part(site, self.sites);
        let is_possible = self.stores.entry(site).or_default().reads(&steps).is_ok();
        let is_justified = self.requests.refused(*request, is_possible, self.crashes);
        let evidence =
            || evidence!("possible-refused", "{site} refuses {txn} as impossible, but it can execute {steps:?}");
        results.check(place::ABORT_NON_TRIVIALITY, ensure(is_justified, evidence));
    }

    fn prepared(&mut self, site: Site, txn: Txn, steps: &[Step], reads: &[Value], results: &mut Findings) {
        let share = self.transactions.entry(txn).or_default().shares.entry(site).or_default();
        if let Some((_, first)) = &share.prepared {
            // This comes from another node of the site, or from a site whose disk had lost the record. Only the latter
            // may have read something else.
            if self.members.get(&Part::Site(site)).is_some_and(|members| members.len() > 1) {
                let evidence = || {
                    evidence!(
                        "replicas-differ",
                        "the replicas of {site} have read both {first:?} and {reads:?} for {txn}"
                    )
                };
                results.check(place::READS_CURRENT, ensure(first == reads, evidence));
            }
            if share.finished.is_none() {
                self.stores.entry(site).or_default().prepare(txn, steps.into());
            }
            return;
        }
        let kept: Arc<[Step]> = steps.into();
        share.prepared = Some((kept.clone(), reads.to_vec()));
        if share.finished.is_some() {
            return;
        }
        let store = self.stores.entry(site).or_default();
        let free = store.in_the_way(txn, steps).map_or(Ok(()), |(other, key)| {
            Err(evidence!("wrong-prepare", "{site} prepared {txn}, but {key} is locked by {other}, which is in doubt"))
        });
        results.check(place::IN_DOUBT_HOLDS_LOCKS, free);
        let current = match store.reads(steps) {
            Ok(expected) if expected == reads => Ok(()),
            Ok(expected) => {
                Err(evidence!("wrong-prepare", "{site} prepared {txn} and read {reads:?} instead of {expected:?}"))
            }
            Err(why) => Err(evidence!("wrong-prepare", "{site} prepared {txn}, but {why}")),
        };
        results.check(place::READS_CURRENT, current);
        store.prepare(txn, kept);
    }

    fn decided(&mut self, node: NodeId, txn: Txn, decision: Decision, results: &mut Findings) {
        if decision == Decision::Commit {
            let touched = || self.transactions.get(&txn).map_or(Vec::new(), |progress| progress.sites(self.sites));
            self.votes.chosen(node, txn, touched, results);
        } else if self.of(txn).shares.values().all(|share| share.finished.is_none()) {
            self.votes.abort_chosen(node, txn, results);
        }
        let progress = self.transactions.entry(txn).or_default();
        // The coordinator may repeat a decision, after a restart or from another of its nodes.
        if progress.decided == Some(decision) {
            return;
        }
        let reversed = progress.decided.map_or(Ok(()), |before| {
            Err(evidence!(
                "decision-changed",
                "the coordinator decided to {decision} {txn}, after it had decided to {before} it"
            ))
        });
        let agrees = progress.agrees(txn, None, decision);
        progress.decided = Some(decision);
        progress.allows(txn, decision, self.sites, self.crashes, results);
        results.check(place::IRREVOCABILITY, reversed);
        results.check(place::AGREEMENT, agrees);
        if decision == Decision::Commit {
            let (request, is_unfinished) = (progress.request(), progress.is_unfinished(self.sites));
            self.has_committed(txn, request, results);
            self.note_unfinished(txn, is_unfinished);
        }
    }

    fn finished(&mut self, site: Site, txn: Txn, decision: Decision, results: &mut Findings) {
        let progress = self.transactions.entry(txn).or_default();
        let before = progress.shares.entry(site).or_default().finished;
        if before == Some(decision) {
            // A site whose disk has lost the record is in doubt again and finishes a second time.
            self.stores.entry(site).or_default().finish(txn, decision);
            return;
        }
        let reversed = before.map_or(Ok(()), |before| {
            Err(evidence!(
                "execution-changed",
                "{site} executed the decision to {decision} {txn}, after it had executed the decision to {before} it"
            ))
        });
        let agrees = progress.agrees(txn, Some(site), decision);
        progress.allows(txn, decision, self.sites, self.crashes, results);
        results.check(place::IRREVOCABILITY, reversed);
        results.check(place::AGREEMENT, agrees);

        progress.shares.entry(site).or_default().finished = Some(decision);
        let (request, is_unfinished) = (progress.request(), progress.is_unfinished(self.sites));
        if decision == Decision::Commit {
            self.has_committed(txn, request, results);
        }
        self.stores.entry(site).or_default().finish(txn, decision);
        self.note_unfinished(txn, is_unfinished);
    }

    /// Handles a sign that a transaction has committed, at a site or at the coordinator.
    fn has_committed(&mut self, txn: Txn, request: Option<RequestId>, results: &mut Findings) {
        let Some(request) = request else { return };
        let first = *self.committed.entry(request).or_insert(txn);
        results.check(place::EXACTLY_ONCE, self.once(txn, first, request));
    }

    fn note_unfinished(&mut self, txn: Txn, is_unfinished: bool) {
        if is_unfinished {
            self.unfinished.insert(txn);
        } else {
            self.unfinished.remove(&txn);
        }
    }

    /// `first` is the first transaction that has committed for the request.
    fn once(&self, txn: Txn, first: Txn, request: RequestId) -> Result<(), Evidence> {
        if self.told_aborted.contains(&request) {
            return Err(evidence!(
                "commit-after-abort",
                "{txn} commits for {request}, but the client was told that the request was aborted for good"
            ));
        }
        ensure(first == txn, || evidence!("two-commits", "both {first} and {txn} commit for {request}"))
    }

    fn answered(&mut self, node: NodeId, request: RequestId, reply: &Reply, results: &mut Findings) {
        let committed = self.committed.get(&request).copied();
        let faithful = match (reply, committed) {
            (Reply::Aborted, None) => {
                self.told_aborted.insert(request);
                self.requests.may_give_up(node, request)
            }
            (Reply::Aborted, Some(txn)) => Err(evidence!(
                "wrong-outcome",
                "{node} answered {request} with `aborted`, but {txn} has committed for it"
            )),
            (Reply::Committed(_), None) => Err(evidence!(
                "wrong-outcome",
                "{node} answered {request} with `committed`, but no transaction has committed for it"
            )),
            (Reply::Committed(returned), Some(txn)) => {
                let read = self.transactions[&txn].reads(self.sites);
                if *returned == read {
                    Ok(())
                } else {
                    Err(evidence!(
                        "wrong-reads",
                        "{node} answered {request} with the reads {returned:?}, but {txn} has read {read:?}"
                    ))
                }
            }
        };
        results.check(place::FAITHFUL_REPLY, faithful);
        let begun = committed.and_then(|txn| self.transactions[&txn].begun.as_ref());
        if let (Reply::Committed(returned), Some((_, op))) = (reply, begun) {
            let to_client = |why: Evidence| evidence!("failed-audit", "{node} answered {request}, but {why}");
            if let Some(total) = bank_total(self.accounts, op, returned).filter(|_| self.preserved.total) {
                results.check(place::BANK_TOTAL, total.map_err(to_client));
            }
            if let Some(cycle) = one_cycle(op, returned).filter(|_| self.preserved.circle) {
                results.check(place::ONE_CYCLE, cycle.map_err(to_client));
            }
        }
    }
}

#[cfg(test)]
mod tests;
