//! Nodes that the exhaustive search can use although they cannot be cloned, compared or hashed.
//!
//! The state of a node depends only on the data with which it started and on everything that it has handled since. A
//! [`Replayed`] node keeps this history instead of the state. Before it handles an event, it creates the inner
//! node and repeats the history. This takes longer with every event, so it is only useful for the first few.
//!
//! Two nodes are equal if their histories are. Different histories often lead to the same state, but nobody can know
//! that without comparing the states. The search therefore visits more states than necessary, but it misses none.

use crate::node::input::Input;
use crate::node::{
    BugCount, Choices, Context, Delays, Digest, Effect, Fact, Nanos, Need, Node, NodeId, NotDurable, Op, PlantedBug,
    Protocol, Record, RequestId, Requires, StateConstraint, StepEnv,
};
use serde::Serialize;
use std::cell::Cell;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A node that is described by its history.
pub struct Replayed<N: Node> {
    /// The data on disk when the node started.
    first: Arc<N::Stable>,
    handled: Vec<Arc<Handled<N>>>,
    /// The digest of the history.
    digest: u128,
    view: Seen,
}

/// An event, with everything that the handler learned from its context.
struct Handled<N: Node> {
    input: Input<N>,
    choices: Vec<u64>,
    now: Nanos,
}

/// The summary of the inner node.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct Seen {
    json: serde_json::Value,
    #[serde(skip)]
    text: String,
}

impl fmt::Display for Seen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl<N: Node> Clone for Replayed<N> {
    fn clone(&self) -> Self {
        let Replayed { first, handled, digest, view } = self;
        Replayed { first: first.clone(), handled: handled.clone(), digest: *digest, view: view.clone() }
    }
}

impl<N: Node> PartialEq for Replayed<N> {
    fn eq(&self, other: &Self) -> bool {
        self.digest == other.digest
    }
}

impl<N: Node> Eq for Replayed<N> {}

impl<N: Node> Hash for Replayed<N> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.digest.hash(state);
    }
}

impl<N: Node<Stable: Eq + Hash>> Replayed<N> {
    fn of(cx: &mut Context<Self>, input: Input<N>) -> Option<Self> {
        let first = Arc::new(cx.stable().clone());
        let digest = Digest::of(&*first);
        let mut node = Replayed { first, handled: Vec::new(), digest, view: Seen::default() };
        node.react(input, 0, cx).then_some(node)
    }

    /// Returns the number of events that the node has handled since it started.
    pub fn length(&self) -> usize {
        self.handled.len()
    }

    /// Repeats the history on a new inner node.
    fn inner(&self, cx: &Context<Self>) -> Option<N> {
        let (mut stable, mut effects, now_read) = ((*self.first).clone(), Vec::new(), Cell::new(false));
        let mut node = None;
        for Handled { input, choices, now } in self.handled.iter().map(|handled| &**handled) {
            effects.clear();
            let mut choices = Choices::scripted(choices.iter().copied());
            let mut cx = Context::new(StepEnv {
                id: cx.id(),
                nodes: cx.nodes(),
                now: *now,
                steps: 0,
                now_read: &now_read,
                config: cx.config(),
                stable: &mut stable,
                choices: &mut choices,
                effects: &mut effects,
                note_choices: false,
                disk_is_full: false,
                shadow: None,
            });
            node = input.handle(node, &mut cx);
        }
        node
    }

    /// Handles an event with the given fingerprint. Returns whether the node is running.
    fn react(&mut self, input: Input<N>, fingerprint: u64, cx: &mut Context<Self>) -> bool {
        let inner = self.inner(cx);
        let now = cx.env().now;
        let (inner, choices) = cx.pass_on(|cx| input.handle(inner, cx));
        self.digest = Digest::of(&(self.digest, fingerprint, &choices, now));
        let view = inner.as_ref().map(|inner| inner.view(cx.stable()));
        self.view = view.map_or_else(Seen::default, |view| Seen {
            json: serde_json::to_value(&view).unwrap_or_default(),
            text: view.to_string(),
        });
        self.handled.push(Arc::new(Handled { input, choices, now }));
        inner.is_some()
    }
}

impl<N: Node<Stable: Eq + Hash>> Context<'_, Replayed<N>> {
    /// Runs a handler of the inner node. Returns its result, and the results of its random choices.
    fn pass_on<T>(&mut self, step: impl FnOnce(&mut Context<N>) -> T) -> (T, Vec<u64>) {
        let env = self.env();
        let mut effects = Vec::new();
        let value = step(&mut Context::new(StepEnv {
            id: env.id,
            nodes: env.nodes,
            now: env.now,
            steps: env.steps,
            now_read: env.now_read,
            config: env.config,
            stable: env.stable,
            choices: env.choices,
            effects: &mut effects,
            note_choices: true,
            disk_is_full: env.disk_is_full,
            shadow: None,
        }));
        let mut choices = Vec::new();
        for effect in effects {
            let effect = match effect {
                Effect::Chose { answer, .. } => {
                    choices.push(answer);
                    continue;
                }
                Effect::Log(_) => continue,
                Effect::Write { record, barrier } => Effect::Write { record, barrier },
                Effect::Send { to, message } => Effect::Send { to, message },
                Effect::Reply { request, outcome } => Effect::Reply { request, outcome },
                Effect::Fact(fact) => Effect::Fact(fact),
                Effect::SetTimer { timer, after } => Effect::SetTimer { timer, after },
                Effect::CancelTimer { timer } => Effect::CancelTimer { timer },
            };
            env.room().push(effect);
        }
        (value, choices)
    }
}

impl<N: Node<Stable: Eq + Hash>> Node for Replayed<N> {
    type Family = N::Family;
    type Config = N::Config;
    type Stable = N::Stable;
    type Message = N::Message;
    type Timer = N::Timer;
    type View = Seen;

    const FORGETS_FACTS: bool = N::FORGETS_FACTS;
    const NOTIFY_ON_SYNC: bool = N::NOTIFY_ON_SYNC;

    fn start(cx: &mut Context<Self>) -> Self {
        Self::of(cx, Input::Start).expect("a node starts")
    }

    fn recover(damaged: u64, cx: &mut Context<Self>) -> Option<Self> {
        Self::of(cx, Input::Recover(damaged))
    }

    fn on_message(&mut self, from: NodeId, message: N::Message, cx: &mut Context<Self>) {
        let fingerprint = Digest::fingerprint(&(1, from, &message));
        self.react(Input::Message(from, message), fingerprint, cx);
    }

    fn on_timer(&mut self, timer: N::Timer, cx: &mut Context<Self>) {
        self.react(Input::Timer(timer), Digest::fingerprint(&(2, timer)), cx);
    }

    fn on_request(&mut self, request: RequestId, op: Op<Self>, cx: &mut Context<Self>) {
        let fingerprint = Digest::fingerprint(&(3, request, &op));
        self.react(Input::Request(request, op), fingerprint, cx);
    }

    fn on_synced(&mut self, durable: &N::Stable, cx: &mut Context<Self>) {
        self.react(Input::Synced(durable.clone()), Digest::fingerprint(&(4, durable)), cx);
    }

    fn view(&self, _: &N::Stable) -> Seen {
        self.view.clone()
    }

    fn configuration(config: &N::Config) -> Option<serde_json::Value> {
        N::configuration(config)
    }

    fn remains(stable: &N::Stable, survivors: impl Fn(NodeId) -> bool) -> Option<String> {
        N::remains(stable, survivors)
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        N::facts_of(record, emit);
    }

    fn check_durable(
        message: &N::Message,
        from: NodeId,
        to: NodeId,
        durable: &N::Stable,
    ) -> Result<Requires<Fact<Self>>, NotDurable> {
        N::check_durable(message, from, to, durable)
    }
}

impl<N: Protocol<Stable: Eq + Hash>> Protocol for Replayed<N> {
    const ABOUT: &'static str = N::ABOUT;
    const SOURCE: &'static str = N::SOURCE;
    const BUGS: &'static [PlantedBug] = N::BUGS;
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[
        StateConstraint {
            name: "few-events",
            text: "up to 8 events at each node",
            within: |node, _| node.length() < 8,
        },
        StateConstraint {
            name: "some-events",
            text: "up to 12 events at each node",
            within: |node, _| node.length() < 12,
        },
        StateConstraint {
            name: "many-events",
            text: "up to 20 events at each node",
            within: |node, _| node.length() < 20,
        },
    ];

    fn bugs(config: &N::Config) -> Vec<BugCount> {
        N::bugs(config)
    }

    fn check_config(config: &N::Config, nodes: u32) -> Result<(), (&'static str, String)> {
        N::check_config(config, nodes)
    }

    fn needs(config: &N::Config, nodes: u32) -> Vec<Need> {
        N::needs(config, nodes)
    }

    fn not_guaranteed(config: &N::Config) -> Vec<&'static str> {
        N::not_guaranteed(config)
    }

    fn stronger_model(config: &N::Config) -> Option<&'static str> {
        N::stronger_model(config)
    }

    fn base_timeout(config: &N::Config) -> Nanos {
        N::base_timeout(config)
    }

    fn liveness_bound(config: &N::Config, nodes: u32, delays: &Delays) -> Nanos {
        N::liveness_bound(config, nodes, delays)
    }
}
