//! The history of the clients as a part of a state.
//!
//! An operation begins when its request first arrives, and ends with the first successful reply. A real client's
//! operation lasts at least that long, and longer operations only allow more orders. Schedules follow the same rule.

use crate::judge::{Broken, Tally};
use splitbrain_core::node::{Nanos, RequestId};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::{Event, Stage};

/// The beginnings of operations, and their ends with the replies.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Calls<O, R>(Vec<(RequestId, O, Option<R>)>);

impl<O: Clone, R: Clone> Calls<O, R> {
    pub fn new() -> Self {
        Calls(Vec::new())
    }

    pub fn begin(&mut self, request: RequestId, op: &O) {
        if self.0.iter().all(|(other, ..)| *other != request) {
            self.add(request, op.clone(), None);
        }
    }

    /// Ends an operation and checks the history. Does nothing if the operation is not open.
    pub fn end<F>(&mut self, request: RequestId, reply: &R, tally: &mut Tally) -> Result<(), Broken>
    where
        F: FamilySpec<Op = O, Reply = R>,
    {
        let Some((_, op, None)) = self.0.iter().rfind(|(other, ..)| *other == request) else { return Ok(()) };
        self.add(request, op.clone(), Some(reply.clone()));

        let history = self.history(F::reads_only);
        for check in F::HISTORY_CHECKS {
            tally.check_history(check.invariant.name, &|| (check.check)(&history))?;
        }
        Ok(())
    }

    /// Consecutive beginnings mean the same in any order, and so do consecutive ends. They are kept sorted.
    fn add(&mut self, request: RequestId, op: O, reply: Option<R>) {
        let mut place = self.0.len();
        while place > 0 && self.0[place - 1].2.is_some() == reply.is_some() && self.0[place - 1].0 > request {
            place -= 1;
        }
        self.0.insert(place, (request, op, reply));
    }

    /// Returns the events so far. Open operations may or may not take effect, and open reads say nothing.
    fn history(&self, reads_only: fn(&O) -> bool) -> Vec<Event<O, R>> {
        let (mut history, mut open) = (Vec::new(), Vec::new());
        for (request, op, reply) in &self.0 {
            let is_open = !self.0.iter().any(|(other, _, reply)| other == request && reply.is_some());
            if is_open && reads_only(op) {
                continue;
            }

            // The operations of a client may overlap here, so each one is a process of its own.
            let process = self.0.iter().position(|(other, ..)| other == request).unwrap_or_default() as u32;
            let event =
                |stage| Event { time: Nanos::ZERO, process, request: *request, op: op.clone(), stage, rank: None };
            history.push(event(reply.clone().map_or(Stage::Invoke, Stage::Ok)));
            if is_open {
                open.push(event(Stage::Info));
            }
        }
        history.append(&mut open);
        history
    }
}
