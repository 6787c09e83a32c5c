//! The lock protocol as [`Locking`]: the dispatch of events, and its limits of time.

use crate::compare_and_swap_lock::client::Attempt;
use crate::compare_and_swap_lock::server::Server;
use crate::compare_and_swap_lock::{Command, Config, Message, Register, bugs};
use crate::families::mutual_exclusion::{LeaseTerms, Lock, LockFact, Owner};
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
pub struct CompareAndSwap {
    /// A lock server.
    server: Option<Server>,
    /// Clients: the index of the server that they ask.
    pub(super) asks: u32,
    /// Clients: the attempts by their numbers.
    pub(super) attempts: SortedMap<u32, Attempt>,
}

/// A node of this protocol.
pub type CompareAndSwapLock = LockUser<CompareAndSwap>;

/// A timer of a lock server or of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Server: a timer of Raft.
    Raft(raft::Timer),
    /// Client: renews its lock, or tries again to get it.
    Retry(u32),
    /// Client: it could not renew its lock in time.
    Lease(u32),
    /// Client: the holder has not renewed the lock in time.
    Outdated(u32),
}

impl Timer {
    pub(super) fn retry(number: u32) -> At<Timer> {
        At::Lock(Timer::Retry(number))
    }
    pub(super) fn lease(number: u32) -> At<Timer> {
        At::Lock(Timer::Lease(number))
    }
    pub(super) fn outdated(number: u32) -> At<Timer> {
        At::Lock(Timer::Outdated(number))
    }
}

impl OnRaft for CompareAndSwap {
    type Command = Command;

    fn log_message(message: LogMessage<Command>) -> Message {
        Message::Log(message)
    }
    fn log_timer(timer: raft::Timer) -> Timer {
        Timer::Raft(timer)
    }
}

impl Locking for CompareAndSwap {
    const ABOUT: &'static str = "a lock in a versioned register that Raft replicates, as in the leader election of \
                                 Kubernetes";
    const SOURCE: &'static str = "Kubernetes, client-go, package leaderelection; Gray & Cheriton 1989, Leases";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["bugs", "raft", "renew_deadline", "resend", "retry", "ttl", "work"]);
    const SIZES: &'static [u32] = &[6, 5, 8];
    const REPLICATED: bool = true;
    const SERVERS_EXPIRE_LOCKS: bool = false;
    const SMALL: &'static str = "one attempt at each node, term t1, and logs of up to 3 entries";
    const INAPPLICABLE_CHECKS: &'static [&'static str] =
        &["first-come-first-served", "one-wake-up", "session-bound", "renewal-authorized", "orderly-failover"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("one-server", &["log-is-safe"]),
        ("long-sections", &["lease-not-overrun"]),
        ("no-fencing", &["Expired", "exclusive-sections"]),
    ];
    const SHOWN_BY_HARM: &'static [&'static str] = &["version-not-checked", "renewals-ignored", "lease-from-reply"];

    type Config = Config;
    type Disk = Log<Command>;
    type Message = Message;
    type Timer = Timer;

    /// The servers elect a leader, and a client tries each of them.
    fn takes_over_within(config: &Config, delays: &Delays) -> Nanos {
        on_raft::election_time(&config.raft, config.servers, delays) + config.retry.max * u64::from(config.servers)
    }
    fn raft(config: &Config) -> Option<&raft::Config> {
        Some(&config.raft)
    }
    fn unused_options(_: &Config) -> Vec<(&'static str, &'static str)> {
        let why = "clients read the leader's registers, and not through Raft";
        vec![("raft.reads", why), ("raft.clock_drift", why)]
    }
    fn lease_terms(config: &Config) -> Option<LeaseTerms> {
        Some(LeaseTerms {
            servers: config.servers,
            fencing: config.fencing,
            length: config.ttl,
            margin: config.ttl.saturating_sub(config.renew_deadline),
            renewal: Some(config.retry.max),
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
        CompareAndSwap { server, asks: 0, attempts: SortedMap::new() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_, Self>) -> Option<Event> {
        match (message, &mut self.server) {
            (Message::Register { owner, version, holder, .. }, _) => {
                return self.on_register(from, owner, Register { version, holder }, cx);
            }
            (Message::Log(message), Some(server)) => server.on_log(from, message, cx),
            (message @ (Message::Read { .. } | Message::Swap(_)), Some(server)) => server.on_request(from, message, cx),
            (Message::Log(_) | Message::Read { .. } | Message::Swap(_), None) => {}
        }
        None
    }

    fn on_timer(&mut self, timer: Timer, cx: Cx<'_, '_, Self>) -> Option<Event> {
        match timer {
            Timer::Raft(timer) => {
                if let Some(server) = &mut self.server {
                    server.on_timer(timer, cx);
                }
            }
            Timer::Retry(number) => self.on_retry(number, cx),
            Timer::Lease(number) => return self.on_lease_end(number),
            Timer::Outdated(number) => self.on_outdated(number, cx),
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
        self.forget(owner, cx);
    }

    fn facts_of(record: &LogChange<Command>, emit: &mut impl FnMut(LockFact)) {
        on_raft::facts_of(record, emit);
    }

    fn check_durable(message: &Message, from: NodeId, to: NodeId, disk: &Log<Command>) -> Result<(), NotDurable> {
        match message {
            Message::Log(message) => disk.check_durable(message, from, to),
            Message::Read { .. } | Message::Swap(_) | Message::Register { .. } => Ok(()),
        }
    }

    fn is_small(&self, disk: &Log<Command>) -> bool {
        disk.raft().term.0 <= 1 && disk.raft().last_index().0 <= 3
    }

    fn held(&self, _: &Log<Command>) -> Vec<String> {
        self.server.iter().flat_map(|server| server.registers().held()).collect()
    }

    fn features() -> Vec<Feature> {
        let raft = |name, raft: serde_json::Value| Feature::config(name, json!({ "raft": raft }));
        vec![
            contended(
                "contended",
                json!({ "ttl": "1s", "renew_deadline": "900ms", "work": "800ms" }),
                &["slow-answers"],
            ),
            raft("pre-vote", json!({ "pre_vote": true })),
            raft("check-quorum", json!({ "check_quorum": true })),
            Feature::config("one-server", json!({ "servers": 1 })),
            Feature::config("long-sections", json!({ "work": "500ms" })),
            unfenced("no-fencing", json!({ "work": "1s" })),
            other_settings(json!({ "ttl": "1200ms", "renew_deadline": "700ms", "resend": "130ms" })),
            lost_node("lost-server", "n1", json!({ "config": { "servers": 3 } })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let times = [("ttl", config.ttl), ("retry", config.retry.min), ("resend", config.resend)];
        check_times(&times)?;
        if config.renew_deadline >= config.ttl {
            let why = format!("{} is not shorter than `ttl`, {}", config.renew_deadline, config.ttl);
            return Err(("renew_deadline", why));
        }
        if config.retry.max * 2 >= config.renew_deadline {
            let why = format!(
                "{} is too long: a holder must be able to try twice within `renew_deadline`, {}",
                config.retry.max, config.renew_deadline
            );
            return Err(("retry", why));
        }
        Self::shared(config).check_servers(nodes)
    }

    fn needs(config: &Config) -> Need {
        let servers = Self::shared(config);
        Need::of("lock servers:", servers.servers(), majority(servers.servers))
    }

    /// The answer to a swap must arrive before the next one.
    fn deadlines(config: &Config) -> Vec<Deadline> {
        let renewal = Deadline::of("renew_deadline", config.renew_deadline, 5, 4);
        vec![Deadline::of("retry", config.retry.min, 5, 4), Deadline { delay: config.retry.max * 2, ..renewal }]
    }

    fn time_to_live(config: &Config) -> Nanos {
        config.ttl
    }

    /// A client reads the register at the latest after `retry`, and then changes it.
    fn acquires_within(config: &Config, delays: &Delays) -> Nanos {
        config.retry.max + (delays.message_max * 5 + delays.sync_max * 4) * 2
    }

    fn message_kinds() -> Vec<&'static str> {
        super::message::message_kinds()
    }
}
