//! Lets the crate of a part describe how a whole class of nodes hosts it, as Raft does for all nodes with logs.
//!
//! The orphan rule forbids that crate to implement [`Hosts`] for nodes that it does not know. It implements [`Hosting`]
//! for a marker type instead.

use crate::node::{Fact, Hosts, Node, NodeId, Record};

/// The items of [`Hosts`] for the host `N` and the part `P`, on a marker type.
#[doc(hidden)]
pub trait Hosting<N: Node, P: Node> {
    type Key: Copy;

    fn part_config(key: Self::Key, config: &N::Config) -> &P::Config;
    fn part_nodes(key: Self::Key, config: &N::Config, nodes: u32) -> u32;
    fn first_node(key: Self::Key, config: &N::Config, nodes: u32) -> NodeId;
    fn part_stable(key: Self::Key, stable: &mut N::Stable) -> &mut P::Stable;
    fn message(key: Self::Key, message: P::Message, stable: &N::Stable) -> N::Message;
    fn timer(key: Self::Key, timer: P::Timer) -> N::Timer;
    fn record(key: Self::Key, record: Record<P>) -> Record<N>;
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
