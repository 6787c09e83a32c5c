//! Checks the brackets of an EDN text before it is parsed.
//!
//! Parsing, printing and dropping a form recurse as deep as the form is nested, so a limit on the depth prevents a
//! stack overflow. If a file was cut off, the error names the bracket or string that is still open, not the end of the
//! file.

/// The maximum depth of nested brackets. It leaves room for values inside an event inside a vector.
pub const DEPTH_MAX: usize = 64;
/// The maximum number of tags before one form.
const TAGS_MAX: usize = 16;

/// An error in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wrong {
    /// The offset in bytes.
    pub at: usize,
    /// A description of what was found and what is allowed.
    pub message: String,
}

/// Checks all brackets, strings and tags of a text.
///
/// # Errors
/// Returns the first bracket that has no partner or the wrong one, is nested too deeply, or is never closed. Also
/// returns a string that is never closed, and too many tags in a row.
pub fn look(text: &str) -> Result<(), Wrong> {
    let mut open: Vec<(usize, char)> = Vec::new();
    let (mut at, mut tags) = (0, 0);
    while let Some(c) = text[at..].chars().next() {
        let (here, next) = (at, at + c.len_utf8());
        at = match c {
            ';' => text[next..].find('\n').map_or(text.len(), |end| next + end),
            // `#{` starts a set, which closes like a map. `#_` discards the next form, whose brackets are checked all
            // the same.
            '#' if text[next..].starts_with('{') => next,
            '#' if text[next..].starts_with('_') => next + 1,
            '#' => word_end(text, next),
            '"' => string_end(text, next).ok_or_else(|| wrong(here, "this string is never closed: expected `\"`"))?,
            // The character after a backslash is literal, even if it is a bracket.
            '\\' => word_end(text, text[next..].chars().next().map_or(next, |escaped| next + escaped.len_utf8())),
            _ if separates(c) || "[]{}()".contains(c) => next,
            _ => word_end(text, next),
        };
        match c {
            '[' | '(' | '{' => open.push((here, c)),
            ']' | ')' | '}' => closes(c, open.pop()).map_err(|message| wrong(here, message))?,
            _ => {}
        }
        if open.len() > DEPTH_MAX {
            return Err(wrong(here, format!("brackets are nested more than {DEPTH_MAX} deep")));
        }
        if c == '#' {
            tags += 1;
        } else if !separates(c) && c != ';' {
            tags = 0;
        }
        if tags > TAGS_MAX {
            return Err(wrong(here, format!("more than {TAGS_MAX} tags stand before one form")));
        }
    }
    // If a vector around all events is open as well, the bracket inside it shows which event was cut off.
    match open.get(1).filter(|_| open[0].1 != '{').or(open.first()) {
        Some((at, bracket)) => {
            Err(wrong(*at, format!("this `{bracket}` is never closed: expected `{}`", pair(*bracket))))
        }
        None => Ok(()),
    }
}

fn wrong(at: usize, message: impl Into<String>) -> Wrong {
    Wrong { at, message: message.into() }
}

fn pair(bracket: char) -> char {
    match bracket {
        '[' => ']',
        '(' => ')',
        _ => '}',
    }
}

fn closes(bracket: char, opened: Option<(usize, char)>) -> Result<(), String> {
    match opened.map(|(_, opened)| opened) {
        None => Err(format!("this `{bracket}` closes nothing")),
        Some(opened) if pair(opened) == bracket => Ok(()),
        Some(opened) => Err(format!("this `{bracket}` cannot close a `{opened}`: expected `{}`", pair(opened))),
    }
}

#[inline(always)]
fn separates(c: char) -> bool {
    c.is_whitespace() || c == ','
}

/// Returns the offset at which a word ends that continues at `from`.
fn word_end(text: &str, from: usize) -> usize {
    let ends = |c: char| separates(c) || "[]{}();\"".contains(c);
    text[from..].find(ends).map_or(text.len(), |end| from + end)
}

/// Returns the offset after the closing quote of a string that continues at `from`; `None` if it is never closed.
fn string_end(text: &str, from: usize) -> Option<usize> {
    let mut escaped = false;
    let end = text[from..].bytes().position(|byte| {
        let closes = byte == b'"' && !escaped;
        escaped = byte == b'\\' && !escaped;
        closes
    });
    end.map(|end| from + end + 1)
}
