//! A wrapper that makes any protocol betray its clients. The protocol inside stays correct, and its facts stay true.

use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use serde_json::{Value, json};
use splitbrain::node::{
    BugCount, ClientId, Context, Deadline, Delays, Fact, Feature, FinalReads, Harness, Nanos, Need, Node, NodeId,
    NotDurable, Op, Outcome, PlantedBug, Protocol, Record, Reply, RequestId, Requires, Span,
};
use splitbrain::spec::family::FamilySpec;
use splitbrain_core::node::Effect;
use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::sync::{Mutex, MutexGuard};

/// A way to betray clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Sabotage {
    /// Acknowledges every third request of a client without executing it, if it is a write.
    DropWrite,
    /// Executes each write, and then refuses it. A further attempt gets the true answer.
    RefuseWrite,
    /// Answers reads as if nothing had ever been written.
    ReadNothing,
    /// Answers each read with the first value that the same read has ever returned.
    FirstValue,
    /// Answers every third request of a client with the result of another request of the same kind.
    OtherAnswer,
    /// Executes every third request of a client again, if it is a write, when the next request arrives.
    ExecuteTwice,
    /// Makes every timer take ten times as long, and slows the clocks down to match.
    TenTimesSlower,
    /// Never answers a write.
    IgnoreWrites,
    /// Never acts on a timer.
    IgnoreTimers,
}

/// What a saboteur must know about the operations of a family.
pub trait Vocabulary<F: FamilySpec>: 'static {
    /// Returns a reply that reports the success of a write, or `None` if the operation is not a write.
    fn acknowledgement(op: &F::Op) -> Option<F::Reply>;
    /// Returns the reply that an empty system would give instead, or `None` if the operation returns no stored data.
    fn nothing(op: &F::Op, reply: &F::Reply) -> Option<F::Reply>;
    /// Returns what an operation reads. Operations with the same result of this function read the same thing.
    fn subject(op: &F::Op) -> String {
        op.to_string()
    }
}

/// The configuration of the protocol, with the additional key `sabotage`.
pub struct Config<N: Node> {
    inner: N::Config,
    sabotage: Option<Sabotage>,
    /// All nodes of a run share the memory, because the node that answers may not be the one that was asked.
    memory: Mutex<Memory<N>>,
}

struct Memory<N: Node> {
    asked: BTreeMap<RequestId, Op<N>>,
    refused: BTreeSet<RequestId>,
    /// The first value of each subject, or the latest result of each kind of operation.
    results: BTreeMap<String, (RequestId, Reply<N>)>,
    /// The number of times that the sabotage has made a difference.
    acted: u64,
}

impl<N: Node> Config<N> {
    fn new(inner: N::Config, sabotage: Option<Sabotage>) -> Self {
        let memory = Memory { asked: BTreeMap::new(), refused: BTreeSet::new(), results: BTreeMap::new(), acted: 0 };
        Config { inner, sabotage, memory: Mutex::new(memory) }
    }

    fn memory(&self) -> MutexGuard<'_, Memory<N>> {
        self.memory.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }
}

impl<N: Protocol> Clone for Config<N> {
    fn clone(&self) -> Self {
        Config::new(self.inner.clone(), self.sabotage)
    }
}

impl<N: Protocol> Serialize for Config<N> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut value = serde_json::to_value(&self.inner).map_err(ser::Error::custom)?;
        value["sabotage"] = json!(self.sabotage);
        value.serialize(serializer)
    }
}

impl<'de, N: Protocol> Deserialize<'de> for Config<N> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut keys = serde_json::Map::deserialize(deserializer)?;
        let sabotage = serde_json::from_value(keys.remove("sabotage").unwrap_or_default());
        let inner = serde_json::from_value(Value::Object(keys));
        Ok(Config::new(inner.map_err(de::Error::custom)?, sabotage.map_err(de::Error::custom)?))
    }
}

/// The second execution of a request comes from a client with a number that is higher by this much.
const GHOSTS: u32 = 500;

/// The factor of [`Sabotage::TenTimesSlower`].
const SLOWDOWN: u64 = 10;

/// A node of the protocol `N`, whose operations `V` describes.
pub struct Saboteur<N: Node, V> {
    inner: N,
    /// A write that this node will execute again.
    again: Option<(RequestId, Op<N>)>,
    vocabulary: PhantomData<V>,
}

/// Returns whether a sabotage that spares most requests affects this one. All attempts get the same answer.
fn is_chosen(request: RequestId) -> bool {
    request.sequence.is_multiple_of(3)
}

impl<N: Protocol<Family: FamilySpec>, V: Vocabulary<N::Family>> Saboteur<N, V> {
    /// Runs a handler of the protocol, and sabotages its effects.
    fn pass_on(cx: &mut Context<Self>, step: &mut dyn FnMut(&mut Context<N>)) {
        let config = cx.config();
        let slowdown = if config.sabotage == Some(Sabotage::TenTimesSlower) { SLOWDOWN } else { 1 };

        cx.intercept(&config.inner, &|now| Nanos(now.0 / slowdown), step, &mut |effect| {
            Some(match effect {
                Effect::Reply { request, .. } if request.client.index() >= GHOSTS as usize => return None,
                Effect::Reply { request, outcome: Outcome::Done(_) } if Self::refuses(config, request) => {
                    Effect::Reply { request, outcome: Outcome::Refused("sabotage") }
                }
                Effect::Reply { request, outcome } => {
                    Effect::Reply { request, outcome: outcome.map(|reply| Self::falsify(config, request, reply)) }
                }
                Effect::SetTimer { timer, after } => {
                    if slowdown > 1 {
                        config.memory().acted += 1;
                    }
                    Effect::SetTimer { timer, after: Span::new(after.min * slowdown, after.max * slowdown) }
                }
                Effect::Write { record, barrier } => Effect::Write { record, barrier },
                Effect::Send { to, message } => Effect::Send { to, message },
                Effect::Fact(fact) => Effect::Fact(fact),
                Effect::CancelTimer { timer } => Effect::CancelTimer { timer },
                Effect::Chose { number, answer } => Effect::Chose { number, answer },
                Effect::Log(text) => Effect::Log(text),
            })
        });
    }

    fn refuses(config: &Config<N>, request: RequestId) -> bool {
        let mut memory = config.memory();
        let is_write = memory.asked.get(&request).is_some_and(|op| !N::Family::reads_only(op));
        let refuses = config.sabotage == Some(Sabotage::RefuseWrite) && is_write && memory.refused.insert(request);
        memory.acted += u64::from(refuses);
        refuses
    }

    /// Returns the result that the client gets instead of the true one.
    fn falsify(config: &Config<N>, request: RequestId, reply: Reply<N>) -> Reply<N> {
        let mut memory = config.memory();
        let Some(op) = memory.asked.get(&request).cloned() else { return reply };
        let nothing = V::nothing(&op, &reply);

        let falsified = match config.sabotage {
            Some(Sabotage::ReadNothing) => nothing,
            Some(Sabotage::FirstValue) if nothing.is_some_and(|nothing| nothing != reply) => {
                Some(memory.results.entry(V::subject(&op)).or_insert((request, reply.clone())).1.clone())
            }
            Some(Sabotage::OtherAnswer) => {
                let kind = op.to_string().chars().take_while(|c| *c != ' ' && !c.is_ascii_digit()).collect();
                let other = memory.results.insert(kind, (request, reply.clone()));
                other.filter(|(other, _)| *other != request && is_chosen(request)).map(|(_, result)| result)
            }
            _ => None,
        };

        memory.acted += u64::from(falsified.as_ref().is_some_and(|falsified| *falsified != reply));
        falsified.unwrap_or(reply)
    }

    fn of(inner: N) -> Self {
        Saboteur { inner, again: None, vocabulary: PhantomData }
    }

    fn ask(&mut self, request: RequestId, op: &Op<N>, cx: &mut Context<Self>) {
        Self::pass_on(cx, &mut |cx| self.inner.on_request(request, op.clone(), cx));
    }
}

impl<N: Protocol<Family: FamilySpec>, V: Vocabulary<N::Family>> Node for Saboteur<N, V> {
    type Family = N::Family;
    type Config = Config<N>;
    type Stable = N::Stable;
    type Message = N::Message;
    type Timer = N::Timer;
    type View = N::View;

    const FORGETS_FACTS: bool = N::FORGETS_FACTS;
    const NOTIFY_ON_SYNC: bool = N::NOTIFY_ON_SYNC;

    fn on_request(&mut self, request: RequestId, op: Op<N>, cx: &mut Context<Self>) {
        let config = cx.config();
        let is_new = config.memory().asked.insert(request, op.clone()).is_none();

        if let Some((earlier, op)) = self.again.take_if(|(earlier, _)| *earlier != request) {
            let ghost = ClientId::new(earlier.client.index() as u32 + GHOSTS);
            config.memory().acted += 1;
            self.ask(RequestId { client: ghost, ..earlier }, &op, cx);
        }

        if config.sabotage == Some(Sabotage::IgnoreWrites) && V::acknowledgement(&op).is_some() {
            config.memory().acted += 1;
            return;
        }

        match (config.sabotage, V::acknowledgement(&op).filter(|_| is_chosen(request))) {
            (Some(Sabotage::DropWrite), Some(acknowledgement)) => {
                config.memory().acted += 1;
                return cx.reply(request, Outcome::Done(acknowledgement));
            }
            (Some(Sabotage::ExecuteTwice), Some(_)) if is_new => self.again = Some((request, op.clone())),
            _ => {}
        }
        self.ask(request, &op, cx);
    }

    fn start(cx: &mut Context<Self>) -> Self {
        let mut inner = None;
        Self::pass_on(cx, &mut |cx| inner = Some(N::start(cx)));
        Self::of(inner.expect("the handler has run"))
    }
    fn recover(damaged: u64, cx: &mut Context<Self>) -> Option<Self> {
        let mut inner = None;
        Self::pass_on(cx, &mut |cx| inner = N::recover(damaged, cx));
        inner.map(Self::of)
    }
    fn on_message(&mut self, from: NodeId, message: N::Message, cx: &mut Context<Self>) {
        Self::pass_on(cx, &mut |cx| self.inner.on_message(from, message.clone(), cx));
    }
    fn on_timer(&mut self, timer: N::Timer, cx: &mut Context<Self>) {
        if cx.config().sabotage == Some(Sabotage::IgnoreTimers) {
            cx.config().memory().acted += 1;
            return;
        }
        Self::pass_on(cx, &mut |cx| self.inner.on_timer(timer, cx));
    }
    fn on_synced(&mut self, durable: &N::Stable, cx: &mut Context<Self>) {
        Self::pass_on(cx, &mut |cx| self.inner.on_synced(durable, cx));
    }
    fn view(&self, stable: &N::Stable) -> N::View {
        self.inner.view(stable)
    }
    fn configuration(config: &Config<N>) -> Option<Value> {
        N::configuration(&config.inner)
    }
    fn remains(stable: &N::Stable, survivors: impl Fn(NodeId) -> bool) -> Option<String> {
        N::remains(stable, survivors)
    }
    fn facts_of(record: &Record<N>, emit: &mut impl FnMut(Fact<N>)) {
        N::facts_of(record, emit);
    }
    fn check_durable(
        message: &N::Message,
        from: NodeId,
        to: NodeId,
        durable: &N::Stable,
    ) -> Result<Requires<Fact<N>>, NotDurable> {
        N::check_durable(message, from, to, durable)
    }
}

/// Implements functions of `Protocol` by calling those of `N`.
macro_rules! as_inner {
    ($( fn $name:ident($($argument:ident: $type:ty),*) -> $result:ty; )*) => {
        $( fn $name(config: &Config<N>, $($argument: $type),*) -> $result { N::$name(&config.inner, $($argument),*) } )*
    };
}

impl<N: Protocol<Family: FamilySpec>, V: Vocabulary<N::Family>> Protocol for Saboteur<N, V> {
    const ABOUT: &'static str = N::ABOUT;
    const SOURCE: &'static str = N::SOURCE;
    const BUGS: &'static [PlantedBug] = &[];
    const APPEND: Option<&'static str> = N::APPEND;
    const SAFE_ONLY_IN_TIME: bool = N::SAFE_ONLY_IN_TIME;
    const SIZES: &'static [u32] = N::SIZES;
    const NOT_UNDER: &'static [&'static str] = N::NOT_UNDER;
    const NODE_OPTIONS: Option<&'static [&'static str]> = N::NODE_OPTIONS;

    fn features() -> Vec<Feature> {
        N::features()
    }

    fn bugs(config: &Config<N>) -> Vec<BugCount> {
        vec![BugCount { bug: "sabotage".to_owned(), acted: config.memory().acted }]
    }

    as_inner! {
        fn check_config(nodes: u32) -> Result<(), (&'static str, String)>;
        fn needs(nodes: u32) -> Vec<Need>;
        fn disk_groups(nodes: u32) -> Vec<Need>;
        fn deadlines(nodes: u32) -> Vec<Deadline>;
        fn not_guaranteed() -> Vec<&'static str>;
        fn survives_crashes() -> bool;
        fn harness(nodes: u32) -> Harness;
        fn final_reads(nodes: u32) -> Option<FinalReads>;
        fn base_timeout() -> Nanos;
        fn liveness_bound(nodes: u32, delays: &Delays) -> Nanos;
        fn recovery_bound(nodes: u32, delays: &Delays) -> Nanos;
        fn steady_bound(nodes: u32, delays: &Delays) -> Option<Nanos>;
        fn average_bound(nodes: u32, delays: &Delays) -> Option<Nanos>;
        fn heard_bound(nodes: u32, delays: &Delays) -> Option<Nanos>;
        fn due_bound(delays: &Delays) -> Option<Nanos>;
        fn deaf_are_harmless() -> bool;
        fn keeps_connected_leaders() -> bool;
        fn batch() -> u64;
    }
}
