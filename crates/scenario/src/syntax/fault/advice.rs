//! Finds the nearest complete line that works, for a fault that was refused. It keeps as many of the user's nodes,
//! amounts and times as it can.

use super::{Object, Sentence, TRIGGERS, is_time, verbs};
use crate::load::read;
use serde_json::{Value, json};
use splitbrain_core::node::{Chance, NodeId, NodeRole, Span};
use splitbrain_core::spec::names::nearest;
use splitbrain_engine::faults::declared::Party;

/// The keys that a sentence has as clauses, in their order.
pub(super) const CLAUSES: [&str; 8] = ["at", "every", "when", "whenever", "by", "after", "for", "until"];

/// Words that are no verbs here, and the example that is nearest to them. The first row that fits wins.
const HINTS: [(&[&str], &str); 10] = [
    (&["wipe", "erase", "amnesia", "format", "empty", "wiped", "lose_disk", "wipe_disk"], "wipe"),
    (&["disk", "fsync"], "disk-slow"),
    (&["clock", "time-skew"], "clock"),
    (&["fail", "fails", "die", "dies", "down", "shutdown", "terminate", "power"], "crash"),
    (&["start", "starts", "back", "returns", "boot", "up"], "restart"),
    (&["freeze", "freezes", "hang", "hangs", "suspend", "gc", "sleep"], "pause"),
    (&["block", "blackhole", "unplug", "offline"], "isolate"),
    (&["restore", "repair", "fix", "unblock", "connect"], "heal"),
    (&["decommission", "evict", "retire"], "leave"),
    (&["lag", "jitter"], "delay"),
];

/// The start of an example for the verbs that need more than a node. Capitals stand for the user's words.
const EXAMPLES: [(&str, &str); 18] = [
    ("slow", "slow NODES TIME"),
    ("disk-slow", "disk-slow NODES TIME"),
    ("clock", "clock NODES offset TIME"),
    ("partition", "partition NODES from others"),
    ("cut", "cut FIRST SECOND"),
    ("degrade", "loss SHARE PLACE"),
    ("loss", "loss SHARE PLACE"),
    ("duplication", "duplication SHARE PLACE"),
    ("latency", "latency TIME PLACE"),
    ("delay", "delay messages PLACE by TIME"),
    ("one way", "cut FIRST->SECOND"),
    ("join", "join NEWCOMERS"),
    ("request", "request FIRST get k1"),
    ("plant", "plant nothing"),
    ("damage", r#"{ "damage": "NODES", "files": "*" }"#),
    ("failpoint", r#"{ "failpoint": "NODES", "call": "sync", "does": "crash" }"#),
    ("wipe", r#"{ "crash": "NODES", "disk": "empty", "for": "0s" }"#),
    ("one kind", r#"{ "loss": "SHARE PLACE", "messages": ["KIND"] }"#),
];

/// What can be recognised in a refused fault.
struct Clues {
    words: Vec<String>,
    nodes: Vec<String>,
    /// The clauses that are valid on their own.
    times: Object,
    /// The other times.
    amounts: Vec<String>,
    /// The first node that the cluster lacks.
    newcomer: NodeId,
}

/// Returns the text that follows an error: the `readings` that work, or else the nearest example that does.
pub(crate) fn lines(
    written: &Value,
    readings: &[Value],
    names: &[NodeRole],
    nodes: u32,
    works: &dyn Fn(&Value) -> bool,
) -> String {
    let clues = Clues::of(written, names, NodeId::new(nodes));

    // Each attempt keeps less of what the user wrote.
    let without = |keys: &[&str]| clues.times.clone().into_iter().filter(|(key, _)| !keys.contains(&&**key)).collect();
    let times = [
        without(&[]),
        without(&["until"]),
        without(&["for", "until"]),
        Object::from_iter([("at".into(), json!("1s"))]),
        Object::from_iter([("at".into(), json!("0s"))]),
    ];
    let working = |head: &Value| times.iter().map(|times| with_times(head, times)).find(|fault| works(fault));

    let mut faults: Vec<Value> = readings.iter().filter_map(working).collect();
    if faults.is_empty() {
        let own = written.as_str().filter(|_| clues.verb() != "wipe").and_then(|text| Sentence::parse(text).ok());
        let own = own.map(|own| json!(format!("{} {}", own.verb, own.subject).trim_end()));
        let first = &clues.nodes[..clues.nodes.len().min(1)];
        let examples = [&clues.nodes[..], first, &[]].map(|nodes| clues.example(nodes));
        faults.extend(own.iter().chain(&examples).chain([&json!("crash n1")]).find_map(working));
    }

    let lines = Vec::from_iter(faults.iter().map(|fault| format!("`{}`", line_of(fault))));
    match (&lines[..], readings.is_empty()) {
        ([], _) => String::new(),
        (_, true) => format!("; the nearest line that works is {}", lines[0]),
        (_, false) => format!("; write {}", lines.join(" or ")),
    }
}

impl Clues {
    fn of(written: &Value, names: &[NodeRole], newcomer: NodeId) -> Clues {
        let text = if let Value::String(text) = written { text.clone() } else { flattened(written) };
        let is_mark = |c: char| c.is_whitespace() || ",;|()[]{}\"<>=@:".contains(c);
        let words = text.replace("->", " to ");
        let words = words.split(is_mark).map(|word| word.trim_matches(['.', '+', '#'])).filter(|word| !word.is_empty());
        let words: Vec<String> = words.flat_map(spelled_out).collect();

        let is_node = |word: &str| {
            let is_party = read::<Party>(&json!(word)).is_ok() && !["all", "next", "others", "clients"].contains(&word);
            is_party || names.iter().any(|role| role.name == word)
        };
        let mut clues =
            Clues { words: words.clone(), nodes: Vec::new(), times: Object::new(), amounts: Vec::new(), newcomer };
        for (place, word) in words.iter().enumerate() {
            let before = place.checked_sub(1).map_or("", |place| words[place].as_str());
            let numbered = format!("n{}", word.trim_start_matches("node"));
            let mut spellings = [word.as_str(), word.trim_end_matches('s'), &numbered].into_iter();
            let is_numbered = before == "node" || word.starts_with("node");

            if let Some(node) = spellings.find(|name| is_node(name) && (*name != numbered || is_numbered)) {
                clues.nodes.extend((!clues.nodes.iter().any(|known| known == node)).then(|| node.to_owned()));
            } else if is_time(&json!(word)) {
                let key = match before {
                    _ if words.get(place + 1).is_some_and(|next| next == "after") && before != "for" => "after",
                    "for" | "duration" => "for",
                    "until" | "to" if clues.times.contains_key("at") => "until",
                    "every" => "every",
                    "at" | "after" | "in" | "t" | "time" | "start" | "from" => "at",
                    _ => "",
                };
                match key.is_empty() || clues.times.contains_key(key) {
                    true => clues.amounts.push(word.clone()),
                    false => _ = clues.times.insert(key.to_owned(), json!(word)),
                }
            } else if ["when", "whenever"].contains(&before)
                || before == "after" && word.starts_with(char::is_uppercase)
            {
                clues.times.insert(before.replace("after", "when"), json!(word));
                clues.times.insert("by".to_owned(), json!("all"));
            }
        }

        if !TRIGGERS.iter().any(|key| clues.times.contains_key(*key)) {
            let is_amount = EXAMPLES.iter().any(|(verb, text)| *verb == clues.verb() && text.contains("TIME"));
            let spare = clues.amounts.get(usize::from(is_amount)).map_or("1s", String::as_str);
            clues.times.insert("at".to_owned(), json!(spare));
        }
        clues
    }

    /// Returns the verb whose example is nearest.
    fn verb(&self) -> &'static str {
        let lower = Vec::from_iter(self.words.iter().map(|word| word.to_lowercase()));
        let hinted = |rows: &[(&[&str], &'static str)]| {
            rows.iter()
                .find(|(hints, _)| lower.iter().any(|word| hints.contains(&word.as_str())))
                .map(|(_, verb)| *verb)
        };
        let stems =
            lower.iter().flat_map(|word| [word.as_str(), word.trim_end_matches('s'), word.trim_end_matches("es")]);
        let own = stems.filter_map(verbs::usual).find(|verb| *verb != "action");
        let has = |word: &str| lower.iter().any(|found| found == word);
        let has_disk = has("disk");

        match own {
            Some("loss") if has_disk => "wipe",
            Some("loss") if self.kind_of_message().is_some() => "one kind",
            Some("slow") if has_disk => "disk-slow",
            Some("join") if has("latency") => "delay",
            Some("latency") if !has("latency") => "delay",
            Some("cut") if has("to") => "one way",
            _ => {
                let similar = || lower.iter().find_map(|word| nearest(word, &verbs::all()));
                hinted(&HINTS[..1]).or(own).or_else(|| hinted(&HINTS)).or_else(similar).unwrap_or("crash")
            }
        }
    }

    /// Returns a word such as `Vote`. The kinds of messages are the only names with capitals.
    fn kind_of_message(&self) -> Option<&String> {
        let is_kind =
            |word: &&String| word.starts_with(char::is_uppercase) && word.len() > 2 && verbs::usual(word).is_none();
        self.words.iter().filter(is_kind).find(|word| !self.times.values().any(|fact| fact == *word))
    }

    fn example(&self, nodes: &[String]) -> Value {
        let verb = self.verb();
        let is_share = |word: &&String| word.ends_with('%') && read::<Chance>(&json!(word)).is_ok();
        let has = |word: &str| self.words.iter().any(|found| found == word);
        let usual = if verb == "one kind" || has("all") || has("messages") { "100%" } else { "20%" };
        let share = self.words.iter().find(is_share).map_or(usual, String::as_str);
        let follows = |node: &String, word| self.words.windows(2).any(|pair| pair[0] == word && pair[1] == *node);
        let place = match nodes {
            [] => String::new(),
            [to, from] if follows(from, "from") => format!("from {from} to {to}"),
            [from, to] if has("to") => format!("from {from} to {to}"),
            [one, other] if has("between") => format!("between {one} and {other}"),
            [only] if follows(only, "from") => format!("from {only}"),
            [only] if follows(only, "to") => format!("to {only}"),
            _ => format!("on {}", nodes.join(",")),
        };
        let (first, second) = (nodes.first().map_or("n1", String::as_str), nodes.get(1).map_or("n2", String::as_str));

        let template = EXAMPLES
            .iter()
            .find(|(known, _)| *known == verb)
            .map_or(format!("{verb} NODES"), |(_, text)| text.to_string());

        // The nodes after `from` are the other side.
        let subject = self.words.split(|word| verb == "partition" && word == "from").next().unwrap_or_default();
        let mut own = nodes.to_vec();
        own.retain(|node| subject.len() == self.words.len() || subject.contains(node));
        let listed = |usual: String| if own.is_empty() { usual } else { own.join(",") };
        let parts = [
            ("NODES", listed("n1".to_owned())),
            ("NEWCOMERS", listed(self.newcomer.to_string())),
            ("FIRST", first.to_owned()),
            ("SECOND", second.to_owned()),
            ("TIME", self.amounts.first().cloned().unwrap_or("50ms".to_owned())),
            ("SHARE", share.to_owned()),
            (" PLACE", format!(" {place}").trim_end().to_owned()),
            ("KIND", self.kind_of_message().cloned().unwrap_or_default()),
        ];
        let text = parts.iter().fold(template, |text, (mark, part)| text.replace(mark, part));
        serde_json::from_str(&text).unwrap_or(Value::String(text))
    }
}

/// Returns the nodes of a range such as `n1-n3`, or else the word itself.
fn spelled_out(word: &str) -> Vec<String> {
    const NODES_MAX: usize = 20;
    let node = |name: &str| name.parse::<NodeId>().ok();
    match word.split_once('-').or(word.split_once("..")).and_then(|(first, last)| node(first).zip(node(last))) {
        Some((first, last)) => {
            (first.index()..=last.index()).take(NODES_MAX).map(|index| NodeId::new(index as u32).to_string()).collect()
        }
        None => vec![word.to_owned()],
    }
}

/// Returns the keys and the values of an object as words.
fn flattened(written: &Value) -> String {
    match written {
        Value::Object(keys) => {
            String::from_iter(keys.iter().map(|(key, value)| format!("{key} {} ", flattened(value))))
        }
        other => other.to_string(),
    }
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
    let Value::Object(keys) = fault else { return text_of(fault).replace(" by all", " by any node") };
    let (verbs, others): (Vec<_>, Vec<_>) =
        keys.iter().partition(|(key, _)| *key == "type" || verbs::usual(key).is_some());
    let entries =
        Vec::from_iter(verbs.into_iter().chain(others).map(|(key, value)| format!("{}: {value}", json!(key))));
    format!("{{ {} }}", entries.join(", "))
}
