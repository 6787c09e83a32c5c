//! The lines that a node and its drivers exchange.

use crate::config::address;
use serde_json::{Value, json};
use splitbrain_core::node::{NodeId, Outcome};
use splitbrain_families::store::{Element, Op, Reply};
use splitbrain_host::log::short;

/// Why a line of a driver is no outcome.
#[derive(Debug, PartialEq, Eq)]
pub enum Wrong {
    /// The server is to blame: it has returned this value.
    Garbled(String),
    /// The driver is to blame: its line lacks this.
    Expected(&'static str),
}

pub fn question(op: &Op) -> String {
    let mut line = match op {
        Op::Get(_) => json!({ "f": "get" }),
        Op::Put(_, value) => json!({ "f": "put", "value": value }),
        Op::Delete(_) => json!({ "f": "delete" }),
        Op::Append(_, value) => json!({ "f": "append", "value": value }),
        Op::Cas(_, expected, value) => json!({ "f": "cas", "expected": expected, "value": value }),
    };
    line["key"] = json!(op.key());
    format!("{line}\n")
}

pub fn outcome(op: &Op, line: &str, nodes: u32) -> Result<Outcome<Reply>, Wrong> {
    let answer: Value =
        serde_json::from_str(line).map_err(|_| Wrong::Expected("JSON; write logs to standard error"))?;
    match answer["type"].as_str() {
        Some("ok") => reply(op, &answer).map(Outcome::Done),
        Some("unknown" | "info") => Ok(Outcome::Unknown),
        Some("fail") if answer["redirect"].is_null() => Ok(Outcome::Refused("the driver fails")),
        Some("fail") => {
            let host = answer["redirect"].as_str().and_then(|place| place.split(':').next());
            let is_named =
                |node: &NodeId| [node.to_string(), address(*node).to_string()].iter().any(|name| Some(&**name) == host);
            NodeId::all(nodes)
                .find(is_named)
                .map(Outcome::Redirect)
                .ok_or(Wrong::Expected("the name or the address of a node in `redirect`"))
        }
        _ => Err(Wrong::Expected("an object whose `type` is `ok`, `fail` or `unknown`")),
    }
}

fn reply(op: &Op, answer: &Value) -> Result<Reply, Wrong> {
    match op {
        Op::Get(_) => {
            let value = answer.get("value").ok_or(Wrong::Expected("a `value`, which is null for a missing key"))?;
            elements(value).map(Reply::Value).ok_or_else(|| Wrong::Garbled(short(&value.to_string())))
        }
        Op::Cas(..) => answer["value"].as_bool().map(Reply::Swapped).ok_or(Wrong::Expected("true or false in `value`")),
        Op::Put(..) | Op::Delete(_) | Op::Append(..) => Ok(Reply::Written),
    }
}

/// Reads a number, a list, or a text with numbers between spaces or commas.
fn elements(value: &Value) -> Option<Vec<Element>> {
    match value {
        Value::Null => Some(Vec::new()),
        Value::Number(number) => Some(vec![Element(number.as_u64()?)]),
        Value::String(text) => {
            text.split([' ', ',']).filter(|word| !word.is_empty()).map(|word| word.parse().ok().map(Element)).collect()
        }
        Value::Array(values) => Some(values.iter().map(elements).collect::<Option<Vec<_>>>()?.concat()),
        Value::Bool(_) | Value::Object(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(op: &str, line: &str) -> Result<Outcome<Reply>, Wrong> {
        outcome(&op.parse().unwrap(), line, 3)
    }

    #[test]
    fn a_value_has_several_forms() {
        for (value, numbers) in [("null", &[][..]), ("5", &[5]), (r#"" 5 6""#, &[5, 6]), (r#"[5, "6"]"#, &[5, 6])] {
            let reply = Reply::Value(numbers.iter().copied().map(Element).collect());
            assert_eq!(of("get k1", &format!(r#"{{"type":"ok","value":{value}}}"#)), Ok(Outcome::Done(reply)));
        }
        assert!(matches!(of("get k1", r#"{"type":"ok","value":"5\u0000"}"#), Err(Wrong::Garbled(_))));
    }

    #[test]
    fn nothing_is_guessed() {
        for (op, line) in [
            ("get k1", r#"{"type":"ok"}"#),
            ("cas k1 1 2", r#"{"type":"ok","value":2}"#),
            ("put k1 1", r#"{"type":"done"}"#),
            ("put k1 1", r#"{"type":"fail","redirect":"n4"}"#),
            ("put k1 1", "ok"),
        ] {
            assert!(matches!(of(op, line), Err(Wrong::Expected(_))), "{line}");
        }
        assert_eq!(of("put k1 1", r#"{"type":"fail","redirect":"10.0.0.2:1"}"#), Ok(Outcome::Redirect(NodeId::new(1))));
    }
}
