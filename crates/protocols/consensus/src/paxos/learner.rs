//! The learner (section 2.3), and the answers to clients.

use crate::paxos::{Change, Message, Paxos, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId, Outcome, RequestId};
use splitbrain_families::consensus::{ConsensusFact, Decided, Decree, Op, Value, Vote};

/// The maximum number of decisions in the answer to one `CatchUp`.
const BATCH: usize = 64;

impl Paxos {
    /// Answers at once if the value is known. Otherwise a proposer starts a ballot, and other nodes redirect the client
    /// to one.
    pub(super) fn on_client_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        cx.fact(ConsensusFact::Asked { request, op });
        self.toss_again_if_leaderless(cx);

        // A chosen value never changes, so this answer cannot be stale.
        let decree = op.decree();
        if let Some(value) = cx.stable().learnt(decree) {
            return cx.reply(request, Outcome::Done(Decided { decree, value }));
        }

        if !cx.config().roles.is_proposer(cx.id()) {
            let proposers = cx.config().roles.proposer_count(cx.nodes());
            let proposer = NodeId::new(cx.choose(u64::from(proposers)) as u32);
            return cx.reply(request, Outcome::Redirect(proposer));
        }
        if !self.leads {
            return cx.reply(request, Outcome::Refused("not a leader: its coin shows tails"));
        }

        // The client gets its answer in `learn`, whichever value is chosen.
        self.requests.entry(decree).or_default().insert(request);
        let value = match op {
            Op::Propose(_, value) => Some(value),
            Op::Learn(_) => None,
        };
        planted!(cx, Bug::LeaderDecidesAlone if value.is_some() => return self.learn(decree, value.unwrap(), cx));
        self.propose(decree, value, cx);
    }

    /// "To learn that a value has been chosen, a learner must find out that a proposal has been accepted by a majority
    /// of acceptors." (2.3)
    pub(super) fn on_accepted(&mut self, from: NodeId, decree: Decree, vote: Vote, cx: &mut Context<Self>) {
        if cx.stable().learnt(decree).is_some() {
            return;
        }

        // Messages can overtake each other, so the learner keeps the highest vote of each acceptor.
        let votes = self.votes.entry(decree).or_default();
        let last = votes.entry(from).or_insert(vote);
        *last = (*last).max(vote);

        // Votes in different ballots do not add up, even for the same value: a ballot between them may have another
        // one.
        let is_quorum = |count: usize| cx.config().is_quorum(count as u32, cx.config().phase2_quorum, cx.nodes());
        let is_chosen = is_quorum(votes.values().filter(|other| other.ballot == vote.ballot).count());
        planted!(cx, Bug::BallotsMixed => let is_chosen = is_chosen || is_quorum(votes.len()));
        planted!(cx, Bug::LearnersVote => let is_chosen = true);
        if is_chosen {
            self.learn(decree, vote.value, cx);
        }
    }

    /// Writes the chosen value to disk and answers all clients that wait for it.
    pub(super) fn learn(&mut self, decree: Decree, value: Value, cx: &mut Context<Self>) {
        if cx.stable().learnt(decree).is_some() {
            return;
        }

        cx.write(Change::Learn { decree, value });
        self.advance_first_unknown(cx);

        // Nothing about this decree can change any more.
        self.votes.remove(&decree);
        if self.proposals.remove(&decree).is_some() {
            cx.cancel_timer(Timer::Retry(decree));
        }

        for request in self.requests.remove(&decree).unwrap_or_default() {
            cx.reply(request, Outcome::Done(Decided { decree, value }));
        }
    }

    fn advance_first_unknown(&mut self, cx: &Context<Self>) {
        while cx.stable().learnt(self.first_unknown).is_some() {
            self.first_unknown = self.first_unknown.next();
        }
    }

    /// "Because of message loss, a value could be chosen with no learner ever finding out." (2.3) So learners regularly
    /// ask each other.
    pub(super) fn set_catch_up_timer(&mut self, cx: &mut Context<Self>) {
        self.advance_first_unknown(cx);
        if cx.config().roles.is_learner(cx.id())
            && let Some(interval) = cx.config().catch_up
        {
            cx.set_timer(Timer::CatchUp, interval);
        }
    }

    pub(super) fn ask_another_learner(&mut self, cx: &mut Context<Self>) {
        let (me, roles, nodes) = (cx.id(), cx.config().roles, cx.nodes());
        let others = || roles.learners(nodes).filter(|learner| *learner != me);

        let count = others().count() as u64;
        if count > 0 {
            let learner = others().nth(cx.choose(count) as usize).expect("an index below their number");
            let first = self.first_unknown;
            let beyond = cx.stable().learnt_from(first).map(|(decree, _)| decree).collect();
            cx.send(learner, Message::CatchUp { first, beyond });
        }
        self.set_catch_up_timer(cx);
    }

    pub(super) fn on_catch_up(&self, from: NodeId, first: Decree, beyond: &[Decree], cx: &mut Context<Self>) {
        assert!(beyond.is_sorted(), "{from} lists its decrees in ascending order");

        let missed = cx.stable().learnt_from(first).filter(|(decree, _)| beyond.binary_search(decree).is_err());
        let missed: Vec<(Decree, Value)> = missed.take(BATCH).collect();
        for (decree, value) in missed {
            cx.send(from, Message::Decided { decree, value });
        }
    }
}
