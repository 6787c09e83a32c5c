//! Reads JSON with comments and trailing commas.

use super::Document;
use super::place::Tree;
use crate::{Problem, ProblemKind};
use jsonc_parser::tokens::Token;
use jsonc_parser::{Scanner, ScannerOptions};
use serde::Deserialize;
use serde_json::Value;
use std::borrow::Cow;
use std::ops::Range;

/// Replaces comments, trailing commas and unusual spaces by plain spaces. All other bytes keep their positions, and all
/// mistakes stay for the parser.
pub(crate) fn plain_json(text: &str) -> Cow<'_, str> {
    // A caller may have read the file itself, with its byte order mark.
    let start = text.len() - text.trim_start_matches('\u{feff}').len();
    let mut scanner = Scanner::new(&text[start..], &ScannerOptions::default());
    let mut blanks: Vec<Range<usize>> = Vec::new();
    let (mut end, mut comma, mut follows_value) = (0, None, false);
    while let Ok(token) = scanner.scan() {
        let at = start + scanner.token_start()..start + scanner.token_end();
        // Web pages indent with no-break spaces.
        let gap = end..if token.is_some() { at.start } else { text.len() };
        blanks.extend((!text[gap.clone()].is_ascii()).then_some(gap));
        end = at.end;

        let Some(token) = token else { break };
        match token {
            Token::CommentLine(_) | Token::CommentBlock(_) => {
                blanks.push(at);
                continue;
            }
            Token::CloseBrace | Token::CloseBracket => blanks.extend(comma),
            _ => {}
        }
        comma = (token == Token::Comma && follows_value).then_some(at);
        follows_value = !matches!(token, Token::Comma | Token::Colon | Token::OpenBrace | Token::OpenBracket);
    }

    if blanks.is_empty() {
        return Cow::Borrowed(text);
    }
    let mut bytes = text.as_bytes().to_vec();
    for place in blanks.into_iter().flatten() {
        bytes[place] = if bytes[place] == b'\n' { b'\n' } else { b' ' };
    }
    Cow::Owned(String::from_utf8(bytes).expect("whole characters were replaced"))
}

/// Parses the text of a file. The problem has the position at which the parser stopped.
pub(super) fn read(text: &str) -> Result<Document, Problem> {
    let text = &*plain_json(text);
    let at = |at: usize, message: &str| Err(Problem { at: Some(at..at + 1), ..Problem::at("", message) });
    if text.trim().is_empty() {
        return at(0, "the file is empty: a scenario is a JSON object");
    }
    if is_toml(text) {
        let example = r#"{ "protocol": "raft", "nodes": 3 }"#;
        let first = text.len() - text.trim_start().len();
        return at(first, &format!("this looks like TOML: expected YAML or JSON, such as {example}"));
    }

    let mut deserializer = serde_json::Deserializer::from_str(text);
    let mut track = serde_path_to_error::Track::new();
    let tracked = serde_path_to_error::Deserializer::new(&mut deserializer, &mut track);
    let mut value = Value::deserialize(tracked).map_err(|error| {
        let path = track.path().to_string();
        let (mut problem, (line, column)) = Problem::from_serde(path.trim_end_matches(".?"), &error);
        let at = byte_at(text, line, column);
        match (&problem.kind, habit(&text[at..])) {
            (ProblemKind::TooDeep, _) => problem.key.clear(),
            (_, Some(cause)) if !error.is_eof() => cause.clone_into(&mut problem.message),
            // serde_json expects any value here. Messages about names make sense only within a scenario.
            (ProblemKind::MissingValue, _) => "expected a value".clone_into(&mut problem.message),
            _ => {}
        }
        Problem { at: Some(at..at + 1), ..problem }
    })?;
    super::verbatim::keep_spelling(&mut value, text, "");
    if let Err(error) = deserializer.end() {
        let place = byte_at(text, error.line(), error.column());
        return at(place, habit(&text[place..]).unwrap_or("unexpected text after the JSON object"));
    }

    let (tree, duplicates) = Tree::of_json(text).ok_or_else(|| Problem::at("", "nested too deep"))?;
    Ok(Document { value, tree, duplicates })
}

/// Returns the first line that is no comment of YAML.
fn first_line(text: &str) -> &str {
    let mut lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
    lines.find(|line| !line.is_empty() && !line.starts_with('#')).unwrap_or_default()
}

fn is_toml(text: &str) -> bool {
    let rest = first_line(text).trim_start_matches('[').strip_prefix(char::is_alphabetic).unwrap_or_default();
    let rest = rest.trim_start_matches(|c: char| c.is_alphanumeric() || "_-.".contains(c)).trim_start();
    rest.starts_with(['=', ']']) && text.contains('=')
}

/// Returns whether the errors of this reader help more than those of YAML.
pub(super) fn is_meant(text: &str) -> bool {
    first_line(text).starts_with(['{', '[', '/']) || first_line(text).is_empty() || is_toml(text)
}

/// Returns whether a text with a mistake in JSON can be flow YAML instead. YAML would take our comments, typographic
/// quotes and a missing value for content.
pub(super) fn may_be_yaml(text: &str) -> bool {
    let is_comment = |line: &str| line.trim_start().starts_with("//") || line.contains(" // ") || line.contains("/*");
    let is_foreign = text.lines().any(is_comment) || text.contains(['“', '”', '„', '‘', '’']);
    let lacks_value = text.split("\":").skip(1).any(|rest| rest.trim_start().starts_with([',', '}']));
    first_line(text).starts_with('{') && !is_foreign && !lacks_value
}

/// Names the cause of a syntax error that comes from another language, or from a word processor.
fn habit(rest: &str) -> Option<&'static str> {
    Some(match rest.chars().next()? {
        '/' if rest.starts_with("/*") => "this comment never ends: expected `*/`",
        '#' => "a comment begins with `//` or `/*`, not with `#`",
        '\'' | '“' | '”' | '„' | '‘' | '’' => "expected straight double quotes: `\"`",
        _ => return None,
    })
}

/// Converts a line and a column of serde_json to a byte position. Both start at 1, and the column counts bytes.
fn byte_at(text: &str, line: usize, column: usize) -> usize {
    let start: usize = text.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum();
    let mut at = (start + column.saturating_sub(1)).min(text.len());
    while !text.is_char_boundary(at) {
        at -= 1;
    }
    at
}
