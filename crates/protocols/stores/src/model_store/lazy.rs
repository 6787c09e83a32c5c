//! Lazy replication: a node answers from its own copy, and sends its `Writes` to the other nodes afterwards.
//!
//! Each node applies the writes of each other node in order, and each write after its dependencies (Lloyd et al. 2011,
//! section 4.3). The dependencies come from the client's token, and a node serves a client only if it has what the
//! token requires (Terry et al. 1994, section 5). `Gossip` repairs lost messages. The log of applied writes is durable.

use super::{Bug, Config, Guarantee, Model};
use crate::families::shared_objects::{ObjectFact, SharedObjects};
use splitbrain_core::kinds_of;
use splitbrain_core::node::{
    Context, Node, NodeId, NotDurable, Outcome, RequestId, Requires, SortedMap, SortedSet, Stable,
};
use splitbrain_families::store;
use splitbrain_families::store::sessions::{Action, Op, Reply, Token};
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

/// Adds a write to the log, and lets its register show the winner.
fn apply(write: Arc<Write>, cx: &mut Context<Lazy>) {
    let Write { dot, key, value, time, .. } = *write;
    let by_arrival = matches!(cx.config().model, Model::Pram | Model::None);

    // The name of a write breaks ties, so that all nodes choose the same winner.
    let mut register = match cx.stable().registers.get(&key).cloned() {
        Some(old) if !by_arrival && (old.time, old.dot) > (time, dot) => old,
        Some(old) => Register { time, dot, value, updates: old.updates },
        None => Register { time, dot, value, updates: VersionVector::default() },
    };
    register.updates.add(dot);
    cx.write(Apply(write, register));
}

/// Returns the writes that a node must have before it serves an operation.
fn needs(op: &Op, config: &Config) -> VersionVector {
    let [after_writes, after_reads] = if op.action.reads_only() {
        [Guarantee::ReadYourWrites, Guarantee::MonotonicReads]
    } else {
        [Guarantee::MonotonicWrites, Guarantee::WritesFollowReads]
    };

    let mut needed = VersionVector::default();
    if config.gives(after_writes) {
        needed.join(&op.token.wrote);
    }
    if config.gives(after_reads) {
        needed.join(&op.token.read);
    }
    needed
}

/// Executes an operation and answers it. The node must have the writes in `needed`.
fn serve(request: RequestId, Op { action, mut token }: Op, needed: VersionVector, cx: &mut Context<Lazy>) {
    assert!(cx.stable().applied.includes(&needed), "{request} is served before the writes {needed}");
    let reply = match action.on_register() {
        Some((key, None)) => store::Reply::Value(get(key, &mut token, cx.stable())),
        Some((key, Some(value))) => {
            cx.fact(ObjectFact::Executes { request });
            put(key, value, needed, &mut token, cx);
            store::Reply::Written
        }
        None if action == Action::FinalRead => {
            let all = cx.stable().registers.iter().map(|(key, register)| (*key, vec![register.value])).collect();
            return cx.reply(request, Outcome::Done(Reply::All(all)));
        }
        None => return cx.reply(request, Outcome::Refused("registers have only `get` and `put`")),
    };

    // The client's next write must win against everything that it has seen, at whichever node it arrives.
    token.time = token.time.max(cx.stable().time);
    token.home = (cx.config().model == Model::Pram).then_some(cx.id());
    cx.reply(request, Outcome::Done(Reply::One(reply, token)));
}

/// Returns the value of a register, and notes its write in the token.
fn get(key: Key, token: &mut Token, disk: &Disk) -> Vec<Element> {
    let Some(register) = disk.registers.get(&key) else { return Vec::new() };
    token.read.add(register.dot);
    vec![register.value]
}

/// Applies a client's write, notes it in the token, and sends it to the other nodes.
fn put(key: Key, value: Element, after: VersionVector, token: &mut Token, cx: &mut Context<Lazy>) {
    let mut time = cx.stable().time.max(token.time);
    if !cx.config().bugs.makes(Bug::ClockNotIncremented) {
        time += 1;
    }

    let dot = cx.stable().applied.next(cx.id());
    let write = Arc::new(Write { dot, key, value, time, after });
    apply(write.clone(), cx);
    token.wrote.add(dot);

    cx.broadcast(Message::Writes(vec![write]));
    cx.fact(ObjectFact::Pushed { dot });
}

impl Lazy {
    /// Sends a node all writes that it lacks.
    fn on_gossip(from: NodeId, theirs: &VersionVector, cx: &mut Context<Self>) {
        let Disk { log, applied, .. } = cx.stable();
        let mut writes = Vec::new();
        for last in applied.dots().filter(|last| !theirs.contains(*last)) {
            writes.extend(log.range(theirs.next(last.node)..=last).map(|(_, write)| write.clone()));
        }

        let keys: SortedSet<Key> = writes.iter().map(|write| write.key).collect();
        if !writes.is_empty() {
            cx.send(from, Message::Writes(writes));
        }
        cx.fact(ObjectFact::Supplied { peer: from, keys: keys.len() as u32 });
    }

    /// Applies the writes that are ready, and then serves the requests that have waited for them.
    fn on_writes(&mut self, writes: Vec<Arc<Write>>, cx: &mut Context<Self>) {
        for write in writes {
            // A write that was applied before would never be the next one, and would stay in `early` for ever.
            if !cx.stable().applied.contains(write.dot) {
                self.early.insert(write.dot, write);
            }
        }

        while let Some(write) = self.next_ready(cx) {
            apply(write, cx);
        }

        while let Some((request, (op, needed))) = self.waiting.take(|(_, needed)| cx.stable().applied.includes(needed))
        {
            cx.fact(ObjectFact::Resumed { request });
            serve(request, op, needed, cx);
        }
    }

    /// Takes a write that is the next one of its node, and whose dependencies are applied.
    fn next_ready(&mut self, cx: &Context<Self>) -> Option<Arc<Write>> {
        let applied = &cx.stable().applied;
        for node in NodeId::all(cx.nodes()) {
            let dot = applied.next(node);
            let Some(write) = self.early.get(&dot) else { continue };
            if applied.includes(&write.after) || cx.config().bugs.makes(Bug::DependenciesIgnored) {
                return self.early.remove(&dot);
            }
        }
        None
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
        match message {
            Message::Gossip(theirs) => Self::on_gossip(from, &theirs, cx),
            Message::Writes(writes) => self.on_writes(writes, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        let Some(peer) = self.rounds.next(timer, cx.config().retry, cx) else { return };
        cx.send(peer, Message::Gossip(cx.stable().applied.clone()));
        cx.fact(ObjectFact::Gossiped { peer });
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        // PRAM orders only the writes of one node, so a session must stay there.
        if let Some(home) = cx.peers().find(|peer| Some(*peer) == op.token.home) {
            return cx.reply(request, Outcome::Redirect(home));
        }

        let needed = needs(&op, cx.config());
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
        let Write { dot, key, value, time, .. } = **write;
        emit(ObjectFact::Applied { dot, key, value: value.0, time });
        emit(ObjectFact::Stored { key, updates: register.updates.clone(), value: vec![register.value] });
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

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: Writes Gossip)
}
