//! Spells out the short names of a protocol for people: `i3 of t1` is entry 3 of term 1.
//!
//! Traces, JSON and stored files keep the short names. Explanations find their steps by them, and `expect.stalls`
//! quotes them.

use splitbrain_core::node::{Harness, NodeId, RequestId};

/// The names of one protocol. The default changes no text, as befits the texts of users.
#[derive(Clone, Default)]
pub struct Vocabulary {
    notation: Option<&'static [(char, &'static str)]>,
    /// The second names of nodes, such as `s1`.
    aliases: Vec<(NodeId, String)>,
}

/// A name with the text that precedes it.
#[derive(Clone, Copy)]
struct Token<'t> {
    before: &'t str,
    name: &'t str,
}

impl Vocabulary {
    /// Returns the names of a cluster.
    pub fn of(harness: &Harness) -> Self {
        // A role such as "coordinator" is a word already.
        let numbered = harness.aliases.iter().filter(|(_, alias)| alias.ends_with(|it: char| it.is_ascii_digit()));
        Vocabulary { notation: harness.notation, aliases: numbered.cloned().collect() }
    }

    /// Returns whether texts keep the second names of nodes.
    pub fn keeps_aliases(&self) -> bool {
        self.notation.is_none()
    }

    /// Returns a text of the protocol or its checks in plain words.
    pub fn spell(&self, text: &str) -> String {
        if self.notation.is_none() {
            return text.to_owned();
        }
        let text = without_entries(text).replace("v{}", "the first view").replace("v{", "the view {");
        // Several empty values read better as they are.
        let text = if text.matches("[]").count() == 1 { text.replace("[]", "nothing") } else { text };

        let (tokens, rest) = tokens(&text);
        let mut spelled = String::new();
        for (place, Token { before, name }) in tokens.iter().enumerate() {
            let previous = place.checked_sub(1).map(|place| tokens[place].name);
            spelled += before;
            spelled += &self.word(name, previous.map(|name| (name, *before)), tokens.get(place + 1).copied());
        }
        spelled + rest
    }

    /// `previous` is the name before this one, and the text between them.
    fn word(&self, name: &str, previous: Option<(&str, &str)>, next: Option<Token>) -> String {
        let next_word = next.filter(|next| next.before == " ").map(|next| next.name);
        if let Some((node, _)) = self.aliases.iter().find(|(_, alias)| alias == name) {
            return node.to_string();
        }
        if let Ok(request) = name.parse::<RequestId>() {
            return match (previous, next_word) {
                (_, Some("put" | "get" | "append" | "cas" | "delete")) => format!("{}'s", request.client),
                (Some(("request", " ")), _) => format!("{} of {}", request.sequence, request.client),
                (Some(("write" | "writes", " ")), _) => format!("of {}", request_in_words(request)),
                _ => request_in_words(request),
            };
        }

        let Some((noun, number)) = self.split(name) else { return name.to_owned() };
        let is_alike = |other: &str| self.split(other).is_some_and(|(own, _)| own == noun);
        // A ballot is a pair of a round and a node.
        let number = number.split_once(".n").map_or(number.to_owned(), |(round, node)| format!("({round}, n{node})"));
        match previous {
            // The value of an operation follows: `propose d1 3`.
            _ if next_word.is_some_and(|word| word.parse::<u64>().is_ok()) => name.to_owned(),
            Some((word, " ")) if [noun, "index", "txn"].contains(&word) => number,
            Some(("at" | "to" | "from" | "after" | "since" | "behind", " ")) if noun == "entry" => {
                format!("index {number}")
            }
            Some((word, ", ")) if is_alike(word) => number,
            _ if next.is_some_and(|next| next.before == ", " && is_alike(next.name)) => format!("{noun}s {number}"),
            _ => format!("{noun} {number}"),
        }
    }

    /// Returns the noun and the number of a short name.
    fn split<'t>(&self, name: &'t str) -> Option<(&'static str, &'t str)> {
        let of_letter = |(letter, noun): &(char, &'static str)| Some((*noun, name.strip_prefix(*letter)?));
        self.notation?.iter().filter_map(of_letter).find(|(_, rest)| rest.starts_with(|it: char| it.is_ascii_digit()))
    }
}

/// Returns a text such as `request 2 of c1`.
pub(crate) fn request_in_words(request: RequestId) -> String {
    format!("request {} of {}", request.sequence, request.client)
}

/// Returns the name of a check for use in a sentence. A user's name is often a sentence itself, and needs quotes.
pub(crate) fn check_in_words(check: &str) -> String {
    if check.contains(' ') { format!("`{check}`") } else { check.to_owned() }
}

/// Joins words with commas and a final "and".
pub(crate) fn listed(words: impl IntoIterator<Item = impl ToString>) -> String {
    splitbrain_core::text::sheet::listed(words.into_iter().map(|word| word.to_string()).collect())
}

/// Rewrites each entry of a log: `[t2 noop]` is the no-op of term 2.
fn without_entries(text: &str) -> String {
    let entry = |(before, rest): (&str, &str)| {
        let (inside, after) = rest.split_once(']')?;
        let (term, command) = inside.split_once(' ').filter(|(term, _)| term.parse::<u64>().is_ok())?;
        let command = if command == "noop" { "the no-op" } else { command };
        Some(format!("{before}{command} of t{term}{}", without_entries(after)))
    };
    text.split_once("[t").and_then(entry).unwrap_or_else(|| text.to_owned())
}

/// Returns the names in a text, and what follows the last one.
fn tokens(mut text: &str) -> (Vec<Token<'_>>, &str) {
    let mut tokens = Vec::new();
    while let Some(start) = text.find(char::is_alphanumeric) {
        let (before, rest) = text.split_at(start);
        let end = rest.find(|it: char| !it.is_alphanumeric() && !"#._-".contains(it)).unwrap_or(rest.len());
        let name = rest[..end].trim_end_matches('.');
        tokens.push(Token { before, name });
        text = &rest[name.len()..];
    }
    (tokens, text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_names_become_words() {
        let notation = Some(&[('t', "term"), ('i', "entry"), ('b', "ballot"), ('d', "decree"), ('p', "partition")][..]);
        let vocabulary = Vocabulary { notation, aliases: vec![(NodeId::new(1), "s1".to_owned())] };
        for (short, plain) in [
            ("n3 leads t2, but it lacks i3 of t1.", "n3 leads term 2, but it lacks entry 3 of term 1."),
            ("its log ends at i0", "its log ends at index 0"),
            ("Vote (term t1, index i0)", "Vote (term 1, index 0)"),
            ("promises b3.n1 for d2; propose d2 5", "promises ballot (3, n1) for decree 2; propose d2 5"),
            ("the data of p1, p2, p3 and 2 more", "the data of partitions 1, 2, 3 and 2 more"),
            ("has [t4 c1#2 put k2 4], not [t5 noop]", "has c1's put k2 4 of term 4, not the no-op of term 5"),
            ("s1 answered c1#2 with [], s12 too", "n2 answered request 2 of c1 with nothing, s12 too"),
            ("it is in time by 2 [ticks]", "it is in time by 2 [ticks]"),
        ] {
            assert_eq!(vocabulary.spell(short), plain);
            assert_eq!(Vocabulary::default().spell(short), short);
        }
    }
}
