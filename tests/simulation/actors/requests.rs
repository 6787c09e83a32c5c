//! Tests chosen requests, roles, and requests of an actor's own.

use super::failure;
use splitbrain::prelude::*;
use store::{Element, Op, Reply};

/// n1 writes a value to itself and to n2, and both serve reads. Only a second read can go back in time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Mirror {
    value: Option<Element>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Message {
    Copy(RequestId, Element),
    Copied(RequestId),
}

impl Actor for Mirror {
    type Message = Message;

    fn start(_: &mut Cx<Self>) -> Self {
        Mirror::default()
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Cx<Self>) {
        match op {
            Op::Put(..) if cx.id().index() > 0 => cx.redirect(request, NodeId::new(0)),
            Op::Put(_, value) => {
                self.value = Some(value);
                cx.send(NodeId::new(1), Message::Copy(request, value));
            }
            _ => cx.reply(request, Reply::Value(self.value.into_iter().collect())),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Cx<Self>) {
        match message {
            Message::Copy(request, value) => {
                self.value = Some(value);
                cx.send(from, Message::Copied(request));
            }
            Message::Copied(request) => cx.reply(request, Reply::Written),
        }
    }
}

fn mirror() -> Cluster<Mirror> {
    Cluster::new(2).key_value_clients(2).no_crashes()
}

#[test]
fn a_pass_states_the_requests_that_a_test_can_choose() {
    let passed = mirror().explore().to_string();
    assert!(passed.contains("put") && passed.matches("get").count() == 1 && passed.contains("no crash"), "{passed}");

    failure(mirror().requests(&["put", "get", "get"]).try_explore(), FailureKind::Violated, Some("linearizable"));
    mirror().requests(&["put", "get at n1", "get at n1"]).explore();
}

#[test]
fn an_unknown_request_is_refused() {
    for (request, part) in [("gte", "expected one of get, put"), ("get at n3", "n3")] {
        let found = failure(mirror().requests(&["put", request]).try_explore(), FailureKind::Invalid, None);
        assert!(found.to_string().contains(part), "{found}");
    }
}

/// Only the role `desk` may be asked. It answers unless the settings forbid it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Desk {
    has_served: bool,
}

impl Actor for Desk {
    type Message = ();

    fn start(_: &mut Cx<Self>) -> Self {
        Desk { has_served: false }
    }

    fn on_own_request(&mut self, request: RequestId, name: &'static str, _: u64, cx: &mut Cx<Self>) {
        assert_eq!((name, cx.role()), ("ask", Some("desk")));
        assert_eq!(Vec::from_iter(cx.nodes_of("cellar")), [NodeId::new(0), NodeId::new(1)]);
        self.has_served = true;
        if *cx.settings::<bool>() { cx.answer(request, "yes") } else { cx.refuse(request) }
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Cx<Self>) {}
}

fn desk(is_open: bool) -> Cluster<Desk> {
    let cluster = Cluster::<Desk>::new(3).role("cellar", 2).role("desk", 1).own_requests(&["ask"]);
    cluster.settings(is_open).sometimes("one is served", |nodes| nodes.any(|node| node.has_served)).seeds(0..20)
}

#[test]
fn clients_ask_their_role_and_must_be_served() {
    desk(true).clients_at("desk").hunt();
    desk(true).clients_at("desk").explore();

    failure(desk(true).try_hunt(), FailureKind::Violated, Some("no-panic"));
    failure(desk(false).clients_at("desk").try_sweep(), FailureKind::Stalled, None);
    failure(desk(true).clients_at("attic").try_sweep(), FailureKind::Invalid, None);
}

/// It answers `look` at once. It answers `buy` after the delay in its settings, or refuses it without one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Shop {
    waiting: Option<RequestId>,
    has_visitors: bool,
}

impl Actor for Shop {
    type Message = ();

    fn start(_: &mut Cx<Self>) -> Self {
        Shop { waiting: None, has_visitors: false }
    }

    fn on_own_request(&mut self, request: RequestId, name: &'static str, _: u64, cx: &mut Cx<Self>) {
        self.has_visitors = true;
        match (name, *cx.settings::<Option<Nanos>>()) {
            ("look", _) => cx.answer(request, "open"),
            (_, Some(delay)) if self.waiting.is_none() => {
                self.waiting = Some(request);
                cx.set_timer("sell", delay);
            }
            _ => cx.refuse(request),
        }
    }

    fn on_timer(&mut self, _: &'static str, cx: &mut Cx<Self>) {
        cx.answer(self.waiting.take().unwrap(), "sold");
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Cx<Self>) {}
}

#[test]
fn every_kind_must_be_served_unless_a_test_says_otherwise() {
    let shop = |millis: Option<u64>| {
        let cluster = Cluster::<Shop>::new(1).own_requests(&["look", "buy"]).no_faults().seeds(0..10);
        cluster.settings(millis.map(Nanos::from_millis))
    };

    shop(Some(10)).sweep();
    failure(shop(Some(2000)).try_sweep(), FailureKind::Vacuous, None);
    failure(shop(Some(2000)).try_hunt(), FailureKind::Vacuous, None);
    failure(shop(None).try_sweep(), FailureKind::Stalled, None);
    shop(None).set("expect.except", r#"["every-kind-served"]"#).sweep();
}
