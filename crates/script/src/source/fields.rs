//! What the words of a script prove about a field in all its runs. In doubt, they prove nothing.

use super::Source;

impl Source {
    /// Returns whether the script does nothing with a field but read it, and has no strings to make its name from.
    pub fn only_reads(&self, name: &str) -> bool {
        let is_material = |index: usize| {
            let text = &*self.tokens[index].text;
            // A key can be joined from two strings, or be cut from a longer one.
            let is_end = text.len() > 1 && text != name && (name.starts_with(text) || name.ends_with(text));
            let is_cut = self.sign(index + 1) == "." || self.name_at(index.wrapping_sub(2)) == "parse";
            is_end && self.computes_keys() || is_cut && text.contains(name) || text == name && !self.is_name(index)
        };
        let is_made = |index: usize| self.is_text(index) && is_material(index);
        !self.occurrences(name).any(|index| self.may_define(index)) && !(0..self.tokens.len()).any(is_made)
    }

    /// Returns whether a name may give an object a field here, in an assignment or as a key.
    fn may_define(&self, index: usize) -> bool {
        if self.follows_dot(index) {
            return !self.is_plain_read(index);
        }
        if self.is_text(index) {
            return self.is_assignment(index + 2) || ["?", "|", ":"].contains(&self.sign(index + 2));
        }

        let Some((_, close)) = self.brackets_around(index).filter(|(open, _)| self.sign(*open) == "{") else {
            return false;
        };
        let is_head = |(open, close): (usize, usize)| {
            self.sign(open) == "(" && matches!([self.sign(close + 1), self.sign(close + 2)], ["{", _] | ["=", ">"])
        };
        let is_parameter = self.brackets_around(close + 1).is_some_and(is_head);
        let is_pattern = is_parameter || self.is_assignment(close + 1) || self.name_at(close + 1) == "of";
        ["{", ","].contains(&self.sign(index - 1)) && !is_pattern
    }

    /// Returns the innermost brackets that are open before a token.
    fn brackets_around(&self, index: usize) -> Option<(usize, usize)> {
        let mut open = index.checked_sub(1)?;
        while !["{", "(", "["].contains(&self.sign(open)) {
            open = self.start_of_brackets(open)?.checked_sub(1)?;
        }
        Some((open, self.end_of_brackets(open)?))
    }

    /// Returns whether the script joins strings, which may then be keys.
    fn computes_keys(&self) -> bool {
        (0..self.tokens.len()).any(|index| self.sign(index) == "$" || self.is_join(index))
    }

    /// Returns whether the script does nothing with a field but assign to it.
    pub fn only_writes(&self, name: &str) -> bool {
        let all = Vec::from_iter(self.occurrences(name));
        all.len() == 1 || all.into_iter().all(|index| self.follows_dot(index) && self.is_assignment(index + 1))
    }
}
