//! What a script compares. The interpreter tells nobody of `===`, so only the words can show a mistake in it.

use super::Source;

/// The methods that look for the very object that they get.
const SEARCHES: [&str; 4] = ["includes", "indexOf", "has", "delete"];
/// The functions of the language whose result is never a number.
const COLLECTORS: [&str; 11] =
    ["Set", "Map", "filter", "map", "flatMap", "concat", "slice", "toSorted", "keys", "values", "entries"];

impl Source {
    /// Returns whether a line has a string next to `+`.
    pub fn joins_text(&self, line: usize) -> bool {
        (0..self.tokens.len()).any(|index| self.tokens[index].place.line == line && self.is_join(index))
    }

    /// Returns whether a token is a `+` next to a string.
    pub(super) fn is_join(&self, index: usize) -> bool {
        self.sign(index) == "+" && (self.is_text(index.wrapping_sub(1)) || self.is_text(index + 1))
    }

    /// Returns each path such as `ROLES.leader` whose value is compared by its identity.
    pub fn compared_paths(&self) -> Vec<Vec<&str>> {
        let path_at = |first: usize| {
            let dots = (first + 1..).step_by(2).take_while(|index| self.sign(*index) == ".").count();
            let (before, after) = (first.wrapping_sub(1), first + 2 * dots + 1);
            let is_sought = self.sign(before) == "(" && SEARCHES.contains(&self.name_at(first.wrapping_sub(2)));
            let is_compared = self.is_equality(first.wrapping_sub(2)) || self.name_at(before) == "case";
            let is_whole = !["(", "["].contains(&self.sign(after));
            let path = (first..after).step_by(2).map(|index| self.name_at(index));
            ((is_sought || is_compared) && is_whole || self.is_equality(after)).then(|| path.collect())
        };
        let firsts = (0..self.tokens.len()).filter(|index| !self.name_at(*index).is_empty());
        firsts.filter(|first| !self.follows_dot(*first)).filter_map(path_at).collect()
    }

    /// Returns the name and the line of each collection or object that `===` or `!==` compares with a number.
    pub fn objects_as_numbers(&self) -> Vec<(&str, usize)> {
        let object_at = |index: usize| {
            let (left, right) = (index.checked_sub(1)?, self.end_of_operand(index + 3)?);
            let sides = [(left, right), (right, left)];
            let (object, _) = sides.into_iter().find(|(_, other)| self.is_number(*other))?;
            let name = self.collector(object).or_else(|| self.name_of_object(object))?;
            Some((name, self.tokens[index].place.line))
        };
        let is_strict = |index: &usize| self.is_equality(*index) && self.sign(index + 2) == "=";
        (0..self.tokens.len()).filter(is_strict).filter_map(object_at).collect()
    }

    /// Returns whether `==` or `!=` begins at a token.
    pub(super) fn is_equality(&self, first: usize) -> bool {
        matches!([self.sign(first), self.sign(first.wrapping_add(1))], ["=" | "!", "="])
    }

    /// Returns whether the operand that ends at a token is a number or a count.
    fn is_number(&self, last: usize) -> bool {
        let name = self.name_at(last);
        name.starts_with(char::is_numeric) || self.follows_dot(last) && ["length", "size"].contains(&name)
    }

    /// Returns the last token of the value that begins at a token, with all its fields and calls.
    fn end_of_operand(&self, first: usize) -> Option<usize> {
        let mut last = self.end_of_brackets(first + usize::from(self.name_at(first) == "new"))?;
        loop {
            last = match [self.sign(last + 1), self.sign(last + 2)] {
                [".", _] => last + 2,
                ["?", "."] => last + 1,
                ["(" | "[", _] => self.end_of_brackets(last + 1)?,
                _ => return Some(last),
            };
        }
    }

    /// Returns the function whose call ends at a token, if that makes a collection.
    fn collector(&self, last: usize) -> Option<&str> {
        if self.sign(last) != ")" {
            return None;
        }
        let callee = self.start_of_brackets(last)?.checked_sub(1)?;
        let name = self.name_at(callee);
        let is_built_in = |index| self.follows_dot(index) || self.name_at(index.wrapping_sub(1)) == "new";
        // The script may have a function of the same name.
        let mut calls = self.occurrences(name).filter(|index| self.sign(index + 1) == "(");
        (COLLECTORS.contains(&name) && calls.all(is_built_in)).then_some(name)
    }

    /// Returns the name at a token, if each variable and each field of that name gets nothing but objects.
    fn name_of_object(&self, index: usize) -> Option<&str> {
        let is_object = |first: usize| {
            let Some(last) = self.end_of_operand(first) else { return false };
            let is_literal = ["[", "{"].contains(&self.sign(first)) && self.end_of_brackets(first) == Some(last);
            (is_literal || self.collector(last).is_some()) && [",", ";", "}"].contains(&self.sign(last + 1))
        };
        let gets_object = |at: &usize| (self.sign(at + 1) == ":" || self.is_assignment(at + 1)) && is_object(at + 2);
        // Anywhere else, the name may be a parameter.
        let is_read = |at: usize| self.is_plain_read(at) || self.sign(at + 1) == "." || self.is_equality(at + 1);

        let name = self.name_at(index);
        let (objects, others): (Vec<_>, Vec<_>) = self.occurrences(name).partition(gets_object);
        (!objects.is_empty() && others.into_iter().all(is_read) && !self.has_string(name)).then_some(name)
    }

    /// Returns the index of the bracket that this token closes.
    pub(super) fn start_of_brackets(&self, last: usize) -> Option<usize> {
        let mut depth = 0;
        (0..=last).rev().find(|index| {
            match self.sign(*index) {
                "}" | ")" | "]" => depth += 1,
                "{" | "(" | "[" => depth -= 1,
                _ => {}
            }
            depth <= 0
        })
    }
}
