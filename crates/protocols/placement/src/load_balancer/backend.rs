//! The backend: one server with a queue.

use super::Service;
use super::node::{Attempt, Cx, Message, Timer};
use crate::families::load_balancing::{BalancerFact, Policy};
use splitbrain_core::node::NodeId;
use splitbrain_core::node::exponential;
use std::collections::{BTreeSet, VecDeque};

#[derive(Clone, Debug, Default)]
pub struct Backend {
    /// The requests with their balancers. The first one is in progress.
    pub queue: VecDeque<(NodeId, Attempt, u64)>,
    /// The attempts that have arrived, so that the network cannot repeat one.
    seen: BTreeSet<Attempt>,
}

impl Backend {
    pub fn on_request(&mut self, balancer: NodeId, attempt: Attempt, number: u64, cx: Cx) {
        if !self.seen.insert(attempt) {
            return;
        }
        if cx.config().queue.is_some_and(|limit| self.queue.len() >= limit as usize) {
            return cx.send(balancer, Message::Rejected(attempt));
        }
        self.queue.push_back((balancer, attempt, number));
        if self.queue.len() == 1 {
            self.work(cx);
        }
    }

    pub fn on_done(&mut self, cx: Cx) {
        if let Some((balancer, attempt, number)) = self.queue.pop_front() {
            cx.fact(BalancerFact::Served { request: attempt.0 });
            cx.send(balancer, Message::Response(attempt, number));
        }
        self.work(cx);
    }

    /// Starts on the next request, or reports that there is none.
    pub fn work(&self, cx: Cx) {
        let config = cx.config();
        if !self.queue.is_empty() {
            let time = match config.service {
                Service::Constant(time) => time,
                Service::Exponential(mean) => exponential(cx.choose(1 << 32) << 32, mean),
                Service::Bimodal { fast, slow, chance } => {
                    if cx.sometimes(chance) {
                        slow
                    } else {
                        fast
                    }
                }
            };
            cx.set_timer(Timer::Work, time);
        } else if config.policy == Policy::JoinIdleQueue {
            let balancer = NodeId::new(cx.choose(config.balancers.into()) as u32);
            cx.send(balancer, Message::Idle);
        }
    }
}
