//! The roles of the nodes, and the sizes of quorums.

use crate::paxos::Config;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::marks::planted;
use splitbrain_core::node::NodeId;
use splitbrain_parts::quorum::majority;

/// The assignment of roles to nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Roles {
    /// Every node is proposer, acceptor and learner.
    #[default]
    Collocated,
    /// Each node has one role. The first nodes are proposers, the next ones acceptors, and the rest learners.
    Apart(Apart),
}

/// The number of nodes in each role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Apart {
    /// The number of proposers, which also answer clients. At least 1.
    pub proposers: u32,
    /// The number of acceptors. At least 1.
    pub acceptors: u32,
    /// The number of nodes that only learn.
    #[serde(default)]
    pub learners: u32,
}

impl Roles {
    /// Returns the number of acceptors in a cluster of `nodes` nodes.
    pub fn acceptor_count(&self, nodes: u32) -> u32 {
        match self {
            Roles::Collocated => nodes,
            Roles::Apart(apart) => apart.acceptors,
        }
    }

    /// Returns the number of proposers, which are the first nodes.
    pub fn proposer_count(&self, nodes: u32) -> u32 {
        match self {
            Roles::Collocated => nodes,
            Roles::Apart(apart) => apart.proposers,
        }
    }

    /// Whether the node is a proposer.
    pub fn is_proposer(&self, node: NodeId) -> bool {
        match self {
            Roles::Collocated => true,
            Roles::Apart(apart) => node.index() < apart.proposers as usize,
        }
    }

    /// Whether the node is an acceptor.
    pub fn is_acceptor(&self, node: NodeId) -> bool {
        match self {
            Roles::Collocated => true,
            Roles::Apart(apart) => {
                (apart.proposers..apart.proposers + apart.acceptors).contains(&(node.index() as u32))
            }
        }
    }

    /// Whether the node is a learner. With separate roles, proposers are learners too.
    pub fn is_learner(&self, node: NodeId) -> bool {
        match self {
            Roles::Collocated => true,
            Roles::Apart(_) => !self.is_acceptor(node),
        }
    }

    /// Iterates over the acceptors of a cluster of `nodes` nodes.
    pub fn acceptors(self, nodes: u32) -> impl Iterator<Item = NodeId> {
        NodeId::all(nodes).filter(move |node| self.is_acceptor(*node))
    }

    /// Iterates over the learners of a cluster of `nodes` nodes.
    pub fn learners(self, nodes: u32) -> impl Iterator<Item = NodeId> {
        NodeId::all(nodes).filter(move |node| self.is_learner(*node))
    }
}

impl Config {
    /// Returns the number of promises needed in phase 1.
    pub fn phase1(&self, nodes: u32) -> u32 {
        self.phase1_quorum.unwrap_or(majority(self.roles.acceptor_count(nodes)))
    }

    /// Returns the number of votes needed to choose a value in phase 2.
    pub fn phase2(&self, nodes: u32) -> u32 {
        self.phase2_quorum.unwrap_or(majority(self.roles.acceptor_count(nodes)))
    }

    /// Whether `count` acceptors are a quorum of this size, which is a majority by default.
    pub(super) fn is_quorum(&self, count: u32, size: Option<u32>, nodes: u32) -> bool {
        let acceptors = self.roles.acceptor_count(nodes);
        let size = size.unwrap_or(majority(acceptors));
        assert!(count <= acceptors, "{count} of {acceptors} acceptors have answered");

        let is_quorum = count >= size;
        planted!(self.bugs, Bug::QuorumRoundedDown => let is_quorum =
            is_quorum || size == majority(acceptors) && count >= (size - 1).max(1));
        planted!(self.bugs, Bug::ThirdIsQuorum => let is_quorum = count >= acceptors.div_ceil(3));
        is_quorum
    }

    /// Checks the roles and quorums for a cluster of `nodes` nodes.
    ///
    /// # Errors
    /// Returns the wrong key, and a sentence with the value found and the values allowed.
    pub(super) fn check_roles(&self, nodes: u32) -> Result<(), (&'static str, String)> {
        if let Roles::Apart(Apart { proposers, acceptors, learners }) = self.roles {
            let sum = u64::from(proposers) + u64::from(acceptors) + u64::from(learners);
            if sum != u64::from(nodes) {
                return Err((
                    "roles",
                    format!("{sum} nodes have a role, but the cluster has {nodes}: each node needs a role"),
                ));
            }
            if proposers == 0 || acceptors == 0 {
                return Err(("roles", "at least one proposer and one acceptor are needed".to_owned()));
            }
        }
        let acceptors = self.roles.acceptor_count(nodes);
        for (key, quorum) in [("phase1_quorum", self.phase1(nodes)), ("phase2_quorum", self.phase2(nodes))] {
            if quorum == 0 || quorum > acceptors {
                return Err((key, format!("found {quorum}, expected 1 to {acceptors}, the number of acceptors")));
            }
        }
        let (phase1, phase2) = (self.phase1(nodes), self.phase2(nodes));
        if phase1 + phase2 <= acceptors && !self.allow_disjoint_quorums {
            let key = if self.phase2_quorum.is_some() { "phase2_quorum" } else { "phase1_quorum" };
            let why = format!(
                "a phase 1 quorum of {phase1} and a phase 2 quorum of {phase2} need not meet among {acceptors} \
                 acceptors, so that two values can be chosen: their sum must be above {acceptors}, or \
                 `allow_disjoint_quorums` true"
            );
            return Err((key, why));
        }
        Ok(())
    }
}
