//! Raft as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is sent.

use crate::raft::disk::LogPosition;
use crate::raft::state::LatestConfiguration;
use crate::raft::{Change, Config, Disk, Message, Raft, Role, Timer, View};
use splitbrain_core::compact::Cached;
use splitbrain_core::marks::planted;
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Context, Fact, Node, NodeId, NotDurable, Record, RequestId, Requires};
use splitbrain_core::programs::external::Event;
use splitbrain_core::spec::picture::Votes;
use splitbrain_families::replicated_log::{Command, Entry, Index, LogFact, ReplicatedLog, Term};
use splitbrain_families::store::Op;
use splitbrain_parts::machine::Machine;
use splitbrain_parts::snapshot::Snapshot;

impl Node for Raft {
    type Family = ReplicatedLog;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    /// "When servers start up, they begin as followers" (5.2).
    fn start(cx: &mut Context<Self>) -> Self {
        // If the members can change, the log of each first member starts with the first configuration (thesis, 4.4).
        let first = cx.config().first_members(cx.nodes());
        let is_new = cx.stable().term == Term(0) && cx.stable().last_index() == Index(0);

        // A node that has lost its disk would found a second cluster.
        let founds = is_new && cx.config().bootstrap;
        planted!(cx, Bug::NewDiskFoundsCluster => let founds = is_new);
        if let Some(members) = first.filter(|members| founds && members.votes(cx.id())) {
            let entry = Entry { term: Term(0), command: Command::Configure(members) };
            cx.write(Change::Append { index: Index(1), entry });
        }

        // The commit index is volatile. The leader will tell it, and the node then applies its log again.
        let mut node = Raft {
            role: Role::Follower,
            voted_for: cx.stable().voted_for,
            leader: None,
            has_recent_leader: false,
            leader_commit: Index(0),
            is_hosted: false,
            commit_index: Index(0),
            last_applied: Index(0),
            state_machine: Machine::default(),
            missing_acks: Cached(0),
            configuration: first.map(|_| LatestConfiguration::default()),
        };
        node.restore_configuration(cx);
        if let Some(snapshot) = cx.stable().snapshot.clone() {
            node.load_snapshot(&snapshot, cx);
        }

        node.reset_election_timer(cx);
        node.remember_leader(cx);
        planted!(cx, Bug::RestartForgetsLeader if node.has_recent_leader => node.forget_leader(cx));
        planted!(cx, Bug::LeadsOnAfterRestart if node.has_led(cx) => node.become_leader(cx));
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        // This comes first, because the term of an ignored candidate must not depose the leader.
        if self.ignores(from, &message, cx) {
            return;
        }

        // Figure 2, rules for all servers: "If RPC request or response contains term T > currentTerm: set currentTerm =
        // T, convert to follower." So no handler below sees a higher term.
        if message.term() > cx.stable().term {
            self.adopt_term(message.term(), cx);
        }

        match message {
            Message::RequestVote { term, last_index, last_term }
            | Message::RequestVoteNow { term, last_index, last_term } => {
                self.on_request_vote(from, term, LogPosition { term: last_term, index: last_index }, cx);
            }
            Message::Vote { term, granted } => self.on_vote(from, term, granted, cx),
            Message::AppendEntries { term, prev_index, prev_term, entries, leader_commit } => {
                let prev = LogPosition { term: prev_term, index: prev_index };
                self.on_append_entries(from, term, prev, entries, leader_commit, cx);
            }
            Message::AppendResponse { term, success: true, index } => self.on_append_success(from, term, index, cx),
            Message::AppendResponse { term, index, .. } => self.on_append_failure(from, term, index.next(), cx),
            Message::Conflict { term, conflict_term, index } => {
                let hint = Self::bypass_conflict(LogPosition { term: conflict_term, index }, cx);
                self.on_append_failure(from, term, hint, cx);
            }
            Message::InstallSnapshot { term, snapshot } => self.on_install_snapshot(from, term, snapshot, cx),
            Message::PreVote { term, last_index, last_term } => {
                self.on_pre_vote(from, term, LogPosition { term: last_term, index: last_index }, cx);
            }
            Message::PreVoteResponse { term, granted } => self.on_pre_vote_response(from, term, granted, cx),
            Message::TimeoutNow { term } => self.on_timeout_now(term, cx),
            Message::Confirm { term, round } => self.on_confirm(from, term, round, cx),
            Message::Confirmed { term, round } => self.on_confirmed(from, term, round, cx),
            Message::Heartbeat { term, commit_index, commit_term } => {
                self.on_heartbeat(from, term, LogPosition { term: commit_term, index: commit_index }, cx);
            }
            Message::HeartbeatResponse { term, lags } => self.on_heartbeat_response(from, term, lags, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Election => self.on_election_timeout(cx),
            Timer::Heartbeat => self.send_heartbeats(cx),
            Timer::Recency => self.has_recent_leader = false,
            Timer::Quorum => self.check_quorum(cx),
            Timer::Administrator => self.choose_members(cx),
            Timer::Transfer => self.on_transfer_timer(cx),
            Timer::TransferTo(successor) => self.transfer_to(successor, cx),
        }
    }

    fn timer_for(event: Event) -> Option<Timer> {
        let Event::Order(Order::Transfer(successor)) = event else { return None };
        Some(Timer::TransferTo(successor))
    }

    fn order_of(timer: Timer) -> Option<Order> {
        let Timer::TransferTo(successor) = timer else { return None };
        Some(Order::Transfer(successor))
    }

    const NOTIFY_ON_SYNC: bool = true;

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        self.on_own_append(durable.last_index(), cx);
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
        self.leads()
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
        let mut settings = serde_json::to_value(config).ok()?;
        settings["reconfigures_at_append"] = true.into();
        Some(settings)
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        emit(match record {
            Change::Term(term) => LogFact::TermAdopted { term: *term },
            Change::Vote { term, candidate } => LogFact::Voted { term: *term, candidate: *candidate },
            Change::Append { index, entry } => LogFact::Appended { index: *index, entry: *entry },
            Change::Truncate { last } => LogFact::Truncated { last: *last },
            Change::Compact(snapshot) => {
                let Snapshot { index, term: entry_term, configuration: members, .. } = **snapshot;
                LogFact::Compacted { index, entry_term, state: snapshot.machine.hash(), members }
            }
            Change::Install { snapshot, keep } => {
                let Snapshot { index, term: entry_term, configuration: members, .. } = **snapshot;
                LogFact::Installed { index, entry_term, state: snapshot.machine.hash(), members, kept: *keep }
            }
        });
    }

    /// Figure 2: persistent state is "updated on stable storage before responding to RPCs".
    fn check_durable(
        message: &Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<LogFact>, NotDurable> {
        if disk.term != message.term() {
            return Err("its term is not the one on its disk");
        }

        let log_ends = |index: Index, term: Term| (index, term) == (disk.last_index(), disk.last_term());
        match message {
            // Without its own vote on disk, the candidate could vote for another node after a crash.
            Message::RequestVote { .. } | Message::RequestVoteNow { .. } if disk.voted_for != Some(from) => {
                Err("its vote for itself is not on its disk")
            }
            Message::RequestVote { last_index, last_term, .. }
            | Message::RequestVoteNow { last_index, last_term, .. }
                if !log_ends(*last_index, *last_term) =>
            {
                Err("its log on disk does not end where the message says")
            }
            // A pre-vote is not binding, so the end of its log may not be on disk yet. The later `RequestVote` waits
            // for the disk.
            Message::RequestVote { .. } | Message::RequestVoteNow { .. } | Message::PreVote { .. } => {
                Ok(Requires::Nothing)
            }
            Message::Vote { granted: true, .. } if disk.voted_for != Some(to) => Err("the vote is not on its disk"),
            Message::Vote { .. } | Message::PreVoteResponse { .. } => Ok(Requires::Nothing),
            Message::AppendResponse { success: true, index, .. } if disk.last_index() < *index => {
                Err("the entries that it acknowledges are not on its disk")
            }
            Message::AppendResponse { .. }
            | Message::Conflict { .. }
            | Message::Confirmed { .. }
            | Message::HeartbeatResponse { .. } => Ok(Requires::Nothing),
            Message::InstallSnapshot { snapshot, .. } if disk.snapshot_index() < snapshot.index => {
                Err("the snapshot is not on its disk")
            }
            Message::AppendEntries { term, .. }
            | Message::InstallSnapshot { term, .. }
            | Message::TimeoutNow { term }
            | Message::Heartbeat { term, .. }
            | Message::Confirm { term, .. } => Ok(Requires::FactOfSender(LogFact::Elected { term: *term })),
        }
    }
}
