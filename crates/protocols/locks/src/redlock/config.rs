//! The settings.

use crate::redlock::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, Span};

/// The settings of Redlock.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The number of Redis servers: the first nodes.
    pub servers: u32,
    /// The time after which a lock expires at each server.
    pub ttl: Nanos,
    /// How long before its lock expires a client stops using it. This must cover the drift of clocks and the time of
    /// the last messages.
    pub margin: Nanos,
    /// The time until a client that has no majority starts again.
    pub retry: Span,
    /// How long a client works in its critical section.
    pub work: Nanos,
    /// The time after which a client repeats a message to the resource.
    pub resend: Nanos,
    /// Whether the servers keep their keys on disk.
    pub persistent: bool,
    /// Whether clients get fencing tokens, and the resource rejects old ones. Redlock itself has none.
    pub fencing: bool,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            servers: 5,
            ttl: Nanos::from_millis(1000),
            margin: Nanos::from_millis(100),
            retry: Span::new(Nanos::from_millis(60), Nanos::from_millis(200)),
            work: Nanos::from_millis(5),
            resend: Nanos::from_millis(100),
            persistent: true,
            fencing: false,
            bugs: Bugs::default(),
        }
    }
}
