//! The backend: one server with a queue.

use super::Service;
use super::node::{Attempt, Cx, Message, Timer};
use crate::families::load_balancing::{BalancerFact, Policy};
use splitbrain_core::compact::LookupSet;
use splitbrain_core::node::{Nanos, NodeId, exponential};
use std::collections::VecDeque;

#[derive(Clone, Debug, Default)]
pub struct Backend {
    /// The requests with their balancers. The first one is in progress.
    pub queue: VecDeque<(NodeId, Attempt, u64)>,
    /// The attempts that have arrived, so that the network cannot repeat one.
    seen: LookupSet<Attempt>,
}

impl Backend {
    /// Queues an attempt, or rejects it.
    pub fn on_request(&mut self, balancer: NodeId, attempt: Attempt, number: u64, cx: Cx) {
        // A `post` must not be served twice.
        let is_new = self.seen.insert(attempt);
        if !is_new {
            return;
        }

        if cx.config().queue.is_some_and(|limit| self.queue.len() >= limit as usize) {
            return send(balancer, Message::Rejected(attempt), cx);
        }

        // A longer queue already has a request in progress.
        self.queue.push_back((balancer, attempt, number));
        if self.queue.len() == 1 {
            self.work(cx);
        }
    }

    /// Answers the request in progress.
    pub fn on_done(&mut self, cx: Cx) {
        let (balancer, attempt, number) = self.queue.pop_front().expect("the timer runs only for a request");
        cx.fact(BalancerFact::Served { request: attempt.0 });
        send(balancer, Message::Response(attempt, number), cx);

        self.work(cx);
    }

    /// Starts on the next request, or reports that there is none.
    pub fn work(&self, cx: Cx) {
        let config = cx.config();
        if !self.queue.is_empty() {
            let time = service_time(cx);
            cx.set_timer(Timer::Work, time);
        } else if config.policy == Policy::JoinIdleQueue {
            let balancer = NodeId::new(cx.choose(config.balancers.into()) as u32);
            send(balancer, Message::Idle, cx);
        }
    }
}

/// Sends a message to a balancer. The fact follows from the message, so the checks can tell a message that was never
/// sent from one that the network has lost.
fn send(balancer: NodeId, message: Message, cx: Cx) {
    let replied = |(request, attempt), ok| BalancerFact::Replied { balancer, request, attempt, ok };
    match message {
        Message::Response(attempt, _) => cx.fact(replied(attempt, true)),
        Message::Rejected(attempt) => cx.fact(replied(attempt, false)),
        Message::Idle => cx.fact(BalancerFact::Idled { balancer }),
        Message::Request(..) | Message::Probe(_) | Message::Alive(_) => {}
    }

    cx.send(balancer, message);
}

/// Draws the time for one request.
fn service_time(cx: Cx) -> Nanos {
    match cx.config().service {
        Service::Constant(time) => time,
        Service::Exponential(mean) => exponential(cx.choose(1 << 32) << 32, mean),
        Service::Bimodal { fast, slow, chance } => {
            let is_slow = cx.sometimes(chance);
            if is_slow { slow } else { fast }
        }
    }
}
