//! The start of a node, and the dispatch of events.

use crate::convert::{cluster, node, peer};
use crate::disk::{Change, Disk, Request, Start, facts_of};
use crate::message::{Message, Packet, check_durable};
use crate::storage::{Shared, Store};
use crate::workarounds::{Waiting, correct_start};
use crate::{Bug, Config, misuse};
use omnipaxos::{OmniPaxos, OmniPaxosConfig, ServerConfig};
use serde::Serialize;
use splitbrain::node::{
    BugCount, Context, Deadline, Delays, Feature, Nanos, Need, Node, NodeId, NotDurable, Outcome, PlantedBug, Protocol,
    RequestId, Requires, SortedSet, Span, Wrapped, schema_of,
};
use splitbrain::parts::connections::{Connections, Event, Patience};
use splitbrain::parts::machine::Machine;
use splitbrain::parts::membership::needed_voters;
use splitbrain::parts::session::Standing;
use splitbrain::spec::replicated_log::{LogFact, NodeSet, ReplicatedLog, Term};
use splitbrain::spec::store::{Op, Reply};
use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

/// A server that uses OmniPaxos.
pub struct OmniNode {
    /// The library. `None` if the node is not a member of the current configuration.
    pub(crate) library: Option<OmniPaxos<Request, Store>>,
    pub(crate) shared: Rc<RefCell<Shared>>,
    pub(crate) connections: Connections<Wrapped<Packet>>,
    pub(crate) store: Machine,
    /// The last applied entry.
    pub(crate) applied: u64,
    /// The last entry that the node has reported as decided.
    pub(crate) decided: u64,
    /// The ballot in which the node leads.
    pub(crate) leads: Option<Term>,
    /// The requests that wait for their entries.
    pub(crate) asked: SortedSet<RequestId>,
    /// The nodes that know how the current configuration began.
    pub(crate) informed: NodeSet,
    ticks: u64,
    waiting: Waiting,
}

pub(crate) type Cx<'a, 'b> = &'a mut Context<'b, OmniNode>;

/// A timer of the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Calls `tick`.
    Tick,
    /// Changes the members.
    Administrator,
}

impl OmniNode {
    /// Creates the library, if the node is a member of the current configuration.
    pub(crate) fn join(&mut self, cx: Cx) {
        let start = cx.stable().start.clone();
        let Some(start) = start.filter(|start| start.members.has(cx.id())) else { return };
        let config = cx.config();
        let server_config = ServerConfig {
            pid: peer(cx.id()),
            election_tick_timeout: config.ticks(config.election_timeout),
            resend_message_tick_timeout: config.ticks(config.resend),
            batch_size: config.batch,
            flush_batch_tick_timeout: config.ticks(config.flush),
            ..ServerConfig::default()
        };
        let cluster_config = cluster(start.configuration, start.members);
        let library = OmniPaxosConfig { cluster_config, server_config }.build(Store(self.shared.clone()));
        self.library = Some(library.expect("the settings were checked"));
    }

    fn on_packet(&mut self, from: NodeId, packet: Packet, cx: Cx) {
        let current = cx.stable().configuration();
        match packet {
            Packet::Library(configuration, mut message) => {
                if configuration >= current {
                    self.informed = self.informed.with(from);
                }
                if let Some(library) = self.library.as_mut().filter(|_| configuration == current) {
                    if cx.config().workarounds.stop_sign {
                        correct_start(&mut message, cx.stable().last());
                    }
                    library.handle_incoming(message);
                }
            }
            Packet::Start(start) => {
                if start.configuration > current {
                    self.join_later(start, cx);
                }
                cx.send(from, Message::Direct(Wrapped(Packet::Known(cx.stable().configuration()))));
            }
            Packet::Known(configuration) if configuration >= current => self.informed = self.informed.with(from),
            Packet::Known(_) => {}
        }
    }
}

impl Node for OmniNode {
    type Family = ReplicatedLog;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    fn start(cx: Cx) -> Self {
        cx.write(Change::Life);
        let first = cx.config().first_members(cx.nodes());
        let members = first.map_or_else(|| NodeId::all(cx.nodes()).collect(), |first| first.voters);
        if cx.stable().start.is_none() && members.has(cx.id()) {
            let (after, store) = (u64::from(first.is_some()), Machine::default());
            let start = Arc::new(Start { configuration: 1, members, after, store });
            cx.write(Change::Begin { start, is_new: false });
        }
        let disk = cx.stable().clone();
        let config = cx.config();
        let patience = Patience { repeat: config.ticks(config.repeat), give_up: config.ticks(config.give_up) };
        let mut node = OmniNode {
            library: None,
            connections: Connections::new(disk.lives, patience),
            store: (*disk.snapshot.1).clone(),
            applied: disk.snapshot.0,
            decided: 0,
            leads: None,
            asked: SortedSet::new(),
            informed: NodeSet::default(),
            ticks: 0,
            waiting: Waiting::default(),
            shared: Rc::new(RefCell::new(Shared {
                disk,
                written: Vec::new(),
                workaround: config.workarounds.delta_snapshot,
            })),
        };
        cx.set_timer(Timer::Tick, Span::new(Nanos(1), cx.config().tick));
        node.join(cx);
        node.work(cx);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: Cx) {
        match message {
            Message::Connected(segment) => self.connections.receive(from, segment),
            Message::Direct(packet) => self.on_packet(from, packet.0, cx),
        }
        self.work(cx);
        while let Some((peer_node, event)) = self.connections.next_event() {
            match event {
                Event::Message(packet) => self.on_packet(peer_node, packet.0, cx),
                Event::Reconnected => {
                    if let Some(library) = &mut self.library
                        && !cx.config().bugs.makes(Bug::ReconnectedNotCalled)
                    {
                        library.reconnected(peer(peer_node));
                    }
                }
                // The library sends what is still needed when the connection works again.
                Event::Lost(_) => {}
            }
            self.work(cx);
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: Cx) {
        match timer {
            Timer::Tick => {
                cx.set_timer(Timer::Tick, cx.config().tick);
                self.ticks += 1;
                self.connections.tick();
                if let Some(library) = &mut self.library {
                    library.tick();
                    let limit = cx.config().ticks(cx.config().election_timeout) * 10;
                    if cx.config().workarounds.abandoned_ballot && self.waiting.is_too_long(library, limit) {
                        library.try_become_leader();
                    }
                }
                if self.ticks.is_multiple_of(cx.config().ticks(cx.config().resend)) {
                    self.inform(cx);
                }
            }
            Timer::Administrator => self.change_members(cx),
        }
        self.work(cx);
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: Cx) {
        match self.store.standing(request) {
            Standing::Executed(reply) => return cx.reply(request, Outcome::Done(reply.clone())),
            Standing::Stale => return cx.reply(request, Outcome::Unknown),
            Standing::Fresh => {}
        }
        if let (Op::Get(key), true) = (op, cx.config().bugs.makes(Bug::ReadsLocally)) {
            return cx.reply(request, Outcome::Done(Reply::Value(self.store.value(key))));
        }
        let Some(library) = &mut self.library else {
            let member = cx.stable().start.as_ref().and_then(|start| start.members.nodes().next());
            return cx.reply(request, member.map_or(Outcome::Refused("it is not a member yet"), Outcome::Redirect));
        };
        let Some((leader, _)) = library.get_current_leader() else {
            return cx.reply(request, Outcome::Refused("no leader is known"));
        };
        if cx.config().append_once {
            if node(leader) != cx.id() {
                return cx.reply(request, Outcome::Redirect(node(leader)));
            }
            if self.leads.is_none() {
                return cx.reply(request, Outcome::Refused("it does not lead yet"));
            }
            if self.asked.contains(&request) {
                return;
            }
        }
        match library.append(Request { id: request, op }) {
            Ok(()) => _ = self.asked.insert(request),
            Err(_) => cx.reply(request, Outcome::Refused("the configuration ends")),
        }
        self.work(cx);
    }

    fn view(&self, disk: &Disk) -> View {
        let leader = self.library.as_ref().and_then(OmniPaxos::get_current_leader);
        let role = match (leader, self.leads) {
            (_, Some(_)) => "leader",
            (Some(_), None) => "follower",
            (None, None) => {
                if self.library.is_some() {
                    "new"
                } else {
                    "spare"
                }
            }
        };
        View {
            role,
            term: disk.promise.unwrap_or_default(),
            leader: leader.map(|(leader, _)| node(leader)),
            accepted: disk.accepted(),
            decided: self.decided,
            applied: self.applied,
            configuration: disk.configuration(),
        }
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        serde_json::to_value(config).ok()
    }

    fn waits_for(&self, _: NodeId, _: u32, disk: &Disk) -> Option<String> {
        let view = self.view(disk);
        let View { accepted, decided, applied, configuration, .. } = view;
        let leader = view.leader.map_or("no leader".to_owned(), |leader| format!("leader {leader}"));
        let logs = format!("accepted i{accepted}, decided i{decided}, applied i{applied}");
        Some(format!("{view}, {leader}, {logs}, configuration {configuration}"))
    }

    fn facts_of(record: &Change, emit: &mut impl FnMut(LogFact)) {
        facts_of(record, emit);
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Disk) -> Result<Requires<LogFact>, NotDurable> {
        check_durable(message, disk)
    }
}

/// A summary of the node's state.
#[derive(Debug, Serialize)]
#[expect(missing_docs, reason = "the names are those of the library")]
pub struct View {
    pub role: &'static str,
    pub term: Term,
    pub leader: Option<NodeId>,
    pub accepted: u64,
    pub decided: u64,
    pub applied: u64,
    pub configuration: u32,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.role, self.term)
    }
}

impl Protocol for OmniNode {
    const ABOUT: &'static str = "the library OmniPaxos 0.2 in a small application";
    const SOURCE: &'static str = "https://docs.rs/omnipaxos/0.2.4; Ng, Haridi & Carbone 2023";
    const BUGS: &'static [PlantedBug] = misuse::BUGS;
    const APPEND: Option<&'static str> = Some("Accepted");
    const SIZES: &'static [u32] = &[3, 5, 4, 2];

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
        vec![
            Deadline::of("election_timeout", config.election_timeout, 2, 4),
            Deadline { delay: config.tick, ..Deadline::of("give_up", config.give_up, 2, 4) },
        ]
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.election_timeout
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        Self::recovery_bound(config, nodes, delays) + delays.retry_max * u64::from(nodes + 4)
    }

    /// Broken connections must be noticed first. An election takes a few rounds of heartbeats.
    fn recovery_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        let round = (delays.message_max + delays.sync_max) * 2;
        config.election_timeout * 20 + (config.give_up + config.resend + config.repeat) * 3 + round * 20
    }

    fn steady_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        Some(Self::liveness_bound(config, nodes, delays))
    }

    /// One `AcceptSync` carries all entries that a follower lacks.
    fn batch(_: &Config) -> u64 {
        u64::MAX
    }
}
