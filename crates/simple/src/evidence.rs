//! The evidence against a property: the values that it has read, each with the step that has last changed it.

use crate::Nodes;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::evidence::{Evidence, Since, phrase};
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Arc;

/// The number of changes that are kept for each memory and each disk. A value that is older gets no step.
const CHANGES_MAX: usize = 1000;

/// The place of a value.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// The state of a node.
    Memory(NodeId),
    /// What it has saved.
    Disk(NodeId),
    /// The requests and their answers.
    History,
}

/// A value that a property has read.
pub struct Reading<A> {
    /// Its place.
    pub origin: Origin,
    /// Its name and the value, such as `term = 2`.
    pub text: String,
    /// Returns whether an earlier state of that place had the same value.
    pub is_in: Box<dyn Fn(&A) -> bool>,
}

/// Evaluates the property with an index, and returns what it reads.
pub(crate) type Reader<A> = Arc<dyn Fn(usize, &Nodes<A>) -> Vec<Reading<A>> + Send + Sync>;

/// The latest states of each memory and each disk, the oldest first.
#[derive(Clone)]
pub(crate) struct Changes<A> {
    memories: Vec<VecDeque<Change<A>>>,
    disks: Vec<VecDeque<Change<A>>>,
}

#[derive(Clone)]
struct Change<A> {
    /// `None` for the first start.
    step: Option<u64>,
    state: Rc<A>,
}

impl<A> Changes<A> {
    pub fn new() -> Self {
        Changes { memories: Vec::new(), disks: Vec::new() }
    }

    pub fn note(&mut self, origin: Origin, step: Option<u64>, state: &Rc<A>) {
        let (all, node) = match origin {
            Origin::Memory(node) => (&mut self.memories, node),
            Origin::Disk(node) => (&mut self.disks, node),
            Origin::History => return,
        };
        all.resize_with(all.len().max(node.index() + 1), VecDeque::new);

        let changes = &mut all[node.index()];
        if changes.len() == CHANGES_MAX {
            changes.pop_front();
        }
        changes.push_back(Change { step, state: state.clone() });
    }

    /// Returns the step since which a value has stayed the same.
    fn since(&self, Reading { origin, is_in, .. }: &Reading<A>) -> Option<u64> {
        let changes = match origin {
            Origin::Memory(node) => self.memories.get(node.index())?,
            Origin::Disk(node) => self.disks.get(node.index())?,
            Origin::History => return None,
        };
        let same = changes.iter().rev().take_while(|change| is_in(&change.state)).count();
        changes.get(changes.len() - same).filter(|_| same < CHANGES_MAX)?.step
    }

    /// Lists the values by their nodes, with semicolons between these.
    pub fn describe(&self, readings: &[Reading<A>], nodes: &Nodes<A>) -> Evidence {
        let values = |origin: Origin| {
            readings.iter().filter(move |reading| reading.origin == origin).map(|reading| match self.since(reading) {
                Some(step) => phrase!("{}{}", reading.text, Since(step)),
                None => phrase!("{}", reading.text),
            })
        };

        let mut parts = Vec::new();
        for node in nodes.ids() {
            let down = nodes.get(node).is_none().then(|| phrase!("down"));
            let all = down.into_iter().chain(values(Origin::Memory(node))).chain(values(Origin::Disk(node)));
            let all = Vec::from_iter(all);
            if !all.is_empty() {
                parts.push(phrase!("{node}: {}", Evidence::join(&all, ", ")));
            }
        }
        parts.extend(values(Origin::History));
        if parts.is_empty() { phrase!("all nodes up, whatever their states") } else { Evidence::join(&parts, "; ") }
    }
}
