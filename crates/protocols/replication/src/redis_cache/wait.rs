//! `WAIT`: a write is complete when enough replicas have confirmed it.

use crate::redis_cache::node::Cx;
use crate::redis_cache::server::Server;
use crate::redis_cache::{Bug, Message, Timer};
use splitbrain_core::node::{NodeId, Outcome, RequestId};
use splitbrain_families::store::Reply;

/// A write whose client waits until enough replicas have it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Waiting {
    /// The offset of the write.
    pub(super) offset: u64,
    /// The answer.
    pub(super) answer: Answer,
}

/// The answer to a write.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Answer {
    /// To a client.
    Client(Reply),
    /// To an application that has deleted a key from the cache.
    Application(NodeId),
}

impl Waiting {
    fn complete(self, request: RequestId, cx: Cx<'_, '_>) {
        match self.answer {
            Answer::Client(reply) => cx.reply(request, Outcome::Done(reply)),
            Answer::Application(application) => cx.send(application, Message::Invalidated { request }),
        }
    }

    /// The write remains, but a failover may lose it. An application will try again.
    pub(super) fn give_up(&self, request: RequestId, cx: Cx<'_, '_>) {
        if matches!(self.answer, Answer::Client(_)) {
            cx.reply(request, Outcome::Unknown);
        }
    }
}

impl Server {
    /// Returns whether the master has enough replicas to accept a write.
    pub(super) fn accepts_writes(&self, cx: Cx<'_, '_>) -> bool {
        let pings = cx.config().pings_in(cx.config().max_lag);
        let in_time = self.followers.values().filter(|follower| follower.silent <= pings).count() as u32;
        in_time >= cx.config().min_replicas && self.handover.successor.is_none()
    }

    /// Answers when enough replicas have the write.
    pub(super) fn answer(&mut self, request: RequestId, waiting: Waiting, cx: Cx<'_, '_>) {
        if self.is_confirmed(waiting.offset, cx) {
            return waiting.complete(request, cx);
        }
        self.waiting.insert(request, waiting);
        cx.set_timer(Timer::Wait(request), cx.config().wait_timeout);
    }

    fn is_confirmed(&self, offset: u64, cx: Cx<'_, '_>) -> bool {
        let have = self.followers.values().filter(|follower| follower.confirmed >= offset).count() as u32;
        let sent = self.followers.len() as u32;
        let wait = cx.config().wait;
        have >= wait || sent >= wait && cx.config().bugs.makes(Bug::SentIsConfirmed)
    }

    /// Answers those whose writes have reached enough replicas.
    pub(super) fn answer_waiting(&mut self, cx: Cx<'_, '_>) {
        let waiting = self.waiting.iter();
        let ready = waiting.filter(|(_, waiting)| self.is_confirmed(waiting.offset, cx)).map(|(request, _)| *request);
        for request in ready.collect::<Vec<_>>() {
            if let Some(waiting) = self.waiting.remove(&request) {
                cx.cancel_timer(Timer::Wait(request));
                waiting.complete(request, cx);
            }
        }
    }

    /// Too few replicas have confirmed the write in time.
    pub(super) fn on_wait_end(&mut self, request: RequestId, cx: Cx<'_, '_>) {
        if let Some(waiting) = self.waiting.remove(&request) {
            waiting.give_up(request, cx);
        }
    }
}
