//! The checks that follow from the inputs of the nodes. This file passes each fact to the checks that need it.

use super::checks::Check;
use super::choices::{Choice, Choices};
use super::facts::{BalancerFact, Op, Policy};
use super::health::Health;
use super::policies::Policies;
use super::queues::{Queue, Reply, Trail, Trails};
use super::requests::{AttemptId, Requests};
use super::rules::{Mechanisms, Rules};
use super::timers::{Timeline, Timer};
use super::uniform::Uniformity;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap, Span};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// A balancer since its last start.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Balancer {
    health: Health,
    requests: Requests,
    policies: Policies,
    probe: Timer,
}

impl Balancer {
    /// Checks that the balancer has done everything that its previous input demanded.
    fn close_step(&mut self, results: &mut CheckResults) {
        self.health.compare(results);
        self.requests.close_step(results);
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Conduct {
    nodes: u32,
    rules: Rules,
    mechanisms: Mechanisms,
    balancers: SortedMap<NodeId, Balancer>,
    /// Indexed by node, like `timelines`.
    queues: Vec<Queue>,
    timelines: Vec<Timeline>,
    trails: Trails,
    /// The number of rejections that have reached their balancer.
    pub rejected: u64,
}

impl Conduct {
    pub fn new(nodes: u32, rules: Rules, mechanisms: Mechanisms) -> Self {
        Conduct {
            nodes,
            rules,
            mechanisms,
            balancers: SortedMap::new(),
            queues: NodeId::all(nodes).map(Queue::new).collect(),
            timelines: NodeId::all(nodes).map(Timeline::new).collect(),
            trails: Trails::new(),
            rejected: 0,
        }
    }

    /// Handles a fact. `asked` returns the operation of a request that a client has made.
    pub fn fact(
        &mut self,
        node: NodeId,
        fact: &BalancerFact,
        asked: impl Fn(RequestId) -> Option<Op>,
        uniformity: &mut Uniformity,
        results: &mut CheckResults,
    ) {
        let queue = &mut self.queues[node.index()];
        let timeline = &mut self.timelines[node.index()];
        match *fact {
            BalancerFact::Began { round } => self.began(node, round, results),
            BalancerFact::Arrived { request, attempt } => {
                if self.rules.policy == Policy::JoinIdleQueue {
                    queue.demand_report(results);
                }
                queue.arrived((request, attempt), &mut self.trails, &self.mechanisms, timeline, results);
            }
            BalancerFact::Served { request } => {
                queue.served(request, &mut self.trails, &self.mechanisms, timeline, results);
            }
            BalancerFact::Replied { balancer, request, attempt, ok } => {
                queue.replied(Reply { balancer, id: (request, attempt), ok }, results);
            }
            BalancerFact::Idled { balancer } => {
                queue.idled(results);
                if balancer.index() < self.rules.balancers {
                    uniformity.note("balancers", balancer.index(), self.rules.balancers, results);
                }
            }
            BalancerFact::Returned { request, attempt, ok } => self.returned(node, (request, attempt), ok, results),
            BalancerFact::TimedOut { request, attempt } => {
                if let Some(timeout) = self.end(node, (request, attempt), false, results) {
                    self.timelines[node.index()].expire(timeout, results);
                }
            }
            _ => self.balancer_fact(node, fact, asked, results),
        }
    }

    fn began(&mut self, node: NodeId, round: u64, results: &CheckResults) {
        let balancer = Balancer {
            health: Health::new(node, round, self.rules.backends(self.nodes)),
            requests: Requests::new(node),
            policies: Policies::new(node, self.rules.policy, self.rules.backends(self.nodes)),
            probe: Timer::start("health check", Span::new(Nanos::ZERO, self.mechanisms.probe_every), results),
        };
        self.balancers.insert(node, balancer);
    }

    /// Handles the facts that concern nothing but one balancer.
    fn balancer_fact(
        &mut self,
        node: NodeId,
        fact: &BalancerFact,
        asked: impl Fn(RequestId) -> Option<Op>,
        results: &mut CheckResults,
    ) {
        let Some(balancer) = self.balancers.get_mut(&node) else { return };
        let timeline = &mut self.timelines[node.index()];
        match *fact {
            BalancerFact::Probed { .. } => {
                balancer.health.probed(self.rules.unhealthy_after);
                balancer.close_step(results);
                timeline.expire(balancer.probe, results);
                balancer.probe = Timer::start("health check", self.mechanisms.probe_every, results);
            }
            BalancerFact::Heard { backend, round } => {
                balancer.close_step(results);
                balancer.health.heard(backend, round, self.mechanisms.slow_start);
            }
            BalancerFact::Received { request } => {
                balancer.close_step(results);
                // Without a request of a client, no attempt is due.
                if let Some(op) = asked(request) {
                    balancer.requests.received(request, op, &self.rules, results);
                }
            }
            BalancerFact::Waited { request } => {
                balancer.close_step(results);
                balancer.requests.waited(request, &self.rules, timeline, results);
            }
            BalancerFact::Offered { backend } => balancer.policies.offered(backend),
            BalancerFact::Rated { backend, share } => {
                balancer.health.rated(backend, share);
                balancer.policies.rated();
            }
            BalancerFact::Ejected { backend } => balancer.health.ejected(backend, results),
            BalancerFact::Ended { backend, ok } => balancer.requests.ended(backend, ok, results),
            BalancerFact::Unrouted { request } => {
                balancer.health.compare(results);
                balancer.requests.unrouted(request, results);
            }
            _ => {}
        }
    }

    /// Checks an attempt. `known` is the state of the balancer before it.
    pub fn picked(
        &mut self,
        node: NodeId,
        (request, kind): (RequestId, &'static str),
        choice: Choice,
        known: &Choices,
        uniformity: &mut Uniformity,
        results: &mut CheckResults,
    ) {
        let Some(balancer) = self.balancers.get_mut(&node) else { return };
        balancer.health.compare(results);

        let timeout = self.mechanisms.timeout;
        if let Some(id) = balancer.requests.picked((request, kind), choice.backend, timeout, &self.rules, results) {
            self.trails.insert(id, Trail::new(node, choice.backend, results.true_time()));
        }

        if let Some(op) = balancer.requests.op(request)
            && known.healthy.contains_key(&choice.backend)
        {
            balancer.policies.check(choice, op.key, known, uniformity, results);
        }
    }

    /// Checks that the answer to an attempt is what its backend had to give.
    fn returned(&mut self, node: NodeId, id: AttemptId, ok: bool, results: &mut CheckResults) {
        let (request, attempt) = id;
        let trail = self.trails.get(&id);
        if ok {
            results.require(Check::Served as usize, trail.is_some_and(|trail| trail.is_served), || {
                evidence!(
                    "unserved-result",
                    "{node} got a result for attempt {attempt} at {request}, which no backend has served"
                )
            });
        } else {
            self.rejected += 1;
            results.require(Check::QueueOrder as usize, trail.is_some_and(|trail| trail.is_rejected), || {
                evidence!(
                    "rejected-with-room",
                    "attempt {attempt} at {request} was rejected, although the queue of its backend had room"
                )
            });
        }

        if let Some(timeout) = self.end(node, id, ok, results) {
            let timeline = &mut self.timelines[node.index()];
            timeline.reach(timeout.since(), results);
            timeline.review(timeout);
        }
    }

    /// Ends an attempt if it is still open, and returns its timeout.
    fn end(&mut self, node: NodeId, id: AttemptId, ok: bool, results: &mut CheckResults) -> Option<Timer> {
        let balancer = self.balancers.get_mut(&node)?;
        balancer.close_step(results);

        let attempt = balancer.requests.end(id, ok, &self.rules)?;
        balancer.health.ended(attempt.backend, ok, self.mechanisms.eject_after);
        Some(attempt.timeout)
    }

    /// Checks the answer of a node to a client.
    pub fn answered(&mut self, node: NodeId, request: RequestId, outcome: &Outcome<u64>, results: &mut CheckResults) {
        if let Some(balancer) = self.balancers.get_mut(&node) {
            return balancer.requests.answered(request, outcome, &mut self.timelines[node.index()], results);
        }

        let is_redirect = matches!(outcome, Outcome::Redirect(to) if to.index() < self.rules.balancers);
        results.require(Check::Redirect as usize, is_redirect, || {
            evidence!(
                "backend-answered",
                "the backend {node} answered {request} with {outcome:?}, expected a redirect to a balancer"
            )
        });
    }

    pub fn crashed(&mut self, node: NodeId) {
        self.review_timers(node);
        self.balancers.remove(&node);
        self.queues[node.index()].crashed();
    }

    /// Looks for overdue timers among those that must be running at a node.
    fn review_timers(&mut self, node: NodeId) {
        let timeline = &mut self.timelines[node.index()];
        if let Some(work) = self.queues[node.index()].work {
            timeline.review(work);
        }
        if let Some(balancer) = self.balancers.get(&node) {
            for timer in balancer.requests.timers().chain([balancer.probe]) {
                timeline.review(timer);
            }
        }
    }

    /// Checks the last step of each node, and that no timer was late.
    pub fn at_end(&mut self, results: &mut CheckResults) {
        for balancer in self.balancers.values_mut() {
            balancer.close_step(results);
        }

        for node in NodeId::all(self.nodes) {
            self.queues[node.index()].close_step(results);
            self.review_timers(node);
            if let Some(evidence) = self.timelines[node.index()].late.take() {
                results.check(Check::Timers as usize, Err(evidence));
            }
        }
    }

    /// Returns the number of attempts in the queues of these nodes.
    pub fn queued(&self, nodes: &[bool]) -> u64 {
        self.queues.iter().zip(nodes).filter(|(_, counts)| **counts).map(|(queue, _)| queue.len() as u64).sum()
    }
}
