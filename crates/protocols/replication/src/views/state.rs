//! The volatile state.

use crate::views::{Disk, Layout, View, ViewServer};
use serde::Serialize;
use splitbrain_consensus::raft;
use splitbrain_core::node::{NodeId, RequestId, SortedSet};
use splitbrain_families::replicated_log::{Index, NodeSet, Term};
use splitbrain_parts::machine::Machine;
use splitbrain_parts::reads::PendingReads;
use std::collections::VecDeque;
use std::fmt;
use std::marker::PhantomData;

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// A timer of Raft, on a view server.
    Views(raft::Timer),
    /// Sends the next sign of life. A view server looks for missing ones instead.
    Ping,
}

/// A node: a view server, or a server with a copy of the store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::large_enum_variant, reason = "a cluster has few nodes, and a box would cost every step")]
pub enum ViewNode<L> {
    /// It takes part in the view service.
    ViewServer(ViewServer),
    /// It has a copy of the store.
    Server(Server<L>),
}

/// A server with a copy of the store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server<L> {
    pub(super) role: Role,
    /// The last entry that is known to be committed: all servers in sync have it.
    pub(super) commit: Index,
    /// The last entry that the store has executed. Only a primary that answers early executes entries before they are
    /// committed.
    pub(super) applied: Index,
    pub(super) machine: Machine,
    /// The states after the entries that were executed early, by index.
    pub(super) early: VecDeque<(Index, u64)>,
    /// The requests that this server has appended as the primary and not yet executed.
    pub(super) asked: SortedSet<RequestId>,
    /// What it knows about the servers that copy its log.
    pub(super) copies: Copies,
    /// The reads that wait until the view is confirmed.
    pub(super) reads: PendingReads,
    pub(super) layout: PhantomData<L>,
}

/// The role of a server in its view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// Puts the operations of the clients in order.
    Primary,
    /// Copies the log of another server.
    Backup {
        /// Whether its log is known to be the beginning of the other server's log.
        joined: bool,
    },
    /// It has restarted, and before that it was the primary or decided what is committed. It has forgotten which
    /// changes of the in-sync set it had proposed, so it waits for a new view.
    Restarted,
}

/// What a server knows about the servers that copy its log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Copies {
    /// The progress of each node.
    pub(super) progress: Vec<Progress>,
    /// The servers that must acknowledge an entry before this server can commit it: those in sync, and those that it
    /// has proposed.
    pub(super) needed: NodeSet,
    /// The servers outside that follow closely. Commits wait for them, until they have all that is committed.
    pub(super) awaited: NodeSet,
    /// The commit index at the last heartbeat.
    pub(super) commit_before: Index,
    /// The end of its own log at the beginning of the view. Everything that was committed in earlier views is up to
    /// here.
    pub(super) began: Index,
    /// The view that it has proposed.
    pub(super) proposed: Option<View>,
}

/// What a server knows about another one that copies its log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Progress {
    /// The next entry to send. `None` until the logs agree.
    pub next: Option<Index>,
    /// The other server has the same log up to here on disk.
    pub matched: Index,
    /// The number of heartbeats without an answer.
    pub missed: u32,
}

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Shown {
    /// The role, such as `view server`, `primary` or `backup`.
    pub role: &'static str,
    /// The view.
    pub view: Term,
    /// The in-sync set of this view, with the primary first.
    pub in_sync: Vec<NodeId>,
    /// The index of the last entry in the log.
    pub last_index: Index,
    /// The index of the last committed entry.
    pub commit: Index,
    /// The index of the last executed entry.
    pub applied: Index,
}

impl fmt::Display for Shown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.role, self.view)
    }
}

impl Copies {
    /// Begins a view with no knowledge about the others.
    pub(super) fn new(nodes: u32, needed: NodeSet, began: Index) -> Self {
        let progress = vec![Progress::default(); nodes as usize];
        Copies { progress, needed, awaited: NodeSet::default(), commit_before: began, began, proposed: None }
    }
}

impl<L: Layout> ViewNode<L> {
    pub(super) fn look(&self, disk: &Disk) -> Shown {
        let (role, view, server) = match self {
            ViewNode::ViewServer(server) => {
                let role = if server.leads() { "leading view server" } else { "view server" };
                (role, server.view(), None)
            }
            ViewNode::Server(server) => (server.role_name(), &disk.view, Some(server)),
        };
        Shown {
            role,
            view: view.number,
            in_sync: view.in_sync.clone(),
            last_index: disk.log.last_index(),
            commit: server.map_or(Index(0), |server| server.commit),
            applied: server.map_or(Index(0), |server| server.applied),
        }
    }
}

impl<L> Server<L> {
    /// Whether its log is the primary's or the beginning of it.
    pub(super) fn is_joined(&self) -> bool {
        matches!(self.role, Role::Primary | Role::Backup { joined: true })
    }

    /// Returns the name of the role.
    pub(super) fn role_name(&self) -> &'static str {
        match self.role {
            Role::Primary => "primary",
            Role::Backup { joined: true } => "backup",
            Role::Backup { joined: false } => "joining backup",
            Role::Restarted => "restarted server",
        }
    }
}
