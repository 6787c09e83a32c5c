//! The servers outside the in-sync set. One that follows the primary must join while clients work, or the next crash
//! stops the store.

use crate::replicated_log::{Index, NodeSet};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};

/// A server must have joined after it has followed the primary for so many heartbeats.
const HEARTBEATS: u32 = 20;

#[derive(Clone, Debug, Default)]
pub(super) struct Spares {
    /// For each server, the heartbeats in a row at which it was outside, and had all entries of the one before.
    following: SortedMap<NodeId, u32>,
    /// The end of the primary's log at the latest heartbeat.
    end: Index,
}

impl Spares {
    pub fn add_server(&mut self, server: NodeId) {
        self.following.entry(server).or_default();
    }

    /// Counts a heartbeat of the primary. `last` returns the end of a server's log.
    pub fn ticked(&mut self, in_sync: NodeSet, end: Index, commit: Index, last: impl Fn(NodeId) -> Index) {
        let before = std::mem::replace(&mut self.end, end);
        for (server, heartbeats) in self.following.iter_mut() {
            // A primary that answers early can fall behind with its commits, and the new view waits behind them.
            let follows = !in_sync.has(*server) && last(*server).min(commit) >= before;
            *heartbeats = if follows { HEARTBEATS.min(*heartbeats + 1) } else { 0 };
        }
    }

    pub fn overdue(&self) -> Option<Evidence> {
        let (server, _) = self.following.iter().find(|(_, heartbeats)| **heartbeats == HEARTBEATS)?;
        Some(evidence!(
            "spare-not-in-sync",
            "{server} had followed the primary for {HEARTBEATS} heartbeats, but was not in sync"
        ))
    }
}
