//! The policies. Each picks one of the healthy backends.

use super::Bug;
use super::health::Pool;
use super::node::Cx;
use super::weights::window;
use crate::families::load_balancing::{Op, Policy, RING_POINTS};
use crate::parts::placement::{Member, Ring};
use splitbrain_core::node::NodeId;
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

/// The result of a policy.
#[derive(Clone, Copy, Debug)]
pub struct Choice {
    pub backend: NodeId,
    /// The other one of two choices.
    pub rival: Option<NodeId>,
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
            Policy::BoundedHashing => Picker::BoundedHashing(Ring::of(
                pool.healthy.iter().copied().map(Member::plain),
                RING_POINTS,
                u64::BITS,
            )),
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

    /// Chooses a healthy backend. Returns `None` if there is none.
    pub fn pick(&mut self, pool: &Pool, op: Op, cx: Cx) -> Option<Choice> {
        if pool.healthy.is_empty() {
            return None;
        }

        let backend = match self {
            Picker::Random => random(pool, cx)?,
            Picker::RoundRobin(last) => *last.insert(round_robin(*last, &pool.healthy, cx)),
            Picker::Weighted(order, next) => weighted(order, next, pool, cx),
            Picker::LeastConnections => least_connections(pool, cx),
            Picker::TwoChoices => return Some(two_choices(pool, cx)),
            Picker::BoundedHashing(ring) => bounded_hashing(ring, pool, op, cx),
            Picker::JoinIdleQueue(idle) => join_idle_queue(idle, pool, cx),
        };
        Some(Choice { backend, rival: None })
    }
}

fn any(backends: &[NodeId], cx: Cx) -> NodeId {
    backends[cx.choose(backends.len() as u64) as usize]
}

fn random(pool: &Pool, cx: Cx) -> Option<NodeId> {
    let bugs = &cx.config().bugs;
    let count = pool.healthy.len();
    if count < pool.backends.len() && bugs.makes(Bug::FilteredAfterPick) {
        let all: Vec<NodeId> = pool.backends.keys().copied().collect();
        return Some(any(&all, cx)).filter(|backend| pool.is_healthy(*backend));
    }
    if bugs.makes_if(Bug::ModuloBias, || !256_usize.is_multiple_of(count)) {
        let byte = cx.choose(256) as usize;
        return Some(pool.healthy[byte % count]);
    }

    Some(any(&pool.healthy, cx))
}

/// Takes the backend after the last one, which may have become unhealthy.
fn round_robin(last: Option<NodeId>, healthy: &[NodeId], cx: Cx) -> NodeId {
    // Balancers that start together must not all begin with the same backend.
    let Some(last) = last else { return any(healthy, cx) };
    healthy[healthy.partition_point(|backend| *backend <= last) % healthy.len()]
}

/// Takes the next turn of the window. After a change of the weights, computes the window first.
fn weighted(order: &mut Vec<NodeId>, next: &mut usize, pool: &Pool, cx: Cx) -> NodeId {
    let config = cx.config();
    if order.is_empty() {
        let weights: Vec<u32> = pool.healthy.iter().map(|backend| pool.backends[backend].current_weight()).collect();
        order.extend(window(&weights, config).into_iter().map(|place| pool.healthy[place]));

        // All balancers compute the same window, so each begins at a random turn.
        *next = if config.bugs.makes(Bug::HeaviestAlwaysFirst) { 0 } else { cx.choose(order.len() as u64) as usize };
    }

    let backend = order[*next % order.len()];
    *next += 1;
    backend
}

fn least_connections(pool: &Pool, cx: Cx) -> NodeId {
    let least = pool.healthy.iter().map(|backend| pool.load(*backend)).min();
    let mut best = pool.healthy.iter().filter(|backend| Some(pool.load(**backend)) == least);

    // With a fixed order among ties, all balancers would rush to the same backend.
    let ties = if cx.config().bugs.makes(Bug::TiesGoToFirst) { 1 } else { best.clone().count() };
    *best.nth(cx.choose(ties as u64) as usize).expect("one has the least load")
}

fn two_choices(pool: &Pool, cx: Cx) -> Choice {
    let count = pool.healthy.len();
    let first = cx.choose(count as u64) as usize;

    // The second backend is one of the others, if there are any.
    let skipped = usize::from(count > 1 && !cx.config().bugs.makes(Bug::SameBackendTwice));
    let second = (first + skipped + cx.choose((count - skipped) as u64) as usize) % count;

    let mut both = [pool.healthy[first], pool.healthy[second]];
    both.sort_by_key(|backend| pool.load(*backend));
    Choice { backend: both[0], rival: Some(both[1]) }
}

/// Walks the ring from the key to the first backend with room.
fn bounded_hashing(ring: &Ring, pool: &Pool, op: Op, cx: Cx) -> NodeId {
    let key = if cx.config().bugs.makes(Bug::RequestNumberHashed) { op.number } else { op.key.0.into() };

    // The capacity is 5/4 of the average load, including this attempt.
    let total: u32 = pool.healthy.iter().map(|backend| pool.load(*backend)).sum();
    let capacity = ((total + 1) * 5).div_ceil(4 * pool.healthy.len() as u32);

    let has_room = |backend: &NodeId| pool.is_healthy(*backend) && pool.load(*backend) < capacity;
    ring.walk(key).find(has_room).expect("one is below the average")
}

/// Takes the backend that has been idle for the longest time, or else a random one.
fn join_idle_queue(idle: &mut VecDeque<NodeId>, pool: &Pool, cx: Cx) -> NodeId {
    while let Some(backend) = idle.pop_front() {
        // The backend may have failed after its report.
        if pool.is_healthy(backend) {
            return backend;
        }
    }
    any(&pool.healthy, cx)
}
