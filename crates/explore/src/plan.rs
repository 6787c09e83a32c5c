//! The configuration of a search: the cluster, the possible events and the limits.

use splitbrain_core::node::{Node, NodeId, Op, RequestId};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::pattern::Pattern;
use std::hash::Hash;

/// The requirements of exhaustive search in addition to [`Node`]: states can be copied, compared and hashed. Derive
/// these traits instead of writing them by hand. A `Hash` that ignores a field makes different states equal. If the
/// search notices this, it reports a violation of `no-panic`.
pub trait Explorable: Node<Stable: Eq + Hash, Message: Eq, Family: FamilySpec> + Clone + Eq + Hash {}

impl<N> Explorable for N where N: Node<Stable: Eq + Hash, Message: Eq, Family: FamilySpec> + Clone + Eq + Hash {}

/// How the network delivers messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Messages {
    /// A message stays in the network forever and may be delivered at any time, any number of times. This covers loss,
    /// duplication and reordering, and is the assumption of most papers. There are fewer states than with a bag,
    /// because sending a message again changes nothing.
    Set,
    /// A message is delivered at most once, in any order. This covers loss, because a message may never be delivered.
    /// Use this for protocols that rely on a transport without duplicates.
    Bag,
}

/// The configuration of a search. [`Search::new`] returns the simplest one; change the fields that differ.
pub struct Search<N: Explorable> {
    /// The number of nodes.
    pub nodes: u32,
    /// The configuration of the cluster.
    pub config: N::Config,
    /// How the network delivers messages.
    pub messages: Messages,
    /// The maximum number of crashes, over all nodes. A crashed node may restart at any time, or never.
    pub crashes: u32,
    /// The requests of clients, each with the node that receives it. Each is delivered at most once, at any time. A
    /// request id may appear several times, for a client that repeats its request. Its copies can be delivered even
    /// after the first answer, because that answer may be lost.
    pub requests: Vec<(NodeId, RequestId, Op<N>)>,
    /// The maximum depth of the states to visit. The initial state has depth 1, as in TLC.
    pub depth: u32,
    /// The maximum number of distinct states.
    pub states: usize,
    /// The maximum memory in bytes, as computed by the search.
    pub memory: usize,
    /// The state constraint for local states, such as `term <= 3`. If a node violates it, the state is checked, but its
    /// successors are not visited.
    pub limit: fn(&N, &N::Stable) -> bool,
    /// The names of the invariants to ignore, which may include generic ones.
    pub except: Vec<String>,
    /// Facts to watch for. The search does not count how often they occur.
    pub watched: Vec<Pattern>,
}

impl<N: Explorable> Search<N> {
    /// Creates a search without crashes, requests or limits. The network may lose, duplicate and reorder messages.
    pub fn new(nodes: u32, config: N::Config) -> Self {
        Search {
            nodes,
            config,
            messages: Messages::Set,
            crashes: 0,
            requests: Vec::new(),
            depth: u32::MAX,
            states: usize::MAX,
            memory: usize::MAX,
            limit: |_, _| true,
            except: Vec::new(),
            watched: Vec::new(),
        }
    }
}
