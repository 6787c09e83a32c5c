//! Finds the nearest complete lines that work, for a fault that was refused. They keep as many of the user's nodes,
//! amounts and times as they can, and the advice names the words that they lack.

use super::clues::Clues;
use super::{Object, Sentence, TRIGGERS, verbs};
use crate::load::read;
use serde_json::{Value, json};
use splitbrain_core::node::{Chance, NodeId, NodeRole, Span};
use splitbrain_core::spec::story::some_of;

/// The keys that a sentence has as clauses, in their order.
pub(super) const CLAUSES: [&str; 8] = ["at", "every", "when", "whenever", "by", "after", "for", "until"];

/// The start of an example for the verbs that need more than a node. Capitals stand for the user's words.
const EXAMPLES: [(&str, &str); 23] = [
    ("slow", "slow NODES TIME"),
    ("disk-slow", "disk-slow NODES TIME"),
    ("clock", "clock NODES offset SIGNTIME"),
    ("drift", "clock NODES drift SIGNSHARE"),
    ("frozen clock", "clock NODES freeze"),
    ("partition", "partition ONE from OTHER"),
    ("split", "partition majority-minority"),
    ("cut", "cut ONE from OTHER"),
    ("one way", "cut ONE->OTHER"),
    ("degrade", "loss SHARE PLACE"),
    ("loss", "loss SHARE PLACE"),
    ("duplication", "duplication SHARE PLACE"),
    ("latency", "latency TIME PLACE"),
    ("delay", "delay messages PLACE by TIME"),
    ("recover", "recover ALL"),
    ("join", "join NEWCOMERS"),
    ("request", "request NODES get k1"),
    ("plant", "plant nothing"),
    ("damage", r#"{ "damage": "NODES", "files": "*" }"#),
    ("failpoint", r#"{ "failpoint": "NODES", "call": "sync", "does": "crash" }"#),
    ("reorder", r#"{ "type": "degrade", "network": { "order": "reordering" } }"#),
    ("wipe", r#"{ "crash": "NODES", "disk": "empty", "for": "0s" }"#),
    ("one kind", r#"{ "loss": "SHARE PLACE", "messages": ["KIND"] }"#),
];

/// Returns the text that follows an error: the `readings` that work, or else the nearest example that does.
pub(crate) fn lines(
    written: &Value,
    readings: &[Value],
    names: &[NodeRole],
    size: u32,
    works: &dyn Fn(&Value) -> bool,
) -> String {
    let clues = Clues::of(written, names, size);
    // The first node of such a line may be the old leader, so a guess could reverse the transfer.
    if clues.verb == "transfer" {
        return "; a transfer has the form `transfer leadership to NODE at TIME`".to_owned();
    }

    // Each attempt keeps less of what the user wrote.
    let without = |keys: &[&str]| clues.times.clone().into_iter().filter(|(key, _)| !keys.contains(&&**key)).collect();
    let start = |at: &str, others: Object| others.into_iter().chain([("at".into(), json!(at))]).collect();
    let attempts: [Object; 7] = [
        without(&[]),
        without(&["until"]),
        without(&["for", "until"]),
        without(&["at"]),
        start("1s", without(&["when", "whenever", "by", "after"])),
        start("1s", Object::new()),
        start("0s", Object::new()),
    ];
    let fitting_times = |head: &Value| attempts.iter().find(|times| works(&with_times(head, times)));

    let readings = readings.iter().filter_map(|head| Some(with_times(head, fitting_times(head)?)));
    let readings = Vec::from_iter(readings.map(|fault| format!("`{}`", line_of(&fault))));
    if !readings.is_empty() {
        return format!("; write {}", readings.join(" or "));
    }

    let completed = |heads: Vec<Value>| {
        let mut faults = Vec::new();
        for head in &heads {
            let mut times = fitting_times(head)?.clone();
            faults.push(with_times(head, &times));
            for start in &clues.later_starts {
                times.insert("at".to_owned(), json!(start));
                faults.extend(Some(with_times(head, &times)).filter(works));
            }
        }
        Some(faults)
    };

    let own = written.as_str().filter(|_| clues.verb != "wipe").and_then(|text| Sentence::parse(text).ok());
    let own = own.map(|own| vec![json!(format!("{} {}", own.verb, own.subject).trim_end())]);
    let first = &clues.nodes[..clues.nodes.len().min(1)];
    let examples = [&clues.nodes[..], first, &[]].map(|nodes| examples(&clues, nodes, size));
    let nearest = own.into_iter().chain(examples).chain([vec![json!("crash n1")]]).find_map(completed);
    nearest.map(|faults| in_words(&faults, &clues)).unwrap_or_default()
}

/// Lists the lines, after the user's words that they lack.
fn in_words(faults: &[Value], clues: &Clues) -> String {
    let lines = Vec::from_iter(faults.iter().map(line_of));
    let lost = Vec::from_iter(clues.lacking_in(&lines.concat()).into_iter().map(|word| format!("`{word}`")));
    let without = if lost.is_empty() { String::new() } else { format!("without {}, ", some_of(lost)) };

    let repeated = |same: &[String]| match same.len() {
        1 => format!("`{}`", same[0]),
        times => format!("{times} times `{}`", same[0]),
    };
    let listed = Vec::from_iter(lines.chunk_by(|one, next| one == next).map(repeated)).join(" and ");
    let lead = if lines.len() == 1 { "line that works is" } else { "lines that work are" };
    format!("; {without}the nearest {lead} {listed}")
}

/// Returns the faults for these nodes, without their times. A target such as `leader` cannot share a list.
fn examples(clues: &Clues, nodes: &[String], size: u32) -> Vec<Value> {
    let template = EXAMPLES.iter().find(|(verb, _)| *verb == clues.verb);
    let template = template.map_or(format!("{} NODES", clues.verb), |(_, text)| (*text).to_owned());

    let (named, roles): (Vec<String>, Vec<String>) =
        nodes.iter().cloned().partition(|it| it.parse::<NodeId>().is_ok() && clues.verb != "join");
    let mut subjects = Vec::from_iter(roles.into_iter().map(|role| vec![role]));
    subjects.extend((!named.is_empty()).then_some(named));
    if subjects.is_empty() || !(template.contains("NODES") || clues.verb == "join") {
        subjects = vec![nodes.to_vec()];
    }
    subjects.iter().map(|nodes| filled(&template, clues, nodes, size)).collect()
}

fn filled(template: &str, clues: &Clues, nodes: &[String], size: u32) -> Value {
    let is_share = |word: &&String| word.ends_with('%') && read::<Chance>(&json!(word)).is_ok();
    let usual = if clues.verb == "one kind" || clues.has(&["all", "messages"]) { "100%" } else { "20%" };
    let share = clues.words.iter().find(is_share).map_or(usual, String::as_str);

    // At one end of links, the followers are all other nodes.
    let is_for_followers = clues.has(&["followers"]) && !template.contains("NODES");
    let as_end =
        |node: &String| if is_for_followers && node == "follower" { "others".to_owned() } else { node.clone() };
    let mut nodes = Vec::from_iter(nodes.iter().map(as_end));
    nodes.dedup();
    let listed = |nodes: &[String], usual: &str| if nodes.is_empty() { usual.to_owned() } else { nodes.join(",") };

    let follows = |node: &String, word| clues.words.windows(2).any(|pair| pair[0] == word && pair[1] == *node);
    let place = match &nodes[..] {
        [] => String::new(),
        [to, from] if follows(from, "from") => format!(" from {from} to {to}"),
        [from, to] if clues.has(&["to"]) => format!(" from {from} to {to}"),
        [one, other] if clues.has(&["between"]) => format!(" between {one} and {other}"),
        [only] if follows(only, "from") => format!(" from {only}"),
        [only] if follows(only, "to") => format!(" to {only}"),
        _ => format!(" on {}", nodes.join(",")),
    };

    // The nodes after `from` are the other side of a partition.
    let (before_from, after_from) = clues.words.split_at(clues.words.iter().position(|it| it == "from").unwrap_or(0));
    let (one, other): (Vec<String>, Vec<String>) = match clues.verb {
        "partition" if before_from.is_empty() => (nodes.clone(), Vec::new()),
        "partition" => {
            [before_from, after_from].map(|side| nodes.iter().filter(|it| side.contains(it)).cloned().collect()).into()
        }
        _ => (nodes.iter().take(1).cloned().collect(), nodes.iter().skip(1).take(1).cloned().collect()),
    };

    let is_backward = clues.has(&["back", "backward", "backwards", "behind", "slow"]);
    let parts = [
        ("NODES", listed(&nodes, "n1")),
        ("NEWCOMERS", listed(&nodes, &NodeId::new(size).to_string())),
        ("ALL", listed(&nodes, "all")),
        ("ONE", listed(&one, "n1")),
        ("OTHER", listed(&other, "others")),
        ("SIGN", if is_backward { "-" } else { "" }.to_owned()),
        ("TIME", clues.amounts.first().cloned().unwrap_or("50ms".to_owned())),
        ("SHARE", share.to_owned()),
        (" PLACE", place),
        ("KIND", clues.kind_of_message().cloned().unwrap_or_default()),
    ];
    let text = parts.iter().fold(template.to_owned(), |text, (mark, part)| text.replace(mark, part));
    serde_json::from_str(&text).unwrap_or(Value::String(text))
}

/// Completes a fault that has no trigger yet.
fn with_times(head: &Value, times: &Object) -> Value {
    match head {
        Value::String(text) => match Sentence::parse(text) {
            Ok(sentence) if sentence.clauses.is_empty() => {
                Sentence { clauses: times.clone(), ..sentence }.to_string().into()
            }
            _ => head.clone(),
        },
        Value::Object(keys) if !TRIGGERS.iter().any(|key| keys.contains_key(*key)) => {
            Value::Object(keys.clone().into_iter().chain(times.clone()).collect())
        }
        _ => head.clone(),
    }
}

/// Returns the value of a clause as words.
pub(super) fn text_of(value: &Value) -> String {
    match (value, read::<Span>(value)) {
        (Value::String(text), _) => text.clone(),
        (_, Ok(span)) => format!("{}..{}", span.min, span.max),
        (Value::Array(items), _) => Vec::from_iter(items.iter().map(text_of)).join(","),
        (other, _) => other.to_string(),
    }
}

/// Returns a fault as an item of a list. An object is valid in both JSON and YAML.
fn line_of(fault: &Value) -> String {
    let Value::Object(keys) = fault else {
        return text_of(fault).replace(" by all", " by any node").replace("for forever", "forever");
    };
    let (verbs, others): (Vec<_>, Vec<_>) =
        keys.iter().partition(|(key, _)| *key == "type" || verbs::usual(key).is_some());
    let entries =
        Vec::from_iter(verbs.into_iter().chain(others).map(|(key, value)| format!("{}: {value}", json!(key))));
    format!("{{ {} }}", entries.join(", "))
}
