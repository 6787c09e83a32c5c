//! An occurrence of a fault: its time, its targets or links, and its duration.

use crate::faults::declared::{Shape, Target};
use crate::faults::plan::Action;
use splitbrain_core::node::{Nanos, NodeId};

/// One occurrence of a declared fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Planned {
    /// The index of the declared fault in the scenario.
    pub fault: usize,
    /// The number of earlier occurrences of that fault.
    pub number: u64,
    /// The time of the occurrence.
    pub at: Nanos,
    /// The duration.
    pub length: Window,
    /// The affected nodes. `None` for a fault of links.
    pub whom: Option<Whom>,
    /// The effect.
    pub action: Action,
    /// The node that emitted the fact to which the fault reacts.
    pub emitter: Option<NodeId>,
    /// Whether the occurrence has changed anything in the run so far.
    pub effective: bool,
}

/// The duration of an occurrence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Window {
    /// This length of time, or until the faults end if that is earlier.
    For(Nanos),
    /// Until the faults end.
    UntilSettling,
    /// Beyond the end of the faults.
    Forever,
}

/// The unsynced records that survive a crash. Random words determine their number when the node crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remains {
    /// None.
    Nothing,
    /// The first ones, exactly this number.
    Exactly(u64),
    /// The first few, from none to all.
    First(u64),
    /// The first few, but not all, and a part of the next one.
    Torn(u64),
}

/// The target of an occurrence, as far as it is known before the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Whom {
    /// These nodes.
    Nodes(Vec<NodeId>),
    /// The leader at the time of the occurrence.
    Leader,
    /// The leader of this group at that time.
    LeaderOf(u32),
    /// The first node in this order that is not the leader at the time of the occurrence.
    Follower(Vec<NodeId>),
    /// The node that emitted the fact to which the fault reacts.
    Emitter,
}

/// The links that an occurrence affects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Links {
    /// The links between any two of these groups.
    Between(Vec<Vec<NodeId>>),
    /// Directed links: from each node of a pair's first list to each node of its second list.
    OneWay(Vec<(Vec<NodeId>, Vec<NodeId>)>),
    /// All links of single nodes, each from the first to the second time. Both are relative to the start of the
    /// occurrence.
    Swizzled(Vec<(NodeId, Nanos, Nanos)>),
    /// The links between some nodes and all others.
    Of {
        /// The nodes.
        whom: Whom,
        /// Whether links to these nodes are affected.
        inbound: bool,
        /// Whether links from these nodes are affected.
        outbound: bool,
    },
    /// Groups or links with roles or clients, and what was drawn for each of their targets. The links are known only
    /// when the fault occurs.
    Named(Shape, Vec<(Target, Whom)>),
}

/// Directed links: from each node of the first list to each node of the second list.
pub type Ends = (Vec<NodeId>, Vec<NodeId>);

impl Links {
    /// Returns the directed links that an occurrence on these `targets` affects, in a cluster of `nodes` nodes.
    pub fn ends(self, nodes: u32, targets: &[NodeId]) -> Vec<Ends> {
        match self {
            Links::Between(groups) => {
                let others = |place| {
                    let others = groups.iter().enumerate().filter(move |(other, _)| *other != place);
                    others.flat_map(|(_, group)| group.iter().copied()).collect::<Vec<_>>()
                };
                groups.iter().enumerate().map(|(place, group)| (group.clone(), others(place))).collect()
            }
            Links::OneWay(links) => links,
            Links::Named(..) => Vec::new(),
            Links::Of { inbound, outbound, .. } => links_around(nodes, targets, inbound, outbound),
            Links::Swizzled(windows) => {
                windows.iter().flat_map(|(node, ..)| links_around(nodes, &[*node], true, true)).collect()
            }
        }
    }
}

/// Returns the links that remain without those from `senders` to `receivers`.
pub(crate) fn links_without(links: &[Ends], senders: &[NodeId], receivers: &[NodeId]) -> Vec<Ends> {
    let mut left = Vec::new();
    for (from, to) in links {
        let (freed, other_senders): (Vec<NodeId>, Vec<NodeId>) = from.iter().partition(|node| senders.contains(node));
        let other_receivers: Vec<NodeId> = to.iter().copied().filter(|node| !receivers.contains(node)).collect();
        left.extend([(other_senders, to.clone()), (freed, other_receivers)]);
    }
    // A node has no link to itself.
    left.retain(|(from, to)| from.iter().any(|sender| to.iter().any(|receiver| sender != receiver)));
    left
}

/// Returns the links between some nodes and all others, in a cluster of `nodes` nodes.
pub fn links_around(nodes: u32, targets: &[NodeId], inbound: bool, outbound: bool) -> Vec<Ends> {
    let others: Vec<NodeId> = NodeId::all(nodes).filter(|other| !targets.contains(other)).collect();
    let mut ends = Vec::new();
    if inbound {
        ends.push((others.clone(), targets.to_vec()));
    }
    if outbound {
        ends.push((targets.to_vec(), others));
    }
    ends
}
