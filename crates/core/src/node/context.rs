//! The interface between a handler and the outside world: [`Context`], and the [`Effect`]s that it collects.

use crate::node::{
    Chance, Choices, Fact, Nanos, Node, NodeId, Outcome, Record, Reply, RequestId, Span, Stable, StepEnv,
};
use crate::programs::external::{LogKind, LogLine, Surroundings};

/// An action that a handler has asked for. The effects of a step form one list, in the order of the calls.
pub enum Effect<N: Node> {
    /// Writes a record to disk.
    Write {
        /// The change.
        record: Record<N>,
        /// Whether later messages, replies and facts wait until the record is durable.
        barrier: bool,
    },
    /// Sends a message to a node.
    Send {
        /// The receiver.
        to: NodeId,
        /// The message.
        message: N::Message,
    },
    /// Answers a client.
    Reply {
        /// The request that is answered.
        request: RequestId,
        /// The result of this attempt.
        outcome: Outcome<Reply<N>>,
    },
    /// Emits a fact that does not follow from a record, such as `Elected` or `Committed`.
    Fact(Fact<N>),
    /// Sets a timer, or replaces it if it is already set.
    SetTimer {
        /// The timer.
        timer: N::Timer,
        /// The time until it expires, measured by the node's clock.
        after: Span,
    },
    /// Cancels a timer.
    CancelTimer {
        /// The timer.
        timer: N::Timer,
    },
    /// Notes the result of [`Context::choose`]. This happens only while a trace is recorded.
    Chose {
        /// The number of the choice among all choices of the node, from 1.
        number: u64,
        /// The result.
        answer: u64,
    },
    /// Adds a line to the trace. This happens only while a trace is recorded.
    Log(Box<str>),
}

/// Everything that a handler can see and do.
///
/// The methods that write, send and reply only collect effects. The engine carries them out after the handler returns,
/// in the order of the calls:
///
/// - Messages, replies and facts that follow a [`write`](Context::write) wait until the record is durable.
/// - Timers never wait for the disk.
/// - If the node crashes first, the messages and replies that are still waiting are lost.
pub struct Context<'a, N: Node> {
    pub(crate) env: StepEnv<'a, N>,
    /// The number of records written in this step.
    written: u32,
    /// Whether this step has sent a message. Later records are then not part of what that message can rely on.
    sent: bool,
    pub(super) surroundings: Option<&'a Surroundings>,
    /// The node of the cluster that a part knows as its first one.
    pub(super) first_node: NodeId,
}

impl<'a, N: Node> Context<'a, N> {
    /// Creates the context for one step.
    #[inline(always)]
    pub fn new(env: StepEnv<'a, N>) -> Self {
        let first_node = NodeId::new(0);
        Context { env, written: 0, sent: false, surroundings: None, first_node }
    }

    /// Adds what the machine of an external program needs.
    #[inline(always)]
    pub fn within(self, surroundings: &'a Surroundings) -> Self {
        Context { surroundings: Some(surroundings), ..self }
    }

    /// Returns that.
    pub fn surroundings(&self) -> Option<&'a Surroundings> {
        self.surroundings
    }

    /// Returns the salt for the hash function that places keys. All nodes of a run have the same one. It is the seed if
    /// the protocol sets `USES_SALT`, and otherwise 0.
    pub fn salt(&self) -> u64 {
        self.surroundings.map_or(0, |surroundings| surroundings.salt)
    }

    /// Returns the id of this node.
    pub fn id(&self) -> NodeId {
        self.env.id
    }

    /// Returns the number of nodes in the cluster, including this one.
    pub fn nodes(&self) -> u32 {
        self.env.nodes
    }

    /// Iterates over all other nodes in ascending order. The iterator does not borrow the context, so the loop can
    /// send.
    pub fn peers(&self) -> impl Iterator<Item = NodeId> + use<N> {
        let me = self.env.id;
        NodeId::all(self.env.nodes).filter(move |peer| *peer != me)
    }

    /// Returns the time on the node's own clock.
    ///
    /// The clocks of the nodes can differ, and faults can make a clock jump or run at the wrong speed. Use a timer
    /// where you can.
    pub fn now(&self) -> Nanos {
        self.env.now_read.set(true);
        self.env.now
    }

    /// Returns the same time for an interpreter, which calls [`Context::now`] afterwards if its script has used it.
    pub fn now_unread(&self) -> Nanos {
        self.env.now
    }

    /// Returns the configuration of the cluster. The reference does not borrow the context, so you can keep it while
    /// you send.
    pub fn config(&self) -> &'a N::Config {
        self.env.config
    }

    /// Returns the data on disk with every record written so far, durable or not.
    pub fn stable(&self) -> &N::Stable {
        self.env.stable
    }

    /// Writes a record. Later messages, replies and facts of this node wait until the record is durable.
    #[inline]
    #[track_caller]
    pub fn write(&mut self, record: Record<N>) {
        self.write_as(record, true);
    }

    /// Writes a record without making anything wait for it, as for a log that is synced every second.
    ///
    /// Messages that leave before the record is durable must not claim that it is. To learn when it is durable,
    /// implement [`Node::on_synced`].
    #[inline]
    #[track_caller]
    pub fn write_lazy(&mut self, record: Record<N>) {
        self.write_as(record, false);
    }

    #[inline(always)]
    #[track_caller]
    fn write_as(&mut self, record: Record<N>, barrier: bool) {
        if self.sent {
            self.keep_shadow();
        }
        self.written += 1;
        self.env.stable.apply(record.clone());
        self.env.room().push(Effect::Write { record, barrier });
    }

    /// Sends a message to a node. The network may lose, delay, duplicate or reorder it. A message to the node itself
    /// arrives at once.
    ///
    /// # Panics
    /// Panics if the receiver does not exist.
    #[inline]
    #[track_caller]
    pub fn send(&mut self, to: NodeId, message: N::Message) {
        if to.index() >= self.env.nodes as usize {
            self.missing("sends a message to", to);
        }
        self.sent = true;
        self.env.room().push(Effect::Send { to, message });
    }

    /// Panics because a handler has named a node that does not exist, probably after a miscalculation.
    #[cold]
    #[track_caller]
    fn missing(&self, does: &str, node: NodeId) -> ! {
        let StepEnv { id, nodes, .. } = self.env;
        panic!("{id} {does} {node}, which does not exist: the nodes are n1 to n{nodes}");
    }

    /// Sends a message to every other node.
    #[track_caller]
    pub fn broadcast(&mut self, message: N::Message) {
        for peer in self.peers() {
            self.send(peer, message.clone());
        }
    }

    /// Sets a timer, or replaces it if it is already set.
    ///
    /// `after` is a fixed time or a [`Span`], from which the length is drawn at random. The node's own clock measures
    /// it.
    ///
    /// # Panics
    /// Panics if the span is empty, that is, if its minimum is longer than its maximum.
    #[inline]
    #[track_caller]
    pub fn set_timer(&mut self, timer: N::Timer, after: impl Into<Span>) {
        let after = after.into();
        let Span { min, max } = after;
        assert!(min <= max, "{} sets the timer {timer:?} to between {min} and {max}, which is empty", self.env.id);
        self.env.room().push(Effect::SetTimer { timer, after });
    }

    /// Cancels a timer. Does nothing if the timer is not set.
    #[inline]
    #[track_caller]
    pub fn cancel_timer(&mut self, timer: N::Timer) {
        self.env.room().push(Effect::CancelTimer { timer });
    }

    /// Answers a client's request from this step or an earlier one.
    ///
    /// The check `unrequested` reports an answer to a request that no client has made.
    ///
    /// # Panics
    /// Panics if the outcome redirects the client to a node that does not exist.
    #[inline]
    #[track_caller]
    pub fn reply(&mut self, request: RequestId, outcome: Outcome<Reply<N>>) {
        if let Outcome::Redirect(node) = outcome
            && node.index() >= self.env.nodes as usize
        {
            self.missing("redirects a client to", node);
        }
        self.env.room().push(Effect::Reply { request, outcome });
    }

    /// Emits a fact that does not follow from a record. The other facts come from [`Node::facts_of`].
    #[inline]
    #[track_caller]
    pub fn fact(&mut self, fact: Fact<N>) {
        self.env.room().push(Effect::Fact(fact));
    }

    /// Emits a copy of the node's memory at the end of a handler. It becomes the first effect of the step, because the
    /// memory has changed before any effect is carried out. See `FamilySpec::is_snapshot`.
    pub fn snapshot(&mut self, fact: Fact<N>) {
        self.env.effects.insert(0, Effect::Fact(fact));
    }

    /// Returns a random number from 0 to `bound - 1`. A node must not use any other source of randomness.
    ///
    /// # Panics
    /// Panics if `bound` is 0.
    #[inline(always)]
    #[track_caller]
    pub fn choose(&mut self, bound: u64) -> u64 {
        match self.env.choices {
            Choices::Seeded(stream) if bound > 0 && !self.env.note_choices => stream.below(bound),
            _ => self.choose_slow(bound),
        }
    }

    #[cold]
    #[inline(never)]
    #[track_caller]
    fn choose_slow(&mut self, bound: u64) -> u64 {
        assert!(bound > 0, "{} chooses a number below 0: `choose(0)`", self.env.id);
        let answer = self.env.choices.choose(bound);
        if self.env.note_choices {
            let number = self.env.choices.made();
            self.env.room().push(Effect::Chose { number, answer });
        }
        answer
    }

    /// Returns whether to take a rare branch, such as a snapshot at an unusual moment. With [`Chance::NEVER`], it
    /// returns `false` and draws nothing.
    ///
    /// Put the probability into the configuration, so that a swarm can switch the branch on.
    pub fn sometimes(&mut self, chance: Chance) -> bool {
        if chance.is_never() {
            return false;
        }
        self.happens(chance)
    }

    /// Returns whether a `disk-full` fault is active. A node that never asks waits until its records fit.
    ///
    /// Schedules and the exhaustive search have no faults, so the answer is recorded as a choice, with 1 for yes.
    pub fn disk_is_full(&mut self) -> bool {
        self.happens(if self.env.disk_is_full { Chance::ALWAYS } else { Chance::NEVER })
    }

    /// Adds a line to the trace. `text` is called only if the run is recorded. The line is not part of the digest.
    pub fn log(&mut self, text: impl FnOnce() -> String) {
        if self.env.note_choices {
            self.env.room().push(Effect::Log(text().into()));
        }
    }

    /// Adds a line of an external program or its machine to the trace. Its family has a fact for such lines.
    pub fn log_as(&mut self, kind: LogKind, text: impl FnOnce() -> String)
    where
        Fact<N>: From<LogLine>,
    {
        if self.env.note_choices {
            self.fact(LogLine { kind, text: text() }.into());
        }
    }

    /// Returns whether the run keeps what [`Context::log_as`] gets.
    pub fn is_recorded(&self) -> bool {
        self.env.note_choices
    }

    fn happens(&mut self, chance: Chance) -> bool {
        let happens = self.env.choices.sometimes(chance);
        if self.env.note_choices {
            let number = self.env.choices.made();
            self.env.room().push(Effect::Chose { number, answer: u64::from(happens) });
        }
        happens
    }

    /// Preserves the durable image before the data that the node reads changes further.
    fn keep_shadow(&mut self) {
        if let Some(shadow) = &mut self.env.shadow {
            shadow.keep(self.env.stable, self.written);
        }
    }

    /// Returns the environment for a part, which writes and sends through a context of its own.
    pub(in crate::node) fn env(&mut self) -> &mut StepEnv<'a, N> {
        self.keep_shadow();
        &mut self.env
    }
}
