//! What a node provides to host logs.

use super::log::names_in;
use super::{Consensus, Log, LogChange, LogMessage};
use crate::raft::Raft;
use splitbrain_core::node::{Fact, Hosting, Node, NodeId, Record};
use splitbrain_families::replicated_log::LogFact;
use std::fmt;
use std::hash::Hash;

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
pub(super) struct AsLog;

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
