//! The coordinator as a group: its log contains the decisions, and its leader runs the transactions.

use crate::parts::participant::Refusal;
use crate::parts::resource::Work;
use crate::parts::transaction_requests::{TransactionRequests, gather};
use crate::replicated_commit::via_raft::member::Member;
use crate::replicated_commit::via_raft::storage::{COORDINATOR, Command, group_of};
use crate::replicated_commit::{Bug, Message, ReplicatedCommit, Timer, Vote, Why};
use splitbrain_core::node::{Context, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_families::atomic_commit::{CommitFact, Decision, Op, Reply, Site, Txn, Value};
/// How many times the leader asks for missing votes before it aborts.
const PATIENCE: u32 = 3;

/// A transaction in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct UnderWay {
    /// The client's request.
    pub request: RequestId,
    /// The client's operation.
    pub op: Op,
    /// The first transaction for the same request, which determines the age for wait-die.
    pub age: Txn,
    /// The sites that have prepared, with the values that they have read.
    pub votes: SortedMap<Site, Vec<Value>>,
    /// How many times the leader has asked for votes.
    pub asked: u32,
    /// The reason for the abort, if a site has voted no.
    pub why: Option<Why>,
    /// Whether the leader has appended a decision that is not applied yet.
    pub deciding: bool,
}

/// A node's replica of the coordinator.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Coordinator {
    /// The first decision on each transaction in the log.
    pub(super) decided: SortedMap<Txn, Decision>,
    /// Leader: the transaction of each client request.
    intake: TransactionRequests,
    /// Leader: the transactions in progress.
    pub(super) under_way: SortedMap<Txn, UnderWay>,
    /// Leader: the sites that have asked about unknown transactions. They get an answer when the abort is committed.
    inquiries: SortedMap<Txn, SortedSet<Site>>,
    /// The number of transactions started since the node's last start.
    begun: u32,
}

impl Coordinator {
    /// Returns whether the replica has requests, transactions or inquiries in progress.
    pub(super) fn has_leader_state(&self) -> bool {
        let Coordinator { decided: _, intake, under_way, inquiries, begun: _ } = self;
        *intake != TransactionRequests::default() || !under_way.is_empty() || !inquiries.is_empty()
    }
}

impl Member {
    /// Starts a transaction for a request, unless one is already running for it. Other nodes redirect the client to the
    /// leader.
    pub(in crate::replicated_commit) fn on_request(
        &mut self,
        request: RequestId,
        op: Op,
        cx: &mut Context<ReplicatedCommit>,
    ) {
        if !self.acts_for(COORDINATOR) {
            let outcome = match self.leader_of(COORDINATOR).filter(|leader| *leader != cx.id()) {
                Some(leader) => Outcome::Redirect(leader),
                None => Outcome::Refused("no coordinator is known"),
            };
            return cx.reply(request, outcome);
        }
        if self.coordinator.intake.running(request).is_none() {
            let epoch = cx.config().epoch(cx.id(), cx.nodes(), cx.stable().life);
            self.coordinator.begun += 1;
            let txn = Txn { epoch, number: self.coordinator.begun };
            cx.fact(CommitFact::Began { txn, request, op: op.clone() });
            self.lead(txn, request, op, cx);
        }
        self.settle(cx);
    }

    /// Adds a transaction to the ones in progress and asks the sites for their votes.
    fn lead(&mut self, txn: Txn, request: RequestId, op: Op, cx: &mut Context<ReplicatedCommit>) {
        let age = self.coordinator.intake.begin(request, txn);
        let (votes, asked, why, deciding) = (SortedMap::new(), 0, None, false);
        let under_way = UnderWay { request, op, age, votes, asked, why, deciding };
        self.coordinator.under_way.insert(txn, under_way);
        self.ask_sites(txn, cx);
    }

    /// Asks the sites whose votes are missing, and sets the timer to ask again.
    fn ask_sites(&mut self, txn: Txn, cx: &mut Context<ReplicatedCommit>) {
        let all = cx.config().sites;
        let Some(under_way) = self.coordinator.under_way.get_mut(&txn) else { return };
        under_way.asked += 1;
        let UnderWay { request, age, .. } = *under_way;
        let sites: Vec<Site> = under_way.op.sites(all).into_iter().collect();
        let missing: Vec<Site> = sites.iter().copied().filter(|site| !under_way.votes.contains_key(site)).collect();
        let op = under_way.op.clone();
        for site in missing {
            let work = Work { age, sites: sites.clone(), steps: op.part(site, all) };
            self.tell_leader(group_of(site), Message::AskSite { site, txn, request, work }, cx);
        }
        cx.set_timer(Timer::Votes(txn), cx.config().vote_timeout);
    }

    /// Asks again for missing votes, or aborts after several attempts.
    pub(super) fn on_votes_timeout(&mut self, txn: Txn, cx: &mut Context<ReplicatedCommit>) {
        let decided = self.coordinator.decided.contains_key(&txn);
        let Some(under_way) = self.coordinator.under_way.get_mut(&txn) else { return };
        if under_way.asked >= PATIENCE && !decided && !under_way.deciding {
            cx.fact(CommitFact::TimedOut { txn });
            self.decide(txn, Decision::Abort, cx);
        }
        self.ask_sites(txn, cx);
    }

    /// Counts a site's vote.
    pub(super) fn on_site_vote(&mut self, site: Site, txn: Txn, vote: Vote, cx: &mut Context<ReplicatedCommit>) {
        if !self.acts_for(COORDINATOR) {
            return;
        }
        let decided = self.coordinator.decided.get(&txn).copied();
        let Some(under_way) = self.coordinator.under_way.get_mut(&txn) else { return };
        match vote {
            Vote::Prepared { reads } => {
                under_way.votes.insert(site, reads);
                let all = under_way.op.sites(cx.config().sites).iter().all(|site| under_way.votes.contains_key(site));
                if all && decided == Some(Decision::Commit) {
                    self.answer_commit(txn, cx);
                } else if all && !under_way.deciding {
                    self.decide(txn, Decision::Commit, cx);
                }
            }
            Vote::Aborted { why } if !under_way.deciding && decided.is_none() => {
                under_way.why = Some(why);
                self.decide(txn, Decision::Abort, cx);
            }
            Vote::Aborted { .. } => {}
        }
    }

    /// Appends a decision to the log. It takes effect when it is committed.
    fn decide(&mut self, txn: Txn, decision: Decision, cx: &mut Context<ReplicatedCommit>) {
        if let Some(under_way) = self.coordinator.under_way.get_mut(&txn) {
            under_way.deciding = true;
        }
        self.propose(COORDINATOR, Command::Decide { txn, decision });
        if cx.config().bugs.makes(Bug::DecidesBeforeCommitted) {
            self.apply_decision(txn, decision, cx);
        }
    }

    /// Applies a committed decision. Only the first decision on a transaction counts.
    pub(super) fn apply_decision(&mut self, txn: Txn, decision: Decision, cx: &mut Context<ReplicatedCommit>) {
        if self.coordinator.decided.contains_key(&txn) {
            return;
        }
        self.coordinator.decided.insert(txn, decision);
        cx.fact(CommitFact::Decided { txn, decision });
        if !self.acts_for(COORDINATOR) {
            return;
        }
        let mut sites = self.coordinator.inquiries.remove(&txn).unwrap_or_default();
        if let Some(under_way) = self.coordinator.under_way.get(&txn) {
            sites.extend(under_way.op.sites(cx.config().sites));
        }
        for site in sites {
            self.tell_leader(group_of(site), Message::SiteDecision { site, txn, decision }, cx);
        }
        match decision {
            Decision::Commit => self.answer_commit(txn, cx),
            Decision::Abort => self.answer_abort(txn, cx),
        }
    }

    /// Answers the client of a committed transaction, once all values read are known.
    fn answer_commit(&mut self, txn: Txn, cx: &mut Context<ReplicatedCommit>) {
        let sites = cx.config().sites;
        let Some(under_way) = self.coordinator.under_way.get(&txn) else { return };
        if !under_way.op.sites(sites).iter().all(|site| under_way.votes.contains_key(site)) {
            return;
        }
        let returned = gather(&under_way.op, sites, &under_way.votes);
        let request = under_way.request;
        self.over(txn, cx);
        cx.reply(request, Outcome::Done(Reply::Committed(returned)));
    }

    /// Answers the client of an aborted transaction. Only if a retry could never succeed is "aborted" the final answer.
    /// If another transaction for the same request exists, the leader finishes that one.
    fn answer_abort(&mut self, txn: Txn, cx: &mut Context<ReplicatedCommit>) {
        let Some(UnderWay { request, op, why, .. }) = self.over(txn, cx) else { return };
        match why {
            Some(Why::Refused(Refusal::Impossible)) => cx.reply(request, Outcome::Done(Reply::Aborted)),
            Some(Why::Repeated { other }) => self.finish_other(other, request, op, cx),
            // The client has moved on, so nobody waits for an answer.
            Some(Why::Stale) => {}
            Some(Why::Refused(Refusal::Dies | Refusal::Aborted) | Why::NoVote) | None => {
                cx.reply(request, Outcome::Refused("aborted: try again"));
            }
        }
    }

    /// Finishes another transaction for the same request, which a site has prepared or committed.
    fn finish_other(&mut self, other: Txn, request: RequestId, op: Op, cx: &mut Context<ReplicatedCommit>) {
        let decided = self.coordinator.decided.get(&other).copied();
        if decided == Some(Decision::Abort) {
            // The site does not know the decision yet.
            for site in op.sites(cx.config().sites) {
                let message = Message::SiteDecision { site, txn: other, decision: Decision::Abort };
                self.tell_leader(group_of(site), message, cx);
            }
            return cx.reply(request, Outcome::Refused("aborted: try again"));
        }
        if !self.coordinator.under_way.contains_key(&other) {
            self.lead(other, request, op, cx);
        }
    }

    /// Removes a transaction from the ones in progress.
    fn over(&mut self, txn: Txn, cx: &mut Context<ReplicatedCommit>) -> Option<UnderWay> {
        let under_way = self.coordinator.under_way.remove(&txn)?;
        cx.cancel_timer(Timer::Votes(txn));
        let aborted = self.coordinator.decided.get(&txn) == Some(&Decision::Abort);
        if !(aborted && cx.config().bugs.makes(Bug::AbortedNeverCleared)) {
            self.coordinator.intake.end(under_way.request);
        }
        Some(under_way)
    }

    /// Answers a site in doubt. An unknown transaction is presumed aborted. But the abort takes effect only when it is
    /// committed and the log contains no earlier decision.
    pub(super) fn on_site_inquiry(&mut self, site: Site, txn: Txn, cx: &mut Context<ReplicatedCommit>) {
        if !self.acts_for(COORDINATOR) {
            return;
        }
        match self.coordinator.decided.get(&txn).copied() {
            Some(decision) => {
                self.tell_leader(group_of(site), Message::SiteDecision { site, txn, decision }, cx);
            }
            None if self.coordinator.under_way.contains_key(&txn) => {}
            None => {
                let known = self.coordinator.inquiries.contains_key(&txn);
                self.coordinator.inquiries.entry(txn).or_default().insert(site);
                if !known {
                    self.decide(txn, Decision::Abort, cx);
                }
            }
        }
    }

    /// Stops acting as the coordinator. The outcome of transactions in progress is unknown to this node.
    pub(super) fn lay_down_coordinator(&mut self, cx: &mut Context<ReplicatedCommit>) {
        for (txn, under_way) in std::mem::take(&mut self.coordinator.under_way) {
            cx.cancel_timer(Timer::Votes(txn));
            cx.reply(under_way.request, Outcome::Unknown);
        }
        self.coordinator.intake = TransactionRequests::default();
        self.coordinator.inquiries.clear();
    }
}
