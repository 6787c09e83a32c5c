//! Reads the plain events that make up nearly all of a long history, without building a tree of each.
//!
//! It knows one map with integers, keywords, strings without escapes, and vectors of these. It reports no errors: the
//! general reader of the format gets everything else.

use crate::format::fields::{Fields, Notes};
use crate::history::Value;

/// Deeper values go to the general reader, which has the real limit.
const DEPTH_MAX: usize = 8;
/// Every integer with this many digits fits into 64 bits.
const DIGITS_MAX: usize = 18;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Syntax {
    Edn,
    Json,
}

/// A reader of plain events.
pub(super) struct Plain<'t> {
    syntax: Syntax,
    text: &'t str,
    at: usize,
    /// The elements of the open vectors. A vector gets its own memory only when its length is known.
    elements: Vec<Value>,
    /// The fields of the event that no checker needs.
    unneeded: Vec<&'t str>,
}

impl<'t> Plain<'t> {
    pub fn new(syntax: Syntax) -> Self {
        Plain { syntax, text: "", at: 0, elements: Vec::new(), unneeded: Vec::new() }
    }

    /// Reads the event at the start of a text, if it is plain and on one line. Returns the text after it.
    pub fn event(&mut self, text: &'t str, fields: &mut Fields, notes: &mut Notes) -> Option<&'t str> {
        const TAG: &str = "#jepsen.history.Op";
        let is_tagged = self.syntax == Syntax::Edn && text.starts_with(TAG);
        (self.text, self.at) = (text, if is_tagged { TAG.len() } else { 0 });
        self.elements.clear();
        self.unneeded.clear();

        self.expect(b'{')?;
        let mut is_first = true;
        while self.has_more(b'}', &mut is_first)? {
            let name = self.name()?;
            let value = self.value(0)?;

            // A repeated name is an error, or needs a rule about which one counts.
            match fields.named(name, notes) {
                Some(field @ None) => *field = Some(value),
                None if !self.unneeded.contains(&name) => self.unneeded.push(name),
                Some(Some(_)) | None => return None,
            }
        }
        text.get(self.at..)
    }

    /// Reads a text that is exactly one plain value.
    pub fn whole(mut self, text: &'t str) -> Option<Value> {
        self.text = text;
        self.value(0).filter(|_| self.at == text.len())
    }

    #[inline(always)]
    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    #[inline(always)]
    fn skip_while(&mut self, skips: impl Fn(u8) -> bool) {
        let (bytes, mut at) = (self.text.as_bytes(), self.at);
        while at < bytes.len() && skips(bytes[at]) {
            at += 1;
        }
        self.at = at;
    }

    #[inline(always)]
    fn expect(&mut self, wanted: u8) -> Option<()> {
        self.skip_while(|byte| byte == b' ');
        (self.peek()? == wanted).then(|| self.at += 1)
    }

    /// Goes to the next element and returns `true`, or passes the closing bracket.
    #[inline(always)]
    fn has_more(&mut self, closing: u8, is_first: &mut bool) -> Option<bool> {
        let skips_commas = self.syntax == Syntax::Edn;
        self.skip_while(|byte| byte == b' ' || byte == b',' && skips_commas);
        if self.peek()? == closing {
            self.at += 1;
            return Some(false);
        }

        if !std::mem::take(is_first) && self.syntax == Syntax::Json {
            self.expect(b',')?;
            self.skip_while(|byte| byte == b' ');
        }
        Some(true)
    }

    /// Reads the name of a field, and goes to its value.
    #[inline(always)]
    fn name(&mut self) -> Option<&'t str> {
        let name = match self.syntax {
            Syntax::Edn => self.keyword()?,
            Syntax::Json => {
                // Events with `op` have a reader of their own.
                let name = self.string().filter(|name| *name != "op")?;
                self.expect(b':')?;
                name
            }
        };
        self.skip_while(|byte| byte == b' ');
        Some(name)
    }

    #[inline(always)]
    fn value(&mut self, depth: usize) -> Option<Value> {
        Some(match self.peek()? {
            b'0'..=b'9' | b'-' => Value::Int(self.integer()?),
            b':' if self.syntax == Syntax::Edn => Value::Word(self.keyword()?.to_owned()),
            b'"' => Value::Text(self.string()?.to_owned()),
            b'[' if depth < DEPTH_MAX => Value::List(self.vector(depth + 1)?),
            _ => match (self.word()?, self.syntax) {
                ("nil", Syntax::Edn) | ("null", Syntax::Json) => Value::Nil,
                ("true", _) => Value::Bool(true),
                ("false", _) => Value::Bool(false),
                _ => return None,
            },
        })
    }

    fn vector(&mut self, depth: usize) -> Option<Vec<Value>> {
        self.at += 1;
        let (first, mut is_first) = (self.elements.len(), true);
        while self.has_more(b']', &mut is_first)? {
            let element = self.value(depth)?;
            self.elements.push(element);
        }
        Some(self.elements.drain(first..).collect())
    }

    /// Returns whether a word or a number certainly ends here.
    #[inline(always)]
    fn is_at_end(&self) -> bool {
        matches!(self.peek(), None | Some(b' ' | b',' | b']' | b'}'))
    }

    #[inline(always)]
    fn integer(&mut self) -> Option<i64> {
        let is_negative = self.peek()? == b'-';
        let (bytes, first) = (self.text.as_bytes(), self.at + usize::from(is_negative));
        let (mut at, mut number) = (first, 0_i64);
        while let Some(digit @ b'0'..=b'9') = bytes.get(at) {
            number = number.wrapping_mul(10).wrapping_add(i64::from(digit - b'0'));
            at += 1;
        }
        self.at = at;

        // A leading zero means another base in EDN, and `-0` is a fraction in JSON.
        let digits = at - first;
        let is_plain = (1..=DIGITS_MAX).contains(&digits) && (bytes[first] != b'0' || digits == 1 && !is_negative);
        (is_plain && self.is_at_end()).then(|| if is_negative { -number } else { number })
    }

    #[inline(always)]
    fn keyword(&mut self) -> Option<&'t str> {
        self.expect(b':')?;
        self.word()
    }

    #[inline(always)]
    fn word(&mut self) -> Option<&'t str> {
        let first = self.at;
        self.peek().filter(u8::is_ascii_alphabetic)?;
        self.skip_while(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'?'));
        self.text.get(first..self.at).filter(|_| self.is_at_end())
    }

    fn string(&mut self) -> Option<&'t str> {
        self.expect(b'"')?;
        let first = self.at;
        self.skip_while(|byte| byte >= b' ' && byte != b'"' && byte != b'\\');
        let string = self.text.get(first..self.at)?;
        self.expect(b'"').map(|()| string)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::Format;

    const VALUES: &[&str] = &[
        "0",
        "-7",
        "-0",
        "007",
        "010",
        "0x1F",
        "1.0",
        "1e3",
        "1/2",
        "5N",
        "-",
        "+3",
        "999999999999999999",
        "9223372036854775808",
        "-9223372036854775809",
        "nil",
        "null",
        "nilly",
        "true",
        "false",
        "truest",
        ":a",
        ":a-b?",
        ":a/b",
        "::a",
        ":1",
        ":",
        "\"\"",
        "\"é ]\"",
        "\"a\\\"b\"",
        "\"a\\nb\"",
        "\"a\tb\"",
        "\"open",
        "[]",
        "[1 2]",
        "[1,2]",
        "[1, 2,]",
        "[,1]",
        "[1,,2]",
        "[[1],[2]]",
        "[[1][2]]",
        "[\"a\"\"b\"]",
        "[1",
        "[1}",
        "{}",
        "(1)",
        "1 2",
        "[[[[[[[[[[1]]]]]]]]]]",
        "",
        "1, :value 2",
        "1,\"value\":2",
        "1, :x 1, :x 2",
        "1,\"op\":2",
        "1;\n",
    ];

    /// An event over two lines is never plain.
    #[test]
    fn the_general_readers_agree_with_it() {
        let edn = |value, gap| format!("{{:type :invoke, :f :write, :value {value},{gap}:process 1}}");
        let json = |value, gap| format!(r#"{{"type":"invoke","f":"write","value":{value},{gap}"process":1}}"#);
        let mut plain = 0;
        for value in VALUES {
            for (format, syntax, [one, two]) in [
                (Format::Edn, Syntax::Edn, [" ", "\n"].map(|gap| edn(value, gap))),
                (Format::Json, Syntax::Json, [" ", "\n"].map(|gap| json(value, gap))),
            ] {
                let is_plain =
                    |text| Plain::new(syntax).event(text, &mut Fields::default(), &mut Notes::default()).is_some();
                assert!(!is_plain(&two));
                plain += u32::from(is_plain(&one));
                assert_eq!(format.events(&one).ok(), format.events(&two).ok(), "{one}");
            }
        }
        assert!(plain > 25, "only {plain} events were plain");
    }
}
