//! The configurations of the nodes.

use crate::erased::Variants;
use splitbrain_core::node::{Node, NodeId};
use splitbrain_core::spec::salt::add_salt;
use std::sync::Arc;

pub(crate) struct Settings<N: Node> {
    pub configs: Vec<N::Config>,
    /// `None` if all nodes always have the first configuration.
    pub variants: Option<Arc<Variants>>,
    /// The salt of the run.
    pub salt: u64,
    /// Returns how often the planted bugs of a configuration have acted.
    pub count_bugs: fn(&N::Config) -> u64,
}

impl<N: Node> Settings<N> {
    /// Returns the number of the configuration with which a node begins.
    pub fn first(&self, node: NodeId) -> usize {
        self.variants.as_ref().and_then(|variants| variants.first.get(&node)).copied().unwrap_or(0)
    }

    /// Returns the number of the configuration that follows from a change, or `None` if the change is unknown.
    pub fn after(&self, config: usize, change: &str) -> Option<usize> {
        let variants = self.variants.as_ref()?;
        Some(variants.after[config][variants.changes.iter().position(|known| known == change)?])
    }

    /// Returns the configuration for the oracle.
    pub fn described(&self) -> Option<serde_json::Value> {
        let mut config = match &self.variants {
            Some(variants) => variants.described.clone()?,
            None => N::configuration(&self.configs[0])?,
        };
        add_salt(&mut config, self.salt);
        Some(config)
    }

    #[cold]
    pub fn bugs_acted(&self) -> u64 {
        self.configs.iter().map(self.count_bugs).sum()
    }
}
