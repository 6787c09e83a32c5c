//! The trait that a user implements, and the context of its handlers.

use crate::family::Fact;
use crate::host::{Host, Saved, TimerName, Wire};
use crate::properties::{is_raised, raise};
use crate::requests::Answer;
use splitbrain_core::node::{Context, Nanos, NodeId, NodeRng, Outcome, RequestId, Span};
use splitbrain_families::store::{Op, Reply};
use std::any::{Any, type_name};
use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::rc::Rc;

/// The state and the behaviour of a node.
///
/// Handlers never block, and reach the outside world only through [`Cx`]. A panic in a handler fails the test. Derive
/// the supertraits: the exhaustive search treats two nodes as the same if they are equal.
pub trait Actor: Clone + Debug + Eq + Hash + 'static {
    /// The messages between nodes.
    type Message: Clone + Debug + Eq + Hash;

    /// Creates the node at its first start and after every crash. Only [`Cx::saved`] survives a crash.
    fn start(cx: &mut Cx<Self>) -> Self;

    /// Handles a message.
    fn on_message(&mut self, from: NodeId, message: Self::Message, cx: &mut Cx<Self>);

    /// Handles a timer of [`Cx::set_timer`] that has expired. It is no longer set.
    fn on_timer(&mut self, timer: &'static str, cx: &mut Cx<Self>) {
        let _ = cx;
        panic!("the timer `{timer}` has expired, but the actor does not implement `on_timer`");
    }

    /// Handles a `Get` or a `Put` of the [key-value clients](crate::Cluster::key_value_clients). Answer it with
    /// [`Cx::reply`], in this step or in a later one.
    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Cx<Self>) {
        let _ = cx;
        panic!("{request} asks for `{op}`, but the actor does not implement `on_request`");
    }

    /// Handles one of the [actor's own requests](crate::Cluster::own_requests). No other request of the run has its
    /// `number`. End it with [`Cx::answer`] or [`Cx::refuse`], in this step or in a later one.
    fn on_own_request(&mut self, request: RequestId, name: &'static str, number: u64, cx: &mut Cx<Self>) {
        let _ = cx;
        panic!("{request} asks for `{name} {number}`, but the actor does not implement `on_own_request`");
    }

    /// Returns the part that the node plays now, such as `leader`. Faults can aim at its changes.
    fn present_role(&self) -> Option<&str> {
        None
    }
}

/// Everything that a handler of an [`Actor`] can see and do. The actions happen in order after the handler returns.
pub struct Cx<'c, 'a, A: Actor> {
    pub(crate) inner: &'c mut Context<'a, Host<A>>,
    /// Why the handler has failed, if it cannot panic.
    pub(crate) failure: Option<String>,
}

impl<'a, A: Actor> Cx<'_, 'a, A> {
    /// Returns the id of this node.
    pub fn id(&self) -> NodeId {
        self.inner.id()
    }

    /// Returns the number of nodes in the cluster, including this one.
    pub fn nodes(&self) -> u32 {
        self.inner.nodes()
    }

    /// Iterates over all other nodes in ascending order.
    pub fn peers(&self) -> impl Iterator<Item = NodeId> + use<A> {
        self.inner.peers()
    }

    /// Returns the [role](crate::Cluster::role) of this node, or `None` if the cluster has no roles.
    pub fn role(&self) -> Option<&'static str> {
        self.inner.config().rules.shape.role_of(self.id())
    }

    /// Iterates over the nodes that have a role, in ascending order.
    ///
    /// # Panics
    /// Panics if the cluster has no such role.
    #[track_caller]
    pub fn nodes_of(&self, role: &str) -> impl Iterator<Item = NodeId> + use<A> {
        match self.inner.config().rules.shape.nodes_of(role, self.nodes()) {
            Ok(nodes) => nodes,
            Err(why) => panic!("{why}"),
        }
    }

    /// Sends a message. The network may lose, delay, duplicate or reorder it.
    ///
    /// # Panics
    /// Panics if the receiver does not exist.
    #[track_caller]
    pub fn send(&mut self, to: NodeId, message: A::Message) {
        self.inner.send(to, Wire(message));
    }

    /// Sends a message to every other node.
    #[track_caller]
    pub fn broadcast(&mut self, message: A::Message) {
        self.inner.broadcast(Wire(message));
    }

    /// Sets the timer with this name, or replaces it. `after` is a time, or a [`Span`] from which one is drawn.
    ///
    /// # Panics
    /// Panics if the name is blank or the span is empty.
    #[track_caller]
    pub fn set_timer(&mut self, timer: &'static str, after: impl Into<Span>) {
        // A schedule refers to a timer by its name.
        assert!(!timer.trim().is_empty(), "the name of a timer must not be blank");
        self.inner.set_timer(TimerName(timer), after);
    }

    /// Cancels a timer. Does nothing if it is not set.
    #[track_caller]
    pub fn cancel_timer(&mut self, timer: &'static str) {
        self.inner.cancel_timer(TimerName(timer));
    }

    /// Returns the time on the node's own clock, which faults can change. In the exhaustive search, it is always 0.
    pub fn now(&self) -> Nanos {
        self.inner.now()
    }

    /// Writes a copy of the node to its disk. Later messages and replies leave only when the copy is durable.
    #[track_caller]
    pub fn save(&mut self, node: &A) {
        self.inner.write(Saved(Rc::new(node.clone())));
    }

    /// Returns the latest copy of [`Cx::save`]. After a crash, this is the latest one that had become durable.
    pub fn saved(&self) -> Option<&A> {
        self.inner.stable().0.as_deref()
    }

    /// Answers a client: `Reply::Value` for a `Get`, and `Reply::Written` for a `Put`. A client that gets no answer
    /// gives up, and its operation may still take effect.
    #[track_caller]
    pub fn reply(&mut self, request: RequestId, reply: Reply) {
        if let Reply::Value(_) = reply {
            raise(&self.inner.config().rules.seen.read);
        }
        self.inner.reply(request, Outcome::Done(Answer::Store(reply)));
    }

    /// Completes one of the actor's own requests. It counts as served, and traces show the result.
    #[track_caller]
    pub fn answer(&mut self, request: RequestId, result: impl Display) {
        self.inner.reply(request, Outcome::Done(Answer::Own(result.to_string().into())));
    }

    /// Tells a client that its request has no effect, and never will. It counts as not served.
    #[track_caller]
    pub fn refuse(&mut self, request: RequestId) {
        self.inner.reply(request, Outcome::Refused("the node refuses it"));
    }

    /// Tells a client to ask another node. This node must not execute the request.
    ///
    /// # Panics
    /// Panics if that node does not exist.
    #[track_caller]
    pub fn redirect(&mut self, request: RequestId, to: NodeId) {
        self.inner.reply(request, Outcome::Redirect(to));
    }

    /// Returns a random number from 0 to `bound - 1`. The exhaustive search tries each of them.
    ///
    /// # Panics
    /// Panics if `bound` is 0.
    #[track_caller]
    pub fn choose(&mut self, bound: u64) -> u64 {
        self.inner.choose(bound)
    }

    /// Returns a generator for the functions of the crate `rand` 0.10. The seed decides its numbers. The exhaustive
    /// search cannot try them all, so it ends as undecided.
    pub fn rng(&mut self) -> NodeRng<'_, 'a, Host<A>> {
        let seen = &self.inner.config().rules.seen;
        if is_raised(&seen.is_searching) {
            raise(&seen.wants_rng);
            panic!("the search ends here, because it cannot try all results of `rng`");
        }
        self.inner.rng()
    }

    /// Returns the value that the test has passed to [`Cluster::settings`](crate::Cluster::settings).
    ///
    /// # Panics
    /// Panics if the test has passed no value of this type.
    #[track_caller]
    pub fn settings<T: Any>(&self) -> &'a T {
        let Some(settings) = self.inner.config().rules.settings.as_deref().and_then(|any| any.downcast_ref()) else {
            panic!("the cluster has no settings of the type `{}`: pass them to `Cluster::settings`", type_name::<T>());
        };
        settings
    }

    /// Adds a line to the steps of a failure. Calls `text` only if they are recorded.
    pub fn log(&mut self, text: impl FnOnce() -> String) {
        self.inner.log(text);
    }
}

/// What an interpreter needs in addition.
impl<'c, 'a, A: Actor> Cx<'c, 'a, A> {
    pub(crate) fn new(inner: &'c mut Context<'a, Host<A>>) -> Self {
        Cx { inner, failure: None }
    }

    /// Ends the run as a panic would, which a browser cannot catch. The text follows the name of the node.
    pub fn fail(&mut self, why: String) {
        self.failure = Some(why);
    }

    /// Emits the fact `Handled`. The exhaustive search has no faults that could aim at it.
    pub fn note_handler(&mut self, name: &'static str) {
        if self.inner.surroundings().is_some() {
            self.inner.snapshot(Fact::Handled(name));
        }
    }

    /// Gives the properties the result of the next answer to a request, if they look at the history.
    pub fn note_result(&mut self, request: RequestId, result: impl FnOnce() -> A) {
        if self.inner.config().rules.shape.keeps_history {
            self.inner.snapshot(Fact::Result(request, Rc::new(result())));
        }
    }

    /// Returns the time, although the node does not count as one that reads its clock.
    pub fn now_unread(&self) -> Nanos {
        self.inner.now_unread()
    }
}
