//! The members of a cluster, as stored in log entries.

use splitbrain_core::node::{NodeId, debug_is_display, serialised_as_text};
use std::fmt;

/// A set of nodes. It can contain only the first [`NodeSet::NODES_MAX`] nodes. This keeps it small, because every log
/// entry contains a copy.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeSet(u64);

impl NodeSet {
    /// The maximum size of a cluster with changing membership.
    pub const NODES_MAX: u32 = 64;

    /// Returns whether the set contains the node.
    pub fn has(self, node: NodeId) -> bool {
        node.index() < Self::NODES_MAX as usize && self.0 >> node.index() & 1 == 1
    }

    /// Returns the set with this node added.
    ///
    /// # Panics
    /// Panics if the node is not one of the first [`NodeSet::NODES_MAX`].
    pub fn with(self, node: NodeId) -> Self {
        assert!(node.index() < Self::NODES_MAX as usize, "{node} is too far for a set of nodes");
        NodeSet(self.0 | 1 << node.index())
    }

    /// Returns the nodes that are in at least one of the two sets.
    pub fn union(self, other: NodeSet) -> Self {
        NodeSet(self.0 | other.0)
    }

    /// Returns the nodes that are not in `other`.
    pub fn without(self, other: NodeSet) -> Self {
        NodeSet(self.0 & !other.0)
    }

    /// Returns whether the set is empty.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Returns the number of nodes in the set.
    pub fn count(self) -> u32 {
        self.0.count_ones()
    }

    /// Iterates over the nodes in ascending order.
    pub fn nodes(self) -> impl Iterator<Item = NodeId> {
        let mut rest = self.0;
        std::iter::from_fn(move || {
            let lowest = rest.trailing_zeros();
            rest &= rest.checked_sub(1)?;
            Some(NodeId::new(lowest))
        })
    }
}

impl FromIterator<NodeId> for NodeSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> Self {
        nodes.into_iter().fold(NodeSet::default(), NodeSet::with)
    }
}

/// The members of a cluster and their roles.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Configuration {
    /// The nodes that vote. In a joint configuration, the old voters.
    pub voters: NodeSet,
    /// The new voters of a joint configuration. Otherwise empty. Elections and commitment then need separate majorities
    /// of the old and the new voters (Ongaro & Ousterhout 2014, section 6).
    pub joining: NodeSet,
    /// The nodes that receive the log but do not vote.
    pub learners: NodeSet,
}

impl Configuration {
    /// Creates a configuration with these voters and no other nodes.
    pub fn of(voters: NodeSet) -> Self {
        Configuration { voters, ..Configuration::default() }
    }

    /// Returns whether this is a joint configuration.
    pub fn is_joint(&self) -> bool {
        !self.joining.is_empty()
    }

    /// Returns whether the node votes.
    pub fn votes(&self, node: NodeId) -> bool {
        self.voters.has(node) || self.joining.has(node)
    }

    /// Returns all nodes that receive the log.
    pub fn members(&self) -> NodeSet {
        self.voters.union(self.joining).union(self.learners)
    }

    /// Returns whether the nodes selected by `is_in` form a quorum.
    pub fn is_quorum(&self, is_in: impl Fn(NodeId) -> bool) -> bool {
        let majority = |set: NodeSet| set.nodes().filter(|node| is_in(*node)).count() as u32 > set.count() / 2;
        majority(self.voters) && (!self.is_joint() || majority(self.joining))
    }
}

impl fmt::Display for NodeSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<String> = self.nodes().map(|node| node.to_string()).collect();
        write!(f, "{{{}}}", names.join(","))
    }
}

impl fmt::Display for Configuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.voters)?;
        if self.is_joint() {
            write!(f, " and {}", self.joining)?;
        }
        if !self.learners.is_empty() {
            write!(f, " with the learners {}", self.learners)?;
        }
        Ok(())
    }
}

debug_is_display!(NodeSet, Configuration);
serialised_as_text!(NodeSet, Configuration);

#[cfg(test)]
mod tests {
    use super::*;

    fn set(nodes: &[u32]) -> NodeSet {
        nodes.iter().map(|node| NodeId::new(node - 1)).collect()
    }

    #[test]
    fn a_set_holds_what_it_was_given() {
        let some = set(&[1, 3, 64]);
        assert_eq!((some.count(), some.to_string()), (3, "{n1,n3,n64}".to_owned()));
        assert!(some.has(NodeId::new(2)) && !some.has(NodeId::new(1)) && !some.has(NodeId::new(64)));
        assert_eq!(some.without(set(&[1])).union(set(&[2])), set(&[2, 3, 64]));
        assert!(NodeSet::default().is_empty());
    }

    /// Section 6: "Agreement (for elections and entry commitment) requires separate majorities from both the old and
    /// new configurations."
    #[test]
    fn a_joint_configuration_needs_both_majorities() {
        let joint = Configuration { voters: set(&[1, 2, 3]), joining: set(&[3, 4, 5]), learners: set(&[6]) };
        let decide = |nodes: &[u32]| joint.is_quorum(|node| set(nodes).has(node));
        assert!(decide(&[1, 3, 4]) && decide(&[2, 3, 5]) && decide(&[1, 2, 4, 5]));
        assert!(!decide(&[1, 2, 3]) && !decide(&[3, 4, 5]) && !decide(&[1, 2, 6]));
        assert!(joint.votes(NodeId::new(4)) && !joint.votes(NodeId::new(5)));
        assert_eq!(joint.to_string(), "{n1,n2,n3} and {n3,n4,n5} with the learners {n6}");
        assert!(!Configuration::default().is_quorum(|_| true));
    }
}
