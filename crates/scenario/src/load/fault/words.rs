//! The words of a subject, and the rules for nodes and groups.
//!
//! ```text
//! node   = [ "the" | "a" | "an" ] [ "node" | "nodes" ] name [ "node" | "nodes" ]
//! name   = NAME | "zone" NAME | NAME "zone" | "leader of" GROUP | "all others"
//! nodes  = node { [ "," | "and" ] node }
//! groups = nodes { ( "|" | "/" | "from" | "vs" | "<->" ) nodes } | nodes "->" nodes
//! ```
//!
//! Without one of these marks, `and` or a space separates the groups.

use super::Refusal;
use crate::text::reader::read;
use serde_json::{Value, json};
use splitbrain_core::node::{NodeId, NodeRole};
use splitbrain_engine::faults::declared::{Party, Shape};

/// The words that end a list of nodes, because another rule has them.
const RESERVED: &str = ", | -> and from vs to by on of between the node nodes message messages packets link links \
    clock is skew skews offset jump jumps drift drifts freeze freezes back backward backwards behind slow forward \
    ahead fast";

/// The words of a subject.
pub(super) struct Words<'n> {
    all: Vec<String>,
    /// The number of words that rules have taken.
    pub taken: usize,
    /// The first word that was taken for a node although the cluster has no such name, and where that node begins.
    unknown: Option<(usize, String)>,
    names: &'n [NodeRole],
}

/// What stands between two nodes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Mark {
    Comma,
    Space,
    And,
    Bar,
    Arrow,
}

/// Nodes, split at the strongest mark between them.
pub(super) struct Groups {
    pub groups: Vec<Vec<String>>,
    pub mark: Mark,
}

impl Groups {
    /// Returns the text with other marks, within the groups and between them.
    pub fn joined(&self, between: &str) -> String {
        Vec::from_iter(self.groups.iter().map(|group| group.join(","))).join(between)
    }
}

impl<'n> Words<'n> {
    /// Splits a text, or a list of names or of groups.
    pub fn of(subject: &Value, names: &'n [NodeRole]) -> Self {
        let mut text = text_of(subject).replace("<->", " | ").replace("->", " -> ").replace(['|', '/'], " | ");
        if text.contains(['[', '{', '(']) {
            // Brackets only enclose a group.
            let tight =
                text.replace(['{', '('], "[").replace(['}', ')'], "]").replace("], [", "][").replace("],[", "][");
            text = tight.replace("] [", "][").replace("][", " | ").replace(['[', ']'], " ");
        }
        let all = text.replace(',', " , ").replace(" %", "%").split_whitespace().map(str::to_owned).collect();
        Words { all, taken: 0, unknown: None, names }
    }

    pub fn peek(&self) -> Option<&str> {
        self.ahead(0)
    }

    fn ahead(&self, distance: usize) -> Option<&str> {
        self.all.get(self.taken + distance).map(String::as_str)
    }

    fn next(&mut self) -> Option<String> {
        let word = self.peek()?.to_owned();
        self.taken += 1;
        Some(word)
    }

    /// Returns the words that rules have taken, up to an unknown name.
    pub fn understood(&self) -> String {
        self.all[..self.unknown.as_ref().map_or(self.taken, |(start, _)| *start)].join(" ").replace(" , ", ",")
    }

    /// Returns that name. It may be the cause of any later mistake.
    pub fn unknown(&self) -> Option<&str> {
        Some(&self.unknown.as_ref()?.1)
    }

    /// Returns the whole subject, with others in place of the words that were taken since `start`.
    pub fn replacing(&self, start: usize, others: &str) -> String {
        [&self.all[..start], &[others.to_owned()], &self.all[self.taken..]].concat().join(" ").replace(" , ", ",")
    }

    fn is_name(&self, word: &str) -> bool {
        self.names.iter().any(|role| role.name.eq_ignore_ascii_case(word))
    }

    /// Takes the next word if it is one of these, and no name in the cluster.
    pub fn take(&mut self, any: &[&'static str]) -> Option<&'static str> {
        let next = self.peek().filter(|next| !self.is_name(next))?;
        let found = any.iter().find(|word| word.eq_ignore_ascii_case(next) && **word != "?")?;
        self.taken += 1;
        Some(found)
    }

    /// Takes a phrase only if all its words follow. Each is one of a list, and optional if that list has `?`.
    pub fn take_phrase(&mut self, phrase: &[&[&'static str]]) -> bool {
        let before = self.taken;
        let matches = phrase.iter().all(|any| self.take(any).is_some() || any.contains(&"?"));
        if !matches {
            self.taken = before;
        }
        matches
    }

    /// Takes a preposition, unless an amount follows it.
    pub fn take_before_node(&mut self, preposition: &'static str) -> bool {
        let precedes_amount = self.ahead(1).is_some_and(|next| self.is_amount(next));
        !precedes_amount && self.take(&[preposition]).is_some()
    }

    fn is_amount(&self, word: &str) -> bool {
        word.starts_with(|first: char| first.is_ascii_digit() || "+-.".contains(first))
            && word != "->"
            && !self.is_name(word)
    }

    /// Takes an amount such as `20%` or `-2s`, perhaps after one of these prepositions. Returns both.
    pub fn amount(&mut self, prepositions: &[&'static str]) -> Option<(Option<&'static str>, String)> {
        let has_preposition =
            prepositions.iter().any(|it| self.peek().is_some_and(|next| it.eq_ignore_ascii_case(next)));
        self.ahead(has_preposition.into()).filter(|word| self.is_amount(word))?;
        Some((self.take(prepositions), self.next()?))
    }

    /// Takes one node, or leaves all words if none follows.
    fn node(&mut self) -> Option<String> {
        let before = self.taken;
        // `a` is an article only in front of a word such as `follower`. Anywhere else it is a name.
        let precedes_noun = self.ahead(1).is_some_and(|next| {
            let is_noun = next.starts_with(char::is_alphabetic) && next.parse::<NodeId>().is_err();
            is_noun && (next == "node" || !is_reserved(next))
        });
        self.take(if precedes_noun { &["the", "a", "an"] } else { &["the"] });
        self.take(&["node", "nodes"]);
        if self.ahead(1).is_some_and(|next| self.is_name(next)) {
            self.take(&["zone", "region"]);
        }

        if self.take_phrase(&[&["all"], &["others"]]) {
            return Some("others".to_owned());
        }
        let is_free = |word: &str| word.starts_with(|c: char| c.is_alphabetic() || c == '_') && !is_reserved(word);
        if !self.peek().is_some_and(|word| self.is_name(word) || is_free(word)) {
            self.taken = before;
            return None;
        }

        let mut name = self.next()?;
        let is_word = name == "rest" || read::<Party>(&json!(name)).is_ok() || read::<Shape>(&json!(name)).is_ok();
        if !is_word && !self.is_name(&name.replace('_', "-")) && !self.is_name(&name) {
            self.unknown.get_or_insert((before, name.clone()));
        }
        if name.eq_ignore_ascii_case("leader") && self.ahead(1).is_some() && self.take(&["of"]).is_some() {
            name = format!("leader of {}", self.next()?);
        }
        self.take(if self.is_name(&name) { &["node", "nodes", "zone", "region"] } else { &["node", "nodes"] });
        Some(name)
    }

    /// Takes nodes and the marks between them, up to the `strongest` mark.
    pub fn groups(&mut self, strongest: Mark) -> Result<Groups, Refusal> {
        let mut nodes = vec![(Mark::Comma, self.node().ok_or_else(|| self.no_node())?)];
        loop {
            let before = self.taken;
            let mark = match (self.take(&[","]), self.take(&["and", "|", "from", "vs", "->"])) {
                (_, Some("and")) => Mark::And,
                (_, Some("->")) => Mark::Arrow,
                (_, Some(_)) => Mark::Bar,
                (Some(_), None) => Mark::Comma,
                (None, None) => Mark::Space,
            };
            match (mark <= strongest).then(|| self.node()).flatten() {
                Some(node) => nodes.push((mark, node)),
                None => {
                    self.taken = before;
                    break;
                }
            }
        }

        let mark = nodes.iter().map(|(mark, _)| *mark).max().unwrap_or(Mark::Comma);
        if mark == Mark::Arrow && nodes.iter().filter(|(other, _)| *other >= Mark::Bar).count() > 1 {
            return Err("found several links, expected one `->` in each fault".into());
        }
        let groups = nodes.chunk_by(|_, (next, _)| *next < mark || mark == Mark::Comma);
        Ok(Groups { groups: groups.map(|group| group.iter().map(|(_, node)| node.clone()).collect()).collect(), mark })
    }

    /// Takes a list of nodes, and returns it as a target.
    pub fn target(&mut self) -> Result<Value, Refusal> {
        Ok(target_of(&self.groups(Mark::And)?.groups.concat()))
    }

    /// Checks that every word has been used.
    pub fn end(&self) -> Result<(), Refusal> {
        self.peek().map_or(Ok(()), |word| Err(format!("`{word}` has no meaning here").into()))
    }

    fn no_node(&self) -> Refusal {
        let number = self.all[self.taken..].iter().take(2).find(|word| word.parse::<u32>().is_ok());
        match (number, self.peek()) {
            (Some(number), _) => format!(
                "`{number}` could be a node or a number of nodes: expected names such as `n1,n2`, `random` or \
                 `minority`"
            ),
            (None, Some(word)) => format!("found `{word}`, expected a target such as `n1` or `leader`"),
            (None, None) => "it does not say which nodes: expected a target such as `n1` or `leader`".to_owned(),
        }
        .into()
    }
}

fn is_reserved(word: &str) -> bool {
    RESERVED.split(' ').any(|reserved| reserved.eq_ignore_ascii_case(word))
}

/// Returns one name, or a list of them.
pub(super) fn target_of(nodes: &[String]) -> Value {
    if let [only] = nodes { json!(only) } else { json!(nodes) }
}

fn text_of(subject: &Value) -> String {
    match subject {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Array(items) => {
            let has_several = |text: &str| text.contains([',', ' ']) && !text.contains("leader of ");
            let has_groups = items.iter().any(|item| item.is_array() || item.as_str().is_some_and(has_several));
            Vec::from_iter(items.iter().map(text_of)).join(if has_groups { " | " } else { "," })
        }
        other => other.to_string(),
    }
}
