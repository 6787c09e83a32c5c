//! One object of a history, with its operations.

use crate::linearizable::cell::{self, Cell};
use crate::linearizable::lock::{self, Lock};
use crate::linearizable::model::{Object, Span, Traits};
use crate::linearizable::queue::{self, Queue};
use crate::linearizable::search::{self, Preference, Search};

/// An operation with its outcome, if it is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// An operation on a key of a store, or on a register.
    Cell(cell::Action),
    /// An operation on a queue.
    Queue(queue::Action),
    /// An operation on a lock.
    Lock(lock::Action),
}

/// An operation with its times and its index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Placed {
    /// The operation and its outcome.
    pub action: Action,
    /// Its call and return.
    pub span: Span,
    /// Its index in the history, which the evidence refers to.
    pub operation: u32,
}

/// One object with all its operations, in the order of their calls.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Part {
    /// The name of the object in the history; `None` if there is only one object.
    pub key: Option<String>,
    /// The operations on the object. Operations without effect are left out, and so are operations of unknown outcome
    /// that cannot change anything.
    pub operations: Vec<Placed>,
    /// The rank of each operation, if it is known in about which order they took effect. Otherwise empty.
    pub ranks: Vec<u32>,
}

impl Action {
    /// Returns the same operation with an unknown outcome; `None` if it never changes anything.
    fn of_unknown_outcome(&self) -> Option<Action> {
        match self {
            Action::Cell(cell::Action::Read(_)) => None,
            Action::Cell(cell::Action::Cas(expected, new, _)) => {
                Some(Action::Cell(cell::Action::Cas(expected.clone(), new.clone(), None)))
            }
            Action::Cell(cell::Action::Propose(own, _)) => Some(Action::Cell(cell::Action::Propose(own.clone(), None))),
            Action::Cell(cell::Action::Put(_) | cell::Action::Append(_)) => Some(self.clone()),
            Action::Queue(queue::Action::Enqueue(_)) => Some(self.clone()),
            Action::Queue(queue::Action::Dequeued(_) | queue::Action::FoundEmpty | queue::Action::Dequeue) => {
                Some(Action::Queue(queue::Action::Dequeue))
            }
            Action::Lock(lock::Action::Acquire(process, _) | lock::Action::FoundHeld(process)) => {
                Some(Action::Lock(lock::Action::Acquire(*process, None)))
            }
            Action::Lock(lock::Action::Release(..) | lock::Action::Expire(_)) => Some(self.clone()),
        }
    }
}

impl Part {
    /// Returns the part as it looks with less knowledge. For each operation, `known` says whether its call and its
    /// return are known.
    pub fn loosened(&self, known: impl Fn(usize, &Placed) -> (bool, bool)) -> Part {
        let loosened = self.operations.iter().enumerate().filter_map(|(place, placed)| {
            let (called, returned) = known(place, placed);
            if !called {
                return None;
            }
            if returned || placed.span.ret.is_none() {
                return Some(placed.clone());
            }
            let action = placed.action.of_unknown_outcome()?;
            Some(Placed { action, span: Span { ret: None, ..placed.span }, ..*placed })
        });
        Part { key: self.key.clone(), operations: loosened.collect(), ranks: Vec::new() }
    }

    /// Returns the part without idle operations, which no valid order needs.
    pub fn without_idle(mut self) -> Part {
        let idle = search::idle(self.object().traits(), &self.spans());
        let mut idle = idle.into_iter();
        self.operations.retain(|_| idle.next() == Some(false));
        self.ranks.clear();
        self
    }

    /// Creates a search for a valid order of the operations.
    pub fn search(&self, preference: Preference<'_>) -> Search<Thing> {
        Search::new(self.object(), &self.spans(), preference)
    }

    /// Returns the properties of each operation.
    pub fn traits(&self) -> Vec<Traits> {
        self.object().traits().to_vec()
    }

    fn spans(&self) -> Vec<Span> {
        self.operations.iter().map(|placed| placed.span).collect()
    }

    fn object(&self) -> Thing {
        let actions = || self.operations.iter().map(|placed| &placed.action);
        match self.operations.first().map(|placed| &placed.action) {
            Some(Action::Cell(_)) | None => {
                Thing::Cell(Cell::new(self.operations.iter().filter_map(|placed| match &placed.action {
                    Action::Cell(action) => Some((action, placed.span)),
                    Action::Queue(_) | Action::Lock(_) => None,
                })))
            }
            Some(Action::Queue(_)) => {
                let own = |action: &Action| match action {
                    Action::Queue(action) => Some(*action),
                    Action::Cell(_) | Action::Lock(_) => None,
                };
                Thing::Queue(Queue::new(actions().filter_map(own).collect()))
            }
            Some(Action::Lock(_)) => {
                let own = |action: &Action| match action {
                    Action::Lock(action) => Some(*action),
                    Action::Cell(_) | Action::Queue(_) => None,
                };
                Thing::Lock(Lock::new(actions().filter_map(own).collect()))
            }
        }
    }
}

/// Any of the objects. All operations of a part are on the same type of object.
#[derive(Clone, Debug)]
pub enum Thing {
    /// A key of a store, or a register.
    Cell(Cell),
    /// A queue.
    Queue(Queue),
    /// A lock.
    Lock(Lock),
}

impl Object for Thing {
    fn traits(&self) -> &[Traits] {
        match self {
            Thing::Cell(cell) => cell.traits(),
            Thing::Queue(queue) => queue.traits(),
            Thing::Lock(lock) => lock.traits(),
        }
    }

    #[inline]
    fn step(&mut self, state: u32, operation: u32) -> Option<u32> {
        match self {
            Thing::Cell(cell) => cell.step(state, operation),
            Thing::Queue(queue) => queue.step(state, operation),
            Thing::Lock(lock) => lock.step(state, operation),
        }
    }

    fn size(&self) -> usize {
        match self {
            Thing::Cell(cell) => cell.size(),
            Thing::Queue(queue) => queue.size(),
            Thing::Lock(lock) => lock.size(),
        }
    }
}
