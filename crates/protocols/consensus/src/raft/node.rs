//! Raft as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is sent.

use crate::raft::{Bug, Change, Config, Disk, Message, Raft, Reads, Role, Timer, View, bugs, features};
use splitbrain_core::compact::Cached;
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, Harness, MemberKeys, Nanos, Need, Node, NodeId, NotDurable,
    PlantedBug, Protocol, Record, RequestId, Requires, StateConstraint, schema_of,
};
use splitbrain_core::spec::picture::Votes;
use splitbrain_families::replicated_log::{Command, Entry, Index, LogFact, ReplicatedLog, Term};
use splitbrain_families::store::Op;
use splitbrain_parts::machine::Machine;
use splitbrain_parts::membership::needed_voters;
use splitbrain_parts::snapshot::Snapshot;

impl Node for Raft {
    type Family = ReplicatedLog;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    /// "When servers start up, they begin as followers" (5.2). If the members can change, the log of each first member
    /// starts with the first configuration (thesis, 4.4).
    fn start(cx: &mut Context<Self>) -> Self {
        let first = cx.config().first_members(cx.nodes());
        let pristine = cx.stable().term == Term(0) && cx.stable().last_index() == Index(0);
        if let (true, Some(members)) = (pristine, first)
            && members.votes(cx.id())
        {
            let entry = Entry { term: Term(0), command: Command::Configure(members) };
            cx.write(Change::Append { index: Index(1), entry });
        }
        let mut node = Raft {
            role: Role::Follower,
            voted_for: cx.stable().voted_for,
            leader: None,
            recent: false,
            is_hosted: false,
            commit: Index(0),
            applied: Index(0),
            machine: Machine::default(),
            missing: Cached(0),
            members: first.map(|_| cx.stable().configuration().unwrap_or_default()),
        };
        if let Some(snapshot) = cx.stable().snapshot.clone() {
            node.load(&snapshot, cx);
        }
        node.await_leader(cx);
        if cx.config().remembers_leaders() && !cx.config().bugs.makes(Bug::RestartForgetsLeader) {
            node.remember_leader(cx);
        }
        node.lead_on_by_mistake(cx);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        if self.ignores(&message, cx) {
            return;
        }
        // Figure 2, rules for all servers: "If RPC request or response contains term T > currentTerm: set currentTerm =
        // T, convert to follower."
        if message.term() > cx.stable().term {
            self.adopt_term(message.term(), cx);
        }
        match message {
            Message::RequestVote { term, last_index, last_term }
            | Message::RequestVoteNow { term, last_index, last_term } => {
                self.on_request_vote(from, term, (last_term, last_index), cx);
            }
            Message::Vote { term, granted } => self.on_vote(from, term, granted, cx),
            Message::AppendEntries { term, prev_index, prev_term, entries, leader_commit } => {
                self.on_append_entries(from, term, (prev_index, prev_term), entries, leader_commit, cx);
            }
            Message::AppendResponse { term, success, index } => {
                self.on_append_response(from, term, success, index, cx);
            }
            Message::Conflict { term, conflict_term, index } => {
                self.on_conflict(from, term, conflict_term, index, cx);
            }
            Message::InstallSnapshot { term, snapshot } => self.on_install_snapshot(from, term, snapshot, cx),
            Message::PreVote { term, last_index, last_term } => {
                self.on_pre_vote(from, term, (last_term, last_index), cx);
            }
            Message::PreVoteResponse { term, granted } => self.on_pre_vote_response(from, term, granted, cx),
            Message::TimeoutNow { term } => self.on_timeout_now(term, cx),
            Message::Confirm { term, round } => self.on_confirm(from, term, round, cx),
            Message::Confirmed { term, round } => self.on_confirmed(from, term, round, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Election => self.on_election_timeout(cx),
            Timer::Heartbeat => self.send_heartbeats(cx),
            Timer::Recency => self.recent = false,
            Timer::Quorum => self.check_quorum(cx),
            Timer::Administrator => self.want_members(cx),
            Timer::Transfer => self.on_transfer_time(cx),
        }
    }

    const NOTIFY_ON_SYNC: bool = true;

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        self.on_own_append(durable.last_index(), cx);
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.on_client_request(request, op, cx);
    }

    fn view(&self, disk: &Disk) -> View {
        self.look(disk)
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
        let elected = |term: Term| Ok(Requires::FactOfSender(LogFact::Elected { term }));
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
            Message::AppendResponse { .. } | Message::Conflict { .. } | Message::Confirmed { .. } => {
                Ok(Requires::Nothing)
            }
            Message::InstallSnapshot { snapshot, .. } if disk.snapshot_index() < snapshot.index => {
                Err("the snapshot is not on its disk")
            }
            Message::AppendEntries { term, .. }
            | Message::InstallSnapshot { term, .. }
            | Message::TimeoutNow { term }
            | Message::Confirm { term, .. } => elected(*term),
        }
    }

    splitbrain_core::former_names!(Node);
    const HEARS_SYNCS: bool = Self::NOTIFY_ON_SYNC;
}

impl Protocol for Raft {
    const ABOUT: &'static str = "a replicated log with a strong leader: elections, replication, sessions";
    const SOURCE: &'static str = "Ongaro & Ousterhout 2014 (extended version), sections 5 to 8; Ongaro's thesis 2014";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const MEMBERS: Option<MemberKeys> = Some(MemberKeys::administered("voters", "membership"));
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&[
        "batch",
        "bugs",
        "check_quorum",
        "clock_drift",
        "election_timeout",
        "fast_backtracking",
        "heartbeat",
        "lazy_append",
        "max_inflight",
        "pre_vote",
        "reads",
        "snapshot_every",
        "sometimes",
        "transfer",
    ]);
    // Raft has no independent slots: the latest configuration in its log applies at once.
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &["settled-configuration"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("snapshots", &["Compacted", "Installed"]),
        ("frequent-snapshots", &["Compacted", "Installed"]),
        ("sudden-snapshots", &["Compacted"]),
        ("transfer", &["HandedOver", "in-due-time"]),
        ("lease-and-transfer", &["HandedOver"]),
        ("moves", &["one-change-at-a-time", "newcomers-caught-up"]),
    ];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[
        StateConstraint {
            name: "elections",
            text: "term t1, logs of up to 1 entry",
            within: |_, disk| disk.term.0 <= 1 && disk.last_index().0 <= 1,
        },
        StateConstraint {
            name: "replication",
            text: "terms up to t2, logs of up to 2 entries",
            within: |_, disk| disk.term.0 <= 2 && disk.last_index().0 <= 2,
        },
        // Figure 8 of the paper needs four leaders in turn.
        StateConstraint {
            name: "four-terms",
            text: "terms up to t4, logs of up to 2 entries",
            within: |_, disk| disk.term.0 <= 4 && disk.last_index().0 <= 2,
        },
    ];

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        match config.reads {
            Reads::Lease => Vec::new(),
            Reads::Log | Reads::ReadIndex => vec![("clock_drift", "`reads` is not `lease`")],
        }
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        config.check(nodes)
    }

    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        needed_voters(config.voters.as_deref(), config.membership.as_ref(), nodes)
    }

    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        config.timeouts().deadlines()
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    /// "If a server receives a request with a stale term number, it rejects the request." (5.1)
    fn harness(config: &Config, _: u32) -> Harness {
        let mut harness = Harness::default();
        harness.administrator = config.membership.is_some().then_some("membership");
        harness.ignores_deposed_leaders = true;
        harness
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.election_timeout.min
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        config.timeouts().liveness_bound(nodes, delays)
    }

    fn recovery_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        config.timeouts().recovery_bound(delays)
    }

    /// After a membership change or a transfer, clients may have to wait for a new leader.
    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let elections = if config.membership.is_some() { 20 } else { u64::from(config.transfer.is_some()) * 4 };
        Some(config.timeouts().steady_bound(delays, config.queue(delays.clients), elections))
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let queue = config.queue(delays.clients);
        config.keeps_leaders().then(|| config.timeouts().average_bound(delays, queue))
    }

    fn heard_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        config.timeouts().heard_bound(delays).filter(|_| config.keeps_leaders())
    }

    /// A transfer takes three messages and two syncs. Twice that time leaves room for queues. While the members change,
    /// the successor may lose its vote.
    fn due_bound(config: &Config, delays: &Delays) -> Option<Nanos> {
        config.membership.is_none().then(|| (delays.message_max + delays.sync_max) * 6)
    }

    /// A deaf leader steps down, and nodes that hear from a leader ignore deaf candidates (thesis, 4.2.3 and 6.2).
    fn deaf_are_harmless(config: &Config) -> bool {
        config.check_quorum
    }

    /// Nodes that hear from the leader refuse to vote for a node that does not (thesis, 9.6).
    fn keeps_connected_leaders(config: &Config) -> bool {
        config.pre_vote && config.check_quorum
    }

    fn batch(config: &Config) -> u64 {
        u64::from(config.batch)
    }

    splitbrain_core::former_names!(Protocol);
}
