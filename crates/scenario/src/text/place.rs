//! Finds the position of each key in a text, and duplicate keys. serde reports which key is wrong, but only the
//! position at which it stopped reading.

use crate::text::problem::{Problem, ProblemKind};
use splitbrain_core::node::SortedMap;
use std::ops::Range;

/// The most levels of lists and objects.
pub(crate) const DEPTH_MAX: usize = 127;

/// The positions of a JSON value and of everything in it.
#[derive(Clone)]
pub(crate) struct Tree {
    /// The position of the value, as a range of bytes.
    pub at: Range<usize>,
    /// The content of the value.
    pub inside: Inside,
}

#[derive(Clone)]
pub(crate) enum Inside {
    Plain,
    List(Vec<Tree>),
    Object(SortedMap<String, (Range<usize>, Tree)>),
}

/// The path of the value that a reader is in, and the duplicate keys so far.
pub(crate) struct Cursor<'t> {
    pub text: &'t str,
    pub path: String,
    pub duplicates: Vec<Problem>,
}

impl<'t> Cursor<'t> {
    /// Finding the line of each further one would take quadratic time.
    const DUPLICATES_MAX: usize = 1000;

    pub fn new(text: &'t str) -> Self {
        Cursor { text, path: String::new(), duplicates: Vec::new() }
    }

    /// Enters a key or, with brackets, an item. Returns the length to which the path must be cut afterwards.
    pub fn enter(&mut self, step: &str, is_key: bool) -> usize {
        let length = self.path.len();
        self.path.extend((is_key && length > 0).then_some('.'));
        self.path += step;
        length
    }

    /// Notes that the key at the path occurs twice.
    pub fn duplicate(&mut self, first: usize, second: Range<usize>) {
        if self.duplicates.len() < Self::DUPLICATES_MAX {
            let (line, _) = crate::text::problem::line_and_column(self.text, first);
            let message = format!("duplicate key; the first one is in line {line}");
            self.duplicates.push(Problem { at: Some(second), ..Problem::at(&self.path, message) });
        }
    }
}

impl Tree {
    /// Returns the position of a path such as `faults[0].crash.at`: the key if `of_key` is set, otherwise the value. If
    /// the path does not exist, returns the position of its longest existing part.
    pub fn find(&self, path: &str, of_key: bool) -> Range<usize> {
        let (mut here, mut at, mut outer) = (self, &self.at, None::<&Tree>);
        for (depth, step) in steps(path).enumerate() {
            // The keys of a flat fault are next to its kind, and not inside it.
            let beside = || outer.filter(|_| depth == 3 && path.starts_with("faults["))?.step(step);
            let stray = || self.step(step).filter(|_| depth == 1);
            let Some((key, value)) = here.step(step).or_else(beside).or_else(stray) else {
                // Its verb can differ from its kind, and a key can stand outside of its section.
                if depth == 2 && path.starts_with("faults[") || depth == 0 { continue } else { break }
            };
            outer = Some(here);
            (here, at) = (value, if of_key { key } else { &value.at });
        }
        at.clone()
    }

    /// Adds the position of each problem: the key if the key itself is wrong, otherwise the value.
    pub fn place(&self, problems: &mut [Problem]) {
        for Problem { kind, at, key, .. } in problems.iter_mut().filter(|problem| problem.at.is_none()) {
            // The unknown name can be the key itself or a key below it.
            *at = Some(match kind {
                ProblemKind::UnknownName(name) if self.has(&format!("{key}.{name}")) => {
                    self.find(&format!("{key}.{name}"), true)
                }
                ProblemKind::UnknownKey(name) | ProblemKind::UnknownName(name) => {
                    self.find(key, key.rsplit('.').next() == Some(name))
                }
                _ => self.find(key, false),
            });
        }
    }

    /// Lets the path `to` lead to the position of `from`.
    pub(crate) fn relocate(&mut self, from: &str, to: &str) {
        let (section, key) = from.rsplit_once('.').unwrap_or(("", from));
        let Some((at, tree)) = self.get(section).and_then(|section| section.step(key)) else { return };
        let (at, tree) = (at.clone(), tree.clone());

        let (mut here, mut rest) = (self, steps(to).peekable());
        while let Some(step) = rest.next() {
            if !matches!(here.inside, Inside::Object(_)) {
                here.inside = Inside::Object(SortedMap::new());
            }
            let Inside::Object(keys) = &mut here.inside else { return };
            let inside = if rest.peek().is_some() { Inside::Plain } else { tree.inside.clone() };
            here = &mut keys.entry(step.to_owned()).or_insert((at.clone(), Tree { at: tree.at.clone(), inside })).1;
        }
    }

    /// Returns whether a path exists.
    pub fn has(&self, path: &str) -> bool {
        self.get(path).is_some()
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
pub(crate) fn steps(path: &str) -> impl Iterator<Item = &str> {
    path.split(['.', '[', ']']).filter(|step| !step.is_empty())
}

#[cfg(test)]
mod tests {
    use crate::text::problem::line_and_column;
    use crate::text::{document::Document, json};

    #[test]
    fn a_path_is_found_in_its_text() {
        let text = "{\n \"a\": { \"b\\\"\": [10, { \"c\": \"x]\" }],\n  \"dé\": true }, \"e\": 1.5e3 }\n";
        let Document { tree, duplicates: twice, .. } = json::read(text, false).unwrap();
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
        let twice = json::read(r#"{"a": [1, {"b": 1, "c": 2, "b": 3}], "a": 1}"#, false).unwrap().duplicates;
        let found: Vec<_> = twice.iter().map(|t| (t.key.as_str(), t.at.clone().unwrap().start)).collect();
        assert_eq!(found, [("a[1].b", 27), ("a", 37)]);
    }

    #[test]
    fn what_is_no_json_is_given_up() {
        for text in ["", " ", "{", "[1", "\"x", r#"{"a"}"#, r#"{"a":"#, r#"{"a":1"#, &"[".repeat(100_000)] {
            assert!(json::read(text, false).is_err(), "{}", &text[..text.len().min(20)]);
        }
    }
}
