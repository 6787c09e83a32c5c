//! Two-phase commit as a [`Node`]: the start and recovery, the dispatch of events, and what must be on disk before each
//! message is sent.

use crate::parts::participant::{Participant, Ready, Vote};
use crate::parts::resource::Work;
use crate::parts::transaction_requests::TransactionRequests;
use crate::two_phase_commit::state::{node_of, site_of, sites};
use crate::two_phase_commit::{Change, Config, Disk, Message, Timer, TwoPhaseCommit, View};
use serde_json::json;
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Fact, Node, NodeId, NotDurable, Record, RequestId, Requires, SortedMap};
use splitbrain_core::spec::picture::Votes;
use splitbrain_families::atomic_commit::{AtomicCommit, CommitFact, Decision, Op, Part, Txn};

impl Node for TwoPhaseCommit {
    type Family = AtomicCommit;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    fn start(cx: &mut Context<Self>) -> Self {
        let part = site_of(cx.id()).map_or(Part::Coordinator, Part::Site);
        cx.fact(CommitFact::Configured { part, sites: sites(cx.nodes()) });

        let mut node = TwoPhaseCommit {
            begun: 0,
            requests: TransactionRequests::default(),
            voting: SortedMap::new(),
            unacknowledged: SortedMap::new(),
            participant: Participant::default(),
        };

        match part {
            Part::Coordinator | Part::CoordinatorGroup => node.recover_coordinator(cx),
            Part::Site(_) => node.recover_site(cx),
        }
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        planted!(cx, Bug::VotesOfEarlierAttempts => let message = self.for_latest_attempt(message.clone()));
        match message {
            Message::Prepare { txn, request, age, sites, steps } => {
                self.on_prepare(Ready { txn, request, work: Work { age, sites, steps } }, cx);
            }
            Message::Vote { txn, vote, .. } => self.on_vote(from, txn, vote, cx),
            Message::Decision { txn, decision } => self.on_decision(txn, decision, cx),
            Message::Ack { txn } => self.on_ack(from, txn, cx),
            Message::Inquire { txn } => self.on_inquiry(from, txn, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Votes(txn) => self.on_vote_timeout(txn, cx),
            Timer::Acks(txn) => self.send_commit(txn, cx),
            Timer::Doubt(txn) => self.ask_for_decision(txn, cx),
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.on_client_request(request, op, cx);
    }

    fn view(&self, disk: &Disk) -> View {
        self.to_view(disk)
    }

    fn answer_in(message: &Message) -> Option<bool> {
        message.answer()
    }

    fn votes_so_far(&self, _: &Config, _: u32) -> Option<Votes> {
        self.open_votes()
    }

    fn message_in_words(message: &Message) -> Option<String> {
        Some(super::words::message_in_words(message))
    }

    fn waits_for(&self, id: NodeId, _: u32, disk: &Disk) -> Option<String> {
        Some(self.waits(id, disk))
    }

    /// The coordinator must forget each commit after all sites have carried it out.
    fn remains(disk: &Disk, survivors: impl Fn(NodeId) -> bool) -> Option<String> {
        let kept = disk.commits.iter().find(|(_, commit)| commit.sites.iter().all(|site| survivors(node_of(*site))));
        kept.map(|(txn, _)| format!("the coordinator has not forgotten {txn}, which has ended"))
    }

    fn configuration(_: &Config) -> Option<serde_json::Value> {
        Some(json!({ "retries_conflicts": true }))
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        match record {
            Change::Commit { txn, .. } => emit(CommitFact::Decided { txn: *txn, decision: Decision::Commit }),
            Change::Forget { txn } => emit(CommitFact::Forgotten { txn: *txn }),
            Change::Resource(change) => change.facts(emit),
            Change::Epoch { .. } | Change::GiveUp { .. } => {}
        }
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Disk) -> Result<Requires<CommitFact>, NotDurable> {
        let committed =
            |txn: Txn| disk.commits.contains_key(&txn) || disk.resource.finished(txn) == Some(Decision::Commit);
        match *message {
            Message::Prepare { txn, .. } if disk.epoch != txn.epoch => Err("its epoch is not on its disk"),
            Message::Vote { txn, vote: Vote::Yes { .. }, .. } if disk.resource.prepared(txn).is_none() => {
                Err("its part is not prepared on its disk")
            }
            Message::Vote { txn, vote: Vote::No { .. }, .. }
                if disk.resource.finished(txn) != Some(Decision::Abort) =>
            {
                Err("the abort is not on its disk")
            }
            Message::Decision { txn, decision: Decision::Commit } if !committed(txn) => {
                Err("the commit is not on its disk")
            }
            Message::Decision { txn, decision: Decision::Commit } => {
                Ok(Requires::FactOfAnyNode(CommitFact::Decided { txn, decision: Decision::Commit }))
            }
            Message::Decision { txn, decision: Decision::Abort } if committed(txn) => {
                Err("its disk says that it has committed")
            }
            Message::Ack { txn } if disk.resource.finished(txn) != Some(Decision::Commit) => {
                Err("the commit is not executed on its disk")
            }
            Message::Prepare { .. }
            | Message::Vote { .. }
            | Message::Decision { .. }
            | Message::Ack { .. }
            | Message::Inquire { .. } => Ok(Requires::Nothing),
        }
    }
}

impl TwoPhaseCommit {
    /// Sends the recorded commits to the sites again. All undecided transactions are now presumed aborted.
    fn recover_coordinator(&mut self, cx: &mut Context<Self>) {
        cx.write(Change::Epoch { epoch: cx.stable().epoch + 1 });

        // Acknowledgements are not on disk, so all sites get the commit again.
        let commits = cx.stable().commits.iter();
        self.unacknowledged = commits.map(|(txn, commit)| (*txn, commit.sites.iter().copied().collect())).collect();
        let decided: Vec<Txn> = self.unacknowledged.keys().copied().collect();
        decided.into_iter().for_each(|txn| self.send_commit(txn, cx));
    }

    /// Locks the keys of prepared transactions again and asks for their decisions.
    fn recover_site(&mut self, cx: &mut Context<Self>) {
        let in_doubt: Vec<(Txn, Work)> =
            cx.stable().resource.in_doubt().map(|(txn, work)| (txn, work.clone())).collect();
        for (txn, work) in in_doubt {
            // Without the locks, another transaction could read the values that this one may still replace.
            self.participant.restore(txn, &work);
            planted!(cx, Bug::LocksNotRestored => self.participant.release_locks(txn));
            self.ask_for_decision(txn, cx);
        }
    }
}
