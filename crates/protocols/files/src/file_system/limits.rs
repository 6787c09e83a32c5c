//! The time limits, derived from the timeouts and from the rounds of messages.

use super::Config;
use super::config::PATIENCE;
use splitbrain_consensus::raft::Raft;
use splitbrain_core::node::{Delays, Nanos, Protocol};

/// The attempts of a client whose timeout may expire before a mutation with a new lease can end. It must wait for an
/// operation that is quick by luck.
const HASTY_ATTEMPTS: u64 = 50;

/// A new version takes four rounds: the master revokes the lease, logs the number, announces it, and logs it again.
fn version(delays: &Delays) -> Nanos {
    delays.round_trip() * 4
}

/// A mutation of one chunk: a lookup, an allocation, a version, the chain of the data, the primary and its secondaries.
pub fn mutation(config: &Config, delays: &Delays) -> Nanos {
    version(delays) + delays.round_trip() * 4 + delays.message_max * u64::from(config.copies + 1)
}

/// The time until a master acts, every chunk can get a lease, and the first clones are complete.
pub fn recovery(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    // A single master wins its first election.
    let election = if config.masters == 1 {
        config.raft.election_timeout.max + delays.round_trip()
    } else {
        Raft::recovery_bound(&config.raft, nodes, delays)
    };
    // The master learns which servers are alive while the old leases run out, and notices their end at a heartbeat.
    let leases = config.lease.max(config.heartbeat * PATIENCE) + config.heartbeat;
    // One attempt at a version can include a dead server or a damaged replica. The master then starts another one.
    let attempt = config.heartbeat * (PATIENCE + 2) + config.clone_time + version(delays);

    election + leases + attempt * 2
}

/// Returns whether clients wait long enough for a write to two chunks.
fn is_patient(config: &Config, delays: &Delays) -> bool {
    delays.retry_max.saturating_sub(delays.refusal_max) >= mutation(config, delays) * 2
}

/// The time until a client completes an operation, if the cluster has recovered.
pub fn client(config: &Config, delays: &Delays) -> Nanos {
    // A lease can end during the operation, or give way to a clone. The primary gives it back at its next heartbeat,
    // and the client asks again after one heartbeat per replica.
    let interruption = config.heartbeat * u64::from(config.copies.max(2) + 1) + config.clone_time;
    let operation = mutation(config, delays) * 2 + interruption;

    // Other clients can fill the chunk first, or take a snapshot of it.
    let attempts = if is_patient(config, delays) { 2 + delays.clients_ahead() } else { HASTY_ATTEMPTS };
    (operation + delays.refusal_max).min(delays.retry_max) * attempts + operation
}

/// On average, an operation takes less than a write to two new chunks with one repeated request.
pub fn average(config: &Config, delays: &Delays) -> Option<Nanos> {
    let operation = mutation(config, delays) * 2 + config.heartbeat + config.clone_time;
    is_patient(config, delays).then_some(operation + delays.refusal_max)
}
