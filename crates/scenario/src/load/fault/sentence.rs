//! Splits a sentence into its verb, its subject and its clauses.
//!
//! ```text
//! sentence = [ "at" TIME ] ( VERB subject | subject VERB"s" subject ) { clause }
//! clause   = ( "at" | "from" ) TIME | "between" TIME "and" TIME | ( "until" | "to" ) TIME | "every" TIME
//!          | ( "when" | "whenever" | "after" ) FACT [ "by" nodes ] | "after" TIME
//!          | "for" TIME | [ "for" ] "forever" | "permanently"
//! ```

use super::verbs;
use crate::load::fault::verbs::Verb;
use crate::text::document::Object;
use serde_json::{Value, json};
use splitbrain_engine::faults::declared::Party;
use std::fmt;

/// The keys that a sentence has as clauses, in their order.
pub(super) const CLAUSES: [&str; 8] = ["at", "every", "when", "whenever", "by", "after", "for", "until"];

/// A fault in words.
#[derive(Clone, Debug)]
pub struct Sentence {
    /// The verb, in lower case.
    pub verb: String,
    /// The words between it and the first clause.
    pub subject: String,
    /// Each clause, with the key that it has in the nested form: `at`, `for`, and so on.
    pub clauses: Object,
    /// The word that begins each clause, in lower case.
    pub(super) openers: Vec<String>,
}

/// The words of the subject or of one clause.
struct Part<'t> {
    /// The word that begins it, in lower case.
    opener: String,
    key: &'static str,
    words: Vec<&'t str>,
}

/// Returns whether a word begins with a number, and then has a unit of time or none. A zone such as `1a` has neither.
fn begins_time(word: &str) -> bool {
    let after_number = word.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    let unit = after_number.split(|c: char| !c.is_alphabetic()).next().unwrap_or_default();
    let has_number = word.starts_with(|c: char| c.is_ascii_digit());
    has_number && (unit.is_empty() || format!("1{unit}").parse::<splitbrain_core::node::Nanos>().is_ok())
}

impl Sentence {
    /// Returns the usual verbs.
    pub fn verbs() -> Vec<&'static str> {
        verbs::all()
    }

    /// Splits a text into its parts.
    ///
    /// # Errors
    /// If it has a clause twice, or one without a clear value.
    pub fn parse(text: &str) -> Result<Sentence, String> {
        let mut words = verb_first(text)?.into_iter().peekable();
        let verb = words.next().unwrap_or_default().to_lowercase();

        let mut parts = vec![Part { opener: String::new(), key: "", words: Vec::new() }];
        while let Some(word) = words.next() {
            let opener = word.to_lowercase();
            let precedes_time = words.peek().is_some_and(|next| begins_time(next));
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

        let subject = parts.remove(0).words.join(" ");
        let openers = parts.iter().map(|part| part.opener.clone()).collect();
        let mut sentence = Sentence { verb, subject, clauses: Object::new(), openers };
        for Part { opener, key, words } in parts {
            let text = words.join(" ");
            let value = match (key, text.trim_end_matches(',')) {
                (_, "") => return Err(format!("`{opener}` has no value")),
                ("by", "any" | "any node") => json!("all"),
                ("by", nodes) if nodes.contains(',') => nodes.split(',').map(str::trim).collect(),
                ("by", "all" | "all nodes") => {
                    let readings = "`by any node` for the first, or a count such as `x3` after the fact for the third";
                    return Err(format!(
                        "`by {text}` could wait for the first node or for the last: expected {readings}"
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
}

impl fmt::Display for Sentence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(format!("{} {}", self.verb, self.subject).trim_end())?;
        CLAUSES.iter().try_for_each(|key| match self.clauses.get(*key) {
            Some(Value::Array(nodes)) => {
                write!(f, " {key} {}", Vec::from_iter(nodes.iter().filter_map(Value::as_str)).join(","))
            }
            Some(nodes) if *key == "by" && nodes == "all" => f.write_str(" by any node"),
            Some(text) => write!(f, " {key} {}", text.as_str().unwrap_or_default()),
            None => Ok(()),
        })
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
