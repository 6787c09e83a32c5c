//! Votes of sites that are stored by acceptors instead of a single coordinator.
//!
//! Each vote of a site on a transaction is an instance of consensus (Gray & Lamport 2006, section 4). The value is
//! either prepared or aborted. The rules for safe votes and for chosen values are those of the consensus family.

use crate::atomic_commit::invariants::{Findings, place};
use crate::atomic_commit::{Decision, Site, Txn};
use crate::consensus::{Ballot, Progress, Rules, Value, Vote};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence};

/// The promises and votes of all acceptors.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Votes {
    nodes: u32,
    /// The acceptors, which are also the coordinators.
    acceptors: SortedSet<NodeId>,
    /// The promise of each acceptor for a transaction. It covers the votes of all sites.
    promised: SortedMap<(Txn, NodeId), Ballot>,
    instances: SortedMap<(Txn, Site), Progress>,
}

/// Converts a vote into a value of the consensus family.
fn value(vote: Decision) -> Value {
    Value(u64::from(vote == Decision::Commit))
}

/// Adds the site and the transaction to the evidence.
fn of(site: Site, txn: Txn, why: &Evidence) -> Evidence {
    evidence!("wrong-vote", "{site}'s vote on {txn} (1: prepared, 0: aborted): {why}")
}

impl Votes {
    pub fn new(nodes: u32) -> Self {
        Votes { nodes, acceptors: SortedSet::new(), promised: SortedMap::new(), instances: SortedMap::new() }
    }

    /// Adds a node to the acceptors.
    pub fn configured(&mut self, node: NodeId) {
        self.acceptors.insert(node);
    }

    fn instance(&mut self, site: Site, txn: Txn) -> &mut Progress {
        let Votes { nodes, promised, instances, .. } = self;
        instances.entry((txn, site)).or_insert_with(|| {
            let mut instance = Progress::new(*nodes as usize);
            let before = promised.range((txn, NodeId::new(0))..).take_while(|((other, _), _)| *other == txn);
            for ((_, node), ballot) in before {
                // The first promise of an acceptor cannot break an earlier one.
                let _ = instance.promised(*node, *ballot);
            }
            instance
        })
    }

    /// Checks a promise to ignore lower ballots for a transaction. The promise covers the votes of all sites.
    pub fn promised(&mut self, node: NodeId, txn: Txn, ballot: Ballot, results: &mut Findings) {
        for ((_, site), instance) in self.instances.range_mut((txn, Site(0))..=(txn, Site(u32::MAX))) {
            results.check(place::BALLOT_FENCE, instance.promised(node, ballot).map_err(|why| of(*site, txn, &why)));
        }
        let before = self.promised.entry((txn, node)).or_default();
        let grows = if *before < ballot {
            Ok(())
        } else {
            Err(evidence!("broken-promise", "{node} promised {ballot} for {txn}, but it had promised {before}"))
        };
        results.check(place::BALLOT_FENCE, grows);
        *before = (*before).max(ballot);
    }

    /// Checks a vote that an acceptor has accepted. `prepared` says whether the site has durably prepared.
    pub fn accepted(
        &mut self,
        node: NodeId,
        (txn, site): (Txn, Site),
        (ballot, decision): (Ballot, Decision),
        prepared: bool,
        results: &mut Findings,
    ) {
        if decision == Decision::Commit {
            let durable = if prepared {
                Ok(())
            } else {
                Err(evidence!("false-vote", "{node} accepted that {site} has prepared {txn}, but it has not"))
            };
            results.check(place::VOTE_DURABLE, durable);
        }
        let rules = Rules::majorities(self.nodes, &self.acceptors);
        let vote = Vote { ballot, value: value(decision) };
        let instance = self.instance(site, txn);
        let explained = |result: Result<(), Evidence>| result.map_err(|why| of(site, txn, &why));
        results.check(place::BALLOT_FENCE, explained(instance.keeps_promise(node, vote)));
        if let Some(before) = instance.voted_before(node, vote) {
            results.check(place::VOTES_SAFE, explained(before));
            return;
        }
        results.check(place::VOTES_SAFE, explained(instance.one_value(node, vote)));
        if instance.is_first(ballot) {
            results.check(place::VOTES_SAFE, explained(instance.safe_at(node, vote, &rules)));
        }
        results.check(place::VOTES_SAFE, explained(instance.voted(node, vote, &rules)));
    }

    /// Checks a decision to commit: for each site, the value "prepared" must be chosen. A single coordinator without
    /// acceptors has nothing to choose, so there is nothing to check.
    pub fn chosen(&mut self, node: NodeId, txn: Txn, sites: impl FnOnce() -> Vec<Site>, results: &mut Findings) {
        if self.acceptors.len() < 2 && self.instances.is_empty() {
            return;
        }
        let rules = Rules::majorities(self.nodes, &self.acceptors);
        for site in &sites() {
            let chosen = self.instance(*site, txn).is_chosen(node, value(Decision::Commit), &rules);
            results.check(place::DECISION_CHOSEN, chosen.map_err(|why| of(*site, txn, &why)));
        }
    }

    /// Checks an abort. A leader may propose "aborted" for a silent site, but must wait until a majority accepts it.
    /// Until then, a later leader can find the site's own vote and commit.
    pub fn abort_chosen(&self, node: NodeId, txn: Txn, results: &mut Findings) {
        let rules = Rules::majorities(self.nodes, &self.acceptors);
        let aborted = value(Decision::Abort);
        let mut unchosen = None;
        for ((_, site), instance) in self.instances.range((txn, Site(0))..=(txn, Site(u32::MAX))) {
            // Only the site itself proposes in ballot 0, so nothing else can be chosen after its vote to abort.
            if instance.first_vote().is_some_and(|vote| vote.ballot.round == 0 && vote.value == aborted) {
                return;
            }
            match instance.is_chosen(node, aborted, &rules) {
                Ok(()) => return results.check(place::DECISION_CHOSEN, Ok(())),
                Err(why) if instance.has_vote_for(aborted) => unchosen = Some(of(*site, txn, &why)),
                Err(_) => {}
            }
        }
        if let Some(evidence) = unchosen {
            results.check(place::DECISION_CHOSEN, Err(evidence));
        }
    }
}
