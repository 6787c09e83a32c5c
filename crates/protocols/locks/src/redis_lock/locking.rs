//! The lock protocol as [`Locking`]: the dispatch of events, and its limits of time.

use crate::families::mutual_exclusion::{LeaseTerms, Lessee, Lock, LockFact, Owner};
use crate::parts::critical_section::{
    Cx, Event, KeyBug, KeyChange, KeyServer, Keys, LockUser, Locking, ResourceBug, Server, Shared, Timer as At,
    fact_of_key,
};
use crate::redis_lock::client::Attempt;
use crate::redis_lock::{Bug, Config, Message, bugs};
use serde_json::json;
use splitbrain_core::node::{
    BugCount, Deadline, Delays, Feature, Leaders, Nanos, Need, NodeId, NotDurable, PlantedBug, SortedMap,
};
use splitbrain_parts::features::lost_node;
use splitbrain_parts::settings::check_times;

/// The state of the master, or of the clients on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Redis {
    /// A server.
    server: Server,
    /// Clients: whether they ask the second server.
    pub(super) asks_second: bool,
    /// Clients: the attempts by their numbers.
    pub(super) attempts: SortedMap<u32, Attempt>,
}

/// A node of this protocol.
pub type RedisLock = LockUser<Redis>;

/// A timer of the master or of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Master: the time to live of a key has run out.
    Expiry(Lock),
    /// Master: sends its keys to the replica again.
    Copy,
    /// Replica: the master has been silent for too long.
    Failover,
    /// Client: the time to live of its lock has run out.
    Lease(u32),
    /// Client: tries again to get the lock.
    Retry(u32),
    /// Client: extends the lock.
    Renewal(u32),
}

impl Timer {
    pub(super) fn lease(owner: Owner) -> At<Timer> {
        At::Lock(Timer::Lease(owner.number))
    }
    pub(super) fn retry(owner: Owner) -> At<Timer> {
        At::Lock(Timer::Retry(owner.number))
    }
    pub(super) fn renewal(owner: Owner) -> At<Timer> {
        At::Lock(Timer::Renewal(owner.number))
    }
}

impl Locking for Redis {
    const ABOUT: &'static str = "a lock in Redis: SET NX PX, extension, deletion only by the owner, fencing tokens";
    const SOURCE: &'static str =
        "Redis documentation, Distributed Locks with Redis; Kleppmann 2016, How to Do Distributed Locking";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["bugs", "renew", "resend", "retry", "ttl", "work"]);
    const SIZES: &'static [u32] = &[5, 4, 7];
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &[
        "first-come-first-served",
        "one-wake-up",
        "session-bound",
        "versions-compared",
        "replicas-agree",
        "log-is-safe",
    ];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("failover", &["Promoted", "Inherited", "orderly-failover"]),
        ("no-renewal", &["Expired", "lease-kept"]),
        ("short-leases", &["Expired", "lease-kept"]),
        ("long-sections", &["Renewed"]),
        ("outlasting-sections", &["Renewed", "Counted"]),
    ];
    const SHOWN_BY_HARM: &'static [&'static str] = &["fence-must-rise", "fence-forgotten"];

    type Config = Config;
    type Disk = Keys;
    type Message = Message;
    type Timer = Timer;

    /// A last copy can arrive just before the replica would take over, and then it waits again.
    fn takes_over_within(config: &Config, _: &Delays) -> Nanos {
        config.failover.unwrap_or(Nanos::ZERO) * 2
    }
    fn lease_terms(config: &Config) -> Option<LeaseTerms> {
        Some(LeaseTerms {
            servers: 1 + u32::from(config.failover.is_some()),
            fencing: config.fencing,
            length: config.ttl,
            renewal: Some(Nanos(config.ttl.0 / 3)),
            failover: config.failover,
            ..LeaseTerms::default()
        })
    }
    fn leaders(config: &Config) -> Option<Leaders> {
        Some(Leaders::appointed(NodeId::new(0), Self::shared(config).servers))
    }
    fn shared(config: &Config) -> Shared {
        let Config { work, resend, fencing, .. } = *config;
        Shared { servers: if config.failover.is_some() { 2 } else { 1 }, work, resend, fencing }
    }
    fn makes(config: &Config, bug: ResourceBug) -> bool {
        config.bugs.makes(match bug {
            ResourceBug::FenceMustRise => Bug::FenceMustRise,
            ResourceBug::FenceForgotten => Bug::FenceForgotten,
            ResourceBug::AnswersForgotten => Bug::AnswersForgotten,
        })
    }

    fn start(cx: Cx<'_, '_, Self>) -> Self {
        Redis::finish_demotion(cx);
        if Redis::is_master(cx) {
            Server::recover(cx);
        }
        Redis::start_replication(cx);
        Redis::default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_, Self>) -> Option<Event> {
        let is_command = matches!(message, Message::Set { .. } | Message::Extend { .. } | Message::Delete { .. });
        if is_command && !Redis::is_master(cx) {
            // The client will ask the other server.
            return None;
        }
        match message {
            Message::Copy { epoch, keys, fences } => Redis::on_copy(epoch, keys, &fences, cx),
            Message::Set { lock, owner } => {
                let fence = self.server.set(lock, owner, cx);
                Self::tell(from, Message::SetReply { lock, owner, fence }, cx);
            }
            Message::SetReply { lock, owner, fence } => return self.on_set_reply(from, owner, lock, fence, cx),
            Message::Extend { lock, owner, number } => {
                let extended = self.server.extend(lock, owner, cx);
                if extended {
                    cx.fact(LockFact::Renewed { lessee: Lessee::Attempt(owner), number: number.into() });
                }
                Self::tell(from, Message::ExtendReply { owner, number, extended }, cx);
            }
            Message::ExtendReply { owner, number, extended } => {
                return self.on_extend_reply(owner, number, extended, cx);
            }
            Message::Delete { lock, owner } => self.server.delete(lock, owner, false, cx),
            Message::Get { lock, owner } => {
                let owns = cx.stable().lock.key(lock).is_some_and(|key| key.owner == owner);
                Self::tell(from, Message::GetReply { lock, owner, owns }, cx);
            }
            Message::GetReply { lock, owner, owns: true } => {
                Self::tell(from, Message::DeleteAny { lock, owner }, cx);
            }
            Message::GetReply { .. } => {}
            Message::DeleteAny { lock, owner } => self.server.delete(lock, owner, true, cx),
        }
        if is_command {
            Redis::copy(cx);
        }
        None
    }

    fn on_timer(&mut self, timer: Timer, cx: Cx<'_, '_, Self>) -> Option<Event> {
        match timer {
            Timer::Expiry(lock) if Redis::is_master(cx) => self.server.expire(lock, cx),
            Timer::Expiry(_) => {}
            Timer::Copy => Redis::on_copy_timer(cx),
            Timer::Failover => Redis::on_failover(cx),
            Timer::Lease(number) => return self.on_lease_end(number),
            Timer::Retry(number) => return self.on_retry(number, cx),
            Timer::Renewal(number) => self.on_renewal(number, cx),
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
        self.leave_to_expire(owner, cx);
    }

    fn reports_rejections(cx: Cx<'_, '_, Self>) -> bool {
        cx.config().failover.is_some()
    }
    fn on_rejection(owner: Owner, cx: Cx<'_, '_, Self>) {
        Redis::step_down_if_fenced(owner, cx);
    }

    fn facts_of(record: &KeyChange, emit: &mut impl FnMut(LockFact)) {
        fact_of_key(record, emit);
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Keys) -> Result<(), NotDurable> {
        match message {
            Message::SetReply { lock, owner, fence: Some(_) } => disk.check_grant(*lock, *owner),
            // A master that forgot its epoch would announce the same one again after a restart.
            Message::Copy { epoch, .. } if *epoch > disk.epoch() => Err("the epoch is not on its disk"),
            Message::Set { .. }
            | Message::Copy { .. }
            | Message::SetReply { .. }
            | Message::Extend { .. }
            | Message::ExtendReply { .. }
            | Message::Delete { .. }
            | Message::Get { .. }
            | Message::GetReply { .. }
            | Message::DeleteAny { .. } => Ok(()),
        }
    }

    fn is_small(&self, disk: &Keys) -> bool {
        disk.highest_fence() <= 2
    }

    fn held(&self, disk: &Keys) -> Vec<String> {
        disk.held()
    }

    fn features() -> Vec<Feature> {
        // The first master is replaced again and again, and crashes while it stores the keys of its successor.
        let links = json!([{ "from": ["n1"], "to": ["n2"] }, { "from": ["n2"], "to": ["n1"] }]);
        let inside = json!({ "after-effects": [1, 2] });
        let demotions = json!({
            "config": { "failover": "400ms" },
            "faults": [
                { "partition": { "every": "1500ms", "shape": { "links": links }, "for": "1s" } },
                { "crash": { "every": ["20ms", "200ms"], "target": "n1", "inside": inside, "for": "0s" } },
            ],
        });
        vec![
            Feature::of("interrupted-demotions", demotions).only_under(&["crash-inside-steps"]),
            // No majority decides a failover. Servers that never meet again both stay masters.
            Feature::config("failover", json!({ "failover": "400ms" })).not_under(&["dead-link"]),
            Feature::config("no-renewal", json!({ "renew": false })),
            Feature::config("short-leases", json!({ "ttl": "200ms" })),
            Feature::config("long-sections", json!({ "work": "150ms" })),
            // A client finishes only if its extensions work.
            Feature::config("outlasting-sections", json!({ "renew": true, "work": "700ms" })),
            lost_node("lost-master", "n1", json!({ "config": { "failover": "400ms" } })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let times = [("ttl", config.ttl), ("retry", config.retry.min), ("resend", config.resend)];
        check_times(&times)?;
        if config.failover.is_some() && config.copy_interval() == Nanos::ZERO {
            return Err(("failover", "the time is too short: expected at least 4ns".to_owned()));
        }
        if !config.renew && config.work >= config.ttl {
            let why = format!("{} of work do not fit into `ttl`, {}, without `renew`", config.work, config.ttl);
            return Err(("work", why));
        }
        let least = Self::shared(config).servers + 2;
        if nodes < least {
            let why = format!("found {nodes} nodes, expected at least {least}: servers, the resource and a client");
            return Err(("failover", why));
        }
        Ok(())
    }

    fn needs(config: &Config) -> Need {
        Need::of("Redis servers:", Self::shared(config).servers(), 1)
    }

    /// A client must get its answer, and its extensions must arrive, before the lock expires. Without extensions, the
    /// whole critical section must fit.
    fn deadlines(config: &Config) -> Vec<Deadline> {
        let section = match config.renew {
            true => Deadline::of("ttl", config.renewal(), 2, 2),
            false => Deadline { key: "ttl", time: config.ttl, delay: config.work, messages: 6, syncs: 6 },
        };
        let copy = |time| Deadline { key: "failover", time, delay: config.copy_interval(), messages: 1, syncs: 1 };
        std::iter::once(section).chain(config.failover.map(copy)).collect()
    }

    fn time_to_live(config: &Config) -> Nanos {
        config.ttl
    }

    fn acquires_within(config: &Config, delays: &Delays) -> Nanos {
        config.retry.max + delays.message_max * 2 + delays.sync_max * 2
    }

    fn message_kinds() -> Vec<&'static str> {
        super::message::message_kinds()
    }
}

impl KeyServer for Redis {
    fn expiry(lock: Lock) -> Timer {
        Timer::Expiry(lock)
    }
    fn makes_at_server(config: &Config, bug: KeyBug) -> bool {
        config.bugs.makes(match bug {
            KeyBug::SetWithoutNx => Bug::SetWithoutNx,
            KeyBug::DeleteWithoutOwnerCheck => Bug::DeleteWithoutOwnerCheck,
            KeyBug::GetThenDelete => Bug::GetThenDelete,
            KeyBug::ExpirySetSeparately => Bug::ExpirySetSeparately,
            KeyBug::FenceNotPersisted => Bug::FenceNotPersisted,
        })
    }
}
