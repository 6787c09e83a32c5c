//! What a lock protocol promises, according to its configuration.

use serde::{Deserialize, Serialize};
use splitbrain_core::node::Nanos;

/// The terms of a protocol's leases. The oracle reads them from the key `lease_terms` of the configuration.
///
/// A protocol with these terms must emit the facts from [`Began`](super::LockFact::Began) on that concern its
/// mechanisms. Without them, the oracle checks only the servers' grants, the guarded resource and the replies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct LeaseTerms {
    /// The number of lock servers. They are the first nodes.
    pub servers: u32,
    /// Whether the servers know nothing of each other, so that a client needs the grants of a majority.
    pub independent: bool,
    /// Whether the resource rejects old fencing tokens.
    pub fencing: bool,
    /// How long the servers keep a lock or a session after a request.
    pub length: Nanos,
    /// How much earlier the client stops.
    pub margin: Nanos,
    /// The longest time between a request for a lease and the next one, if the client runs without delay. `None` if
    /// the client reads its clock instead.
    pub renewal: Option<Nanos>,
    /// How long a lock stays closed after the end of its session.
    pub lock_delay: Nanos,
    /// The time after which a replica takes over from a silent master, if servers replicate asynchronously.
    pub failover: Option<Nanos>,
    /// How long a client tries to save its session after the end of its lease.
    #[serde(default)]
    pub grace: Nanos,
}

impl LeaseTerms {
    /// Returns the number of servers that must grant a lock.
    pub(super) fn quorum(&self) -> usize {
        if self.independent { self.servers as usize / 2 + 1 } else { 1 }
    }

    /// Returns whether later holders always have higher tokens. Independent servers agree on tokens only for fencing,
    /// and a former master goes on with its low ones until it learns of its successor.
    pub(super) fn orders_tokens(&self) -> bool {
        self.failover.is_none() && (self.fencing || !self.independent)
    }
}
