//! The [`Node`] that runs an actor, and reports each of its changes to the oracle.

use crate::entry::Mistake;
use crate::family::{Actors, Copied, Fact, Ignored, LEADING_ROLES, Source};
use crate::nodes::STATE_MAX;
use crate::properties::Rules;
use crate::requests::{OPERATIONS_KEY, Request};
use crate::view::{Fields, shortened};
use crate::{Actor, Cx};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use splitbrain_core::compact::interned::intern;
use splitbrain_core::design::Design;
use splitbrain_core::node::{
    Context, Delays, Harness, Nanos, Node, NodeId, NodeRole, NotDurable, PlantedBug, Protocol, RequestId, Requires,
    Stable, StateConstraint,
};
use splitbrain_scenario::design::ScriptFile;
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

/// A node with an actor. It shares the actor with the oracle until the next handler.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Host<A> {
    actor: Rc<A>,
    role: Option<&'static str>,
    /// Whether the actor meets the state constraint. The search takes only a function, which cannot reach a closure.
    pub(crate) is_within: bool,
}

/// The part of the configuration that a scenario contains. Only scripts have any.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Written {
    /// The script.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub script: Option<ScriptFile>,
    /// All other keys, which replace the settings of the script.
    #[serde(flatten)]
    pub settings: Map<String, Value>,
}

/// The configuration of a host. A definition completes it after it is read.
#[derive(Clone, Serialize, Deserialize)]
#[serde(bound = "", transparent)]
pub struct Config<A> {
    pub(crate) written: Written,
    #[serde(skip)]
    pub(crate) rules: Arc<Rules<A>>,
    /// `None` in the exhaustive search of a test, which chooses its bounds itself.
    #[serde(skip)]
    pub(crate) design: Option<Design>,
    /// The reason why there is no definition.
    #[serde(skip)]
    pub(crate) mistake: Option<Mistake>,
}

/// A copy of the actor on its way to the disk.
#[derive(Clone, Hash)]
pub struct Saved<A>(pub(crate) Rc<A>);

impl<A: fmt::Debug> fmt::Debug for Saved<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&shortened(&self.0, STATE_MAX))
    }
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
    type Record = Saved<A>;
    fn apply(&mut self, Saved(copy): Saved<A>) {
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
    fn new(actor: A, former_role: Option<&str>, mut from: Source<A>, cx: &mut Context<Self>) -> Self {
        let rules = &cx.config().rules;
        // Only a run has surroundings, and it needs no constraint.
        let constraint = rules.constraint.as_ref().filter(|_| cx.surroundings().is_none());
        let is_within = constraint.map_or(Ok(true), |constraint| constraint(&actor)).unwrap_or_else(|why| {
            from = Source::Failure(why.into());
            true
        });

        // Each snapshot comes before the earlier ones.
        if let Some(role) = Some(actor.present_role()).filter(|role| *role != former_role) {
            if role.is_some_and(|role| LEADING_ROLES.contains(&role)) {
                cx.snapshot(Fact::Elected);
            }
            cx.snapshot(Fact::Became(intern(role.unwrap_or_default())));
        }
        let actor = Rc::new(actor);
        cx.snapshot(Fact::Copied(Copied { actor: actor.clone(), from }));
        Host { actor, role: rules.shape.role_of(cx.id()), is_within }
    }

    /// Keeps the actor of a step that has failed, and reports the failure.
    fn failed(actor: Rc<A>, why: String, cx: &mut Context<Self>) -> Self {
        cx.snapshot(Fact::Copied(Copied { actor: actor.clone(), from: Source::Failure(why.into()) }));
        Host { actor, role: cx.config().rules.shape.role_of(cx.id()), is_within: true }
    }

    fn handle(&mut self, cx: &mut Context<Self>, handler: impl FnOnce(&mut A, &mut Cx<A>)) {
        let (mut actor, mut own) = (A::clone(&self.actor), Cx::new(cx));
        handler(&mut actor, &mut own);

        if let Some(why) = own.failure {
            *self = Host::failed(self.actor.clone(), why, cx);
        } else if actor != *self.actor {
            cx.config().rules.seen.note_change();
            *self = Host::new(actor, self.actor.present_role(), Source::Memory, cx);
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
        let mut own = Cx::new(cx);
        let actor = A::start(&mut own);
        match own.failure {
            Some(why) => Host::failed(Rc::new(actor), why, cx),
            None => Host::new(actor, None, Source::Start(Ignored(cx.config().rules.clone())), cx),
        }
    }

    fn on_message(&mut self, from: NodeId, Wire(message): Self::Message, cx: &mut Context<Self>) {
        self.handle(cx, |actor, cx| actor.on_message(from, message, cx));
    }

    fn on_timer(&mut self, TimerName(timer): TimerName, cx: &mut Context<Self>) {
        self.handle(cx, |actor, cx| actor.on_timer(timer, cx));
    }

    fn on_request(&mut self, request: RequestId, asked: Request, cx: &mut Context<Self>) {
        self.handle(cx, |actor, cx| match asked {
            Request::Store(op) => actor.on_request(request, op, cx),
            Request::Own { name, number } => actor.on_own_request(request, name, number, cx),
        });
    }

    fn view(&self, _: &Disk<A>) -> String {
        format!("{:?}", self.actor)
    }

    fn fields_of_view(&self) -> Option<String> {
        serde_json::to_string(&Fields { text: format!("{:?}", self.actor), role: self.role }).ok()
    }

    fn configuration(config: &Config<A>) -> Option<Value> {
        Some(json!({ OPERATIONS_KEY: config.rules.shape.operations() }))
    }

    fn waits_for(&self, _: NodeId, _: u32, _: &Disk<A>) -> Option<String> {
        Some(shortened(&self.actor, STATE_MAX))
    }

    fn facts_of(Saved(copy): &Saved<A>, emit: &mut impl FnMut(Fact<A>)) {
        emit(Fact::Copied(Copied { actor: copy.clone(), from: Source::Disk }));
    }

    fn check_durable(_: &Self::Message, _: NodeId, _: NodeId, _: &Disk<A>) -> Result<Requires<Fact<A>>, NotDurable> {
        Ok(Requires::Nothing)
    }
}

impl<A: Actor> Protocol for Host<A> {
    const ABOUT: &'static str = "an actor, with its own properties";
    const SOURCE: &'static str = "its author";
    const BUGS: &'static [PlantedBug] = &[];
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &["progress", "every-kind-served", "unrequested"];
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&[]);
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] =
        &[StateConstraint { name: "own", text: "that of the protocol", within: |host, _| host.is_within }];

    fn check_config(config: &Config<A>, nodes: u32) -> Result<(), Mistake> {
        config.mistake.clone().map_or(Ok(()), Err)?;
        config.rules.shape.check_size(nodes).map_err(|why| ("nodes", why))
    }

    fn message_kinds(config: &Config<A>) -> Vec<&'static str> {
        config.design.iter().flat_map(|design| design.messages.clone()).collect()
    }

    fn survives_crashes(config: &Config<A>) -> bool {
        config.rules.shape.has_crashes
    }

    fn harness(config: &Config<A>, nodes: u32) -> Harness {
        let mut harness = config.rules.shape.harness(nodes);
        let failure_limits = config.rules.shape.failure_limits(nodes);
        harness.design = config.design.clone().map(|design| Design { failure_limits, ..design });
        harness
    }

    fn named_nodes(config: &Config<A>, nodes: u32) -> Vec<NodeRole> {
        let shape = &config.rules.shape;
        shape
            .roles
            .iter()
            .filter_map(|role| Some(NodeRole::of(role.name, shape.nodes_of(role.name, nodes).ok()?)))
            .collect()
    }

    fn base_timeout(config: &Config<A>) -> Nanos {
        config.rules.shape.base_timeout
    }

    fn liveness_bound(config: &Config<A>, _: u32, _: &Delays) -> Nanos {
        config.rules.shape.time_limit
    }

    /// An actor promises nothing about its speed while faults come and go.
    fn steady_bound(_: &Config<A>, _: u32, _: &Delays) -> Option<Nanos> {
        None
    }
}
