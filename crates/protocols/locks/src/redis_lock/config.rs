//! The settings.

use crate::redis_lock::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, Span};

/// The settings of a lock in Redis.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The time after which a lock expires if its owner does not extend it.
    pub ttl: Nanos,
    /// Whether owners extend their locks after each third of `ttl`.
    pub renew: bool,
    /// The time until a client tries again to get a lock.
    pub retry: Span,
    /// The time after which a replica takes over from a silent master. Without it, there is only one server.
    pub failover: Option<Nanos>,
    /// How long a client works in its critical section.
    pub work: Nanos,
    /// The time after which a client repeats a message to the resource.
    pub resend: Nanos,
    /// Whether the resource rejects clients with an old fencing token.
    pub fencing: bool,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Config {
    /// Returns the time until an owner extends its lock: a third of the time to live.
    pub(super) fn renewal(&self) -> Nanos {
        Nanos(self.ttl.0 / 3)
    }

    /// Returns the time after which the master sends its keys to the replica again.
    pub(super) fn copy_interval(&self) -> Nanos {
        Nanos(self.failover.map_or(0, |failover| failover.0 / 4))
    }
}

impl Default for Config {
    fn default() -> Self {
        Config {
            ttl: Nanos::from_millis(600),
            renew: true,
            retry: Span::new(Nanos::from_millis(20), Nanos::from_millis(60)),
            failover: None,
            work: Nanos::from_millis(5),
            resend: Nanos::from_millis(100),
            fencing: true,
            bugs: Bugs::default(),
        }
    }
}
