//! Interprets the lines that a program prints. Each error completes a sentence that starts with the node's name.

use super::host::Hosting;
use super::message::{Message, Timer};
use super::running::{CONTROL, Running};
use super::services::{self, Call};
use crate::config::{Config, Workload};
use crate::family::{Body, Fact};
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Context, Digest, LONGEST, Nanos, NodeId, Outcome, RequestId};
use splitbrain_families::replicated_log::LogFact;

pub const NEEDS_SERVICES: &str = "uses a service: set `config.services` to true, and add a node for the services";
pub const NEEDS_LOG: &str = "reports a fact: set `protocol` to `maelstrom-log`";

/// The service that gives native programs the simulated time, timers and random numbers.
const CLOCK: &str = "sim-clock";

/// The errors after which a request has certainly not been executed.
const DEFINITE: [(u64, &str); 9] = [
    (1, "node-not-found"),
    (10, "not-supported"),
    (11, "temporarily-unavailable"),
    (12, "malformed-request"),
    (14, "abort"),
    (20, "key-does-not-exist"),
    (21, "key-already-exists"),
    (22, "precondition-failed"),
    (30, "txn-conflict"),
];

impl Running {
    pub fn interpret<H: Hosting>(&mut self, line: &str, cx: &mut Context<H>) -> Result<(), String> {
        let mut message: Map<String, Value> = serde_json::from_str(line)
            .map_err(|_| "prints a line that is not a JSON object: write logs to standard error")?;
        let receiver = message.remove("dest").unwrap_or_default();
        let body = message.remove("body").unwrap_or_default();
        let wrapped = body.get("antithesis_assert").filter(|_| receiver == "checker");
        if let Some(assertion) = message.get("antithesis_assert").or(wrapped) {
            let fact = Fact::of_assertion(assertion).map_err(|why| format!("prints an invalid assertion: {why}"))?;
            self.assert(fact, cx);
            return Ok(());
        }
        if message.keys().any(|key| key.starts_with("antithesis_")) {
            return Ok(());
        }
        let (Some(receiver), true) = (receiver.as_str(), body.is_object()) else {
            return Err("prints an invalid message: expected a string in `dest` and an object in `body`".to_owned());
        };
        let (body, programs) = (Body(body), cx.config().programs(cx.nodes()));
        if let Some(service) = services::NAMES.into_iter().find(|name| *name == receiver) {
            return self.call(service, body, cx);
        }
        match (receiver, receiver.parse::<NodeId>()) {
            (CONTROL, _) => self.initialized(&body, cx),
            (CLOCK, _) => self.ask_clock(&body, cx),
            ("checker", _) => self.report(&body, cx),
            (_, Ok(node)) if node.index() < programs as usize => {
                let source = message.get("src").and_then(Value::as_str).map_or(cx.id().to_string(), str::to_owned);
                if source == CONTROL {
                    return Err("repeats its input: expected a reply with its own ID in `src`".to_owned());
                }
                cx.send(node, Message::Program { source, body });
                Ok(())
            }
            _ if receiver.starts_with('c') => self.reply(receiver, body, cx),
            _ => Err(format!("sends to an unknown receiver: expected n1 to n{programs}, a client or a service")),
        }
    }

    pub fn assert<H: Hosting>(&mut self, fact: Fact, cx: &mut Context<H>) {
        if self.asserted.insert(Digest::fingerprint(&fact)) {
            cx.fact(fact);
        }
    }

    fn report<H: Hosting>(&mut self, body: &Body, cx: &mut Context<H>) -> Result<(), String> {
        if !H::HAS_LOG {
            return Err(NEEDS_LOG.to_owned());
        }
        let fact = Fact::of_log(&body.0).map_err(|why| format!("reports an invalid fact: {why}"))?;
        if let Fact::Log(change @ (LogFact::Elected { .. } | LogFact::TermAdopted { .. })) = &fact {
            self.leads = matches!(change, LogFact::Elected { .. });
        }
        cx.fact(fact);
        Ok(())
    }

    /// Handles the answer to `init` or `topology`.
    fn initialized<H: Hosting>(&mut self, answer: &Body, cx: &mut Context<H>) -> Result<(), String> {
        let Some(asked) = self.unanswered else { return Ok(()) };
        match answer.kind() {
            kind if kind.strip_suffix("_ok") == Some(asked) => self.unanswered = None,
            // With Maelstrom's Go library, a program that answers `init` on its own does so twice.
            "init_ok" => return Ok(()),
            _ => return Err(format!("rejects `{asked}`: expected the type `{asked}_ok`")),
        }
        if asked == "init" && cx.config().workload() == Workload::Broadcast {
            self.unanswered = Some("topology");
            self.inbox.push_front((CONTROL.to_owned(), topology(cx.config(), cx.nodes())));
        }
        Ok(())
    }

    fn reply<H: Hosting>(&mut self, client: &str, mut body: Body, cx: &mut Context<H>) -> Result<(), String> {
        let request: RequestId = format!("{client}#{}", body.0["in_reply_to"])
            .parse()
            .map_err(|_| "sends an invalid reply: expected a client in `dest`, and its `msg_id` in `in_reply_to`")?;
        if let Some(fields) = body.0.as_object_mut() {
            fields.retain(|name, _| name != "in_reply_to" && name != "msg_id");
        }
        let code = body.0["code"].as_u64();
        // These errors are observations of the register, which must be linearizable too.
        let observes = cx.config().workload() == Workload::LinKv && matches!(code, Some(20 | 22));
        if body.kind() == "error" && !observes {
            let definite = DEFINITE.iter().find(|(known, _)| Some(*known) == code);
            cx.log(|| format!("replies {body}"));
            cx.reply(request, definite.map_or(Outcome::Unknown, |(_, name)| Outcome::Refused(name)));
            return Ok(());
        }
        self.has_replied = true;
        cx.reply(request, Outcome::Done(body));
        cx.fact(Fact::Acknowledged { request });
        Ok(())
    }

    fn call<H: Hosting>(&mut self, service: &'static str, body: Body, cx: &mut Context<H>) -> Result<(), String> {
        if !cx.config().services {
            return Err(NEEDS_SERVICES.to_owned());
        }
        if self.calls.is_empty() {
            cx.set_timer(Timer::Resend, cx.config().timeout);
        }
        let call = Call { id: self.random.next_word(), service, body };
        self.calls.insert(call.id, call.clone());
        cx.send(NodeId::new(cx.nodes() - 1), Message::Call(call));
        Ok(())
    }

    pub fn resend<H: Hosting>(&mut self, cx: &mut Context<H>) {
        for call in self.calls.values() {
            cx.send(NodeId::new(cx.nodes() - 1), Message::Call(call.clone()));
        }
        if !self.calls.is_empty() {
            cx.set_timer(Timer::Resend, cx.config().timeout);
        }
    }

    fn ask_clock<H: Hosting>(&mut self, request: &Body, cx: &mut Context<H>) -> Result<(), String> {
        let mut answer = json!({ "type": format!("{}_ok", request.kind()), "in_reply_to": request.0["msg_id"] });
        match (request.kind(), request.0["ms"].as_u64()) {
            ("now", _) => answer["ns"] = json!(cx.now().0),
            // JavaScript's numbers have 53 bits.
            ("random", _) => answer["value"] = json!(self.random.below(1 << 53)),
            ("sleep", Some(ms)) => {
                let due = cx.now() + Nanos(ms.saturating_mul(1_000_000)).min(LONGEST);
                self.sleeps.entry(due).or_default().push(answer);
                self.set_sleep_timer(cx);
                return Ok(());
            }
            _ => {
                return Err(format!("misuses `{CLOCK}`: expected `now`, `random`, or `sleep` with an integer in `ms`"));
            }
        }
        self.inbox.push_back((CLOCK.to_owned(), answer));
        Ok(())
    }

    fn set_sleep_timer<H: Hosting>(&self, cx: &mut Context<H>) {
        if let Some(due) = self.sleeps.keys().next() {
            cx.set_timer(Timer::Sleep, due.saturating_sub(cx.now()));
        }
    }

    pub fn end_sleep<H: Hosting>(&mut self, cx: &mut Context<H>) {
        let (_, answers) = self.sleeps.pop_first().unwrap_or_default();
        self.set_sleep_timer(cx);
        answers.into_iter().for_each(|answer| self.receive(CLOCK, answer, cx));
    }
}

fn topology(config: &Config, nodes: u32) -> Value {
    let count = config.programs(nodes);
    let neighbours = |one: NodeId| {
        let near =
            NodeId::all(count).filter(|other| config.topology.connects(one.index(), other.index(), count as usize));
        (one.to_string(), json!(near.collect::<Vec<_>>()))
    };
    json!({ "type": "topology", "msg_id": 2, "topology": NodeId::all(count).map(neighbours).collect::<Map<_, _>>() })
}
