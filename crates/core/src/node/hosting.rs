//! Lets the crate of a part describe how a whole class of nodes hosts it, as Raft does for all nodes with logs.
//!
//! The orphan rule forbids that crate to implement [`Hosts`] for nodes that it does not know. It implements [`Hosting`]
//! for a marker type instead.

use crate::node::{Fact, Hosts, Node, NodeId, Record};

/// The items of [`Hosts`] for the host `N` and the part `P`, on a marker type.
pub trait Hosting<N: Node, P: Node> {
    /// Tells the parts of one node apart.
    type Key: Copy;

    /// Returns the configuration of a part.
    fn part_config(key: Self::Key, config: &N::Config) -> &P::Config;
    /// Returns the number of nodes in the part's cluster.
    fn part_nodes(key: Self::Key, config: &N::Config, nodes: u32) -> u32;
    /// Returns the node of the host at which the part's cluster begins.
    fn first_node(key: Self::Key, config: &N::Config, nodes: u32) -> NodeId;
    /// Returns the part's data on the host's disk.
    fn part_stable(key: Self::Key, stable: &mut N::Stable) -> &mut P::Stable;
    /// Wraps a message of the part.
    fn message(key: Self::Key, message: P::Message, stable: &N::Stable) -> N::Message;
    /// Wraps a timer of the part.
    fn timer(key: Self::Key, timer: P::Timer) -> N::Timer;
    /// Wraps a record of the part.
    fn record(key: Self::Key, record: Record<P>) -> Record<N>;
    /// Wraps a fact of the part, or drops it.
    fn fact(key: Self::Key, fact: Fact<P>) -> Option<Fact<N>>;
}

/// The marker for hosts that implement [`Hosts`].
pub(super) struct Direct;

impl<N: Hosts<P>, P: Node> Hosting<N, P> for Direct {
    type Key = N::Key;

    fn part_config(key: Self::Key, config: &N::Config) -> &P::Config {
        N::part_config(key, config)
    }

    fn part_nodes(key: Self::Key, config: &N::Config, nodes: u32) -> u32 {
        N::part_nodes(key, config, nodes)
    }

    fn first_node(key: Self::Key, config: &N::Config, nodes: u32) -> NodeId {
        N::first_node(key, config, nodes)
    }

    fn part_stable(key: Self::Key, stable: &mut N::Stable) -> &mut P::Stable {
        N::part_stable(key, stable)
    }

    fn message(key: Self::Key, message: P::Message, stable: &N::Stable) -> N::Message {
        N::message(key, message, stable)
    }

    fn timer(key: Self::Key, timer: P::Timer) -> N::Timer {
        N::timer(key, timer)
    }

    fn record(key: Self::Key, record: Record<P>) -> Record<N> {
        N::record(key, record)
    }

    fn fact(key: Self::Key, fact: Fact<P>) -> Option<Fact<N>> {
        N::fact(key, fact)
    }
}
