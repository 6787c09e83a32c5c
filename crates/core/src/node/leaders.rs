//! Leaders of a part of a cluster, as targets of faults.

use crate::node::{Harness, NodeId};

/// The nodes that take turns to lead, such as the servers of a lock service.
///
/// The family reports each change as one of group 0 in
/// [`FamilySpec::leads_group`](crate::spec::family::FamilySpec::leads_group).
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Leaders {
    /// The leader and its followers.
    pub members: Vec<NodeId>,
    /// The node that leads without an election. If there is one, leaders keep their role in a crash.
    pub first: Option<NodeId>,
    /// The number of further groups, which `leader of g1` and so on can name.
    pub other_groups: u32,
}

impl Leaders {
    /// Describes the first `count` nodes, which elect one of them.
    pub fn elected(count: u32) -> Self {
        Leaders { members: NodeId::all(count).collect(), first: None, other_groups: 0 }
    }

    /// Describes the first `count` nodes, of which `first` leads until another one takes over.
    pub fn appointed(first: NodeId, count: u32) -> Self {
        Leaders { first: Some(first), ..Leaders::elected(count) }
    }
}

impl From<Option<Leaders>> for Harness {
    fn from(leaders: Option<Leaders>) -> Self {
        Harness { leaders, ..Harness::default() }
    }
}

impl From<Leaders> for Harness {
    fn from(leaders: Leaders) -> Self {
        Some(leaders).into()
    }
}
