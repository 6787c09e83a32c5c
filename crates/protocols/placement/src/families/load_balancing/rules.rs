//! What the family reads from the configuration of a protocol.

use super::facts::Policy;
use serde::Deserialize;
use splitbrain_core::node::{Nanos, NodeId, Span};

/// The settings that every protocol of the family has.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Rules {
    pub balancers: usize,
    pub policy: Policy,
    weights: Vec<u32>,
    pub fan_out: u32,
    pub retries: u32,
    pub retry_budget: Option<u64>,
    pub hedge: Option<Nanos>,
    pub unhealthy_after: u32,
}

impl Rules {
    pub fn weight(&self, backend: NodeId) -> u32 {
        let place = backend.index().saturating_sub(self.balancers);
        self.weights.get(place % self.weights.len().max(1)).copied().unwrap_or(1)
    }

    pub fn backends(&self, nodes: u32) -> impl Iterator<Item = NodeId> + use<> {
        NodeId::all(nodes).skip(self.balancers)
    }
}

/// The further settings of a protocol that reports its inputs.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Mechanisms {
    pub service: Service,
    pub queue: Option<usize>,
    pub timeout: Nanos,
    pub probe_every: Nanos,
    pub eject_after: Option<u32>,
    pub slow_start: bool,
}

/// The time that a backend needs for a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Service {
    Constant(Nanos),
    Exponential(Nanos),
    Bimodal { fast: Nanos, slow: Nanos },
}

impl Service {
    /// Returns the shortest and the longest time.
    pub fn span(self) -> Span {
        match self {
            Service::Constant(time) => time.into(),
            // A longer time has a probability of e^-40.
            Service::Exponential(mean) => Span::new(Nanos::ZERO, mean * 40),
            Service::Bimodal { fast, slow } => Span::new(fast.min(slow), fast.max(slow)),
        }
    }
}
