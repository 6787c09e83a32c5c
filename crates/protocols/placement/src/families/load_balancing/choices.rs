//! What one balancer knows about its backends, and which choices each policy then allows.

use super::checks::Check;
use super::facts::Policy;
use super::uniform::Uniformity;
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// A choice of a balancer.
#[derive(Clone, Copy, Debug)]
pub(super) struct Choice {
    pub backend: NodeId,
    /// The other one of two choices.
    pub rival: Option<NodeId>,
}

/// The evidence of the statistical checks, from all balancers together.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Statistics {
    pub uniformity: Uniformity,
    /// How many free choices in a row have taken the first backend, and the odds against this, in units of 2^-16.
    streak: Option<(u32, u128)>,
}

impl Statistics {
    /// Notes a choice that takes the first backend with probability `part / whole`.
    fn free_choice(&mut self, is_first: bool, (part, whole): (u32, u32), results: &mut CheckResults) {
        let (length, odds) = self.streak.unwrap_or((0, 1 << 16));
        self.streak = is_first.then(|| (length + 1, odds.saturating_mul(whole.into()) / u128::from(part)));
        results.require(Check::NoHerd as usize, self.streak.is_none_or(|(_, odds)| odds < 1 << 56), || {
            evidence!("not-random", "{} free choices in a row went to the first of the best backends", length + 1)
        });
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Choices {
    node: NodeId,
    /// The healthy backends with their current weights.
    pub healthy: SortedMap<NodeId, u32>,
    pub open: SortedMap<NodeId, u32>,
    last: Option<NodeId>,
    /// The choices since the last change of a weight: all, those in the current window, and those in a row.
    count: u64,
    turns: SortedMap<NodeId, u32>,
    run: u32,
}

impl Choices {
    pub fn new(node: NodeId, healthy: SortedMap<NodeId, u32>) -> Self {
        Choices { node, healthy, ..Choices::default() }
    }

    pub fn load(&self, backend: NodeId) -> u32 {
        self.open.get(&backend).copied().unwrap_or(0)
    }

    /// Returns the position of a backend among the healthy ones.
    pub fn place(&self, backend: NodeId) -> usize {
        self.healthy.range(..backend).count()
    }

    /// Returns the greatest common divisor of the weights, and the length of a window.
    pub fn window(&self) -> (u32, u32) {
        let divisor = self.healthy.values().copied().fold(0, greatest_common_divisor);
        (divisor, self.healthy.values().sum::<u32>() / divisor)
    }

    /// Returns the highest load below 5/4 of the average, which includes the next attempt.
    pub fn bound(&self) -> u32 {
        let total: u32 = self.healthy.keys().map(|backend| self.load(*backend)).sum();
        ((total + 1) * 5 - 1) / (4 * self.healthy.len() as u32)
    }

    pub fn set_weight(&mut self, backend: NodeId, weight: u32) {
        if weight == 0 {
            self.healthy.remove(&backend);
        } else {
            self.healthy.insert(backend, weight);
        }

        self.count = 0;
        self.turns.clear();
        self.run = 0;
    }

    /// Checks the choice of a healthy backend.
    pub fn check(&mut self, policy: Policy, choice: Choice, statistics: &mut Statistics, results: &mut CheckResults) {
        let backend = choice.backend;
        match policy {
            Policy::Random => statistics.uniformity.note("backends", self.place(backend), self.healthy.len(), results),
            Policy::RoundRobin => self.in_turn(backend, results),
            Policy::ClassicWeighted | Policy::SmoothWeighted | Policy::EarliestDeadline => {
                self.weighted(policy, backend, statistics, results);
            }
            Policy::LeastConnections => self.least_loaded(backend, statistics, results),
            Policy::TwoChoices => self.better_of_two(choice, results),
            Policy::BoundedHashing => self.at_most(backend, self.bound(), results),
            Policy::JoinIdleQueue => {}
        }

        self.last = Some(backend);
        self.count += 1;
    }

    fn in_turn(&self, backend: NodeId, results: &mut CheckResults) {
        let Some(last) = self.last else { return };
        let later = self.healthy.range(last..).find(|(other, _)| **other != last);
        let (next, _) = later.or(self.healthy.first_key_value()).expect("one is healthy");
        results.require(Check::FairTurns as usize, *next == backend, || {
            evidence!("out-of-turn", "{} chose {backend} after {last}, but it was the turn of {next}", self.node)
        });
    }

    fn weighted(&mut self, policy: Policy, backend: NodeId, statistics: &mut Statistics, results: &mut CheckResults) {
        let node = self.node;
        let (divisor, sum) = self.window();
        let weight = self.healthy[&backend] / divisor;

        // Only the first choice after a change is free.
        if self.count == 0
            && let Some((first, most)) = self.healthy.iter().rev().max_by_key(|(_, weight)| **weight)
        {
            statistics.free_choice(*first == backend, (most / divisor, sum), results);
        }

        if self.count.is_multiple_of(sum.into()) {
            self.turns.clear();
        }
        let picks = self.turns.entry(backend).or_default();
        *picks += 1;
        results.require(Check::Window as usize, *picks <= weight, || {
            evidence!("wrong-weight", "{node} chose {backend} {picks} times in a window of {sum}, expected {weight}")
        });

        self.run = if self.last == Some(backend) { self.run + 1 } else { 1 };
        if policy == Policy::SmoothWeighted && weight < sum {
            let longest = weight.div_ceil(sum - weight) + 2;
            results.require(Check::ShortRuns as usize, self.run <= longest, || {
                evidence!("burst", "{node} chose {backend} {} times in a row, expected at most {longest}", self.run)
            });
        }
    }

    fn least_loaded(&self, backend: NodeId, statistics: &mut Statistics, results: &mut CheckResults) {
        let loads = || self.healthy.keys().map(|other| (self.load(*other), *other));
        let (least, first) = loads().min().expect("one is healthy");
        self.at_most(backend, least, results);

        let ties = loads().filter(|(load, _)| *load == least).count() as u32;
        statistics.free_choice(first == backend, (1, ties), results);
    }

    fn better_of_two(&self, Choice { backend, rival }: Choice, results: &mut CheckResults) {
        let count = self.healthy.len();
        let rival = rival.filter(|rival| *rival != backend && self.healthy.contains_key(rival));
        results.require(Check::Distinct as usize, rival.is_some() || count == 1, || {
            evidence!("not-compared", "{} compared {backend} with no other of {count} backends", self.node)
        });
        self.at_most(backend, self.load(rival.unwrap_or(backend)), results);
    }

    fn at_most(&self, backend: NodeId, most: u32, results: &mut CheckResults) {
        let load = self.load(backend);
        results.require(Check::LeastLoaded as usize, load <= most, || {
            evidence!(
                "not-least-loaded",
                "{} chose {backend} with {load} open attempts, expected one with at most {most}",
                self.node
            )
        });
    }
}

fn greatest_common_divisor(a: u32, b: u32) -> u32 {
    if b == 0 { a } else { greatest_common_divisor(b, a % b) }
}
