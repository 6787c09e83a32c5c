//! The requests that have reached the nodes, and their answers, for the properties that look at the past.

use crate::requests::{Answer, Request};
use splitbrain_core::node::{NodeId, Outcome, RequestId};
use std::rc::Rc;

/// A request. Its arrival and its answer have numbers, which tell their order among all such events.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Call<A> {
    /// The name that its client has given to it.
    pub id: RequestId,
    /// What it asks for.
    pub request: Request,
    /// The number of its first arrival.
    pub asked: u32,
    /// Its first answer, if it has one.
    pub status: Status,
    /// The result of that answer, as the node has noted it.
    pub result: Option<Rc<A>>,
}

/// Whether a request has an answer, from which node, and with which number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Status {
    /// It has none.
    Open,
    /// It is served.
    Replied(NodeId, u32),
    /// It has no effect.
    Refused(NodeId, u32),
}

/// The calls in the order of their arrivals.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct History<A> {
    pub calls: Vec<Rc<Call<A>>>,
    events: u32,
}

impl<A> Default for History<A> {
    fn default() -> Self {
        History { calls: Vec::new(), events: 0 }
    }
}

impl<A: Clone> History<A> {
    /// Returns whether the request is new.
    pub fn ask(&mut self, id: RequestId, request: Request) -> bool {
        if self.calls.iter().rev().any(|call| call.id == id) {
            return false;
        }
        self.events += 1;
        self.calls.push(Rc::new(Call { id, request, asked: self.events, status: Status::Open, result: None }));
        true
    }

    /// Keeps the result of an answer that is about to leave its node. A crash may still prevent that.
    pub fn prepare(&mut self, id: RequestId, result: &Rc<A>) {
        if let Some(call) = self.open(id) {
            call.result = Some(result.clone());
        }
    }

    /// Returns whether the answer ends its request.
    pub fn answer(&mut self, node: NodeId, id: RequestId, outcome: &Outcome<Answer>) -> bool {
        let status = match outcome {
            Outcome::Done(_) => Status::Replied(node, self.events + 1),
            Outcome::Refused(_) => Status::Refused(node, self.events + 1),
            Outcome::Unknown | Outcome::Redirect(_) => return false,
        };
        let Some(call) = self.open(id) else { return false };
        call.status = status;
        self.events += 1;
        true
    }

    fn open(&mut self, id: RequestId) -> Option<&mut Call<A>> {
        let call = self.calls.iter_mut().rev().find(|call| call.id == id)?;
        (call.status == Status::Open).then(|| Rc::make_mut(call))
    }
}
