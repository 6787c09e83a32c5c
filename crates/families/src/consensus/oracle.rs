//! The oracle of the family: it passes each fact to the checks that need it.

use crate::consensus::decree::Progress;
use crate::consensus::facts::place;
use crate::consensus::{Consensus, ConsensusFact, Decided, Decree, Op, Vote};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle};
/// The roles of the nodes and the sizes of the quorums.
///
/// They come from the scenario if it states them, and otherwise from the nodes at their start. Until then, every node
/// has every role, and quorums are majorities.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Rules {
    /// The number of promises that a ballot needs.
    pub phase1: u32,
    /// The number of votes that choose a value.
    pub phase2: u32,
    /// Whether each node promises and votes.
    pub(super) acceptors: Vec<bool>,
    /// Whether each node learns.
    pub(super) learners: Vec<bool>,
}

impl Rules {
    /// Returns rules in which any majority of the given acceptors is a quorum, and no node is a learner.
    pub fn majorities(nodes: u32, acceptors: &SortedSet<NodeId>) -> Self {
        let (quorum, learners) = (acceptors.len() as u32 / 2 + 1, vec![false; nodes as usize]);
        let acceptors = NodeId::all(nodes).map(|node| acceptors.contains(&node)).collect();
        Rules { phase1: quorum, phase2: quorum, acceptors, learners }
    }

    /// Returns whether the node at this index promises and votes.
    pub fn is_acceptor(&self, place: usize) -> bool {
        self.acceptors[place]
    }
}

/// The memory of all checks of the family.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ConsensusOracle {
    rules: Rules,
    /// Whether the rules come from the scenario. If so, the oracle ignores what nodes claim.
    configured: bool,
    decrees: SortedMap<Decree, Progress>,
    /// The operation of each request, to check the replies.
    asked: Lookup<RequestId, Op>,
}

impl Oracle<Consensus> for ConsensusOracle {
    fn new(nodes: u32) -> Self {
        let (majority, everyone) = (nodes / 2 + 1, vec![true; nodes as usize]);
        let rules = Rules { phase1: majority, phase2: majority, acceptors: everyone.clone(), learners: everyone };
        ConsensusOracle { rules, configured: false, decrees: SortedMap::new(), asked: Lookup::new() }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        if let Some(rules) = Rules::configured(config, self.rules.acceptors.len() as u32) {
            (self.rules, self.configured) = (rules, true);
        }
    }

    fn observe(&mut self, seen: &Observed<Consensus>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, *fact, results),
            Observed::Answered(node, request, Outcome::Done(decided)) => {
                results.check(place::INTEGRITY, self.answered(node, request, *decided));
            }
            Observed::Answered(_, _, Outcome::Refused(_) | Outcome::Unknown | Outcome::Redirect(_)) => {}
            Observed::Asked(request, op) => self.asked(request, *op),
            Observed::Crashed(_) | Observed::Restarted(_) => {}
            // Other nodes already rely on the promises and votes, so a node that forgets them and breaks them is
            // reported. But it may learn the decrees again.
            Observed::Lost(node) => self.decrees.values_mut().for_each(|progress| progress.lost(node)),
            Observed::Holds(node, ConsensusFact::Learned { decree, value }) => self.of(*decree).holds(node, *value),
            Observed::Holds(
                _,
                ConsensusFact::Configured { .. }
                | ConsensusFact::Asked { .. }
                | ConsensusFact::Began { .. }
                | ConsensusFact::Promised { .. }
                | ConsensusFact::Issued { .. }
                | ConsensusFact::Accepted { .. },
            ) => {}
        }
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        let op @ Op::Propose(decree, value) = *self.asked.get(&request)? else { return None };
        // In a script, another client may propose the same value.
        let is_unique = || self.asked.sorted_where(|_, other| *other == op).len() == 1;
        (self.decrees.get(&decree)?.has_chosen(value) && is_unique()).then_some(place::VALIDITY)
    }

    /// Checks that if one survivor has learned a decree, all surviving learners have.
    ///
    /// A decree that only other nodes have learned does not count. It may have to be proposed again before anyone
    /// learns it, and no client asks for it.
    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        let within = || NodeId::all(survivors.len() as u32).filter(|node| survivors[node.index()]);
        for (decree, progress) in &self.decrees {
            let Some(knows) = within().find(|node| progress.known_to(*node).is_some()) else { continue };
            let lags = |node: &NodeId| self.rules.learners[node.index()] && progress.known_to(*node).is_none();
            if let Some(node) = within().find(lags) {
                return Err(phrase!("{node} has not learned {decree}, but {knows} has"));
            }
        }
        Ok(())
    }

    /// Counts the surviving learners that lack a decree which another survivor has learned.
    fn backlog(&self, survivors: &[bool]) -> Backlog {
        let within = || NodeId::all(survivors.len() as u32).filter(|node| survivors[node.index()]);
        let missing = |progress: &Progress| {
            let lacks = |node: &NodeId| self.rules.learners[node.index()] && progress.known_to(*node).is_none();
            let is_known = within().any(|node| progress.known_to(node).is_some());
            if is_known { within().filter(lacks).count() as u64 } else { 0 }
        };
        Backlog { missing: self.decrees.values().map(missing).sum(), unseen: 0 }
    }
}

impl ConsensusOracle {
    /// Returns whether these nodes can choose and learn values, whichever of them a client asks.
    pub(super) fn suffice(&self, nodes: &[bool]) -> bool {
        let well = nodes.iter().filter(|node| **node).count();
        let alike = (0..nodes.len()).all(|place| self.rules.is_acceptor(place) && self.rules.learners[place]);
        let enough = well as u32 >= self.rules.phase1.max(self.rules.phase2);
        well == nodes.len() || alike && enough
    }

    fn of(&mut self, decree: Decree) -> &mut Progress {
        let nodes = self.rules.acceptors.len();
        self.decrees.entry(decree).or_insert_with(|| Progress::new(nodes))
    }

    fn asked(&mut self, request: RequestId, op: Op) {
        self.asked.insert(request, op);
        if let Op::Propose(decree, value) = op {
            self.of(decree).proposed(value);
        }
    }

    fn fact(&mut self, node: NodeId, fact: ConsensusFact, results: &mut CheckResults) {
        match fact {
            ConsensusFact::Configured { .. } if self.configured => {}
            ConsensusFact::Configured { acceptor, learner, phase1, phase2 } => {
                (self.rules.phase1, self.rules.phase2) = (phase1, phase2);
                (self.rules.acceptors[node.index()], self.rules.learners[node.index()]) = (acceptor, learner);
            }
            // A node must not make a value valid by claiming that a client has proposed it.
            ConsensusFact::Asked { request, .. } if self.configured || self.asked.contains_key(&request) => {}
            ConsensusFact::Asked { request, op } => self.asked(request, op),
            // There is nothing to check yet. Phase 2 shows whether two proposers use the same ballot.
            ConsensusFact::Began { .. } => {}
            ConsensusFact::Promised { decree, ballot } => {
                results.check(place::PROMISE_MONOTONE, self.of(decree).promised(node, ballot));
            }
            ConsensusFact::Issued { decree, ballot, value } => {
                let progress = self.of(decree);
                results.check(place::VALIDITY, progress.valid(node, value));
                results.check(place::ONE_VALUE_PER_BALLOT, progress.one_value(node, Vote { ballot, value }));
            }
            ConsensusFact::Accepted { decree, ballot, value } => {
                self.accepted(node, decree, Vote { ballot, value }, results);
            }
            ConsensusFact::Learned { decree, value } => {
                let rules = self.rules.clone();
                let progress = self.of(decree);
                results.check(place::VALIDITY, progress.valid(node, value));
                results.check(place::LEARNED_IS_CHOSEN, progress.is_chosen(node, value, &rules));
                results.check(place::INTEGRITY, progress.learnt(node, value));
                results.check(place::AGREEMENT, progress.agrees(node, value));
            }
        }
    }

    fn accepted(&mut self, node: NodeId, decree: Decree, vote: Vote, results: &mut CheckResults) {
        self.of(decree);
        let ConsensusOracle { rules, decrees, .. } = self;
        let progress = decrees.get_mut(&decree).expect("made just now");
        results.check(place::PROMISE_MONOTONE, progress.keeps_promise(node, vote));
        if let Some(before) = progress.voted_before(node, vote) {
            // This is a repetition, or a second vote in the same ballot. The other checks ignore it.
            results.check(place::ONE_VOTE_PER_BALLOT, before);
            return;
        }
        results.met(place::ONE_VOTE_PER_BALLOT, 1);
        results.check(place::ONE_VALUE_PER_BALLOT, progress.one_value(node, vote));
        if progress.is_first(vote.ballot) {
            results.check(place::VOTES_SAFE, progress.safe_at(node, vote, rules));
        }
        results.check(place::AGREEMENT, progress.voted(node, vote, rules));
    }

    /// Checks that a reply contains the value that the node has learned, for the decree of the request.
    fn answered(&self, node: NodeId, request: RequestId, answer: Decided) -> Result<(), Evidence> {
        let Decided { decree, value } = answer;
        match self.asked.get(&request).map(|op| op.decree()) {
            Some(asked) if asked != decree => {
                return Err(evidence!(
                    "wrong-reply",
                    "{node} answered {request} with `{answer}`, but the request was about {asked}"
                ));
            }
            None => {
                return Err(evidence!(
                    "wrong-reply",
                    "{node} answered {request} with `{answer}`, but no node has received that request"
                ));
            }
            Some(_) => {}
        }
        match self.decrees.get(&decree).and_then(|progress| progress.known_to(node)) {
            Some(learnt) if learnt == value => Ok(()),
            Some(learnt) => {
                Err(evidence!("wrong-reply", "{node} answered {request} with `{answer}`, but it has learned {learnt}"))
            }
            None => Err(evidence!(
                "wrong-reply",
                "{node} answered {request} with `{answer}`, but it has not learned {decree}"
            )),
        }
    }
}
