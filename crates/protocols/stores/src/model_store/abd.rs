//! Linearizable registers without a leader (Attiya, Bar-Noy & Dolev 1995; many writers: Lynch & Shvartsman 1997).
//!
//! Every operation first asks a majority for its latest value (`Query`, `Current`). It then stores a value at a
//! majority (`Update`, `Updated`). A write stores its own value with a higher tag. A read stores the value that it has
//! found, so that no later read can return an older one. The tagged values are durable.

use super::{Bug, Config};
use crate::families::shared_objects::{ObjectFact, SharedObjects};
use splitbrain_core::node::{Context, Node, NodeId, NotDurable, Outcome, RequestId, Requires, SortedMap, Stable};
use splitbrain_families::store::sessions::{Op, Reply};
use splitbrain_families::store::{Element, Key};
use splitbrain_parts::quorum::Tally;
use splitbrain_parts::status::Status;
use splitbrain_parts::waiting::Waiting;

/// A number, the request that breaks ties, and the value. `None` is the initial value.
type Tagged = Option<(u64, RequestId, Element)>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    Query(RequestId, Key),
    Current(RequestId, Tagged),
    Update(RequestId, Key, Tagged),
    Updated(RequestId, Key, Tagged),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Retry,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk(SortedMap<Key, Tagged>);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Store(Key, Tagged);

impl Disk {
    fn get(&self, key: Key) -> Tagged {
        self.0.get(&key).copied().flatten()
    }
}

impl Stable for Disk {
    type Record = Store;

    fn apply(&mut self, Store(key, tagged): Store) {
        self.0.insert(key, tagged);
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Operation {
    key: Key,
    written: Option<Element>,
    latest: Tagged,
    is_updating: bool,
    answers: Tally,
}

impl Operation {
    fn send(&self, request: RequestId, cx: &mut Context<Abd>) {
        let message = if self.is_updating {
            Message::Update(request, self.key, self.latest)
        } else {
            Message::Query(request, self.key)
        };
        NodeId::all(cx.nodes()).filter(|node| !self.answers.has(*node)).for_each(|node| cx.send(node, message));
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Abd {
    open: Waiting<Operation>,
}

impl Abd {
    fn on_answer(
        &mut self,
        from: NodeId,
        request: RequestId,
        tagged: Tagged,
        is_updated: bool,
        cx: &mut Context<Self>,
    ) {
        let Some(open) = self.open.get_mut(request).filter(|open| open.is_updating == is_updated) else { return };
        open.latest = open.latest.max(tagged);
        open.answers.add(from);
        if !open.answers.is_majority_of(cx.nodes()) {
            return;
        }
        if is_updated || open.written.is_none() && cx.config().bugs.makes(Bug::ReadNotWrittenBack) {
            let reply = if open.written.is_some() {
                Reply::written()
            } else {
                Reply::read(open.latest.map(|(.., value)| value))
            };
            self.open.remove(request);
            return cx.reply(request, Outcome::Done(reply));
        }
        if let Some(value) = open.written {
            open.latest = Some((open.latest.map_or(0, |(number, ..)| number) + 1, request, value));
        }
        (open.is_updating, open.answers) = (true, Tally::default());
        open.send(request, cx);
    }
}

impl Node for Abd {
    type Family = SharedObjects;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Status;

    fn start(cx: &mut Context<Self>) -> Self {
        cx.set_timer(Timer::Retry, cx.config().retry);
        Abd::default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Query(request, key) => cx.send(from, Message::Current(request, cx.stable().get(key))),
            Message::Update(request, key, tagged) => {
                if tagged > cx.stable().get(key) {
                    cx.write(Store(key, tagged));
                }
                cx.send(from, Message::Updated(request, key, tagged));
            }
            Message::Current(request, tagged) => self.on_answer(from, request, tagged, false, cx),
            Message::Updated(request, _, tagged) => self.on_answer(from, request, tagged, true, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        cx.set_timer(timer, cx.config().retry);
        self.open.iter().for_each(|(request, open)| open.send(*request, cx));
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let Some((key, written)) = op.action.on_register() else {
            return cx.reply(request, Outcome::Refused("registers have only `get` and `put`"));
        };
        let open = Operation { key, written, latest: None, is_updating: false, answers: Tally::default() };
        open.send(request, cx);
        self.open.insert(request, open);
    }

    fn view(&self, disk: &Disk) -> Status {
        Status::of("replica", &[("keys", disk.0.len()), ("requests", self.open.iter().len())])
    }

    fn facts_of(Store(key, tagged): &Store, emit: &mut impl FnMut(ObjectFact)) {
        tagged.iter().for_each(|(.., value)| emit(ObjectFact::ordered(*key, *value)));
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Disk) -> Result<Requires<ObjectFact>, NotDurable> {
        let is_early = matches!(*message, Message::Updated(_, key, tagged) if disk.get(key) < tagged);
        if is_early { Err("the value is not on its disk") } else { Ok(Requires::Nothing) }
    }
}
