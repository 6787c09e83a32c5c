//! Shared memory: n1 is the whole machine, and the clients are its processors. No messages are sent.
//!
//! With store buffers, a write waits in a queue before other processors can see it. Its own processor sees it at once.
//! Test-and-set empties the queue first, like a locked instruction (Sewell et al. 2010, section 3.1). Memory and
//! buffers are durable, so a crash only interrupts the machine.

use super::{Bug, Config, Model};
use crate::families::shared_objects::{ObjectFact, SharedObjects};
use splitbrain_core::node::{Context, Node, NodeId, NotDurable, Outcome, RequestId, Requires, SortedMap, Stable};
use splitbrain_families::store::Op::{Get, Put};
use splitbrain_families::store::sessions::{Action, Op, Reply};
use splitbrain_families::store::{Element, Key};
use splitbrain_parts::status::Status;
use std::convert::Infallible;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Write(RequestId, Key, Element);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    cells: SortedMap<Key, Element>,
    /// The buffered writes of all processors, starting with the oldest.
    buffered: Vec<Write>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    Buffer(Write),
    Store(Write),
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Buffer(write) => self.buffered.push(write),
            Change::Store(write @ Write(_, key, value)) => {
                self.buffered.retain(|other| *other != write);
                self.cells.insert(key, value);
            }
        }
    }
}

impl Disk {
    fn buffer(&self, request: RequestId) -> impl DoubleEndedIterator<Item = Write> {
        self.buffered.iter().copied().filter(move |write| write.0.client == request.client)
    }

    fn read(&self, request: RequestId, key: Key) -> Reply {
        let own = self.buffer(request).rfind(|write| write.1 == key).map(|write| write.2);
        Reply::read(own.or(self.cells.get(&key).copied()))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Flush(RequestId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Memory;

/// Moves the oldest write of a processor to the memory. A test-and-set may have emptied the buffer already.
fn flush_oldest(request: RequestId, cx: &mut Context<Memory>) {
    let Some(oldest) = cx.stable().buffer(request).next() else { return };
    cx.write(Change::Store(oldest));
}

/// Writes a value. With store buffers, each write starts a timer that flushes one write.
fn put(write: Write, cx: &mut Context<Memory>) {
    if cx.config().model == Model::SharedMemory {
        return cx.write(Change::Store(write));
    }
    cx.write(Change::Buffer(write));
    cx.set_timer(Timer::Flush(write.0), cx.config().buffered);
}

/// Replaces a value in the memory itself, and returns the old one.
fn test_and_set(write @ Write(request, key, _): Write, cx: &mut Context<Memory>) -> Reply {
    // Other processors must see the earlier writes of this one first.
    while cx.stable().buffer(request).next().is_some() {
        flush_oldest(request, cx);
    }

    let old = cx.stable().read(request, key);
    if cx.config().model == Model::StoreBuffers && cx.config().bugs.makes(Bug::TestAndSetBuffered) {
        put(write, cx);
    } else {
        cx.write(Change::Store(write));
    }
    old
}

impl Node for Memory {
    type Family = SharedObjects;
    type Config = Config;
    type Stable = Disk;
    type Message = Infallible;
    type Timer = Timer;
    type View = Status;

    fn start(cx: &mut Context<Self>) -> Self {
        // A crash has cancelled the timers of the buffered writes.
        for write in cx.stable().buffered.clone() {
            cx.write(Change::Store(write));
        }
        Memory
    }

    fn on_message(&mut self, _: NodeId, message: Infallible, _: &mut Context<Self>) {
        match message {}
    }

    fn on_timer(&mut self, Timer::Flush(request): Timer, cx: &mut Context<Self>) {
        flush_oldest(request, cx);
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let machine = NodeId::new(0);
        if cx.id() != machine {
            return cx.reply(request, Outcome::Redirect(machine));
        }

        let outcome = match op.action {
            Action::Store(Get(key)) => Outcome::Done(cx.stable().read(request, key)),
            Action::Store(Put(key, value)) => {
                put(Write(request, key, value), cx);
                Outcome::Done(Reply::written())
            }
            Action::TestAndSet(key, value) => Outcome::Done(test_and_set(Write(request, key, value), cx)),
            Action::Store(_) | Action::Increment(..) | Action::Add(..) | Action::Remove(..) | Action::FinalRead => {
                Outcome::Refused("the memory lacks this operation")
            }
        };
        cx.reply(request, outcome);
    }

    fn view(&self, disk: &Disk) -> Status {
        Status::of("memory", &[("cells", disk.cells.len()), ("buffered", disk.buffered.len())])
    }

    fn facts_of(change: &Change, emit: &mut impl FnMut(ObjectFact)) {
        match *change {
            Change::Buffer(Write(request, key, value)) => emit(ObjectFact::Buffered { request, key, value: value.0 }),
            Change::Store(Write(request, key, value)) => {
                emit(ObjectFact::Flushed { request, key, value: value.0 });
                emit(ObjectFact::ordered(key, value));
            }
        }
    }

    fn check_durable(message: &Infallible, _: NodeId, _: NodeId, _: &Disk) -> Result<Requires<ObjectFact>, NotDurable> {
        match *message {}
    }
}
