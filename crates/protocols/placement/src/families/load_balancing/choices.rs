//! What one balancer knows about its backends, and which choices each policy then allows.

use super::facts::{Check, Policy};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::oracle::CheckResults;

/// The evidence of the statistical checks, from all balancers together.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Statistics {
    /// For each number of healthy backends, all random choices and those of each position.
    random: SortedMap<usize, (u64, Vec<u64>)>,
    /// How many free choices in a row have taken the first backend, and the odds against this, in units of 2^-16.
    streak: Option<(u32, u128)>,
}

impl Statistics {
    /// Notes a choice that takes the first backend with probability `part / whole`.
    fn free_choice(&mut self, is_first: bool, (part, whole): (u32, u32), results: &mut CheckResults) {
        let (length, odds) = self.streak.unwrap_or((0, 1 << 16));
        self.streak = is_first.then(|| (length + 1, odds.saturating_mul(whole.into()) / u128::from(part)));
        results.require(Check::NoHerd as usize, self.streak.is_none_or(|(_, odds)| odds < 1 << 56), || {
            format!("{} free choices in a row went to the first of the best backends", length + 1)
        });
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Choices {
    /// The healthy backends with their current weights.
    pub healthy: SortedMap<NodeId, u32>,
    pub open: SortedMap<NodeId, u32>,
    last: Option<NodeId>,
    /// The choices since the last change of a weight: all, those in the current window, and those in a row.
    count: u64,
    window: SortedMap<NodeId, u32>,
    run: u32,
}

impl Choices {
    pub fn load(&self, backend: NodeId) -> u32 {
        self.open.get(&backend).copied().unwrap_or(0)
    }

    pub fn set_weight(&mut self, backend: NodeId, weight: u32) {
        if weight == 0 {
            self.healthy.remove(&backend)
        } else {
            self.healthy.insert(backend, weight)
        };
        (self.count, self.window, self.run) = Default::default();
    }

    fn weighted(
        &mut self,
        policy: Policy,
        node: NodeId,
        backend: NodeId,
        statistics: &mut Statistics,
        results: &mut CheckResults,
    ) {
        let divisor = self.healthy.values().copied().fold(0, greatest_common_divisor);
        let (weight, sum) = (self.healthy[&backend] / divisor, self.healthy.values().sum::<u32>() / divisor);
        if self.count == 0
            && let Some((first, most)) = self.healthy.iter().rev().max_by_key(|(_, weight)| **weight)
        {
            statistics.free_choice(*first == backend, (most / divisor, sum), results);
        }
        if self.count.is_multiple_of(sum.into()) {
            self.window.clear();
        }
        let picks = self.window.entry(backend).or_default();
        *picks += 1;
        results.require(Check::Window as usize, *picks <= weight, || {
            format!("{node} chose {backend} {picks} times in a window of {sum}, expected {weight}")
        });
        self.run = if self.last == Some(backend) { self.run + 1 } else { 1 };
        if policy == Policy::SmoothWeighted && weight < sum {
            let longest = weight.div_ceil(sum - weight) + 2;
            results.require(Check::ShortRuns as usize, self.run <= longest, || {
                format!("{node} chose {backend} {} times in a row, expected at most {longest}", self.run)
            });
        }
    }

    /// Checks the choice of a healthy backend.
    pub fn check(
        &mut self,
        policy: Policy,
        node: NodeId,
        (backend, rival): (NodeId, Option<NodeId>),
        statistics: &mut Statistics,
        results: &mut CheckResults,
    ) {
        let (count, load) = (self.healthy.len(), self.load(backend));
        let at_most = |most: u32, results: &mut CheckResults| {
            results.require(Check::LeastLoaded as usize, load <= most, || {
                format!("{node} chose {backend} with {load} open attempts, expected one with at most {most}")
            })
        };
        match policy {
            Policy::RoundRobin => {
                if let Some(last) = self.last {
                    let (next, _) = self
                        .healthy
                        .range(last..)
                        .find(|(other, _)| **other != last)
                        .or(self.healthy.first_key_value())
                        .expect("one is healthy");
                    results.require(Check::FairTurns as usize, *next == backend, || {
                        format!("{node} chose {backend} after {last}, but it was the turn of {next}")
                    });
                }
            }
            Policy::ClassicWeighted | Policy::SmoothWeighted | Policy::EarliestDeadline => {
                self.weighted(policy, node, backend, statistics, results)
            }
            Policy::Random => {
                let (all, each) = statistics.random.entry(count).or_insert_with(|| (0, vec![0; count]));
                let own = &mut each[self.healthy.range(..backend).count()];
                (*all, *own) = (*all + 1, *own + 1);
                // An excess of t in n choices has a probability of at most exp(-2t²/n).
                let is_likely = own.saturating_sub(all.div_ceil(count as u64)).pow(2) <= 14 * *all;
                results.require(Check::Uniform as usize, is_likely, || {
                    format!("one of {count} backends got {own} of {all} random choices")
                });
            }
            Policy::LeastConnections => {
                let loads = || self.healthy.keys().map(|other| (self.load(*other), *other));
                let (least, first) = loads().min().expect("one is healthy");
                at_most(least, results);
                statistics.free_choice(
                    first == backend,
                    (1, loads().filter(|(load, _)| *load == least).count() as u32),
                    results,
                );
            }
            Policy::TwoChoices => {
                let rival = rival.filter(|rival| *rival != backend && self.healthy.contains_key(rival));
                results.require(Check::Distinct as usize, rival.is_some() || count == 1, || {
                    format!("{node} compared {backend} with no other of {count} backends")
                });
                at_most(rival.map_or(load, |rival| self.load(rival)), results);
            }
            Policy::BoundedHashing => at_most(
                ((self.healthy.keys().map(|other| self.load(*other)).sum::<u32>() + 1) * 5 - 1) / (4 * count as u32),
                results,
            ),
            Policy::JoinIdleQueue => {}
        }
        (self.last, self.count) = (Some(backend), self.count + 1);
    }
}

fn greatest_common_divisor(a: u32, b: u32) -> u32 {
    if b == 0 { a } else { greatest_common_divisor(b, a % b) }
}
