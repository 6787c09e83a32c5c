//! Multi-Paxos as the log of another protocol.

use super::{Disk, Message, MultiPaxos};
use crate::v1::raft::{AsLog, Consensus, HostsLog};
use splitbrain_core::node::{Context, HostedBy, NodeId};
use splitbrain_families::replicated_log::{Command, Index};

impl Consensus for MultiPaxos {
    fn start_hosted(cx: &mut Context<Self>) -> Self {
        MultiPaxos(Self::step(cx, crate::multi_paxos::MultiPaxos::start_hosted))
    }

    fn last_applied(&self) -> Index {
        self.0.applied()
    }

    fn is_leader(&self) -> bool {
        self.0.is_leader()
    }

    fn snapshot_every(&self, config: &Self::Config) -> Option<u64> {
        config.snapshot_every.filter(|_| self.0.may_take_snapshot())
    }

    fn take_snapshot(&mut self, cx: &mut Context<Self>) {
        Self::step(cx, |cx| self.0.take_snapshot(cx));
    }

    fn extent(disk: &Disk) -> (Index, Index) {
        (disk.compacted(), disk.last_index())
    }

    fn command(disk: &Disk, index: Index) -> Option<Command> {
        disk.entry(index).map(|entry| entry.command)
    }

    fn content(message: &Message, visit: &mut dyn FnMut(Command)) -> Option<Index> {
        match message {
            Message::Promise { accepted: slots, .. } | Message::Decision { slots, .. } => {
                slots.iter().for_each(|(_, entry)| visit(entry.command));
            }
            Message::Accept { slots, .. } => slots.iter().for_each(|(_, command)| visit(*command)),
            Message::Snapshot { snapshot } => return Some(snapshot.index),
            Message::Prepare { .. }
            | Message::Accepted { .. }
            | Message::Preempted { .. }
            | Message::CatchUp { .. }
            | Message::Confirm { .. }
            | Message::Confirmed { .. } => {}
        }
        None
    }

    fn acknowledges(message: &Message) -> Option<Index> {
        if let Message::Accepted { slots, .. } = message { slots.last().copied() } else { None }
    }
}

impl<N: HostsLog<MultiPaxos>> HostedBy<N> for MultiPaxos {
    type Hosting = AsLog;
}

impl MultiPaxos {
    pub(crate) fn leader(&self) -> Option<NodeId> {
        self.0.leader()
    }
}
