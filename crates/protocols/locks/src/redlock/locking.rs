//! The lock protocol as [`Locking`]: the dispatch of events, and its limits of time.

use crate::families::mutual_exclusion::{LeaseTerms, Lock, LockFact, Owner};
use crate::parts::critical_section::{
    Change, Cx, Event, KeyBug, KeyChange, KeyServer, Keys, LockUser, Locking, ResourceBug, Server, Shared, Timer as At,
    fact_of_key,
};
use crate::redlock::client::Attempt;
use crate::redlock::{Bug, Config, Message, bugs};
use serde_json::json;
use splitbrain_core::node::{
    BugCount, Deadline, Delays, Feature, Nanos, Need, NodeId, NotDurable, PlantedBug, SortedMap,
};
use splitbrain_parts::features::lost_node;
use splitbrain_parts::quorum::majority;
use splitbrain_parts::settings::check_times;

/// The state of a server, or of the clients on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Majority {
    /// A Redis server.
    server: Server,
    /// Whether the server waits until all keys that it has forgotten have expired.
    is_waiting: bool,
    /// Clients: the attempts by their numbers.
    pub(super) attempts: SortedMap<u32, Attempt>,
}

/// A node of this protocol.
pub type Redlock = LockUser<Majority>;

/// A timer of a server or of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Server: the time to live of a key has run out.
    Expiry(Lock),
    /// Server: all keys from before the restart have expired.
    Restart,
    /// Client: its lock is no longer valid.
    Lease(u32),
    /// Client: starts again.
    Retry(u32),
}

impl Timer {
    pub(super) fn lease(owner: Owner) -> At<Timer> {
        At::Lock(Timer::Lease(owner.number))
    }
    pub(super) fn retry(owner: Owner) -> At<Timer> {
        At::Lock(Timer::Retry(owner.number))
    }
}

impl Majority {
    /// Starts a server that has forgotten its keys.
    fn restart_empty(cx: Cx<'_, '_, Self>) -> bool {
        if cx.stable().lock.keys().next().is_none() {
            return false;
        }
        if cx.config().bugs.makes(Bug::RestartWithoutDelay) {
            cx.write(Change::Lock(KeyChange::Emptied));
            return false;
        }
        cx.set_timer(At::Lock(Timer::Restart), cx.config().ttl);
        true
    }

    /// All keys have expired in the meantime.
    fn on_restarted(&mut self, cx: Cx<'_, '_, Self>) {
        self.is_waiting = false;
        let locks: Vec<Lock> = cx.stable().lock.keys().map(|(lock, _)| lock).collect();
        locks.into_iter().for_each(|lock| self.server.expire(lock, cx));
    }
}

impl Locking for Majority {
    const ABOUT: &'static str = "a lock at a majority of independent Redis servers, safe only if everything is in time";
    const SOURCE: &'static str = "Redis documentation, Distributed Locks with Redis, the Redlock algorithm; Kleppmann \
                                  2016, How to Do Distributed Locking";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["bugs", "margin", "persistent", "resend", "retry", "ttl", "work"]);
    const SIZES: &'static [u32] = &[8, 7, 9];
    const SAFE_ONLY_IN_TIME: bool = true;
    /// The lock depends on time: no message, sync, pause or clock error may exceed `margin`.
    const NOT_UNDER: &'static [&'static str] = &[
        "default",
        "swarm",
        "split-then-swap",
        "rejoin-storm",
        "skew-one",
        "duplicate-everything",
        "priorities",
        "straggler",
        "slow-disk-one",
        "slow-network",
        "drift",
        "late-replies",
        "old-copies",
        "stale-mail",
        "holder-pause",
        "pause-and-restart",
        "restart-storm",
    ];
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &[
        "first-come-first-served",
        "one-wake-up",
        "session-bound",
        "renewal-authorized",
        "versions-compared",
        "orderly-failover",
        "replicas-agree",
        "log-is-safe",
    ];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("fencing", &["Raised", "holder-tokens-rise", "tokens-enforced"]),
        ("fenced-and-lossy", &["Raised", "holder-tokens-rise"]),
        ("in-memory", &["Expired", "lease-kept"]),
        ("slow-disks", &["durable-before-send"]),
        ("three-servers", &["token-granted"]),
        ("four-servers", &["token-granted"]),
        ("late-messages", &["lease-not-overrun"]),
    ];
    const SHOWN_BY_HARM: &'static [&'static str] =
        &["half-is-a-majority", "elapsed-time-ignored", "kept-after-failure"];

    type Config = Config;
    type Disk = Keys;
    type Message = Message;
    type Timer = Timer;

    fn lease_terms(config: &Config) -> Option<LeaseTerms> {
        Some(LeaseTerms {
            servers: config.servers,
            independent: true,
            fencing: config.fencing,
            length: config.ttl,
            margin: config.margin,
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
        let is_waiting = !cx.config().persistent && Self::restart_empty(cx);
        if !is_waiting {
            Server::recover(cx);
        }
        Majority { is_waiting, ..Majority::default() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_, Self>) -> Option<Event> {
        match message {
            Message::Set { .. } | Message::Delete { .. } | Message::Raise { .. } if self.is_waiting => {}
            Message::Set { lock, owner } => {
                let fence = self.server.set(lock, owner, cx);
                Self::tell(from, Message::SetReply { lock, owner, fence }, cx);
            }
            Message::Delete { lock, owner } => self.server.delete(lock, owner, false, cx),
            Message::Raise { lock, owner, fence } => {
                cx.write(Change::Lock(KeyChange::Raised { lock, fence }));
                Self::tell(from, Message::Raised { owner }, cx);
            }
            Message::SetReply { owner, fence: Some(fence), .. } => return self.on_grant(from, owner, fence, cx),
            Message::SetReply { owner, fence: None, .. } => self.on_refusal(from, owner, cx),
            Message::Raised { owner } => return self.on_raised(from, owner, cx),
        }
        None
    }

    fn on_timer(&mut self, timer: Timer, cx: Cx<'_, '_, Self>) -> Option<Event> {
        match timer {
            Timer::Expiry(lock) => self.server.expire(lock, cx),
            Timer::Restart => self.on_restarted(cx),
            Timer::Lease(number) => return self.on_lease_end(number),
            Timer::Retry(number) => return self.on_retry(number, cx),
        }
        None
    }

    fn acquire(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        self.begin(owner, lock, cx);
    }
    fn release(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        self.end(owner, lock, cx);
    }
    fn abandon(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        self.forget(owner, cx);
    }

    fn facts_of(record: &KeyChange, emit: &mut impl FnMut(LockFact)) {
        fact_of_key(record, emit);
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Keys) -> Result<(), NotDurable> {
        match message {
            Message::SetReply { lock, owner, fence: Some(_) } => disk.check_grant(*lock, *owner),
            Message::Set { .. }
            | Message::SetReply { .. }
            | Message::Delete { .. }
            | Message::Raise { .. }
            | Message::Raised { .. } => Ok(()),
        }
    }

    fn is_small(&self, disk: &Keys) -> bool {
        disk.highest_fence() <= 2
    }

    fn held(&self, disk: &Keys) -> Vec<String> {
        disk.held()
    }

    fn features() -> Vec<Feature> {
        // Getting the lock can take much of its time, but no message is later than the margin.
        let late_messages = json!({
            "config": { "ttl": "3s", "margin": "610ms", "work": "2s", "retry": ["800ms", "1600ms"], "resend": "800ms" },
            "network": { "straggle": { "chance": 0.2, "for": ["100ms", "600ms"] } },
            "workload": { "clients": 6, "keys": 1, "think": "0s", "timeout": "20s", "deadline": "100s" },
            "run": { "for": "400s" },
        });
        // Servers that miss requests count different tokens, and a repeated answer must not count twice.
        let lossy = json!({ "config": { "fencing": true }, "network": { "loss": 0.1, "duplication": 0.1 } });
        // A swarm leaves the disks of Redlock alone, and without a delay, every record is durable at once.
        let slow_disks = json!({ "config": { "retry": ["140ms", "280ms"] }, "disk": { "sync": ["0s", "12ms"] } });
        // Only the resource can stop a client that has slept beyond the end of its lock.
        let pause = json!({ "whenever": "Entered", "chance": 0.05, "target": "random", "for": ["1s", "2s"] });
        let pauses = json!({ "config": { "fencing": true, "persistent": true }, "faults": [{ "pause": pause }] });
        vec![
            Feature::of("fenced-pauses", pauses).only_under(&["one-link"]),
            Feature::of("late-messages", late_messages).reserved_for(&["calm"]),
            Feature::config("fencing", json!({ "fencing": true })).one_of("tokens"),
            Feature::config("in-memory", json!({ "persistent": false })).one_of("tokens"),
            Feature::of("fenced-and-lossy", lossy).one_of("tokens"),
            Feature::of("slow-disks", slow_disks),
            Feature::config("three-servers", json!({ "servers": 3 })).tested_by(&["walk", "dead-node", "dead-link"]),
            // Two clients can each get exactly half of the servers.
            Feature::config("four-servers", json!({ "servers": 4 })),
            Feature::config("long-sections", json!({ "work": "500ms" })),
            // The lock has almost expired when the client has finished its work.
            Feature::config("longest-sections", json!({ "work": "700ms" })).tested_by(&["calm"]),
            lost_node("lost-server", "n1", json!({})).only_under(&["rolling-restart"]),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let times = [("ttl", config.ttl), ("retry", config.retry.min), ("resend", config.resend)];
        check_times(&times)?;
        Self::shared(config).check_servers(nodes)?;
        if config.margin + config.work >= config.ttl {
            let why = format!("{} do not fit into `ttl`, {}, with `margin`", config.work, config.ttl);
            return Err(("work", why));
        }
        if config.fencing && !config.persistent {
            let why = "a server that forgets its keys forgets the fencing tokens too: expected `persistent`";
            return Err(("fencing", why.to_owned()));
        }
        Ok(())
    }

    fn needs(config: &Config) -> Need {
        Need::of("Redis servers:", Self::shared(config).servers(), majority(config.servers))
    }

    /// A majority must answer before the client starts again, and the whole critical section must fit.
    fn deadlines(config: &Config) -> Vec<Deadline> {
        let rounds = if config.fencing { 2 } else { 1 };
        vec![
            Deadline::of("retry", config.retry.min, 2 * rounds, 2 * rounds),
            Deadline::of("margin", config.margin, 1, 1),
            Deadline { key: "ttl", time: config.ttl, delay: config.work + config.margin, messages: 8, syncs: 8 },
        ]
    }

    fn time_to_live(config: &Config) -> Nanos {
        config.ttl
    }

    /// Clients that ask at the same time may split the servers, so that none gets a majority.
    fn acquires_within(config: &Config, delays: &Delays) -> Nanos {
        (config.retry.max + delays.message_max * 4 + delays.sync_max * 4) * 2
    }

    fn message_kinds() -> Vec<&'static str> {
        super::message::message_kinds()
    }
}

impl KeyServer for Majority {
    fn expiry(lock: Lock) -> Timer {
        Timer::Expiry(lock)
    }
    fn makes_at_server(config: &Config, bug: KeyBug) -> bool {
        bug == KeyBug::DeleteWithoutOwnerCheck && config.bugs.makes(Bug::DeleteWithoutOwnerCheck)
    }
}
