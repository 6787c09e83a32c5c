//! The requests at one balancer. Each input creates duties, and the balancer must meet exactly these, in order.

use super::checks::Check;
use super::facts::{Op, SPARE_RETRIES};
use super::rules::Rules;
use super::timers::{Timeline, Timer};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use std::collections::VecDeque;
use std::fmt;

/// A request, and the number of an attempt at it.
pub(super) type AttemptId = (RequestId, u32);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Duty {
    Send { request: RequestId, part: usize, kind: &'static str },
    End { backend: NodeId, ok: bool },
    Answer { request: RequestId, how: &'static str },
}

const DONE: &str = "a result";
const REFUSED: &str = "a refusal";
const UNKNOWN: &str = "an unknown outcome";

impl fmt::Display for Duty {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Duty::Send { request, part, kind } => {
                write!(f, "make the {kind} attempt at part {} of {request}", part + 1)
            }
            Duty::End { backend, ok: true } => write!(f, "count a success of {backend}"),
            Duty::End { backend, ok: false } => write!(f, "count a failure of {backend}"),
            Duty::Answer { request, how } => write!(f, "answer {request} with {how}"),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Part {
    open: u32,
    retries: u32,
    is_served: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Request {
    op: Op,
    attempts: u32,
    parts: Vec<Part>,
    unserved: usize,
    hedge: Option<Timer>,
}

/// An attempt that has not ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Attempt {
    pub backend: NodeId,
    pub timeout: Timer,
    part: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Requests {
    node: NodeId,
    open: Lookup<RequestId, Request>,
    attempts: Lookup<AttemptId, Attempt>,
    duties: VecDeque<Duty>,
    /// How far the retries and hedges exceed their share, in hundredths.
    excess: u64,
}

impl Requests {
    pub fn new(node: NodeId) -> Self {
        Requests { node, open: Lookup::new(), attempts: Lookup::new(), duties: VecDeque::new(), excess: 0 }
    }

    pub fn op(&self, request: RequestId) -> Option<Op> {
        self.open.get(&request).map(|open| open.op)
    }

    /// Iterates over the timers that must be running.
    pub fn timers(&self) -> impl Iterator<Item = Timer> {
        let timeouts = self.attempts.sorted().into_iter().map(|(_, attempt)| attempt.timeout);
        timeouts.chain(self.open.sorted().into_iter().filter_map(|(_, open)| open.hedge))
    }

    /// Handles the arrival of a request.
    pub fn received(&mut self, request: RequestId, op: Op, rules: &Rules, results: &CheckResults) {
        let parts = rules.fan_out as usize;
        let hedge = rules.hedge.filter(|_| op.is_idempotent).map(|delay| Timer::start("hedge", delay, results));
        let open = Request { op, attempts: 0, parts: vec![Part::default(); parts], unserved: parts, hedge };
        self.open.insert(request, open);
        self.duties.extend((0..parts).map(|part| Duty::Send { request, part, kind: "first" }));
    }

    /// Handles the timer of a hedge.
    pub fn waited(&mut self, request: RequestId, rules: &Rules, timeline: &mut Timeline, results: &mut CheckResults) {
        let Some(open) = self.open.get_mut(&request) else { return };
        let Some(timer) = open.hedge.take() else { return };
        timeline.expire(timer, results);

        for (part, state) in open.parts.iter().enumerate() {
            if state.is_served {
                continue;
            }
            let Some(excess) = with_repetition(self.excess, rules) else { break };
            self.excess = excess;
            self.duties.push_back(Duty::Send { request, part, kind: "hedge" });
        }
    }

    /// Handles the answer to an attempt, or its timeout. Returns the attempt, unless it has ended before.
    pub fn end(&mut self, id: AttemptId, ok: bool, rules: &Rules) -> Option<Attempt> {
        let attempt = self.attempts.remove(&id)?;
        self.duties.push_back(Duty::End { backend: attempt.backend, ok });

        let next = self.sequel(id.0, attempt.part, ok, rules);
        self.duties.extend(next);
        Some(attempt)
    }

    /// Returns what must follow the end of an attempt.
    fn sequel(&mut self, request: RequestId, place: usize, ok: bool, rules: &Rules) -> Option<Duty> {
        let open = self.open.get_mut(&request)?;
        let part = &mut open.parts[place];
        part.open -= 1;
        if part.is_served {
            return None;
        }

        if ok {
            part.is_served = true;
            open.unserved -= 1;
            return (open.unserved == 0).then_some(Duty::Answer { request, how: DONE });
        }

        // A hedge is still on its way.
        if part.open > 0 {
            return None;
        }

        let may_retry = open.op.is_idempotent && part.retries < rules.retries;
        let Some(excess) = with_repetition(self.excess, rules).filter(|_| may_retry) else {
            return Some(Duty::Answer { request, how: UNKNOWN });
        };
        self.excess = excess;
        part.retries += 1;
        Some(Duty::Send { request, part: place, kind: "retry" })
    }

    /// Checks that an attempt is due, and returns its name if so.
    pub fn picked(
        &mut self,
        (request, kind): (RequestId, &'static str),
        backend: NodeId,
        timeout: Nanos,
        rules: &Rules,
        results: &mut CheckResults,
    ) -> Option<AttemptId> {
        let (part, due) = self.take_send(request, results)?;
        results.require(Check::Budget as usize, kind == due, || {
            evidence!("wrong-attempt", "{} made a {kind} attempt at {request}, expected a {due} attempt", self.node)
        });
        if due == "first" {
            self.excess = self.excess.saturating_sub(rules.retry_budget.unwrap_or(0));
        }

        let open = self.open.get_mut(&request)?;
        open.attempts += 1;
        open.parts[part].open += 1;
        let id = (request, open.attempts);
        self.attempts.insert(id, Attempt { backend, timeout: Timer::start("timeout", timeout, results), part });
        Some(id)
    }

    /// Handles an attempt that finds no backend. Only a request without any attempt may be refused.
    pub fn unrouted(&mut self, request: RequestId, results: &mut CheckResults) {
        match self.take_send(request, results) {
            Some((0, "first")) => self.duties = VecDeque::from([Duty::Answer { request, how: REFUSED }]),
            Some((_, "hedge")) | None => {}
            Some(_) => self.duties = VecDeque::from([Duty::Answer { request, how: UNKNOWN }]),
        }
    }

    /// Checks that the next duty is an attempt at this request. Returns its part and its kind.
    fn take_send(&mut self, request: RequestId, results: &mut CheckResults) -> Option<(usize, &'static str)> {
        let due = match self.duties.pop_front() {
            Some(Duty::Send { request: due, part, kind }) if due == request => Some((part, kind)),
            Some(_) | None => None,
        };
        results.require(Check::Budget as usize, due.is_some(), || {
            evidence!(
                "not-due",
                "{} made an attempt at {request} that was not due, or that its limits do not allow",
                self.node
            )
        });
        due
    }

    /// Checks the claim that an attempt has ended.
    pub fn ended(&mut self, backend: NodeId, ok: bool, results: &mut CheckResults) {
        let done = Duty::End { backend, ok };
        let due = self.duties.pop_front();
        results.require(Check::Conservation as usize, due == Some(done), || {
            evidence!("no-cause", "{} has no answer or timeout that lets it {done}", self.node)
        });
    }

    /// Checks that an answer is due.
    pub fn answered(
        &mut self,
        request: RequestId,
        outcome: &Outcome<u64>,
        timeline: &mut Timeline,
        results: &mut CheckResults,
    ) {
        let (how, check) = match outcome {
            Outcome::Done(_) => (DONE, Check::Served),
            Outcome::Refused(_) | Outcome::Redirect(_) => (REFUSED, Check::AttemptsMade),
            Outcome::Unknown => (UNKNOWN, Check::AttemptsMade),
        };
        let due = self.duties.pop_front();
        results.require(check as usize, due == Some(Duty::Answer { request, how }), || {
            let duty = due.map_or("wait".to_owned(), |duty| duty.to_string());
            evidence!("wrong-reply", "{} answered {request} with {how}, but had to {duty}", self.node)
        });

        if let Some(timer) = self.open.remove(&request).and_then(|open| open.hedge) {
            timeline.review(timer);
        }
    }

    /// Checks that the previous step has left no duty.
    pub fn close_step(&mut self, results: &mut CheckResults) {
        let left = self.duties.front().map(|duty| evidence!("duty-undone", "{} had to {duty}, but did not", self.node));
        results.check(Check::AttemptsMade as usize, left.map_or(Ok(()), Err));
        self.duties.clear();
    }
}

/// Returns the excess after one more retry or hedge, or `None` if the budget does not allow it.
fn with_repetition(excess: u64, rules: &Rules) -> Option<u64> {
    if rules.retry_budget.is_none() {
        return Some(excess);
    }
    Some(excess + 100).filter(|excess| *excess <= SPARE_RETRIES * 100)
}
