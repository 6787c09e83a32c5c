//! The oracle: its own counts of attempts, retries and served requests.

use super::choices::{Choices, Statistics};
use super::facts::{BalancerFact, Check, FULL_SHARE, LoadBalancing, Op, Policy, SPARE_RETRIES};
use serde::Deserialize;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use std::collections::BTreeMap;

/// What the family reads from the configuration of a protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
struct Rules {
    balancers: usize,
    policy: Policy,
    weights: Vec<u32>,
    fan_out: u32,
    retries: u32,
    retry_budget: Option<u64>,
    hedge: Option<Nanos>,
    unhealthy_after: u32,
}

impl Rules {
    fn weight(&self, backend: NodeId) -> u32 {
        self.weights
            .get(backend.index().saturating_sub(self.balancers) % self.weights.len().max(1))
            .copied()
            .unwrap_or(1)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Balancer {
    choices: Choices,
    /// The attempts sent, completed and failed.
    totals: [u64; 3],
    /// How far the retries exceed their share in the worst period up to now, in hundredths.
    excess: u64,
    /// The rounds of health checks for which each backend has been down.
    down_for: SortedMap<NodeId, u32>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Request {
    op: Op,
    attempts: u32,
    served: u32,
}

/// The memory of the checks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct BalancerOracle {
    nodes: u32,
    rules: Rules,
    balancers: SortedMap<NodeId, Balancer>,
    down: SortedSet<NodeId>,
    requests: BTreeMap<RequestId, Request>,
    statistics: Statistics,
    repeated: u64,
    failed: u64,
    highest_load: u32,
}

impl BalancerOracle {
    fn fact(&mut self, node: NodeId, fact: BalancerFact, results: &mut CheckResults) {
        let rules = &self.rules;
        let known = self.balancers.entry(node).or_insert_with(|| {
            let mut new = Balancer::default();
            NodeId::all(self.nodes)
                .skip(rules.balancers)
                .for_each(|backend| new.choices.set_weight(backend, rules.weight(backend) * FULL_SHARE));
            new
        });
        match fact {
            BalancerFact::Rated { backend, share } => known.choices.set_weight(backend, rules.weight(backend) * share),
            BalancerFact::Unrouted { request } => {
                let healthy = known.choices.healthy.keys().try_for_each(|backend| {
                    Err(format!("{node} found no backend for {request}, but {backend} is healthy"))
                });
                results.check(Check::Healthy as usize, healthy);
            }
            BalancerFact::Picked { request, backend, rival, in_flight, .. } => {
                self.picked(node, (backend, rival), in_flight, results);
                self.charge(node, request, results);
            }
            BalancerFact::Ended { backend, ok } => {
                let open = known.choices.load(backend);
                results.require(Check::Conservation as usize, open > 0, || {
                    format!("{node} ended an attempt at {backend}, but none is open")
                });
                known.choices.open.insert(backend, open.saturating_sub(1));
                known.totals[if ok { 1 } else { 2 }] += 1;
                self.failed += u64::from(!ok);
            }
            BalancerFact::Probed { sent, completed, failed, in_flight } => {
                let open: u64 = known.choices.open.values().map(|open| u64::from(*open)).sum();
                results.require(Check::Counters as usize, in_flight == open, || {
                    format!("{node} counts {in_flight} open attempts, but has {open}")
                });
                let adds_up = [sent, completed, failed] == known.totals && sent == completed + failed + open;
                results.require(Check::Conservation as usize, adds_up, || {
                    format!(
                        "{node} counts {sent} attempts, {completed} completed and {failed} failed, expected {:?}",
                        known.totals
                    )
                });
                for backend in &self.down {
                    let rounds = known.down_for.entry(*backend).or_default();
                    *rounds += 1;
                    let is_noticed = *rounds <= rules.unhealthy_after || !known.choices.healthy.contains_key(backend);
                    results.require(Check::Healthy as usize, is_noticed, || {
                        format!("{node} still uses {backend}, which has been down for {rounds} health checks")
                    });
                }
            }
            BalancerFact::Ejected { .. } | BalancerFact::Served { .. } => {}
        }
    }

    fn picked(
        &mut self,
        node: NodeId,
        (backend, rival): (NodeId, Option<NodeId>),
        counter: u32,
        results: &mut CheckResults,
    ) {
        let Balancer { choices, totals, .. } = self.balancers.entry(node).or_default();
        let (open, is_healthy) = (choices.load(backend), choices.healthy.contains_key(&backend));
        results.require(Check::Counters as usize, counter == open, || {
            format!("{node} counts {counter} open attempts at {backend}, but has {open}")
        });
        results.require(Check::Healthy as usize, is_healthy, || {
            format!("{node} chose {backend}, which it considers unhealthy")
        });
        if is_healthy {
            choices.check(self.rules.policy, node, (backend, rival), &mut self.statistics, results);
        }
        choices.open.insert(backend, open + 1);
        totals[0] += 1;
        self.highest_load = self.highest_load.max(open + 1);
    }

    /// Counts an attempt against the limit of its request, and against the budget of its balancer.
    fn charge(&mut self, node: NodeId, request: RequestId, results: &mut CheckResults) {
        let (Some(open), rules) = (self.requests.get_mut(&request), &self.rules) else { return };
        let excess = &mut self.balancers.entry(node).or_default().excess;
        open.attempts += 1;
        if open.attempts <= rules.fan_out {
            *excess = excess.saturating_sub(rules.retry_budget.unwrap_or(0));
            return;
        }
        self.repeated += 1;
        *excess += 100;
        let most = rules.fan_out
            * if open.op.is_idempotent { 1 + rules.retries + u32::from(rules.hedge.is_some()) } else { 1 };
        results.require(Check::Budget as usize, open.attempts <= most, || {
            format!("{node} made {} attempts at `{}`, expected at most {most}", open.attempts, open.op)
        });
        if let Some(percent) = rules.retry_budget {
            results.require(Check::Budget as usize, *excess <= SPARE_RETRIES * 100, || {
                format!("{node} has repeated more than {percent} % of its requests, and {SPARE_RETRIES} more")
            });
        }
    }
}

impl Oracle<LoadBalancing> for BalancerOracle {
    fn new(nodes: u32) -> Self {
        BalancerOracle { nodes, ..Self::default() }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.rules = Rules::deserialize(config).unwrap_or_default();
    }

    fn observe(&mut self, seen: &Observed<LoadBalancing>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(_, BalancerFact::Served { request }) => {
                self.requests.entry(*request).and_modify(|open| open.served += 1);
            }
            Observed::Fact(node, fact) => self.fact(node, fact.clone(), results),
            Observed::Asked(request, op) => {
                self.requests.entry(request).or_insert(Request { op: *op, attempts: 0, served: 0 });
            }
            Observed::Answered(node, request, Outcome::Done(number)) => {
                let is_served = self
                    .requests
                    .remove(&request)
                    .is_some_and(|open| open.op.number == *number && open.served >= self.rules.fan_out);
                results.require(Check::Served as usize, is_served, || {
                    format!("{node} answered {request} with {number}, which the backends have not returned for it")
                });
            }
            Observed::Crashed(node) => {
                self.balancers.remove(&node);
                self.down.insert(node);
            }
            Observed::Restarted(node) => {
                self.down.remove(&node);
                self.balancers.values_mut().for_each(|known| known.down_for.retain(|other, _| *other != node));
            }
            _ => {}
        }
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        vec![
            ("retries and hedges", self.repeated),
            ("failed attempts", self.failed),
            ("highest load of a backend", self.highest_load.into()),
        ]
    }
}
