//! Lazy replication: a node answers from its own copy, and sends its `Writes` to the other nodes afterwards.
//!
//! Each node applies the writes of each other node in order, and each write after its dependencies (Lloyd et al. 2011,
//! section 4.3). The dependencies come from the client's token, and a node serves a client only if it has what the
//! token requires (Terry et al. 1994, section 5). `Gossip` repairs lost messages. The log of applied writes is durable.

use super::{Bug, Config, Guarantee, Model};
use crate::families::shared_objects::{ObjectFact, SharedObjects};
use splitbrain_core::node::{Context, Node, NodeId, NotDurable, Outcome, RequestId, Requires, SortedMap, Stable};
use splitbrain_families::store;
use splitbrain_families::store::sessions::{Action, Op, Reply};
use splitbrain_families::store::{Element, Key};
use splitbrain_families::version_vector::{Dot, VersionVector};
use splitbrain_parts::gossip::Rounds;
use splitbrain_parts::status::Status;
use splitbrain_parts::waiting::Waiting;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A write with its Lamport time and its dependencies.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    dot: Dot,
    key: Key,
    value: Element,
    time: u64,
    after: VersionVector,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    Writes(Vec<Arc<Write>>),
    Gossip(VersionVector),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Gossip,
}

/// The write that a key shows, and all writes to it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Register {
    time: u64,
    dot: Dot,
    value: Element,
    updates: VersionVector,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    log: BTreeMap<Dot, Arc<Write>>,
    applied: VersionVector,
    time: u64,
    registers: SortedMap<Key, Register>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Apply(Arc<Write>, Register);

impl Stable for Disk {
    type Record = Apply;

    fn apply(&mut self, Apply(write, register): Apply) {
        self.applied.add(write.dot);
        self.time = self.time.max(write.time);
        self.registers.insert(write.key, register);
        self.log.insert(write.dot, write);
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lazy {
    rounds: Rounds,
    /// Writes that have arrived before their predecessors or dependencies.
    early: BTreeMap<Dot, Arc<Write>>,
    /// Requests with the writes that they need.
    waiting: Waiting<(Op, VersionVector)>,
}

fn apply(write: Arc<Write>, cx: &mut Context<Lazy>) {
    let Write { dot, key, value, time, .. } = *write;
    let by_arrival = matches!(cx.config().model, Model::Pram | Model::None);
    let mut register = match cx.stable().registers.get(&key).cloned() {
        Some(old) if !by_arrival && (old.time, old.dot) > (time, dot) => old,
        old => Register { time, dot, value, updates: old.map(|old| old.updates).unwrap_or_default() },
    };
    register.updates.add(dot);
    cx.write(Apply(write, register));
}

fn serve(request: RequestId, Op { action, mut token }: Op, after: VersionVector, cx: &mut Context<Lazy>) {
    let reply = match action.on_register() {
        Some((key, None)) => {
            let register = cx.stable().registers.get(&key);
            register.iter().for_each(|register| token.read.add(register.dot));
            store::Reply::Value(register.iter().map(|register| register.value).collect())
        }
        Some((key, Some(value))) => {
            let tick = !cx.config().bugs.makes(Bug::ClockNotIncremented);
            let (dot, time) = (cx.stable().applied.next(cx.id()), cx.stable().time.max(token.time) + u64::from(tick));
            let write = Arc::new(Write { dot, key, value, time, after });
            apply(write.clone(), cx);
            cx.broadcast(Message::Writes(vec![write]));
            token.wrote.add(dot);
            store::Reply::Written
        }
        None if action == Action::FinalRead => {
            let all = cx.stable().registers.iter().map(|(key, register)| (*key, vec![register.value])).collect();
            return cx.reply(request, Outcome::Done(Reply::All(all)));
        }
        None => return cx.reply(request, Outcome::Refused("registers have only `get` and `put`")),
    };
    token.time = token.time.max(cx.stable().time);
    token.home = (cx.config().model == Model::Pram).then_some(cx.id());
    cx.reply(request, Outcome::Done(Reply::One(reply, token)));
}

impl Lazy {
    fn next_ready(&mut self, cx: &Context<Self>) -> Option<Arc<Write>> {
        let applied = &cx.stable().applied;
        let mut next = NodeId::all(cx.nodes()).filter_map(|node| self.early.get(&applied.next(node)));
        let dot =
            next.find(|write| applied.includes(&write.after) || cx.config().bugs.makes(Bug::DependenciesIgnored))?.dot;
        self.early.remove(&dot)
    }
}

impl Node for Lazy {
    type Family = SharedObjects;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Status;

    fn start(cx: &mut Context<Self>) -> Self {
        Lazy {
            rounds: Rounds::start(Timer::Gossip, cx.config().retry, cx),
            early: BTreeMap::new(),
            waiting: Waiting::default(),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        let Disk { log, applied, .. } = cx.stable();
        match message {
            Message::Gossip(theirs) => {
                let missing = applied
                    .dots()
                    .filter(|last| !theirs.contains(*last))
                    .flat_map(|last| log.range(theirs.next(last.node)..=last));
                let writes: Vec<_> = missing.map(|(_, write)| write.clone()).collect();
                if !writes.is_empty() {
                    cx.send(from, Message::Writes(writes));
                }
            }
            Message::Writes(writes) => {
                self.early.extend(
                    writes.into_iter().filter(|write| !applied.contains(write.dot)).map(|write| (write.dot, write)),
                );
                while let Some(write) = self.next_ready(cx) {
                    apply(write, cx);
                }
                while let Some((request, (op, needed))) =
                    self.waiting.take(|(_, needed)| cx.stable().applied.includes(needed))
                {
                    serve(request, op, needed, cx);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        if let Some(peer) = self.rounds.next(timer, cx.config().retry, cx) {
            cx.send(peer, Message::Gossip(cx.stable().applied.clone()));
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        if let Some(home) = cx.peers().find(|peer| Some(*peer) == op.token.home) {
            return cx.reply(request, Outcome::Redirect(home));
        }
        let guarantees = if op.action.reads_only() {
            [Guarantee::ReadYourWrites, Guarantee::MonotonicReads]
        } else {
            [Guarantee::MonotonicWrites, Guarantee::WritesFollowReads]
        };
        let given = guarantees
            .into_iter()
            .zip([&op.token.wrote, &op.token.read])
            .filter(|(guarantee, _)| cx.config().gives(*guarantee));
        let needed: VersionVector = given.flat_map(|(_, writes)| writes.dots()).collect();
        if cx.stable().applied.includes(&needed) {
            return serve(request, op, needed, cx);
        }
        cx.fact(ObjectFact::Behind { request });
        self.waiting.insert(request, (op, needed));
    }

    fn view(&self, disk: &Disk) -> Status {
        Status::of(
            "replica",
            &[("applied", disk.log.len()), ("early", self.early.len()), ("requests", self.waiting.iter().len())],
        )
    }

    fn facts_of(Apply(write, register): &Apply, emit: &mut impl FnMut(ObjectFact)) {
        emit(ObjectFact::Stored { key: write.key, updates: register.updates.clone(), value: vec![register.value] });
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Disk) -> Result<Requires<ObjectFact>, NotDurable> {
        match message {
            Message::Writes(writes) if !writes.iter().all(|write| disk.applied.contains(write.dot)) => {
                Err("a write is not on its disk")
            }
            Message::Writes(_) | Message::Gossip(_) => Ok(Requires::Nothing),
        }
    }
}
