//! The oracle: its own counts of attempts, retries and served requests, and the condition at rest.

use super::checks::Check;
use super::choices::{Choice, Choices, Statistics};
use super::conduct::Conduct;
use super::facts::{BalancerFact, FULL_SHARE, LoadBalancing, Op, SPARE_RETRIES};
use super::rules::Rules;
use serde_json::Value;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, read_config};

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
    config: Value,
    rules: Rules,
    balancers: SortedMap<NodeId, Balancer>,
    down: SortedSet<NodeId>,
    requests: Lookup<RequestId, Request>,
    statistics: Statistics,
    /// `None` until a node reports an input.
    conduct: Option<Conduct>,
    repeated: u64,
    failed: u64,
    highest_load: u32,
}

impl BalancerOracle {
    /// Returns whether these nodes include all balancers, to which the backends redirect, and a backend.
    pub(super) fn suffice(&self, nodes: &[bool]) -> bool {
        let (balancers, backends) = nodes.split_at(self.rules.balancers.min(nodes.len()));
        let needed = if self.conduct.is_some() { 1 } else { backends.len() };
        balancers.iter().all(|works| *works) && backends.iter().filter(|works| **works).count() >= needed
    }

    fn balancer(&mut self, node: NodeId) -> &mut Balancer {
        self.balancers.entry(node).or_insert_with(|| {
            let backends = self.rules.backends(self.nodes);
            let weights = backends.map(|backend| (backend, self.rules.weight(backend) * FULL_SHARE));
            Balancer { choices: Choices::new(node, weights.collect()), ..Balancer::default() }
        })
    }

    fn fact(&mut self, node: NodeId, fact: &BalancerFact, results: &mut CheckResults) {
        if self.conduct.is_none() && LoadBalancing::is_annotation(fact) {
            self.conduct = Some(Conduct::new(self.nodes, self.rules.clone(), read_config(&self.config)));
        }

        match *fact {
            BalancerFact::Rated { backend, share } => {
                let weight = self.rules.weight(backend) * share;
                self.balancer(node).choices.set_weight(backend, weight);
            }
            BalancerFact::Unrouted { request } => self.unrouted(node, request, results),
            BalancerFact::Picked { request, kind, backend, rival, in_flight } => {
                self.picked(node, (request, kind), Choice { backend, rival }, in_flight, results);
            }
            BalancerFact::Ended { backend, ok } => self.ended(node, backend, ok, results),
            BalancerFact::Probed { sent, completed, failed, in_flight } => {
                self.check_counters(node, [sent, completed, failed], in_flight, results);
                self.check_crashed(node, results);
            }
            BalancerFact::Served { request } => {
                if let Some(open) = self.requests.get_mut(&request) {
                    open.served += 1;
                }
            }
            _ => {}
        }

        if let Some(conduct) = &mut self.conduct {
            let asked = |request| self.requests.get(&request).map(|open| open.op);
            conduct.fact(node, fact, asked, &mut self.statistics.uniformity, results);
        }
    }

    fn unrouted(&mut self, node: NodeId, request: RequestId, results: &mut CheckResults) {
        let healthy = self.balancer(node).choices.healthy.keys().next();
        let evidence = healthy
            .map(|backend| evidence!("no-backend", "{node} found no backend for {request}, but {backend} is healthy"));
        results.check(Check::Healthy as usize, evidence.map_or(Ok(()), Err));
    }

    fn picked(
        &mut self,
        node: NodeId,
        (request, kind): (RequestId, &'static str),
        choice: Choice,
        counter: u32,
        results: &mut CheckResults,
    ) {
        let backend = choice.backend;
        let open = self.balancer(node).choices.load(backend);
        results.require(Check::Counters as usize, counter == open, || {
            evidence!("wrong-backend-count", "{node} counts {counter} open attempts at {backend}, but has {open}")
        });

        let choices = &mut self.balancers.get_mut(&node).expect("it was added above").choices;
        let is_healthy = choices.healthy.contains_key(&backend);
        results.require(Check::Healthy as usize, is_healthy, || {
            evidence!("unhealthy-chosen", "{node} chose {backend}, which it considers unhealthy")
        });
        if is_healthy {
            choices.check(self.rules.policy, choice, &mut self.statistics, results);
        }

        self.charge(node, request, results);
        if let Some(conduct) = &mut self.conduct {
            let choices = &self.balancers[&node].choices;
            conduct.picked(node, (request, kind), choice, choices, &mut self.statistics.uniformity, results);
        }

        let known = self.balancer(node);
        known.choices.open.insert(backend, open + 1);
        known.totals[0] += 1;
        self.highest_load = self.highest_load.max(open + 1);
    }

    /// Counts an attempt against the limit of its request, and against the budget of its balancer.
    fn charge(&mut self, node: NodeId, request: RequestId, results: &mut CheckResults) {
        let Some(open) = self.requests.get_mut(&request) else { return };
        let rules = &self.rules;
        let excess = &mut self.balancers.get_mut(&node).expect("it has made a choice").excess;
        open.attempts += 1;
        if open.attempts <= rules.fan_out {
            *excess = excess.saturating_sub(rules.retry_budget.unwrap_or(0));
            return;
        }

        self.repeated += 1;
        *excess += 100;
        let per_part = if open.op.is_idempotent { 1 + rules.retries + u32::from(rules.hedge.is_some()) } else { 1 };
        let most = rules.fan_out * per_part;
        results.require(Check::Budget as usize, open.attempts <= most, || {
            evidence!(
                "too-many-attempts",
                "{node} made {} attempts at `{}`, expected at most {most}",
                open.attempts,
                open.op
            )
        });
        if let Some(percent) = rules.retry_budget {
            results.require(Check::Budget as usize, *excess <= SPARE_RETRIES * 100, || {
                evidence!(
                    "over-budget",
                    "{node} has repeated more than {percent} % of its requests, and {SPARE_RETRIES} more"
                )
            });
        }
    }

    fn ended(&mut self, node: NodeId, backend: NodeId, ok: bool, results: &mut CheckResults) {
        let known = self.balancer(node);
        let open = known.choices.load(backend);
        results.require(Check::Conservation as usize, open > 0, || {
            evidence!("none-open", "{node} ended an attempt at {backend}, but none is open")
        });

        known.choices.open.insert(backend, open.saturating_sub(1));
        known.totals[if ok { 1 } else { 2 }] += 1;
        self.failed += u64::from(!ok);
    }

    fn check_counters(&mut self, node: NodeId, totals: [u64; 3], in_flight: u64, results: &mut CheckResults) {
        let known = self.balancer(node);
        let open: u64 = known.choices.open.values().map(|open| u64::from(*open)).sum();
        results.require(Check::Counters as usize, in_flight == open, || {
            evidence!("wrong-open-count", "{node} counts {in_flight} open attempts, but has {open}")
        });

        let [sent, completed, failed] = totals;
        let adds_up = totals == known.totals && sent == completed + failed + open;
        results.require(Check::Conservation as usize, adds_up, || {
            let expected = known.totals;
            evidence!(
                "wrong-totals",
                "{node} counts {sent} attempts, {completed} completed and {failed} failed, expected {expected:?}"
            )
        });
    }

    /// Checks that a balancer notices real crashes, whatever it claims to have heard.
    fn check_crashed(&mut self, node: NodeId, results: &mut CheckResults) {
        let known = self.balancers.get_mut(&node).expect("its counters have been checked");
        for backend in &self.down {
            let rounds = known.down_for.entry(*backend).or_default();
            *rounds += 1;
            let is_noticed = *rounds <= self.rules.unhealthy_after || !known.choices.healthy.contains_key(backend);
            results.require(Check::Healthy as usize, is_noticed, || {
                evidence!(
                    "crashed-in-use",
                    "{node} still uses {backend}, which has been down for {rounds} health checks"
                )
            });
        }
    }

    fn answered(&mut self, node: NodeId, request: RequestId, outcome: &Outcome<u64>, results: &mut CheckResults) {
        if let Outcome::Done(number) = outcome {
            let open = self.requests.remove(&request);
            let is_served = open.is_some_and(|open| open.op.number == *number && open.served >= self.rules.fan_out);
            results.require(Check::Served as usize, is_served, || {
                evidence!(
                    "wrong-reply",
                    "{node} answered {request} with {number}, which the backends have not returned for it"
                )
            });
        }

        if let Some(conduct) = &mut self.conduct {
            conduct.answered(node, request, outcome, results);
        }
    }
}

impl Oracle<LoadBalancing> for BalancerOracle {
    fn new(nodes: u32) -> Self {
        BalancerOracle { nodes, ..Self::default() }
    }

    fn configured(&mut self, config: &Value) {
        self.rules = read_config(config);
        self.config = config.clone();
    }

    fn observe(&mut self, seen: &Observed<LoadBalancing>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => {
                self.requests.entry(request).or_insert(Request { op: *op, attempts: 0, served: 0 });
            }
            Observed::Answered(node, request, outcome) => self.answered(node, request, outcome, results),
            Observed::Crashed(node) => {
                self.balancers.remove(&node);
                self.down.insert(node);
                if let Some(conduct) = &mut self.conduct {
                    conduct.crashed(node);
                }
            }
            Observed::Restarted(node) => {
                self.down.remove(&node);
                for known in self.balancers.values_mut() {
                    known.down_for.remove(&node);
                }
            }
            // Nothing is durable.
            Observed::Lost(_) | Observed::Holds(..) => {}
        }
    }

    fn at_end(&mut self, _: &[bool], results: &mut CheckResults) {
        if let Some(conduct) = &mut self.conduct {
            conduct.at_end(results);
        }
    }

    /// Checks that every surviving balancer gives every surviving backend its full weight.
    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        for (node, known) in self.balancers.iter().filter(|(node, _)| survivors[node.index()]) {
            for backend in self.rules.backends(self.nodes).filter(|backend| survivors[backend.index()]) {
                let weight = known.choices.healthy.get(&backend).copied().unwrap_or(0);
                if weight != self.rules.weight(backend) * FULL_SHARE {
                    return Err(phrase!("{backend} works, but {node} does not give it its full weight"));
                }
            }
        }
        Ok(())
    }

    /// Counts the attempts that wait in queues. Clients may time out until these are gone.
    fn backlog(&self, survivors: &[bool]) -> Backlog {
        Backlog { missing: self.conduct.as_ref().map_or(0, |conduct| conduct.queued(survivors)), unseen: 0 }
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        let mut counted = vec![
            ("retries and hedges", self.repeated),
            ("failed attempts", self.failed),
            ("highest load of a backend", self.highest_load.into()),
        ];
        let rejected = self.conduct.as_ref().map(|conduct| conduct.rejected).filter(|rejected| *rejected > 0);
        counted.extend(rejected.map(|rejected| ("rejected attempts", rejected)));
        counted
    }
}
