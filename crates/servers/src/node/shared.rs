//! What the tester knows about a run. No fault touches it, and no program sees it.

use super::composer::Composer;
use super::crash_states::Histories;
use splitbrain_core::node::{ClientId, NodeId, SortedMap, SortedSet};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

pub type Shared = Rc<RefCell<Knowledge>>;

#[derive(Default)]
pub struct Knowledge {
    /// Whether a program has called `setup_complete`.
    pub is_setup_complete: bool,
    /// Whether the set-up has waited for that. It then stands for all servers that have no condition `ready`.
    pub has_begun_on_signal: bool,
    pub composer: Composer,
    /// The revision that each watcher needs next.
    pub positions: SortedMap<ClientId, u64>,
    /// The nodes that an action has taken out of the cluster, with its name.
    pub removed: SortedMap<NodeId, &'static str>,
    pub damaged: SortedSet<NodeId>,
    /// The number of drivers that have warmed up on each node.
    pub warm_ups: SortedMap<NodeId, u32>,
    pub histories: Arc<Histories>,
}
