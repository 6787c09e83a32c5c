//! How long recovery may take, derived from the timers and from the rounds of messages.

use crate::replicated_commit::ballots::DOUBLINGS;
use crate::replicated_commit::{Config, Via};
use splitbrain_consensus::raft::Raft;
use splitbrain_core::node::{Delays, Nanos, Protocol};
use splitbrain_parts::quorum::majority;

/// Returns the time until every transaction that a fault has interrupted is decided.
pub(super) fn recovery(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    match config.via {
        Via::PaxosCommit => with_acceptors(config, delays),
        Via::Raft => with_groups(config, nodes, delays),
    }
}

/// Returns the time until the cluster has recovered and some client has completed an operation. That is progress, which
/// starts the limit again.
pub(super) fn liveness(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    // A client may try every node. Then its transaction may die a few times, until it is the oldest.
    let attempt = delays.retry_max + config.vote_timeout + round(delays) * 2;
    recovery(config, nodes, delays) + attempt * u64::from(nodes + 4)
}

/// An inquiry, both phases of a ballot, and the decision: six messages, each after a sync.
fn round(delays: &Delays) -> Nanos {
    (delays.message_max + delays.sync_max) * 6
}

/// A site in doubt finds a running acceptor, and one of its ballots succeeds.
fn with_acceptors(config: &Config, delays: &Delays) -> Nanos {
    // The site asks one acceptor after the other, and a minority of them may be down.
    let inquiries = config.decision_timeout * u64::from(majority(config.acceptors));

    // The running ballot may have lost its messages, and the next one may be lower than another acceptor's promise.
    let timeouts = if config.acceptors == 1 { 1 } else { 2 };
    let ballots = config.ballot_timeout.max * (1 << DOUBLINGS) * timeouts;

    // The longer a ballot takes, the more often the other acceptors interrupt it.
    let duels = round(delays) * 2 * u64::from(config.acceptors - 1);

    config.vote_timeout + inquiries + ballots + duels + round(delays)
}

/// All groups elect leaders in parallel. Then sites in doubt ask for decisions, and unknown transactions are aborted.
fn with_groups(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    let elections = Raft::recovery_bound(&config.raft, nodes, delays);
    elections + config.decision_timeout * 4 + config.vote_timeout * 4 + round(delays) * 2
}
