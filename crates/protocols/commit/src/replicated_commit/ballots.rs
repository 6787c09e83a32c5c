//! The leader: it counts accepted votes, and starts a higher ballot if the current one does not finish.

use crate::replicated_commit::{Bug, Lead, Message, Phase, ReplicatedCommit, Timer, Vote, Why};
use splitbrain_core::node::{Context, NodeId, RequestId, SortedMap, Span};
use splitbrain_families::atomic_commit::{CommitFact, Op, Site, Txn};
use splitbrain_families::consensus::Ballot;
use splitbrain_parts::quorum::{Tally, majority};
/// How many times the timeout of a ballot can double.
pub(super) const DOUBLINGS: u32 = 2;

/// Returns the outcome of the accepted votes if `quorum` acceptors are enough to choose one: commit, or abort with the
/// reason. Returns `None` if the votes are not sufficient yet.
fn outcome(
    accepted: &SortedMap<Site, (Vote, Tally)>,
    sites: &[Site],
    ballot: Ballot,
    quorum: u32,
) -> Option<Result<(), Why>> {
    let chosen = |(vote, heard): &(Vote, Tally)| match vote {
        Vote::Prepared { .. } => heard.count() >= quorum,
        Vote::Aborted { .. } => ballot.round == 0 || heard.count() >= quorum,
    };
    let aborted = accepted.values().filter(|heard| chosen(heard)).find_map(|(vote, _)| match vote {
        Vote::Aborted { why } => Some(Err(*why)),
        Vote::Prepared { .. } => None,
    });
    let prepared = |site: &Site| accepted.get(site).is_some_and(chosen);
    aborted.or_else(|| sites.iter().all(prepared).then_some(Ok(())))
}

impl ReplicatedCommit {
    /// Phase 2b arrives at the leader. The transaction commits if, for every site, a majority has accepted the vote
    /// *prepared* in this ballot. It aborts if one vote to abort is chosen. In ballot 0, a site's vote to abort counts
    /// at once, because nothing else can be chosen there.
    pub(super) fn on_phase2b(
        &mut self,
        from: NodeId,
        txn: Txn,
        ballot: Ballot,
        votes: Vec<(Site, Vote)>,
        cx: &mut Context<Self>,
    ) {
        let Some(lead) = self.leads.get_mut(&txn).filter(|lead| lead.ballot == ballot) else { return };
        let Phase::Votes { accepted } = &mut lead.phase else { return };
        for (site, vote) in votes {
            accepted.entry(site).or_insert_with(|| (vote, Tally::default())).1.add(from);
        }
        let (sites, bugs) = (&lead.sites, &cx.config().bugs);
        let hasty = || outcome(accepted, sites, ballot, 1).filter(|_| bugs.makes(Bug::OneAcceptorCommits));
        match outcome(accepted, sites, ballot, majority(cx.config().acceptors)).or_else(hasty) {
            Some(Err(why)) => self.abort(txn, why, cx),
            Some(Ok(())) => {
                let reads = accepted.iter().filter_map(|(site, (vote, _))| match vote {
                    Vote::Prepared { reads } => Some((*site, reads.clone())),
                    Vote::Aborted { .. } => None,
                });
                let reads = reads.collect();
                self.commit(txn, reads, cx);
            }
            None => {}
        }
    }

    /// Starts the next ballot, because the current one took too long.
    pub(super) fn on_ballot_timeout(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Some(lead) = self.leads.remove(&txn) else { return };
        if lead.ballot.round == 0 {
            cx.fact(CommitFact::TimedOut { txn });
        }
        self.begin_ballot(txn, lead, cx);
    }

    /// Makes this node the leader of a transaction, because a site or a client waits in vain for the current leader.
    /// `asked` is the client's request, if this node must answer one.
    pub(super) fn take_over(
        &mut self,
        txn: Txn,
        sites: Vec<Site>,
        asked: Option<(RequestId, Op)>,
        cx: &mut Context<Self>,
    ) {
        if cx.config().leader_of(txn, 0) != cx.id() && cx.config().bugs.makes(Bug::LeavesOrphans) {
            return;
        }
        match self.leads.get_mut(&txn) {
            // This node already leads the transaction.
            Some(lead) => lead.asked = lead.asked.take().or(asked),
            None => {
                cx.fact(CommitFact::TimedOut { txn });
                let (ballot, phase) = (Ballot::default(), Phase::Votes { accepted: SortedMap::new() });
                self.begin_ballot(txn, Lead { sites, asked, ballot, heard: ballot, begun: 0, phase }, cx);
            }
        }
    }

    /// Phase 1a, for all instances of the transaction at once. The node's own acceptor promises first, so the node uses
    /// no ballot twice, even after a crash.
    fn begin_ballot(&mut self, txn: Txn, mut lead: Lead, cx: &mut Context<Self>) {
        let round = lead.heard.round.max(cx.stable().promised(txn).round) + 1;
        let ballot = Ballot { round, node: cx.id() };
        let Span { min, max } = cx.config().ballot_timeout;
        let times = 1 << lead.begun.min(DOUBLINGS);
        cx.set_timer(Timer::Ballot(txn), Span::new(min * times, max * times));
        (lead.ballot, lead.heard, lead.begun) = (ballot, ballot, lead.begun + 1);
        lead.phase = Phase::Promises { promised: Tally::default(), reported: SortedMap::new() };
        self.leads.insert(txn, lead);
        self.promise(txn, ballot, cx);
        self.tell_acceptors(Message::Phase1a { txn, ballot }, cx);
    }

    /// Phase 1b arrives. After promises from a majority, the leader proposes for each site the vote that was accepted
    /// in the highest ballot. If no vote was accepted, the site's vote cannot have been chosen, and the leader proposes
    /// *aborted* (section 4).
    pub(super) fn on_phase1b(
        &mut self,
        from: NodeId,
        txn: Txn,
        ballot: Ballot,
        accepted: Vec<(Site, Ballot, Vote)>,
        cx: &mut Context<Self>,
    ) {
        let Some(lead) = self.leads.get_mut(&txn).filter(|lead| lead.ballot == ballot) else { return };
        let Phase::Promises { promised, reported } = &mut lead.phase else { return };
        promised.add(from);
        for (site, ballot, vote) in accepted {
            if reported.get(&site).is_none_or(|(other, _)| *other < ballot) {
                reported.insert(site, (ballot, vote));
            }
        }
        if !promised.is_majority_of(cx.config().acceptors) {
            return;
        }
        if cx.config().bugs.makes_if(Bug::PresumesAbort, || !reported.is_empty()) {
            reported.clear();
        }
        let found = |site: &Site| reported.get(site).map(|(_, vote)| vote.clone());
        let vote = |site: &Site| (*site, found(site).unwrap_or(Vote::Aborted { why: Why::NoVote }));
        let (sites, votes) = (lead.sites.clone(), lead.sites.iter().map(vote).collect());
        lead.phase = Phase::Votes { accepted: SortedMap::new() };
        self.tell_acceptors(Message::Phase2a { txn, sites, ballot, votes }, cx);
    }

    /// Another leader has a higher ballot. This one will use an even higher ballot, but only after its timeout.
    pub(super) fn on_preempted(&mut self, txn: Txn, ballot: Ballot, promised: Ballot) {
        if let Some(lead) = self.leads.get_mut(&txn).filter(|lead| lead.ballot == ballot) {
            lead.heard = lead.heard.max(promised);
        }
    }
}
