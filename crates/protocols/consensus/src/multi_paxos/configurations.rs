//! The configuration of each slot.

use splitbrain_core::node::{NodeId, debug_is_display};
use splitbrain_families::replicated_log::{Configuration, Index, NodeSet};
use std::fmt;

/// The configurations of all slots that a node does not know to be chosen. "The current set of servers can be made part
/// of the state" (Lamport 2001, section 3), so snapshots contain it. It is empty until the node learns the first slot.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Configurations {
    /// Each configuration with the first slot where it applies, in ascending order.
    by_slot: Vec<(Index, Configuration)>,
}

impl Configurations {
    /// Returns the configuration of a slot, or `None` if the node does not know it.
    pub fn at(&self, slot: Index) -> Option<&Configuration> {
        self.by_slot.iter().rev().find(|(from, _)| *from <= slot).map(|(_, configuration)| configuration)
    }

    /// Adds a chosen configuration, which applies from slot `from`.
    pub fn add(&mut self, from: Index, configuration: Configuration) {
        self.by_slot.push((from, configuration));
    }

    /// Removes configurations that apply only to slots before `slot`.
    pub fn forget_before(&mut self, slot: Index) {
        let over = self.by_slot.iter().skip(1).take_while(|(from, _)| *from <= slot).count();
        self.by_slot.drain(..over);
    }

    /// Returns the latest configuration and the first slot where it applies.
    pub fn last(&self) -> Option<(Index, &Configuration)> {
        self.by_slot.last().map(|(from, configuration)| (*from, configuration))
    }

    /// Iterates over all configurations in the order of their slots.
    pub fn all(&self) -> impl Iterator<Item = &Configuration> {
        self.by_slot.iter().map(|(_, configuration)| configuration)
    }

    /// Returns all nodes that vote in at least one slot that may be open.
    pub fn voters(&self) -> NodeSet {
        self.all().fold(NodeSet::default(), |all, configuration| all.union(configuration.voters))
    }

    /// Whether the node votes in at least one slot that may be open.
    pub fn has(&self, node: NodeId) -> bool {
        self.voters().has(node)
    }
}

impl fmt::Display for Configurations {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let each: Vec<String> = self.by_slot.iter().map(|(from, members)| format!("{members} from {from}")).collect();
        f.write_str(&each.join(", "))
    }
}

debug_is_display!(Configurations);

#[cfg(test)]
mod tests {
    use super::*;

    fn of(nodes: &[u32]) -> Configuration {
        Configuration::of(nodes.iter().map(|node| NodeId::new(node - 1)).collect())
    }

    #[test]
    fn each_slot_has_its_configuration() {
        let mut known = Configurations::default();
        assert_eq!(known.at(Index(1)), None);
        for (from, nodes) in [(1, [1, 2]), (7, [2, 3]), (9, [3, 4])] {
            known.add(Index(from), of(&nodes));
        }
        let at = |known: &Configurations, slot| known.at(Index(slot)).copied();
        assert_eq!(
            (at(&known, 6), at(&known, 7), at(&known, 8)),
            (Some(of(&[1, 2])), Some(of(&[2, 3])), at(&known, 7))
        );
        assert_eq!(known.voters().to_string(), "{n1,n2,n3,n4}");
        known.forget_before(Index(7));
        assert_eq!(known.to_string(), "{n2,n3} from i7, {n3,n4} from i9");
        assert!(!known.has(NodeId::new(0)) && known.has(NodeId::new(1)));
        known.forget_before(Index(20));
        assert_eq!(known.last(), Some((Index(9), &of(&[3, 4]))));
    }
}
