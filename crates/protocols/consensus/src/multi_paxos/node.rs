//! Multi-Paxos as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is sent.

use crate::multi_paxos::{Change, Config, Configurations, Disk, Message, MultiPaxos, Role, Timer, View};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Fact, Node, NodeId, NotDurable, Record, RequestId, Requires, SortedMap};
use splitbrain_core::spec::picture::Votes;
use splitbrain_families::replicated_log::{Command, Configuration, Entry, Index, LogFact, ReplicatedLog, Term};
use splitbrain_families::store::Op;
use splitbrain_parts::machine::Machine;
use splitbrain_parts::snapshot::Snapshot;

impl MultiPaxos {
    pub(super) fn start_as(is_hosted: bool, cx: &mut Context<Self>) -> Self {
        let first = cx.config().first_members(cx.nodes());
        let is_new = cx.stable().promised == Term(0) && cx.stable().last_index() == Index(0);

        // A node that has lost its disk would found a second cluster.
        let founds = is_new && cx.config().bootstrap;
        if let Some(members) = first.filter(|members| founds && members.votes(cx.id())) {
            let command = Command::Reconfigure(members, cx.config().change_after());
            cx.write(Change::Decide { index: Index(1), entry: Entry { term: Term(0), command } });
        }

        let mut node = MultiPaxos {
            is_hosted,
            role: Role::Follower,
            leader: None,
            preempted_by: Term(0),
            unrepeated: SortedMap::new(),
            has_granted_lease: false,
            commit_index: Index(0),
            last_applied: Index(0),
            state_machine: Machine::default(),
            members: first.map(|_| Configurations::default()),
        };
        node.reset_election_timer(cx);

        // The node may have granted a lease just before a crash.
        node.grant_lease(cx);
        planted!(cx, Bug::RestartForgetsLease if node.has_granted_lease && cx.stable().promised > Term(0) => {
            node.has_granted_lease = false;
            cx.skip_timer();
        });

        // The first configuration counts as chosen.
        node.load_snapshot(cx);
        let has_first_members = cx.stable().entry(Index(1)).is_some_and(|entry| entry.term == Term(0));
        node.commit_to(cx.stable().commit.max(Index(u64::from(has_first_members))), cx);

        planted!(cx, Bug::TermUsedAgain if super::election::owns(cx.id(), cx.stable().promised, cx.nodes()) =>
            node.become_leader(Default::default(), cx));
        node
    }
}

impl Node for MultiPaxos {
    type Family = ReplicatedLog;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    /// A node starts as a follower and applies the log up to the commit index on its disk. If the members can change,
    /// the log of each first member starts with the first configuration, as a chosen entry of term t0.
    fn start(cx: &mut Context<Self>) -> Self {
        Self::start_as(false, cx)
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        self.mark_active(from);
        match message {
            Message::Prepare { term, first } => self.on_prepare(from, term, first, cx),
            Message::Promise { term, accepted, compacted } => self.on_promise(from, term, accepted, compacted, cx),
            Message::Accept { term, slots, commit } => self.on_accept(from, term, slots, commit, cx),
            Message::Accepted { term, slots } => self.on_accepted(from, term, &slots, cx),
            Message::Preempted { term } => self.on_preempted(term, cx),
            Message::CatchUp { first } => self.on_catch_up(from, first, cx),
            Message::Decision { slots, commit } => self.on_decision(from, slots, commit, cx),
            Message::Snapshot { snapshot } => self.on_snapshot(snapshot, cx),
            Message::Confirm { term, round } => self.on_confirm(from, term, round, cx),
            Message::Confirmed { term, round } => self.on_confirmed(from, term, round, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Election => self.start_election(cx),
            Timer::Heartbeat => self.send_heartbeats(cx),
            Timer::Grant => self.has_granted_lease = false,
            Timer::Administrator => self.change_members(cx),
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

    #[inline(always)]
    fn may_lead(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    fn votes_so_far(&self, _: &Config, nodes: u32) -> Option<Votes> {
        self.open_votes(nodes)
    }

    fn message_in_words(message: &Message) -> Option<String> {
        Some(super::words::message_in_words(message))
    }

    fn waits_for(&self, id: NodeId, nodes: u32, disk: &Disk) -> Option<String> {
        Some(self.waits(id, nodes, disk))
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        serde_json::to_value(config).ok()
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        match *record {
            Change::Promise { term, leader } => {
                emit(LogFact::TermAdopted { term });
                emit(LogFact::Voted { term, candidate: leader });
            }
            Change::Accept { index, entry } => emit(LogFact::Accepted { index, entry }),
            Change::Decide { index, entry } => emit(LogFact::Decided { index, entry }),
            // The fact `Committed` is emitted when the node learns it, not when this record is durable.
            Change::Commit { .. } => {}
            Change::Compact { ref snapshot } => emit(LogFact::Compacted {
                index: snapshot.index,
                entry_term: snapshot.term,
                state: snapshot.machine.hash(),
                members: last_members(snapshot),
            }),
            Change::Install { ref snapshot } => emit(LogFact::Installed {
                index: snapshot.index,
                entry_term: snapshot.term,
                state: snapshot.machine.hash(),
                members: last_members(snapshot),
                kept: true,
            }),
        }
    }

    /// Acceptors keep their promises and accepted entries on stable storage (Lamport 2001, section 2.5).
    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Disk) -> Result<Requires<LogFact>, NotDurable> {
        let gone = disk.compacted();
        match message {
            Message::Prepare { term, .. }
            | Message::Promise { term, .. }
            | Message::Accepted { term, .. }
            | Message::Preempted { term }
            | Message::Confirmed { term, .. }
                if disk.promised < *term =>
            {
                Err("the promise of this term is not on its disk")
            }
            Message::Promise { accepted, .. } if !disk.holds_all(accepted) => {
                Err("the votes that it reports are not those on its disk")
            }
            Message::Promise { compacted, .. } if gone < *compacted => Err("its snapshot is not on its disk"),
            Message::Accepted { term, slots }
                if slots.iter().any(|at| *at > gone && disk.entry(*at).is_none_or(|entry| entry.term < *term)) =>
            {
                Err("the accepted entries are not on its disk")
            }
            Message::Decision { slots, .. } if !disk.holds_all(slots) => {
                Err("the chosen entries in the message are not those on its disk")
            }
            Message::Snapshot { snapshot } if disk.snapshot.as_ref() != Some(snapshot) => {
                Err("the snapshot is not on its disk")
            }
            Message::Accept { term, .. } | Message::Confirm { term, .. } => {
                Ok(Requires::FactOfSender(LogFact::Elected { term: *term }))
            }
            Message::Prepare { .. }
            | Message::Promise { .. }
            | Message::Accepted { .. }
            | Message::Preempted { .. }
            | Message::Confirmed { .. }
            | Message::CatchUp { .. }
            | Message::Snapshot { .. }
            | Message::Decision { .. } => Ok(Requires::Nothing),
        }
    }
}

/// Returns the latest configuration in a snapshot.
fn last_members(snapshot: &Snapshot<Configurations>) -> Option<Configuration> {
    snapshot.configuration.as_ref().and_then(|known| known.last()).map(|(_, last)| *last)
}
