//! The configurations of the nodes.

use crate::erased::Variants;
use splitbrain_core::node::{BugCount, Node, NodeId};
use splitbrain_core::spec::salt::add_salt;
use std::sync::Arc;

/// A change from one configuration to another, by their numbers.
pub(crate) struct Derived {
    before: usize,
    change: String,
    after: usize,
}

pub(crate) struct Settings<N: Node> {
    pub configs: Vec<N::Config>,
    /// `None` if all nodes always have the first configuration.
    pub variants: Option<Arc<Variants>>,
    /// The changes that [`Variants::derive`] has made in this run.
    pub derived: Vec<Derived>,
    /// The salt of the run.
    pub salt: u64,
    /// Returns how often the planted bugs of a configuration have acted.
    pub count_bugs: fn(&N::Config) -> Vec<BugCount>,
}

impl<N: Node> Settings<N> {
    /// Returns the number of the configuration with which a node begins.
    pub fn first(&self, node: NodeId) -> usize {
        self.variants.as_ref().and_then(|variants| variants.first.get(&node)).copied().unwrap_or(0)
    }

    /// Returns the number of the configuration that follows from a change, or `None` if it is not known yet.
    pub fn after(&self, config: usize, change: &str) -> Option<usize> {
        known_after(self.variants.as_ref()?, &self.derived, config, change)
    }

    /// Returns the number of the configuration that follows from a change, and derives an unknown one if it can.
    #[cold]
    pub fn apply(&mut self, before: usize, change: &str) -> Result<usize, String> {
        if let Some(after) = self.after(before, change) {
            return Ok(after);
        }
        let (derive, nodes) = self.variants.as_ref().and_then(|variants| variants.derive).ok_or_else(String::new)?;
        let config = derive(&self.configs[before], change, nodes)?;

        let after = self.configs.len();
        self.configs.push(*config.downcast().expect("a configuration of this protocol"));
        self.derived.push(Derived { before, change: change.to_owned(), after });
        Ok(after)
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
    pub fn bug_counts(&self) -> Vec<BugCount> {
        self.configs.iter().flat_map(self.count_bugs).collect()
    }
}

fn known_after(variants: &Variants, derived: &[Derived], config: usize, change: &str) -> Option<usize> {
    let declared = variants.after.get(config).zip(variants.changes.iter().position(|known| known == change));
    let derived = || derived.iter().find(|known| known.before == config && known.change == change);
    declared.map(|(after, place)| after[place]).or_else(|| Some(derived()?.after))
}
