//! Read repair: after a read, each owner that has answered with an outdated copy gets the newer one.

use crate::families::replicated_store::copies::includes;
use splitbrain_core::node::{NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_families::store::Key;

/// For each coordinator, the repairs that its last read still demands.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Repairs(SortedMap<NodeId, Vec<(Key, NodeId)>>);

impl Repairs {
    /// Checks that the previous read of a coordinator has led to its repairs, and notes those of this one.
    pub fn collected(
        &mut self,
        node: NodeId,
        key: Key,
        writes: &[RequestId],
        found: &[(NodeId, Vec<RequestId>)],
    ) -> Result<(), Evidence> {
        let outdated = found.iter().filter(|(_, copy)| !writes.iter().all(|write| includes(copy, *write)));
        let before = self.0.insert(node, outdated.map(|(owner, _)| (key, *owner)).collect());

        match before.unwrap_or_default().first() {
            Some((key, owner)) => {
                Err(evidence!("outdated-copy", "{node} found an outdated copy of {key} on {owner}, and left it so"))
            }
            None => Ok(()),
        }
    }

    pub fn sent(&mut self, node: NodeId, key: Key, owner: NodeId) {
        if let Some(due) = self.0.get_mut(&node) {
            due.retain(|repair| *repair != (key, owner));
        }
    }

    pub fn crashed(&mut self, node: NodeId) {
        self.0.remove(&node);
    }
}
