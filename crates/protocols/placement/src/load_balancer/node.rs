//! The messages and timers, and their dispatch to the role of a node.

use super::Config;
use super::backend::Backend;
use super::balancer::Balancer;
use crate::families::load_balancing::{BalancerFact, LoadBalancing, Op};
use splitbrain_core::kinds_of;
use splitbrain_core::node::{Context, Node, NodeId, Outcome, RequestId};
use splitbrain_parts::status::Status;

pub type Cx<'c, 'e> = &'c mut Context<'e, LoadBalancer>;

/// A request, and the number of an attempt at it.
pub type Attempt = (RequestId, u32);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    Request(Attempt, u64),
    Response(Attempt, u64),
    Rejected(Attempt),
    Probe(u64),
    Alive(u64),
    Idle,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Probe,
    Work,
    Timeout(Attempt),
    Hedge(RequestId),
}

/// A balancer or a backend.
#[derive(Clone, Debug)]
pub struct LoadBalancer {
    balancer: Option<Box<Balancer>>,
    backend: Backend,
}

impl LoadBalancer {
    fn balancer(&mut self) -> &mut Balancer {
        self.balancer.as_mut().expect("only balancers get answers and set timeouts")
    }
}

impl Node for LoadBalancer {
    type Family = LoadBalancing;
    type Config = Config;
    type Stable = ();
    type Message = Message;
    type Timer = Timer;
    type View = Status;

    fn start(cx: &mut Context<Self>) -> Self {
        let balancer = (cx.id() < NodeId::new(cx.config().balancers)).then(|| Box::new(Balancer::start(cx)));
        let backend = Backend::default();
        if balancer.is_none() {
            backend.work(cx);
        }
        LoadBalancer { balancer, backend }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Request(attempt, number) => {
                cx.fact(BalancerFact::Arrived { request: attempt.0, attempt: attempt.1 });
                self.backend.on_request(from, attempt, number, cx);
            }
            Message::Response(attempt, number) => {
                cx.fact(BalancerFact::Returned { request: attempt.0, attempt: attempt.1, ok: true });
                self.balancer().end(attempt, Some(number), cx);
            }
            Message::Rejected(attempt) => {
                cx.fact(BalancerFact::Returned { request: attempt.0, attempt: attempt.1, ok: false });
                self.balancer().end(attempt, None, cx);
            }
            Message::Probe(round) => cx.send(from, Message::Alive(round)),
            Message::Alive(round) => {
                cx.fact(BalancerFact::Heard { backend: from, round });
                self.balancer().pool.on_alive(from, round, cx);
            }
            Message::Idle => {
                cx.fact(BalancerFact::Offered { backend: from });
                self.balancer().picker.on_idle(from);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Probe => self.balancer().probe(cx),
            Timer::Work => self.backend.on_done(cx),
            Timer::Timeout(attempt) => {
                cx.fact(BalancerFact::TimedOut { request: attempt.0, attempt: attempt.1 });
                self.balancer().end(attempt, None, cx);
            }
            Timer::Hedge(request) => {
                cx.fact(BalancerFact::Waited { request });
                self.balancer().hedge(request, cx);
            }
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let Some(balancer) = &mut self.balancer else {
            let balancer = NodeId::new(cx.id().index() as u32 % cx.config().balancers);
            return cx.reply(request, Outcome::Redirect(balancer));
        };

        cx.fact(BalancerFact::Received { request });
        balancer.on_request(request, op, cx);
    }

    fn view(&self, (): &()) -> Status {
        match &self.balancer {
            Some(balancer) => Status::of(
                "balancer",
                &[("healthy backends", balancer.pool.healthy.len()), ("in flight", balancer.attempts.len())],
            ),
            None => Status::of("backend", &[("queue", self.backend.queue.len())]),
        }
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        serde_json::to_value(config).ok()
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: Request Response Rejected Probe Alive Idle)
}
