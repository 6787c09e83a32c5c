//! The three spellings of a fault. All of them are a verb, a subject and further keys:
//!
//! | spelling | example |
//! |---|---|
//! | sentence | `crash leader at 3s for 1s` |
//! | flat | `{ crash: leader, at: 3s, for: 1s }` or `{ type: crash, target: leader, at: 3s, for: 1s }` |
//! | nested | `{ crash: { target: leader, at: 3s, for: 1s } }` |
//!
//! The grammar is closed: a word that matches none of its rules is an error. `sentence` splits a text into these parts,
//! `verbs` has the rule for the subject of each verb, and `words` the rules for nodes and groups.

pub(crate) mod examples;
pub(crate) mod links;
pub(crate) mod sentence;
pub(crate) mod verbs;
pub(crate) mod words;

use crate::file::delays;
use crate::load::aliases::{FAULT_KEYS, move_units};
use crate::load::values::{expand_change_of_links, parts_per};
use crate::text::document::{Object, move_into, rename};
use crate::text::problem::Problem;
use crate::text::reader::read;
use sentence::{CLAUSES, Sentence};
use serde_json::{Value, json};
use splitbrain_core::node::{Chance, Nanos, NodeRole, Span};
use splitbrain_engine::faults::declared::{KINDS, KindInfo};
use splitbrain_engine::network::latency::Delay;
use verbs::Verb;
use words::Words;

/// The keys whose value is the verb.
const TAGS: [&str; 5] = ["type", "kind", "fault", "event", "action"];
/// The keys that say when a fault occurs.
pub(crate) const TRIGGERS: [&str; 4] = ["at", "every", "when", "whenever"];
/// The shapes that have a value, and can therefore stand directly in a fault.
pub(crate) const SHAPES: [&str; 5] = ["groups", "links", "isolate", "one-way-in", "one-way-out"];
/// The names for the `choice` of a power failure, each at its number.
const SURVIVORS: [&str; 7] = ["none", "data", "metadata", "all-but-one", "one", "last", "some"];

/// Why a fault cannot be read.
#[derive(Debug, Default)]
pub(crate) struct Refusal {
    pub why: String,
    /// The key with the mistake, such as `.crash.target`, if the user has written it.
    pub key: String,
    /// The verb, and the words after it that were read before the mistake.
    pub understood: String,
    /// The faults that the user may mean, as items of the list. Each has all that the user wrote, and nothing else.
    pub readings: Vec<Value>,
    /// The verbs and subjects of further readings, which get the user's keys.
    pub heads: Vec<(String, String)>,
}

impl Refusal {
    fn or(mut self, verb: &str, subject: String) -> Self {
        self.heads.push((verb.to_owned(), subject));
        self
    }

    pub fn with_readings(why: impl Into<String>, readings: impl IntoIterator<Item = Value>) -> Self {
        Refusal { readings: readings.into_iter().collect(), ..Refusal::from(why) }
    }
}

impl<T: Into<String>> From<T> for Refusal {
    fn from(why: T) -> Self {
        Refusal { why: why.into(), ..Refusal::default() }
    }
}

/// A fault in any spelling, split into its parts.
#[derive(Clone)]
struct Parts {
    /// The verb as it is written, in lower case.
    word: String,
    /// `Null` if the keys say everything.
    subject: Value,
    keys: Object,
    /// Whether its times are written as `between 1s and 8s`.
    is_between: bool,
}

/// A fault with the keys of its kind. Its values are still as written.
pub(crate) struct Statement {
    pub kind: &'static KindInfo,
    pub keys: Object,
    /// Whether it was written in the nested form, with the name of its kind.
    pub is_nested: bool,
    /// Whether its times are written as `between 1s and 8s`.
    pub is_between: bool,
    /// Its verb and its subject.
    pub understood: String,
}

impl Statement {
    /// Reads a fault. A word that is one of the `names` of the cluster is never a word of the grammar.
    pub fn read(written: &Value, names: &[NodeRole]) -> Result<Statement, Refusal> {
        let mut parts = Parts::of(written)?;
        let verb = Verb::named(&parts.word).ok_or_else(|| verbs::unknown_verb(&parts.word, parts.subject.is_null()))?;
        let is_nested = parts.subject.is_object() && parts.keys.is_empty() && matches!(verb, Verb::Kind(_));
        parts.arrange(verb).map_err(|refusal| Refusal { understood: parts.word.clone(), ..refusal })?;

        let Parts { word, subject, mut keys, is_between } = parts.clone();
        let mut words = Words::of(&subject, names);
        let read = verb.read(&word, &subject, &mut words, &mut keys);
        let understood = format!("{word} {}", words.understood()).trim_end().to_owned();
        let (kind, own) = read.map_err(|Refusal { why, heads, .. }| {
            let why = words.unknown().map_or(why, |word| format!("`{word}` has no meaning here"));
            let reading =
                |(word, subject): (String, String)| Parts { word, subject: subject.into(), ..parts.clone() }.line();
            Refusal { understood: understood.clone(), ..Refusal::with_readings(why, heads.into_iter().map(reading)) }
        })?;

        for (key, value) in own {
            if keys.insert(key.clone(), value).is_some() {
                let why = format!("found `{key}` both as a key and after the verb, expected it once");
                return Err(Refusal { understood, ..why.into() });
            }
        }
        let kind = KINDS.iter().find(|known| known.word == kind).expect("each verb has a kind");
        gather(kind, &mut keys);
        Ok(Statement { kind, keys, is_nested, is_between, understood })
    }

    /// Returns the fault as an object with the keys of its kind. It stays nested or flat.
    pub fn into_value(self) -> Value {
        let Statement { kind, mut keys, is_nested, .. } = self;
        if is_nested {
            return json!({ kind.word: keys });
        }
        keys.insert("type".to_owned(), kind.word.into());
        keys.into()
    }

    /// Returns the time in an `after` that follows no fact.
    pub fn bare_delay(&self) -> Option<&Value> {
        let reacts = self.keys.contains_key("when") || self.keys.contains_key("whenever");
        self.keys.get("after").filter(|after| is_time(after) && !reacts)
    }

    /// Gives the values their usual form.
    pub fn expand(&mut self) {
        let has_bare_delay = self.bare_delay().is_some();
        let Statement { kind, keys, .. } = self;

        if has_bare_delay {
            rename(keys, "after", "at");
        } else if keys.get("after").and_then(Value::as_str).is_some_and(|text| text.starts_with(char::is_alphabetic)) {
            rename(keys, "after", "when");
        }
        for key in ["permanent", "forever"] {
            if keys.get(key) == Some(&Value::Bool(true)) && !keys.contains_key("for") {
                keys.remove(key);
                keys.insert("for".to_owned(), json!("forever"));
            }
        }

        // For a repeated fault, `until` could also be the end of the repetitions. A failpoint strikes after its `at`.
        let time = |key| read::<Nanos>(keys.get(key)?).ok();
        if let Some((until, at)) = time("until").and_then(|until| Some((until, time("at")?)))
            && at < until
            && kind.word != "failpoint"
            && ["for", "every", "whenever"].iter().all(|key| !keys.contains_key(*key))
        {
            keys.remove("until");
            keys.insert("for".to_owned(), json!(until - at));
        }

        if let Some(choice) = keys.get_mut("choice").filter(|_| kind.word != "damage")
            && let Some(name) = choice.as_str()
            && let Some(number) = SURVIVORS.iter().position(|known| known.eq_ignore_ascii_case(name))
        {
            *choice = json!(number);
        }
        keys.retain(|key, value| key != "unsynced" || !value.is_null());

        if let Some(drift) = keys.get_mut("change").and_then(|change| change.get_mut("drift"))
            && let Some(percent) = drift.as_str().filter(|text| text.ends_with('%'))
            && let (sign, size) = percent.strip_prefix('-').map_or(("", percent), |size| ("-", size))
            && let Ok(size) = read::<Chance>(&json!(size))
        {
            *drift = json!(format!("{sign}{}ppm", parts_per(1_000_000, size)));
        }
        if let Some(shape) = keys.get_mut("shape")
            && shape.as_array().is_some_and(|groups| groups.iter().all(Value::is_array))
        {
            *shape = json!({ "groups": shape.take() });
        }
        if kind.keys.contains(&"network") {
            self.add_delay();
            expand_change_of_links(&mut self.keys);
        }
    }

    /// Writes a `delay` as a time that is added to every message.
    pub fn add_delay(&mut self) {
        move_into(&mut self.keys, "delay", "network");
        if let Some(Value::Object(network)) = self.keys.get_mut("network")
            && !network.contains_key("straggle")
            && network.get("delay").is_some_and(|delay| read::<Span>(delay).is_ok())
        {
            let straggle = json!({ "chance": 1, "for": network.remove("delay") });
            network.insert("straggle".to_owned(), straggle);
        }
    }
}

/// Returns whether a value is a delay as `network.latency` takes it, and more than a time or a range.
fn is_distribution(value: &Value) -> bool {
    let mut delay = value.clone();
    delays::expand(&mut delay);
    read::<Delay>(&delay).is_ok()
}

/// Moves the keys that belong to a section of a fault into it.
pub(crate) fn gather(kind: &KindInfo, keys: &mut Object) {
    if kind.keys.contains(&"change") && !keys.contains_key("change") {
        if keys.get("by").is_some_and(|by| !by.as_str().is_some_and(|by| by.starts_with(char::is_alphabetic))) {
            rename(keys, "by", "offset");
        }
        ["skew", "amount"].iter().for_each(|other| rename(keys, other, "offset"));
        ["offset", "jump", "drift"].iter().for_each(|key| move_into(keys, key, "change"));
    }

    if kind.keys.contains(&"shape") {
        if let Some(shape) = SHAPES[2..].iter().find(|shape| keys.get("shape").is_some_and(|name| name == **shape))
            && let Some(target) = keys.remove("target")
        {
            keys["shape"] = json!({ *shape: target });
        }
        if let Some(shape) = SHAPES.iter().find(|shape| keys.contains_key(**shape) && !keys.contains_key("shape")) {
            move_into(keys, shape, "shape");
        }
    }
}

impl Parts {
    fn of(written: &Value) -> Result<Parts, Refusal> {
        let keys = match written {
            Value::String(text) => {
                let understood = text.split_whitespace().next().unwrap_or_default().to_owned();
                let sentence = Sentence::parse(text).map_err(|why| match Verb::named(&understood) {
                    Some(_) => Refusal { understood, ..why.into() },
                    // Without this, the user would learn of the verb only at the next attempt.
                    None => format!("{why}; each begins with a verb: {}", verbs::all().join(", ")).into(),
                })?;
                let Sentence { verb, subject, clauses, openers } = sentence;
                let subject = if subject.is_empty() { Value::Null } else { subject.into() };
                return Ok(Parts {
                    word: verb,
                    subject,
                    keys: clauses,
                    is_between: openers.iter().any(|it| it == "between"),
                });
            }
            Value::Object(keys) => keys,
            other => return Err(format!("found {other}, expected a sentence or an object").into()),
        };
        let parts = |word: &str, key: &str, subject: &Value| {
            let others = keys.iter().filter(|(other, _)| *other != key);
            let is_absent = *subject == true || subject == "";
            let subject = if is_absent { Value::Null } else { subject.clone() };
            let keys = others.map(|(key, it)| (key.clone(), it.clone())).collect();
            Parts { word: word.to_lowercase(), subject, keys, is_between: false }
        };

        // `action` is also a kind, whose value is the name of a command.
        let mut tags = TAGS.iter().filter_map(|tag| Some((*tag, keys.get(*tag)?.as_str()?)));
        if let Some((tag, word)) = tags.find(|(tag, word)| *tag != "action" || Verb::named(word).is_some()) {
            return Ok(parts(word, tag, &Value::Null));
        }

        // `loss`, `isolate` and `drift` are verbs, and also keys of other verbs.
        let mut verbs: Vec<(&String, Verb)> = keys.keys().filter_map(|key| Some((key, Verb::named(key)?))).collect();
        let can_be_key =
            |(key, verb): &(&String, Verb)| verb.can_be_key() || keys.contains_key("clock") && *key != "clock";
        if !verbs.iter().all(can_be_key) {
            verbs.retain(|found| !can_be_key(found));
        }
        match &verbs[..] {
            // The keys of a distribution are no keys of the fault.
            [(key, _)] if *key == "latency" && is_distribution(&keys[*key]) => Ok(parts("degrade", "", &Value::Null)),
            [(key, _)] => Ok(parts(key, key, &keys[*key])),
            [] => {
                let is_common =
                    |key: &&String| ["at", "for", "every", "when", "time", "duration"].contains(&key.as_str());
                Err(verbs::unknown_verb(keys.keys().find(|key| !is_common(key)).map_or("", String::as_str), false))
            }
            _ if verbs.iter().all(|(_, verb)| matches!(verb, Verb::Link(_))) => Ok(parts("degrade", "", &Value::Null)),
            _ => {
                let verbs = Problem::listed(&Vec::from_iter(verbs.iter().map(|(key, _)| key.as_str())));
                let why = format!("found the verbs {verbs}, expected one in each item; `for` or `until` ends a fault");
                Err(why.into())
            }
        }
    }

    /// Gives the keys their usual names, and moves what is no subject to them, or from them.
    fn arrange(&mut self, verb: Verb) -> Result<(), Refusal> {
        let Parts { subject, keys, .. } = self;
        if let Value::Object(inner) = subject {
            if let Some(key) = inner.keys().find(|key| keys.contains_key(*key)) {
                return Err(format!("found `{key}` both inside and outside of the fault, expected it once").into());
            }
            keys.append(inner);
            *subject = Value::Null;
        }

        move_units(keys, |_| true);
        let has_bare_time = keys.contains_key("time") && keys.contains_key("every");
        for (others, usual) in FAULT_KEYS {
            others.iter().for_each(|other| rename(keys, other, usual));
        }
        if matches!(verb, Verb::Isolate | Verb::Cut) && subject.is_null() {
            *subject = keys.remove("target").unwrap_or_default();
        }

        // In `{ heal: 6s }`, the time can only be the start. In `{ pause: 2s }`, it could also be the length.
        let is_time_subject = is_time(subject) && !keys.contains_key("at") && verb.takes_no_time();
        if is_time_subject {
            keys.insert("at".to_owned(), subject.take());
        }
        let repeats = TRIGGERS[1..].iter().any(|key| keys.contains_key(*key));
        let may_be_length = has_bare_time || is_time_subject && (repeats || !verb.is_an_event());
        if may_be_length && !keys.contains_key("for") && !keys.contains_key("until") {
            return Err(
                format!("{} could be the length or the start: expected `for` or `at` before it", keys["at"]).into()
            );
        }
        Ok(())
    }

    /// Returns the fault as an item of a list: a sentence if that has room for all keys, and otherwise an object.
    fn line(self) -> Value {
        let Parts { word, subject, mut keys, .. } = self;
        if keys.iter().all(|(key, value)| CLAUSES.contains(&key.as_str()) && value.is_string()) {
            let subject = subject.as_str().unwrap_or_default().to_owned();
            return Sentence { verb: word, subject, clauses: keys, openers: Vec::new() }.to_string().into();
        }
        keys.insert(word, subject);
        keys.into()
    }
}

pub(crate) fn is_time(value: &Value) -> bool {
    value.is_string() && serde_json::from_value::<Span>(value.clone()).is_ok()
}
