//! How the exhaustive search sees that an option has acted.

use crate::multi_paxos::{Config, MultiPaxos, Reads};
use splitbrain_core::node::sign::Sign;

pub(super) fn signs(config: &Config) -> Vec<Sign<MultiPaxos>> {
    let signs = [
        Sign::<MultiPaxos>::of("membership", config.membership.is_some(), "no change of members took effect", |step| {
            has_changed_members(step.node)
        }),
        Sign::of_reads("reads", config.reads != Reads::Log),
        Sign::<MultiPaxos>::of("snapshot_every", config.snapshot_every.is_some(), "no node took a snapshot", |step| {
            step.disk.snapshot.is_some()
        }),
    ];
    signs.into_iter().flatten().collect()
}

/// The first slot has the first members.
fn has_changed_members(node: &MultiPaxos) -> bool {
    let latest = node.members.as_ref().and_then(|members| members.last());
    latest.is_some_and(|(from, _)| from.0 > 1 && from <= node.commit_index.next())
}
