//! Copies of all nodes, which handle everything a second time. `lint` uses them to find hidden state.
//!
//! A handler may use only its node, its arguments and its context. If it uses anything else, such as a global variable,
//! the system clock or the order in a hash map, then its second run usually differs.

use crate::cluster::nodes::Cluster;
use crate::cluster::panics::{Running, accuse};
use splitbrain_core::node::input::Input;
use splitbrain_core::node::{Choices, Context, Effect, Nanos, Node, NodeId, StepEnv};
use splitbrain_core::spec::family::FamilySpec;
use std::cell::Cell;

/// The copies of the nodes of a run.
pub(crate) struct Twins<N: Node> {
    nodes: Vec<Option<N>>,
    /// The handler that runs next.
    next: Option<Next<N>>,
}

/// Everything that a handler depends on.
struct Next<N: Node> {
    input: Input<N>,
    stable: N::Stable,
    choices: Choices,
    now: Nanos,
}

impl<N: Node> Twins<N> {
    pub fn new(nodes: u32) -> Box<Self> {
        Box::new(Twins { nodes: NodeId::all(nodes).map(|_| None).collect(), next: None })
    }
}

impl<N: Node<Family: FamilySpec>> Cluster<N> {
    /// Notes what the next handler depends on, if the run has copies.
    #[cold]
    pub fn note_input(&mut self, id: NodeId, now: Nanos, input: Input<N>) {
        let slot = &self.slots[id.index()];
        let (stable, choices) = (slot.stable.clone(), slot.choices.clone());
        if let Some(twins) = &mut self.twins {
            twins.next = Some(Next { input, stable, choices, now });
        }
    }

    /// Runs the last handler again, on the copy of the node. If it asks for something else, the node is to blame.
    #[cold]
    pub fn compare_with_twin(&mut self, id: NodeId) {
        let (nodes, note_choices) = (self.nodes(), self.recording.is_some());
        let Some(twins) = &mut self.twins else { return };
        let Some(Next { input, mut stable, mut choices, now }) = twins.next.take() else { return };
        let (mut effects, now_read) = (Vec::new(), Cell::new(false));
        let twin = twins.nodes[id.index()].take();
        self.running = Running::Node;
        let mut cx = Context::new(StepEnv {
            id,
            nodes,
            now,
            now_read: &now_read,
            config: &self.config,
            stable: &mut stable,
            choices: &mut choices,
            effects: &mut effects,
            note_choices,
            disk_is_full: self.slots[id.index()].disk.is_full,
            shadow: None,
        });
        twins.nodes[id.index()] = input.handle(twin, &mut cx);
        let texts = |effects: &[Effect<N>]| -> Vec<String> { effects.iter().map(text).collect() };
        let (first, second) = (texts(&self.effects), texts(&effects));
        let place = (0..first.len().max(second.len())).find(|place| first.get(*place) != second.get(*place));
        if let Some(place) = place {
            let [first, second] =
                [&first, &second].map(|texts| texts.get(place).map_or("does nothing more", |text| text));
            accuse(format!(
                "{id} does not always react in the same way to {}: it {first}, and a copy of it {second}. Handlers may \
                 use only their node, their arguments and their context",
                described(&input)
            ));
        }
    }
}

fn described<N: Node>(input: &Input<N>) -> String {
    match input {
        Input::Start => "its start".to_owned(),
        Input::Recover(record) => format!("the damaged record {record}"),
        Input::Message(from, message) => format!("{message:?} from {from}"),
        Input::Timer(timer) => format!("the timer {timer:?}"),
        Input::Request(request, op) => format!("{request} {op:?}"),
        Input::Synced(_) => "a completed sync".to_owned(),
    }
}

fn text<N: Node>(effect: &Effect<N>) -> String {
    match effect {
        Effect::Write { record, barrier: true } => format!("writes {record:?}"),
        Effect::Write { record, barrier: false } => format!("lazily writes {record:?}"),
        Effect::Send { to, message } => format!("sends {message:?} to {to}"),
        Effect::Reply { request, outcome } => format!("answers {request} with {outcome:?}"),
        Effect::Fact(fact) => format!("emits {fact:?}"),
        Effect::SetTimer { timer, after } => format!("sets the timer {timer:?} to {} to {}", after.min, after.max),
        Effect::CancelTimer { timer } => format!("cancels the timer {timer:?}"),
        Effect::Log(text) => format!("logs {text}"),
        Effect::Chose { answer, .. } => format!("chooses {answer}"),
    }
}
