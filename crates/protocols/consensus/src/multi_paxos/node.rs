//! Multi-Paxos as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is sent.

use crate::multi_paxos::election::owns;
use crate::multi_paxos::{
    Bug, Change, Config, Configurations, Disk, Message, MultiPaxos, Phase1, Role, Timer, View, bugs, features,
};
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, FormerBehaviour, Harness, MemberKeys, Nanos, Need, Node,
    NodeId, NotDurable, PlantedBug, Protocol, Record, RequestId, Requires, Revision, StateConstraint, schema_of,
};
use splitbrain_core::spec::picture::Votes;
use splitbrain_families::replicated_log::{Command, Configuration, Entry, Index, LogFact, ReplicatedLog, Term};
use splitbrain_families::store::Op;
use splitbrain_parts::machine::Machine;
use splitbrain_parts::membership::needed_voters;
use splitbrain_parts::snapshot::Snapshot;

impl MultiPaxos {
    pub(super) fn start_as(is_hosted: bool, cx: &mut Context<Self>) -> Self {
        let first = cx.config().first_members(cx.nodes());
        let pristine = cx.stable().promised == Term(0) && cx.stable().last_index() == Index(0);
        if let (true, Some(members)) = (pristine, first)
            && members.votes(cx.id())
        {
            let command = Command::Reconfigure(members, cx.config().change_after());
            cx.write(Change::Decide { index: Index(1), entry: Entry { term: Term(0), command } });
        }
        let mut node = MultiPaxos {
            is_hosted,
            role: Role::Follower,
            leader: None,
            heard: Term(0),
            granted: false,
            commit: Index(0),
            applied: Index(0),
            machine: Machine::default(),
            members: first.map(|_| Configurations::default()),
        };
        node.await_leader(cx);
        if !cx.config().bugs.makes_if(Bug::RestartForgetsLease, || cx.stable().promised > Term(0)) {
            node.grant(cx);
        }
        node.restore(cx);
        let begins = cx.stable().entry(Index(1)).is_some_and(|entry| entry.term == Term(0));
        node.commit_to(cx.stable().commit.max(Index(u64::from(begins))), cx);
        let owned = owns(cx.id(), cx.stable().promised, cx.nodes());
        if owned && cx.config().bugs.makes(Bug::TermUsedAgain) {
            node.lead(Phase1::default(), cx);
        }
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
        self.note_heard(from);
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
            Timer::Grant => self.granted = false,
            Timer::Administrator => self.change_members(cx),
        }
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

    splitbrain_core::former_names!(Node);
}

/// Returns the latest configuration in a snapshot.
fn last_members(snapshot: &Snapshot<Configurations>) -> Option<Configuration> {
    snapshot.configuration.as_ref().and_then(|known| known.last()).map(|(_, last)| *last)
}

impl Protocol for MultiPaxos {
    const ABOUT: &'static str = "a replicated log with a leader and one Paxos instance per slot";
    const SOURCE: &'static str =
        "van Renesse & Altınbüken 2015 (PMMC); Chandra, Griesemer & Redstone 2007; Lamport 2001";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const FORMER_BEHAVIOURS: &'static [FormerBehaviour] = &[
        FormerBehaviour {
            revision: Revision::Third,
            difference: "a leader writes each commit index at once",
            is_mistake: false,
        },
        FormerBehaviour {
            revision: Revision::Second,
            difference: "a leader stays in office when a higher term has chosen a slot",
            is_mistake: true,
        },
    ];
    const MEMBERS: Option<MemberKeys> = Some(MemberKeys::administered("voters", "membership"));
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["batch", "bugs", "election_timeout", "heartbeat", "reads", "snapshot_every", "sometimes"]);
    // These are rules of Raft's log. Here a leader fills single slots, and new members count α slots later.
    const INAPPLICABLE_CHECKS: &'static [&'static str] =
        &["leader-append-only", "one-change-at-a-time", "removed-leader-resigns", "newcomers-caught-up"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("snapshots", &["Compacted", "Installed"]),
        ("sudden-snapshots", &["Compacted"]),
        ("hasty-changes", &["settled-configuration"]),
    ];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[
        StateConstraint {
            name: "elections",
            text: "terms up to t3, 1 slot",
            within: |_, disk| disk.promised.0 <= 3 && disk.last_index().0 <= 1,
        },
        StateConstraint {
            name: "two-terms",
            text: "terms up to t2, 1 slot",
            within: |_, disk| disk.promised.0 <= 2 && disk.last_index().0 <= 1,
        },
        StateConstraint {
            name: "two-slots",
            text: "terms up to t2, 2 slots",
            within: |_, disk| disk.promised.0 <= 2 && disk.last_index().0 <= 2,
        },
    ];
    const APPEND: Option<&'static str> = Some("Accepted");

    fn features() -> Vec<Feature> {
        features::features()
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

    /// An acceptor rejects every ballot below its promise.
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

    /// After a membership change, clients may have to wait for a new leader.
    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let elections = if config.membership.is_some() { 20 } else { 0 };
        // Lost proposals are repeated with the heartbeats, one batch at a time.
        // A client has up to two open proposals, because it may have repeated its request.
        let repeats = config.heartbeat * u64::from(delays.clients / config.batch) * 2;
        Some(config.timeouts().steady_bound(delays, config.queue(delays.clients), elections) + repeats)
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let queue = config.queue(delays.clients);
        config.membership.is_none().then(|| config.timeouts().average_bound(delays, queue))
    }

    fn heard_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        config.timeouts().heard_bound(delays).filter(|_| config.membership.is_none())
    }

    fn batch(config: &Config) -> u64 {
        u64::from(config.batch.min(config.window().unwrap_or(u32::MAX)))
    }

    splitbrain_core::former_names!(Protocol);
}
