//! The time limits, derived from the timeouts and the rounds of messages.

use crate::redis_cache::Config;
use splitbrain_core::node::{Delays, Nanos};

/// The number of attempts at a failover that the limit allows. The first may be a wait that began during the faults,
/// and the second may choose a server that has just failed, or find no data. The others are for split votes.
const ATTEMPTS: u64 = 5;

/// Returns the longest time for a message that waits for a sync.
fn hop(delays: &Delays) -> Nanos {
    delays.message_max + delays.sync_max
}

impl Config {
    /// Returns the longest time until there is a master.
    ///
    /// Elections are random, so this limit must allow for bad luck. The check `timers-on-time` measures each single
    /// wait, and `down-after-silence` the detection.
    pub(super) fn recovery_bound(&self, delays: &Delays) -> Nanos {
        // A sentinel misses the master, and then asks the others.
        let detection = self.down_after + self.ping * 2 + hop(delays) * 2;
        // It waits, collects the votes, and promotes a server.
        let attempt = self.failover_timeout * 2 + hop(delays) * 4;
        detection + attempt * ATTEMPTS
    }

    /// Returns the longest time until all replicas follow the master and all clients are served.
    pub(super) fn liveness_bound(&self, nodes: u32, delays: &Delays) -> Nanos {
        // A replica notices the silence, learns of the master from a sentinel, and copies the data.
        let resync = self.down_after + self.ping * 2 + hop(delays) * 6;
        // A failover can lose the deletion of a key, so the old value stays in the cache until it expires.
        let old_values =
            if self.applications > 0 { self.ttl.unwrap_or_default() + self.retry * 4 } else { Nanos::ZERO };
        // A client may try every node before it finds the master.
        let search = delays.retry_max * u64::from(nodes + 4);
        self.recovery_bound(delays) + resync + old_values + search
    }

    /// Returns the longest wait of a client while there is a master.
    pub(super) fn steady_bound(&self, nodes: u32, delays: &Delays) -> Nanos {
        // Each node may redirect the client, and each other client may be ahead of it. Both take up to four hops.
        let rounds = hop(delays) * u64::from(nodes + delays.clients) * 4;
        // A new master refuses writes, or lets them time out, until its replicas have found it.
        let replicas = self.ping * 8 + self.wait_timeout + delays.refusal_max * 2;
        // An application repeats its messages until it has found the master.
        rounds + replicas + self.retry * 8
    }

    /// Returns the longest average wait of the clients.
    pub(super) fn average_bound(&self, delays: &Delays) -> Nanos {
        // Twice the normal case: to the master, to a replica, and back.
        // A cache adds the database and a wait for a lease.
        let rounds = if self.applications > 0 { hop(delays) * 16 + self.retry * 2 } else { hop(delays) * 8 };
        // The first operations after a failover also wait for the heartbeats that announce the master.
        rounds + self.ping * 2
    }
}
