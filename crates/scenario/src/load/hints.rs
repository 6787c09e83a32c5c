//! Adds advice to the errors of faults that users write from memory.

use super::read;
use crate::{Problem, ProblemKind};
use serde_json::Value;
use splitbrain_engine::faults::declared::{Fault, Shape, Target};

/// Completes the problems of the fault at `key`.
pub(crate) fn complete(key: &str, fault: &Value, problems: &mut Vec<Problem>) {
    let Some((kind, keys)) = fault.as_object().filter(|kinds| kinds.len() == 1).and_then(|kinds| kinds.iter().next())
    else {
        return;
    };

    for problem in problems.iter_mut() {
        let hint = match &problem.kind {
            _ if problem.key == format!("{key}.{kind}.shape") => instead_of_shape(&keys["shape"]),
            _ if problem.key == format!("{key}.{kind}.after")
                && keys.get("when").or(keys.get("whenever")).is_none() =>
            {
                Some("to wait for an event, use `when` with a name from `list facts`".to_owned())
            }
            ProblemKind::UnknownKey(name) if problem.key == format!("{key}.{kind}.{name}") => {
                instead_of_key(name, keys)
            }
            _ => None,
        };
        problem.message.extend(hint.map(|hint| format!("; {hint}")));
    }

    // Triggers are checked only in a fault that can be read, which would take the user another attempt.
    let lacks_key = problems.iter().any(|problem| matches!(problem.kind, ProblemKind::MissingKey(_)));
    if lacks_key
        && kind != "failpoint"
        && ["at", "every", "when", "whenever"].iter().all(|trigger| keys.get(trigger).is_none())
    {
        problems.push(Problem::at(format!("{key}.{kind}"), Fault::NO_TRIGGER));
    }
}

/// Returns advice to append to the error about a key that several sections have.
pub(super) fn instead_of_stray(key: &str, value: &Value) -> Option<String> {
    let advice = format!(r#"; for the clients, write "workload": {{ "{key}": {value} }}; the protocol has `config`"#);
    ["timeout", "backoff"].contains(&key).then_some(advice)
}

fn instead_of_shape(shape: &Value) -> Option<String> {
    let is_target = read::<Shape>(shape).is_err() && read::<Target>(shape).is_ok();
    is_target.then(|| format!(r#"write {{ "isolate": {shape} }}, or {{ "groups": [["n1"], ["others"]] }}"#))
}

fn instead_of_key(name: &str, keys: &Value) -> Option<String> {
    let value = &keys[name];
    match name {
        "target" | "node" | "nodes"
            if keys.get("shape").is_none() && (name == "target" || keys.get("target").is_none()) =>
        {
            Some(format!(r#"a fault of links has a shape, such as "shape": {{ "isolate": {value} }}"#))
        }
        "count" => Some(r#"for several nodes, the target is `minority` or a list such as ["n1", "n2"]"#.to_owned()),
        "lose_disk" | "wipe" | "wipe_disk" | "amnesia" => Some(r#"a crash can have "disk": "empty""#.to_owned()),
        "loss" | "latency" | "duplication" => Some(format!(r#"`degrade` has "network": {{ "{name}": {value} }}"#)),
        _ => None,
    }
}
