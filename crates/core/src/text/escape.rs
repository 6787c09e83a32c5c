//! Escapes dangerous characters in text. A name or description from a file must not move the cursor, change colours,
//! reorder text or start a new line.
//!
//! Every text passes through this module immediately before it is printed, drawn or written. The module escapes control
//! characters (C0, DEL, C1), line and paragraph separators, format characters (bidirectional, zero-width, tags) and the
//! two characters that XML forbids. It does not escape backslashes, because people read the result and no program
//! parses it. For formats that programs parse, use [`data`].

use std::borrow::Cow;
use std::fmt::Write;
use unicode_general_category::{GeneralCategory, get_general_category};

/// Returns whether a character must be escaped.
fn is_unsafe(c: char) -> bool {
    use GeneralCategory::{Control, Format, LineSeparator, ParagraphSeparator};

    let is_forbidden_in_xml = matches!(c, '\u{fffe}' | '\u{ffff}');
    is_forbidden_in_xml || matches!(get_general_category(c), Control | Format | LineSeparator | ParagraphSeparator)
}

/// Escapes text that belongs on a single line, such as a name or a message. Line feeds and tabs are escaped too, for
/// example as `\n`, `\t` and `\u{1b}`.
pub fn line(text: &str) -> Cow<'_, str> {
    escaped(text, &[], |c, out| out.extend(c.escape_default()))
}

/// Escapes text with several lines. Line feeds and tabs remain.
pub fn lines(text: &str) -> Cow<'_, str> {
    escaped(text, &['\n', '\t'], |c, out| out.extend(c.escape_default()))
}

/// Escapes text in JSON or EDN with sequences such as `\u001b`. The meaning stays the same, because such characters
/// occur only inside strings.
pub fn data(text: &str) -> Cow<'_, str> {
    escaped(text, &['\n', '\t'], |c, out| {
        for unit in c.encode_utf16(&mut [0; 2]) {
            // Writing to a string cannot fail.
            let _ = write!(out, "\\u{unit:04x}");
        }
    })
}

/// Begins a quoted line within a sentence, such as one of a server's log. Nothing else in a report starts like this.
pub const QUOTE: &str = "\n             | ";

/// Escapes a sentence like [`line()`], but leaves each [`QUOTE`] on a line of its own.
fn quoting(text: &str) -> String {
    text.split(QUOTE).map(line).collect::<Vec<_>>().join(QUOTE)
}

/// Joins the lines of a report. Each line is escaped separately, so none can pretend to be several lines.
pub fn joined<T: AsRef<str>>(all: impl IntoIterator<Item = T>) -> String {
    let mut text = String::new();
    for one in all {
        text.push_str(&quoting(one.as_ref()));
        text.push('\n');
    }
    text
}

fn escaped<'t>(text: &'t str, kept: &[char], escape: impl Fn(char, &mut String)) -> Cow<'t, str> {
    let is_bad = |c: char| is_unsafe(c) && !kept.contains(&c);
    let Some(first) = text.find(is_bad) else { return Cow::Borrowed(text) };
    let mut out = text[..first].to_owned();
    for c in text[first..].chars() {
        if is_bad(c) { escape(c, &mut out) } else { out.push(c) }
    }
    Cow::Owned(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_terminal_would_act_upon_is_shown() {
        let text = "a\u{1b}[31m\u{202e}b\rc\u{9b}1m\u{7f}\u{0}\u{200b}\u{2028}\u{e0041}\u{ffff}";
        let shown = "a\\u{1b}[31m\\u{202e}b\\rc\\u{9b}1m\\u{7f}\\u{0}\\u{200b}\\u{2028}\\u{e0041}\\u{ffff}";
        assert_eq!(line(text), shown);
        assert_eq!(lines(text), shown);
        assert_eq!((line("a\nb\tc"), lines("a\nb\tc")), ("a\\nb\\tc".into(), "a\nb\tc".into()));
        let plain = "⌊(n−1)/2⌋ · √2, ü, 漢, עברית, 👍";
        assert!(matches!(line(plain), Cow::Borrowed(same) if same == plain));
    }

    #[test]
    fn data_means_the_same_as_before() {
        let text = "\u{1b}\u{9b}\u{202e}\u{e0041}\u{7f}é";
        let json = serde_json::to_string(text).unwrap();
        let safe = data(&json);
        assert!(safe.chars().all(|c| !is_unsafe(c)), "{safe}");
        assert_eq!(serde_json::from_str::<String>(&safe).unwrap(), text);
    }

    #[test]
    fn a_line_of_a_report_stays_one() {
        assert_eq!(joined(["a\nverdict    pass", "b"]), "a\\nverdict    pass\nb\n");
    }
}
