//! Finds the position of each key in a text, and duplicate keys. serde reports which key is wrong, but only the
//! position at which it stopped reading.

use jsonc_parser::ast::Value as Syntax;
use jsonc_parser::common::Ranged;
use jsonc_parser::{CollectOptions, ParseOptions, parse_to_ast};
use splitbrain_core::node::SortedMap;
use splitbrain_engine::faults::declared::KINDS;
use std::ops::Range;

/// The positions of a JSON value and of everything in it.
#[derive(Clone)]
pub(super) struct Tree {
    /// The position of the value, as a range of bytes.
    pub at: Range<usize>,
    /// The content of the value.
    pub inside: Inside,
}

#[derive(Clone)]
pub(super) enum Inside {
    Plain,
    List(Vec<Tree>),
    Object(SortedMap<String, (Range<usize>, Tree)>),
}

/// A duplicate key in an object: its path and both positions.
pub(super) struct DuplicateKey {
    pub key: String,
    pub first: usize,
    pub second: Range<usize>,
}

impl Tree {
    /// Scans a text. Returns `None` if it is not valid JSON or YAML, or is nested too deeply.
    pub fn of(text: &str) -> Option<(Tree, Vec<DuplicateKey>)> {
        if super::syntax::is_yaml(text) {
            return super::yaml::read(text).ok().map(|document| (document.tree, document.twice));
        }
        let plain = super::syntax::plain_json(text);
        let syntax = parse_to_ast(&plain, &CollectOptions::default(), &ParseOptions::default()).ok()?.value?;
        let mut twice = Vec::new();
        Some((Tree::of_syntax(&syntax, "", &mut twice), twice))
    }

    fn of_syntax(syntax: &Syntax, path: &str, twice: &mut Vec<DuplicateKey>) -> Tree {
        let inside = match syntax {
            Syntax::Array(list) => {
                let item = |(place, item)| Tree::of_syntax(item, &format!("{path}[{place}]"), twice);
                Inside::List(list.elements.iter().enumerate().map(item).collect())
            }
            Syntax::Object(object) => {
                let mut keys: SortedMap<String, (Range<usize>, Tree)> = SortedMap::new();
                for property in &object.properties {
                    let (key, at) = (property.name.as_str(), property.name.start()..property.name.end());
                    let path = if path.is_empty() { key.to_owned() } else { format!("{path}.{key}") };
                    if let Some((first, _)) = keys.get(key) {
                        twice.push(DuplicateKey { key: path.clone(), first: first.start, second: at.clone() });
                    }
                    keys.insert(key.to_owned(), (at, Tree::of_syntax(&property.value, &path, twice)));
                }
                Inside::Object(keys)
            }
            _ => Inside::Plain,
        };
        Tree { at: syntax.start()..syntax.end(), inside }
    }

    /// Returns the position of a path such as `faults[0].crash.at`: the key if `of_key` is set, otherwise the value. If
    /// the path does not exist, returns the position of its longest existing part.
    pub fn find(&self, path: &str, of_key: bool) -> Range<usize> {
        let (mut here, mut at, mut outer) = (self, &self.at, None::<&Tree>);
        for (depth, step) in steps(path).enumerate() {
            // The keys of a flat fault are next to its kind, and not inside it.
            let beside = || outer.filter(|_| depth == 3 && path.starts_with("faults["))?.step(step);
            let stray = || match (depth, step) {
                (0, "faults") => self.step("events"),
                (1, "for") => self.step("duration"),
                (1, _) => self.step(step),
                _ => None,
            };
            let Some((key, value)) = here.step(step).or_else(beside).or_else(stray) else {
                // Its verb can differ from its kind, and a key can stand outside of its section.
                if depth == 2 && path.starts_with("faults[") || depth == 0 { continue } else { break }
            };
            outer = Some(here);
            (here, at) = (value, if of_key { key } else { &value.at });
        }
        at.clone()
    }

    /// Removes the faults at these places, which ascend.
    pub fn remove_faults(&mut self, places: &[usize]) {
        let Inside::Object(keys) = &mut self.inside else { return };
        let key = if keys.contains_key("faults") { "faults" } else { "events" };
        if let Some((_, Tree { inside: Inside::List(faults), .. })) = keys.get_mut(key) {
            places.iter().rev().for_each(|place| _ = faults.remove(*place));
        }
    }

    /// Returns whether a path exists.
    pub fn has(&self, path: &str) -> bool {
        self.get(path).is_some()
    }

    /// Returns the paths of lists where only an object is allowed. serde would assign the items of such a list to the
    /// keys of the object in order.
    pub fn lists_for_objects(&self) -> Vec<String> {
        let list = |path: &str| matches!(self.get(path).map(|tree| &tree.inside), Some(Inside::List(_)));
        let faults = match self.get("faults").map(|tree| &tree.inside) {
            Some(Inside::List(faults)) => faults.len(),
            Some(_) | None => 0,
        };
        // Next to other keys, a list is the subject of a flat fault.
        let is_alone = |place: &usize| {
            let fault = self.get(&format!("faults[{place}]")).map(|tree| &tree.inside);
            matches!(fault, Some(Inside::Object(keys)) if keys.len() == 1)
        };
        let kinds = |place| KINDS.iter().map(move |kind| format!("faults[{place}].{}", kind.word));
        let plain = ["", "network", "disk", "workload", "workload.mix", "run", "expect"].map(str::to_owned);
        plain.into_iter().chain((0..faults).filter(is_alone).flat_map(kinds)).filter(|path| list(path)).collect()
    }

    fn get(&self, path: &str) -> Option<&Tree> {
        steps(path).try_fold(self, |here, step| here.step(step).map(|(_, value)| value))
    }

    /// Follows one step of a path. Returns the position of the key and the value. An item of a list has no key, so its
    /// own position is returned.
    fn step(&self, step: &str) -> Option<(&Range<usize>, &Tree)> {
        match &self.inside {
            Inside::Object(keys) => {
                // A path has the usual spelling of a name such as `crash`.
                let alike = || keys.iter().find(|(key, _)| key.eq_ignore_ascii_case(step)).map(|(_, found)| found);
                keys.get(step).or_else(alike).map(|(key, value)| (key, value))
            }
            Inside::List(items) => step.parse::<usize>().ok().and_then(|place| items.get(place)).map(|i| (&i.at, i)),
            Inside::Plain => None,
        }
    }
}

/// Splits a path into steps: `faults[0].crash` becomes `faults`, `0` and `crash`.
fn steps(path: &str) -> impl Iterator<Item = &str> {
    path.split(['.', '[', ']']).filter(|step| !step.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::error::line_and_column;

    #[test]
    fn a_path_is_found_in_its_text() {
        let text = "{\n \"a\": { \"b\\\"\": [10, { \"c\": \"x]\" }],\n  \"dé\": true }, \"e\": 1.5e3 }\n";
        let (tree, twice) = Tree::of(text).unwrap();
        assert!(twice.is_empty());
        let at = |path: &str, of_key| line_and_column(text, tree.find(path, of_key).start);
        assert_eq!([at("", false), at("a", true), at("a", false)], [(1, 1), (2, 2), (2, 7)]);
        assert_eq!(
            [at("a.b\"[0]", false), at("a.b\"[1].c", false), at("a.b\"[1].c", true)],
            [(2, 17), (2, 28), (2, 23)]
        );
        assert_eq!([at("a.dé", false), at("e", false), at("a.dé", true)], [(3, 9), (3, 22), (3, 3)]);
        // For a missing key, the result is the position of the longest existing part of its path.
        assert_eq!([at("a.nothing.at.all", false), at("a.b\"[7]", false)], [(2, 7), (2, 16)]);
    }

    #[test]
    fn keys_that_stand_twice_are_seen_at_any_depth() {
        let (_, twice) = Tree::of(r#"{"a": [1, {"b": 1, "c": 2, "b": 3}], "a": 1}"#).unwrap();
        let found: Vec<_> = twice.iter().map(|t| (t.key.as_str(), t.first, t.second.start)).collect();
        assert_eq!(found, [("a[1].b", 11, 27), ("a", 1, 37)]);
    }

    #[test]
    fn what_is_no_json_is_given_up() {
        for text in ["", " ", "{", "[1", "\"x", r#"{"a"}"#, r#"{"a":"#, r#"{"a":1"#, &"[".repeat(100_000)] {
            assert!(Tree::of(text).is_none(), "{}", &text[..text.len().min(20)]);
        }
    }
}
