//! The balancer: attempts, timeouts, retries and hedges.

use super::Bug;
use super::health::Pool;
use super::node::{Attempt, Cx, Message, Timer};
use super::policies::{Choice, Picker};
use crate::families::load_balancing::{BalancerFact, Op, SPARE_RETRIES};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, Span};

/// The tokens that a retry or a hedge costs. A first attempt earns `retry_budget` of them.
const PRICE: u64 = 100;

/// The reason for an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    First,
    Retry,
    Hedge,
}

impl Kind {
    fn name(self) -> &'static str {
        match self {
            Kind::First => "first",
            Kind::Retry => "retry",
            Kind::Hedge => "hedge",
        }
    }
}

/// A part of a request. One successful attempt completes it.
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
    requests: Lookup<RequestId, Request>,
    /// The open attempts, each with its backend and its part.
    pub attempts: Lookup<Attempt, (NodeId, usize)>,
    /// The budget for retries and hedges.
    tokens: u64,
    sent: u64,
    completed: u64,
    failed: u64,
}

impl Balancer {
    pub fn start(cx: Cx) -> Self {
        // A random phase keeps the health checks of several balancers apart.
        cx.set_timer(Timer::Probe, Span::new(Nanos::ZERO, cx.config().probe_every));

        let pool = Pool::start(cx);
        cx.fact(BalancerFact::Began { round: pool.round });
        Balancer {
            picker: Picker::new(cx.config().policy, &pool),
            pool,
            requests: Lookup::new(),
            attempts: Lookup::new(),
            tokens: SPARE_RETRIES * PRICE,
            sent: 0,
            completed: 0,
            failed: 0,
        }
    }

    /// Begins a round of health checks.
    pub fn probe(&mut self, cx: Cx) {
        cx.set_timer(Timer::Probe, cx.config().probe_every);
        self.pool.next_round(cx);

        let in_flight = self.pool.backends.values().map(|known| u64::from(known.in_flight)).sum();
        cx.fact(BalancerFact::Probed { sent: self.sent, completed: self.completed, failed: self.failed, in_flight });

        // Unhealthy backends are asked too, or they could never return.
        for backend in self.pool.backends.keys() {
            cx.send(*backend, Message::Probe(self.pool.round));
        }
    }

    /// Makes the first attempt at each part of a request.
    pub fn on_request(&mut self, request: RequestId, op: Op, cx: Cx) {
        let config = cx.config();
        let parts = vec![Part::default(); config.fan_out as usize];
        self.requests.insert(request, Request { op, attempts: 0, parts });

        for part in 0..config.fan_out as usize {
            let Some(choice) = self.route(request, op, cx) else {
                return self.finish(request, Outcome::Refused("no backend is healthy"), cx);
            };
            self.send(request, part, Kind::First, choice, cx);

            // Without the cap, a long calm would pay for a storm of retries.
            let earned = u64::from(config.retry_budget.unwrap_or(0));
            self.tokens = (self.tokens + earned).min(SPARE_RETRIES * PRICE);
        }

        // Both attempts of a hedged request may be served, so only a `get` has a hedge.
        if let Some(delay) = config.hedge
            && op.is_idempotent
        {
            cx.set_timer(Timer::Hedge(request), delay);
        }
    }

    /// Chooses a healthy backend, if there is one.
    fn route(&mut self, request: RequestId, op: Op, cx: Cx) -> Option<Choice> {
        if self.pool.has_changed {
            self.pool.has_changed = false;
            self.picker.changed(cx);
        }

        let choice = self.picker.pick(&self.pool, op, cx);
        if choice.is_none() {
            cx.fact(BalancerFact::Unrouted { request });
        }
        choice
    }

    /// Sends an attempt, and starts its timeout.
    fn send(&mut self, request: RequestId, part: usize, kind: Kind, Choice { backend, rival }: Choice, cx: Cx) {
        let known = self.pool.known(backend);
        cx.fact(BalancerFact::Picked { request, kind: kind.name(), backend, rival, in_flight: known.in_flight });
        known.in_flight += 1;
        self.sent += 1;

        let open = self.requests.get_mut(&request).expect("only an open request gets attempts");
        open.attempts += 1;
        open.parts[part].open += 1;
        let attempt = (request, open.attempts);
        self.attempts.insert(attempt, (backend, part));

        cx.send(backend, Message::Request(attempt, open.op.number));
        cx.set_timer(Timer::Timeout(attempt), cx.config().timeout);
    }

    /// Sends a retry or a hedge, if the budget allows it and a backend is healthy. Returns whether it has.
    fn repeat(&mut self, request: RequestId, part: usize, kind: Kind, cx: Cx) -> bool {
        let config = cx.config();
        let is_free = config.retry_budget.is_none() || kind == Kind::Hedge && config.bugs.makes(Bug::HedgesAreFree);
        if !is_free {
            let Some(left) = self.tokens.checked_sub(PRICE) else { return false };
            self.tokens = left;
        }

        let Some(choice) = self.route(request, self.requests[&request].op, cx) else { return false };
        self.send(request, part, kind, choice, cx);
        true
    }

    /// Sends a second attempt at each part that has no answer yet.
    pub fn hedge(&mut self, request: RequestId, cx: Cx) {
        for part in 0..cx.config().fan_out as usize {
            if self.requests.get(&request).is_some_and(|open| !open.parts[part].is_done) {
                self.repeat(request, part, Kind::Hedge, cx);
            }
        }
    }

    /// Ends an attempt, with the backend's answer or after a failure.
    pub fn end(&mut self, attempt: Attempt, answer: Option<u64>, cx: Cx) {
        // An answer can arrive twice, or after the timeout.
        let Some((backend, part)) = self.attempts.remove(&attempt) else { return };
        cx.cancel_timer(Timer::Timeout(attempt));
        self.count_result(backend, answer.is_some(), cx);

        // Another attempt may have finished the request.
        let (request, _) = attempt;
        let Some(open) = self.requests.get_mut(&request) else { return };
        open.parts[part].open -= 1;

        let Some(number) = answer else { return self.retry(request, part, cx) };
        open.parts[part].is_done = true;
        if open.parts.iter().all(|part| part.is_done) {
            self.finish(request, Outcome::Done(number), cx);
        }
    }

    fn count_result(&mut self, backend: NodeId, ok: bool, cx: Cx) {
        cx.fact(BalancerFact::Ended { backend, ok });
        if ok {
            self.completed += 1;
        } else {
            self.failed += 1;
        }

        if ok || !cx.config().bugs.makes(Bug::TimeoutKeepsCounter) {
            self.pool.known(backend).in_flight -= 1;
        }
        self.pool.on_result(backend, ok, cx);
    }

    /// Repeats a part after a failed attempt, or gives the request up.
    fn retry(&mut self, request: RequestId, place: usize, cx: Cx) {
        let open = self.requests.get_mut(&request).expect("only an open request is retried");
        let part = &mut open.parts[place];

        // The other attempt of a hedged part has succeeded, or still may.
        if part.is_done || part.open > 0 {
            return;
        }

        // An attempt that has timed out may still be served, so a `post` is never repeated.
        part.retries += 1;
        if !open.op.is_idempotent || part.retries > cx.config().retries {
            return self.finish(request, Outcome::Unknown, cx);
        }

        let is_sent = self.repeat(request, place, Kind::Retry, cx);
        if !is_sent {
            self.finish(request, Outcome::Unknown, cx);
        }
    }

    fn finish(&mut self, request: RequestId, outcome: Outcome<u64>, cx: Cx) {
        self.requests.remove(&request);
        cx.cancel_timer(Timer::Hedge(request));
        cx.reply(request, outcome);
    }
}
