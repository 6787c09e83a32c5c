//! The settings.

use crate::compare_and_swap_lock::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_consensus::raft;
use splitbrain_core::node::{Bugs, Nanos, Span};

/// The settings of a lock in a versioned register.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The number of lock servers: the first nodes.
    pub servers: u32,
    /// The time after which others may take a lock that its holder does not renew.
    pub ttl: Nanos,
    /// The time after which a holder stops if it cannot renew its lock. It must be shorter than `ttl`.
    pub renew_deadline: Nanos,
    /// The time until a client tries again to get a lock, or renews the one that it holds.
    pub retry: Span,
    /// How long a client works in its critical section.
    pub work: Nanos,
    /// The time after which a client repeats a message to the resource.
    pub resend: Nanos,
    /// Whether the resource rejects clients with an old fencing token.
    pub fencing: bool,
    /// The configuration of Raft, which the lock servers run.
    pub raft: raft::Config,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            servers: 3,
            ttl: Nanos::from_millis(900),
            renew_deadline: Nanos::from_millis(600),
            retry: Span::new(Nanos::from_millis(100), Nanos::from_millis(150)),
            work: Nanos::from_millis(5),
            resend: Nanos::from_millis(100),
            fencing: true,
            raft: raft::Config::default(),
            bugs: Bugs::default(),
        }
    }
}
