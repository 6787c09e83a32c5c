//! Nodes that contain other nodes, such as a server with several Raft groups.
//!
//! The outer node is the *host*, and the inner nodes are its *parts*. The host wraps the messages, timers, records and
//! facts of its parts in its own types. It lends its context to a part for one handler call, and gets the replies of
//! the part back. They go to the host and not to a client, because the host itself can make requests to its parts.

use crate::node::hosting::{Direct, Hosting};
use crate::node::{Context, Effect, Fact, Nanos, Node, NodeId, Outcome, Record, Reply, RequestId, StepEnv};
use std::fmt;
use std::hash::{Hash, Hasher};

/// The replies of a part in one step, in order. The host passes them on or acts on them.
pub type Answers<P> = Vec<(RequestId, Outcome<Reply<P>>)>;

/// The list that collects the effects of a part. The host keeps it with the part, so that a step allocates no memory.
///
/// It is empty between steps, and so it counts in no comparison.
pub struct EffectBuffer<P: Node>(Vec<Effect<P>>);

impl<P: Node> Default for EffectBuffer<P> {
    fn default() -> Self {
        EffectBuffer(Vec::new())
    }
}

impl<P: Node> Clone for EffectBuffer<P> {
    fn clone(&self) -> Self {
        EffectBuffer::default()
    }
}

impl<P: Node> PartialEq for EffectBuffer<P> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<P: Node> Eq for EffectBuffer<P> {}

impl<P: Node> Hash for EffectBuffer<P> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<P: Node> fmt::Debug for EffectBuffer<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("EffectBuffer")
    }
}

/// Describes how a node contains parts of type `P`, which are distinguished by a key.
///
/// Applying `record(key, r)` to the host's data must have the same effect as applying `r` to `part_stable(key, …)`. The
/// running node uses the second way, and after a restart the data comes from the first.
pub trait Hosts<P: Node>: Node {
    /// Identifies a part, such as the number of a Raft group.
    type Key: Copy;

    /// Returns the configuration of a part from that of the host.
    fn part_config(key: Self::Key, config: &Self::Config) -> &P::Config;
    /// Returns the number of nodes that run a part, out of the `nodes` nodes of the cluster.
    fn part_nodes(key: Self::Key, config: &Self::Config, nodes: u32) -> u32 {
        let _ = (key, config);
        nodes
    }
    /// Returns the first node that runs a part. The others follow it, and the part calls them n1, n2, and so on.
    fn first_node(key: Self::Key, config: &Self::Config, nodes: u32) -> NodeId {
        let _ = (key, config, nodes);
        NodeId::new(0)
    }
    /// Returns the data of a part from that of the host.
    fn part_stable(key: Self::Key, stable: &mut Self::Stable) -> &mut P::Stable;
    /// Wraps a message of a part when it is sent. `stable` is the data of the host, in case the message must include
    /// some of it. For example, the log of a part may contain only names of things that the host stores.
    fn message(key: Self::Key, message: P::Message, stable: &Self::Stable) -> Self::Message;
    /// Wraps a timer of a part.
    fn timer(key: Self::Key, timer: P::Timer) -> Self::Timer;
    /// Wraps a record of a part.
    fn record(key: Self::Key, record: Record<P>) -> Record<Self>;
    /// Wraps a fact of a part. Add the key as the scope of the fact, so that each part is checked separately. `None`
    /// drops a fact that has no meaning in the host's family.
    fn fact(key: Self::Key, fact: Fact<P>) -> Option<Fact<Self>>;
}

impl<N: Node> Context<'_, N> {
    /// Runs a handler of the part `key` with this context.
    ///
    /// Everything the part asks for is wrapped and becomes an effect of this node, in the same order. Returns the
    /// result of `step` and the replies of the part. What the host does with them comes after the effects of the part.
    pub fn lend<P: Node, T>(
        &mut self,
        key: N::Key,
        buffer: &mut EffectBuffer<P>,
        step: impl FnOnce(&mut Context<P>) -> T,
    ) -> (T, Answers<P>)
    where
        N: Hosts<P>,
    {
        self.lend_through::<Direct, P, T>(key, buffer, step)
    }

    /// Runs a handler of a part that `H` describes. See [`Context::lend`] for its effects and replies.
    pub fn lend_through<H: Hosting<N, P>, P: Node, T>(
        &mut self,
        key: H::Key,
        EffectBuffer(effects): &mut EffectBuffer<P>,
        step: impl FnOnce(&mut Context<P>) -> T,
    ) -> (T, Answers<P>) {
        let (surroundings, first_of_host) = (self.surroundings, self.first_node);
        let env = self.env();
        let first = H::first_node(key, env.config, env.nodes);
        let part = StepEnv {
            id: env.id.counted_from(first, env.nodes),
            nodes: H::part_nodes(key, env.config, env.nodes),
            now: env.now,
            steps: env.steps,
            now_read: env.now_read,
            config: H::part_config(key, env.config),
            stable: H::part_stable(key, env.stable),
            choices: env.choices,
            effects,
            note_choices: env.note_choices,
            disk_is_full: env.disk_is_full,
            shadow: None,
        };
        let mut cx = Context::new(part);
        (cx.surroundings, cx.first_node) = (surroundings, NodeId::new((first_of_host.index() + first.index()) as u32));

        let value = step(&mut cx);
        let answers = if effects.is_empty() { Vec::new() } else { self.adopt_effects::<H, P>(key, first, effects) };
        (value, answers)
    }

    /// Runs a handler of a node with the same disk, and lets `convert` change or drop each of its effects. The handler
    /// reads the time that `clock` computes from that of this node. Tests use this to sabotage a protocol.
    pub fn intercept<P: Node<Stable = N::Stable>>(
        &mut self,
        config: &P::Config,
        clock: &dyn Fn(Nanos) -> Nanos,
        step: &mut dyn FnMut(&mut Context<P>),
        convert: &mut dyn FnMut(Effect<P>) -> Option<Effect<N>>,
    ) {
        let env = self.env();
        let mut effects = Vec::new();
        step(&mut Context::new(StepEnv {
            id: env.id,
            nodes: env.nodes,
            now: clock(env.now),
            steps: env.steps,
            now_read: env.now_read,
            config,
            stable: env.stable,
            choices: env.choices,
            effects: &mut effects,
            note_choices: env.note_choices,
            disk_is_full: env.disk_is_full,
            shadow: None,
        }));

        for effect in effects.into_iter().filter_map(convert) {
            env.room().push(effect);
        }
    }

    /// Wraps the effects of a part, and returns its replies. Unlike its caller, this is not compiled for each handler.
    #[inline(never)]
    fn adopt_effects<H: Hosting<N, P>, P: Node>(
        &mut self,
        key: H::Key,
        first: NodeId,
        effects: &mut Vec<Effect<P>>,
    ) -> Answers<P> {
        let env = self.env();
        let mut answers = Vec::new();
        for effect in effects.drain(..) {
            match effect {
                // The data of the part is inside the host's, so it has changed already.
                Effect::Write { record, barrier } => {
                    env.room().push(Effect::Write { record: H::record(key, record), barrier });
                }
                Effect::Send { to, message } => {
                    let (to, message) = (to.after(first, env.nodes), H::message(key, message, env.stable));
                    env.room().push(Effect::Send { to, message });
                }
                Effect::Fact(fact) => {
                    if let Some(fact) = H::fact(key, fact) {
                        env.room().push(Effect::Fact(fact));
                    }
                }
                Effect::SetTimer { timer, after } => {
                    env.room().push(Effect::SetTimer { timer: H::timer(key, timer), after });
                }
                Effect::CancelTimer { timer } => env.room().push(Effect::CancelTimer { timer: H::timer(key, timer) }),
                Effect::Log(text) => env.room().push(Effect::Log(text)),
                Effect::Chose { number, answer } => env.room().push(Effect::Chose { number, answer }),
                Effect::Reply { request, outcome } => answers.push((request, outcome)),
            }
        }
        answers
    }
}
