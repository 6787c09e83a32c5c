//! The saga of `scripts/saga.js` as an actor, with every command: `cargo run --release --example saga -- hunt saga`.
//!
//! `forgetful-saga` has the mistake: a service forgets that it has undone an order, so a late `Do` takes effect.

use splitbrain::prelude::*;
use std::collections::BTreeMap;
use std::process::ExitCode;

const RELAY: Nanos = Nanos::from_millis(100);
/// An order that is still running after so many rounds of the relay is undone.
const ROUNDS_MAX: u32 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Message {
    Do(u64),
    Undo(u64),
    Done(u64),
    Undone(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    Running { rounds: u32 },
    Undoing,
    Completed,
    Cancelled,
}

/// The message that an order repeats until these nodes have answered.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Open {
    request: RequestId,
    message: Message,
    to: Vec<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Saga {
    Orders { phases: BTreeMap<u64, Phase>, outbox: BTreeMap<u64, Open> },
    Service { holds: BTreeMap<u64, bool> },
}

struct Settings {
    is_forgetful: bool,
}

impl Actor for Saga {
    type Message = Message;

    fn start(cx: &mut Cx<Self>) -> Self {
        if cx.role() != Some("orders") {
            return cx.saved().cloned().unwrap_or(Saga::Service { holds: BTreeMap::new() });
        }
        cx.set_timer("relay", RELAY);
        cx.saved().cloned().unwrap_or(Saga::Orders { phases: BTreeMap::new(), outbox: BTreeMap::new() })
    }

    fn on_own_request(&mut self, request: RequestId, _: &'static str, order: u64, cx: &mut Cx<Self>) {
        let Saga::Orders { phases, outbox } = self else { unreachable!("clients ask only `orders`") };
        phases.insert(order, Phase::Running { rounds: 0 });
        outbox.insert(order, Open { request, message: Message::Do(order), to: cx.nodes_of("payments").collect() });
        self.save_and_send(order, cx);
    }

    fn on_timer(&mut self, _: &'static str, cx: &mut Cx<Self>) {
        let Saga::Orders { phases, outbox } = self else { unreachable!("only `orders` has a timer") };
        for (order, open) in outbox.iter_mut() {
            match phases.get_mut(order) {
                Some(Phase::Running { rounds }) if *rounds + 1 < ROUNDS_MAX => *rounds += 1,
                Some(phase @ Phase::Running { .. }) => {
                    (*phase, open.message) = (Phase::Undoing, Message::Undo(*order));
                    open.to = cx.peers().collect();
                }
                _ => {}
            }
        }

        for order in Vec::from_iter(outbox.keys().copied()) {
            self.save_and_send(order, cx);
        }
        cx.set_timer("relay", RELAY);
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Cx<Self>) {
        let Saga::Service { holds } = self else { return self.on_answer(from, message, cx) };
        let answer = match message {
            Message::Do(order) => holds.entry(order).or_insert(true).then_some(Message::Done(order)),
            Message::Undo(order) => {
                holds.insert(order, false);
                if cx.settings::<Settings>().is_forgetful {
                    holds.remove(&order);
                }
                Some(Message::Undone(order))
            }
            Message::Done(_) | Message::Undone(_) => unreachable!("only `orders` gets answers"),
        };

        cx.save(self);
        answer.into_iter().for_each(|answer| cx.send(from, answer));
    }
}

impl Saga {
    fn on_answer(&mut self, from: NodeId, answer: Message, cx: &mut Cx<Self>) {
        let (order, asked) = match answer {
            Message::Done(order) => (order, Message::Do(order)),
            Message::Undone(order) => (order, Message::Undo(order)),
            Message::Do(_) | Message::Undo(_) => unreachable!("only services get orders"),
        };
        let Saga::Orders { phases, outbox } = self else { return };
        let Some(open) = outbox.get_mut(&order).filter(|open| open.message == asked && open.to.contains(&from)) else {
            return;
        };

        // The goods are reserved only after the payment.
        open.to.retain(|node| *node != from);
        if asked == Message::Do(order) && cx.nodes_of("payments").any(|node| node == from) {
            open.to = cx.nodes_of("stock").collect();
            return self.save_and_send(order, cx);
        }
        if !open.to.is_empty() {
            return;
        }

        let (request, is_completed) = (open.request, asked == Message::Do(order));
        phases.insert(order, if is_completed { Phase::Completed } else { Phase::Cancelled });
        outbox.remove(&order);
        cx.save(self);
        if is_completed { cx.answer(request, "ok") } else { cx.refuse(request) }
    }

    fn save_and_send(&self, order: u64, cx: &mut Cx<Self>) {
        cx.save(self);
        if let Saga::Orders { outbox, .. } = self {
            outbox[&order].to.iter().for_each(|node| cx.send(*node, outbox[&order].message));
        }
    }

    fn cancelled(&self) -> impl Iterator<Item = u64> {
        let phases = if let Saga::Orders { phases, .. } = self { Some(phases) } else { None };
        phases.into_iter().flatten().filter(|(_, phase)| **phase == Phase::Cancelled).map(|(order, _)| *order)
    }

    fn holds(&self, order: u64) -> bool {
        matches!(self, Saga::Service { holds } if holds.get(&order) == Some(&true))
    }
}

fn cluster(is_forgetful: bool) -> Cluster<Saga> {
    Cluster::<Saga>::new(3)
        .role("orders", 1)
        .role("payments", 1)
        .role("stock", 1)
        .own_requests(&["order"])
        .clients_at("orders")
        .settings(Settings { is_forgetful })
        .always("a cancelled order holds nothing", |nodes| {
            nodes.iter().flat_map(Saga::cancelled).all(|order| !nodes.any(|node| node.holds(order)))
        })
        .sometimes("an order is cancelled", |nodes| nodes.any(|node| node.cancelled().next().is_some()))
        .eventually("every order ends", |nodes| {
            nodes.all(|node| !matches!(node, Saga::Orders { outbox, .. } if !outbox.is_empty()))
        })
}

fn main() -> ExitCode {
    splitbrain::main(&[actor_entry("saga", cluster(false)), actor_entry("forgetful-saga", cluster(true))])
}
