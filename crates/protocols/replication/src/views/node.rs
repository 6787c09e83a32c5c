//! The protocol as a [`Node`]: the start, the dispatch of events, and what must be on disk before a message is sent.

use crate::views::disk::fact_of;
use crate::views::{Change, Disk, Layout, Message, Server, Shared, Shown, Timer, View, ViewNode, ViewServer};
use serde_json::json;
use splitbrain_consensus::hosted::{self, HostsLog, Log, LogChange, LogMessage};
use splitbrain_consensus::raft;
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, Harness, Nanos, Need, Node, NodeId, NodeRole, NotDurable,
    Outcome, PlantedBug, Protocol, Record, RequestId, Requires, StateConstraint, schema_of,
};
use splitbrain_families::replicated_log::{LogFact, NodeSet, ReplicatedLog};
use splitbrain_families::store::Op;
use splitbrain_parts::leader_timeouts::LeaderTimeouts;
use splitbrain_parts::quorum::majority;
use splitbrain_parts::settings::check_count;

impl<L: Layout> Node for ViewNode<L> {
    type Family = ReplicatedLog;
    type Config = L::Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Shown;
    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        cx.write(Change::Life(cx.stable().life + 1));
        if L::shared(cx.config()).is_view_server(cx.id()) {
            return ViewNode::ViewServer(ViewServer::start(cx));
        }
        ViewNode::Server(Server::start(cx))
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match self {
            ViewNode::ViewServer(server) => match message {
                Message::Log(message) => server.on_log(from, message, cx),
                Message::Ping { view, end } => {
                    cx.fact(LogFact::Pinged { server: from, index: end.1, entry_term: end.0 });
                    server.on_ping(from, view, end, cx);
                }
                Message::Propose(view) => server.on_propose(view, cx),
                Message::NewView(_)
                | Message::Follow { .. }
                | Message::Agreement { .. }
                | Message::Append { .. }
                | Message::Appended { .. }
                | Message::Transfer { .. }
                | Message::Request(..)
                | Message::Confirm { .. }
                | Message::Confirmed { .. } => panic!("{message:?} from {from} is not for a view server"),
            },
            ViewNode::Server(server) => server.on_message(from, message, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match (self, timer) {
            (ViewNode::ViewServer(server), Timer::Views(timer)) => server.on_log_timer(timer, cx),
            (ViewNode::ViewServer(server), Timer::Ping) => server.check(cx),
            (ViewNode::Server(server), Timer::Ping) => server.on_ping_timer(cx),
            (ViewNode::Server(_), Timer::Views(_)) => panic!("{} is not a view server", cx.id()),
        }
    }

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        if let ViewNode::ViewServer(server) = self {
            server.on_synced(&durable.views, cx);
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        match self {
            ViewNode::ViewServer(server) => cx.reply(request, Outcome::Redirect(server.view().primary())),
            ViewNode::Server(server) => server.on_request(request, op, true, cx),
        }
    }

    fn view(&self, disk: &Disk) -> Shown {
        self.look(disk)
    }

    fn waits_for(&self, id: NodeId, _: u32, disk: &Disk) -> Option<String> {
        Some(self.waits(id, disk))
    }

    /// All servers in sync must have an entry, and they change during the run.
    fn configuration(config: &L::Config) -> Option<serde_json::Value> {
        Some(json!({ "quorums": "all", "membership": "by views", "in_sync_sets": L::guarantees(config) }))
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        fact_of(record).into_iter().for_each(emit);
    }

    fn check_durable(
        message: &Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<LogFact>, NotDurable> {
        if message.view().is_some_and(|view| view != disk.view.number) {
            return Err("its view is not the one on its disk");
        }
        match message {
            Message::Log(message) => disk.views.check_durable(message, from, to)?,
            Message::Follow { end, .. } | Message::Ping { end, .. } if *end != disk.end() => {
                return Err("its log on disk ends elsewhere");
            }
            Message::Appended { index, .. } if disk.log.last_index() < *index => {
                return Err("the entries that it acknowledges are not on its disk");
            }
            Message::Agreement { view, .. }
            | Message::Append { view, .. }
            | Message::Transfer { view, .. }
            | Message::Confirmed { view, .. } => {
                return Ok(Requires::FactOfAnyNode(LogFact::Elected { term: *view }));
            }
            Message::Ping { .. }
            | Message::NewView(_)
            | Message::Propose(_)
            | Message::Request(..)
            | Message::Follow { .. }
            | Message::Appended { .. }
            | Message::Confirm { .. } => {}
        }
        Ok(Requires::Nothing)
    }
}

impl<L: Layout> HostsLog for ViewNode<L> {
    type Group = ();
    type Command = View;

    fn log_config(config: &L::Config) -> &raft::Config {
        L::raft(config)
    }
    fn replicas(config: &L::Config, _: u32) -> u32 {
        L::shared(config).view_servers
    }
    fn log((): (), disk: &Disk) -> &Log<View> {
        &disk.views
    }
    fn log_mut((): (), disk: &mut Disk) -> &mut Log<View> {
        &mut disk.views
    }
    fn log_message((): (), message: LogMessage<View>) -> Message {
        Message::Log(message)
    }
    fn log_timer((): (), timer: raft::Timer) -> Timer {
        Timer::Views(timer)
    }
    fn log_record((): (), change: LogChange<View>) -> Change {
        Change::Views(change)
    }
}

impl<L: Layout> Protocol for ViewNode<L> {
    const ABOUT: &'static str = L::ABOUT;
    const SOURCE: &'static str = L::SOURCE;
    const BUGS: &'static [PlantedBug] = L::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["batch", "bugs", "ping", "raft", "snapshot_every"]);
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = L::FEATURE_SIGNS;
    /// The servers neither vote nor change their members through the log: the view service decides.
    const INAPPLICABLE_CHECKS: &'static [&'static str] =
        &["one-vote-per-term", "one-change-at-a-time", "settled-configuration"];
    const SIZES: &'static [u32] = &[6, 5, 7, 4];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[StateConstraint {
        name: "two-views",
        text: "views up to t2, the first leader of the view servers, and logs of up to three entries",
        within: |_, disk| disk.is_small(),
    }];

    const NOT_UNDER: &'static [&'static str] = L::NOT_UNDER;

    fn features() -> Vec<Feature> {
        L::features()
    }

    fn bugs(config: &L::Config) -> Vec<BugCount> {
        let of_raft = L::raft(config).bugs.counts().into_iter().map(|count| count.of_part("raft"));
        L::bugs(config).counts().into_iter().chain(of_raft).collect()
    }

    fn unused_options(_: &L::Config) -> Vec<(&'static str, &'static str)> {
        let why = "the view service does not read through Raft";
        vec![("raft.reads", why), ("raft.clock_drift", why)]
    }

    fn named_nodes(config: &L::Config, nodes: u32) -> Vec<NodeRole> {
        let shared = L::shared(config);
        let of_view = match L::PASSES_ON {
            true => vec![NodeRole::leader("head")],
            false => vec![NodeRole::leader("primary"), NodeRole::follower("backup")],
        };
        [
            of_view,
            NodeRole::group("server", shared.servers(nodes)),
            NodeRole::group("view-server", shared.view_servers()),
        ]
        .concat()
    }

    fn harness(config: &L::Config, nodes: u32) -> Harness {
        let mut harness = Harness::default();
        harness.peers = vec![L::shared(config).servers(nodes).collect()];
        L::raft(config).describe_machines(L::shared(config).view_servers, &mut harness);
        harness
    }

    /// The usual three view servers would leave a cluster of three no node for the data.
    fn complete_config(config: &mut serde_json::Map<String, serde_json::Value>, nodes: u32) {
        if nodes == 3 {
            config.entry("view_servers").or_insert(1.into());
        }
    }

    fn check_config(config: &L::Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let shared = L::shared(config);
        shared.check(nodes)?;
        L::check(config, nodes - shared.view_servers)?;
        hosted::check_config(L::raft(config), shared.view_servers)
    }

    fn not_guaranteed(config: &L::Config) -> Vec<&'static str> {
        L::not_guaranteed(config)
    }

    fn needs(config: &L::Config, nodes: u32) -> Vec<Need> {
        let shared = L::shared(config);
        let view_servers = Need::of("view servers", shared.view_servers(), majority(shared.view_servers));
        vec![view_servers, Need::of("servers", shared.servers(nodes), shared.min_in_sync)]
    }

    fn disk_groups(config: &L::Config, nodes: u32) -> Vec<Need> {
        let shared = L::shared(config);
        let mut groups = Self::needs(config, nodes);
        groups.push(Need::of("servers", shared.servers(nodes), majority(nodes - shared.view_servers)));
        groups
    }

    fn deadlines(config: &L::Config, _: u32) -> Vec<Deadline> {
        let Shared { ping, .. } = L::shared(config);
        let ping = Deadline { delay: ping, ..Deadline::of("ping", L::shared(config).dead_after(), 2, 4) };
        hosted::deadlines(L::raft(config)).into_iter().chain([ping]).collect()
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<L::Config>())
    }

    fn base_timeout(config: &L::Config) -> Nanos {
        L::shared(config).dead_after()
    }

    /// Some view changes after the recovery: servers that return are added one after the other.
    fn liveness_bound(config: &L::Config, nodes: u32, delays: &Delays) -> Nanos {
        let changes = L::shared(config).change(nodes, delays) * 4;
        Self::recovery_bound(config, nodes, delays) + changes + delays.retry_max * u64::from(nodes + 4)
    }

    /// The view servers elect a leader, which then notices that the primary is dead.
    fn recovery_bound(config: &L::Config, nodes: u32, delays: &Delays) -> Nanos {
        let (shared, raft) = (L::shared(config), L::raft(config));
        let raft = LeaderTimeouts { heartbeat: raft.heartbeat, election: raft.election_timeout };
        raft.recovery_bound(delays) + (shared.dead_after() + shared.change(nodes, delays)) * 4
    }

    fn steady_bound(config: &L::Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        let rounds = (delays.message_max + delays.sync_max) * u64::from(nodes + 4) * 4;
        Some(rounds + delays.refusal_max * 2 + L::shared(config).change(nodes, delays) * 4)
    }

    /// A server joins within twenty heartbeats. The view servers may first need some elections.
    fn due_bound(config: &L::Config, _: &Delays) -> Option<Nanos> {
        Some(L::shared(config).ping * 24 + L::raft(config).election_timeout.max * 5)
    }

    /// Twice the way to a server, on to the primary, through all servers, and back.
    ///
    /// The limit needs a network that is fast enough to keep the view, and a heartbeat that repeats all open entries.
    fn average_bound(config: &L::Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        let shared = L::shared(config);
        let keeps_view = delays.round_trip() + shared.ping < shared.ping * u64::from(shared.misses);
        if !keeps_view || delays.clients * 2 > shared.batch {
            return None;
        }
        let hops = u64::from(nodes - shared.view_servers + 3);
        let normal = (delays.message_max + delays.sync_max * 2) * hops * 2;
        if delays.clients == 1 {
            return Some(normal);
        }

        // The entries of several clients can overtake each other. Each link then waits for its next heartbeat.
        let full = View { in_sync: shared.servers(nodes).collect(), ..View::default() };
        let links = std::iter::successors(full.in_sync.last().copied(), |server| L::source(&full, *server)).skip(1);
        Some(normal + shared.ping * links.count() as u64)
    }

    fn batch(config: &L::Config) -> u64 {
        u64::from(L::shared(config).batch)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}

impl Shared {
    /// Returns the longest time for a new view: a server proposes it, the view servers agree, and the others follow.
    fn change(self, nodes: u32, delays: &Delays) -> Nanos {
        self.ping * 4 + (delays.message_max + delays.sync_max) * u64::from(nodes + 4) * 2
    }

    fn check(self, nodes: u32) -> Result<(), (&'static str, String)> {
        if nodes > NodeSet::NODES_MAX {
            return Err((
                "view_servers",
                format!("found a cluster of {nodes} nodes, expected at most {}", NodeSet::NODES_MAX),
            ));
        }
        if nodes <= self.view_servers {
            let (found, least) = (self.view_servers, self.view_servers.saturating_add(1));
            let why = format!("found {found} in a cluster of {nodes} nodes, expected at least {least} nodes");
            return Err(("view_servers", format!("{why}, or fewer view servers: only the other nodes have copies")));
        }
        check_count("view_servers", self.view_servers, 1..=nodes - 1, "without a view server, there is no primary")?;
        let servers = nodes - self.view_servers;
        check_count("spares", self.spares, 0..=servers - 1, "at least one server must begin in sync")?;
        check_count("min_in_sync", self.min_in_sync, 1..=servers, "it counts the servers with a copy")?;
        check_count("misses", self.misses, 1..=1000, "a server that misses more pings is dead")?;
        let positive =
            [("ping", self.ping > Nanos::ZERO), ("batch", self.batch > 0), ("snapshot_every", self.snapshot_every > 0)];
        match positive.iter().find(|(_, is_positive)| !is_positive) {
            Some((key, _)) => Err((key, "found 0, expected more".to_owned())),
            None => Ok(()),
        }
    }
}
