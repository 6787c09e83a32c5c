//! Phase 1: sites prepare and vote, and the coordinator counts the votes.

use crate::parts::participant::{Ready, Refusal, ToDo, Vote};
use crate::parts::resource::ResourceChange;
use crate::two_phase_commit::decision::Abort;
use crate::two_phase_commit::state::{COORDINATOR, site_of};
use crate::two_phase_commit::{Change, Message, Timer, TwoPhaseCommit};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId, RequestId};
use splitbrain_families::atomic_commit::{CommitFact, Site, Txn};

impl TwoPhaseCommit {
    /// "When a participant receives a VOTE-REQ, it responds by sending to the coordinator a message containing that
    /// participant's vote." (Bernstein et al. 1987, section 7.4) Before the vote, the site needs its locks.
    pub(super) fn on_prepare(&mut self, ready: Ready, cx: &mut Context<Self>) {
        let (txn, request) = (ready.txn, ready.request);
        planted!(cx, Bug::LatePrepareRevives if cx.stable().resource.finished(txn).is_some() =>
            return self.prepare(ready, cx));

        // The network can repeat the request. The site then repeats its vote, and never changes it.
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
        assert!(work.sites.contains(&own_site(cx)), "{} takes no part in {txn}", cx.id());

        let Ok(effects) = cx.stable().resource.execute(&work.steps) else {
            return self.vote_no(txn, Some(request), Refusal::Impossible, cx);
        };

        let (site, reads) = (own_site(cx), effects.reads.clone());
        cx.write(Change::Resource(ResourceChange::Prepare { site, txn, work, effects }));
        planted!(cx, Bug::VoteSentFirst => cx.skip_sync());

        // From now on the site is in doubt: the coordinator may commit, so the site may no longer abort on its own.
        cx.send(COORDINATOR, Message::Vote { txn, request, vote: Vote::Yes { reads } });
        cx.set_timer(Timer::Doubt(txn), cx.config().decision_timeout);
    }

    /// "If the participant votes No, it decides Abort and stops." (section 7.4) The abort is written to disk, so that
    /// the site does not vote yes if the same request arrives again.
    pub(super) fn vote_no(&mut self, txn: Txn, request: Option<RequestId>, why: Refusal, cx: &mut Context<Self>) {
        cx.write(Change::Resource(ResourceChange::Refuse { site: own_site(cx), txn, why: why.words() }));

        // Without a request, no `Prepare` has arrived yet. A later one gets the vote.
        let waiting_request = self.release_locks(txn, cx);
        if let Some(request) = request.or(waiting_request) {
            cx.send(COORDINATOR, Message::Vote { txn, request, vote: Vote::No { why } });
        }
    }

    /// "The coordinator collects the vote messages from all participants. If all of them were Yes and the coordinator's
    /// vote is also Yes, then the coordinator decides Commit." (section 7.4)
    pub(super) fn on_vote(&mut self, from: NodeId, txn: Txn, vote: Vote, cx: &mut Context<Self>) {
        // The transaction was decided without this vote, or before the coordinator's last restart. After a yes, the
        // site is in doubt and needs that decision.
        let Some(voting) = self.voting.get_mut(&txn) else {
            if let Vote::Yes { .. } = vote {
                self.on_inquiry(from, txn, cx);
            }
            return;
        };

        // A site that votes no has already aborted, so one such vote decides.
        let reads = match vote {
            Vote::Yes { reads } => reads,
            Vote::No { why: Refusal::Impossible } => return self.abort(txn, Abort::Final, cx),
            Vote::No { why: Refusal::Dies | Refusal::Aborted } => return self.abort(txn, Abort::Retry, cx),
        };

        voting.yes.insert(site_of(from).expect("only sites vote"), reads);
        let is_unanimous = voting.yes.len() >= voting.sites.len();
        planted!(cx, Bug::MajorityCommits if !is_unanimous && voting.yes.len() > voting.sites.len() / 2 => {
            voting.yes.clear();
            return self.commit(txn, cx);
        });
        if is_unanimous {
            self.commit(txn, cx);
        }
    }

    /// Aborts because votes are missing. The coordinator has not decided yet, so it is free to abort (section 7.4).
    pub(super) fn on_vote_timeout(&mut self, txn: Txn, cx: &mut Context<Self>) {
        if self.voting.contains_key(&txn) {
            cx.fact(CommitFact::TimedOut { txn });
            self.abort(txn, Abort::Retry, cx);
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
