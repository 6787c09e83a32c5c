//! Ballot 0: sites prepare their parts and send their own votes.

use crate::parts::attempts::Attempts;
use crate::parts::participant::{Ready, Refusal, ToDo};
use crate::parts::resource::ResourceChange;
use crate::replicated_commit::{Bug, Change, Message, ReplicatedCommit, Timer, Vote, Why};
use splitbrain_core::node::{Context, RequestId};
use splitbrain_families::atomic_commit::{Site, Txn};
use splitbrain_families::consensus::Ballot;

/// Returns the reason why a site must vote to abort a transaction, if there is one: the client has moved on, the
/// request is given up, or the site has prepared or committed another transaction for it.
pub(super) fn in_the_way(attempts: &Attempts, txn: Txn, request: RequestId) -> Option<Why> {
    let attempt = attempts.last(request)?;
    if attempt.sequence != request.sequence {
        return (attempt.sequence > request.sequence).then_some(Why::Stale);
    }
    match attempt.txn {
        Some(other) if other != txn => Some(Why::Repeated { other }),
        Some(_) | None => attempt.given_up.then_some(Why::Refused(Refusal::Impossible)),
    }
}

impl ReplicatedCommit {
    /// Prepares a transaction and votes, after the site has its locks. The same `Prepare` may arrive several times.
    pub(super) fn on_prepare(&mut self, ready: Ready, cx: &mut Context<Self>) {
        let (txn, request, sites) = (ready.txn, ready.request, ready.work.sites.clone());
        let resource = &cx.stable().resource;
        let voted = resource.prepared(txn).is_some() || resource.finished(txn).is_some();
        if let Some(why) = in_the_way(&cx.stable().attempts, txn, request).filter(|_| !voted) {
            return self.vote_no(txn, sites, why, cx);
        }
        match self.participant.asked(ready, resource) {
            ToDo::Prepare(ready) => self.prepare(ready, cx),
            ToDo::VoteNo(why) => self.vote_no(txn, sites, Why::Refused(why), cx),
            ToDo::VoteAgain(reads) => self.send_vote(txn, sites, Vote::Prepared { reads }, cx),
            // The transaction was aborted here. Its vote in ballot 0 may have been "prepared", and a ballot has only
            // one value, so the site must not vote again. A leader can find the outcome in a higher ballot.
            ToDo::VoteNoAgain | ToDo::Nothing => {}
        }
    }

    /// Prepares the site's part without making it visible, and writes it to disk before the vote is sent.
    pub(super) fn prepare(&mut self, ready: Ready, cx: &mut Context<Self>) {
        let Ready { txn, request, work } = ready;
        let sites = work.sites.clone();
        if let Some(why) = in_the_way(&cx.stable().attempts, txn, request) {
            return self.vote_no(txn, sites, why, cx);
        }
        let Ok(effects) = cx.stable().resource.execute(&work.steps) else {
            cx.write(Change::GiveUp { request });
            return self.vote_no(txn, sites, Why::Refused(Refusal::Impossible), cx);
        };
        let (site, reads) = (own_site(cx), effects.reads.clone());
        let record = Change::Prepare { request, resource: ResourceChange::Prepare { site, txn, work, effects } };
        if cx.config().bugs.makes(Bug::VoteSentFirst) {
            cx.write_lazy(record)
        } else {
            cx.write(record)
        }
        self.send_vote(txn, sites, Vote::Prepared { reads }, cx);
        cx.set_timer(Timer::Doubt(txn), cx.config().decision_timeout);
    }

    /// Votes to abort, which decides the transaction. The abort is written to disk, so that the site does not vote
    /// otherwise if the same request arrives again.
    fn vote_no(&mut self, txn: Txn, sites: Vec<Site>, why: Why, cx: &mut Context<Self>) {
        cx.write(Change::Finish(ResourceChange::Refuse { site: own_site(cx), txn, why: why.words() }));
        self.release_locks(txn, cx);
        self.send_vote(txn, sites, Vote::Aborted { why }, cx);
    }

    /// Sends the site's own vote as phase 2a of ballot 0 to all acceptors. It needs no phase 1, because only this site
    /// proposes a value for this instance in ballot 0 (section 4).
    fn send_vote(&mut self, txn: Txn, sites: Vec<Site>, vote: Vote, cx: &mut Context<Self>) {
        let votes = vec![(own_site(cx), vote)];
        for acceptor in cx.config().acceptors() {
            let (sites, votes) = (sites.clone(), votes.clone());
            cx.send(acceptor, Message::Phase2a { txn, sites, ballot: Ballot::default(), votes });
        }
    }
}

/// Returns the site on this node.
///
/// # Panics
/// Panics at an acceptor, which is never asked to prepare anything.
pub(super) fn own_site(cx: &Context<ReplicatedCommit>) -> Site {
    cx.config().site_of(cx.id()).unwrap_or_else(|| panic!("{} is an acceptor, and was addressed as a site", cx.id()))
}
