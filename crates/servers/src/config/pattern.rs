//! A regular expression for the lines of a log.

use regex_lite::{Captures, Error, Regex};
use std::fmt;

#[derive(Clone, Debug)]
pub struct LinePattern {
    regex: Regex,
    /// The text with which each match begins. Few lines have it, and it is many times quicker to find.
    prefix: String,
}

impl LinePattern {
    pub fn new(text: &str) -> Result<LinePattern, Error> {
        let is_plain = |letter: &char| letter.is_alphanumeric() || " :=_-\"".contains(*letter);
        // Each alternative has its own beginning.
        let mut prefix = String::from_iter(text.chars().take_while(is_plain).filter(|_| !text.contains('|')));
        // A repetition can make the last letter optional.
        prefix.pop();
        Ok(LinePattern { regex: Regex::new(text)?, prefix })
    }

    pub fn has_group(&self) -> bool {
        self.regex.captures_len() > 1
    }

    pub fn captures<'l>(&self, line: &'l str) -> Option<Captures<'l>> {
        self.regex.captures_at(line, line.find(&self.prefix)?)
    }

    pub fn is_match(&self, line: &str) -> bool {
        self.captures(line).is_some()
    }
}

impl fmt::Display for LinePattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.regex.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_matches_what_its_expression_matches() {
        for text in ["", "leads", "leads?", "leads{0}", "leads|follows", r"leads (\d+)", "(?i)LEADS", "^leads", "élu*"]
        {
            let (pattern, regex) = (LinePattern::new(text).unwrap(), Regex::new(text).unwrap());
            for line in ["", "lead", "leads", "n1 leads x, leads 7", "n2 follows", "él"] {
                let found = pattern.captures(line).and_then(|all| all.get(0));
                assert_eq!(found, regex.find(line), "{text} in {line}");
            }
        }
    }
}
