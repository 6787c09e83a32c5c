//! A replica: it answers clients, and exchanges states with the other replicas.

use super::crdt::{self, State};
use super::{Bug, bugs};
use crate::families::shared_objects::{
    LOG_CHECKS, Object, ObjectFact, SharedObjects, checks_except, limits, log_checks_and,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_core::kinds_of;
use splitbrain_core::node::{
    BugCount, Bugs, Context, Delays, Feature, FinalReads, Nanos, Node, NodeId, NotDurable, Outcome, PlantedBug,
    Protocol, RequestId, Requires, SortedMap, Stable, StateConstraint, schema_of,
};
use splitbrain_families::store::Key;
use splitbrain_families::store::sessions::{Action, Op, Reply};
use splitbrain_families::version_vector::{Dot, VersionVector};
use splitbrain_parts::features::{lost_node, other_settings};
use splitbrain_parts::gossip::Rounds;
use splitbrain_parts::settings::check_times;
use splitbrain_parts::status::Status;

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "ApStoreConfig")]
pub struct Config {
    /// The data type of all keys.
    pub object: Object,
    /// Whether a node sends each update at once. Otherwise only gossip spreads it.
    pub push: bool,
    /// The time between two rounds of gossip.
    pub gossip: Nanos,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config { object: Object::Register, push: true, gossip: Nanos::from_millis(100), bugs: Bugs::default() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// The sender's copy of an object.
    State(Key, State),
    /// The updates that the sender has.
    Gossip(SortedMap<Key, VersionVector>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Gossip,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk(SortedMap<Key, State>);

/// A record of the disk. `update` is set if the new state comes from a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Store {
    key: Key,
    object: Object,
    state: State,
    update: Option<(RequestId, Dot)>,
}

impl Stable for Disk {
    type Record = Store;

    fn apply(&mut self, record: Store) {
        self.0.insert(record.key, record.state);
    }
}

/// A replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ApStore {
    rounds: Rounds,
}

impl ApStore {
    /// Merges the copy of another node into this node's copy.
    fn on_state(key: Key, other: &State, cx: &mut Context<Self>) {
        let empty = State::default();
        let own = cx.stable().0.get(&key).unwrap_or(&empty);

        // A duplicate or a late message would change nothing, so it costs no write.
        if own.seen.includes(&other.seen) {
            return;
        }
        let state = crdt::merged(own, other, cx.config());
        cx.write(Store { key, object: cx.config().object, state, update: None });
    }

    /// Sends a node each object of which it lacks updates.
    fn on_gossip(from: NodeId, theirs: &SortedMap<Key, VersionVector>, cx: &mut Context<Self>) {
        let mut newer = Vec::new();
        for (key, own) in cx.stable().0.iter() {
            if theirs.get(key).is_none_or(|seen| !seen.includes(&own.seen)) {
                newer.push(Message::State(*key, own.clone()));
            }
        }

        let mut keys = 0;
        for message in newer {
            cx.send(from, message);
            keys += 1;
        }
        cx.fact(ObjectFact::Supplied { peer: from, keys });
    }

    /// Answers from this node's copy, however old it is.
    fn read(request: RequestId, key: Key, cx: &mut Context<Self>) {
        let empty = State::default();
        let state = cx.stable().0.get(&key).unwrap_or(&empty);
        let mut value = crdt::value(state, cx.config().object);

        let has_parts = cx.config().object != Object::Register && state.values.len() > 1;
        if has_parts && cx.config().bugs.makes(Bug::ReadReturnsOnePart) {
            value = state.values.values().map(|(_, part)| *part).take(1).collect();
        }
        cx.reply(request, Outcome::Done(Reply::read(value)));
    }

    fn read_all(request: RequestId, cx: &mut Context<Self>) {
        let object = cx.config().object;
        let all = cx.stable().0.iter().map(|(key, state)| (*key, crdt::value(state, object))).collect();
        cx.reply(request, Outcome::Done(Reply::All(all)));
    }

    /// Accepts an update without asking another node.
    fn update(request: RequestId, key: Key, action: Action, cx: &mut Context<Self>) {
        let mut state = cx.stable().0.get(&key).cloned().unwrap_or_default();
        let Some(dot) = crdt::update(&mut state, action, cx.id(), cx.config()) else {
            return cx.reply(request, Outcome::Refused("the data type lacks this operation"));
        };

        // The answer and the messages wait until the record is durable.
        cx.write(Store { key, object: cx.config().object, state: state.clone(), update: Some((request, dot)) });
        cx.reply(request, Outcome::Done(Reply::written()));

        if cx.config().push {
            Self::push(key, state, cx);
        }
    }

    /// Sends a copy to all other nodes, and names the latest own update in it.
    fn push(key: Key, state: State, cx: &mut Context<Self>) {
        let dot = Dot { node: cx.id(), counter: state.seen.get(cx.id()) };
        cx.broadcast(Message::State(key, state));
        cx.fact(ObjectFact::Pushed { dot });
    }
}

impl Node for ApStore {
    type Family = SharedObjects;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Status;

    fn start(cx: &mut Context<Self>) -> Self {
        ApStore { rounds: Rounds::start(Timer::Gossip, cx.config().gossip, cx) }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::State(key, other) => Self::on_state(key, &other, cx),
            Message::Gossip(theirs) => Self::on_gossip(from, &theirs, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        let Some(peer) = self.rounds.next(timer, cx.config().gossip, cx) else { return };
        let seen = cx.stable().0.iter().map(|(key, own)| (*key, own.seen.clone())).collect();
        cx.send(peer, Message::Gossip(seen));
        cx.fact(ObjectFact::Gossiped { peer });
    }

    fn on_request(&mut self, request: RequestId, Op { action, .. }: Op, cx: &mut Context<Self>) {
        match action.key() {
            None => Self::read_all(request, cx),
            Some(key) if action.reads_only() => Self::read(request, key, cx),
            Some(key) => Self::update(request, key, action, cx),
        }
    }

    fn view(&self, disk: &Disk) -> Status {
        Status::of("replica", &[("updates", disk.0.values().map(|state| state.seen.count() as usize).sum())])
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        let design = json!({ "model": "eventual", "period": config.gossip, "push": config.push });
        Some(json!({ "object": config.object, "store_design": design }))
    }

    fn facts_of(Store { key, object, state, update }: &Store, emit: &mut impl FnMut(ObjectFact)) {
        if let Some((request, dot)) = *update {
            emit(ObjectFact::Accepted { request, dot });
        }
        emit(ObjectFact::Stored { key: *key, updates: state.seen.clone(), value: crdt::value(state, *object) });
    }

    /// A node that forgot an update after sending it would give its name to another one.
    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Disk) -> Result<Requires<ObjectFact>, NotDurable> {
        match message {
            Message::State(key, state) if disk.0.get(key).is_none_or(|own| !own.seen.includes(&state.seen)) => {
                Err("the updates are not on its disk")
            }
            Message::State(..) | Message::Gossip(_) => Ok(Requires::Nothing),
        }
    }
}

impl Protocol for ApStore {
    const ABOUT: &'static str =
        "the available side of CAP: every node answers, and registers, counters or sets converge";
    const SOURCE: &'static str = "Gilbert & Lynch 2002, section 3; Shapiro et al. 2011 (CRDTs), section 3";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["bugs", "gossip", "push"]);
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &log_checks_and::<{ LOG_CHECKS + 4 }>(&[
        "dependencies-first",
        "session-tokens",
        "tags-increase",
        "buffers-in-order",
    ]);
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("counter", &["no-lost-update", "reads-match-state"]),
        ("set", &["no-lost-update", "reads-match-state"]),
        ("only-gossip", &["Gossiped", "eventual"]),
    ];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[StateConstraint {
        name: "updates",
        text: "one update from each node",
        within: |_, disk| disk.0.values().flat_map(|state| state.seen.dots()).all(|dot| dot.counter <= 1),
    }];

    fn features() -> Vec<Feature> {
        let object = |name| Feature::config(name, json!({ "object": name })).one_of("object");
        vec![
            object("counter"),
            object("set"),
            Feature::config("only-gossip", json!({ "push": false })),
            other_settings(json!({ "gossip": "70ms" })),
            lost_node("lost-node", "n1", json!({ "nodes": 3 })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn mixed_configuration(config: &Config) -> Option<serde_json::Value> {
        let mut described = Self::configuration(config)?;
        described["store_design"].take();
        Some(described)
    }

    fn check_config(config: &Config, _: u32) -> Result<(), (&'static str, String)> {
        check_times(&[("gossip", config.gossip)])
    }

    fn not_guaranteed(_: &Config) -> Vec<&'static str> {
        checks_except(&["eventual"])
    }

    fn final_reads(_: &Config, nodes: u32) -> Option<FinalReads> {
        Some(FinalReads { after: Nanos::ZERO, nodes: NodeId::all(nodes).collect() })
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.gossip
    }

    /// A client finds a node that answers, and its update reaches all other nodes.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        limits::search(nodes, delays) + delays.round_trip() + limits::convergence(config.gossip, nodes, delays)
    }

    /// One round trip to any node, and the same again as a margin. No node needs time to recover.
    fn steady_bound(_: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        Some(delays.round_trip() * 2 + delays.refusal_max * 2)
    }

    fn average_bound(_: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        limits::average_bound(delays.round_trip(), delays.round_trip(), delays)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        message_kinds()
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: State Gossip)
}
