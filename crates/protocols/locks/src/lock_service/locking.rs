//! The lock protocol as [`Locking`]: the dispatch of events, and its limits of time.

use crate::families::mutual_exclusion::{LeaseTerms, Lock, LockFact, Owner};
use crate::lock_service::client::Attempt;
use crate::lock_service::server::Server;
use crate::lock_service::session::Connection;
use crate::lock_service::{Command, Config, Message, Session, bugs};
use crate::parts::critical_section::on_raft::{self, OnRaft};
use crate::parts::critical_section::{
    Cx, Event, LockUser, Locking, ResourceBug, Shared, Timer as At, contended, unfenced,
};
use serde_json::json;
use splitbrain_consensus::hosted::{Log, LogChange, LogMessage};
use splitbrain_consensus::raft;
use splitbrain_core::node::{
    BugCount, Deadline, Delays, Feature, Nanos, Need, NodeId, NotDurable, PlantedBug, SortedMap,
};
use splitbrain_parts::features::{lost_node, other_settings};
use splitbrain_parts::quorum::majority;
use splitbrain_parts::settings::check_times;

/// The state of a lock server, or of the clients on a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Sessions {
    /// A lock server.
    server: Option<Server>,
    /// Clients: the index of the server that they ask.
    pub(super) asks: u32,
    /// Clients: the number of sessions since the node has started.
    pub(super) opened: u32,
    /// Clients: their sessions by number.
    pub(super) connections: SortedMap<u32, Connection>,
    /// Clients: the attempts by their numbers.
    pub(super) attempts: SortedMap<u32, Attempt>,
}

/// A node of this protocol.
pub type LockService = LockUser<Sessions>;

/// A timer of a lock server or of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Server: a timer of Raft.
    Raft(raft::Timer),
    /// Leader: it has not heard from a session for its timeout.
    Session(Session),
    /// Leader: the lock delay is over.
    Delay(Lock, u64),
    /// Client: sends the next keep-alive of a session.
    KeepAlive(u32),
    /// Client: the service may have ended the session.
    Lease(u32),
    /// Client: it could not save the session.
    Grace(u32),
    /// Client: asks again.
    Retry(u32),
    /// Client: repeats the last keep-alive of a session at another server.
    Repeat(u32),
}

impl Timer {
    pub(super) fn session(session: Session) -> At<Timer> {
        At::Lock(Timer::Session(session))
    }
    pub(super) fn delay(lock: Lock, place: u64) -> At<Timer> {
        At::Lock(Timer::Delay(lock, place))
    }
    pub(super) fn keep_alive(number: u32) -> At<Timer> {
        At::Lock(Timer::KeepAlive(number))
    }
    pub(super) fn repeat(number: u32) -> At<Timer> {
        At::Lock(Timer::Repeat(number))
    }
    pub(super) fn lease(number: u32) -> At<Timer> {
        At::Lock(Timer::Lease(number))
    }
    pub(super) fn grace(number: u32) -> At<Timer> {
        At::Lock(Timer::Grace(number))
    }
    pub(super) fn retry(number: u32) -> At<Timer> {
        At::Lock(Timer::Retry(number))
    }
}

impl OnRaft for Sessions {
    type Command = Command;

    fn log_message(message: LogMessage<Command>) -> Message {
        Message::Log(message)
    }
    fn log_timer(timer: raft::Timer) -> Timer {
        Timer::Raft(timer)
    }
}

impl Locking for Sessions {
    const ABOUT: &'static str = "a lock service with sessions, queues and fencing tokens, as in Chubby and ZooKeeper";
    const SOURCE: &'static str = "Burrows 2006, The Chubby Lock Service; Hunt et al. 2010, ZooKeeper, section 2.4";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["bugs", "grace", "lock_delay", "raft", "resend", "retry", "session_timeout", "work"]);
    const SIZES: &'static [u32] = &[6, 5, 8];
    const REPLICATED: bool = true;
    const IS_FAIR: bool = true;
    const SMALL: &'static str = "one attempt and one keep-alive at each node, term t1, and logs of up to 4 entries";
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &["versions-compared", "orderly-failover"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("one-server", &["log-is-safe"]),
        ("long-sections", &["Woken"]),
        ("patient-clients", &["Woken", "throughput"]),
        ("no-fencing", &["Expired", "exclusive-sections"]),
        ("long-sessions", &["SessionEnded", "lease-kept"]),
    ];
    const SHOWN_BY_HARM: &'static [&'static str] =
        &["retried-create-unnamed", "session-change-ignored", "keep-alive-unconfirmed", "sessions-not-extended"];

    type Config = Config;
    type Disk = Log<Command>;
    type Message = Message;
    type Timer = Timer;

    /// The servers elect a leader, and a client tries each of them.
    fn takes_over_within(config: &Config, delays: &Delays) -> Nanos {
        on_raft::election_time(&config.raft, config.servers, delays) + config.retry * u64::from(config.servers)
    }
    fn raft(config: &Config) -> Option<&raft::Config> {
        Some(&config.raft)
    }
    fn unused_options(_: &Config) -> Vec<(&'static str, &'static str)> {
        let why = "clients read the leader's tree, and not through Raft";
        vec![("raft.reads", why), ("raft.clock_drift", why)]
    }
    fn lease_terms(config: &Config) -> Option<LeaseTerms> {
        Some(LeaseTerms {
            servers: config.servers,
            fencing: config.fencing,
            length: config.session_timeout,
            renewal: Some(Nanos(config.session_timeout.0 / 3)),
            lock_delay: config.lock_delay,
            grace: config.grace,
            ..LeaseTerms::default()
        })
    }
    fn shared(config: &Config) -> Shared {
        let Config { work, resend, fencing, .. } = *config;
        Shared { servers: config.servers, work, resend, fencing }
    }
    fn makes(_: &Config, _: ResourceBug) -> bool {
        false
    }

    fn start(cx: Cx<'_, '_, Self>) -> Self {
        let is_server = Self::shared(cx.config()).is_server(cx.id());
        let server = is_server.then(|| Server::start(cx));
        Sessions { server, asks: 0, opened: 0, connections: SortedMap::new(), attempts: SortedMap::new() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_, Self>) -> Option<Event> {
        if let Some(server) = &mut self.server {
            match message {
                Message::Log(message) => server.on_log(from, message, cx),
                message => server.on_request(from, message, cx),
            }
            return None;
        }
        // Only the leader answers.
        self.asks = from.index() as u32;
        match message {
            Message::Alive { session, number } => self.on_alive(session, number, cx),
            Message::Expired { session } if session.life == cx.stable().life => {
                return self.on_session_end(session.number, cx);
            }
            Message::Created { owner, place } => return self.on_created(owner, place, cx),
            Message::Nodes { owner, places } => return self.on_nodes(owner, &places, cx),
            Message::Gone { owner, place } => return self.on_gone(owner, place, cx),
            Message::Deleted { owner } => self.on_deleted(owner, cx),
            Message::Expired { .. }
            | Message::Log(_)
            | Message::Ask(_)
            | Message::KeepAlive { .. }
            | Message::List { .. }
            | Message::Exists { .. } => {}
        }
        None
    }

    fn on_timer(&mut self, timer: Timer, cx: Cx<'_, '_, Self>) -> Option<Event> {
        match (timer, &mut self.server) {
            (Timer::Raft(timer), Some(server)) => server.on_raft_timer(timer, cx),
            (Timer::Session(session), Some(server)) => server.on_silence(session, cx),
            (Timer::Delay(lock, place), Some(server)) => server.on_delay_end(lock, place, cx),
            (Timer::Raft(_) | Timer::Session(_) | Timer::Delay(..), None) => {}
            (Timer::KeepAlive(number), _) => self.keep_alive(number, cx),
            (Timer::Repeat(number), _) => self.on_repeat(number, cx),
            (Timer::Lease(number), _) => self.on_lease_end(number, cx),
            (Timer::Grace(number), _) => return self.on_session_end(number, cx),
            (Timer::Retry(number), _) => self.on_retry(number, cx),
        }
        None
    }

    fn on_synced(&mut self, durable: &Log<Command>, cx: Cx<'_, '_, Self>) {
        if let Some(server) = &mut self.server {
            server.on_synced(durable, cx);
        }
    }

    fn acquire(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        self.begin(owner, lock, cx);
    }
    fn release(&mut self, owner: Owner, _: Lock, cx: Cx<'_, '_, Self>) {
        self.end(owner, cx);
    }
    fn abandon(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        self.leave_to_expire(owner, cx);
    }
    fn may_use(&self, owner: Owner) -> bool {
        self.is_safe(owner)
    }

    fn facts_of(record: &LogChange<Command>, emit: &mut impl FnMut(LockFact)) {
        on_raft::facts_of(record, emit);
    }

    fn check_durable(message: &Message, from: NodeId, to: NodeId, disk: &Log<Command>) -> Result<(), NotDurable> {
        match message {
            Message::Log(message) => disk.check_durable(message, from, to),
            Message::Ask(_)
            | Message::KeepAlive { .. }
            | Message::Alive { .. }
            | Message::Expired { .. }
            | Message::Created { .. }
            | Message::List { .. }
            | Message::Nodes { .. }
            | Message::Exists { .. }
            | Message::Gone { .. }
            | Message::Deleted { .. } => Ok(()),
        }
    }

    fn is_small(&self, disk: &Log<Command>) -> bool {
        let is_silent = self.connections.values().all(Connection::has_asked_once);
        is_silent && self.opened <= 1 && disk.raft().term.0 <= 1 && disk.raft().last_index().0 <= 4
    }

    fn held(&self, _: &Log<Command>) -> Vec<String> {
        self.server.iter().flat_map(|server| server.tree().held()).collect()
    }

    fn features() -> Vec<Feature> {
        let raft = |name, raft: serde_json::Value| Feature::config(name, json!({ "raft": raft }));
        // Clients repeat their watches so seldom that the queue moves only if the service wakes them.
        // All of them want one lock, so their deadline must cover a round of the longest sections. Otherwise each one
        // gives up in the middle of its turn, and none ever finishes.
        let patient = json!({
            "config": { "retry": "3s" },
            "network": { "loss": 0 },
            "workload": { "keys": 1, "deadline": "200s" },
        });
        vec![
            contended(
                "sections-within-sessions",
                json!({ "session_timeout": "3s", "lock_delay": "0s", "work": "2s" }),
                &["absent-holder"],
            ),
            contended("outlasting-sections", json!({ "session_timeout": "1500ms", "work": "4s" }), &["long-bridge"]),
            raft("pre-vote", json!({ "pre_vote": true })),
            raft("check-quorum", json!({ "check_quorum": true })),
            Feature::config("one-server", json!({ "servers": 1 })),
            Feature::config("long-sections", json!({ "work": "500ms" })),
            Feature::of("patient-clients", patient).reserved_for(&["calm"]),
            unfenced("no-fencing", json!({ "work": "2s" })),
            unfenced("long-sessions", json!({ "session_timeout": "3s", "lock_delay": "0s", "work": "500ms" })),
            other_settings(json!({ "grace": "700ms", "retry": "400ms", "resend": "130ms" })),
            lost_node("lost-server", "n1", json!({ "config": { "servers": 3 } })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let times = [("session_timeout", config.session_timeout), ("retry", config.retry), ("resend", config.resend)];
        check_times(&times)?;
        if config.keep_alive() == Nanos::ZERO {
            return Err(("session_timeout", format!("{} is too short: expected at least 3ns", config.session_timeout)));
        }
        Self::shared(config).check_servers(nodes)
    }

    fn needs(config: &Config) -> Need {
        let servers = Self::shared(config);
        Need::of("lock servers:", servers.servers(), majority(servers.servers))
    }

    /// The answer to a keep-alive must arrive before the next one.
    fn deadlines(config: &Config) -> Vec<Deadline> {
        vec![Deadline::of("session_timeout", config.keep_alive(), 5, 4)]
    }

    /// A session ends after its timeout, and its lock is free after the lock delay.
    fn time_to_live(config: &Config) -> Nanos {
        config.session_timeout + config.lock_delay
    }

    /// A client opens a session, creates its node and lists all nodes. If it has to wait, it also needs to be woken.
    fn acquires_within(_: &Config, delays: &Delays) -> Nanos {
        (delays.message_max * 5 + delays.sync_max * 4) * 5
    }

    fn message_kinds() -> Vec<&'static str> {
        super::message::message_kinds()
    }
}
