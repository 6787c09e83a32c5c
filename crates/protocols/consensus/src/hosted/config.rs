//! The options of a hosted log, under the keys of its host.

use crate::multi_paxos::{self, MultiPaxos};
use crate::raft::{Config, Raft};
use splitbrain_core::node::{Deadline, Protocol};

const FIXED_MEMBERS: &str =
    "this protocol chooses the replicas, and each one votes: leave out `voters` and `membership`";

/// Checks the configuration of a hosted Raft with `replicas` replicas.
///
/// # Errors
/// Returns the wrong key, and a sentence with the value found and the values allowed.
pub fn check_config(config: &Config, replicas: u32) -> Result<(), (&'static str, String)> {
    if config.voters.is_some() || config.membership.is_some() {
        return Err(("raft", FIXED_MEMBERS.to_owned()));
    }
    Raft::check_config(config, replicas).map_err(|(key, why)| ("raft", format!("`{key}`: {why}")))
}

/// Checks the same for Multi-Paxos.
///
/// # Errors
/// Returns the wrong key, and a sentence with the value found and the values allowed.
pub fn check_multi_paxos(config: &multi_paxos::Config, replicas: u32) -> Result<(), (&'static str, String)> {
    if config.voters.is_some() || config.membership.is_some() {
        return Err(("multi_paxos", FIXED_MEMBERS.to_owned()));
    }
    MultiPaxos::check_config(config, replicas).map_err(|(key, why)| ("multi_paxos", format!("`{key}`: {why}")))
}

/// Returns the deadlines of a hosted Raft.
pub fn deadlines(config: &Config) -> Vec<Deadline> {
    let of_host = |deadline| Deadline { key: "raft.election_timeout", ..deadline };
    Raft::deadlines(config, 0).into_iter().map(of_host).collect()
}
