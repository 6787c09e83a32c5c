//! Uses the names of b049b61 that its examples do not use. This program also compiles against that release.
//!
//! The first node is a store. It writes each operation lazily. After the sync, it answers and informs the last node.

use serde::{Deserialize, Serialize};
use splitbrain::node::*;
use splitbrain::registry::entry;
use splitbrain::search::explore::Horizon;
use splitbrain::spec::history::{Event, History};
use splitbrain::spec::judged::*;
use splitbrain::spec::store;

pub struct Store;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum StoreFact {
    Stored { request: RequestId },
    Ready { life: u64 },
}

impl Family for Store {
    type Op = store::Op;
    type Reply = store::Reply;
    type Fact = StoreFact;
}

impl Judged for Store {
    const NAME: &'static str = "store";
    const ABOUT: &'static str = "a linearizable store";
    const INVARIANTS: &'static [Invariant] =
        &[Invariant { name: "one-writer", meaning: "only the first node stores operations", source: "a test" }];
    const FACTS: &'static [FactShape] = &[fact("Stored", &["request"]), fact("Ready", &["life"])];
    const OPERATIONS: &'static [&'static str] = store::OPERATIONS;
    const HAS_LEADERS: bool = false;
    const MOMENTS: Moments = Moments { append: Some("Stored"), promise: None, lead: None };
    const PROMISE: Option<Promise> = Some(Promise::Linearizable);
    const BEYOND: &'static [Promise] = &[Promise::Regular];
    type Ledger = Readiness;
    type Generator = store::Load;

    fn fact_kind(fact: &StoreFact) -> usize {
        usize::from(matches!(fact, StoreFact::Ready { .. }))
    }
    fn presupposable(_: &StoreFact) -> bool {
        true
    }
    fn leads(_: &StoreFact) -> Option<Leadership> {
        None
    }
    fn on_a_store(history: &History<Self>) -> Option<&[Event<store::Op, store::Reply>]> {
        Some(history)
    }
    fn reads_only(op: &store::Op) -> bool {
        matches!(op, store::Op::Get(_))
    }
    fn parse_op(text: &str) -> Result<store::Op, String> {
        store::parse_op(text)
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Readiness(bool);

impl Ledger<Store> for Readiness {
    fn new(_: u32) -> Self {
        Readiness(false)
    }

    fn observe(&mut self, seen: &Observed<Store>, findings: &mut Findings) {
        match seen {
            Observed::Fact(_, StoreFact::Ready { .. }) => self.0 = true,
            Observed::Fact(node, _) if node.index() > 0 => findings.check(0, Err(format!("{node} stores"))),
            _ => findings.check(0, Ok(())),
        }
    }

    fn at_rest(&self, _: &[bool]) -> Result<(), String> {
        if self.0 { Ok(()) } else { Err("no node is ready".to_owned()) }
    }
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    bugs: Vec<String>,
}

impl Config {
    fn has(&self, bug: &str) -> bool {
        self.bugs.iter().any(|planted| planted == bug)
    }
}

#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    model: store::Model,
    replies: Vec<(RequestId, store::Reply)>,
}

impl Disk {
    fn reply(&self, request: RequestId) -> Option<store::Reply> {
        self.replies.iter().find(|(stored, _)| *stored == request).map(|(_, reply)| reply.clone())
    }
}

impl Stable for Disk {
    type Record = (RequestId, store::Op);

    fn apply(&mut self, (request, op): Self::Record) {
        if self.reply(request).is_none() {
            self.replies.push((request, self.model.step(&op)));
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    Stored(RequestId),
    Forwarded(RequestId),
    Claimed(RequestId),
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Server {
    waiting: Vec<RequestId>,
}

impl Node for Server {
    type Family = Store;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = ();
    type View = usize;
    const HEARS_SYNCS: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        if !cx.config().has("never-ready") {
            cx.fact(StoreFact::Ready { life: 0 });
        }
        Server { waiting: Vec::new() }
    }

    fn on_request(&mut self, request: RequestId, op: store::Op, cx: &mut Context<Self>) {
        if cx.id().index() > 0 {
            return cx.reply(request, Outcome::Redirect(NodeId::new(0)));
        }
        if cx.config().has("empty-reads") && Store::reads_only(&op) {
            return cx.reply(request, Outcome::Done(store::Reply::Value(Vec::new())));
        }
        if cx.config().has("sends-early") {
            cx.send(NodeId::new(cx.nodes() - 1), Message::Stored(request));
            return;
        }

        cx.write_lazy((request, op));
        self.waiting.push(request);
    }

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        self.waiting.retain(|&request| {
            let Some(reply) = durable.reply(request) else { return true };
            cx.reply(request, Outcome::Done(reply));
            cx.send(NodeId::new(cx.nodes() - 1), Message::Stored(request));
            false
        });
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        let Message::Stored(request) = message else { return };
        let answer = if cx.config().has("claims-record") { Message::Claimed } else { Message::Forwarded };
        cx.send(from, answer(request));
    }

    fn on_timer(&mut self, (): (), _: &mut Context<Self>) {}

    fn view(&self, disk: &Disk) -> usize {
        disk.replies.len()
    }

    fn facts_of(&(request, _): &Record<Self>, emit: &mut impl FnMut(StoreFact)) {
        emit(StoreFact::Stored { request });
    }

    fn backed(message: &Message, _: NodeId, _: NodeId, disk: &Disk) -> Result<Presupposes<StoreFact>, Unbacked> {
        match *message {
            Message::Stored(request) if disk.reply(request).is_none() => Err("the operation is not on its disk"),
            Message::Stored(request) | Message::Claimed(request) => {
                Ok(Presupposes::OfSender(StoreFact::Stored { request }))
            }
            Message::Forwarded(request) => Ok(Presupposes::OfAnyone(StoreFact::Stored { request })),
        }
    }
}

const fn bug(name: &'static str, about: &'static str, caught_by: &'static str) -> PlantedBug {
    PlantedBug { name, about, caught_by, source: "a test" }
}

impl Protocol for Server {
    const ABOUT: &'static str = "the first node is a store";
    const SOURCE: &'static str = "a test";
    const BUGS: &'static [PlantedBug] = &[
        bug("never-ready", "no node emits `Ready`", "stalled"),
        bug("empty-reads", "every read returns nothing", "linearizable"),
        bug("sends-early", "the store announces an operation without a record", "durable-before-send"),
        bug("claims-record", "a node claims the record of another node", "unannounced"),
    ];

    fn check_config(_: &Config, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }
    fn pace(_: &Config) -> Nanos {
        Nanos::from_millis(123)
    }
    fn liveness_bound(_: &Config, _: u32, delays: &Delays) -> Nanos {
        (delays.retry_max + delays.message_max * 4 + delays.sync_max * 2) * 4
    }
}

fn main() -> std::process::ExitCode {
    let horizons: Vec<Horizon<Server>> = vec![
        Horizon { name: "one", text: "up to 1 operation", within: |_, disk| disk.replies.len() <= 1 },
        Horizon { name: "two", text: "up to 2 operations", within: |_, disk| disk.replies.len() <= 2 },
    ];
    splitbrain::main(&[entry::<Server>("server").explorable(horizons)])
}
