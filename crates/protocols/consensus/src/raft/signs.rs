//! How the exhaustive search sees that an option has acted.

use crate::raft::state::LatestConfiguration;
use crate::raft::{Config, Message, Raft, Reads};
use splitbrain_core::node::sign::Sign;

pub(super) fn signs(config: &Config) -> Vec<Sign<Raft>> {
    let signs = [
        Sign::<Raft>::of("membership", config.membership.is_some(), "no change of members was completed", |step| {
            has_changed_members(step.node)
        }),
        Sign::of_reads("reads", config.reads != Reads::Log),
        Sign::<Raft>::of("snapshot_every", config.snapshot_every.is_some(), "no node took a snapshot", |step| {
            step.disk.snapshot_index().0 > 0
        }),
        Sign::<Raft>::of("transfer", config.transfer.is_some(), "no successor began an election", |step| {
            step.sent.iter().any(|message| matches!(message, Message::RequestVoteNow { .. }))
        }),
        Sign::<Raft>::of("pre_vote", config.pre_vote, "no node won a pre-vote", |step| step.disk.term.0 > 0),
        Sign::<Raft>::of("check_quorum", config.check_quorum, "no node heard from a leader", |step| {
            step.node.has_recent_leader
        }),
        Sign::<Raft>::of("fast_backtracking", config.fast_backtracking, "no follower reported a conflict", |step| {
            step.sent.iter().any(|message| matches!(message, Message::Conflict { .. }))
        }),
    ];
    signs.into_iter().flatten().collect()
}

/// The first entry of the log has the first members.
fn has_changed_members(node: &Raft) -> bool {
    let Some(LatestConfiguration { index, members }) = node.configuration else { return false };
    index.0 > 1 && index <= node.commit_index && !members.is_joint() && members.learners.is_empty()
}
