//! The balancer: attempts, timeouts, retries and hedges.

use super::Bug;
use super::health::Pool;
use super::node::{Attempt, Cx, Message, Timer};
use super::policies::Picker;
use crate::families::load_balancing::{BalancerFact, Op, SPARE_RETRIES};
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, Span};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
struct Part {
    open: u32,
    retries: u32,
    is_done: bool,
}

#[derive(Clone, Debug)]
struct Request {
    op: Op,
    attempts: u32,
    parts: Vec<Part>,
}

#[derive(Clone, Debug)]
pub struct Balancer {
    pub pool: Pool,
    pub picker: Picker,
    requests: BTreeMap<RequestId, Request>,
    /// The open attempts, each with its backend and its part.
    pub attempts: BTreeMap<Attempt, (NodeId, usize)>,
    /// The retries that the budget allows now, in hundredths.
    tokens: u64,
    sent: u64,
    completed: u64,
    failed: u64,
}

impl Balancer {
    pub fn start(cx: Cx) -> Self {
        cx.set_timer(Timer::Probe, Span::new(Nanos::ZERO, cx.config().probe_every));
        let pool = Pool::start(cx);
        Balancer {
            picker: Picker::new(cx.config().policy, &pool),
            pool,
            requests: BTreeMap::new(),
            attempts: BTreeMap::new(),
            tokens: SPARE_RETRIES * 100,
            sent: 0,
            completed: 0,
            failed: 0,
        }
    }

    pub fn probe(&mut self, cx: Cx) {
        cx.set_timer(Timer::Probe, cx.config().probe_every);
        self.pool.next_round(cx);
        let in_flight = self.pool.backends.values().map(|known| u64::from(known.in_flight)).sum();
        cx.fact(BalancerFact::Probed { sent: self.sent, completed: self.completed, failed: self.failed, in_flight });
        self.pool.backends.keys().for_each(|backend| cx.send(*backend, Message::Probe(self.pool.round)));
    }

    pub fn on_request(&mut self, request: RequestId, op: Op, cx: Cx) {
        let config = cx.config();
        self.requests
            .insert(request, Request { op, attempts: 0, parts: vec![Part::default(); config.fan_out as usize] });
        for part in 0..config.fan_out as usize {
            if !self.send(request, part, "first", cx) {
                return self.finish(request, Outcome::Refused("no backend is healthy"), cx);
            }
            self.tokens = (self.tokens + u64::from(config.retry_budget.unwrap_or(0))).min(SPARE_RETRIES * 100);
        }
        if let Some(delay) = config.hedge.filter(|_| op.is_idempotent) {
            cx.set_timer(Timer::Hedge(request), delay);
        }
    }

    fn send(&mut self, request: RequestId, part: usize, kind: &'static str, cx: Cx) -> bool {
        let Some(open) = self.requests.get_mut(&request) else { return false };
        if std::mem::take(&mut self.pool.has_changed) {
            self.picker.changed(cx);
        }
        let picked = (!self.pool.healthy.is_empty()).then(|| self.picker.pick(&self.pool, open.op.key, cx));
        let Some((backend, rival)) = picked.filter(|(backend, _)| self.pool.is_healthy(*backend)) else {
            cx.fact(BalancerFact::Unrouted { request });
            return false;
        };
        cx.fact(BalancerFact::Picked { request, kind, backend, rival, in_flight: self.pool.known(backend).in_flight });
        self.pool.known(backend).in_flight += 1;
        self.sent += 1;
        open.attempts += 1;
        open.parts[part].open += 1;
        let attempt = (request, open.attempts);
        self.attempts.insert(attempt, (backend, part));
        cx.send(backend, Message::Request(attempt, open.op.number));
        cx.set_timer(Timer::Timeout(attempt), cx.config().timeout);
        true
    }

    /// Sends a retry or a hedge, if the budget allows it.
    fn repeat(&mut self, request: RequestId, part: usize, kind: &'static str, cx: Cx) -> bool {
        let is_free =
            cx.config().retry_budget.is_none() || kind == "hedge" && cx.config().bugs.makes(Bug::HedgesAreFree);
        if !is_free {
            let Some(left) = self.tokens.checked_sub(100) else { return false };
            self.tokens = left;
        }
        self.send(request, part, kind, cx)
    }

    pub fn hedge(&mut self, request: RequestId, cx: Cx) {
        for part in 0..cx.config().fan_out as usize {
            if self.requests.get(&request).is_some_and(|open| !open.parts[part].is_done) {
                self.repeat(request, part, "hedge", cx);
            }
        }
    }

    /// Ends an attempt, with the backend's answer or after a failure.
    pub fn end(&mut self, attempt: Attempt, answer: Option<u64>, cx: Cx) {
        let (Some((backend, place)), request, ok) = (self.attempts.remove(&attempt), attempt.0, answer.is_some())
        else {
            return;
        };
        cx.cancel_timer(Timer::Timeout(attempt));
        cx.fact(BalancerFact::Ended { backend, ok });
        if ok {
            self.completed += 1
        } else {
            self.failed += 1
        }
        self.pool.known(backend).in_flight -= u32::from(ok || !cx.config().bugs.makes(Bug::TimeoutKeepsCounter));
        self.pool.on_result(backend, ok, cx);
        let Some(open) = self.requests.get_mut(&request) else { return };
        let part = &mut open.parts[place];
        part.open -= 1;
        part.is_done |= ok;
        if !part.is_done && part.open == 0 {
            part.retries += 1;
            if !(open.op.is_idempotent
                && part.retries <= cx.config().retries
                && self.repeat(request, place, "retry", cx))
            {
                self.finish(request, Outcome::Unknown, cx);
            }
        } else if let Some(number) = answer.filter(|_| open.parts.iter().all(|part| part.is_done)) {
            self.finish(request, Outcome::Done(number), cx);
        }
    }

    fn finish(&mut self, request: RequestId, outcome: Outcome<u64>, cx: Cx) {
        self.requests.remove(&request);
        cx.cancel_timer(Timer::Hedge(request));
        cx.reply(request, outcome);
    }
}
