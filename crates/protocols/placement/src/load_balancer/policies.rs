//! The policies. Each picks one of the healthy backends.

use super::Bug;
use super::health::Pool;
use super::node::Cx;
use crate::families::load_balancing::Policy;
use crate::parts::placement::{Member, Ring};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::NodeId;
use splitbrain_families::store::Key;
use std::collections::VecDeque;

/// The state of a policy.
#[derive(Clone, Debug)]
pub enum Picker {
    Random,
    RoundRobin(Option<NodeId>),
    /// The choices of one window, and the position in it.
    Weighted(Vec<NodeId>, usize),
    LeastConnections,
    TwoChoices,
    BoundedHashing(Ring),
    JoinIdleQueue(VecDeque<NodeId>),
}

fn any(backends: &[NodeId], cx: Cx) -> NodeId {
    backends[cx.choose(backends.len() as u64) as usize]
}

/// Returns the choices of one window, as positions in `weights`.
fn window(weights: &[u32], cx: Cx) -> Vec<usize> {
    let (policy, least) = (cx.config().policy, weights.iter().copied().min().unwrap_or(1));
    let divisor =
        (1..=least).rfind(|divisor| weights.iter().all(|weight| weight.is_multiple_of(*divisor))).unwrap_or(1);
    let weights: Vec<i64> = weights.iter().map(|weight| (weight / divisor).into()).collect();
    let mut turns: Vec<(usize, i64)> =
        weights.iter().enumerate().flat_map(|(place, weight)| (1..=*weight).map(move |turn| (place, turn))).collect();
    if policy == Policy::EarliestDeadline {
        // Turn k of a backend with weight w has the deadline k / w.
        turns.compact_sort_by(|one, other| (one.1 * weights[other.0]).cmp(&(other.1 * weights[one.0])));
    } else if policy == Policy::SmoothWeighted && !cx.config().bugs.makes(Bug::WeightsServedInBursts) {
        // Every backend gains its weight. The richest one is chosen, and pays the sum of all weights.
        let (mut credit, sum) = (vec![0; weights.len()], turns.len() as i64);
        for (chosen, _) in &mut turns {
            credit.iter_mut().zip(&weights).for_each(|(credit, weight)| *credit += weight);
            *chosen = (0..credit.len()).rev().max_by_key(|place| credit[*place]).unwrap_or(0);
            credit[*chosen] -= sum;
        }
    }
    turns.into_iter().map(|(place, _)| place).collect()
}

impl Picker {
    pub fn new(policy: Policy, pool: &Pool) -> Self {
        match policy {
            Policy::Random => Picker::Random,
            Policy::RoundRobin => Picker::RoundRobin(None),
            Policy::ClassicWeighted | Policy::SmoothWeighted | Policy::EarliestDeadline => {
                Picker::Weighted(Vec::new(), 0)
            }
            Policy::LeastConnections => Picker::LeastConnections,
            Policy::TwoChoices => Picker::TwoChoices,
            Policy::BoundedHashing => {
                Picker::BoundedHashing(Ring::of(pool.healthy.iter().copied().map(Member::plain), 16, 64))
            }
            Policy::JoinIdleQueue => Picker::JoinIdleQueue(VecDeque::new()),
        }
    }

    /// Takes note that the health or the weight of a backend has changed.
    pub fn changed(&mut self, cx: Cx) {
        if let Picker::Weighted(order, _) = self {
            order.clear();
        } else if let Picker::RoundRobin(last) = self
            && cx.config().bugs.makes(Bug::UpdateResetsTurn)
        {
            *last = Some(cx.id());
        }
    }

    pub fn on_idle(&mut self, backend: NodeId) {
        if let Picker::JoinIdleQueue(idle) = self
            && !idle.contains(&backend)
        {
            idle.push_back(backend);
        }
    }

    /// Returns a backend, and the other one of two choices. At least one backend must be healthy.
    pub fn pick(&mut self, pool: &Pool, key: Key, cx: Cx) -> (NodeId, Option<NodeId>) {
        let (healthy, bugs, count) = (&pool.healthy[..], &cx.config().bugs, pool.healthy.len());
        let load = |backend: &NodeId| pool.backends[backend].in_flight;
        let chosen = match self {
            Picker::Random if count < pool.backends.len() && bugs.makes(Bug::FilteredAfterPick) => {
                any(&pool.backends.keys().copied().collect::<Vec<_>>(), cx)
            }
            Picker::Random if !count.is_power_of_two() && bugs.makes(Bug::ModuloBias) => {
                healthy[cx.choose(count.next_power_of_two() as u64) as usize % count]
            }
            Picker::Random | Picker::RoundRobin(None) => any(healthy, cx),
            Picker::RoundRobin(Some(last)) => healthy[healthy.partition_point(|backend| backend <= last) % count],
            Picker::Weighted(order, next) => {
                if order.is_empty() {
                    let weights: Vec<u32> =
                        healthy.iter().map(|backend| pool.backends[backend].current_weight()).collect();
                    order.extend(window(&weights, cx).into_iter().map(|place| healthy[place]));
                    *next =
                        if bugs.makes(Bug::HeaviestAlwaysFirst) { 0 } else { cx.choose(order.len() as u64) as usize };
                }
                *next += 1;
                order[(*next - 1) % order.len()]
            }
            Picker::LeastConnections => {
                let least = healthy.iter().map(load).min();
                let mut best = healthy.iter().filter(|backend| Some(load(backend)) == least);
                let ties = if bugs.makes(Bug::TiesGoToFirst) { 1 } else { best.clone().count() };
                *best.nth(cx.choose(ties as u64) as usize).expect("one has the least load")
            }
            Picker::TwoChoices => {
                let (first, apart) =
                    (cx.choose(count as u64) as usize, usize::from(count > 1 && !bugs.makes(Bug::SameBackendTwice)));
                let mut both =
                    [healthy[first], healthy[(first + apart + cx.choose((count - apart) as u64) as usize) % count]];
                both.compact_sort_by_key(load);
                return (both[0], Some(both[1]));
            }
            Picker::BoundedHashing(ring) => {
                let capacity = ((healthy.iter().map(load).sum::<u32>() + 1) * 5).div_ceil(4 * count as u32);
                ring.walk(key.0.into())
                    .find(|backend| pool.is_healthy(*backend) && load(backend) < capacity)
                    .expect("one is below the average")
            }
            Picker::JoinIdleQueue(idle) => std::iter::from_fn(|| idle.pop_front())
                .find(|backend| pool.is_healthy(*backend))
                .unwrap_or_else(|| any(healthy, cx)),
        };
        if let Picker::RoundRobin(last) = self {
            *last = Some(chosen);
        }
        (chosen, None)
    }
}
