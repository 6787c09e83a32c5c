//! The protocol as a [`Node`]: the dispatch of events, what must be on disk, and the limits of time.

use crate::families::asynchronous_replication::{AsynchronousReplication, ReplicationFact};
use crate::redis_cache::config::Task;
use crate::redis_cache::disk::fact_of;
use crate::redis_cache::{
    Application, Change, Config, Disk, Message, Persistence, Sentinel, Server, View, annotations, bugs, database,
    features,
};
use serde_json::json;
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, Harness, Nanos, Need, Node, NodeId, NodeRole, NotDurable,
    Outcome, PlantedBug, Protocol, Record, RequestId, Requires, StateConstraint, schema_of,
};
use splitbrain_families::store::{Key, Op};
use splitbrain_parts::quorum::majority;

/// A node of the system.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum RedisCache {
    /// A Redis server.
    Server(Box<Server>),
    /// A sentinel.
    Sentinel(Sentinel),
    /// The database behind the cache.
    Database,
    /// An application that uses the cache and the database.
    Application(Application),
}

/// The context of a handler.
pub(super) type Cx<'a, 'b> = &'a mut Context<'b, RedisCache>;

/// A timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Server and sentinel: the next heartbeat.
    Tick,
    /// Sentinel: the next failover.
    Election,
    /// Master: a key expires.
    Expiry(Key),
    /// Master of a cache: the permission to fill a key ends.
    Lease(Key),
    /// Master: the time to wait for replicas is over.
    Wait(RequestId),
    /// Application: repeats a message.
    Retry(RequestId),
    /// First sentinel: the operator orders a failover.
    Planned,
    /// Master: its successor has not caught up in time.
    HandOver,
}

impl Node for RedisCache {
    type Family = AsynchronousReplication;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    fn start(cx: &mut Context<Self>) -> Self {
        cx.write(Change::Started { saves_first: cx.config().persistence == Persistence::Always });
        match cx.config().task(cx.id(), cx.nodes()) {
            Task::Server => RedisCache::Server(Box::new(Server::start(cx))),
            Task::Sentinel => RedisCache::Sentinel(Sentinel::start(cx)),
            Task::Database => RedisCache::Database,
            Task::Application => RedisCache::Application(Application::start()),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        if let Some(annotation) = annotations::of_message(from, &message, cx.config()) {
            cx.fact(annotation);
        }

        match self {
            RedisCache::Server(server) => server.on_message(from, message, cx),
            RedisCache::Sentinel(sentinel) => sentinel.on_message(from, message, cx),
            RedisCache::Database => database::on_message(from, message, cx),
            RedisCache::Application(application) => application.on_message(from, message, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        if let Some(annotation) = annotations::of_timer(timer, cx.stable()) {
            cx.fact(annotation);
        }

        match (self, timer) {
            (RedisCache::Server(server), Timer::Tick) => server.on_tick(cx),
            (RedisCache::Server(server), Timer::Expiry(key)) => server.on_expiry(key, cx),
            (RedisCache::Server(server), Timer::Lease(key)) => server.on_lease_end(key),
            (RedisCache::Server(server), Timer::Wait(request)) => server.on_wait_end(request, cx),
            (RedisCache::Server(server), Timer::HandOver) => server.on_handover_end(),
            (RedisCache::Sentinel(sentinel), Timer::Planned) => sentinel.on_planned(cx),
            (RedisCache::Sentinel(sentinel), Timer::Tick) => sentinel.on_tick(cx),
            (RedisCache::Sentinel(sentinel), Timer::Election) => sentinel.on_election(cx),
            (RedisCache::Application(application), Timer::Retry(request)) => application.on_retry(request, cx),
            (_, timer) => panic!("{} has no timer {timer:?}", cx.id()),
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        match self {
            RedisCache::Application(application) => application.on_request(request, op, cx),
            _ if cx.config().applications > 0 => {
                let applications: Vec<NodeId> = cx.config().applications(cx.nodes()).collect();
                let chosen = cx.choose(applications.len() as u64) as usize;
                cx.reply(request, Outcome::Redirect(applications[chosen]));
            }
            RedisCache::Server(server) => {
                if let Some(annotation) = annotations::of_use(op.key(), cx.config()) {
                    cx.fact(annotation);
                }
                server.on_request(request, op, cx);
            }
            RedisCache::Sentinel(_) | RedisCache::Database => {
                cx.reply(request, Outcome::Redirect(cx.stable().configuration.master));
            }
        }
    }

    fn view(&self, disk: &Disk) -> View {
        self.look(disk)
    }

    fn waits_for(&self, id: NodeId, _: u32, disk: &Disk) -> Option<String> {
        Some(self.waits(id, disk))
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        let mechanisms = json!({
            "applications": config.applications,
            "quorum": config.quorum,
            "ping": config.ping,
            "down_after": config.down_after,
            "failover_timeout": config.failover_timeout,
            "persistence": config.persistence,
            "backlog": config.backlog,
            "wait_timeout": config.wait_timeout,
            "min_replicas": config.min_replicas,
            "max_lag": config.max_lag,
            "ttl": config.ttl,
            "samples": config.samples,
            "planned_failover": config.planned_failover.map(|planned| planned.at),
            "lease": config.leases.then_some(config.retry * 4),
        });
        Some(json!({
            "servers": config.servers,
            "wait": config.wait,
            "max_keys": config.max_keys,
            "is_cache": config.applications > 0,
            "mechanisms": mechanisms,
        }))
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        if let Some(fact) = fact_of(record) {
            emit(fact);
        }
    }

    fn check_durable(
        message: &Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<ReplicationFact>, NotDurable> {
        disk.check(message, from, to).map(|()| Requires::Nothing)
    }
}

impl Protocol for RedisCache {
    const ABOUT: &'static str =
        "Redis as a store or cache: asynchronous replication, sentinels, expiry, eviction, WAIT";
    const SOURCE: &'static str = "Redis documentation: Redis replication, High availability with Redis Sentinel, WAIT";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&[
        "backlog",
        "bugs",
        "down_after",
        "failover_timeout",
        "max_lag",
        "min_replicas",
        "persistence",
        "ping",
        "quorum",
        "retry",
        "samples",
        "wait_timeout",
    ]);
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = features::SIGNS;
    const SIZES: &'static [u32] = &[6, 5, 8];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[StateConstraint {
        name: "two-epochs",
        text: "epochs up to e2, and up to two writes",
        within: |node, disk| node.is_small(disk),
    }];

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn mixed_configuration(config: &Config) -> Option<serde_json::Value> {
        let mut described = Self::configuration(config)?;
        described["mechanisms"].take();
        Some(described)
    }

    fn named_nodes(config: &Config, nodes: u32) -> Vec<NodeRole> {
        [
            vec![NodeRole::leader("master"), NodeRole::leader("primary"), NodeRole::follower("replica")],
            NodeRole::group("server", config.servers()),
            NodeRole::group("sentinel", config.sentinels(nodes)),
        ]
        .concat()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        config.check(nodes)
    }

    /// A failover can lose writes. Without leases, an old value can enter the cache.
    fn not_guaranteed(config: &Config) -> Vec<&'static str> {
        if config.leases { vec!["linearizable"] } else { vec!["linearizable", "no-late-fill"] }
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        config.unused_options()
    }

    /// Each role keeps its own data. The applications have none, but one of them must be able to start.
    fn disk_groups(config: &Config, nodes: u32) -> Vec<Need> {
        let mut groups = Self::needs(config, nodes);
        groups.push(Need::of("Redis servers:", config.servers(), majority(config.servers)));
        groups
    }

    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        let sentinels = majority(config.sentinel_count(nodes)).max(config.quorum);
        let copies = config.min_replicas.max(config.wait) + 1;
        let mut needs = vec![
            Need::of("Redis servers:", config.servers(), copies),
            Need::of("sentinels:", config.sentinels(nodes), sentinels),
        ];
        if config.applications > 0 {
            needs.push(Need::all("databases:", [config.database(nodes)]));
            needs.push(Need::of("applications:", config.applications(nodes), 1));
        }
        needs
    }

    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        let of_ping = |key, time| Deadline { delay: config.ping, ..Deadline::of(key, time, 2, 2) };
        let mut deadlines = vec![
            of_ping("down_after", config.down_after),
            Deadline { delay: config.ping * 2, ..Deadline::of("failover_timeout", config.failover_timeout, 4, 4) },
        ];
        if config.wait > 0 {
            deadlines.push(Deadline::of("wait_timeout", config.wait_timeout, 2, 3));
        }
        if config.min_replicas > 0 {
            deadlines.push(of_ping("max_lag", config.max_lag));
        }
        if config.applications > 0 {
            deadlines.push(Deadline::of("retry", config.retry, 2, 2));
        }
        deadlines
    }

    fn harness(config: &Config, _: u32) -> Harness {
        let mut harness = Harness::default();
        harness.planned = config.planned_failover.map(|planned| ("planned_failover", planned.at));
        harness.peers = vec![config.servers().collect()];
        harness
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.down_after
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        config.liveness_bound(nodes, delays)
    }

    fn recovery_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        config.recovery_bound(delays)
    }

    fn steady_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        Some(config.steady_bound(nodes, delays))
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        Some(config.average_bound(delays))
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}
