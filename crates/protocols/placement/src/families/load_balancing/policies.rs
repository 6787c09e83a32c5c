//! The property that defines each policy, beyond the limits in `choices`.

use super::checks::Check;
use super::choices::{Choice, Choices};
use super::facts::{Policy, RING_POINTS};
use super::uniform::Uniformity;
use super::windows::find_start;
use crate::families::placement::{key_position, point_position};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::Key;
use std::collections::VecDeque;

/// What the policies of one balancer depend on.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Policies {
    node: NodeId,
    policy: Policy,
    /// The points of each backend, for consistent hashing.
    points: SortedMap<NodeId, Vec<u64>>,
    /// The backends whose reports have not been used, oldest first.
    idle: VecDeque<NodeId>,
    /// The choices of the current window, as positions among the healthy backends.
    turns: Vec<usize>,
    /// The turn at which the order of the policy began in the last window.
    start: usize,
}

impl Policies {
    pub fn new(node: NodeId, policy: Policy, backends: impl Iterator<Item = NodeId>) -> Self {
        let mut points = SortedMap::new();
        if policy == Policy::BoundedHashing {
            for backend in backends {
                points.insert(backend, (0..RING_POINTS).map(|number| point_position(backend, number, 0)).collect());
            }
        }
        Policies { node, policy, points, idle: VecDeque::new(), turns: Vec::new(), start: 0 }
    }

    /// Handles the report of an idle backend.
    pub fn offered(&mut self, backend: NodeId) {
        if !self.idle.contains(&backend) {
            self.idle.push_back(backend);
        }
    }

    /// Handles a change of a weight, which begins a new window.
    pub fn rated(&mut self) {
        self.turns.clear();
    }

    /// Checks the choice of a healthy backend. `known` is the state before it.
    pub fn check(
        &mut self,
        choice: Choice,
        key: Key,
        known: &Choices,
        uniformity: &mut Uniformity,
        results: &mut CheckResults,
    ) {
        match self.policy {
            // `choices` checks everything that defines these.
            Policy::Random | Policy::RoundRobin => {}
            Policy::ClassicWeighted | Policy::SmoothWeighted | Policy::EarliestDeadline => {
                self.weighted(choice.backend, known, results);
            }
            Policy::LeastConnections => note_tie(choice.backend, known, uniformity, results),
            Policy::TwoChoices => note_pair(choice, known, uniformity, results),
            Policy::BoundedHashing => self.hashed(choice.backend, key, known, results),
            Policy::JoinIdleQueue => self.idle_first(choice.backend, known, uniformity, results),
        }
    }

    fn weighted(&mut self, backend: NodeId, known: &Choices, results: &mut CheckResults) {
        self.turns.push(known.place(backend));
        let (divisor, length) = known.window();
        if self.turns.len() < length as usize {
            return;
        }

        let weights: Vec<u64> = known.healthy.values().map(|weight| (weight / divisor).into()).collect();
        let start = find_start(self.policy, &weights, &self.turns, self.start);
        results.require(Check::WeightedOrder as usize, start.is_some(), || {
            let backends: Vec<&NodeId> = known.healthy.keys().collect();
            let turns: Vec<&NodeId> = self.turns.iter().map(|place| backends[*place]).collect();
            evidence!(
                "wrong-order",
                "{} chose {turns:?}, which is not the order of its policy for the weights {weights:?}",
                self.node
            )
        });

        self.start = start.unwrap_or(0);
        self.turns.clear();
    }

    fn hashed(&self, backend: NodeId, key: Key, known: &Choices, results: &mut CheckResults) {
        let position = key_position(key.0);
        let distance = |other: &NodeId| self.points[other].iter().map(|point| point.wrapping_sub(position)).min();

        let most = known.bound();
        let with_room = known.healthy.keys().copied().filter(|other| known.load(*other) <= most);
        let nearest = with_room.min_by_key(distance).expect("one is not above the average");
        results.require(Check::RingOrder as usize, backend == nearest, || {
            evidence!(
                "not-nearest",
                "{} chose {backend} for {key}, but the first backend with room is {nearest}",
                self.node
            )
        });
    }

    fn idle_first(
        &mut self,
        backend: NodeId,
        known: &Choices,
        uniformity: &mut Uniformity,
        results: &mut CheckResults,
    ) {
        // A report expires if its backend is unhealthy at its turn.
        let oldest = std::iter::from_fn(|| self.idle.pop_front()).find(|idle| known.healthy.contains_key(idle));
        let Some(oldest) = oldest else {
            return uniformity.note("backends", known.place(backend), known.healthy.len(), results);
        };

        results.require(Check::IdleFirst as usize, backend == oldest, || {
            evidence!("idle-ignored", "{} chose {backend}, although {oldest} has reported that it is idle", self.node)
        });
    }
}

/// Each of the least loaded backends has the same chance.
fn note_tie(backend: NodeId, known: &Choices, uniformity: &mut Uniformity, results: &mut CheckResults) {
    let tied = known.healthy.keys().filter(|other| known.load(**other) == known.load(backend));
    let place = tied.clone().filter(|other| **other < backend).count();
    uniformity.note("equally loaded backends", place, tied.count(), results);
}

/// Each pair of backends has the same chance.
fn note_pair(choice: Choice, known: &Choices, uniformity: &mut Uniformity, results: &mut CheckResults) {
    /// A larger cluster has so many pairs that no run could tell a bias. It would only waste memory.
    const BACKENDS_MAX: usize = 64;

    let count = known.healthy.len();
    let Some(rival) = choice.rival.filter(|rival| *rival != choice.backend && known.healthy.contains_key(rival)) else {
        return;
    };
    if count > BACKENDS_MAX {
        return;
    }

    let lower = known.place(choice.backend.min(rival));
    let higher = known.place(choice.backend.max(rival));
    uniformity.note("pairs of backends", higher * (higher - 1) / 2 + lower, count * (count - 1) / 2, results);
}
