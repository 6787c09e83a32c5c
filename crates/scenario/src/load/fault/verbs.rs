//! The verbs of faults, and the rule for the subject of each one.

use super::{Refusal, links};
use crate::load::fault::words::{Mark, Words};
use crate::text::document::Object;
use serde_json::{Value, json};
use splitbrain_core::node::NodeId;
use splitbrain_core::text::names::slip_of;
use splitbrain_engine::faults::declared::{KINDS, KindInfo};

#[derive(Clone, Copy)]
pub(super) enum Verb {
    Kind(&'static KindInfo),
    /// A partition around some nodes.
    Isolate,
    /// A partition of the listed links.
    Cut,
    /// A `degrade` of this property of links.
    Link(&'static str),
    /// A crash that ends at once.
    Reboot,
    /// A restart of nodes that are down.
    Recover,
}

/// Other names of verbs, and the usual one.
const SYNONYMS: [(&[&str], &str); 11] = [
    (&["revive"], "recover"),
    (&["skew", "drift", "clock-skew", "clock-offset", "clock-drift"], "clock"),
    (&["unpause"], "resume"),
    (&["reconnect", "heal-partition"], "heal"),
    (&["split", "network-partition"], "partition"),
    (&["disconnect"], "isolate"),
    (&["lose", "drop", "packet-loss", "message-loss"], "loss"),
    (&["duplicate"], "duplication"),
    (&["add", "add-node"], "join"),
    (&["remove", "remove-node"], "leave"),
    (&["transfer-leadership", "transfer-leader"], "transfer"),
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
    other(
        "recover",
        Verb::Recover,
        "A `restart` starts a node only if it is down.",
        r#"crash n2 at 1s", "recover n2 at 2s"#,
    ),
    other("isolate", Verb::Isolate, "A `partition` cuts all links of a node.", "isolate leader at 1s for 500ms"),
    other("cut", Verb::Cut, "A `partition` cuts one link, or one direction of it.", "cut leader follower at 1s"),
    other("loss", Verb::Link("loss"), "A `degrade` loses this share of the messages.", "loss 20% at 1s for 1s"),
    other("latency", Verb::Link("latency"), "A `degrade` gives links this latency.", "latency 50ms on n1 at 1s"),
    other("delay", Verb::Link("delay"), "A `degrade` adds this time to the latency.", "delay 50ms on n1 at 1s"),
    other("duplication", Verb::Link("duplication"), "A `degrade` duplicates messages.", "duplication 10% at 1s"),
];

pub(super) fn all() -> Vec<&'static str> {
    KINDS.iter().map(|kind| kind.word).chain(OTHER_VERBS.map(|other| other.word)).collect()
}

/// Returns the usual word for a verb.
pub(super) fn usual(word: &str) -> Option<&'static str> {
    let word = word.to_ascii_lowercase().replace('_', "-");
    let synonym = SYNONYMS.iter().find(|(others, _)| others.contains(&&*word)).map(|(_, usual)| *usual);
    let own = KINDS.iter().map(|kind| kind.word).chain(OTHER_VERBS.iter().map(|other| other.word));
    own.into_iter().find(|known| *known == word).or(synonym)
}

/// `stands_alone` says that no subject follows the word.
pub(super) fn unknown_verb(word: &str, stands_alone: bool) -> Refusal {
    let plan = crate::protocol::plan::plans().into_iter().find(|plan| plan.name == word.replace('_', "-"));
    let rest = match plan {
        Some(plan) => format!(r#"; `{0}` is a plan: write "plan": "{0}" instead"#, plan.name),
        None if stands_alone && word.parse::<NodeId>().is_ok() => {
            "; in `[…]`, a sentence with a comma needs quotes".into()
        }
        None => {
            let hint = slip_of(&word.to_lowercase(), &all())
                .map(|verb| format!("; did you mean `{verb}`?"))
                .unwrap_or_default();
            format!(", expected a verb first: {}{hint}", all().join(", "))
        }
    };
    format!("unknown fault `{word}`{rest}").into()
}

impl Verb {
    pub fn named(word: &str) -> Option<Verb> {
        let word = usual(word)?;
        let other = || OTHER_VERBS.iter().find(|other| other.word == word).map(|other| other.verb);
        KINDS.iter().find(|kind| kind.word == word).map(Verb::Kind).or_else(other)
    }

    /// Returns whether its word can also be a key of another verb.
    pub fn can_be_key(self) -> bool {
        matches!(self, Verb::Isolate | Verb::Link(_))
    }

    /// Returns whether no time in its subject is an amount.
    pub fn takes_no_time(self) -> bool {
        match self {
            Verb::Kind(kind) => !["slow", "disk-slow", "clock"].contains(&kind.word),
            Verb::Recover => true,
            Verb::Isolate | Verb::Cut | Verb::Link(_) | Verb::Reboot => false,
        }
    }

    /// Returns whether it names a moment, and not a state that lasts.
    pub fn is_an_event(self) -> bool {
        const STATES: [&str; 7] = ["pause", "partition", "hold", "degrade", "disk-stall", "disk-full", "disk-lie"];
        !matches!(self, Verb::Kind(kind) if STATES.contains(&kind.word))
    }

    /// Returns the kind, and the keys that the verb and its subject stand for. `word` is the verb as it is written.
    pub fn read(
        self,
        word: &str,
        subject: &Value,
        words: &mut Words,
        keys: &mut Object,
    ) -> Result<(&'static str, Object), Refusal> {
        let nodes = |words: &mut Words| match subject {
            Value::Null => Ok(json!({})),
            _ => {
                words.take(&["on"]);
                words.target().map(|target| json!({ "target": target }))
            }
        };

        let (kind, own) = match self {
            Verb::Isolate => ("partition", json!({ "shape": links::isolate(word, words)? })),
            Verb::Cut => ("partition", json!({ "shape": links::cut(words, subject.is_array())? })),
            // As a key of its own, `loss` has the values of `network.loss`.
            Verb::Link(property) if word == property && subject.is_number() => {
                keys.insert(property.to_owned(), subject.clone());
                words.taken += 1;
                ("degrade", links::change(property, &mut Words::of(&Value::Null, &[]), keys)?)
            }
            Verb::Link("delay") if keys.contains_key("chance") => {
                return Err("a probability could be that of each message, or that of the whole fault".into());
            }
            Verb::Link(property) => ("degrade", links::change(property, words, keys)?),
            Verb::Reboot => {
                keys.entry("for").or_insert(json!("0s"));
                ("crash", nodes(words)?)
            }
            Verb::Recover => {
                keys.insert("only_down".to_owned(), true.into());
                ("restart", nodes(words)?)
            }
            Verb::Kind(kind) if subject.is_null() => (kind.word, json!({})),
            Verb::Kind(kind) => match kind.word {
                "request" => return request(subject),
                "partition" | "hold" | "degrade" => (kind.word, json!({ "shape": links::shape(kind.word, words)? })),
                "heal" => (kind.word, links::heal(word, words)?),
                "clock" => (kind.word, clock(word, words)?),
                "slow" | "disk-slow" => {
                    let mut own = nodes(words)?;
                    if let Some((_, time)) = words.amount(&["by", "to"]) {
                        own[kind.keys[1]] = time.into();
                    }
                    (kind.word, own)
                }
                "plant" if words.take(&["nothing"]).is_some() => (kind.word, json!({ "bugs": [] })),
                "plant" => (kind.word, json!({ "bugs": words.groups(Mark::And)?.groups.concat() })),
                "transfer" => (kind.word, successor(words)?),
                "action" if subject.as_str().is_some_and(|name| !name.contains(' ')) => {
                    return Ok((kind.word, object(json!({ "run": subject }))));
                }
                "action" => return Err("expected only the name of the action".into()),
                _ => (kind.word, nodes(words)?),
            },
        };
        words.end()?;
        Ok((kind, object(own)))
    }
}

fn object(keys: Value) -> Object {
    if let Value::Object(keys) = keys { keys } else { unreachable!("each rule gives an object") }
}

/// Reads `leadership to n2`, or a part of that. Without a node, the keys or the default have it.
fn successor(words: &mut Words) -> Result<Value, Refusal> {
    if words.take_phrase(&[&["the", "?"], &["leadership", "leader", "?"], &["to"]]) {
        return Ok(json!({ "target": words.target()? }));
    }
    // In `transfer leadership n2`, the node could be the old leader or the new one.
    if words.take_phrase(&[&["the", "?"], &["leadership"]]) {
        return match words.peek() {
            None => Ok(json!({})),
            Some(word) => Err(format!("found `{word}`, expected `to` and the node that should lead").into()),
        };
    }
    Ok(json!({ "target": words.target()? }))
}

/// Reads a node and an operation. The family has the grammar of the operation.
fn request(subject: &Value) -> Result<(&'static str, Object), Refusal> {
    let parts = subject.as_str().and_then(|text| text.split_once(' '));
    let (node, op) = parts.ok_or("expected a node and an operation")?;
    let (name, arguments) = op.split_at(op.find(' ').unwrap_or(op.len()));

    let is_about_itself = arguments.is_empty() || arguments.trim() == node;
    Ok(match ["join", "leave"].into_iter().find(|kind| *kind == name && is_about_itself) {
        Some(kind) => (kind, object(json!({ "target": node }))),
        None => ("request", object(json!({ "target": node, "op": name.to_lowercase() + arguments }))),
    })
}

/// Reads the nodes, a word for the change, an amount and a direction, in any order. A time alone is an offset, and a
/// rate is a drift. Without an amount, the keys must have one.
fn clock(verb: &str, words: &mut Words) -> Result<Value, Refusal> {
    const CHANGES: [&str; 9] = ["skew", "skews", "offset", "jump", "jumps", "drift", "drifts", "freeze", "freezes"];
    const BACKWARD: [&str; 5] = ["back", "backward", "backwards", "behind", "slow"];
    const FORWARD: [&str; 3] = ["forward", "ahead", "fast"];

    let (mut target, mut change, mut amount, mut sign) = (None, None, None, None);
    while words.peek().is_some() {
        if words.take_phrase(&[&["the", "?"], &["clock", "is"]]) {
        } else if let Some(word) = change.is_none().then(|| words.take(&CHANGES)).flatten() {
            change = Some(word.trim_end_matches('s'));
        } else if let Some((_, found)) = amount.is_none().then(|| words.amount(&["by", "of"])).flatten() {
            amount = Some(found);
        } else if sign.is_none() && words.take(&BACKWARD).is_some() {
            sign = Some("-");
        } else if sign.is_none() && words.take(&FORWARD).is_some() {
            sign = Some("");
        } else if target.is_none() {
            words.take(&["of", "on"]);
            target = Some(words.target()?);
        } else {
            words.end()?;
        }
    }

    let mut own = target.map_or(json!({}), |target| json!({ "target": target }));
    match (change.or(verb.ends_with("drift").then_some("drift")), amount) {
        (Some("freeze"), None) if sign.is_none() => own["change"] = json!("freeze"),
        (_, None) if change.is_none() && sign.is_none() => {}
        (change, Some(amount)) if change != Some("freeze") && (sign.is_none() || !amount.starts_with('-')) => {
            let is_rate = amount.ends_with('%') || amount.ends_with("ppm");
            let key = change.filter(|word| *word != "skew").unwrap_or(if is_rate { "drift" } else { "offset" });
            own["change"] = json!({ key: format!("{}{}", sign.unwrap_or_default(), amount.trim_start_matches('+')) });
        }
        _ => return Err("expected one change of the clock: an offset, a jump, a drift or `freeze`".into()),
    }
    Ok(own)
}
