//! The forms that Maelstrom demands of replies (doc/workloads.md). As there, `null` is an empty list.

use super::Body;
use crate::config::Workload;
use serde_json::Value;

/// The name of the only field of a reply, a test of its value, and a description of that test.
type Field = (&'static str, fn(&Value) -> bool, &'static str);

fn is_list_of(value: &Value, is_element: impl Fn(&Value) -> bool) -> bool {
    value.is_null() || value.as_array().is_some_and(|list| list.iter().all(is_element))
}

fn is_map_of(value: &Value, is_value: impl Fn(&Value) -> bool) -> bool {
    value.as_object().is_some_and(|map| map.values().all(is_value))
}

fn has_length(value: &Value, length: usize) -> bool {
    value.as_array().is_some_and(|list| list.len() == length)
}

fn field(workload: Workload, kind: &str) -> Option<Field> {
    let is_list = |value: &Value| is_list_of(value, |_| true);
    Some(match (kind, workload) {
        ("echo_ok", _) => ("echo", |_| true, "any value"),
        ("generate_ok", _) => ("id", |_| true, "any value"),
        ("read_ok", Workload::Broadcast) => ("messages", is_list, "a list"),
        ("read_ok", Workload::GSet) => ("value", is_list, "a list"),
        ("read_ok", Workload::GCounter | Workload::PnCounter) => ("value", Value::is_i64, "an integer"),
        ("read_ok", _) => ("value", |_| true, "any value"),
        ("send_ok", _) => ("offset", Value::is_i64, "an integer"),
        ("poll_ok", _) => {
            let are_logs = |logs: &Value| {
                is_map_of(logs, |log| is_list_of(log, |record| has_length(record, 2) && record[0].is_i64()))
            };
            ("msgs", are_logs, "an object with lists of [offset, message]")
        }
        ("list_committed_offsets_ok", _) => {
            ("offsets", |offsets| is_map_of(offsets, Value::is_i64), "an object with integers")
        }
        ("txn_ok", Workload::TxnListAppend) => (
            "txn",
            |steps| is_list_of(steps, is_step_of_lists),
            r#"a list of ["r", key, list] and ["append", key, element]"#,
        ),
        ("txn_ok", _) => {
            let are_steps =
                |steps: &Value| is_list_of(steps, |step| has_length(step, 3) && (step[0] == "r" || step[0] == "w"));
            ("txn", are_steps, r#"a list of ["r", key, value] and ["w", key, value]"#)
        }
        _ => return None,
    })
}

fn is_step_of_lists(step: &Value) -> bool {
    has_length(step, 3) && (step[0] == "append" || (step[0] == "r" && is_list_of(&step[2], |_| true)))
}

/// Checks a reply of the right type, without `msg_id` and `in_reply_to`. The error completes a sentence about it.
pub fn check(workload: Workload, reply: &Body) -> Result<(), String> {
    if reply.kind() == "error" {
        return Ok(());
    }
    let field = field(workload, reply.kind());
    if let Some((name, _, form)) = field.filter(|(name, is_valid, _)| !reply.0.get(name).is_some_and(is_valid)) {
        return Err(format!("needs {form} in the field `{name}`"));
    }

    let mut names = reply.0.as_object().into_iter().flatten().map(|(name, _)| name);
    match names.find(|name| *name != "type" && field.is_none_or(|(known, ..)| known != *name)) {
        Some(name) => Err(format!("has the field `{name}`, which Maelstrom does not allow")),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_reply_has_exactly_its_field() {
        use Workload::*;
        for (workload, right, wrong) in [
            (Echo, r#""echo_ok","echo":1"#, r#""echo_ok","echo":1,"more":1"#),
            (Broadcast, r#""broadcast_ok""#, r#""broadcast_ok","message":1"#),
            (Broadcast, r#""read_ok","messages":null"#, r#""read_ok","value":[]"#),
            (GSet, r#""read_ok","value":[1]"#, r#""read_ok","value":1"#),
            (GCounter, r#""read_ok","value":1"#, r#""read_ok","value":1.0"#),
            (Kafka, r#""poll_ok","msgs":{"a":null,"b":[[1,2]]}"#, r#""poll_ok","msgs":{"a":[["1",2]]}"#),
            (Kafka, r#""list_committed_offsets_ok","offsets":{}"#, r#""list_committed_offsets_ok","offsets":null"#),
            (TxnListAppend, r#""txn_ok","txn":[["r",1,null],["append",1,2]]"#, r#""txn_ok","txn":[["r",1,2]]"#),
            (TxnRwRegister, r#""txn_ok","txn":[["r",1,2],["w",1,2]]"#, r#""txn_ok","txn":[["w",1]]"#),
        ] {
            let checked =
                |fields| check(workload, &Body(serde_json::from_str(&format!(r#"{{"type":{fields}}}"#)).unwrap()));
            assert_eq!(checked(right), Ok(()));
            assert!(checked(wrong).is_err(), "{wrong}");
        }
    }
}
