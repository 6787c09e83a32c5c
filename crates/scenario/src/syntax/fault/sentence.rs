//! Splits a sentence into its verb, its subject and its clauses.
//!
//! ```text
//! sentence = [ "at" TIME ] ( VERB subject | subject VERB"s" subject ) { clause }
//! clause   = ( "at" | "from" ) TIME | "between" TIME "and" TIME | ( "until" | "to" ) TIME | "every" TIME
//!          | ( "when" | "whenever" | "after" ) FACT [ "by" nodes ] | "after" TIME
//!          | "for" TIME | [ "for" ] "forever" | "permanently"
//! ```

use super::verbs::{self, Verb};
use super::{Object, is_time};
use crate::resolve::faults::{Cluster, read_fault};
use serde_json::{Value, json};
use splitbrain_core::node::NodeRole;
use splitbrain_engine::faults::declared::{Fault, Party};
use std::fmt;

/// A fault in words.
#[derive(Clone, Debug)]
pub struct Sentence {
    /// The verb, in lower case.
    pub verb: String,
    /// The words between it and the first clause.
    pub subject: String,
    /// Each clause, with the key that it has in the nested form: `at`, `for`, and so on.
    pub clauses: Object,
}

/// The words of the subject or of one clause.
struct Part<'t> {
    /// The word that begins it, in lower case.
    opener: String,
    key: &'static str,
    words: Vec<&'t str>,
}

impl Sentence {
    /// Returns the usual verbs.
    pub fn verbs() -> Vec<&'static str> {
        verbs::all()
    }

    /// Splits a text into its parts.
    ///
    /// # Errors
    /// If it has a clause twice, or one without a value.
    pub fn parse(text: &str) -> Result<Sentence, String> {
        let mut words = verb_first(text)?.into_iter().peekable();
        let verb = words.next().unwrap_or_default().to_lowercase();

        let mut parts = vec![Part { opener: String::new(), key: "", words: Vec::new() }];
        while let Some(word) = words.next() {
            let opener = word.to_lowercase();
            let precedes_time = words.peek().is_some_and(|next| next.starts_with(|c: char| c.is_ascii_digit()));
            let last = parts.last().expect("there is a subject");

            let key = match opener.as_str() {
                "at" => "at",
                "when" => "when",
                "after" => "after",
                "by" if ["when", "whenever", "after"].contains(&last.key) => "by",
                // An operation can have a `for` of its own, and a request needs no other clause.
                _ if verb == "request" => "",
                "for" | "forever" | "permanently" => "for",
                "until" => "until",
                "every" => "every",
                "whenever" => "whenever",
                // `partition n1 from n2` and `slow n1 to 50ms` have these words too.
                "from" | "between" if precedes_time => "at",
                "to" if last.key == "at" => "until",
                "and" if last.opener == "between" => "until",
                _ => "",
            };

            if key.is_empty() || opener == "forever" && last.opener == "for" && last.words.is_empty() {
                parts.last_mut().expect("there is a subject").words.push(word);
            } else {
                let words = if key == "for" && opener != "for" { vec!["forever"] } else { Vec::new() };
                parts.push(Part { opener, key, words });
            }
        }

        let mut sentence = Sentence { verb, subject: parts.remove(0).words.join(" "), clauses: Object::new() };
        for Part { opener, key, words } in parts {
            let text = words.join(" ");
            let value = match (key, text.trim_end_matches(',')) {
                (_, "") => return Err(format!("`{opener}` has no value")),
                ("by", "any" | "any node") => json!("all"),
                ("by", nodes) if nodes.contains(',') => nodes.split(',').map(str::trim).collect(),
                ("at" | "until" | "every", time) if !is_time(&json!(time)) => {
                    return Err(format!(
                        "found `{opener} {time}`, expected one time such as `3s`, or a range: `2s..4s`"
                    ));
                }
                (_, text) => json!(text),
            };
            if sentence.clauses.insert(key.to_owned(), value).is_some() {
                return Err(format!("found `{key}` twice, expected one sentence for each fault"));
            }
        }
        Ok(sentence)
    }

    /// Returns the fault in a cluster that has these roles and zones.
    ///
    /// # Errors
    /// If the words are no fault.
    pub fn to_fault(&self, roles: &[NodeRole]) -> Result<Fault, String> {
        let read = read_fault("", &Value::String(self.to_string()), None, &Cluster::with_names(roles));
        read.fault.ok_or_else(|| Vec::from_iter(read.problems.into_iter().map(|problem| problem.message)).join("; "))
    }
}

impl fmt::Display for Sentence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(format!("{} {}", self.verb, self.subject).trim_end())?;
        let clauses = super::advice::CLAUSES.iter().filter_map(|key| Some((key, self.clauses.get(*key)?)));
        clauses.into_iter().try_for_each(|(key, value)| write!(f, " {key} {}", super::advice::text_of(value)))
    }
}

/// Returns the words of a sentence. `at 2s n3 leaves` becomes `leave n3 at 2s`.
fn verb_first(text: &str) -> Result<Vec<&str>, String> {
    fn stem(word: &str) -> Option<&str> {
        ["s", "es"].iter().filter_map(|ending| word.strip_suffix(ending)).find(|stem| Verb::named(stem).is_some())
    }

    let mut words: Vec<&str> = text.split_whitespace().collect();
    if matches!(words[..], [at, _, _, ..] if at.eq_ignore_ascii_case("at")) {
        words[1] = words[1].trim_end_matches([',', ':']);
        words.rotate_left(2);
    }

    if words.first().is_some_and(|first| Verb::named(first).is_none())
        && let Some((place, verb)) = words.iter().enumerate().find_map(|(place, word)| Some((place, stem(word)?)))
    {
        let is_node = |word: &&&str| serde_json::from_value::<Party>(json!(word)).is_ok();
        if let Some(object) = words.get(place + 1).filter(is_node).filter(|_| place > 0) {
            return Err(format!(
                "found `{object}` after `{}`, expected all nodes on one side of the verb",
                words[place]
            ));
        }
        words.remove(place);
        words.insert(0, verb);
    }
    Ok(words)
}
