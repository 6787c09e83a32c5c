//! A site as a group: the state that its log determines, the same on every replica, and the work of its leader.

use crate::parts::attempts::Attempts;
use crate::parts::participant::{Participant, Ready, Refusal, ToDo};
use crate::parts::resource::{Effects, Resource, ResourceChange, Work};
use crate::replicated_commit::via_raft::member::Member;
use crate::replicated_commit::via_raft::storage::{COORDINATOR, Command, group_of};
use crate::replicated_commit::voting::in_the_way;
use crate::replicated_commit::{Bug, Message, ReplicatedCommit, Timer, Vote, Why};
use splitbrain_core::node::{Context, RequestId, SortedMap, SortedSet};
use splitbrain_families::atomic_commit::{CommitFact, Decision, Site, Txn, Value};

/// The number of entries that wait for their commit, from which on a site's leader sheds load.
const CONGESTED_ENTRIES: usize = 16;

/// The state that a site's log determines.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    attempts: Attempts,
    resource: Resource,
    /// The values that each prepared or committed transaction has read, for coordinators that ask again.
    read: SortedMap<Txn, Vec<Value>>,
}

/// A node's replica of a site.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    pub(super) state: State,
    /// Leader: the locks, and the transactions that wait for them.
    pub(super) participant: Participant,
    /// Leader: the transactions whose vote is in the log but not applied yet.
    voting: SortedSet<Txn>,
    /// Leader: the transactions whose decision is in the log but not applied yet.
    finishing: SortedSet<Txn>,
}

impl Replica {
    /// Returns whether the replica has locks or proposals.
    pub(super) fn has_leader_state(&self) -> bool {
        let Replica { state: _, participant, voting, finishing } = self;
        *participant != Participant::default() || !voting.is_empty() || !finishing.is_empty()
    }

    /// Returns whether the leader leaves out the entries that only say no.
    ///
    /// One no aborts a transaction, so its client retries at the pace of the fastest site. Each attempt costs a slower
    /// site two entries. Once its votes come too late, every attempt aborts, and the backlog sustains itself.
    fn is_congested(&self) -> bool {
        self.voting.len() + self.finishing.len() >= CONGESTED_ENTRIES
    }
}

impl State {
    /// Returns the site's keys and transactions.
    pub(super) fn resource(&self) -> &Resource {
        &self.resource
    }

    /// Applies a request to prepare. Returns the vote and the change, or `None` if the site has already voted.
    fn prepare(&mut self, site: Site, (txn, request): (Txn, RequestId), work: &Work) -> Option<(Vote, ResourceChange)> {
        if self.has_voted(txn) {
            return None;
        }
        let prepared = match in_the_way(&self.attempts, txn, request) {
            Some(why) => Err(why),
            None => self.resource.execute(&work.steps).map_err(|_| {
                self.attempts.of(request).given_up = true;
                Why::Refused(Refusal::Impossible)
            }),
        };
        Some(match prepared {
            Ok(effects) => self.has_prepared(site, (txn, request), work, effects),
            Err(why) => (Vote::Aborted { why }, self.refuse(site, txn, why)?),
        })
    }

    fn has_prepared(
        &mut self,
        site: Site,
        (txn, request): (Txn, RequestId),
        work: &Work,
        effects: Effects,
    ) -> (Vote, ResourceChange) {
        self.attempts.of(request).txn = Some(txn);
        self.read.insert(txn, effects.reads.clone());
        let vote = Vote::Prepared { reads: effects.reads.clone() };
        let change = ResourceChange::Prepare { site, txn, work: work.clone(), effects };
        self.resource.apply(change.clone());
        (vote, change)
    }

    /// Applies a vote to abort. Returns `None` if the site has already voted.
    fn refuse(&mut self, site: Site, txn: Txn, why: Why) -> Option<ResourceChange> {
        if self.has_voted(txn) {
            return None;
        }
        let change = ResourceChange::Refuse { site, txn, why: why.words() };
        self.resource.apply(change.clone());
        Some(change)
    }

    /// Applies a decision. After an abort, another transaction may run for the same request.
    fn finish(&mut self, site: Site, txn: Txn, decision: Decision) -> Option<ResourceChange> {
        let prepared = self.resource.prepared(txn).is_some();
        if self.resource.finished(txn).is_some() || !prepared && decision == Decision::Commit {
            return None;
        }
        if decision == Decision::Abort {
            self.attempts.aborted(txn);
            self.read.remove(&txn);
        }
        let change = ResourceChange::Finish { site, txn, decision };
        self.resource.apply(change.clone());
        Some(change)
    }

    fn has_voted(&self, txn: Txn) -> bool {
        self.resource.prepared(txn).is_some() || self.resource.finished(txn).is_some()
    }
}

impl Member {
    /// Applies a committed entry of a site's log and emits its facts. The site's leader also sends the vote to the
    /// coordinator.
    pub(super) fn apply_at_site(&mut self, site: Site, command: &Command, cx: &mut Context<ReplicatedCommit>) {
        let replica = self.replica(site);
        let (txn, vote, change) = match command {
            Command::Prepare { txn, request, work } => match replica.state.prepare(site, (*txn, *request), work) {
                Some((vote, change)) => (*txn, Some(vote), Some(change)),
                None => (*txn, None, None),
            },
            Command::Refuse { txn, why } => {
                let change = replica.state.refuse(site, *txn, *why);
                (*txn, change.is_some().then_some(Vote::Aborted { why: *why }), change)
            }
            Command::Finish { txn, decision } => (*txn, None, replica.state.finish(site, *txn, *decision)),
            Command::RestoreSite(state) => return replica.state.clone_from(state),
            Command::Decide { .. } | Command::RestoreDecisions(_) => panic!("a decision in the log of {site}"),
        };
        if let Some(change) = &change {
            change.facts(&mut |fact| cx.fact(fact));
        }
        replica.voting.remove(&txn);
        if replica.state.resource.finished(txn).is_some() {
            replica.finishing.remove(&txn);
        }
        if !self.acts_for(group_of(site)) {
            return;
        }
        if let Some(vote) = vote {
            self.tell_leader(COORDINATOR, Message::SiteVote { site, txn, vote }, cx);
        }
        if self.replica(site).state.resource.prepared(txn).is_some() {
            cx.set_timer(Timer::SiteDoubt(site, txn), cx.config().decision_timeout);
        } else {
            self.release_locks(site, txn, cx);
        }
    }

    /// Releases the locks of a transaction. Transactions that now have their locks are prepared.
    fn release_locks(&mut self, site: Site, txn: Txn, cx: &mut Context<ReplicatedCommit>) {
        cx.cancel_timer(Timer::SiteDoubt(site, txn));
        let (_, granted) = self.replica(site).participant.release_locks(txn);
        for ready in granted {
            self.propose_part(site, ready, cx);
        }
    }

    /// Prepares the site's part and votes, after it has its locks. The same request may arrive several times.
    pub(super) fn on_ask_site(&mut self, site: Site, ready: Ready, cx: &mut Context<ReplicatedCommit>) {
        let (txn, request) = (ready.txn, ready.request);
        if !self.acts_for(group_of(site)) || self.replica(site).voting.contains(&txn) {
            return;
        }
        let Replica { state, participant, .. } = self.replica(site);
        let blocked = in_the_way(&state.attempts, txn, request).filter(|_| !state.has_voted(txn));
        if let Some(why) = blocked {
            return self.propose_refusal(site, txn, why, cx);
        }
        let vote = match participant.asked(ready, &state.resource) {
            ToDo::Prepare(ready) => return self.propose_part(site, ready, cx),
            ToDo::VoteNo(why) => return self.propose_refusal(site, txn, Why::Refused(why), cx),
            ToDo::VoteAgain(reads) => Vote::Prepared { reads },
            ToDo::VoteNoAgain => Vote::Aborted { why: Why::Refused(Refusal::Aborted) },
            // The transaction waits for locks or is already committed.
            ToDo::Nothing => match state.read.get(&txn) {
                Some(reads) => Vote::Prepared { reads: reads.clone() },
                None => return,
            },
        };
        self.tell_leader(COORDINATOR, Message::SiteVote { site, txn, vote }, cx);
    }

    /// Appends the site's part to the log. The transaction has its locks.
    fn propose_part(&mut self, site: Site, ready: Ready, cx: &mut Context<ReplicatedCommit>) {
        let Ready { txn, request, work } = ready;
        let replica = self.replica(site);
        replica.voting.insert(txn);
        if let Ok(effects) = replica.state.resource.execute(&work.steps)
            && cx.config().bugs.makes(Bug::VotesBeforeCommitted)
        {
            let vote = Vote::Prepared { reads: effects.reads };
            self.tell_leader(COORDINATOR, Message::SiteVote { site, txn, vote }, cx);
        }
        self.propose(group_of(site), Command::Prepare { txn, request, work });
    }

    fn propose_refusal(&mut self, site: Site, txn: Txn, why: Why, cx: &mut Context<ReplicatedCommit>) {
        // Silence is always safe: the coordinator asks again, or aborts.
        if !self.replica(site).is_congested() {
            self.replica(site).voting.insert(txn);
            self.propose(group_of(site), Command::Refuse { txn, why });
        }

        // The transaction has no locks, so this is safe before the entry is committed. The second release, when the
        // entry is applied, has no effect.
        self.release_locks(site, txn, cx);
    }

    /// Handles a decision at the site's leader. After an abort, the site will not prepare this transaction any more,
    /// even if a late request arrives.
    pub(super) fn on_site_decision(
        &mut self,
        site: Site,
        txn: Txn,
        decision: Decision,
        cx: &mut Context<ReplicatedCommit>,
    ) {
        if !self.acts_for(group_of(site)) {
            return;
        }
        let replica = self.replica(site);
        let (resource, abort) = (&replica.state.resource, decision == Decision::Abort);

        // If a late request still prepares the transaction, the site asks for the decision.
        if replica.is_congested() && resource.prepared(txn).is_none() && !replica.voting.contains(&txn) {
            return self.release_locks(site, txn, cx);
        }

        let due = resource.finished(txn).is_none() && (abort || resource.prepared(txn).is_some());
        if due && replica.finishing.insert(txn) {
            self.propose(group_of(site), Command::Finish { txn, decision });
        }
    }

    /// Asks the coordinator for a missing decision.
    pub(super) fn on_site_doubt(&mut self, site: Site, txn: Txn, cx: &mut Context<ReplicatedCommit>) {
        if !self.acts_for(group_of(site)) || self.replica(site).state.resource.prepared(txn).is_none() {
            return;
        }
        cx.fact(CommitFact::InDoubt { site, txn });
        self.tell_leader(COORDINATOR, Message::SiteInquiry { site, txn }, cx);
        cx.set_timer(Timer::SiteDoubt(site, txn), cx.config().decision_timeout);
    }

    /// Starts acting for the site: locks the keys of prepared transactions again, and waits for their decisions.
    pub(super) fn take_up_site(&mut self, site: Site, cx: &mut Context<ReplicatedCommit>) {
        let Replica { state, participant, .. } = self.replica(site);
        for (txn, work) in state.resource.in_doubt() {
            participant.restore(txn, work);
            cx.set_timer(Timer::SiteDoubt(site, txn), cx.config().decision_timeout);
        }
    }

    /// Stops acting for the site, and drops the state that only a leader has.
    pub(super) fn lay_down_site(&mut self, site: Site) {
        let Replica { participant, voting, finishing, .. } = self.replica(site);
        (*participant, *voting, *finishing) = (Participant::default(), SortedSet::new(), SortedSet::new());
    }
}
