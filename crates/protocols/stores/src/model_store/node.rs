//! A node runs the algorithm of the configured model as its only part.

use super::abd::Abd;
use super::lazy::Lazy;
use super::memory::Memory;
use super::{Bug, Config, Model};
use crate::ap_store::ApStore;
use crate::cp_store::CpStore;
use crate::families::shared_objects::{ObjectFact, SharedObjects};
use serde_json::json;
use splitbrain_core::node::{
    Context, EffectBuffer, Hosts, Node, NodeId, NotDurable, Record, RequestId, Requires, Stable, debug_is_inner,
};
use splitbrain_families::store::sessions::{Op, Token};
use splitbrain_parts::status::Status;

/// A node of the store.
#[derive(Clone)]
pub struct ModelStore(Algorithm);

/// The node of an algorithm.
#[derive(Clone)]
struct Part<P: Node> {
    node: P,
    effects: EffectBuffer<P>,
}

impl<P: Node<Family = SharedObjects>> Part<P>
where
    ModelStore: Hosts<P, Key = ()> + Node<Family = SharedObjects>,
{
    fn start(cx: &mut Context<ModelStore>) -> Box<Self> {
        let mut effects = EffectBuffer::default();
        let (node, answers) = cx.lend((), &mut effects, P::start);
        assert!(answers.is_empty(), "a node that starts has no requests");
        Box::new(Part { node, effects })
    }

    /// Runs a handler of the algorithm, and passes its replies on to the clients.
    fn run(&mut self, cx: &mut Context<ModelStore>, step: impl FnOnce(&mut P, &mut Context<P>)) {
        let ((), answers) = cx.lend((), &mut self.effects, |cx| step(&mut self.node, cx));
        for (request, outcome) in answers {
            cx.reply(request, outcome);
        }
    }
}

/// Defines the types and handlers of the node. Each algorithm has a field of the disk and a part of the configuration.
macro_rules! algorithms {
    ($($part:ident: $field:ident, $models:pat, $config:ident => $own:expr;)+) => {
        #[derive(Clone)]
        enum Algorithm { $($part(Box<Part<$part>>),)+ }

        #[derive(Clone, Default)]
        pub struct Disk { $($field: <$part as Node>::Stable,)+ }

        #[derive(Clone, Hash)]
        pub enum Message { $($part(<$part as Node>::Message),)+ }

        #[derive(Clone, Hash)]
        pub enum Change { $($part(Record<$part>),)+ }

        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Timer { $($part(<$part as Node>::Timer),)+ }

        debug_is_inner!(Message: $($part),+);
        debug_is_inner!(Change: $($part),+);
        debug_is_inner!(Timer: $($part),+);

        impl Stable for Disk {
            type Record = Change;

            fn apply(&mut self, change: Change) {
                match change { $(Change::$part(record) => self.$field.apply(record),)+ }
            }
        }

        $(impl Hosts<$part> for ModelStore {
            type Key = ();

            fn part_config((): (), $config: &Config) -> &<$part as Node>::Config { $own }

            fn part_stable((): (), disk: &mut Disk) -> &mut <$part as Node>::Stable { &mut disk.$field }

            fn message((): (), message: <$part as Node>::Message, _: &Disk) -> Message { Message::$part(message) }

            fn timer((): (), timer: <$part as Node>::Timer) -> Timer { Timer::$part(timer) }

            fn record((): (), record: Record<$part>) -> Change { Change::$part(record) }

            fn fact((): (), fact: ObjectFact) -> Option<ObjectFact> { Some(fact) }
        })+

        impl Node for ModelStore {
            type Family = SharedObjects;
            type Config = Config;
            type Stable = Disk;
            type Message = Message;
            type Timer = Timer;
            type View = Status;
            const NOTIFY_ON_SYNC: bool = true;

            fn start(cx: &mut Context<Self>) -> Self {
                ModelStore(match cx.config().model { $($models => Algorithm::$part(Part::start(cx)),)+ })
            }

            fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
                match (&mut self.0, message) {
                    $((Algorithm::$part(part), Message::$part(own)) => {
                        part.run(cx, |node, cx| node.on_message(from, own, cx));
                    })+
                    (_, other) => unreachable!("{other:?} belongs to another model"),
                }
            }

            fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
                match (&mut self.0, timer) {
                    $((Algorithm::$part(part), Timer::$part(own)) => part.run(cx, |node, cx| node.on_timer(own, cx)),)+
                    (_, other) => unreachable!("{other:?} belongs to another model"),
                }
            }

            fn on_synced(&mut self, disk: &Disk, cx: &mut Context<Self>) {
                match &mut self.0 {
                    $(Algorithm::$part(part) => part.run(cx, |node, cx| node.on_synced(&disk.$field, cx)),)+
                }
            }

            fn on_request(&mut self, request: RequestId, mut op: Op, cx: &mut Context<Self>) {
                if op.token != Token::default() && cx.config().bugs.makes(Bug::TokenIgnored) {
                    op.token = Token::default();
                }
                match (&mut self.0, op.action.on_register()) {
                    (Algorithm::CpStore(log), Some((key, None))) if cx.config().model == Model::Sequential => {
                        log.run(cx, |log, cx| log.read_locally(request, key, op.token.time, cx));
                    }
                    $((Algorithm::$part(part), _) => part.run(cx, |node, cx| node.on_request(request, op, cx)),)+
                }
            }

            fn view(&self, disk: &Disk) -> Status {
                match &self.0 { $(Algorithm::$part(part) => part.node.view(&disk.$field),)+ }
            }

            fn configuration(config: &Config) -> Option<serde_json::Value> {
                let promises = config.promises().0.first().copied();
                Some(json!({
                    "object": config.eventual.object,
                    "program": config.program,
                    "promises": promises,
                    "store_design": config.design(),
                }))
            }

            fn facts_of(change: &Change, emit: &mut impl FnMut(ObjectFact)) {
                match change { $(Change::$part(record) => $part::facts_of(record, emit),)+ }
            }

            fn check_durable(
                message: &Message,
                from: NodeId,
                to: NodeId,
                disk: &Disk,
            ) -> Result<Requires<ObjectFact>, NotDurable> {
                match message { $(Message::$part(own) => $part::check_durable(own, from, to, &disk.$field),)+ }
            }
        }
    };
}

algorithms! {
    Abd: abd, Model::Linearizable, config => config;
    CpStore: log, Model::LinearizableLog | Model::Sequential, config => &config.log;
    Lazy: lazy, Model::Causal | Model::Pram | Model::Session | Model::None, config => config;
    ApStore: eventual, Model::Eventual, config => &config.eventual;
    Memory: memory, Model::SharedMemory | Model::StoreBuffers, config => config;
}
