//! The names that a protocol has for its nodes, as targets of faults.

use crate::node::NodeId;

/// A name that scenarios can use for some nodes, such as `coordinator` or `acceptors`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct NodeRole {
    /// The name, in kebab-case.
    pub name: String,
    /// The nodes. `None` means the node that leads when the fault occurs, or one that follows it.
    pub nodes: Option<Vec<NodeId>>,
    /// Whether it means that follower.
    pub follows: bool,
}

impl NodeRole {
    /// Names these nodes.
    pub fn of(name: &str, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        NodeRole { name: name.to_owned(), nodes: Some(nodes.into_iter().collect()), follows: false }
    }

    /// Gives the target `leader` another name.
    pub fn leader(name: &str) -> Self {
        NodeRole { name: name.to_owned(), nodes: None, follows: false }
    }

    /// Gives the target `follower` another name.
    pub fn follower(name: &str) -> Self {
        NodeRole { follows: true, ..NodeRole::leader(name) }
    }

    /// Names all of these nodes with the plural, and the first one with the singular.
    pub fn group(singular: &str, nodes: impl IntoIterator<Item = NodeId>) -> Vec<Self> {
        let nodes: Vec<NodeId> = nodes.into_iter().collect();
        let Some(first) = nodes.first().copied() else { return Vec::new() };
        vec![NodeRole::of(singular, [first]), NodeRole::of(&format!("{singular}s"), nodes)]
    }
}
