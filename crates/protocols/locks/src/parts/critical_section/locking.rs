//! The interface of a lock protocol: how servers grant locks, and how clients ask for them.

use crate::families::mutual_exclusion::{Fence, LeaseTerms, Lessee, Lock, LockFact, Owner};
use crate::parts::critical_section::{LockUser, Message, Timer};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use splitbrain_consensus::raft;
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Feature, Leaders, Nanos, Need, NodeId, NotDurable, PlantedBug, Stable,
};
use std::fmt::Debug;
use std::hash::Hash;

/// The settings that all lock protocols share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shared {
    /// The number of lock servers. They are the first nodes.
    pub servers: u32,
    /// How long a client works in its critical section.
    pub work: Nanos,
    /// The time after which a client repeats a message to the resource that gets no answer.
    pub resend: Nanos,
    /// Whether the resource rejects old fencing tokens.
    pub fencing: bool,
}

impl Shared {
    /// Returns the node with the guarded resource.
    pub fn resource(self) -> NodeId {
        NodeId::new(self.servers)
    }

    /// Returns whether a node is a lock server.
    pub fn is_server(self, node: NodeId) -> bool {
        node < self.resource()
    }

    /// Iterates over the lock servers.
    pub fn servers(self) -> impl Iterator<Item = NodeId> {
        NodeId::all(self.servers)
    }

    /// Checks that a cluster of `nodes` nodes is large enough.
    ///
    /// # Errors
    /// Returns the key `servers`, and a sentence with the number found and the numbers allowed.
    pub fn check_servers(self, nodes: u32) -> Result<(), (&'static str, String)> {
        if self.servers > 0 && nodes >= self.servers + 2 {
            return Ok(());
        }
        let why = format!(
            "found {} in a cluster of {nodes} nodes, expected at least 1, and two more nodes for the resource and \
             clients",
            self.servers
        );
        Err(("servers", why))
    }

    /// Iterates over the nodes that run clients, in a cluster of `nodes` nodes.
    pub fn workers(self, nodes: u32) -> impl Iterator<Item = NodeId> {
        NodeId::all(nodes).skip(self.servers as usize + 1)
    }
}

/// What has happened to the attempt of an owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// The owner has got the lock, with this fencing token.
    Acquired(Owner, Fence),
    /// The owner did not get the lock or no longer holds it, so the client must start again.
    Lost(Owner),
}

/// A mistake in the guarded resource that a scenario can plant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResourceBug {
    /// The resource requires a higher token even for the second access of the same client.
    FenceMustRise,
    /// The resource keeps the highest token only in memory.
    FenceForgotten,
    /// The resource does not remember the requests that it has executed.
    AnswersForgotten,
}

/// The context of a handler.
pub type Cx<'a, 'b, L> = &'a mut Context<'b, LockUser<L>>;

/// Creates a feature with these settings and without fencing, which hides many mistakes of the lock itself. Use it for
/// protocols whose clients still exclude each other as long as nothing is late.
pub fn unfenced(name: &'static str, mut config: Value) -> Feature {
    const IN_TIME: &[&str] = &["calm", "churn", "split-then-swap", "crash-loop", "total-failure", "crash-inside-steps"];
    config["fencing"] = json!(false);
    let holds = json!({ "holds": ["all", "exclusive-sections"] });
    let feature = Feature::of(name, json!({ "config": config, "expect": holds }));
    feature.only_under(IN_TIME).tested_by(&["churn", "split-then-swap", "crash-loop"])
}

/// The same, with clients that all wait for one lock, so that the next one enters as soon as the lock seems free.
pub(crate) fn contended(name: &'static str, mut config: Value, plans: &'static [&'static str]) -> Feature {
    config["servers"] = json!(3);
    let mut feature = unfenced(name, config).reserved_for(plans);
    feature.scenario["nodes"] = json!(6);
    feature.scenario["workload"] =
        json!({ "clients": 6, "keys": 1, "think": "0s", "timeout": "20s", "deadline": "200s" });
    feature.scenario["run"] = json!({ "for": "200s" });
    feature
}

/// A lock protocol. It contains the state of a node: that of a server, or that of all clients on the node.
pub trait Locking: Clone + Debug + Eq + Hash + Sized + 'static {
    /// A description of the protocol in one line.
    const ABOUT: &'static str;
    /// The source that the protocol follows.
    const SOURCE: &'static str;
    /// The bugs that a scenario can plant.
    const BUGS: &'static [PlantedBug];
    /// The cluster sizes that a swarm tries.
    const SIZES: &'static [u32];
    /// The named plans of faults under which the protocol guarantees nothing.
    const NOT_UNDER: &'static [&'static str] = &[];
    /// Whether clients exclude each other only if messages, syncs and clocks are in time.
    const SAFE_ONLY_IN_TIME: bool = false;
    /// Whether the servers are replicas of one service that execute the same log, and again after a restart.
    const REPLICATED: bool = false;
    /// Whether clients get the lock in turn. If they try again and again instead, others can always be faster.
    const IS_FAIR: bool = false;
    /// Whether a server ends a lock whose time has run out. Otherwise, the next client does.
    const SERVERS_EXPIRE_LOCKS: bool = true;
    /// What [`is_small`](Locking::is_small) means.
    const SMALL: &'static str = "one attempt at each node, and each lock granted at most twice";
    /// See [`Protocol::INAPPLICABLE_CHECKS`](splitbrain_core::node::Protocol::INAPPLICABLE_CHECKS).
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &[];
    /// See [`Protocol::FEATURE_SIGNS`](splitbrain_core::node::Protocol::FEATURE_SIGNS).
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[];
    /// The planted bugs whose scenarios show the harm that they do. With one of them, the checks of single decisions
    /// count only if a scenario names them, because they would end the run before the harm.
    const SHOWN_BY_HARM: &'static [&'static str] = &[];
    /// See [`Protocol::NODE_OPTIONS`](splitbrain_core::node::Protocol::NODE_OPTIONS).
    const NODE_OPTIONS: Option<&'static [&'static str]> = None;

    /// The settings of the protocol.
    type Config: Clone + Serialize + DeserializeOwned + schemars::JsonSchema + Send + Sync;
    /// The data of a lock server on disk.
    type Disk: Stable<Record: Eq> + Debug + Eq + Hash;
    /// The messages between clients and lock servers.
    type Message: Clone + Debug + Eq + Hash;
    /// The timers of servers and clients.
    type Timer: Copy + Ord + Debug + Hash;

    /// Returns the time until another server takes over, if the protocol has failover.
    fn takes_over_within(config: &Self::Config, delays: &Delays) -> Nanos {
        let _ = (config, delays);
        Nanos::ZERO
    }
    /// Returns the terms of the leases for the oracle. They come straight from the settings, and not from the functions
    /// that the nodes use. With `None`, the default, the oracle does not check leases and the tokens of clients.
    fn lease_terms(config: &Self::Config) -> Option<LeaseTerms> {
        let _ = config;
        None
    }
    /// See [`Protocol::unused_options`](splitbrain_core::node::Protocol::unused_options).
    fn unused_options(config: &Self::Config) -> Vec<(&'static str, &'static str)> {
        let _ = config;
        Vec::new()
    }
    /// Returns the options of Raft if the servers run it. Its planted bugs and its deadlines then count too.
    fn raft(config: &Self::Config) -> Option<&raft::Config> {
        let _ = config;
        None
    }
    /// Returns the lock servers if one of them leads.
    fn leaders(config: &Self::Config) -> Option<Leaders> {
        Self::REPLICATED.then(|| Leaders::elected(Self::shared(config).servers))
    }
    /// Returns the settings that all lock protocols share.
    fn shared(config: &Self::Config) -> Shared;
    /// Returns whether a mistake is planted in the resource, and counts that it acts now.
    fn makes(config: &Self::Config, bug: ResourceBug) -> bool;

    /// Creates the state of a node at its start. `cx.stable().lock` contains the data on its disk.
    fn start(cx: Cx<'_, '_, Self>) -> Self;
    /// Handles a message between clients and servers.
    fn on_message(&mut self, from: NodeId, message: Self::Message, cx: Cx<'_, '_, Self>) -> Option<Event>;
    /// Handles a timer.
    fn on_timer(&mut self, timer: Self::Timer, cx: Cx<'_, '_, Self>) -> Option<Event>;
    /// Handles the sync of lazy writes. `durable` is the data that a restart would find.
    fn on_synced(&mut self, durable: &Self::Disk, cx: Cx<'_, '_, Self>) {
        let _ = (durable, cx);
    }
    /// Begins to acquire a lock for an owner on this node.
    fn acquire(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>);
    /// Ends the attempt of an owner, whether it holds the lock or not.
    fn release(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>);
    /// Ends the attempt of an owner and lets its lock expire. A message to the resource may still be on its way, and
    /// it must not arrive after the next owner has entered.
    fn abandon(&mut self, owner: Owner, cx: Cx<'_, '_, Self>);
    /// Returns whether an owner may use its lock now. If it does not know whether it still has the lock, it waits.
    fn may_use(&self, owner: Owner) -> bool {
        let _ = owner;
        true
    }

    /// Returns whether clients pass a rejection by the resource on to the lock servers.
    fn reports_rejections(_: Cx<'_, '_, Self>) -> bool {
        false
    }
    /// Handles such a report at a lock server.
    fn on_rejection(_: Owner, _: Cx<'_, '_, Self>) {}

    /// Emits the facts that follow from a record of a lock server.
    fn facts_of(record: &<Self::Disk as Stable>::Record, emit: &mut impl FnMut(LockFact));
    /// Checks that a lock server's disk contains what a message claims.
    ///
    /// # Errors
    /// Returns what is missing.
    fn check_durable(message: &Self::Message, from: NodeId, to: NodeId, disk: &Self::Disk) -> Result<(), NotDurable>;
    /// Returns whether the state is small enough for an exhaustive search.
    fn is_small(&self, disk: &Self::Disk) -> bool;
    /// Describes the locks that a server has given, with their owners.
    fn held(&self, disk: &Self::Disk) -> Vec<String>;

    /// See [`Protocol::features`](splitbrain_core::node::Protocol::features).
    fn features() -> Vec<Feature>;
    /// See [`Protocol::bugs`](splitbrain_core::node::Protocol::bugs).
    fn bugs(config: &Self::Config) -> Vec<BugCount>;
    /// Checks the configuration for a cluster of `nodes` nodes, except for the number of nodes itself.
    ///
    /// # Errors
    /// See [`Protocol::check_config`](splitbrain_core::node::Protocol::check_config).
    fn check_config(config: &Self::Config, nodes: u32) -> Result<(), (&'static str, String)>;
    /// Returns the lock servers that are needed to grant a lock.
    fn needs(config: &Self::Config) -> Need;
    /// See [`Protocol::deadlines`](splitbrain_core::node::Protocol::deadlines).
    fn deadlines(config: &Self::Config) -> Vec<Deadline>;
    /// Returns the time after which an abandoned lock expires.
    fn time_to_live(config: &Self::Config) -> Nanos;
    /// Returns the longest time to acquire a lock that is free, if no other client wants it.
    fn acquires_within(config: &Self::Config, delays: &Delays) -> Nanos;

    /// Relies on a lease for `length` from now on. Then `timer` expires.
    fn trust(lessee: Lessee, timer: Timer<Self::Timer>, length: Nanos, cx: Cx<'_, '_, Self>) {
        cx.fact(LockFact::Trusted { lessee, length });
        cx.set_timer(timer, length);
    }

    /// Sends a message to every lock server.
    fn tell_all(message: &Self::Message, cx: Cx<'_, '_, Self>) {
        for server in Self::shared(cx.config()).servers() {
            Self::tell(server, message.clone(), cx);
        }
    }

    /// Sends a message to a node.
    fn tell(to: NodeId, message: Self::Message, cx: Cx<'_, '_, Self>) {
        cx.send(to, Message::Lock(message));
    }

    /// Returns the kinds of messages as a trace names them, or none if they are not known before a run.
    fn message_kinds() -> Vec<&'static str> {
        Vec::new()
    }
}
