//! Code that only planted bugs use.

use crate::families::replicated_store::Placement;
use crate::hash_table::{Config, HashTable, Phase};
use splitbrain_core::node::{Context, NodeId, RequestId};

impl HashTable {
    /// Skips the first phase of a write, and takes its version from the clock.
    pub(super) fn write_without_reading(&mut self, request: RequestId, cx: &Context<Self>) {
        let pending = self.pending.get_mut(&request).expect("it has just begun");
        pending.copy.write(request, cx.now().0, Config::written(&pending.op).flatten());
        pending.phase = Phase::Write;
    }

    pub(super) fn is_leaving(placement: &Placement, node: NodeId) -> bool {
        placement.moves() && !placement.next.contains(&node)
    }
}
