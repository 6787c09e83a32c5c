//! Interprets the lines that a program prints. Each error completes a sentence that starts with the node's name.

use super::host::Hosting;
use super::message::{Message, Timer};
use super::names::Names;
use super::running::{CONTROL, Running};
use super::services::{self, Call};
use crate::config::{Config, Workload};
use crate::family::{Body, Fact, short};
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Context, Digest, LONGEST, Nanos, NodeId, Outcome, RequestId};
use splitbrain_core::programs::monitor::{Monitor, Obstacle};
use splitbrain_families::replicated_log::LogFact;
use splitbrain_host::assertions::{self, Assertion, Report};

/// Why a run without services is undecided. The command `maelstrom` then adds them.
const NEEDS_SERVICES: &str = "uses a service: set `config.services` to true, and add a node for the services";
/// Why a run without the checks of a log is undecided. The command `maelstrom` then adds them.
const NEEDS_LOG: &str = "reports a fact: set `protocol` to `maelstrom-log`";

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
        if assertions::is_notice(line) {
            return Ok(());
        }
        let mut message: Map<String, Value> = serde_json::from_str(line)
            .map_err(|_| "prints a line that is not a JSON object: write logs to standard error")?;
        if message.keys().any(|key| key.starts_with("antithesis_")) {
            return self.interpret_assertion(line, cx);
        }

        let receiver = message.remove("dest").unwrap_or_default();
        let body = message.remove("body").unwrap_or_default();
        let (Some(receiver), true) = (receiver.as_str(), body.is_object()) else {
            return Err("prints an invalid message: expected a string in `dest` and an object in `body`".to_owned());
        };
        let body = Body(body);
        match receiver {
            CLOCK => return self.ask_clock(&body, cx),
            "checker" => return self.report(body, cx),
            _ => {}
        }

        if let Some(service) = services::NAMES.into_iter().find(|name| *name == receiver) {
            self.call(service, body, cx)?;
        } else if let Some(node) = self.names.node(receiver) {
            self.send(node, message.get("src").and_then(Value::as_str), body, cx)?;
        } else if receiver == CONTROL {
            self.initialized(&body, cx)?;
        } else if receiver.starts_with('c') {
            self.reply(receiver, body, cx)?;
        } else {
            let nodes = short(&self.names.all().join(", "));
            return Err(format!("sends to an unknown receiver: expected {nodes}, a client or a service"));
        }
        if cx.config().as_maelstrom { self.check_envelope(&message) } else { Ok(()) }
    }

    /// Checks the fields of a message other than `dest` and `body`, as Maelstrom does.
    fn check_envelope(&self, fields: &Map<String, Value>) -> Result<(), String> {
        let is_known =
            |name: &str| name.starts_with('c') || self.names.node(name).is_some() || services::NAMES.contains(&name);
        if !fields.get("src").and_then(Value::as_str).is_some_and(is_known) {
            return Err("prints an invalid message: expected its own ID in `src`".to_owned());
        }
        match fields.iter().find(|(name, value)| *name != "src" && (*name != "id" || !value.is_i64())) {
            Some((name, _)) => {
                Err(format!("prints an invalid message: found `{name}`, expected only `src`, `dest` and `body`"))
            }
            None => Ok(()),
        }
    }

    fn send<H: Hosting>(
        &self,
        to: NodeId,
        source: Option<&str>,
        body: Body,
        cx: &mut Context<H>,
    ) -> Result<(), String> {
        let source = source.unwrap_or(self.names.name(cx.id())).to_owned();
        if source == CONTROL {
            return Err("repeats its input: expected a reply with its own ID in `src`".to_owned());
        }
        let is_early = cx.config().as_maelstrom && self.unanswered.is_some();
        cx.send(to, if is_early { Message::Early { source, body } } else { Message::Program { source, body } });
        Ok(())
    }

    /// Interprets a line in the format of the SDKs of Antithesis. A program has no set-up and no quiet periods.
    pub fn interpret_assertion<H: Hosting>(&mut self, line: &str, cx: &mut Context<H>) -> Result<(), String> {
        for report in assertions::read(line).map_err(damaged_report)? {
            if let Report::Assertion(assertion) = report {
                self.assert(assertion.into(), cx);
            }
        }
        Ok(())
    }

    pub fn assert<H: Hosting>(&mut self, fact: Fact, cx: &mut Context<H>) {
        if self.asserted.insert(Digest::fingerprint(&fact)) {
            cx.fact(fact);
        }
    }

    fn report<H: Hosting>(&mut self, mut body: Body, cx: &mut Context<H>) -> Result<(), String> {
        if let Some(assertion) = body.0.get("antithesis_assert") {
            self.assert(Assertion::read(assertion).map_err(damaged_report)?.into(), cx);
            return Ok(());
        }
        if !H::HAS_LOG {
            blame_scenario(Obstacle::NeedsLog, NEEDS_LOG, cx);
            return Ok(());
        }

        for field in ["candidate", "vote"] {
            if let Some(node) = body.0[field].as_str().and_then(|name| self.names.node(name)) {
                body.0[field] = json!(node);
            }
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
            self.inbox.push_front((CONTROL.to_owned(), topology(cx.config(), &self.names), false));
        } else if cx.config().as_maelstrom {
            cx.cancel_timer(Timer::Init);
        }
        Ok(())
    }

    fn reply<H: Hosting>(&mut self, client: &str, mut body: Body, cx: &mut Context<H>) -> Result<(), String> {
        // Maelstrom's clients ignore what is not a reply, such as gossip that reaches them by mistake.
        let is_reply =
            body.0.get("in_reply_to").is_some() || body.0["type"].as_str().is_none_or(|kind| kind.ends_with("_ok"));
        if cx.config().as_maelstrom && !is_reply {
            cx.log(|| format!("sends {body} to {client}, which ignores it"));
            return Ok(());
        }
        if cx.config().as_maelstrom
            && body.kind() != "error"
            && body.0.get("msg_id").is_some_and(|id| !id.is_i64() && !id.is_u64())
        {
            return Err("sends an invalid reply: expected an integer in `msg_id`, or no such field".to_owned());
        }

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
            blame_scenario(Obstacle::NeedsServices, NEEDS_SERVICES, cx);
            return Ok(());
        }
        if self.calls.is_empty() {
            cx.set_timer(Timer::Resend, resend_after(cx.config()));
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
            cx.set_timer(Timer::Resend, resend_after(cx.config()));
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
        self.inbox.push_back((CLOCK.to_owned(), answer, false));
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

fn damaged_report(why: String) -> String {
    format!("writes a damaged report: {why}")
}

fn blame_scenario<H: Hosting>(obstacle: Obstacle, why: &str, cx: &mut Context<H>) {
    Monitor::of(cx).report(obstacle);
    cx.fact(Fact::Unsupported { why: why.to_owned() });
}

/// Returns the time after which a call to a service is repeated. Maelstrom's services lose nothing, so a repetition
/// would mostly add to the count of messages.
fn resend_after(config: &Config) -> Nanos {
    if config.as_maelstrom { config.timeout.max(Nanos::from_secs(1)) } else { config.timeout }
}

fn topology(config: &Config, names: &Names) -> Value {
    let names = names.all();
    let neighbours = |one: usize| {
        let near = (0..names.len()).filter(|other| config.topology.connects(one, *other, names.len()));
        (names[one].to_owned(), json!(near.map(|other| names[other]).collect::<Vec<_>>()))
    };
    json!({ "type": "topology", "msg_id": 2, "topology": (0..names.len()).map(neighbours).collect::<Map<_, _>>() })
}
