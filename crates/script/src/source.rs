//! The words of a script. They say where a name stands, and show the few slips that leave no trace in a run.

mod comparisons;
mod fields;
mod functions;

pub(crate) use functions::Code;

use crate::mistake::Place;
use splitbrain_core::node::NodeId;
use splitbrain_core::text::names::slip_of;
use std::collections::BTreeMap;

/// After these words, a slash begins a pattern.
const BEFORE_PATTERNS: [&str; 9] = ["return", "typeof", "case", "in", "of", "void", "delete", "else", "throw"];

/// The interpreter can report a read so many lines too early.
const LINES_AHEAD: usize = 3;

/// The strings that a script gets from `typeof` and from requests.
const GIVEN: [&str; 9] =
    ["undefined", "object", "number", "string", "boolean", "function", "open", "replied", "refused"];
/// Shorter strings are often alike on purpose.
const MISSPELT_LENGTH_MIN: usize = 4;

/// The methods of arrays that do nothing but ask their callback.
const QUESTIONS: [&str; 7] = ["filter", "some", "every", "find", "findIndex", "findLast", "findLastIndex"];

/// The index of a name that the script has somewhere.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Word(pub u32);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Class {
    /// Also a number.
    Name,
    Text,
    Sign,
}

struct Token {
    class: Class,
    /// A string has no quotes here.
    text: String,
    place: Place,
    offset: usize,
}

pub(crate) struct Source {
    tokens: Vec<Token>,
    words: BTreeMap<String, Word>,
    /// Indexed by word.
    names: Vec<String>,
    /// Whether it may define a getter or a setter.
    pub has_accessors: bool,
}

/// A name that stands twice in the same braces.
pub(crate) struct Repetition<'s> {
    pub name: &'s str,
    pub first: Place,
    pub second: Place,
    /// The offsets of both, if they look like keys. Otherwise they name functions.
    pub keys: Option<[usize; 2]>,
}

impl Source {
    pub fn of(code: &str) -> Self {
        let tokens = Scanner::tokens(code);
        let is_key = |token: &Token| token.class != Class::Sign || token.text == "[";
        let has_accessors = tokens.windows(2).any(|two| ["get", "set"].contains(&&*two[0].text) && is_key(&two[1]));
        let mut source = Source { tokens, words: BTreeMap::new(), names: Vec::new(), has_accessors };
        let names = (0..source.tokens.len()).filter(|index| source.is_name(*index));
        let mut names = Vec::from_iter(names.map(|index| source.tokens[index].text.clone()));
        names.sort_unstable();
        names.dedup();
        source.words = names.iter().cloned().zip((0..).map(Word)).collect();
        Source { names, ..source }
    }

    pub fn word(&self, name: &str) -> Option<Word> {
        self.words.get(name).copied()
    }

    pub fn name(&self, word: Word) -> &str {
        &self.names[word.0 as usize]
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.names.iter().map(String::as_str)
    }

    pub fn has_string(&self, text: &str) -> bool {
        self.tokens.iter().any(|token| token.class == Class::Text && token.text == text)
    }

    /// Returns the line on which a read at about this `line` has its name. A computed key has none.
    pub fn line_of_read(&self, name: &str, line: usize) -> Option<usize> {
        // A node's name is a key of many tables, so only a dot shows that it is written out.
        let is_read = |index: &usize| name.parse::<NodeId>().is_err() || self.sign(index.wrapping_sub(1)) == ".";
        let mut lines = self.occurrences(name).filter(is_read).map(|index| self.tokens[index].place.line);
        lines.find(|found| (line..=line + LINES_AHEAD).contains(found))
    }

    /// Returns the first line from `first` on that has a name, and not after a dot unless that is all.
    pub fn line_of(&self, name: &str, first: usize) -> usize {
        let lines = || self.occurrences(name).map(|index| (index, self.tokens[index].place.line));
        let defined = lines().find(|(index, line)| *line >= first && !self.is_plain_read(*index));
        defined.or_else(|| lines().next()).map_or(first, |(_, line)| line)
    }

    /// Returns whether no object that the script makes can have a field with this name.
    pub fn never_defines(&self, name: &str) -> bool {
        let all = Vec::from_iter(self.occurrences(name));
        !self.has_string(name) && (all.len() == 1 || all.into_iter().all(|index| self.is_plain_read(index)))
    }

    /// Returns the names that stand twice where a key or a function may be defined.
    pub fn repetitions(&self) -> Vec<Repetition<'_>> {
        let (mut open, mut found) = (vec![BTreeMap::new()], Vec::new());
        for (index, token) in self.tokens.iter().enumerate() {
            match self.sign(index) {
                "{" | "(" | "[" => open.push(BTreeMap::new()),
                "}" | ")" | "]" if open.len() > 1 => _ = open.pop(),
                "" => {}
                _ => continue,
            }

            let is_key = token.class != Class::Sign
                && ["{", ","].contains(&self.sign(index.wrapping_sub(1)))
                && [":", "(", ",", "}"].contains(&self.sign(index + 1));
            let is_function = token.class == Class::Name
                && index.checked_sub(1).is_some_and(|before| self.tokens[before].text == "function")
                && (index == 1 || [";", "{", "}"].contains(&self.sign(index - 2)));
            let Some(names) = open.last_mut().filter(|_| is_key || is_function) else { continue };
            if let Some(first) = names.insert((is_key, &*token.text), token) {
                let keys = is_key.then_some([first.offset, token.offset]);
                found.push(Repetition { name: &token.text, first: first.place, second: token.place, keys });
            }
        }
        found
    }

    /// Returns each string that is only compared, with its line and a string of the script that differs by one letter.
    pub fn misspelt_strings(&self) -> Vec<(&str, usize, &str)> {
        let is_word = |text: &str| text.len() >= MISSPELT_LENGTH_MIN && !text.contains(char::is_numeric);
        let words = self.tokens.iter().enumerate().filter(|(_, token)| is_word(&token.text));
        let (compared, others): (Vec<_>, Vec<_>) = words.partition(|(index, _)| self.is_compared_string(*index));
        let strings = others.iter().filter(|(_, token)| token.class == Class::Text);
        let made = Vec::from_iter(strings.map(|(_, token)| token.text.as_str()).chain(GIVEN));

        // The name of a role or of a handler is a string too.
        let exists = |text: &str| GIVEN.contains(&text) || others.iter().any(|(_, token)| token.text == text);
        let unmade = compared.into_iter().filter(|(_, token)| !exists(&token.text));
        unmade.filter_map(|(_, it)| Some((it.text.as_str(), it.place.line, slip_of(&it.text, &made)?))).collect()
    }

    fn is_compared_string(&self, index: usize) -> bool {
        let follows_case = index.checked_sub(1).is_some_and(|before| self.tokens[before].text == "case");
        self.tokens[index].class == Class::Text
            && (follows_case || self.is_equality(index.wrapping_sub(2)) || self.is_equality(index + 1))
    }

    /// Returns each method like `filter` whose callback has a block without `return`, with its line.
    pub fn mute_callbacks(&self) -> Vec<(&str, usize)> {
        let is_call = |index: &usize| [self.sign(index.wrapping_sub(1)), self.sign(index + 1)] == [".", "("];
        let is_mute = |index: &usize| {
            let block = self.block_of_callback(index + 2);
            block.is_some_and(|block| block.iter().all(|token| !["return", "throw"].contains(&token.text.as_str())))
        };
        let calls = QUESTIONS.iter().flat_map(|name| self.occurrences(name)).filter(is_call).filter(is_mute);
        calls.map(|index| (self.tokens[index].text.as_str(), self.tokens[index].place.line)).collect()
    }

    /// Returns the block of the function that begins at a token, if it has one.
    fn block_of_callback(&self, first: usize) -> Option<&[Token]> {
        let is_arrow = self.tokens.get(first)?.text != "function";
        let parameters = if is_arrow { first } else { (first..first + 3).find(|index| self.sign(*index) == "(")? };
        let mut block = self.end_of_brackets(parameters)? + 1;
        if is_arrow {
            block = ([self.sign(block), self.sign(block + 1)] == ["=", ">"]).then_some(block + 2)?;
        }
        let end = self.end_of_brackets(block)?;
        (self.sign(block) == "{").then(|| &self.tokens[block..end])
    }

    /// Returns the index of the bracket that closes this token. A token that is no bracket is its own end.
    fn end_of_brackets(&self, first: usize) -> Option<usize> {
        let mut depth = 0;
        (first..self.tokens.len()).find(|index| {
            match self.sign(*index) {
                "{" | "(" | "[" => depth += 1,
                "}" | ")" | "]" => depth -= 1,
                _ => {}
            }
            depth <= 0
        })
    }

    fn occurrences(&self, name: &str) -> impl Iterator<Item = usize> {
        (0..self.tokens.len()).filter(move |index| self.tokens[*index].text == name && self.is_name(*index))
    }

    /// Returns whether a token can name a field: it is a word, or a string as in `node["role"]` or `"role" in node`.
    fn is_name(&self, index: usize) -> bool {
        let Token { class, text, .. } = &self.tokens[index];
        let before = index.checked_sub(2).map(|before| self.tokens[before].class);
        match class {
            // The interpreter itself asks iterators for `return`.
            Class::Name => !text.starts_with(|letter: char| letter.is_ascii_digit()) && text != "return",
            Class::Text if self.tokens.get(index + 1).is_some_and(|next| next.text == "in") => true,
            Class::Text => {
                let follows_value =
                    before == Some(Class::Name) || [".", "]", ")"].contains(&self.sign(index.wrapping_sub(2)));
                follows_value && (self.sign(index - 1), self.sign(index + 1)) == ("[", "]")
            }
            Class::Sign => false,
        }
    }

    /// Returns whether a token follows a dot, and gets no value there.
    fn is_plain_read(&self, index: usize) -> bool {
        let next = [1, 2, 3].map(|ahead| self.sign(index + ahead));
        let is_assigned =
            matches!(next, ["=", "" | "{" | "[" | "(" | "-" | "!" | "+", _] | ["?", "?", "="] | ["|", "|", "="]);
        self.follows_dot(index) && !is_assigned
    }

    /// Returns the text of a token if it is a name or a number, and otherwise nothing.
    fn name_at(&self, index: usize) -> &str {
        self.tokens.get(index).filter(|token| token.class == Class::Name).map_or("", |token| &token.text)
    }

    fn is_text(&self, index: usize) -> bool {
        self.tokens.get(index).is_some_and(|token| token.class == Class::Text)
    }

    /// Returns whether a token is the name of a field after a dot. Three dots spread a variable.
    fn follows_dot(&self, index: usize) -> bool {
        self.sign(index.wrapping_sub(1)) == "." && self.sign(index.wrapping_sub(2)) != "."
    }

    /// Returns whether a token is `=` alone, and no part of `==` or `=>`.
    fn is_assignment(&self, index: usize) -> bool {
        self.sign(index) == "=" && !["=", ">"].contains(&self.sign(index + 1))
    }

    /// Returns the text of a token if it is a sign, and otherwise nothing.
    fn sign(&self, index: usize) -> &str {
        self.tokens.get(index).filter(|token| token.class == Class::Sign).map_or("", |token| &token.text)
    }
}

/// Splits code into tokens, without its comments and patterns. The interpreter judges whether the code is valid.
struct Scanner<'c> {
    code: &'c str,
    offset: usize,
    place: Place,
    /// For each open brace, whether it belongs to a template.
    braces: Vec<bool>,
    tokens: Vec<Token>,
}

impl Scanner<'_> {
    fn tokens(code: &str) -> Vec<Token> {
        let place = Place { line: 1, column: 1 };
        let mut scanner = Scanner { code, offset: 0, place, braces: Vec::new(), tokens: Vec::new() };
        while let Some(letter) = code[scanner.offset..].chars().next() {
            scanner.scan(letter);
        }
        scanner.tokens
    }

    fn scan(&mut self, letter: char) {
        let rest = &self.code[self.offset..];
        let is_in_name = |letter: char| letter.is_alphanumeric() || "_$".contains(letter);
        match letter {
            _ if letter.is_whitespace() => self.skip(letter.len_utf8()),
            _ if rest.starts_with("//") || rest.starts_with("#!") => self.skip(rest.find('\n').unwrap_or(rest.len())),
            _ if rest.starts_with("/*") => self.skip(rest[2..].find("*/").map_or(rest.len(), |end| end + 4)),
            _ if is_in_name(letter) => {
                let length = rest.find(|letter| !is_in_name(letter)).unwrap_or(rest.len());
                self.add(Class::Name, &rest[..length], length);
            }
            '"' | '\'' => {
                let end = end_of(rest, |rest| rest.starts_with([letter, '\n']));
                self.add(Class::Text, &rest[1..end], rest.len().min(end + 1));
            }
            '}' if self.braces.pop() == Some(true) => self.template(),
            '`' => self.template(),
            '/' if let Some(length) = self.pattern() => self.add(Class::Text, "", length),
            _ => {
                self.braces.extend((letter == '{').then_some(false));
                self.add(Class::Sign, &rest[..letter.len_utf8()], letter.len_utf8());
            }
        }
    }

    /// Passes over a piece of a template, up to its end or its next expression.
    fn template(&mut self) {
        let rest = &self.code[self.offset..];
        let end = end_of(rest, |rest| rest.starts_with('`') || rest.starts_with("${"));
        if rest[end..].starts_with('$') {
            self.braces.push(true);
            self.add(Class::Sign, "$", end + 2);
        } else {
            self.add(Class::Text, &rest[1..end], rest.len().min(end + 1));
        }
    }

    /// Returns the length of the pattern that begins here, unless the slash divides.
    fn pattern(&self) -> Option<usize> {
        let may_begin = self.tokens.last().is_none_or(|Token { class, text, .. }| match class {
            Class::Name => BEFORE_PATTERNS.contains(&text.as_str()),
            Class::Text => false,
            Class::Sign => !")]}".contains(text.as_str()),
        });
        let (rest, mut is_in_class) = (&self.code[self.offset..], false);
        let end = end_of(rest, |rest| {
            is_in_class = rest.starts_with('[') || is_in_class && !rest.starts_with(']');
            rest.starts_with('\n') || rest.starts_with('/') && !is_in_class
        });
        (may_begin && rest[end..].starts_with('/')).then_some(end + 1)
    }

    fn add(&mut self, class: Class, text: &str, length: usize) {
        self.tokens.push(Token { class, text: text.to_owned(), place: self.place, offset: self.offset });
        self.skip(length);
    }

    fn skip(&mut self, length: usize) {
        let skipped = &self.code[self.offset..self.offset + length];
        self.place = match skipped.rsplit_once('\n') {
            Some((_, last)) => Place { line: self.place.line + skipped.matches('\n').count(), column: last.len() + 1 },
            None => Place { column: self.place.column + length, ..self.place },
        };
        self.offset += length;
    }
}

/// Returns the first offset after the opening sign at which a literal ends. A backslash hides the next letter.
fn end_of(literal: &str, mut ends: impl FnMut(&str) -> bool) -> usize {
    let mut letters = literal.char_indices().skip(1);
    while let Some((offset, letter)) = letters.next() {
        if letter == '\\' {
            letters.next();
        } else if ends(&literal[offset..]) {
            return offset;
        }
    }
    literal.len()
}
