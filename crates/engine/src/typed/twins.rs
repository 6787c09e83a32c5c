//! Copies of all nodes, which handle everything a second time. `lint` uses them to find hidden state.
//!
//! A handler may use only its node, its arguments and its context. If it uses anything else, such as a global variable,
//! the system clock or the order in a hash map, then its second run usually differs.

use crate::cluster::panics::{Running, accuse};
use crate::cluster::state::Cluster;
use crate::typed::nodes::Typed;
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

impl<N: Node<Family: FamilySpec>> Typed<N> {
    /// Notes what the next handler depends on, if the run has copies.
    #[cold]
    pub fn note_input(&mut self, id: NodeId, input: Input<N>, cluster: &Cluster) {
        let stable = self.members[id.index()].stable.clone();
        let choices = cluster.slots[id.index()].choices.clone();
        if let Some(twins) = &mut self.twins {
            twins.next = Some(Next { input, stable, choices, now: cluster.reads(id) });
        }
    }

    /// Runs the last handler again, on the copy of the node. If it asks for something else, the node is to blame.
    #[cold]
    pub fn compare_with_twin(&mut self, id: NodeId, cluster: &mut Cluster) {
        let (nodes, note_choices) = (cluster.nodes(), cluster.is_recording());
        let Some(twins) = &mut self.twins else { return };
        let Some(Next { input, mut stable, mut choices, now }) = twins.next.take() else { return };
        let (mut effects, now_read) = (Vec::new(), Cell::new(false));
        let twin = twins.nodes[id.index()].take();
        cluster.running = Running::Node;
        let mut cx = Context::new(StepEnv {
            id,
            nodes,
            now,
            steps: cluster.steps,
            now_read: &now_read,
            config: &self.settings.configs[self.members[id.index()].config],
            stable: &mut stable,
            choices: &mut choices,
            effects: &mut effects,
            note_choices,
            disk_is_full: self.members[id.index()].disk.is_full,
            shadow: None,
        });
        // The twin needs the salt, but it must not share the processes of a machine.
        if self.settings.salt != 0 {
            cx = cx.within(&cluster.slots[id.index()].surroundings);
        }
        twins.nodes[id.index()] = input.handle(twin, &mut cx);

        for place in 0..self.effects.len().max(effects.len()) {
            let (first, second) = (text(self.effects.get(place)), text(effects.get(place)));
            if first != second {
                differs(id, &described(&input), &first, &second);
            }
        }
    }
}

fn differs(id: NodeId, input: &str, first: &str, second: &str) -> ! {
    accuse(format!(
        "{id} does not always react in the same way to {input}: it {first}, and a copy of it {second}. Handlers may \
         use only their node, their arguments and their context"
    ))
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

fn text<N: Node>(effect: Option<&Effect<N>>) -> String {
    let Some(effect) = effect else { return "does nothing more".to_owned() };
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
