//! Linearizable registers without a leader (Attiya, Bar-Noy & Dolev 1995; many writers: Lynch & Shvartsman 1997).
//!
//! Every operation first asks a majority for its latest value (`Query`, `Current`). It then stores a value at a
//! majority (`Update`, `Updated`). A write stores its own value with a higher tag. A read stores the value that it has
//! found, so that no later read can return an older one. The tagged values are durable.

use super::{Bug, Config};
use crate::families::shared_objects::{ObjectFact, SharedObjects};
use splitbrain_core::kinds_of;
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

/// A round of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Round {
    /// The node asks a majority for its latest value.
    Query,
    /// The node stores a value at a majority.
    Update,
}

/// An open request of a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Operation {
    key: Key,
    /// The value of a `put`, or `None` for a `get`.
    written: Option<Element>,
    /// The value with the highest tag so far.
    latest: Tagged,
    round: Round,
    /// The nodes that have answered in this round.
    answers: Tally,
}

impl Operation {
    /// Sends the message of the current round to the nodes that have not answered it.
    fn send(&self, request: RequestId, cx: &mut Context<Abd>) {
        let message = match self.round {
            Round::Query => Message::Query(request, self.key),
            Round::Update => Message::Update(request, self.key, self.latest),
        };
        for node in NodeId::all(cx.nodes()) {
            if !self.answers.has(node) {
                cx.send(node, message);
            }
        }
        cx.fact(ObjectFact::Polled { request });
    }

    /// Starts the second round. A write gets a higher tag than every operation that completed before it began.
    fn begin_update(&mut self, request: RequestId, cx: &mut Context<Abd>) {
        assert_eq!(self.round, Round::Query, "{request} has only two rounds");
        if let Some(value) = self.written {
            let number = self.latest.map_or(0, |(number, ..)| number);
            self.latest = Some((number + 1, request, value));
        }

        self.round = Round::Update;
        self.answers = Tally::default();
        self.send(request, cx);
    }

    fn reply(&self) -> Reply {
        match self.written {
            Some(_) => Reply::written(),
            None => Reply::read(self.latest.map(|(.., value)| value)),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Abd {
    open: Waiting<Operation>,
}

impl Abd {
    /// Stores a value unless this node has a later one. The answer means "at least this tag" in both cases.
    fn on_update(from: NodeId, request: RequestId, key: Key, tagged: Tagged, cx: &mut Context<Self>) {
        if tagged > cx.stable().get(key) {
            cx.write(Store(key, tagged));
        }
        cx.send(from, Message::Updated(request, key, tagged));
    }

    fn on_answer(&mut self, from: NodeId, request: RequestId, round: Round, tagged: Tagged, cx: &mut Context<Self>) {
        let Some(open) = self.open.get_mut(request) else { return };

        // A late answer to the query does not show that its sender has stored the value.
        if open.round != round {
            return;
        }

        open.latest = open.latest.max(tagged);
        open.answers.add(from);
        if !open.answers.is_majority_of(cx.nodes()) {
            return;
        }

        if round == Round::Update || open.written.is_none() && cx.config().bugs.makes(Bug::ReadNotWrittenBack) {
            cx.reply(request, Outcome::Done(open.reply()));
            self.open.remove(request);
        } else {
            open.begin_update(request, cx);
        }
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
            Message::Update(request, key, tagged) => Self::on_update(from, request, key, tagged, cx),
            Message::Current(request, tagged) => self.on_answer(from, request, Round::Query, tagged, cx),
            Message::Updated(request, _, tagged) => self.on_answer(from, request, Round::Update, tagged, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        cx.set_timer(timer, cx.config().retry);
        for (request, open) in self.open.iter() {
            open.send(*request, cx);
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let Some((key, written)) = op.action.on_register() else {
            return cx.reply(request, Outcome::Refused("registers have only `get` and `put`"));
        };

        let open = Operation { key, written, latest: None, round: Round::Query, answers: Tally::default() };
        open.send(request, cx);
        self.open.insert(request, open);
    }

    fn view(&self, disk: &Disk) -> Status {
        Status::of("replica", &[("keys", disk.0.len()), ("requests", self.open.iter().len())])
    }

    fn facts_of(Store(key, tagged): &Store, emit: &mut impl FnMut(ObjectFact)) {
        let Some((number, request, value)) = *tagged else { return };
        emit(ObjectFact::Tagged { key: *key, number, request, value: value.0 });
        emit(ObjectFact::ordered(*key, value));
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Disk) -> Result<Requires<ObjectFact>, NotDurable> {
        let is_early = matches!(*message, Message::Updated(_, key, tagged) if disk.get(key) < tagged);
        if is_early { Err("the value is not on its disk") } else { Ok(Requires::Nothing) }
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: Query Current Update Updated)
}
