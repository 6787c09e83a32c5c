//! The settings.

use crate::lock_service::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_consensus::raft;
use splitbrain_core::node::{Bugs, Nanos};

/// The settings of a lock service.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The number of lock servers: the first nodes.
    pub servers: u32,
    /// The time after which the service ends a session that it does not hear from.
    pub session_timeout: Nanos,
    /// How long a client that gets no answer tries to save its session before it opens a new one.
    pub grace: Nanos,
    /// How long a lock stays closed after the session of its owner has ended.
    pub lock_delay: Nanos,
    /// The time after which a client repeats a message to the service at another server, and a watch.
    pub retry: Nanos,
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

impl Config {
    /// Returns the time between two keep-alives.
    pub(super) fn keep_alive(&self) -> Nanos {
        Nanos(self.session_timeout.0 / 3)
    }

    /// Returns the time after which a client repeats a keep-alive that has got no answer. It tries at least two
    /// servers before the next one is due.
    pub(super) fn repeat(&self) -> Nanos {
        self.retry.min(Nanos(self.session_timeout.0 / 6).max(Nanos(1)))
    }
}

impl Default for Config {
    fn default() -> Self {
        Config {
            servers: 3,
            session_timeout: Nanos::from_millis(900),
            grace: Nanos::from_millis(2000),
            lock_delay: Nanos::from_millis(200),
            retry: Nanos::from_millis(150),
            work: Nanos::from_millis(5),
            resend: Nanos::from_millis(100),
            fencing: true,
            raft: raft::Config::default(),
            bugs: Bugs::default(),
        }
    }
}
