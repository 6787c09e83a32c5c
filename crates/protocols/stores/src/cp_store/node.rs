//! A node: Raft, and the requests that it passes to and from the leader.

use super::{Bug, bugs};
use crate::families::shared_objects::{ObjectFact, SharedObjects, checks_except, limits};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_consensus::hosted;
use splitbrain_consensus::raft::{self, Change, Disk, Raft, Reads, Timer};
use splitbrain_core::kinds_of;
use splitbrain_core::node::{
    BugCount, Bugs, Context, Deadline, Delays, EffectBuffer, Feature, Harness, Hosts, Leaders, Nanos, Need, Node,
    NodeId, NotDurable, Outcome, PlantedBug, Protocol, RequestId, Requires, StateConstraint, schema_of,
};
use splitbrain_families::replicated_log::LogFact;
use splitbrain_families::store;
use splitbrain_families::store::Key;
use splitbrain_families::store::sessions::{Action, Op, Reply, Token};
use splitbrain_parts::features::lost_node;
use splitbrain_parts::status::Status;
use splitbrain_parts::waiting::Waiting;
use std::fmt;

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "CpStoreConfig")]
pub struct Config {
    /// The options of Raft.
    pub raft: raft::Config,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Message {
    Raft(raft::Message),
    /// A client's request, from a follower to the leader.
    Forward(RequestId, store::Op),
    /// The leader's answer.
    Result(RequestId, Reply),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Raft(message) => message.fmt(f),
            Message::Forward(request, op) => write!(f, "Forward({request}, {op})"),
            Message::Result(request, reply) => write!(f, "Result({request}, {reply})"),
        }
    }
}

/// A node of the store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct CpStore {
    raft: Raft,
    effects: EffectBuffer<Raft>,
    /// The leader's open requests, each with the node that the client has asked.
    open: Waiting<(NodeId, store::Op)>,
    /// Local reads, each with the index that the node must have applied first.
    reads: Waiting<(Key, u64)>,
}

impl CpStore {
    /// Reads from this node's own copy, as soon as it has applied the log up to `seen`. This is sequentially consistent
    /// (Attiya & Welch 1994, section 3.2), like a read in ZooKeeper.
    pub fn read_locally(&mut self, request: RequestId, key: Key, seen: u64, cx: &mut Context<Self>) {
        let applied = self.raft.applied().0;
        assert!(self.reads.iter().all(|(_, (_, other))| *other > applied), "a read waits for an applied entry");

        if applied < seen {
            cx.fact(ObjectFact::Behind { request });
        }
        self.reads.insert(request, (key, seen));
        self.answer_reads(cx);
    }

    /// Answers the local reads for which this node has applied enough of the log.
    fn answer_reads(&mut self, cx: &mut Context<Self>) {
        let applied = self.raft.applied().0;
        while let Some((request, (key, _))) = self.reads.take(|(_, seen)| *seen <= applied) {
            let value = store::Reply::Value(self.raft.value(key));
            cx.reply(request, Outcome::Done(self.with_position(value)));
        }
    }

    /// Adds this node's position in the log to a reply. The client's next local read waits for that position.
    fn with_position(&self, reply: store::Reply) -> Reply {
        Reply::One(reply, Token { time: self.raft.applied().0, ..Token::default() })
    }

    /// Runs a handler of Raft, and then answers the requests that it has completed.
    fn step(&mut self, cx: &mut Context<Self>, step: impl FnOnce(&mut Raft, &mut Context<Raft>)) {
        let ((), answers) = cx.lend((), &mut self.effects, |cx| step(&mut self.raft, cx));
        for (request, outcome) in answers {
            self.pass_back(request, outcome, cx);
        }
        self.answer_reads(cx);
    }

    /// Sends a result of Raft to the node that the client has asked.
    fn pass_back(&mut self, request: RequestId, outcome: Outcome<store::Reply>, cx: &mut Context<Self>) {
        // The client has given up this request, and has made a later one.
        let Some((origin, op)) = self.open.remove(request) else { return };

        // A refusal proves nothing, because the network may deliver `Forward` again.
        let Outcome::Done(reply) = outcome else {
            if matches!(outcome, Outcome::Refused(_) | Outcome::Redirect(_))
                && cx.config().bugs.makes(Bug::ForwardedRequestRefused)
            {
                cx.reply(request, Outcome::Refused("it does not lead"));
            }
            return;
        };

        if let store::Op::Put(key, value) = op {
            cx.fact(ObjectFact::ordered(key, value));
        }
        cx.send(origin, Message::Result(request, self.with_position(reply)));
    }
}

impl Hosts<Raft> for CpStore {
    type Key = ();

    fn part_config((): (), config: &Config) -> &raft::Config {
        &config.raft
    }

    fn part_stable((): (), disk: &mut Disk) -> &mut Disk {
        disk
    }

    fn message((): (), message: raft::Message, _: &Disk) -> Message {
        Message::Raft(message)
    }

    fn timer((): (), timer: Timer) -> Timer {
        timer
    }

    fn record((): (), change: Change) -> Change {
        change
    }

    fn fact((): (), fact: LogFact) -> Option<ObjectFact> {
        Some(ObjectFact::Logged { fact })
    }
}

impl Node for CpStore {
    type Family = SharedObjects;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Status;
    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        let mut effects = EffectBuffer::default();
        let (raft, _) = cx.lend((), &mut effects, Raft::start);
        CpStore { raft, effects, open: Waiting::default(), reads: Waiting::default() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Raft(message) => self.step(cx, |raft, cx| raft.on_message(from, message, cx)),
            Message::Forward(request, op) => {
                self.open.insert(request, (from, op));
                self.step(cx, |raft, cx| raft.on_request(request, op, cx));
            }
            Message::Result(request, reply) => cx.reply(request, Outcome::Done(reply)),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        self.step(cx, |raft, cx| raft.on_timer(timer, cx));
    }

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        self.step(cx, |raft, cx| raft.on_synced(durable, cx));
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let Action::Store(op @ (store::Op::Get(key) | store::Op::Put(key, _))) = op.action else {
            return cx.reply(request, Outcome::Refused("registers have only `get` and `put`"));
        };
        if op == store::Op::Get(key) && cx.config().bugs.makes(Bug::AnyReplicaReads) {
            return self.read_locally(request, key, 0, cx);
        }

        // This refusal is true, because no copy of the request has left the node.
        let Some(leader) = self.raft.leader() else {
            return cx.reply(request, Outcome::Refused("no leader is known"));
        };
        cx.fact(ObjectFact::Forwarded { request });
        cx.send(leader, Message::Forward(request, op));
    }

    fn view(&self, disk: &Disk) -> Status {
        let role = if self.raft.leads() { "leader" } else { "follower" };
        Status::of(role, &[("term", disk.term.0 as usize), ("applied", self.raft.applied().0 as usize)])
    }

    fn waits_for(&self, id: NodeId, nodes: u32, disk: &Disk) -> Option<String> {
        self.raft.waits_for(id, nodes, disk)
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        let design = json!({ "model": "linearizable-log", "snapshot_every": config.raft.snapshot_every });
        Some(json!({ "promises": "linearizable", "store_design": design }))
    }

    fn facts_of(change: &Change, emit: &mut impl FnMut(ObjectFact)) {
        Raft::facts_of(change, &mut |fact| emit(ObjectFact::Logged { fact }));
    }

    fn check_durable(
        message: &Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<ObjectFact>, NotDurable> {
        let Message::Raft(message) = message else { return Ok(Requires::Nothing) };
        Ok(match Raft::check_durable(message, from, to, disk)? {
            Requires::Nothing => Requires::Nothing,
            Requires::FactOfSender(fact) => Requires::FactOfSender(ObjectFact::Logged { fact }),
            Requires::FactOfAnyNode(fact) => Requires::FactOfAnyNode(ObjectFact::Logged { fact }),
        })
    }
}

/// Returns the longest time for an operation while a leader is known: Raft's own limit without the pauses of clients,
/// and a round trip between the follower and the leader.
fn operation_max(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    let without_pauses = Delays { refusal_max: Nanos::ZERO, ..*delays };
    let at_leader = Raft::steady_bound(&config.raft, nodes, &without_pauses).expect("Raft has a steady bound");
    at_leader + delays.round_trip()
}

impl Protocol for CpStore {
    const ABOUT: &'static str =
        "the consistent side of CAP: registers on Raft, which a minority can neither read nor write";
    const SOURCE: &'static str = "Gilbert & Lynch 2002, section 3; Ongaro & Ousterhout 2014, section 8";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["bugs", "raft"]);
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[
        StateConstraint {
            name: "one-leader",
            text: "term t1, logs of up to 2 entries",
            within: |_, disk| disk.term.0 <= 1 && disk.last_index().0 <= 2,
        },
        StateConstraint {
            name: "two-leaders",
            text: "terms up to t2, logs of up to 3 entries",
            within: |_, disk| disk.term.0 <= 2 && disk.last_index().0 <= 3,
        },
    ];
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &[
        // The members never change.
        "one-change-at-a-time",
        "settled-configuration",
        "removed-leader-resigns",
        "newcomers-caught-up",
        // These concern the other algorithms. `replies-match-model` checks the reads of this one.
        "strong-convergence",
        "no-lost-update",
        "latest-write-wins",
        "reads-match-state",
        "dependencies-first",
        "tags-increase",
        "buffers-in-order",
        "push-as-configured",
        "eventual",
    ];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] =
        &[("snapshots", &["snapshot-is-committed"])];

    fn features() -> Vec<Feature> {
        let raft = |name, raft| Feature::config(name, json!({ "raft": raft }));
        vec![
            raft("read-index", json!({ "reads": "read-index" })),
            raft("snapshots", json!({ "snapshot_every": 10 })),
            raft("check-quorum", json!({ "check_quorum": true, "pre_vote": true })),
            raft("lazy-append", json!({ "lazy_append": true })),
            lost_node("lost-node", "n1", json!({ "nodes": 3 })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        let of_raft = Raft::bugs(&config.raft).into_iter().map(|bug| bug.of_part("raft"));
        config.bugs.counts().into_iter().chain(of_raft).collect()
    }

    fn mixed_configuration(config: &Config) -> Option<serde_json::Value> {
        let mut described = Self::configuration(config)?;
        described["store_design"].take();
        Some(described)
    }

    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::from(Leaders::elected(nodes));
        config.raft.describe_machines(nodes, &mut harness);
        harness
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        hosted::check_config(&config.raft, nodes)
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        if config.raft.reads == Reads::Lease {
            return Vec::new();
        }
        vec![("raft.clock_drift", "`raft.reads` is not `lease`")]
    }

    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        Raft::needs(&config.raft, nodes)
    }

    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        hosted::deadlines(&config.raft)
    }

    fn not_guaranteed(_: &Config) -> Vec<&'static str> {
        checks_except(&["linearizable"])
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        Raft::base_timeout(&config.raft)
    }

    /// Raft elects a leader, and a client finds a node that works and completes an operation there.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        let operation = limits::completion(operation_max(config, nodes, delays), delays);
        Self::recovery_bound(config, nodes, delays) + limits::search(nodes, delays) + operation
    }

    /// A single node has no rival, so it wins its first election. Otherwise votes can be split many times.
    fn recovery_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        if nodes == 1 {
            return config.raft.election_timeout.max + delays.round_trip() * 2;
        }
        Raft::recovery_bound(&config.raft, nodes, delays)
    }

    fn steady_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        // A request that is forwarded during a transfer of the leadership gets no answer.
        if config.raft.transfer.is_some() {
            return Some(Self::liveness_bound(config, nodes, delays) + delays.retry_max * 20);
        }
        Some(limits::steady_bound(operation_max(config, nodes, delays), delays))
    }

    /// Raft's own average, and a round trip between the follower and the leader.
    fn average_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        let average = Raft::average_bound(&config.raft, nodes, delays)? + delays.round_trip();
        limits::average_bound(average, operation_max(config, nodes, delays), delays)
    }

    fn batch(config: &Config) -> u64 {
        Raft::batch(&config.raft)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        message_kinds()
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    [kinds_of!(Message: Forward Result; Raft), splitbrain_consensus::kinds_of_raft()].concat()
}
