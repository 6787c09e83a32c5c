//! Code that only planted bugs use.

use crate::multi_paxos::{MultiPaxos, Role};

impl MultiPaxos {
    /// Whether the node leads and has something to propose.
    pub(super) fn has_commands(&self) -> bool {
        matches!(&self.role, Role::Leader { waiting, phase1, .. } if !waiting.is_empty() || !phase1.reported.is_empty())
    }
}
