//! A first-in, first-out queue.
//!
//! The content of a queue is the end of the sequence of all elements added so far. These sequences form a tree. A queue
//! is a node of the tree with a length, so that operations at both ends stay fast however long the queue is. Different
//! sequences may lead to the same content, which must be one state. A fingerprint of 122 bits identifies it: two
//! polynomials over the field of 2^61 - 1 (Karp & Rabin 1987), whose coefficients are hashes of the elements.

use crate::linearizable::model::{Object, Traits};
use hashbrown::HashTable;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::mix;

/// An operation on a queue, with its outcome if it is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Action {
    /// Adds this element at the end.
    Enqueue(u64),
    /// Took this element from the front.
    Dequeued(u64),
    /// Found the queue empty.
    FoundEmpty,
    /// Took the first element or found the queue empty; the outcome is unknown.
    Dequeue,
}

/// The prime modulus of the fingerprints. The two polynomials are evaluated at the points in `AT`.
const PRIME: u64 = (1 << 61) - 1;
const AT: [u64; 2] = [0x0F1B_BCDC_BFA5_3E0B, 0x1B87_3593_CC9E_2D51];

type Print = [u64; 2];

fn times(one: u64, other: u64) -> u64 {
    (u128::from(one) * u128::from(other) % u128::from(PRIME)) as u64
}

/// Returns a coefficient of an element for each polynomial. It is never 0, so that every element changes the
/// fingerprint.
fn words(element: u64) -> Print {
    let low = mix(element.wrapping_mul(2) + 1);
    [low, mix(low ^ 0x9E37_79B9_7F4A_7C15)].map(|word| word % (PRIME - 1) + 1)
}

/// The last element of a sequence, with links to the node before it and to a node further back. With these links, any
/// earlier node can be reached in few steps (Myers 1983).
#[derive(Clone, Copy, Debug)]
struct Node {
    element: u64,
    before: u32,
    jump: u32,
    depth: u32,
}

/// The content of the queue: the last `length` elements of the sequence that ends at `node`.
#[derive(Clone, Copy, Debug)]
struct State {
    node: u32,
    length: u32,
    print: Print,
}

/// A queue with the operations of one history.
#[derive(Clone, Debug)]
pub struct Queue {
    nodes: Vec<Node>,
    states: Vec<State>,
    /// The number of each state, found by its fingerprint and length. The table is never iterated.
    known: HashTable<u32>,
    /// The powers of the points in `AT`, computed on demand.
    powers: Vec<Print>,
    actions: Vec<Action>,
    traits: Vec<Traits>,
}

impl Queue {
    /// Creates a queue with these operations. It is empty at first.
    pub fn new(actions: Vec<Action>) -> Self {
        let mut classes: Lookup<Action, u32> = Lookup::new();
        let mut traits = Vec::with_capacity(actions.len());
        for action in &actions {
            let fresh = classes.len() as u32;
            let class = *classes.entry(*action).or_insert(fresh);
            traits.push(Traits { class, pure: *action == Action::FoundEmpty, ..Traits::default() });
        }
        let mut queue = Queue {
            nodes: vec![Node { element: 0, before: 0, jump: 0, depth: 0 }],
            states: Vec::new(),
            known: HashTable::new(),
            powers: vec![[1, 1]],
            actions,
            traits,
        };
        queue.state(State { node: 0, length: 0, print: [0, 0] });
        queue
    }

    fn add(&mut self, state: State, element: u64) -> u32 {
        let words = words(element);
        let print = [0, 1].map(|lane| (times(state.print[lane], AT[lane]) + words[lane]) % PRIME);
        let length = state.length + 1;
        if let Some(known) = self.find(print, length) {
            return known;
        }
        let before = self.nodes[state.node as usize];
        let far = self.nodes[before.jump as usize];
        // Two consecutive jumps of equal length are combined into one.
        let alike = before.depth - far.depth == far.depth - self.nodes[far.jump as usize].depth;
        let jump = if alike { far.jump } else { state.node };
        self.nodes.push(Node { element, before: state.node, jump, depth: before.depth + 1 });
        self.state(State { node: self.nodes.len() as u32 - 1, length, print })
    }

    /// Returns the state without the first element.
    fn take(&mut self, state: State, first: u64) -> u32 {
        let length = state.length - 1;
        while self.powers.len() <= length as usize {
            let last = self.powers[self.powers.len() - 1];
            self.powers.push([0, 1].map(|lane| times(last[lane], AT[lane])));
        }
        let (words, power) = (words(first), self.powers[length as usize]);
        let print = [0, 1].map(|lane| (state.print[lane] + PRIME - times(words[lane], power[lane])) % PRIME);
        self.find(print, length).unwrap_or_else(|| self.state(State { node: state.node, length, print }))
    }

    fn find(&self, print: Print, length: u32) -> Option<u32> {
        let is_it = |state: &State| (state.print, state.length) == (print, length);
        self.known.find(print[0], |number| is_it(&self.states[*number as usize])).copied()
    }

    fn state(&mut self, state: State) -> u32 {
        let number = self.states.len() as u32;
        self.states.push(state);
        self.known.insert_unique(state.print[0], number, |number| self.states[*number as usize].print[0]);
        number
    }

    fn first(&self, state: State) -> Option<u64> {
        let mut node = self.nodes[state.node as usize];
        // The depth of the node with the first element; `None` if the queue is empty.
        let depth = (state.length > 0).then(|| node.depth - state.length + 1)?;
        while node.depth > depth {
            let far = self.nodes[node.jump as usize];
            node = if far.depth >= depth { far } else { self.nodes[node.before as usize] };
        }
        Some(node.element)
    }
}

impl Object for Queue {
    fn traits(&self) -> &[Traits] {
        &self.traits
    }

    fn step(&mut self, state: u32, operation: u32) -> Option<u32> {
        let content = self.states[state as usize];
        match (self.actions[operation as usize], self.first(content)) {
            (Action::Enqueue(element), _) => Some(self.add(content, element)),
            (Action::FoundEmpty, None) => Some(state),
            (Action::Dequeued(element), Some(first)) if element == first => Some(self.take(content, first)),
            (Action::Dequeue, Some(first)) => Some(self.take(content, first)),
            (Action::Dequeued(_) | Action::Dequeue, _) | (Action::FoundEmpty, Some(_)) => None,
        }
    }

    fn size(&self) -> usize {
        self.states.len() + self.nodes.len()
    }
}
