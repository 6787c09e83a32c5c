//! The trait [`Protocol`]: everything splitbrain needs to know about a node besides its behaviour.

use crate::node::{BugCount, Feature, Harness, MemberKeys, Nanos, Node, NodeId, NodeRole, PlantedBug};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The longest delays in a cluster whose faults have healed. Time limits are computed from them and may assume that no
/// message is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delays {
    /// The longest time that a message takes in one direction.
    pub message_max: Nanos,
    /// The longest time that a sync takes.
    pub sync_max: Nanos,
    /// The longest time between two attempts of a client if the first one gets no answer.
    pub retry_max: Nanos,
    /// The longest time that a client waits after an answer, before it repeats a refused operation or begins the next
    /// one.
    pub refusal_max: Nanos,
    /// The number of clients. Each of them may delay the others.
    pub clients: u32,
}

/// A timeout in the configuration, and the work that must be finished before it expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Deadline {
    /// The key of the timeout in `config`.
    pub key: &'static str,
    /// The length of the timeout.
    pub time: Nanos,
    /// The longest time between the start of the timeout and the first message.
    pub delay: Nanos,
    /// The number of messages that must arrive one after the other.
    pub messages: u32,
    /// The number of syncs that these messages may have to wait for. Count two for a record that can just miss a sync.
    pub syncs: u32,
}

impl Deadline {
    /// Creates a deadline whose first message is sent when the timeout starts.
    pub fn of(key: &'static str, time: Nanos, messages: u32, syncs: u32) -> Self {
        Deadline { key, time, delay: Nanos::ZERO, messages, syncs }
    }

    /// Returns the longest time that the work can take.
    pub fn takes(&self, delays: &Delays) -> Nanos {
        self.delay + delays.message_max * u64::from(self.messages) + delays.sync_max * u64::from(self.syncs)
    }
}

impl Delays {
    /// Returns the longest time for a message and its answer, if each just misses a sync and waits for the next one.
    pub fn round_trip(&self) -> Nanos {
        self.message_max * 2 + self.sync_max * 4
    }

    /// Returns how many other clients are served before a client on average if all of them want the same thing; at
    /// least 1.
    pub fn clients_ahead(&self) -> u64 {
        u64::from(self.clients / 2).max(1)
    }
}

/// A group of nodes of which a minimum number must work, or nothing can be decided: a quorum.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Need {
    /// The role of the nodes, in the plural, such as `acceptors`.
    pub what: &'static str,
    /// The nodes of the group.
    pub nodes: Vec<NodeId>,
    /// The minimum number of them that must work.
    pub at_least: u32,
}

impl Need {
    /// Requires `at_least` of these nodes.
    pub fn of(what: &'static str, nodes: impl IntoIterator<Item = NodeId>, at_least: u32) -> Self {
        Need { what, nodes: nodes.into_iter().collect(), at_least }
    }

    /// Requires all of these nodes.
    pub fn all(what: &'static str, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        let nodes: Vec<NodeId> = nodes.into_iter().collect();
        let at_least = nodes.len() as u32;
        Need { what, nodes, at_least }
    }

    /// Returns how many more nodes would have to work, where `is_there` says whether a node works. 0 if there are
    /// enough.
    pub fn missing(&self, is_there: impl Fn(NodeId) -> bool) -> u32 {
        let there = self.nodes.iter().filter(|node| is_there(**node)).count();
        self.at_least.saturating_sub(there as u32)
    }
}

/// The last phase of a run: after a time without faults and requests, a client reads from each node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FinalReads {
    /// The time that the nodes have to converge.
    pub after: Nanos,
    /// The nodes to read from, if they have survived.
    pub nodes: Vec<NodeId>,
}

/// A state constraint, as in TLC: it limits the states from which the exhaustive search continues, so that the search
/// ends.
pub struct StateConstraint<N: Node> {
    /// The name on the command line, in kebab-case.
    pub name: &'static str,
    /// The limit in words, such as `terms up to t2`.
    pub text: &'static str,
    /// Returns whether the search continues from a state that contains this node and this data on its disk.
    pub within: fn(&N, &N::Stable) -> bool,
}

/// A node that splitbrain can run from a scenario file.
///
/// Most items have a default, so you can add them later. They make reports and checks more precise.
pub trait Protocol: Node<Config: Clone + Serialize + DeserializeOwned + Send + Sync> {
    /// A description of the protocol in one line.
    const ABOUT: &'static str;
    /// The paper that the protocol follows, with the relevant sections.
    const SOURCE: &'static str;
    /// The bugs that a scenario can plant.
    const BUGS: &'static [PlantedBug];
    /// The name of the fact that a node emits when new data is on its disk but not decided yet. Named plans of faults
    /// react to it. `None`, the default, means the usual fact of the family.
    const APPEND: Option<&'static str> = None;
    /// Whether timeouts that are too short can break the safety of the protocol, and not only its progress.
    const SAFE_ONLY_IN_TIME: bool = false;

    /// Whether the node runs a program that was not written for splitbrain. Its steps are slow, so searches use shorter
    /// and fewer runs. Swarms keep its cluster size and the timeout of its clients. Plans leave out the faults that do
    /// not fit.
    const IS_EXTERNAL: bool = false;

    /// The cluster sizes that a swarm tries. A scenario that names only the protocol has the first one.
    const SIZES: &'static [u32] = &[3, 5, 4, 1, 2];
    /// The named plans of faults under which the protocol guarantees nothing, because they break its assumptions.
    const NOT_UNDER: &'static [&'static str] = &[];

    /// The checks of the family that concern a mechanism which this protocol does not have. A hunt does not list them
    /// as untested.
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &[];

    /// For features by name, the facts, checks or counters that show that they have acted. A hunt lists a feature as
    /// untested unless each of its signs occurs in some run with it. Without signs, any change of a run is enough.
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[];

    /// The keys of the configuration in which nodes may differ, such as `heartbeat` or `raft.batch`. With `None`, the
    /// default, these are all keys that change neither [`Node::configuration`] nor [`Protocol::needs`].
    const NODE_OPTIONS: Option<&'static [&'static str]> = None;

    /// The state constraints that the exhaustive search offers. The first one is the default. With an empty list, the
    /// search covers all states.
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[];

    /// The number of nodes for `explore PROTOCOL`, if the first of [`Protocol::SIZES`] has too many states.
    const EXPLORED_SIZE: Option<u32> = None;

    /// The reason why the protocol has no exhaustive search, if it has none.
    const NOT_EXPLORED: Option<&'static str> = None;

    /// The keys of the configuration that the faults `join` and `leave` need. With `None`, the default, these faults
    /// work only if the family has such operations, and all nodes begin as the configuration says.
    const MEMBERS: Option<MemberKeys> = None;

    /// Whether the nodes place keys with the salt of their context, so that each seed has its own placement.
    const USES_SALT: bool = false;

    /// Replaces [`Protocol::disk_groups`] if the groups depend on the salt.
    fn salted_disk_groups(config: &Self::Config, nodes: u32, salt: u64) -> Vec<Need> {
        let _ = salt;
        Self::disk_groups(config, nodes)
    }

    /// Completes the keys of `config` before they are read, with defaults that depend on the size of the cluster.
    fn complete_config(config: &mut serde_json::Map<String, serde_json::Value>, nodes: u32) {
        let _ = (config, nodes);
    }

    /// Returns the optional parts of the protocol, which `--swarm` and `hunt` combine at random.
    fn features() -> Vec<Feature> {
        Vec::new()
    }

    /// The options that this configuration turns on, and how `explore` sees that they have acted.
    fn signs(_config: &Self::Config) -> Vec<super::sign::Sign<Self>> {
        Vec::new()
    }

    /// Returns the planted bugs, and how often each one has acted. Implement this if [`Protocol::BUGS`] is not empty.
    ///
    /// A protocol keeps its planted bugs in a [`Bugs`](crate::node::Bugs) and returns the counts from there. A host of
    /// other protocols adds the counts of their configurations with [`BugCount::of_part`].
    fn bugs(config: &Self::Config) -> Vec<BugCount> {
        let _ = config;
        Vec::new()
    }

    /// Checks the configuration for a cluster of `nodes` nodes.
    ///
    /// # Errors
    /// Returns the invalid key in `config`, or `nodes`, and a sentence with the value found and the values allowed.
    fn check_config(config: &Self::Config, nodes: u32) -> Result<(), (&'static str, String)>;

    /// Replaces [`Node::configuration`] if it differs between nodes. Leave out what the checks would take for the
    /// setting of every node.
    fn mixed_configuration(config: &Self::Config) -> Option<serde_json::Value> {
        Self::configuration(config)
    }

    /// Returns the keys of `config` that have no effect with this configuration, each with the reason, as in
    /// `("lease", "`reads` is not `lease`")`. Nested keys have dots.
    ///
    /// Splitbrain warns about each of them that a scenario sets to something other than its default.
    fn unused_options(config: &Self::Config) -> Vec<(&'static str, &'static str)> {
        let _ = config;
        Vec::new()
    }

    /// Returns the groups of nodes that hold copies of the same data, each with the number of disks that must stay
    /// intact. Faults that destroy synced data respect this limit in every group.
    ///
    /// With an empty list, the default, the whole cluster is one group and keeps a majority.
    fn disk_groups(config: &Self::Config, nodes: u32) -> Vec<Need> {
        let _ = (config, nodes);
        Vec::new()
    }

    /// Returns the quorums of the configuration: the nodes that must work after the faults for anything to be decided.
    ///
    /// Splitbrain chooses the nodes that heal so that they form each quorum, if enough nodes are left. It rejects a
    /// scenario whose `run.survivors` do not. Return nothing if the members can change during a run: the oracle then
    /// knows the quorums.
    fn needs(config: &Self::Config, nodes: u32) -> Vec<Need> {
        let _ = (config, nodes);
        Vec::new()
    }

    /// Returns the timeouts after which the protocol gives up and starts again, with the work that must fit into each.
    ///
    /// If messages or syncs take longer than that, a correct protocol may never serve a client. Splitbrain then applies
    /// no time limits, and the report of a stalled run names the timeout.
    fn deadlines(config: &Self::Config, nodes: u32) -> Vec<Deadline> {
        let _ = (config, nodes);
        Vec::new()
    }

    /// Returns the names of checks that the protocol does not promise to pass with this configuration. An example is
    /// `linearizable` for asynchronous replication. They count only if a scenario names them.
    fn not_guaranteed(config: &Self::Config) -> Vec<&'static str> {
        let _ = config;
        Vec::new()
    }

    /// Returns the name of a history check that every run should violate, because the protocol is meant to show the
    /// difference between two consistency models. A run that passes this check is vacuous.
    fn stronger_model(config: &Self::Config) -> Option<&'static str> {
        let _ = config;
        None
    }

    /// Returns whether the protocol is meant to survive crashes. If not, plans leave their crashes out.
    fn survives_crashes(config: &Self::Config) -> bool {
        let _ = config;
        true
    }

    /// Returns whether the nodes can use something that splitbrain does not control. Every seed then runs twice.
    fn may_differ(config: &Self::Config) -> bool {
        let _ = config;
        false
    }

    /// Returns the surroundings that the nodes expect.
    fn harness(config: &Self::Config, nodes: u32) -> Harness {
        let _ = (config, nodes);
        Harness::default()
    }

    /// Returns the names that faults can use for the nodes, besides the usual targets and [`Harness::aliases`].
    fn named_nodes(config: &Self::Config, nodes: u32) -> Vec<NodeRole> {
        let _ = (config, nodes);
        Vec::new()
    }

    /// Returns the reads with which a run ends if the protocol is only eventually consistent.
    fn final_reads(config: &Self::Config, nodes: u32) -> Option<FinalReads> {
        let _ = (config, nodes);
        None
    }

    /// Returns the JSON Schema of the configuration. If the type derives `JsonSchema`, use [`schema_of`].
    fn config_schema() -> Option<serde_json::Value> {
        None
    }

    /// Returns the time after which a node considers a silent node dead, such as the shortest election timeout.
    ///
    /// Named plans of faults call this time T and scale their faults to it.
    fn base_timeout(config: &Self::Config) -> Nanos;

    /// Returns the longest time that the cluster may need after all faults have healed. Within it, every open operation
    /// must end, and every client must complete a new one.
    fn liveness_bound(config: &Self::Config, nodes: u32, delays: &Delays) -> Nanos;

    /// Returns the longest time that the protocol needs to recover while clients continue to send requests. This
    /// includes electing a leader and deciding everything that is in doubt.
    ///
    /// The time for lagging nodes to catch up is added separately; see [`Protocol::batch`]. With 0, the default, the
    /// [steady bound](Protocol::steady_bound) applies immediately.
    fn recovery_bound(config: &Self::Config, nodes: u32, delays: &Delays) -> Nanos {
        let _ = (config, nodes, delays);
        Nanos::ZERO
    }

    /// Returns the longest time that a client waits for an operation once the protocol has recovered.
    ///
    /// The limit applies only while there are no faults and no lost messages, and in families with leaders only while
    /// there is a leader. Time that a client loses with nodes that do not answer is added. The default is
    /// [`Protocol::liveness_bound`]. With `None`, there is no limit.
    fn steady_bound(config: &Self::Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        Some(Self::liveness_bound(config, nodes, delays))
    }

    /// Returns the longest time that clients may wait for their operations on average, under the conditions of
    /// [`Protocol::steady_bound`].
    ///
    /// Count the messages and syncs of the protocol's normal case and add a margin. With `None`, the default, there is
    /// no limit.
    fn average_bound(config: &Self::Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        let _ = (config, nodes, delays);
        None
    }

    /// Returns the longest time until every node has either heard from an undisturbed leader or deposed it. After this
    /// time, the leader must keep its role until the next fault.
    ///
    /// With `None`, the default, leaders may change at any time.
    fn heard_bound(config: &Self::Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        let _ = (config, nodes, delays);
        None
    }

    /// Returns whether a node that sends messages without receiving any does no harm: the other nodes still serve
    /// clients within the time limits, even if the deaf node was the leader.
    fn deaf_are_harmless(config: &Self::Config) -> bool {
        let _ = config;
        false
    }

    /// Returns whether a leader keeps its role while enough nodes are connected to it and to each other, whatever links
    /// the other nodes have.
    fn keeps_connected_leaders(config: &Self::Config) -> bool {
        let _ = config;
        false
    }

    /// Returns the longest time until a node completes what it has started, such as a transfer of its leadership. Facts
    /// say what that is (`FamilySpec::obligation`). With `None`, the default, there is no limit.
    fn due_bound(config: &Self::Config, delays: &Delays) -> Option<Nanos> {
        let _ = (config, delays);
        None
    }

    /// Returns how many missing items, such as log entries or decisions, a lagging node receives in one exchange of
    /// messages.
    fn batch(config: &Self::Config) -> u64 {
        let _ = config;
        1
    }

    /// Returns the kinds of messages as a trace names them, or none if they are not known before a run.
    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        Vec::new()
    }
}

/// Returns the JSON Schema (draft 2020-12) of a type.
pub fn schema_of<T: schemars::JsonSchema>() -> serde_json::Value {
    schemars::schema_for!(T).to_value()
}
