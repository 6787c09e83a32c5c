//! A node that follows a script, and functions that play such scripts through the engine with its real checks.

use crate::engine::{parse, play};
use serde_json::{Value, json};
use splitbrain::node::{
    ClientId, Context, Fact, Family, Nanos, Node, NodeId, NotDurable, Op, Outcome, Record, Reply, RequestId, Requires,
    Stable,
};
use splitbrain::spec::family::FamilySpec;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::scripted::Script;
use std::fmt::Debug;
use std::hash::Hash;

/// An action of the node within a step.
pub enum Act<F: Family> {
    /// Writes a record that contains this fact. Later messages wait until it is durable.
    Write(F::Fact),
    /// Writes such a record without delaying messages.
    WriteLazily(F::Fact),
    /// Writes such a record, and writes it again each time it becomes durable.
    WriteForEver(F::Fact),
    /// Emits a fact without a record.
    Tell(F::Fact),
    /// Sends a message to the next node. It requires this number of records on disk and, optionally, an earlier fact.
    Send(usize, Option<F::Fact>),
    /// Answers a request.
    Answer(RequestId, Outcome<F::Reply>),
    /// Panics.
    Panic,
}

/// A step of the script.
pub enum Move<F: Family> {
    /// A node performs these actions in one step.
    Step(u32, Vec<Act<F>>),
    /// A line of a schedule, such as `crash n1`.
    Line(&'static str),
    /// The time advances to this value with the next move.
    At(Nanos),
    /// The configuration that the oracle receives before the run.
    Configured(Value),
}

/// The steps of a script, and the configuration for the oracle.
pub struct Steps<F: Family> {
    steps: Vec<Vec<Act<F>>>,
    configuration: Value,
}

/// A node that follows the steps in its configuration. It contains the fact to write again and again, if there is one.
pub struct Forger<F: Family>(Option<F::Fact>);

/// A disk that contains only facts.
#[derive(Clone)]
pub struct Facts<T>(Vec<T>);

impl<T> Default for Facts<T> {
    fn default() -> Self {
        Facts(Vec::new())
    }
}

impl<T: Clone + Debug + Hash> Stable for Facts<T> {
    type Record = T;
    fn apply(&mut self, fact: T) {
        self.0.push(fact);
    }
}

/// A message that requires a number of records on the disk of its sender.
#[derive(Clone, Debug, Hash)]
pub struct Message<T> {
    records: usize,
    presupposes: Option<T>,
}

/// Starts a step of the script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Step(usize),
}

impl<F: FamilySpec> Node for Forger<F> {
    type Family = F;
    type Config = Steps<F>;
    type Stable = Facts<F::Fact>;
    type Message = Message<F::Fact>;
    type Timer = Timer;
    type View = usize;

    fn start(cx: &mut Context<Self>) -> Self {
        for step in 0..cx.config().steps.len() {
            cx.set_timer(Timer::Step(step), Nanos::ZERO);
        }
        Forger(None)
    }
    fn on_message(&mut self, _: NodeId, _: Message<F::Fact>, _: &mut Context<Self>) {}
    fn on_timer(&mut self, Timer::Step(step): Timer, cx: &mut Context<Self>) {
        for act in &cx.config().steps[step] {
            match act {
                Act::Write(fact) => cx.write(fact.clone()),
                Act::WriteLazily(fact) => cx.write_lazy(fact.clone()),
                Act::WriteForEver(fact) => {
                    self.0 = Some(fact.clone());
                    cx.write_lazy(fact.clone());
                }
                Act::Tell(fact) => cx.fact(fact.clone()),
                Act::Send(records, fact) => {
                    let next = NodeId::new((cx.id().index() as u32 + 1) % cx.nodes());
                    cx.send(next, Message { records: *records, presupposes: fact.clone() });
                }
                Act::Answer(request, outcome) => cx.reply(*request, outcome.clone()),
                Act::Panic => panic!("{} was told to", cx.id()),
            }
        }
    }
    fn configuration(config: &Steps<F>) -> Option<Value> {
        Some(config.configuration.clone())
    }
    const NOTIFY_ON_SYNC: bool = true;
    fn on_synced(&mut self, _: &Facts<F::Fact>, cx: &mut Context<Self>) {
        if let Some(fact) = &self.0 {
            cx.write_lazy(fact.clone());
        }
    }
    fn on_request(&mut self, _: RequestId, _: Op<Self>, _: &mut Context<Self>) {}
    fn view(&self, stable: &Facts<F::Fact>) -> usize {
        stable.0.len()
    }
    fn facts_of(record: &Record<Self>, tell: &mut impl FnMut(Fact<Self>)) {
        tell(record.clone());
    }
    fn check_durable(
        message: &Message<F::Fact>,
        _: NodeId,
        _: NodeId,
        durable: &Facts<F::Fact>,
    ) -> Result<Requires<F::Fact>, NotDurable> {
        let honest = message.records <= durable.0.len();
        let presupposed = message.presupposes.clone().map_or(Requires::Nothing, Requires::FactOfAnyNode);
        if honest { Ok(presupposed) } else { Err("its records are not on disk") }
    }
}

/// Plays a script on a cluster of `nodes` nodes. With `immediate`, records are durable at once; otherwise they wait for
/// a `sync` line. Nodes may answer requests that no client has made.
pub fn stage<F: FamilySpec>(nodes: u32, immediate: bool, moves: Vec<Move<F>>, except: &[&str]) -> Summary {
    strict_stage(nodes, immediate, moves, &[except, &["unrequested"]].concat())
}

/// Plays a script like [`stage`], but nodes may answer only requests that a client has made.
pub fn strict_stage<F: FamilySpec>(nodes: u32, immediate: bool, moves: Vec<Move<F>>, except: &[&str]) -> Summary {
    // Only asynchronous replication reads this: a replica must have each write before the client gets its answer.
    let mut configuration = json!({ "wait": 1 });
    let mut steps = Vec::new();
    let mut lines = Vec::new();
    let mut at = None;
    for one in moves {
        let line = match one {
            Move::Line(line) => line.to_owned(),
            Move::At(time) => {
                at = Some(time);
                continue;
            }
            Move::Configured(value) => {
                configuration = value;
                continue;
            }
            Move::Step(node, acts) => {
                steps.push(acts);
                format!("fire n{node} step({})", steps.len() - 1)
            }
        };
        let mut line = parse::<F>(&line, nodes).expect("a line of a schedule");
        line.at = at.take().or(line.at);
        lines.push(line);
    }
    let except = except.iter().map(|name| (*name).to_owned()).collect();
    let script = Script { nodes, immediate, lines, except, watched: Vec::new(), record: false };
    play::<Forger<F>>(&script, Steps { steps, configuration }).summary
}

/// Returns the violated invariant and the evidence.
///
/// # Panics
/// If the schedule could not be played.
pub fn violated(summary: &Summary) -> Option<(&'static str, &str)> {
    match &summary.ending {
        Ending::Completed => None,
        Ending::Violated(violation) => Some((violation.invariant, &violation.evidence)),
        other @ (Ending::Stalled(_) | Ending::Undecided(_) | Ending::Unplayable(_)) => panic!("{other:?}"),
    }
}

/// Returns the node with this number, starting at 1, such as `n3`.
pub fn n(number: u32) -> NodeId {
    NodeId::new(number - 1)
}

/// Returns a request such as `c1#2`.
pub fn request(client: u32, sequence: u32) -> RequestId {
    RequestId { client: ClientId::new(client - 1), sequence }
}

/// Creates a step of a node.
pub fn step<F: Family>(node: u32, acts: impl IntoIterator<Item = Act<F>>) -> Move<F> {
    Move::Step(node, acts.into_iter().collect())
}

/// Creates a line of a schedule.
pub fn line<F: Family>(line: &'static str) -> Move<F> {
    Move::Line(line)
}

/// Answers a request with a result.
pub fn done<F: Family>(request: RequestId, reply: F::Reply) -> Act<F> {
    Act::Answer(request, Outcome::Done(reply))
}

/// Answers that the outcome is unknown. The checks ignore such an answer, so it is always valid.
pub fn unknown<F: FamilySpec>(request: RequestId) -> Act<F> {
    Act::Answer(request, Outcome::<Reply<Forger<F>>>::Unknown)
}
