//! The timeouts of protocols with a leader, and the time limits that follow from them.
//!
//! Raft and Multi-Paxos elect their leaders in the same way: a follower that hears nothing for an election timeout
//! becomes a candidate, and a leader sends heartbeats to prevent that (Ongaro & Ousterhout 2014, section 5.2).

use crate::membership::Wrong;
use crate::settings::check_times;
use splitbrain_core::node::{Deadline, Delays, Nanos, Span};

/// The timeouts of a protocol with a leader.
#[derive(Clone, Copy, Debug)]
pub struct LeaderTimeouts {
    /// The time between two heartbeats of a leader.
    pub heartbeat: Nanos,
    /// The time after which a follower that hears nothing becomes a candidate.
    pub election: Span,
}

impl LeaderTimeouts {
    /// Checks the configuration keys `heartbeat` and `election_timeout`.
    ///
    /// # Errors
    /// Returns the invalid key and a sentence that explains the problem.
    pub fn check(&self) -> Result<(), Wrong> {
        let (heartbeat, shortest) = (self.heartbeat, self.election.min);
        check_times(&[("heartbeat", heartbeat)])?;
        if shortest <= heartbeat {
            let why = "so every leader would be replaced at once";
            return Err((
                "election_timeout",
                format!("{shortest} is not longer than `heartbeat` ({heartbeat}), {why}"),
            ));
        }
        Ok(())
    }

    /// A candidate must receive its votes within its election timeout. Followers must receive each heartbeat within
    /// theirs.
    pub fn deadlines(&self) -> Vec<Deadline> {
        let deadline = |messages, syncs| Deadline::of("election_timeout", self.election.min, messages, syncs);
        vec![deadline(2, 4), Deadline { delay: self.heartbeat, ..deadline(1, 2) }]
    }

    /// Twenty election timeouts to elect a leader. With fast messages and syncs, a cluster of five nodes misses this
    /// limit in one of ten million runs. The rest is for the commit, for the slowest follower to catch up, and for
    /// clients to find the leader.
    pub fn liveness_bound(&self, nodes: u32, delays: &Delays) -> Nanos {
        self.election.max * 20 + round(delays) * 20 + delays.retry_max * u64::from(nodes + 4)
    }

    /// The time for an election, as in [`LeaderTimeouts::liveness_bound`].
    pub fn recovery_bound(&self, delays: &Delays) -> Nanos {
        self.election.max * 20 + round(delays) * 20
    }

    /// A client finds the leader, and the leader commits the first entry of its term and then the client's entry.
    /// `queue` is the number of batches before it. If leaders change without a fault, clients may also have to wait for
    /// `elections`.
    pub fn steady_bound(&self, delays: &Delays, queue: u64, elections: u64) -> Nanos {
        round(delays) * (10 + 2 * queue) + delays.refusal_max * 2 + self.election.max * elections
    }

    /// Two rounds, from the client to the leader and from the leader to a majority, and the same again as a margin.
    pub fn average_bound(&self, delays: &Delays, queue: u64) -> Nanos {
        round(delays) * 4 * (1 + queue)
    }

    /// All nodes receive the next heartbeat, except those that have just started an election. The leader learns of
    /// their higher term from the answer to its second heartbeat at the latest. Returns `None` if a heartbeat can
    /// arrive too late.
    pub fn heard_bound(&self, delays: &Delays) -> Option<Nanos> {
        let round = delays.message_max * 2 + delays.sync_max * 4;
        (self.heartbeat + round < self.election.min).then(|| self.heartbeat * 2 + round * 3)
    }
}

/// Returns the longest time for a message with its answer, each after a sync.
fn round(delays: &Delays) -> Nanos {
    (delays.message_max + delays.sync_max) * 2
}
