//! A coordinated failover: the master stops its writes, waits until its successor has all of them, and promotes it.

use crate::families::asynchronous_replication::Epoch;
use crate::redis_cache::node::Cx;
use crate::redis_cache::server::{Role, Server};
use crate::redis_cache::{Configuration, Message, Timer};

/// What a master knows about orders to hand over its role.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Handover {
    /// The next master, while this one waits for it.
    pub(super) successor: Option<Configuration>,
    /// The epoch of the latest order.
    ordered: Option<Epoch>,
}

impl Server {
    pub(super) fn on_hand_over(&mut self, successor: Configuration, cx: Cx<'_, '_>) {
        // A repeated order must not stop the writes again after the time is up.
        let is_new = successor.epoch > cx.stable().configuration.epoch && Some(successor.epoch) > self.handover.ordered;
        if self.role != Role::Master || !is_new {
            return;
        }
        self.handover = Handover { successor: Some(successor), ordered: Some(successor.epoch) };
        cx.set_timer(Timer::HandOver, cx.config().failover_timeout);

        let after = self.history.position().expect("a master has a position");
        cx.send(successor.master, Message::Stream { after, write: None, confirm: true });
    }

    /// Promotes the successor if it has confirmed all writes. This server steps down first, so clients never find two
    /// masters.
    pub(super) fn try_to_hand_over(&mut self, cx: Cx<'_, '_>) {
        let Some(successor) = self.handover.successor else { return };
        let end = self.history.position().expect("a master has a position");
        if self.followers.get(&successor.master).is_some_and(|follower| follower.confirmed == end.offset) {
            self.on_known(successor, cx);
            cx.send(successor.master, Message::Promote { epoch: successor.epoch });
        }
    }

    /// Accepts writes again.
    pub(super) fn on_handover_end(&mut self) {
        self.handover.successor = None;
    }
}
