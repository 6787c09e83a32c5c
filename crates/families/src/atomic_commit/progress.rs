//! The state of a single transaction, and the steps that it allows next.

use crate::atomic_commit::invariants::{Findings, place};
use crate::atomic_commit::{Decision, Op, Site, Step, Txn, Value};
use splitbrain_core::node::{RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use std::sync::Arc;

/// The state of a transaction at one site.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Share {
    /// The steps that the site has durably prepared, and the results of their reads.
    pub prepared: Option<(Arc<[Step]>, Vec<Value>)>,
    /// Whether the site durably knows that all others have prepared.
    pub precommitted: bool,
    /// Whether the site has crashed since it prepared. It then counts as failed, and must ask others before it decides.
    pub failed: bool,
    /// The decision that the site has executed.
    pub finished: Option<Decision>,
}

/// The state of a transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Progress {
    /// The request that the transaction serves, and its steps. `None` if it has not begun.
    pub begun: Option<(RequestId, Op)>,
    /// The number of crashes in the run before the transaction began.
    pub crashes_before: u64,
    /// The state at each site.
    pub shares: SortedMap<Site, Share>,
    /// The decision of the coordinator.
    pub decided: Option<Decision>,
    /// Whether a site has voted against a commit, or a node has given up waiting.
    pub excused: bool,
    /// Whether a commit has been found valid. That stays true, because no prepared part is ever replaced.
    pub is_ready: bool,
}

impl Progress {
    /// Returns the sites that the transaction touches. The cluster has `sites` sites.
    pub fn sites(&self, sites: u32) -> Vec<Site> {
        self.begun.as_ref().map_or_else(Vec::new, |(_, op)| op.sites(sites).into_iter().collect())
    }

    /// Returns the request that the transaction serves, if it has begun.
    pub fn request(&self) -> Option<RequestId> {
        self.begun.as_ref().map(|(request, _)| *request)
    }

    /// Returns the lowest of those sites that `wanted` accepts.
    pub fn first_site(&self, sites: u32, wanted: impl Fn(&Site) -> bool) -> Option<Site> {
        let (_, op) = self.begun.as_ref()?;
        op.steps.iter().map(|step| step.key().site(sites)).filter(wanted).min()
    }

    /// Checks that a decision agrees with all earlier ones. `site` is the site that decides now, or `None` for the
    /// coordinator.
    pub fn agrees(&self, txn: Txn, site: Option<Site>, decision: Decision) -> Result<(), Evidence> {
        let who = || site.map_or_else(|| "the coordinator".to_owned(), |site| site.to_string());
        if let Some(before) = self.decided.filter(|before| site.is_some() && *before != decision) {
            let who = who();
            return Err(evidence!(
                "decisions-differ",
                "{who} decided to {decision} {txn}, but the coordinator had decided to {before} it"
            ));
        }
        let differs = |(other, share): &(&Site, &Share)| {
            Some(**other) != site && share.finished.is_some_and(|before| before != decision)
        };
        match self.shares.iter().find(differs) {
            Some((other, share)) => {
                let (who, before) = (who(), share.finished.expect("a decision that differs"));
                Err(evidence!(
                    "decisions-differ",
                    "{who} decided to {decision} {txn}, but {other} has executed the decision to {before} it"
                ))
            }
            None => Ok(()),
        }
    }

    /// Checks that every site has prepared its part, so the transaction may commit.
    fn may_commit(&mut self, txn: Txn, sites: u32) -> Result<(), Evidence> {
        let Some((_, op)) = &self.begun else {
            return Err(evidence!("unjustified-commit", "{txn} commits, but no coordinator has started it"));
        };
        if self.is_ready {
            return Ok(());
        }

        let prepared = |site: &Site| self.shares.get(site).and_then(|share| share.prepared.as_ref());
        let part = |site: Site| op.steps.iter().filter(move |step| step.key().site(sites) == site);
        let is_ready = |site: &Site| prepared(site).is_some_and(|(steps, _)| steps.iter().eq(part(*site)));
        let Some(site) = self.first_site(sites, |site| !is_ready(site)) else {
            self.is_ready = true;
            return Ok(());
        };
        Err(match prepared(&site) {
            None => evidence!("unjustified-commit", "{txn} commits, but {site} has not prepared its part"),
            Some((steps, _)) => {
                evidence!("unjustified-commit", "{txn} commits, but {site} has prepared {steps:?} instead of its part")
            }
        })
    }

    /// Checks that there is a reason to abort. `crashes` is the number of crashes in the run so far.
    fn may_abort(&self, txn: Txn, crashes: u64) -> Result<(), Evidence> {
        let failure = self.begun.is_some() && crashes > self.crashes_before;
        if self.excused || failure {
            Ok(())
        } else {
            Err(evidence!(
                "unjustified-abort",
                "{txn} aborts without a cause: no node has voted no, crashed or reported a timeout"
            ))
        }
    }

    /// Checks that every site that is up knows that all have prepared. Returns `None` in protocols without a third
    /// phase.
    fn all_know(&self, txn: Txn, sites: u32) -> Option<Result<(), Evidence>> {
        self.shares.values().any(|share| share.precommitted).then(|| {
            let uncertain = |site: &Site| {
                let share = self.shares.get(site);
                share.is_some_and(|share| !share.failed && !share.precommitted && share.finished.is_none())
            };
            match self.first_site(sites, uncertain) {
                Some(site) => Err(evidence!(
                    "early-commit",
                    "{txn} commits, but {site} is up and does not know yet that all sites have prepared"
                )),
                None => Ok(()),
            }
        })
    }

    /// Checks whether this decision is allowed at all. This comes before the check for agreement, because a decision
    /// without the necessary votes is wrong whatever the others decide.
    pub fn allows(&mut self, txn: Txn, decision: Decision, sites: u32, crashes: u64, results: &mut Findings) {
        match decision {
            Decision::Abort => results.check(place::ABORT_NON_TRIVIALITY, self.may_abort(txn, crashes)),
            Decision::Commit => {
                results.check(place::COMMIT_VALIDITY, self.may_commit(txn, sites));
                if let Some(all_know) = self.all_know(txn, sites) {
                    results.check(place::NO_COMMIT_WHILE_UNCERTAIN, all_know);
                }
            }
        }
    }

    fn is_committed(&self) -> bool {
        self.decided == Some(Decision::Commit)
            || self.shares.values().any(|share| share.finished == Some(Decision::Commit))
    }

    /// Returns whether the transaction has committed, and some site has not finished it.
    pub fn is_unfinished(&self, sites: u32) -> bool {
        let lags = |site: &Site| self.shares.get(site).is_none_or(|share| share.finished.is_none());
        self.is_committed() && self.first_site(sites, lags).is_some()
    }

    /// Checks that every site has executed the commit, so the coordinator may forget the transaction.
    pub fn may_forget(&self, txn: Txn, sites: u32) -> Result<(), Evidence> {
        let unfinished =
            |site: &Site| self.shares.get(site).is_none_or(|share| share.finished != Some(Decision::Commit));
        match self.first_site(sites, unfinished) {
            Some(site) if self.is_committed() => Err(evidence!(
                "forgotten-early",
                "the coordinator forgets {txn}, but {site} has not executed the commit"
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// Returns the results of the transaction's reads, in the order of its steps.
    pub fn reads(&self, sites: u32) -> Vec<Value> {
        let Some((_, op)) = &self.begun else { return Vec::new() };
        if !op.steps.iter().any(|step| step.only_reads()) {
            return Vec::new();
        }
        let mut left: SortedMap<Site, std::slice::Iter<Value>> = SortedMap::new();
        for (site, share) in &self.shares {
            left.extend(share.prepared.as_ref().map(|(_, reads)| (*site, reads.iter())));
        }
        let reading = op.steps.iter().filter(|step| step.only_reads());
        reading.filter_map(|step| left.get_mut(&step.key().site(sites))?.next().cloned()).collect()
    }
}
