//! The lines that a node and its drivers exchange.

use crate::config::{Config, Workload, address};
use crate::family::{ACCOUNTS, Batch, Call, Change, Op, Reply, Step};
use serde_json::{Value, json};
use splitbrain_core::node::{NodeId, Outcome, RequestId};
use splitbrain_families::store::{self, Element};
use splitbrain_host::log::short;
use std::str::FromStr;

/// Why a line of a driver is no outcome.
#[derive(Debug, PartialEq, Eq)]
pub enum Wrong {
    /// The server is to blame: it has returned this value.
    Garbled(String),
    /// The driver is to blame: its line lacks this.
    Expected(&'static str),
}

/// A request, as a driver gets it.
#[derive(Clone)]
pub struct Question {
    pub id: RequestId,
    pub op: Op,
    /// The server to ask.
    pub server: NodeId,
    /// For a watch, its stream.
    pub stream: Option<Stream>,
}

/// The watch that a driver has open.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Stream {
    pub server: NodeId,
    /// The revision that is due next.
    pub from: u64,
    pub age: Age,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Age {
    Unopened,
    Silent,
    HasDelivered,
}

/// The failure of a check that a driver makes itself.
pub struct Violation {
    pub check: String,
    pub text: String,
}

impl Violation {
    /// Returns `None` for any other line. The error says what this one lacks.
    pub fn in_line(line: &str) -> Option<Result<Violation, &'static str>> {
        let answer = serde_json::from_str::<Value>(line).ok().filter(|answer| answer["type"] == "violation")?;
        let check = answer["check"].as_str().filter(|check| !check.trim().is_empty());
        let violation = check
            .zip(answer["text"].as_str())
            .map(|(check, text)| Violation { check: check.into(), text: text.into() });
        Some(violation.ok_or("a name in `check` and a sentence in `text`"))
    }
}

impl Question {
    /// Returns the line for a driver. That of a store next to its server has only the released fields.
    pub fn line(&self, is_remote: bool) -> String {
        let mut line = self.op.call.to_json();
        if let Some(Stream { from, age: Age::Unopened, .. }) = self.stream {
            line = json!({ "f": "resume", "from": from });
        }
        if is_remote || !matches!(self.op.call, Call::Store(_)) {
            line["node"] = json!(self.server);
        }
        format!("{line}\n")
    }

    pub fn outcome(&self, line: &str, config: &Config, nodes: u32) -> Result<Outcome<Reply>, Wrong> {
        let answer: Value =
            serde_json::from_str(line).map_err(|_| Wrong::Expected("JSON; write logs to standard error"))?;
        match answer["type"].as_str() {
            Some("ok") => self.reply(&answer, config.workload()).map(Outcome::Done),
            Some("unknown" | "info") => Ok(Outcome::Unknown),
            Some("fail") if answer["redirect"].is_null() => Ok(Outcome::Refused("the driver fails")),
            Some("fail") => {
                let host = answer["redirect"].as_str().and_then(|place| place.split(':').next()).unwrap_or_default();
                let is_named = |node: &NodeId| {
                    let has_role = config.role(*node).is_some_and(|(name, _)| name == host);
                    has_role || node.to_string() == host || address(*node).to_string() == host
                };
                NodeId::all(nodes)
                    .find(is_named)
                    .map(Outcome::Redirect)
                    .ok_or(Wrong::Expected("the name or the address of a node in `redirect`"))
            }
            _ => Err(Wrong::Expected("an object whose `type` is `ok`, `fail`, `unknown` or `violation`")),
        }
    }

    fn reply(&self, answer: &Value, workload: Workload) -> Result<Reply, Wrong> {
        let value = || answer.get("value").ok_or(Wrong::Expected("a `value`, which is null for a missing key"));
        let truth = || answer["value"].as_bool().ok_or(Wrong::Expected("true or false in `value`"));
        let positive = |what| positive(&answer["value"]).ok_or(Wrong::Expected(what));

        Ok(Reply::Value(match &self.op.call {
            Call::Store(store::Op::Get(_)) => {
                return Ok(Reply::Store(store::Reply::Value(list(value()?)?.into_iter().map(Element).collect())));
            }
            Call::Store(store::Op::Cas(..)) => return Ok(Reply::Store(store::Reply::Swapped(truth()?))),
            Call::Store(_) => return Ok(Reply::Store(store::Reply::Written)),
            Call::Txn(steps) => transaction(steps, &answer["value"], workload)?,

            Call::Read(_) if workload == Workload::Bank => balances(value()?)?,
            Call::Read(_) if workload != Workload::Set => json!(single(value()?)?.unwrap_or(0)),
            Call::Read(_) | Call::Drain(_) => {
                // The order means nothing, and another one is no sign of progress.
                let mut elements = list(value()?)?;
                elements.sort_unstable();
                json!(elements)
            }
            Call::Dequeue(_) => json!(single(value()?)?),

            Call::Acquire(_) if answer["value"] == false => json!(false),
            Call::Acquire(_) => json!(integer(&answer["value"]).ok_or(Wrong::Expected("a token or false in `value`"))?),
            Call::Renew(_) => json!(truth()?),

            Call::Remove(_) if value()?.is_null() => Value::Null,
            Call::Write(..) | Call::Remove(_) => json!(positive("the new revision in `value`, from 1")?),
            Call::Watch(_) | Call::Resume { .. } => return self.batch(answer).map(Reply::Events),

            Call::Add(..) | Call::Enqueue(..) | Call::Transfer { .. } | Call::Release(_) => return Ok(Reply::Done),
            Call::List | Call::Run { .. } | Call::Wait | Call::Finish => return Ok(Reply::Done),
        }))
    }

    fn batch(&self, answer: &Value) -> Result<Batch, Wrong> {
        const WRONG: Wrong =
            Wrong::Expected("events with `revision`, `key` and `value` in `value`, or a revision in `compacted`");
        let event = |event: &Value| {
            Ok(Change {
                revision: positive(&event["revision"]).ok_or(WRONG)?,
                key: event["key"].as_str().ok_or(WRONG)?.to_owned(),
                value: single(event.get("value").ok_or(WRONG)?)?,
            })
        };

        let compacted = positive(&answer["compacted"]);
        let events = match &answer["value"] {
            Value::Null if compacted.is_some() => Vec::new(),
            events => events.as_array().ok_or(WRONG)?.iter().map(event).collect::<Result<_, _>>()?,
        };
        let Stream { server, from, age } = self.stream.expect("a watch has a stream");
        Ok(Batch { server, from, is_resumed: age != Age::HasDelivered, compacted, events })
    }
}

fn transaction(steps: &[Step], value: &Value, workload: Workload) -> Result<Value, Wrong> {
    const WRONG: Wrong = Wrong::Expected("the same steps in `value`, with the result as the third item of each read");
    let completed = |(step, given): (&Step, &Value)| {
        let mut asked = step.to_json();
        let result = given.get(2).filter(|_| given[0] == asked[0] && given[1] == asked[1]).ok_or(WRONG)?;
        match step {
            Step::Read(_) if workload == Workload::ListAppend => asked[2] = json!(list(result)?),
            Step::Read(_) => asked[2] = json!(single(result)?),
            Step::Append(..) | Step::Write(..) if single(result) == Ok(step.written()) => {}
            Step::Append(..) | Step::Write(..) => return Err(WRONG),
        }
        Ok(asked)
    };
    let given = value.as_array().filter(|given| given.len() == steps.len()).ok_or(WRONG)?;
    steps.iter().zip(given).map(completed).collect()
}

/// Reads a list, or an object by account. The checker reports a missing account.
fn balances(value: &Value) -> Result<Value, Wrong> {
    let given: Vec<&Value> = match value {
        Value::Array(all) => all.iter().collect(),
        Value::Object(all) if all.keys().all(|key| key.parse().is_ok_and(|account: u32| account < ACCOUNTS)) => {
            (0..ACCOUNTS).map(|account| &value[account.to_string()]).collect()
        }
        _ => return Err(Wrong::Expected("the balances of the accounts 0 to 7 in `value`")),
    };
    let balance = |one: &Value| if one.is_null() { Some(None) } else { integer(one).map(Some) };
    given.into_iter().map(balance).collect::<Option<_>>().ok_or_else(|| garbled(value))
}

fn garbled(value: &Value) -> Wrong {
    Wrong::Garbled(short(&value.to_string()))
}

/// Many APIs give large numbers as text, and sums with a point.
fn integer(value: &Value) -> Option<i64> {
    value.as_i64().or_else(|| whole(value.as_str().unwrap_or(&value.to_string())))
}

fn whole<T: FromStr>(text: &str) -> Option<T> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    whole.parse().ok().filter(|_| fraction.bytes().all(|digit| digit == b'0'))
}

fn positive(value: &Value) -> Option<u64> {
    u64::try_from(integer(value)?).ok().filter(|number| *number > 0)
}

fn list(value: &Value) -> Result<Vec<u64>, Wrong> {
    elements(value).ok_or_else(|| garbled(value))
}

fn single(value: &Value) -> Result<Option<u64>, Wrong> {
    elements(value).filter(|all| all.len() < 2).map(|all| all.first().copied()).ok_or_else(|| garbled(value))
}

/// Reads a number, a list, or a text with numbers between spaces or commas.
fn elements(value: &Value) -> Option<Vec<u64>> {
    match value {
        Value::Null => Some(Vec::new()),
        Value::Number(number) => Some(vec![number.as_u64().or_else(|| whole(&number.to_string()))?]),
        Value::String(text) => text.split([' ', ',']).filter(|word| !word.is_empty()).map(whole).collect(),
        Value::Array(values) => Some(values.iter().map(elements).collect::<Option<Vec<_>>>()?.concat()),
        Value::Bool(_) | Value::Object(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(workload: &str, op: &str, line: &str) -> Result<Outcome<Reply>, Wrong> {
        let (server, config) = (NodeId::new(0), serde_json::from_value(json!({ "workload": workload })).unwrap());
        let stream = Some(Stream { server, from: 1, age: Age::Silent });
        Question { id: "c1#1".parse().unwrap(), op: Op::parse(op).unwrap(), server, stream }.outcome(line, &config, 3)
    }

    #[test]
    fn a_value_has_several_forms() {
        let get = |value| of("key-value", "get k1", &format!(r#"{{"type":"ok","value":{value}}}"#));
        for (value, numbers) in
            [("null", &[][..]), ("5", &[5]), ("5.0", &[5]), (r#"" 5 6""#, &[5, 6]), (r#"[5, "6"]"#, &[5, 6])]
        {
            let reply = store::Reply::Value(numbers.iter().copied().map(Element).collect());
            assert_eq!(get(value), Ok(Outcome::Done(Reply::Store(reply))));
        }
        assert!(matches!(get(r#""5\u0000""#), Err(Wrong::Garbled(_))));
    }

    #[test]
    fn nothing_is_guessed() {
        for (workload, op, line) in [
            ("key-value", "get k1", r#"{"type":"ok"}"#),
            ("key-value", "cas k1 1 2", r#"{"type":"ok","value":2}"#),
            ("key-value", "put k1 1", r#"{"type":"done"}"#),
            ("key-value", "put k1 1", r#"{"type":"fail","redirect":"n4"}"#),
            ("key-value", "put k1 1", "ok"),
            ("list-append", "txn r k1", r#"{"type":"ok","value":[]}"#),
            ("list-append", "txn r k1", r#"{"type":"ok","value":[["scan","k1",[]]]}"#),
            ("rw-register", "txn w k1 1", r#"{"type":"ok","value":[["w","k1",2]]}"#),
            ("queue", "dequeue k1", r#"{"type":"ok"}"#),
            ("bank", "read", r#"{"type":"ok","value":800}"#),
            ("lock", "acquire k1 as 1 for 1s", r#"{"type":"ok","value":true}"#),
            ("watch", "write k1 1", r#"{"type":"ok"}"#),
            ("watch", "watch c1", r#"{"type":"ok","value":[{"revision":2,"key":"k1"}]}"#),
        ] {
            assert!(matches!(of(workload, op, line), Err(Wrong::Expected(_))), "{line}");
        }
        let redirect = of("key-value", "put k1 1", r#"{"type":"fail","redirect":"10.0.0.2:1"}"#);
        assert_eq!(redirect, Ok(Outcome::Redirect(NodeId::new(1))));
    }
}
