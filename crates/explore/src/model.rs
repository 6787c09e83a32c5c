//! A protocol as the search sees it: values that it can only number, and functions from values to values.

use crate::intern::{AnyValue, Interner};
use crate::judge::{Broken, Tally};
use crate::options::Options;
use crate::plan::Messages;
use splitbrain_core::node::{Choices, NodeId, RequestId};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::outline::Outline;
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_engine::cluster::panics::Panic;
use splitbrain_engine::run::schedule::ScheduleStep;
use std::fmt::{Debug, Display};

/// A [`Search`](crate::Search) of any protocol.
pub(super) struct AnySearch<'a> {
    pub model: &'a dyn Model,
    pub family: &'static Outline,
    pub nodes: u32,
    pub messages: Messages,
    pub crashes: u32,
    /// The number of requests.
    pub requests: usize,
    /// The schedule from whose end the search begins. Its requests follow the others in [`Model::request`].
    pub start: Option<&'a [ScheduleStep<usize>]>,
    pub depth: u32,
    pub states: usize,
    pub memory: usize,
    pub except: &'a [String],
    pub watched: &'a [Pattern],
    pub options: &'a Options,
    /// The names of the history checks to run.
    pub history_checks: Vec<&'static str>,
}

/// Everything that needs the types of a protocol.
pub(super) trait Model {
    /// Returns the local state of a node that has never started.
    fn unstarted(&self, id: NodeId) -> AnyValue;
    /// Returns the request with this index as an item in flight.
    fn request(&self, place: usize) -> AnyValue;
    fn status(&self, local: &AnyValue) -> Status;
    /// Returns the active timer with this index.
    fn timer<'v>(&self, local: &'v AnyValue, place: u32) -> &'v dyn Debug;
    fn item<'v>(&self, item: &'v AnyValue) -> ItemView<'v>;

    /// Executes one event. With `cut`, the node crashes after this number of effects. The code of the node may panic.
    fn step(
        &self,
        items: &Interner,
        before: &AnyValue,
        event: Event,
        cut: Option<u32>,
        choices: &mut Choices,
    ) -> Successor;
    /// Returns the result of a step in which the node panicked.
    fn panicked(&self, before: &AnyValue, panic: Panic) -> Successor;

    /// Returns the memory of the invariants before anything has happened.
    fn first_judgement(&self) -> AnyValue;
    /// Checks the observations of a step, and returns the memory of the invariants after them.
    fn judge(&self, before: &AnyValue, observations: &AnyValue, tally: &mut Tally) -> Result<AnyValue, Broken>;
    /// Returns what the nodes that are up wait for, according to the oracle.
    fn waits_for(&self, judgement: &AnyValue, up: &[bool]) -> Option<Evidence>;
}

/// The part of a local state that determines which events are possible.
pub(super) struct Status {
    pub id: NodeId,
    pub is_up: bool,
    /// The number of active timers.
    pub timers: u32,
}

/// The content of an item in flight.
pub(super) enum ItemView<'v> {
    Message { from: NodeId, to: NodeId, message: &'v dyn Debug },
    Request { to: NodeId, request: RequestId, op: &'v dyn Display },
}

/// An event at a node.
#[derive(Clone, Copy)]
pub(super) enum Event {
    /// The first start, before any schedule.
    Boot,
    Restart,
    Crash,
    /// The timer with this index among the active ones of this local state expires.
    Fire {
        local: u32,
        timer: u32,
    },
    /// The item with this number arrives.
    Receive(u32),
    /// The message with this number is lost on its way to the node.
    Lose(u32),
}

/// The result of a step.
pub(super) struct Successor {
    pub local: AnyValue,
    /// The sent items, in the order of sending.
    pub sent: Vec<AnyValue>,
    /// `None` if the invariants have nothing to check.
    pub observations: Option<AnyValue>,
    /// Whether the new local state satisfies the state constraint.
    pub within: bool,
    /// The numbers of effects after which a crash would make a difference.
    pub cuts: Vec<u32>,
    /// Whether the node has written a record without waiting for it.
    pub is_lazy: bool,
}
