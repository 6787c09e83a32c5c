//! The [`Node`] that runs an actor, and reports each of its changes to the oracle.

use crate::family::{Actors, Copied, Ignored, Source};
use crate::properties::Rules;
use crate::{Actor, Cx};
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{
    Context, Delays, Harness, Nanos, Node, NodeId, NotDurable, PlantedBug, Protocol, RequestId, Requires, Stable,
};
use splitbrain_families::store::Op;
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

/// A node with an actor. It shares the actor with the oracle until the next handler.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Host<A> {
    actor: Rc<A>,
    /// Whether the actor meets the state constraint. The search takes only a function, which cannot reach a closure.
    pub(crate) is_within: bool,
}

/// The part of the configuration that a scenario contains.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Traits {
    pub base_timeout: Nanos,
    pub time_limit: Nanos,
    pub has_clients: bool,
    pub has_crashes: bool,
}

impl Default for Traits {
    fn default() -> Self {
        let (base_timeout, time_limit) = (Nanos::from_millis(100), Nanos::from_secs(10));
        Traits { base_timeout, time_limit, has_clients: false, has_crashes: true }
    }
}

/// The configuration of a host.
#[derive(Clone, Serialize, Deserialize)]
#[serde(bound = "", transparent)]
pub struct Config<A> {
    pub(crate) traits: Traits,
    #[serde(skip)]
    pub(crate) rules: Arc<Rules<A>>,
}

/// The latest copy of the actor that was saved.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Disk<A>(pub(crate) Option<Rc<A>>);

impl<A> Default for Disk<A> {
    fn default() -> Self {
        Disk(None)
    }
}

impl<A: Actor> Stable for Disk<A> {
    type Record = Rc<A>;
    fn apply(&mut self, copy: Rc<A>) {
        self.0 = Some(copy);
    }
}

/// A timer, whose name has no quotes in traces.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TimerName(pub(crate) &'static str);

impl fmt::Debug for TimerName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

/// A message of an actor.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Wire<M>(pub(crate) M);

impl<M: fmt::Debug> fmt::Debug for Wire<M> {
    /// A schedule names a message by the first word of this text. A number or a tuple has none, so it gets one.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format!("{:?}", self.0);
        let name = if text.starts_with(char::is_alphabetic) { "" } else { "Message " };
        write!(f, "{name}{text}")
    }
}

impl<A: Actor> Host<A> {
    fn new(actor: A, from: Source<A>, cx: &mut Context<Self>) -> Self {
        let is_within = cx.config().rules.constraint.as_ref().is_none_or(|constraint| constraint(&actor));
        let actor = Rc::new(actor);
        cx.snapshot(Copied { actor: actor.clone(), from });
        Host { actor, is_within }
    }

    fn handle(&mut self, cx: &mut Context<Self>, handler: impl FnOnce(&mut A, &mut Cx<A>)) {
        let mut actor = A::clone(&self.actor);
        handler(&mut actor, &mut Cx { inner: cx });
        if actor != *self.actor {
            cx.config().rules.seen.note_change();
            *self = Host::new(actor, Source::Memory, cx);
        }
    }
}

impl<A: Actor> Node for Host<A> {
    type Family = Actors<A>;
    type Config = Config<A>;
    type Stable = Disk<A>;
    type Message = Wire<A::Message>;
    type Timer = TimerName;
    type View = String;

    fn start(cx: &mut Context<Self>) -> Self {
        let actor = A::start(&mut Cx { inner: cx });
        Host::new(actor, Source::Start(Ignored(cx.config().rules.clone())), cx)
    }

    fn on_message(&mut self, from: NodeId, Wire(message): Self::Message, cx: &mut Context<Self>) {
        self.handle(cx, |actor, cx| actor.on_message(from, message, cx));
    }

    fn on_timer(&mut self, TimerName(timer): TimerName, cx: &mut Context<Self>) {
        self.handle(cx, |actor, cx| actor.on_timer(timer, cx));
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.handle(cx, |actor, cx| actor.on_request(request, op, cx));
    }

    fn view(&self, _: &Disk<A>) -> String {
        format!("{:?}", self.actor)
    }

    fn facts_of(copy: &Rc<A>, emit: &mut impl FnMut(Copied<A>)) {
        emit(Copied { actor: copy.clone(), from: Source::Disk });
    }

    fn check_durable(_: &Self::Message, _: NodeId, _: NodeId, _: &Disk<A>) -> Result<Requires<Copied<A>>, NotDurable> {
        Ok(Requires::Nothing)
    }
}

impl<A: Actor> Protocol for Host<A> {
    const ABOUT: &'static str = "an actor";
    const SOURCE: &'static str = "the test";
    const BUGS: &'static [PlantedBug] = &[];

    fn check_config(config: &Config<A>, _: u32) -> Result<(), (&'static str, String)> {
        let Traits { base_timeout, time_limit, .. } = config.traits;
        for (key, time) in [("base_timeout", base_timeout), ("time_limit", time_limit)] {
            if time == Nanos::ZERO {
                return Err((key, "0s is not allowed: expected more than 0s".to_owned()));
            }
        }
        Ok(())
    }

    fn survives_crashes(config: &Config<A>) -> bool {
        config.traits.has_crashes
    }

    fn harness(config: &Config<A>, _: u32) -> Harness {
        let mut harness = Harness::default();
        harness.has_no_clients = !config.traits.has_clients;
        harness
    }

    fn base_timeout(config: &Config<A>) -> Nanos {
        config.traits.base_timeout
    }

    fn liveness_bound(config: &Config<A>, _: u32, _: &Delays) -> Nanos {
        config.traits.time_limit
    }

    /// An actor promises nothing about its speed while faults come and go.
    fn steady_bound(_: &Config<A>, _: u32, _: &Delays) -> Option<Nanos> {
        None
    }
}
