//! The family's part of a story: which sites are blocked, and why transactions abort.

use super::{AtomicCommit, CommitFact, Decision, Site, Txn};
use splitbrain_core::node::{SortedMap, SortedSet};
use splitbrain_core::spec::evidence::phrase;
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::story::{Moment, Narrator, Sentence, by_number, grouped, some_of};

#[derive(Default)]
pub(super) struct Outcomes {
    sites: u32,
    transactions: SortedMap<Txn, Transaction>,
}

#[derive(Default)]
struct Transaction {
    /// The sites that have not voted.
    silent: SortedSet<Site>,
    first_prepared: Option<Moment>,
    /// The sites that have waited too long for the decision, and how each has ended its wait.
    blocked: SortedMap<Site, Option<End>>,
    has_timed_out: bool,
    has_veto: bool,
    decision: Option<Decision>,
}

/// The moment at which a site carries out a decision. With a bug, that need not be the coordinator's.
#[derive(Clone, Copy)]
struct End {
    at: Moment,
    decision: Decision,
}

impl Transaction {
    fn doubt(&self, txn: Txn) -> Option<Sentence> {
        let ends: Option<Vec<End>> = self.blocked.values().copied().collect();
        let end = match ends {
            Some(ends) => match ends.into_iter().max_by_key(|end| end.at)? {
                End { at, decision: Decision::Commit } => phrase!("until it commits at {at}"),
                End { at, decision: Decision::Abort } => phrase!("until it aborts at {at}"),
            },
            None => phrase!("until the run ends"),
        };
        let (sites, verb) = (some_of(self.blocked.keys()), by_number(self.blocked.len(), "is", "are"));
        Some(Sentence::event(self.first_prepared?, phrase!("{sites} {verb} blocked, in doubt about {txn}, {end}")))
    }
}

impl Outcomes {
    fn of(&mut self, txn: Txn) -> &mut Transaction {
        self.transactions.entry(txn).or_default()
    }

    fn count(&self, decision: Decision) -> usize {
        self.transactions.values().filter(|transaction| transaction.decision == Some(decision)).count()
    }

    /// Names the sites for which the coordinator has waited in vain.
    fn missing_votes(&self) -> Option<Sentence> {
        let mut missing: SortedMap<Site, u64> = SortedMap::new();
        for site in self.transactions.values().filter(|one| one.has_timed_out).flat_map(|one| &one.silent) {
            *missing.entry(*site).or_default() += 1;
        }

        let sites = some_of(missing.iter().map(|(site, count)| format!("{count} from {site}")));
        let text = format!("missing votes: {sites}; a client repeats its transaction until `workload.deadline`");
        (!missing.is_empty()).then(|| Sentence::summary(text))
    }
}

impl Narrator<AtomicCommit> for Outcomes {
    fn observe(&mut self, now: Moment, seen: &Observed<AtomicCommit>) {
        let Observed::Fact(_, fact) = *seen else { return };
        match *fact {
            CommitFact::Configured { sites, .. } => self.sites = sites,
            // Each replica of a coordinator emits this fact.
            CommitFact::Began { txn, ref op, .. } if self.sites > 0 && !self.transactions.contains_key(&txn) => {
                self.of(txn).silent = op.sites(self.sites).into_iter().collect();
            }
            CommitFact::Prepared { site, txn, .. } => {
                self.of(txn).silent.remove(&site);
                self.of(txn).first_prepared.get_or_insert(now);
            }
            CommitFact::VotedNo { site, txn, .. } => {
                self.of(txn).silent.remove(&site);
                self.of(txn).has_veto = true;
            }
            CommitFact::TimedOut { txn } => self.of(txn).has_timed_out = true,
            CommitFact::InDoubt { site, txn } => _ = self.of(txn).blocked.entry(site).or_default(),
            CommitFact::Decided { txn, decision } => _ = self.of(txn).decision.get_or_insert(decision),
            CommitFact::Finished { site, txn, decision } => {
                self.of(txn).decision.get_or_insert(decision);
                if let Some(end) = self.of(txn).blocked.get_mut(&site) {
                    end.get_or_insert(End { at: now, decision });
                }
            }
            _ => {}
        }
    }

    fn sentences(&mut self) -> Vec<Sentence> {
        let doubts = self.transactions.iter().filter_map(|(txn, transaction)| transaction.doubt(*txn));
        let [commits, aborts] =
            [Decision::Commit, Decision::Abort].map(|decision| grouped(self.count(decision) as u64));
        let vetoed = self.transactions.values().filter(|one| one.has_veto && one.decision == Some(Decision::Abort));
        let summary = Sentence::summary(match vetoed.count() {
            0 => format!("transactions: {commits} committed, {aborts} aborted"),
            vetoed => format!("transactions: {commits} committed, {aborts} aborted ({vetoed} after a site voted no)"),
        });
        doubts.chain([summary]).chain(self.missing_votes()).collect()
    }
}
