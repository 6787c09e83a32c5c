//! Held links: their messages wait until the links are released.

use crate::network::state::Cut;
use splitbrain_core::node::NodeId;

/// All held links, and their messages in the order in which they would have arrived.
#[derive(Debug)]
pub(crate) struct Holds<E> {
    links: Vec<Cut>,
    waiting: Vec<(usize, E)>,
}

impl<E> Default for Holds<E> {
    fn default() -> Self {
        Holds { links: Vec::new(), waiting: Vec::new() }
    }
}

impl<E> Holds<E> {
    /// Returns whether no link is held.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.links.is_empty()
    }

    /// Returns the occurrence that holds a link.
    #[inline]
    pub fn holder(&self, from: NodeId, to: NodeId) -> Option<usize> {
        if self.links.is_empty() {
            return None;
        }
        self.links.iter().find(|link| link.sides.contain(from, to)).map(|link| link.by)
    }

    pub fn hold(&mut self, links: Cut) {
        self.links.push(links);
    }

    /// Adds a message that would arrive on a link held by this occurrence.
    pub fn wait(&mut self, by: usize, event: E) {
        self.waiting.push((by, event));
    }

    /// Releases the links of an occurrence that `which` selects. Returns all messages that the occurrence has held
    /// back.
    pub fn release(&mut self, by: usize, which: impl Fn(&Cut) -> bool) -> Vec<E> {
        self.links.retain(|link| link.by != by || !which(link));
        self.waiting.extract_if(.., |(holder, _)| *holder == by).map(|(_, event)| event).collect()
    }

    /// Releases all links and returns all messages.
    pub fn release_all(&mut self) -> Vec<E> {
        self.links.clear();
        self.waiting.drain(..).map(|(_, event)| event).collect()
    }

    /// Returns the held links.
    pub fn links(&self) -> &[Cut] {
        &self.links
    }

    /// Returns whether any link of this node is held.
    pub fn touches(&self, node: NodeId) -> bool {
        self.links.iter().any(|link| link.sides.touch(node))
    }

    /// Returns the number of waiting messages.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }
}
