//! The state of the cluster as properties see it.

use crate::history::{Call, History};
use crate::view::shortened;
use splitbrain_core::node::NodeId;
use std::fmt::Debug;
use std::rc::Rc;

/// The number of characters of a state in the evidence. The page has the rest.
pub(crate) const STATE_MAX: usize = 400;

/// All nodes at one moment between two steps.
///
/// A node that is down has no memory, so it is left out. Only [`Nodes::saved`] shows what it still has on its disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Nodes<A> {
    pub(crate) memories: Vec<Option<Rc<A>>>,
    pub(crate) disks: Vec<Option<Rc<A>>>,
    /// Empty unless a property looks at it.
    pub(crate) history: History<A>,
}

impl<A> Nodes<A> {
    /// Iterates over the nodes that are up.
    pub fn iter(&self) -> impl Iterator<Item = &A> + Clone {
        self.memories.iter().filter_map(Option::as_deref)
    }

    /// Iterates over the ids of all nodes, including those that are down.
    pub fn ids(&self) -> impl Iterator<Item = NodeId> + Clone + use<A> {
        NodeId::all(self.memories.len() as u32)
    }

    /// Returns a node, or `None` if it is down.
    ///
    /// # Panics
    /// Panics if the node does not exist.
    #[track_caller]
    pub fn get(&self, id: NodeId) -> Option<&A> {
        self.memories[self.index_of(id)].as_deref()
    }

    /// Returns the durable copy on the disk of a node, which may be up or down. Returns `None` if it has none yet.
    ///
    /// # Panics
    /// Panics if the node does not exist.
    #[track_caller]
    pub fn saved(&self, id: NodeId) -> Option<&A> {
        self.disks[self.index_of(id)].as_deref()
    }

    /// Returns the requests so far. Only the properties of scripts have them.
    pub fn history(&self) -> &[Rc<Call<A>>] {
        &self.history.calls
    }

    /// Returns whether no node is down.
    pub fn all_up(&self) -> bool {
        self.memories.iter().all(Option::is_some)
    }

    /// Returns whether every node that is up meets the condition.
    pub fn all(&self, condition: impl FnMut(&A) -> bool) -> bool {
        self.iter().all(condition)
    }

    /// Returns whether some node that is up meets the condition.
    pub fn any(&self, condition: impl FnMut(&A) -> bool) -> bool {
        self.iter().any(condition)
    }

    /// Returns the number of nodes that are up and meet the condition.
    pub fn count(&self, mut condition: impl FnMut(&A) -> bool) -> usize {
        self.iter().filter(|node| condition(node)).count()
    }

    /// A node that does not exist must not look like one that is down, or a property about it would always hold.
    #[track_caller]
    fn index_of(&self, id: NodeId) -> usize {
        let size = self.memories.len();
        assert!(id.index() < size, "{id} does not exist: the nodes are n1 to n{size}");
        id.index()
    }
}

impl<A: Debug> Nodes<A> {
    /// Describes each node, with semicolons between them.
    pub(crate) fn describe(&self) -> String {
        let describe = |id| match self.get(id) {
            Some(node) => format!("{id}: {}", shortened(node, STATE_MAX)),
            None => format!("{id}: down"),
        };
        self.ids().map(describe).collect::<Vec<_>>().join("; ")
    }
}
