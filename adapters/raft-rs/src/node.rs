//! The start of a node, and the dispatch of events.

use crate::convert::{conf_state, data_of, node, peer};
use crate::disk::{Change, Disk, facts_of};
use crate::message::{Sent, Timer, check_durable};
use crate::reads::PendingReads;
use crate::ready::Unsaved;
use crate::storage::Storage;
use crate::{Bug, Config, Reads, misuse};
use raft::{RawNode, ReadOnlyOption, SnapshotStatus, StateRole};
use serde::Serialize;
use splitbrain::node::{
    BugCount, Context, Deadline, Delays, Feature, Nanos, Need, Node, NodeId, NotDurable, Outcome, PlantedBug, Protocol,
    RequestId, Requires, SortedSet, Span, Wrapped, schema_of,
};
use splitbrain::parts::machine::Machine;
use splitbrain::parts::membership::needed_voters;
use splitbrain::parts::session::Standing;
use splitbrain::spec::replicated_log::{Configuration, Index, LogFact, NodeSet, ReplicatedLog, Term};
use splitbrain::spec::store::Op;
use std::collections::VecDeque;
use std::fmt;

/// A server that uses raft-rs.
pub struct RaftRs {
    pub(crate) raw: RawNode<Storage>,
    pub(crate) store: Machine,
    /// The last applied entry.
    pub(crate) applied: u64,
    /// The last entry that the node has reported as committed.
    pub(crate) committed: u64,
    /// The term in which the node leads.
    pub(crate) leads: Option<u64>,
    /// The requests that wait for their entries.
    pub(crate) asked: SortedSet<RequestId>,
    pub(crate) reads: PendingReads,
    /// What the library has been told to be written, but not yet to be durable.
    pub(crate) unsaved: VecDeque<Unsaved>,
    /// The number of the last `Ready` before the node started.
    pub(crate) ready_before: u64,
    /// The election timeout in ticks, and the term, role and number of campaigns for which it was drawn.
    pub(crate) timeout: Option<(usize, (u64, StateRole, u64))>,
    pub(crate) campaigns: u64,
    /// The voters that the administrator wants, while new ones still receive the log as learners.
    pub(crate) wanted: Option<NodeSet>,
}

pub(crate) type Cx<'a, 'b> = &'a mut Context<'b, RaftRs>;

impl RaftRs {
    pub(crate) fn is_leader(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }

    /// Replaces the election timeout, which the library has drawn from the generator of the thread.
    pub(crate) fn draw_timeout(&mut self, cx: Cx) {
        let drawn_for = (self.raw.raft.term, self.raw.raft.state, self.campaigns);
        let ticks = match self.timeout {
            Some((ticks, same)) if same == drawn_for => ticks,
            _ => {
                let Span { min, max } = cx.config().election_timeout;
                let [min, max] = [min, max].map(|time| cx.config().ticks(time));
                min + cx.choose((max - min) as u64) as usize
            }
        };
        self.timeout = Some((ticks, drawn_for));
        self.raw.raft.set_randomized_election_timeout(ticks);
    }
}

/// Returns the settings of the library.
fn library_config(id: NodeId, config: &Config, applied: u64) -> raft::Config {
    let ticks = |time| config.ticks(time);
    raft::Config {
        election_tick: ticks(config.election_timeout.min),
        min_election_tick: ticks(config.election_timeout.min),
        max_election_tick: ticks(config.election_timeout.max),
        heartbeat_tick: ticks(config.heartbeat),
        pre_vote: config.pre_vote,
        check_quorum: config.check_quorum,
        max_size_per_msg: config.message_bytes,
        max_inflight_msgs: config.max_inflight,
        batch_append: config.batch_append,
        skip_bcast_commit: config.skip_bcast_commit,
        read_only_option: match config.reads {
            Reads::Log | Reads::ReadIndex => ReadOnlyOption::Safe,
            Reads::Lease => ReadOnlyOption::LeaseBased,
        },
        applied,
        ..raft::Config::new(peer(id))
    }
}

impl Node for RaftRs {
    type Family = ReplicatedLog;
    type Config = Config;
    type Stable = Disk;
    type Message = Wrapped<Sent>;
    type Timer = Timer;
    type View = View;

    fn start(cx: Cx) -> Self {
        let first = cx.config().first_members(cx.nodes());
        if let (0, Some(members)) = (cx.stable().base.0, first) {
            cx.write(Change::Begin(members));
        }
        let all = Configuration::of(NodeId::all(cx.nodes()).collect::<NodeSet>());
        let disk = cx.stable().clone();
        let (base, ready_before, snapshot) = (disk.base, disk.ready, disk.snapshot.clone());
        let storage = Storage { disk, first: conf_state(&first.unwrap_or(all)), needs_snapshot: false.into() };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let raw = RawNode::new(&library_config(cx.id(), cx.config(), base.0), storage, &logger);
        let mut node = RaftRs {
            raw: raw.expect("the settings were checked"),
            store: Machine::default(),
            applied: base.0,
            committed: base.0,
            leads: None,
            asked: SortedSet::new(),
            reads: PendingReads::new(if cx.config().reads == Reads::Log { 0 } else { cx.choose(u64::MAX) }),
            unsaved: VecDeque::new(),
            ready_before,
            timeout: None,
            campaigns: 0,
            wanted: None,
        };
        if let Some(snapshot) = snapshot {
            if !cx.config().bugs.makes(Bug::StoreLostAtRestart) {
                node.store = snapshot.machine.clone();
            }
            let (index, term) = (Index(base.0), Term(cx.stable().term));
            cx.fact(LogFact::Committed { index, entry_term: Term(base.1), term });
            cx.fact(LogFact::Applied { index, state: node.store.hash() });
        }
        cx.set_timer(Timer::Tick, Span::new(Nanos(1), cx.config().tick));
        node.work(cx);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Wrapped<Sent>, cx: Cx) {
        if let Some(limit) = cx.config().unreachable_after.filter(|_| self.is_leader()) {
            cx.set_timer(Timer::Unreachable(from), limit);
        }
        // An error only says that the library has ignored the message.
        let _ = self.raw.step(message.0.0);
        self.work(cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: Cx) {
        match timer {
            Timer::Tick => {
                cx.set_timer(Timer::Tick, cx.config().tick);
                if self.raw.tick() && !self.is_leader() {
                    self.campaigns += 1;
                }
            }
            Timer::Snapshot(to) => self.raw.report_snapshot(peer(to), SnapshotStatus::Failure),
            Timer::Unreachable(to) => self.raw.report_unreachable(peer(to)),
            Timer::Administrator => self.change_members(cx),
            Timer::Transfer => self.transfer(cx),
        }
        self.work(cx);
    }

    const NOTIFY_ON_SYNC: bool = true;

    fn on_synced(&mut self, durable: &Disk, cx: Cx) {
        self.on_saved(durable.ready, cx);
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: Cx) {
        let leader = self.raw.raft.leader_id;
        if leader == 0 {
            return cx.reply(request, Outcome::Refused("no leader is known"));
        }
        if let (Op::Get(key), true) = (op, cx.config().reads != Reads::Log)
            && (self.is_leader() || cx.config().follower_reads)
        {
            self.read(request, key);
            return self.work(cx);
        }
        if !self.is_leader() {
            return cx.reply(request, Outcome::Redirect(node(leader)));
        }
        match self.store.standing(request) {
            Standing::Executed(reply) => return cx.reply(request, Outcome::Done(reply.clone())),
            Standing::Stale => return cx.reply(request, Outcome::Unknown),
            Standing::Fresh => {}
        }
        if self.asked.contains(&request) {
            return;
        }
        match self.raw.propose(Vec::new(), data_of(request, &op)) {
            Ok(()) => _ = self.asked.insert(request),
            Err(_) => cx.reply(request, Outcome::Refused("the library has dropped the proposal")),
        }
        self.work(cx);
    }

    fn view(&self, disk: &Disk) -> View {
        let raft = &self.raw.raft;
        View {
            role: format!("{:?}", raft.state).to_lowercase(),
            term: raft.term,
            vote: (disk.vote != 0).then(|| node(disk.vote)),
            leader: (raft.leader_id != 0).then(|| node(raft.leader_id)),
            last: raft.raft_log.last_index(),
            commit: raft.raft_log.committed,
            applied: self.applied,
            members: format!("{:?}", raft.prs().conf().to_conf_state().voters),
        }
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        serde_json::to_value(config).ok()
    }

    fn waits_for(&self, _: NodeId, _: u32, disk: &Disk) -> Option<String> {
        let View { commit, applied, last, members, .. } = self.view(disk);
        let leader = self.view(disk).leader.map_or("no leader".to_owned(), |leader| format!("leader {leader}"));
        let view = self.view(disk);
        Some(format!("{view}, {leader}, last i{last}, commit i{commit}, applied i{applied}, voters {members}"))
    }

    fn facts_of(record: &Change, emit: &mut impl FnMut(LogFact)) {
        facts_of(record, emit);
    }

    fn check_durable(
        message: &Wrapped<Sent>,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<LogFact>, NotDurable> {
        check_durable(message, from, to, disk)
    }
}

/// A summary of the node's state.
#[derive(Debug, Serialize)]
#[expect(missing_docs, reason = "the names are those of raft-rs")]
pub struct View {
    pub role: String,
    pub term: u64,
    pub vote: Option<NodeId>,
    pub leader: Option<NodeId>,
    pub last: u64,
    pub commit: u64,
    pub applied: u64,
    pub members: String,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} t{}", self.role, self.term)
    }
}

impl Protocol for RaftRs {
    const ABOUT: &'static str = "tikv's library raft-rs 0.7 in a small application";
    const SOURCE: &'static str = "https://docs.rs/raft/0.7.0";
    const BUGS: &'static [PlantedBug] = misuse::BUGS;

    fn features() -> Vec<Feature> {
        crate::config::features()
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

    /// A leader notices only after up to two election timeouts that it has lost its majority, but the others wait for
    /// one. So a lease does not even prevent stale reads if all clocks are perfect.
    fn not_guaranteed(config: &Config) -> Vec<&'static str> {
        if config.reads == Reads::Lease { vec!["replies-match-model", "linearizable"] } else { Vec::new() }
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.election_timeout.min
    }

    /// A follower that needs a snapshot may have to wait until the leader reports a lost one.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        config.timeouts().liveness_bound(nodes, delays) + config.election_timeout.max * 8
    }

    fn recovery_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        config.timeouts().recovery_bound(delays)
    }

    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let elections = if config.membership.is_some() { 20 } else { u64::from(config.transfer.is_some()) * 4 };
        Some(config.timeouts().steady_bound(delays, u64::from(delays.clients), elections))
    }

    fn heard_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        config.timeouts().heard_bound(delays).filter(|_| config.keeps_leaders())
    }

    /// Without pre-votes, a deaf candidate can prevent every election: its requests raise the term, and raft-rs then
    /// starts the election timeouts of all voters again. (In the paper, only a granted vote does so.)
    fn deaf_are_harmless(config: &Config) -> bool {
        config.check_quorum && config.pre_vote
    }

    fn keeps_connected_leaders(config: &Config) -> bool {
        config.pre_vote && config.check_quorum
    }
}
