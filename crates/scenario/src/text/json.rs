//! Reads JSON with comments and trailing commas.

use crate::text::document::Document;
use crate::text::place::{Cursor, DEPTH_MAX, Inside, Tree};
use crate::text::problem::{Problem, ProblemKind};
use crate::text::verbatim::reaches_program;
use jsonc_parser::ast::Value as Syntax;
use jsonc_parser::common::Ranged;
use jsonc_parser::errors::ParseErrorKind;
use jsonc_parser::{CollectOptions, ParseOptions, parse_to_ast};
use serde_json::{Map, Number, Value};
use splitbrain_core::node::SortedMap;

const STRICT: ParseOptions = ParseOptions {
    allow_comments: true,
    allow_trailing_commas: true,
    allow_loose_object_property_names: false,
    allow_missing_commas: false,
    allow_single_quoted_strings: false,
    allow_hexadecimal_numbers: false,
    allow_unary_plus_numbers: false,
    allow_bare_decimal_point_numbers: false,
    allow_non_finite_numbers: false,
    allow_extended_string_escapes: false,
};

/// Parses a text. `is_for_program` says whether a program gets all its values, as [`reaches_program`] does for a key.
pub(crate) fn read(text: &str, is_for_program: bool) -> Result<Document, Problem> {
    if is_toml(text) {
        let why = r#"this looks like TOML: expected YAML or JSON, such as { "protocol": "raft", "nodes": 3 }"#;
        return Err(wrong(text.len() - text.trim_start().len(), why));
    }

    let parsed = parse_to_ast(text, &CollectOptions::default(), &STRICT);
    let syntax = parsed.map_err(|error| of_syntax(error.kind(), text, error.range().start))?.value;
    let syntax = syntax.ok_or_else(|| wrong(0, "the file is empty: a scenario is a JSON object"))?;
    let mut cursor = Cursor::new(text);
    let (value, tree) = convert(&syntax, &mut cursor, 0, is_for_program)?;
    Ok(Document { value, tree, duplicates: cursor.duplicates })
}

fn wrong(at: usize, message: impl Into<String>) -> Problem {
    Problem { at: Some(at..at + 1), ..Problem::at("", message) }
}

fn too_deep(at: usize) -> Problem {
    Problem { kind: ProblemKind::TooDeep, ..wrong(at, format!("nested too deeply: the limit is {DEPTH_MAX} levels")) }
}

/// Describes a mistake, and names its cause if that is a habit from another language or a word processor.
fn of_syntax(kind: &ParseErrorKind, text: &str, at: usize) -> Problem {
    use ParseErrorKind as Kind;
    let end = text.trim_end().len().saturating_sub(1);
    match (kind, text.get(at..).and_then(|rest| rest.chars().next())) {
        (Kind::NestingDepthExceeded, _) => too_deep(at),
        (Kind::UnterminatedObject, _) => {
            wrong(text.floor_char_boundary(end), "the file ends too early, inside an object")
        }
        (Kind::UnterminatedArray, _) => wrong(text.floor_char_boundary(end), "the file ends too early, inside a list"),
        (Kind::ExpectedObjectValue, None) => {
            wrong(text.floor_char_boundary(end), "the file ends too early, after a key")
        }
        (Kind::UnterminatedCommentBlock, _) => wrong(at, "this comment never ends: expected `*/`"),
        (_, Some('#')) => wrong(at, "a comment begins with `//` or `/*`, not with `#`"),
        (_, Some('\'' | '“' | '”' | '„' | '‘' | '’')) => wrong(at, "expected straight double quotes: `\"`"),
        (Kind::MultipleRootJsonValues, _) => wrong(at, "unexpected text after the JSON object"),
        (Kind::ExpectedStringObjectProperty | Kind::UnexpectedTokenInObject, _) => {
            wrong(at, "expected a key in double quotes")
        }
        (Kind::UnexpectedWord, _) => wrong(at, "expected true, false, null, or a text in double quotes"),
        (Kind::ExpectedObjectValue | Kind::UnexpectedComma | Kind::UnexpectedCloseBrace, _) => {
            Problem { kind: ProblemKind::MissingValue, ..wrong(at, "expected a value") }
        }
        (other, _) => wrong(at, other.to_string().to_lowercase()),
    }
}

fn convert(syntax: &Syntax, cursor: &mut Cursor, depth: usize, is_for_program: bool) -> Result<(Value, Tree), Problem> {
    let (value, inside) = match syntax {
        Syntax::Array(_) | Syntax::Object(_) if depth == DEPTH_MAX => return Err(too_deep(syntax.start())),
        Syntax::NullKeyword(_) => (Value::Null, Inside::Plain),
        Syntax::BooleanLit(literal) => (literal.value.into(), Inside::Plain),
        // The parser allows these, so a missing quote could swallow the next lines.
        Syntax::StringLit(literal) if let Some(index) = literal.text(cursor.text).find(|it: char| it < ' ') => {
            let why =
                "found a line break or another control character in a text, expected `\"` or an escape like `\\n`";
            return Err(Problem { at: wrong(syntax.start() + index, "").at, ..Problem::at(cursor.path.clone(), why) });
        }
        Syntax::StringLit(literal) => (literal.value.as_ref().into(), Inside::Plain),
        Syntax::NumberLit(literal) => {
            let why = || wrong(syntax.start(), format!("found `{}`, expected a number of JSON", literal.value));
            let number: Number = literal.value.parse().map_err(|_| why())?;
            // For a program, `3.20` is another version than `3.2`.
            let keeps_spelling = is_for_program && number.to_string() != literal.value;
            (if keeps_spelling { literal.value.into() } else { number.into() }, Inside::Plain)
        }
        Syntax::Array(list) => {
            let (mut values, mut trees) = (Vec::new(), Vec::new());
            for (index, item) in list.elements.iter().enumerate() {
                let outer = cursor.enter(&format!("[{index}]"), false);
                let (value, tree) = convert(item, cursor, depth + 1, is_for_program)?;
                cursor.path.truncate(outer);
                values.push(value);
                trees.push(tree);
            }
            (Value::Array(values), Inside::List(trees))
        }
        Syntax::Object(object) => {
            // An axis of an experiment has the path next to its values.
            let is_axis = object.get_string("path").is_some_and(|path| reaches_program(&path.value));
            let (mut values, mut trees) = (Map::new(), SortedMap::new());
            for property in &object.properties {
                let (key, at) = (property.name.as_str(), property.name.start()..property.name.end());
                let outer = cursor.enter(key, true);
                let is_for_program = is_for_program || reaches_program(key) || is_axis && key == "values";
                let (value, tree) = convert(&property.value, cursor, depth + 1, is_for_program)?;
                if let Some((first, _)) = trees.insert(key.to_owned(), (at.clone(), tree)) {
                    cursor.duplicate(first.start, at);
                }
                cursor.path.truncate(outer);
                values.insert(key.to_owned(), value);
            }
            (Value::Object(values), Inside::Object(trees))
        }
    };
    Ok((value, Tree { at: syntax.start()..syntax.end(), inside }))
}

/// Returns the first line that is no comment of YAML.
fn first_line(text: &str) -> &str {
    let mut lines = text.lines().map(str::trim);
    lines.find(|line| !line.is_empty() && !line.starts_with('#')).unwrap_or_default()
}

fn is_toml(text: &str) -> bool {
    let rest = first_line(text).trim_start_matches('[').strip_prefix(char::is_alphabetic).unwrap_or_default();
    let rest = rest.trim_start_matches(|c: char| c.is_alphanumeric() || "_-.".contains(c)).trim_start();
    rest.starts_with(['=', ']']) && text.contains('=')
}

/// Returns whether the errors of this reader help more than those of YAML.
pub(crate) fn is_meant(text: &str) -> bool {
    first_line(text).starts_with(['{', '[', '/']) || first_line(text).is_empty() || is_toml(text)
}

/// Returns whether a text with a mistake in JSON can be flow YAML instead. YAML would take our comments, typographic
/// quotes and a missing value for content.
pub(crate) fn may_be_yaml(text: &str) -> bool {
    let is_comment = |line: &str| line.trim_start().starts_with("//") || line.contains(" // ") || line.contains("/*");
    let is_foreign = text.lines().any(is_comment) || text.contains(['“', '”', '„', '‘', '’']);
    let lacks_value = text.split("\":").skip(1).any(|rest| rest.trim_start().starts_with([',', '}']));
    first_line(text).starts_with('{') && !is_foreign && !lacks_value
}
