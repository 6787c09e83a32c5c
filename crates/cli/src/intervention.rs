//! Reads an intervention in words, such as `crash n1 at 3s`, for `run --what-if` and `play`.
//!
//! The words come from a web page too. No verb may therefore lead to a command, a path or a free key of a scenario.

use crate::output::Failure;
use serde_json::{Value, json};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::names::unknown;
use splitbrain_engine::faults::declared::Kind;
use splitbrain_engine::observe::trace::{Line, TraceEvent};
use splitbrain_engine::overrides::{Draw, End, NewFate};
use splitbrain_scenario::{Finished, ScenarioFile};

/// An example of each verb.
const EXAMPLES: [&str; 13] = [
    "crash n1 at 3s for 1s",
    "kill n1 at 3s",
    "restart n1 at 4s",
    "pause leader at 3s",
    "resume n1 at 4s",
    "isolate n1 at 3s",
    "cut n1,n2 n3 at 3s",
    "heal n1 n3 at 4s",
    "request n1 get k1 at 3s",
    "plant vote-not-persisted at 3s",
    "drop n1->n2 Vote#17",
    "delay n1->n2 Vote#17 50ms",
    "repeat n1->n2 Vote#17 50ms",
];

pub(crate) enum Intervention {
    /// An element of `faults`. `words` include its time.
    Fault {
        at: Nanos,
        fault: Value,
        words: String,
    },
    Message(MessageChange),
}

pub(crate) struct MessageChange {
    from: NodeId,
    to: NodeId,
    name: String,
    fate: NewFate,
}

pub(crate) struct ChangedMessage {
    pub sent_at: Nanos,
    /// An element of `run.draws`.
    pub draw: Value,
}

impl Intervention {
    /// Reads an intervention in a run of `file`. `now` is its time unless the words name one.
    pub fn parse(text: &str, now: Option<Nanos>, file: &ScenarioFile) -> Result<Self, String> {
        let mut words: Vec<&str> = text.split_whitespace().collect();
        let verb = if words.is_empty() { String::new() } else { words.remove(0).to_lowercase() };
        let verbs = EXAMPLES.map(|example| example.split(' ').next().unwrap_or_default());
        let Some(place) = verbs.iter().position(|known| *known == verb) else {
            return Err(unknown("intervention", &verb, &verbs));
        };
        let malformed = || format!("expected words like `{}`", EXAMPLES[place]);

        // A trace has spaces around the arrow of a link.
        let joined = words.join(" ").replace(" ->", "->").replace("-> ", "->");
        if verb != "request" {
            words = joined.split_whitespace().collect();
        }

        if let "drop" | "delay" | "repeat" = &*verb {
            return MessageChange::parse(&verb, &words)?.map(Intervention::Message).ok_or_else(malformed);
        }

        let named = take_option(&mut words, "at").map(str::parse::<Nanos>).transpose()?;
        let at = named.or(now).ok_or_else(|| format!("it does not say when: {}", malformed()))?;
        let whole = format!("{} at {at}", [&[&*verb], &words[..]].concat().join(" "));
        // An operation can have a `for` of its own.
        let length = if verb == "request" { None } else { take_option(&mut words, "for") };

        let (kind, mut keys) = fault_of(&verb, &words, &bugs_at(file, at)).ok_or_else(malformed)?;
        keys["at"] = json!(at);
        if let Some(length) = length {
            keys["for"] = json!(length);
        }
        Ok(Intervention::Fault { at, fault: json!({ kind: keys }), words: whole })
    }
}

/// Removes the last pair of words that begins with `name`, and returns the second one.
fn take_option<'t>(words: &mut Vec<&'t str>, name: &str) -> Option<&'t str> {
    let place = words.windows(2).rposition(|pair| pair[0] == name)?;
    words.drain(place..place + 2).nth(1)
}

/// Returns the kind of a fault, and its keys without those about time.
fn fault_of<'v>(verb: &'v str, words: &[&str], planted: &[String]) -> Option<(&'v str, Value)> {
    let list = |nodes: &str| json!(nodes.split(',').map(str::trim).collect::<Vec<_>>());
    let target = |nodes: &str| if nodes.contains(',') { list(nodes) } else { json!(nodes) };
    let link = |from: &str, to: &str| json!({ "from": list(from), "to": list(to) });
    let partition = |shape: Value| ("partition", json!({ "shape": shape }));

    Some(match (verb, words) {
        ("crash" | "kill" | "restart" | "pause" | "resume", [_, ..]) | ("heal", [_]) => {
            (verb, json!({ "target": target(&words.join(" ")) }))
        }

        ("isolate", [_, ..]) => partition(json!({ "isolate": target(&words.join(" ")) })),
        ("cut", [one, other] | [one, "from" | "and", other]) => {
            partition(json!({ "links": [link(one, other), link(other, one)] }))
        }
        ("cut", [one_way]) => {
            one_way.split_once("->").map(|(from, to)| partition(json!({ "links": [link(from, to)] })))?
        }
        ("heal", []) => (verb, json!({})),
        ("heal", [one, peer] | [one, "and", peer]) => (verb, json!({ "target": target(one), "peer": peer })),

        ("request", [node, _, ..]) => (verb, json!({ "target": node, "op": words[1..].join(" ") })),
        ("plant", ["nothing"]) => (verb, json!({ "bugs": [] })),
        ("plant", [bug]) => {
            let others = planted.iter().map(String::as_str).filter(|other| other != bug);
            (verb, json!({ "bugs": others.chain([*bug]).collect::<Vec<_>>() }))
        }
        _ => return None,
    })
}

/// Returns the bugs that are planted at a time.
fn bugs_at(file: &ScenarioFile, now: Nanos) -> Vec<String> {
    let changes = file.faults.iter().filter_map(|fault| match (&fault.kind, fault.timing.at?) {
        (Kind::Plant(plant), at) if at.max <= now => Some((at.max, plant.bugs.clone())),
        _ => None,
    });
    let at_start = || serde_json::from_value(file.config.get("bugs")?.clone()).ok();
    changes.max_by_key(|(at, _)| *at).map(|(_, bugs)| bugs).or_else(at_start).unwrap_or_default()
}

impl MessageChange {
    /// Returns `None` if the words have another form.
    fn parse(verb: &str, words: &[&str]) -> Result<Option<Self>, String> {
        let (link, name, fate) = match (verb, words) {
            ("drop", [link, name]) => (link, name, NewFate::Lost),
            ("delay", [link, name, time]) => (link, name, NewFate::Arrives(time.parse()?)),
            ("repeat", [link, name, time]) => (link, name, NewFate::Repeated(time.parse()?)),
            _ => return Ok(None),
        };
        let Some((from, to)) = link.split_once("->") else { return Ok(None) };
        Ok(Some(MessageChange { from: from.parse()?, to: to.parse()?, name: (*name).to_owned(), fate }))
    }

    pub fn find_in(&self, finished: &Finished) -> Result<ChangedMessage, String> {
        let MessageChange { from, to, ref name, fate } = *self;
        let on_link = |line: &Line| match &line.what {
            TraceEvent::Sent { to: receiver, name, .. } if line.node == Some(from) && *receiver == to => {
                Some((line.time, name.to_string()))
            }
            _ => None,
        };

        let lines = finished.recording.iter().flat_map(|recording| &recording.lines);
        let found = lines.filter_map(on_link).zip(1..).find(|((_, sent), _)| sent == name);
        let ((sent_at, _), number) = found.ok_or_else(|| format!("{from} never sends {name} to {to} in this run"))?;

        let draw = Draw::Message { from: End::Node(from), to: End::Node(to), number, fate };
        Ok(ChangedMessage { sent_at, draw: json!(draw) })
    }
}

/// Says why a scenario rejects an intervention. Its keys would mean nothing to someone who has not written them.
pub(crate) fn reason(failure: Failure) -> String {
    match failure {
        Failure::Scenario(error) => error
            .problems
            .into_iter()
            .map(|each| each.message.replace(" (after --set)", ""))
            .collect::<Vec<_>>()
            .join("; "),
        Failure::Bad(why) | Failure::Internal(why) => why,
    }
}
