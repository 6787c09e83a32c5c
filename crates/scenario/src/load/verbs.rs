//! The verbs of faults, and what the subject of each one means.

use super::read;
use super::sentence::is_time;
use super::short_forms::{SHAPES, rename_keys_of_fault};
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Chance, NodeId};
use splitbrain_core::spec::names::unknown;
use splitbrain_engine::faults::declared::{KINDS, KindInfo, Shape};

type Object = Map<String, Value>;

#[derive(Clone, Copy)]
pub(super) enum Verb {
    Kind(&'static KindInfo),
    /// A partition around some nodes.
    Isolate,
    /// A partition of the listed links.
    Cut,
    /// A `degrade` of this key of the network.
    Link(&'static str),
    /// A request of an administrator with this operation.
    Member(&'static str),
    /// A crash that ends at once.
    Reboot,
}

/// Other names of verbs, and the usual one.
const SYNONYMS: [(&[&str], &str); 11] = [
    (&["recover", "revive"], "restart"),
    (&["skew", "drift", "clock-skew", "clock-offset", "clock-drift"], "clock"),
    (&["unpause"], "resume"),
    (&["reconnect", "heal-partition"], "heal"),
    (&["split", "network-partition"], "partition"),
    (&["disconnect"], "isolate"),
    (&["lose", "drop", "packet-loss", "message-loss"], "loss"),
    (&["delay"], "latency"),
    (&["duplicate"], "duplication"),
    (&["add", "add-node"], "join"),
    (&["remove", "remove-node"], "leave"),
];

/// A verb that is no kind of fault.
pub struct OtherVerb {
    pub word: &'static str,
    pub about: &'static str,
    pub example: &'static str,
    verb: Verb,
}

const fn other(word: &'static str, verb: Verb, about: &'static str, example: &'static str) -> OtherVerb {
    OtherVerb { word, about, example, verb }
}

/// The verbs of sentences that are no kinds of faults.
pub const OTHER_VERBS: [OtherVerb; 8] = [
    other("reboot", Verb::Reboot, "A node crashes, and restarts at once.", "reboot n2 at 1s"),
    other("isolate", Verb::Isolate, "A `partition` cuts all links of a node.", "isolate leader at 1s for 500ms"),
    other("cut", Verb::Cut, "A `partition` cuts one link, or one direction of it.", "cut leader follower at 1s"),
    other("loss", Verb::Link("loss"), "A `degrade` loses this share of the messages.", "loss 20% at 1s for 1s"),
    other("latency", Verb::Link("latency"), "A `degrade` gives links this latency.", "latency 50ms on n1 at 1s"),
    other("duplication", Verb::Link("duplication"), "A `degrade` duplicates messages.", "duplication 10% at 1s"),
    other("join", Verb::Member("join"), "A node becomes a member. It begins outside.", "join n4 at 1s"),
    other("leave", Verb::Member("leave"), "A node stops being a member.", "leave n3 at 1s"),
];

/// The words of a subject that mean nothing.
const FILLERS: [&str; 10] = ["the", "a", "an", "node", "nodes", "message", "messages", "by", "on", "between"];
/// The words between two groups of nodes.
const SEPARATORS: [&str; 4] = ["|", "/", "from", "vs"];
const TARGET_KEYS: [&str; 4] = ["target", "targets", "node", "nodes"];

pub(super) fn all() -> Vec<&'static str> {
    KINDS.iter().map(|kind| kind.word).chain(OTHER_VERBS.map(|other| other.word)).collect()
}

pub(super) fn unknown_verb(word: &str) -> String {
    unknown("fault", word, &all()) + &super::hints::instead_of_fault(word).unwrap_or_default()
}

impl Verb {
    pub fn named(word: &str) -> Option<Verb> {
        let word = word.to_ascii_lowercase().replace('_', "-");
        let word = SYNONYMS.iter().find(|(others, _)| others.contains(&&*word)).map_or(&*word, |(_, usual)| usual);

        let other = || OTHER_VERBS.iter().find(|other| other.word == word).map(|other| other.verb);
        KINDS.iter().find(|kind| kind.word == word).map(Verb::Kind).or_else(other)
    }

    /// Returns whether its word can also be a key of another verb.
    pub fn can_be_key(self) -> bool {
        matches!(self, Verb::Isolate | Verb::Link(_))
    }

    /// Returns the fault as an object with one key, its kind. The subject is null if the keys say everything.
    pub fn usual_form(self, subject: Value, mut keys: Object) -> Result<Value, String> {
        rename_keys_of_fault(&mut keys);
        let subject = match subject {
            Value::Bool(true) => Value::Null,
            Value::String(text) if text.is_empty() => Value::Null,
            // `{ "heal": "6s" }` has no other meaning, but `{ "delay": "6s" }` has.
            time if is_time(&time) && !keys.contains_key("at") && matches!(self, Verb::Kind(_)) => {
                keys.insert("at".to_owned(), time);
                Value::Null
            }
            other => other,
        };

        let (kind, own) = match self {
            Verb::Kind(kind) if subject.is_null() => (kind.word, json!({})),
            Verb::Kind(kind) => (kind.word, of_kind(kind, &subject)?),
            Verb::Isolate => ("partition", json!({ "shape": { "isolate": target(&or_target(subject, &mut keys))? } })),
            Verb::Cut => ("partition", json!({ "shape": cut(&or_target(subject, &mut keys))? })),
            Verb::Link(key) => ("degrade", change_of_links(key, subject, &mut keys)?),
            Verb::Reboot => {
                keys.entry("for").or_insert(json!("0s"));
                ("crash", json!({ "target": target(&or_target(subject, &mut keys))? }))
            }
            Verb::Member(op) => ("request", change_of_members(op, &or_target(subject, &mut keys))?),
        };

        for (key, value) in own.as_object().into_iter().flatten() {
            if keys.insert(key.clone(), value.clone()).is_some() {
                return Err(format!("found `{key}` both as a key and after the verb, expected it once"));
            }
        }
        Ok(json!({ kind: keys }))
    }
}

/// Returns the subject, or else the nodes that a key names.
fn or_target(subject: Value, keys: &mut Object) -> Value {
    if subject.is_null() { TARGET_KEYS.iter().find_map(|key| keys.remove(*key)).unwrap_or_default() } else { subject }
}

/// Returns the keys that the subject of a kind stands for.
fn of_kind(kind: &KindInfo, subject: &Value) -> Result<Value, String> {
    let words = words_of(subject);
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let like = |example: &str| format!("found {subject}, expected words like `{} {example}`", kind.word);

    Ok(match (kind.word, &words[..]) {
        ("partition" | "hold" | "degrade", _) if let Some(why) = why_groups_are_unclear(kind.word, subject) => {
            return Err(why);
        }
        ("partition" | "hold" | "degrade", _) => json!({ "shape": shape(subject)? }),
        ("heal", _) => heal(subject).ok_or_else(|| like("n1 n3"))?,

        ("slow", [nodes @ .., time]) if is_time(&json!(time)) => json!({ "target": named(nodes)?, "takes": time }),
        ("disk-slow", [nodes @ .., time]) if is_time(&json!(time)) => json!({ "target": named(nodes)?, "sync": time }),
        ("clock", _) => change_of_clock(&words)?,

        ("request", _) => {
            let parts = subject.as_str().and_then(|text| text.split_once(' '));
            let (node, op) = parts.ok_or_else(|| like("n1 get k1"))?;
            let (name, arguments) = op.split_at(op.find(' ').unwrap_or(op.len()));
            if ["join", "leave"].contains(&op) && node.parse::<NodeId>().is_ok() {
                return change_of_members(op, &json!(node));
            }
            json!({ "target": node, "op": name.to_lowercase() + arguments })
        }
        ("plant", ["nothing"]) => json!({ "bugs": [] }),
        ("plant", bugs) => json!({ "bugs": bugs }),
        ("action", [name]) => json!({ "run": name }),
        _ => json!({ "target": target(subject)? }),
    })
}

/// Splits a subject into words. Commas and brackets only separate them.
fn words_of(subject: &Value) -> Vec<String> {
    match subject {
        Value::String(text) => {
            let spaced = text.replace("<->", " | ").replace("->", " -> ").replace('|', " | ").replace('/', " / ");
            let words = spaced.split(|letter: char| letter.is_whitespace() || ",[]{}()".contains(letter));
            let counts =
                |word: &&str| !word.is_empty() && !FILLERS.iter().any(|filler| filler.eq_ignore_ascii_case(word));
            let words: Vec<String> = words.filter(counts).map(str::to_owned).collect();
            // A zone can be called `a`.
            if words.is_empty() { vec![text.clone()] } else { words }
        }
        Value::Array(items) => items.iter().flat_map(words_of).collect(),
        Value::Null => Vec::new(),
        other => vec![other.to_string()],
    }
}

fn target(subject: &Value) -> Result<Value, String> {
    named(&Vec::from_iter(words_of(subject).iter().map(String::as_str)))
}

/// Returns one name, or a list of them.
fn named(words: &[&str]) -> Result<Value, String> {
    let names: Vec<&str> = words.iter().copied().filter(|word| !word.eq_ignore_ascii_case("and")).collect();
    match names[..] {
        [] => Err("it does not say which nodes: expected a target such as `n1` or `leader`".to_owned()),
        [number, "random", ..] if number.parse::<u32>().is_ok() => {
            Err("no target has a count: write `random` for one node, or `minority` for several".to_owned())
        }
        ["1", ..] => Err("`1` could be a node or a number of nodes: write `n1`, or `random`".to_owned()),
        [number, ..] if let Ok(count @ 2..=9) = number.parse::<u32>() => {
            let several = Vec::from_iter(NodeId::all(count).map(|node| node.to_string())).join(",");
            Err(format!("`{number}` could be a node or a number of nodes: write `n{count}`, or `{several}`"))
        }
        [_, "of", _] => Ok(json!(names.join(" "))),
        [only] => Ok(json!(only)),
        _ => Ok(json!(names)),
    }
}

/// Returns the groups of nodes in a subject: `n1,n2 | n3`, `n1,n2 from n3`, `n1,n2 and n3` or `n1,n2 n3`.
fn groups(subject: &Value) -> Vec<Vec<String>> {
    let text = match subject {
        Value::Array(groups) if groups.iter().any(Value::is_array) => return groups.iter().map(words_of).collect(),
        Value::String(text) => text,
        other => return vec![words_of(other)],
    };

    let words = words_of(subject);
    let is_separator = |word: &String| SEPARATORS.contains(&word.to_lowercase().as_str());
    let is_and = |word: &String| word.eq_ignore_ascii_case("and");
    let without_and = |group: &[String]| group.iter().filter(|word| !is_and(word)).cloned().collect();

    if words.iter().any(is_separator) {
        words.split(is_separator).map(without_and).collect()
    } else if words.iter().any(is_and) {
        words.split(is_and).map(without_and).collect()
    } else if words.iter().any(|word| word == "of") {
        vec![vec![words.join(" ")]]
    } else {
        let tight = text.replace(", ", ",");
        let is_name = |part: &&str| !FILLERS.contains(part) || part.len() == tight.len();
        tight.split_whitespace().filter(is_name).map(|part| words_of(&json!(part))).collect()
    }
}

/// `partition n1 n2` could separate the two from each other, or from the rest.
fn why_groups_are_unclear(verb: &str, subject: &Value) -> Option<String> {
    let groups = groups(subject);
    let is_plain = |word: &String| !SEPARATORS.contains(&word.to_lowercase().as_str()) && word != "->";
    let is_unclear = subject.is_string() && groups.len() > 1 && groups.iter().all(|group| group.len() == 1);

    (is_unclear && words_of(subject).iter().all(is_plain)).then(|| {
        let (together, apart) = (groups.concat().join(","), groups.concat().join(" | "));
        format!("{subject} could be one group or several: write `{verb} {together} from others` or `{verb} {apart}`")
    })
}

/// Returns the ends of a link in one direction: `n1->n2`.
fn one_way(subject: &Value) -> Option<[Vec<String>; 2]> {
    let words = words_of(subject);
    let arrow = words.iter().position(|word| word == "->")?;
    Some([words[..arrow].to_vec(), words[arrow + 1..].to_vec()])
}

fn shape(subject: &Value) -> Result<Value, String> {
    if subject.is_object() || read::<Shape>(subject).is_ok() {
        return Ok(subject.clone());
    }
    if one_way(subject).is_some() {
        return cut(subject);
    }

    match &groups(subject)[..] {
        [nodes] => Ok(json!({ "isolate": named(&Vec::from_iter(nodes.iter().map(String::as_str)))? })),
        several => Ok(json!({ "groups": several })),
    }
}

fn cut(subject: &Value) -> Result<Value, String> {
    if let Some([from, to]) = one_way(subject) {
        return Ok(json!({ "links": [{ "from": from, "to": to }] }));
    }

    let both_ways = |one, other| json!({ "links": [{ "from": one, "to": other }, { "from": other, "to": one }] });
    match &groups(subject)[..] {
        [one, other] => Ok(both_ways(&one[..], &other[..])),
        [pair] if pair.len() == 2 && subject.is_array() => Ok(both_ways(&pair[..1], &pair[1..])),
        _ => Err(format!("found {subject}, expected words like `cut n1,n2 n3` or `cut n1->n2`")),
    }
}

fn heal(subject: &Value) -> Option<Value> {
    let names = |group: &[String]| if let [only] = group { json!(only) } else { json!(group) };
    if let Some([from, to]) = one_way(subject) {
        let [peer] = &to[..] else { return None };
        return Some(json!({ "target": names(&from), "peer": peer, "one_way": true }));
    }

    match &groups(subject)[..] {
        [all] if matches!(&all[..], [word] if ["partition", "partitions", "network"].contains(&word.as_str())) => {
            Some(json!({}))
        }
        [nodes] => Some(json!({ "target": names(nodes) })),
        [nodes, peer] if peer.len() == 1 => Some(json!({ "target": names(nodes), "peer": peer[0] })),
        _ => None,
    }
}

/// Reads `loss 20%`, then perhaps `on n1`, `to n1`, `from n1 to n2` or `between n1 and n2`. Keys can say the same.
fn change_of_links(key: &str, subject: Value, keys: &mut Object) -> Result<Value, String> {
    let is_amount = |value: &Value| if key == "latency" { is_time(value) } else { read::<Chance>(value).is_ok() };
    let example = if key == "latency" { "100ms" } else { "20%" };
    let wrong = || format!("found {subject}, expected words like `{key} {example}` or `{key} {example} on n1`");

    let mut words: Vec<&str> = subject.as_str().unwrap_or_default().split_whitespace().collect();
    let amount = match words.iter().position(|word| is_amount(&json!(word))) {
        Some(place) => json!(words.remove(place)),
        None if is_amount(&subject) => subject.clone(),
        None => {
            let names = [key, "rate", "chance", "delay", "by", "value", "amount"];
            names.iter().find_map(|name| keys.remove(*name)).ok_or_else(wrong)?
        }
    };

    words.retain(|word| !["of", "all", "links", "the", "message", "messages", "by", "on", "between"].contains(word));
    let nodes = match words[..] {
        [] | ["to"] => or_target(Value::Null, keys),
        ["from", ref rest @ ..] if rest.contains(&"to") => json!(rest.join(" ").replacen(" to ", "->", 1)),
        ["from", ref rest @ ..] => json!({ "one-way-out": named(rest)? }),
        ["to", ref rest @ ..] => json!({ "one-way-in": named(rest)? }),
        _ => json!(words.join(" ")),
    };

    let mut own = json!({ "network": { key: amount } });
    if !nodes.is_null() && !SHAPES.iter().any(|shape| keys.contains_key(*shape)) {
        own["shape"] = shape(&nodes)?;
    }
    Ok(own)
}

/// Reads the nodes, an amount and perhaps a word for the change, in any order. A time alone is an offset, and a rate
/// is a drift. Without an amount, the keys must have one.
fn change_of_clock(words: &[&str]) -> Result<Value, String> {
    const BACKWARD: [&str; 5] = ["back", "backward", "backwards", "behind", "slow"];
    const OTHERS: [&str; 13] = [
        "clock", "of", "is", "skew", "skews", "offset", "jump", "jumps", "drift", "drifts", "forward", "ahead", "fast",
    ];
    let is_amount = |word: &&str| word.starts_with(|first: char| first.is_ascii_digit() || "+-".contains(first));
    let is_freeze = |word: &&str| word.starts_with("freeze");
    let is_node =
        |word: &&str| !(is_amount(word) || is_freeze(word) || OTHERS.contains(word) || BACKWARD.contains(word));
    let target = named(&Vec::from_iter(words.iter().copied().filter(is_node)))?;

    let is_backward = words.iter().any(|word| BACKWARD.contains(word));
    let amounts = Vec::from_iter(words.iter().copied().filter(is_amount));
    let change = match (&amounts[..], words.iter().any(is_freeze)) {
        ([], false) => return Ok(json!({ "target": target })),
        ([], true) => json!("freeze"),
        ([amount], false) if !(is_backward && amount.starts_with(['+', '-'])) => {
            let is_rate = amount.ends_with('%') || amount.ends_with("ppm");
            let named = ["jump", "drift"].into_iter().find(|change| words.iter().any(|word| word.starts_with(change)));
            let sign = if is_backward { "-" } else { "" };
            let amount = format!("{sign}{}", amount.trim_start_matches('+'));
            json!({ named.unwrap_or(if is_rate { "drift" } else { "offset" }): amount })
        }
        _ => {
            return Err(
                "expected one change, as in `clock n1 offset -2s`, `clock n1 drift 5%` or `clock n1 freeze`".into()
            );
        }
    };
    Ok(json!({ "target": target, "change": change }))
}

/// The node itself takes the request.
fn change_of_members(op: &str, subject: &Value) -> Result<Value, String> {
    let node = target(subject)?;
    match read::<NodeId>(&node) {
        Ok(node) => Ok(json!({ "target": node, "op": format!("{op} {node}") })),
        Err(_) => Err(format!("found {node}, expected one node by its name in each fault: `{op} n3`")),
    }
}
