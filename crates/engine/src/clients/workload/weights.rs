//! How often clients draw each operation of their family.

use crate::config::WorkloadConfig;
use splitbrain_core::spec::outline::Outline;

pub(super) struct Weights {
    pub weights: Vec<u64>,
    /// Those of the operations that prove progress. If the mix has none, each of them is equally likely.
    pub fresh_weights: Vec<u64>,
    /// Whether the mix has such an operation.
    pub has_progress: bool,
}

impl Weights {
    pub fn of(family: &Outline, config: &WorkloadConfig) -> Self {
        let weight = |name: &&str| match config.mix.get(*name) {
            Some(weight) => u64::from(*weight),
            None => u64::from(config.mix.is_empty()),
        };
        let proves = |name: &&str| u64::from(family.proving.contains(name));

        let names = || family.operations.iter();
        let has_progress = names().any(|name| weight(name) * proves(name) > 0);
        let fresh_weights = names().map(|name| proves(name) * if has_progress { weight(name) } else { 1 }).collect();
        Weights { weights: names().map(weight).collect(), fresh_weights, has_progress }
    }
}
