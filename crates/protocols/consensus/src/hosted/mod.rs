//! Raft, or another [`Consensus`], inside other protocols: a replicated log of their own commands.
//!
//! An entry of the log refers to its command by a unique request id. The command travels with the entry and is
//! written to disk before it. The operation on Raft's own store is only a placeholder.
//!
//! **How to use it.** A node that contains logs implements [`HostsLog`] and has a [`Replica`] for each of them. After
//! each message, timer and sync, it executes everything that [`Replica::next`] returns, and calls
//! [`Replica::compact`]. Its state is then the same on every node, and it comes back after a restart, because the log
//! is executed again. A snapshot is one more command, which replaces the whole state.
//!
//! The host also passes on what the options mean for splitbrain: see [`Config::describe_machines`] and
//! [`Config::keeps_leaders`].
//!
//! **What is left out.** Membership changes. The quorums and the checks of a host depend on its fixed replicas.

mod consensus;
mod log;
mod replica;

use crate::multi_paxos::{self, MultiPaxos};
use crate::raft::{Config, Raft};
pub use consensus::Consensus;
use log::names_in;
pub use log::{Log, LogChange, LogMessage};
pub use replica::{Next, Replica};
use splitbrain_core::node::{Deadline, Fact, Hosting, Node, NodeId, Protocol, Record};
use splitbrain_families::replicated_log::LogFact;
use std::fmt;
use std::hash::Hash;

const FIXED_MEMBERS: &str =
    "this protocol chooses the replicas, and each one votes: leave out `voters` and `membership`";

/// A node with replicated logs of the protocol `P`.
pub trait HostsLog<P: Consensus = Raft>: Node {
    /// The number of a log, or `()` if there is only one.
    type Group: Copy;

    /// What the entries of the logs contain.
    type Command: Clone + fmt::Debug + Eq + Hash;

    /// Returns the configuration of the protocol.
    fn log_config(config: &Self::Config) -> &P::Config;

    /// Returns the number of replicas in a cluster of `nodes` nodes.
    fn replicas(config: &Self::Config, nodes: u32) -> u32;

    /// Returns the node with the first replica of a log. The other replicas follow it.
    fn first_replica(group: Self::Group, config: &Self::Config, nodes: u32) -> NodeId {
        let _ = (group, config, nodes);
        NodeId::new(0)
    }

    /// Returns the durable state of a log.
    fn log(group: Self::Group, disk: &Self::Stable) -> &Log<Self::Command, P>;

    /// Returns the durable state of a log for a change.
    fn log_mut(group: Self::Group, disk: &mut Self::Stable) -> &mut Log<Self::Command, P>;

    /// Wraps a message between replicas.
    fn log_message(group: Self::Group, message: LogMessage<Self::Command, P>) -> Self::Message;

    /// Wraps a timer of the protocol.
    fn log_timer(group: Self::Group, timer: P::Timer) -> Self::Timer;

    /// Wraps a record of a log.
    fn log_record(group: Self::Group, change: LogChange<Self::Command, Record<P>>) -> Record<Self>;

    /// Wraps a fact of a log, if the host's family checks logs.
    fn log_fact(group: Self::Group, fact: LogFact) -> Option<Fact<Self>> {
        let _ = (group, fact);
        None
    }
}

/// Describes how a node that implements [`HostsLog`] hosts the protocol of its logs.
struct AsLog;

impl<P: Consensus, N: HostsLog<P>> Hosting<N, P> for AsLog {
    type Key = N::Group;

    fn part_config(_: N::Group, config: &N::Config) -> &P::Config {
        N::log_config(config)
    }

    fn part_nodes(_: N::Group, config: &N::Config, nodes: u32) -> u32 {
        N::replicas(config, nodes)
    }

    fn first_node(group: N::Group, config: &N::Config, nodes: u32) -> NodeId {
        N::first_replica(group, config, nodes)
    }

    fn part_stable(group: N::Group, disk: &mut N::Stable) -> &mut P::Stable {
        &mut N::log_mut(group, disk).entries
    }

    fn message(group: N::Group, message: P::Message, disk: &N::Stable) -> N::Message {
        let (log, mut commands) = (N::log(group, disk), Vec::new());
        names_in::<P>(&message, |name| commands.extend(log.commands.get(&name).map(|command| (name, command.clone()))));
        N::log_message(group, LogMessage { message, commands })
    }

    fn timer(group: N::Group, timer: P::Timer) -> N::Timer {
        N::log_timer(group, timer)
    }

    fn record(group: N::Group, change: Record<P>) -> Record<N> {
        N::log_record(group, LogChange::Entries(change))
    }

    fn fact(group: N::Group, fact: LogFact) -> Option<Fact<N>> {
        N::log_fact(group, fact)
    }
}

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
