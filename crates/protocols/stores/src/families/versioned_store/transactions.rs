//! The checks of lightweight transactions: Paxos for each key, with a whole state in each proposal.
//!
//! The oracle follows the promises and votes on the replicas' disks. It computes the state and the result of each
//! proposal with the reference model.

use super::checks::Check;
use super::facts::Ballot;
use super::oracle::VersionOracle;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{CheckResults, ensure};
use splitbrain_families::store::sessions::{Action, Reply};
use splitbrain_families::store::{Element, Key, Model};

/// The history of Paxos for one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Ballots {
    pub acceptors: SortedMap<NodeId, Acceptor>,
    rounds: Lookup<Ballot, Round>,
}

/// The disk of a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Acceptor {
    promised: Option<Ballot>,
    accepted: Option<Ballot>,
}

/// Everything that has happened in one ballot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Round {
    /// The replicas that have promised, each with the ballot that it had accepted at that time.
    promises: SortedSet<(NodeId, Option<Ballot>)>,
    /// The state that the proposal must have.
    state: Option<Model>,
    votes: SortedSet<NodeId>,
}

impl Ballots {
    pub fn promise(&mut self, node: NodeId, ballot: Ballot) {
        let acceptor = self.acceptors.entry(node).or_default();
        acceptor.promised = Some(ballot);
        self.rounds.entry(ballot).or_default().promises.insert((node, acceptor.accepted));
    }

    pub fn accept(&mut self, node: NodeId, ballot: Ballot) {
        self.acceptors.insert(node, Acceptor { promised: Some(ballot), accepted: Some(ballot) });
        self.rounds.entry(ballot).or_default().votes.insert(node);
    }

    fn state(&self, ballot: Ballot) -> Option<&Model> {
        self.rounds.get(&ballot)?.state.as_ref()
    }
}

impl Round {
    /// Checks that `base` is the latest accepted proposal among the promises of some majority.
    fn check_base(&self, base: Option<Ballot>, majority: usize) -> Result<(), Evidence> {
        let promisers: SortedSet<NodeId> = self.promises.iter().map(|(node, _)| *node).collect();
        ensure(promisers.len() >= majority, || phrase!("only {promisers:?} had promised"))?;

        let no_later = self.promises.iter().filter(|(_, accepted)| *accepted <= base);
        let quorum: SortedSet<NodeId> = no_later.map(|(node, _)| *node).collect();
        let is_reported = self.promises.iter().any(|(_, accepted)| *accepted == base);
        ensure(is_reported && quorum.len() >= majority, || {
            let base = base.map_or_else(|| "the empty state".to_owned(), |base| base.to_string());
            phrase!("it builds on {base}, which is not the latest vote of any majority of {:?}", self.promises)
        })
    }
}

impl VersionOracle {
    /// Checks that an attempt is not certain to fail. A lower round is safe, but it can starve the coordinator.
    pub(super) fn prepared(&mut self, node: NodeId, ballot: Ballot, results: &mut CheckResults) {
        let known = self.coordinators[node.index()].round;
        results.require(Check::BallotsIncrease as usize, ballot.round > known, || {
            evidence!("old-round", "{node} prepared {ballot}, although it knew of round {known}")
        });
        self.learned_round(node, ballot);
    }

    pub(super) fn learned_round(&mut self, node: NodeId, ballot: Ballot) {
        let coordinator = &mut self.coordinators[node.index()];
        coordinator.round = coordinator.round.max(ballot.round);
    }

    /// Checks that a replica takes part in no ballot below its promise.
    fn check_acceptor(&mut self, node: NodeId, key: Key, ballot: Ballot, verb: &str, results: &mut CheckResults) {
        self.key(key);
        results.require(Check::OnePreferenceList as usize, self.rings.owns(node, node, &self.keys[&key]), || {
            evidence!("not-a-replica", "{node} {verb} {ballot} for {key}, of which it is not a replica")
        });

        let acceptor = self.ballots.entry(key).or_default().acceptors.get(&node);
        if let Some(promised) = acceptor.and_then(|acceptor| acceptor.promised) {
            results.require(Check::PromisesKept as usize, ballot >= promised, || {
                evidence!("broken-promise", "{node} {verb} {ballot} for {key} after it had promised {promised}")
            });
        }
    }

    pub(super) fn promised(&mut self, node: NodeId, key: Key, ballot: Ballot, results: &mut CheckResults) {
        self.check_acceptor(node, key, ballot, "promised", results);
        self.ballots.entry(key).or_default().promise(node, ballot);
    }

    pub(super) fn proposed(
        &mut self,
        node: NodeId,
        key: Key,
        ballot: Ballot,
        base: Option<Ballot>,
        results: &mut CheckResults,
    ) {
        let but = |why| evidence!("wrong-proposal", "{node} proposed {ballot} for {key}, but {why}");
        let asked = self.requests.get_mut(&ballot.request).filter(|asked| asked.key == key);
        let Some((Action::Store(op), asked)) = asked.map(|asked| (asked.op.action, asked)) else {
            return results.check(Check::SafeProposals as usize, Err(but(phrase!("no client has requested it"))));
        };
        asked.ballots.insert(node, ballot);

        let ballots = self.ballots.entry(key).or_default();
        let mut state = base.and_then(|base| ballots.state(base)).cloned().unwrap_or_default();
        state.execute(ballot.request, &op);

        let round = ballots.rounds.entry(ballot).or_default();
        results.check(Check::SafeProposals as usize, round.check_base(base, self.rules.majority()).map_err(but));

        let is_only = round.state.as_ref().is_none_or(|earlier| *earlier == state);
        results.require(Check::SafeProposals as usize, is_only, || but(phrase!("this ballot has another proposal")));
        round.state = Some(state);
    }

    pub(super) fn voted(
        &mut self,
        node: NodeId,
        key: Key,
        ballot: Ballot,
        value: &[Element],
        results: &mut CheckResults,
    ) {
        self.check_acceptor(node, key, ballot, "accepted", results);

        let ballots = self.ballots.entry(key).or_default();
        let expected = ballots.state(ballot).map(|state| state.value(key));
        results.require(Check::SafeProposals as usize, expected == Some(value), || match expected {
            Some(expected) => {
                evidence!("wrong-vote", "{node} accepted {value:?} for {key} in {ballot}, expected {expected:?}")
            }
            None => evidence!("wrong-vote", "{node} accepted {value:?} for {key} in {ballot}, which has no proposal"),
        });
        ballots.accept(node, ballot);
    }

    pub(super) fn transaction_ended(
        &self,
        node: NodeId,
        request: RequestId,
        outcome: &Outcome<Reply>,
        results: &mut CheckResults,
    ) {
        let Some(asked) = self.requests.get(&request).filter(|_| self.rules.steps.is_some()) else { return };
        let ballot = asked.ballots.get(&node);

        let verdict = match (outcome, ballot) {
            (Outcome::Unknown, _) | (Outcome::Refused(_) | Outcome::Redirect(_), None) => return,
            (Outcome::Refused(_) | Outcome::Redirect(_), Some(ballot)) => {
                ensure(asked.op.action.reads_only(), || phrase!("its proposal {ballot} may still be chosen"))
            }
            (Outcome::Done(_), None) => Err(phrase!("it has proposed nothing")),
            (Outcome::Done(reply), Some(ballot)) => self.check_chosen(asked.key, *ballot, reply),
        };
        let but = |why| evidence!("wrong-reply", "{node} answered {request} ({}), but {why}", asked.op.action);
        results.check(Check::AnswerIsChosen as usize, verdict.map_err(but));
    }

    /// Checks that a majority has accepted a proposal in its own ballot, and that the reply is its result.
    fn check_chosen(&self, key: Key, ballot: Ballot, reply: &Reply) -> Result<(), Evidence> {
        let round = &self.ballots[&key].rounds[&ballot];
        ensure(round.votes.len() >= self.rules.majority(), || phrase!("only {:?} had accepted {ballot}", round.votes))?;

        let Some(expected) = round.state.as_ref().and_then(|state| state.answer(ballot.request)) else {
            return Err(phrase!("{ballot} has not executed it"));
        };
        let is_same = matches!(reply, Reply::One(result, _) if result == expected);
        ensure(is_same, || phrase!("with {reply}, and the result of {ballot} is {expected}"))
    }
}
