//! Describes what a server waits for. Reports show it when a cluster makes no progress.

use crate::views::{Disk, Layout, Role, Server, ViewNode};
use splitbrain_core::node::NodeId;

impl<L: Layout> ViewNode<L> {
    pub(super) fn waits(&self, id: NodeId, disk: &Disk) -> String {
        match self {
            ViewNode::ViewServer(server) => format!("{}, knows {}", self.look(disk).role, server.view()),
            ViewNode::Server(server) => server.waits(id, disk),
        }
    }
}

impl<L: Layout> Server<L> {
    fn waits(&self, id: NodeId, disk: &Disk) -> String {
        let (view, last) = (&disk.view, disk.log.last_index());
        match self.role {
            Role::Restarted => format!("restarted in {view}, waits for a new view"),
            Role::Backup { joined: false } => {
                let source = L::source(view, id).unwrap_or(view.primary());
                format!("waits until {source} answers in {view}")
            }
            Role::Primary | Role::Backup { joined: true } => {
                let behind = |server: &NodeId| self.copies.progress[server.index()].matched < last;
                let behind: Vec<String> = self.copies.needed.nodes().filter(behind).map(|id| id.to_string()).collect();
                let rest = if behind.is_empty() {
                    format!("has {last}, and {} is committed", self.commit)
                } else {
                    format!("waits for {} to acknowledge {last}", behind.join(", "))
                };
                format!("{} of {view}, {rest}", self.role_name())
            }
        }
    }
}
