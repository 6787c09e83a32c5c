//! Phase 1: sites prepare and vote, and the coordinator counts the votes.

use crate::parts::participant::{Ready, Refusal, ToDo, Vote};
use crate::parts::resource::ResourceChange;
use crate::two_phase_commit::state::{COORDINATOR, site_of};
use crate::two_phase_commit::{Bug, Change, Message, Timer, TwoPhaseCommit};
use splitbrain_core::node::{Context, NodeId, RequestId};
use splitbrain_families::atomic_commit::{CommitFact, Site, Txn};
use splitbrain_parts::quorum::majority;

impl TwoPhaseCommit {
    /// "When a participant receives a VOTE-REQ, it responds by sending to the coordinator a message containing that
    /// participant's vote." (Bernstein et al. 1987, section 7.4) Before the vote, the site needs its locks.
    pub(super) fn on_prepare(&mut self, ready: Ready, cx: &mut Context<Self>) {
        let (txn, request) = (ready.txn, ready.request);
        let ended = cx.stable().resource.finished(txn).is_some();
        if ended && cx.config().bugs.makes(Bug::LatePrepareRevives) {
            return self.prepare(ready, cx);
        }
        let again = |vote| Message::Vote { txn, request, vote };
        match self.participant.asked(ready, &cx.stable().resource) {
            ToDo::Prepare(ready) => self.prepare(ready, cx),
            ToDo::VoteNo(why) => self.vote_no(txn, Some(request), why, cx),
            ToDo::VoteAgain(reads) => cx.send(COORDINATOR, again(Vote::Yes { reads })),
            ToDo::VoteNoAgain => cx.send(COORDINATOR, again(Vote::No { why: Refusal::Aborted })),
            ToDo::Nothing => {}
        }
    }

    /// Prepares the site's part without making it visible, and writes it to disk. "Prepared" is a promise that survives
    /// a crash.
    pub(super) fn prepare(&mut self, Ready { txn, request, work }: Ready, cx: &mut Context<Self>) {
        let Ok(effects) = cx.stable().resource.execute(&work.steps) else {
            return self.vote_no(txn, Some(request), Refusal::Impossible, cx);
        };
        let (site, reads) = (own_site(cx), effects.reads.clone());
        let record = Change::Resource(ResourceChange::Prepare { site, txn, work, effects });
        if cx.config().bugs.makes(Bug::VoteSentFirst) {
            cx.write_lazy(record)
        } else {
            cx.write(record)
        }
        cx.send(COORDINATOR, Message::Vote { txn, request, vote: Vote::Yes { reads } });
        cx.set_timer(Timer::Doubt(txn), cx.config().decision_timeout);
    }

    /// "If the participant votes No, it decides Abort and stops." (section 7.4) The abort is written to disk, so that
    /// the site does not vote yes if the same request arrives again.
    pub(super) fn vote_no(&mut self, txn: Txn, request: Option<RequestId>, why: Refusal, cx: &mut Context<Self>) {
        cx.write(Change::Resource(ResourceChange::Refuse { site: own_site(cx), txn, why: why.words() }));
        let known = self.let_go(txn, cx);
        if let Some(request) = request.or(known) {
            cx.send(COORDINATOR, Message::Vote { txn, request, vote: Vote::No { why } });
        }
    }

    /// "The coordinator collects the vote messages from all participants. If all of them were Yes and the coordinator's
    /// vote is also Yes, then the coordinator decides Commit." (section 7.4)
    pub(super) fn on_vote(&mut self, from: NodeId, txn: Txn, request: RequestId, vote: Vote, cx: &mut Context<Self>) {
        let running = self.intake.running(request).unwrap_or(txn);
        let is_earlier_yes = || running != txn && matches!(vote, Vote::Yes { .. });
        let txn = if cx.config().bugs.makes_if(Bug::VotesOfEarlierAttempts, is_earlier_yes) { running } else { txn };

        let Some(voting) = self.voting.get_mut(&txn) else {
            // The transaction was decided without this vote, or before the coordinator's last restart.
            return if matches!(vote, Vote::Yes { .. }) {
                self.on_inquiry(from, txn, cx)
            };
        };
        match vote {
            Vote::Yes { reads } => {
                voting.yes.extend(site_of(from).map(|site| (site, reads)));
                let (count, all) = (voting.yes.len() as u32, voting.sites.len() as u32);
                if count >= all {
                    self.commit(txn, cx);
                } else if count >= majority(all) && cx.config().bugs.makes(Bug::MajorityCommits) {
                    // Some values are missing, so the client gets none.
                    voting.yes.clear();
                    self.commit(txn, cx);
                }
            }
            Vote::No { why } => self.abort(txn, why, cx),
        }
    }

    /// Aborts because votes are missing. The coordinator has not decided yet, so it is free to abort (section 7.4).
    pub(super) fn on_votes_missing(&mut self, txn: Txn, cx: &mut Context<Self>) {
        if self.voting.contains_key(&txn) {
            cx.fact(CommitFact::TimedOut { txn });
            self.abort(txn, Refusal::Dies, cx);
        }
    }
}

/// Returns the site on this node.
///
/// # Panics
/// Panics at the coordinator, which is never asked to prepare anything.
pub(super) fn own_site(cx: &Context<TwoPhaseCommit>) -> Site {
    site_of(cx.id()).unwrap_or_else(|| panic!("{} coordinates, and was addressed as a site", cx.id()))
}
