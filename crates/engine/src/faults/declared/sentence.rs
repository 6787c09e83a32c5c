//! Prints a fault as a line that a scenario reads back as the same fault.
//!
//! The line is a sentence if the grammar has words for all its keys, and otherwise an object in YAML.

use super::{Fault, Kind, Shape, Target};
use crate::network::latency::Delay;
use serde_json::{Map, Value, json};
use splitbrain_core::node::Chance;

type Keys = Map<String, Value>;

/// The keys that a sentence has as clauses, in their order.
const CLAUSES: [&str; 7] = ["at", "every", "when", "whenever", "by", "after", "for"];

/// The start of a sentence.
struct Head {
    verb: &'static str,
    subject: String,
    /// The keys of the fault that these words replace.
    covers: &'static [&'static str],
}

impl Fault {
    /// Returns the fault as an item of `faults`, such as `crash leader at 3s for 1s`.
    pub fn sentence(&self) -> String {
        let kind = self.kind.word();
        let Ok(Value::Object(mut keys)) = serde_json::to_value(self).map(|mut fault| fault[kind].take()) else {
            return self.headline();
        };
        let Some(Head { verb, subject, covers }) = self.head(&keys) else {
            return format!("{{ {kind}: {{ {} }} }}", entries(keys));
        };
        keys.retain(|key, _| !covers.contains(&key.as_str()));

        // Without `by`, a reader would take the fact for that of the named node.
        let single = self.target.or(self.shape().and_then(|shape| Some(shape.target()?.0)));
        if self.timing.reacts_to().is_some() && matches!(single, Some(Target::Node(_))) {
            keys.entry("by").or_insert(json!("all"));
        }

        let is_clause = |(key, value): (&String, &Value)| CLAUSES.contains(&key.as_str()) && !value.is_object();
        let has_fields = self.timing.reacts_to().is_some_and(|(fact, _)| !fact.fields.is_empty());
        if has_fields || !keys.iter().all(is_clause) {
            let subject = if subject.is_empty() { "all".to_owned() } else { yaml(&json!(subject)) };
            return format!("{{ {verb}: {subject}, {} }}", entries(keys));
        }

        let mut words = vec![verb.to_owned(), subject];
        for (key, value) in CLAUSES.iter().filter_map(|key| Some((*key, keys.get(*key)?))) {
            words.push(match (key, value.as_str()) {
                ("for", Some("forever")) => "forever".to_owned(),
                ("by", Some("all")) => "by any node".to_owned(),
                ("by", _) => format!("by {}", joined(value, ",")),
                _ => format!("{key} {}", joined(value, "..")),
            });
        }
        words.retain(|word| !word.is_empty());
        words.join(" ")
    }

    /// Returns the sentence without its times, such as `loss 20% on n1`. `None` if the fault needs an object.
    pub fn sentence_without_times(&self) -> Option<String> {
        let line = Fault { name: None, timing: Default::default(), ..self.clone() }.sentence();
        (!line.starts_with('{')).then_some(line)
    }

    /// Returns `None` if no verb fits.
    fn head(&self, keys: &Keys) -> Option<Head> {
        let head = |verb, subject, covers| Some(Head { verb, subject, covers });
        let kind = self.kind.word();
        let nodes = keys.get("target").map(|target| joined(target, ",")).unwrap_or_default();

        match &self.kind {
            Kind::Partition(_) | Kind::Hold(_) => head_of_cut(kind, self.shape()?, &keys["shape"]),
            Kind::Degrade(degrade) => {
                let place = degrade.shape.as_ref().map_or(Some(String::new()), |_| place(&keys["shape"]))?;
                let (network, covers) = (&degrade.network, &["network", "shape"]);
                match network.changes()[..] {
                    ["loss"] => head("loss", percent(network.loss?) + &place, covers),
                    ["duplication"] => head("duplication", percent(network.duplication?) + &place, covers),
                    ["latency"] => match network.latency.as_ref()? {
                        Delay::Constant(time) => head("latency", format!("{time}{place}"), covers),
                        Delay::Uniform(span) if span.min < span.max => {
                            head("latency", joined(&json!(span), "..") + &place, covers)
                        }
                        _ => None,
                    },
                    ["straggle"] => {
                        let all = network.straggle.filter(|straggle| straggle.chance == Chance::ALWAYS)?;
                        head("delay", format!("messages{place} by {}", joined(&json!(all.length), "..")), covers)
                    }
                    _ => None,
                }
            }
            Kind::Slow(_) => head(kind, format!("{nodes} {}", joined(&keys["takes"], "..")), &["target", "takes"]),
            Kind::DiskSlow(_) => head(kind, format!("{nodes} {}", joined(&keys["sync"], "..")), &["target", "sync"]),
            Kind::Clock(_) => {
                let change = match &keys["change"] {
                    Value::Object(change) => {
                        change.iter().next().and_then(|(how, amount)| Some(format!("{how} {}", amount.as_str()?)))?
                    }
                    freeze => joined(freeze, ""),
                };
                head(kind, format!("{nodes} {change}"), &["target", "change"])
            }
            Kind::Heal(heal) => match heal.other_end() {
                Some(peers) => {
                    let link = if heal.one_way { "->" } else { " | " };
                    head(
                        kind,
                        format!("{nodes}{link}{}", joined(&json!(peers), ",")),
                        &["target", "peer", "peers", "one_way"],
                    )
                }
                None if self.target == Some(Target::All) => head(kind, String::new(), &["target"]),
                None => head(kind, nodes, &["target"]),
            },
            Kind::Restart(restart) if restart.only_down => head("recover", nodes, &["target", "only_down"]),
            Kind::Request(request) => {
                let is_plain = |word: &str| word.chars().all(char::is_alphanumeric) && !CLAUSES.contains(&word);
                let is_plain = request.op.split(' ').all(is_plain) && !nodes.contains(' ');
                head(kind, format!("{nodes} {}", request.op), &["target", "op"]).filter(|_| is_plain)
            }
            Kind::Plant(plant) if self.target == Some(Target::All) => {
                let bugs = if plant.bugs.is_empty() { "nothing".to_owned() } else { plant.bugs.join(",") };
                head(kind, bugs, &["target", "bugs"])
            }
            Kind::Transfer(_) => head(kind, format!("leadership to {nodes}"), &["target"]),
            Kind::Plant(_) | Kind::Action(_) | Kind::Walk(_) => None,
            _ => head(kind, nodes, &["target"]),
        }
    }
}

fn head_of_cut(kind: &'static str, shape: &Shape, written: &Value) -> Option<Head> {
    let is_partition = kind == "partition";
    let (verb, subject) = match (shape, written) {
        (_, Value::String(name)) => (kind, name.clone()),
        (Shape::Isolate(_), _) => (if is_partition { "isolate" } else { kind }, joined(&written["isolate"], ",")),
        (Shape::Groups(_) | Shape::Sides(_), _) => (kind, groups(written)?.join(" | ")),
        _ => {
            let ends = |link: &Value| [joined(&link["from"], ","), joined(&link["to"], ",")];
            match &Vec::from_iter(written["links"].as_array()?.iter().map(ends))[..] {
                [[from, to]] => (if is_partition { "cut" } else { kind }, format!("{from}->{to}")),
                [[one, other], back] if is_partition && *back == [other.clone(), one.clone()] => {
                    ("cut", format!("{one} from {other}"))
                }
                _ => return None,
            }
        }
    };
    Some(Head { verb, subject, covers: &["shape"] })
}

/// Returns the words for the links of a `degrade`, with a space in front.
fn place(shape: &Value) -> Option<String> {
    let (key, value) = shape.as_object()?.iter().next()?;
    Some(match (key.as_str(), value.as_array().map(Vec::as_slice)) {
        ("isolate", _) => format!(" on {}", joined(value, ",")),
        ("one-way-in", _) => format!(" to {}", joined(value, ",")),
        ("one-way-out", _) => format!(" from {}", joined(value, ",")),
        ("groups", Some([_, _])) => format!(" between {}", groups(shape)?.join(" and ")),
        ("links", Some([link])) => format!(" from {} to {}", joined(&link["from"], ","), joined(&link["to"], ",")),
        _ => return None,
    })
}

fn groups(shape: &Value) -> Option<Vec<String>> {
    Some(shape["groups"].as_array()?.iter().map(|group| joined(group, ",")).collect())
}

/// Returns a percentage, unless it would need rounding.
fn percent(chance: Chance) -> String {
    let text = crate::config::percent(chance).replace(' ', "");
    let is_exact = serde_json::from_value::<Chance>(json!(text)).is_ok_and(|read| read == chance);
    if is_exact { text } else { json!(chance).to_string() }
}

/// Returns a text, or the texts of a list with a mark between them.
fn joined(value: &Value, mark: &str) -> String {
    match value {
        Value::Array(items) => Vec::from_iter(items.iter().map(|item| joined(item, mark))).join(mark),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

/// Returns the keys of an object, beginning with its times.
fn entries(mut keys: Keys) -> String {
    let mut all = Vec::new();
    for (key, value) in CLAUSES.iter().filter_map(|key| keys.remove_entry(*key)) {
        let is_range = value.is_array() && key != "by";
        all.push(format!("{key}: {}", if is_range { joined(&value, "..") } else { yaml(&value) }));
    }
    all.extend(keys.iter().map(|(key, value)| format!("{}: {}", yaml(&json!(key)), yaml(value))));
    all.join(", ")
}

fn yaml(value: &Value) -> String {
    match value {
        Value::String(text) => {
            let is_word = text.chars().all(|c| c.is_ascii_alphanumeric() || " _.%-".contains(c));
            let is_literal = ["true", "false", "null"].iter().any(|word| word.eq_ignore_ascii_case(text))
                || !text.contains(|c: char| c.is_ascii_alphabetic() && !"eE".contains(c) || c == '%');
            let has_plain_ends = text.starts_with(|c: char| c.is_ascii_alphanumeric()) && !text.ends_with(' ');
            if is_word && has_plain_ends && !is_literal { text.clone() } else { value.to_string() }
        }
        Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(yaml)).join(", ")),
        Value::Object(keys) => {
            let entry = |(key, value): (&String, &Value)| format!("{}: {}", yaml(&json!(key)), yaml(value));
            format!("{{ {} }}", Vec::from_iter(keys.iter().map(entry)).join(", "))
        }
        other => other.to_string(),
    }
}
