//! Time limits, derived from the timeouts and the rounds of messages, and the groups of disks.

use super::Config;
use super::membership::ring_of;
use super::paxos::ATTEMPTS_MAX;
use crate::families::versioned_store::Versioning;
use splitbrain_core::node::{Delays, Nanos, Need, NodeId};
use splitbrain_parts::quorum::majority;
use std::collections::BTreeSet;

/// The operations that a client may need until one completes. Its own timeout can be shorter than a slow operation.
const OPERATIONS: u64 = 4;

/// The round trips of one comparison of Merkle trees: five levels of hashes, and the leaves in both directions.
const DESCENT: u64 = 4;

/// The attempts that a transaction may need for each competing client. Proposers can interrupt each other again and
/// again, so Paxos without a leader has only a statistical limit.
const ATTEMPTS_PER_CLIENT: u64 = 10 * ATTEMPTS_MAX;

/// Returns the time until the clients are done and the replicas have converged.
pub fn liveness(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    if config.versioning == Versioning::Paxos {
        return (config.timeout + delays.retry_max) * ATTEMPTS_PER_CLIENT * u64::from(delays.clients.max(1));
    }

    let clients = recovery(config, nodes) + delays.retry_max * OPERATIONS;
    let hints = config.timeout + delays.round_trip();
    // A node waits up to one period for its first comparison, and then takes one period per peer.
    let trees = config.anti_entropy * u64::from(nodes) + delays.round_trip() * DESCENT;
    // The limit starts again after each change of the ring.
    let change = config.membership.as_ref().map_or(Nanos::ZERO, |membership| {
        // After a restart, the administrator first asks whether the previous change is complete.
        membership.pause + hand_over(config, delays) * 2
    });
    clients + hints + trees + change
}

/// Returns the time until the operations that began during a fault have ended. Each asks one substitute after another.
pub fn recovery(config: &Config, nodes: u32) -> Nanos {
    if config.versioning == Versioning::Paxos {
        return Nanos::ZERO;
    }
    config.timeout * u64::from(nodes - 1)
}

/// Returns the longest wait of a client without faults.
pub fn steady(config: &Config, delays: &Delays) -> Option<Nanos> {
    if config.versioning == Versioning::Paxos {
        return None;
    }

    // An operation takes a round trip to the coordinator and one to the replicas. One operation may fail before it,
    // after the last timeout of the recovery.
    let operation = delays.round_trip() * 2 + delays.refusal_max;
    let wait = config.timeout + operation * 2;

    // A new owner is silent until it has its keys, so an operation can fail in each change.
    let changes = config.membership.as_ref().map_or(0, |membership| membership.changes);
    Some(wait + (hand_over(config, delays) + delays.retry_max) * u64::from(changes))
}

/// Returns the average wait of a client without faults: twice the two round trips of an operation.
pub fn average(config: &Config, delays: &Delays) -> Option<Nanos> {
    let is_plain = config.versioning != Versioning::Paxos && config.membership.is_none();
    let operation = delays.round_trip() * 2;
    // A client that gives up too early also waits through its pauses.
    let client_timeout = delays.retry_max.saturating_sub(delays.refusal_max);
    (is_plain && client_timeout > operation).then(|| operation * 2)
}

/// Returns the time of one change: a timer repeats the announcement, the ranges travel, and the givers report.
fn hand_over(config: &Config, delays: &Delays) -> Nanos {
    config.timeout + delays.round_trip() * 2
}

/// Returns the sets of replicas. Each keeps a majority of its disks, and one disk of every write quorum.
pub fn disk_groups(config: &Config, nodes: u32, salt: u64) -> Vec<Need> {
    let writes = if config.versioning == Versioning::Paxos { majority(config.copies) } else { config.writes };
    let may_fail = (writes - 1).min(config.copies - majority(config.copies));

    // In a changing ring, any nodes can become the replicas of a key.
    if config.membership.is_some() {
        let members = NodeId::all(nodes).skip(config.proxies as usize);
        return vec![Need::of("replicas", members, nodes - config.proxies - may_fail)];
    }

    let ring = ring_of(&config.first_members(nodes), salt);
    let mut groups = BTreeSet::new();
    for point in ring.points() {
        let replicas: BTreeSet<NodeId> = ring.walk_from(point.token).take(config.copies as usize).collect();
        groups.insert(replicas);
    }
    groups.into_iter().map(|replicas| Need::of("replicas", replicas, config.copies - may_fail)).collect()
}
