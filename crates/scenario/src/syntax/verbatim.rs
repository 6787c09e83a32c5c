//! Keeps the spelling of numbers that a program gets as text: `3.20` is another version than `3.2`.

use jsonc_parser::ast::Value as Syntax;
use jsonc_parser::{CollectOptions, ParseOptions, parse_to_ast};
use serde_json::Value;

/// The keys of `config` whose entries are texts.
const TEXTS: [&str; 4] = ["environment", "env", "files", "facts"];
/// Those that are lists of words.
const WORDS: [&str; 4] = ["command", "driver", "args", "names"];

fn keys(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    path.split(['.', '[', ']', '+']).filter(|key| !key.is_empty())
}

/// Returns whether a path has one of these keys.
pub(crate) fn reaches_program(path: &str) -> bool {
    keys(path).any(|key| TEXTS.contains(&key) || WORDS.contains(&key))
}

/// Returns whether a path leads to a single text or word, in which brackets mean nothing.
pub(crate) fn is_text(path: &str) -> bool {
    let is_entry = keys(path).rev().skip(usize::from(!path.ends_with('+'))).any(reaches_program);
    is_entry || ["about", "source"].contains(&path)
}

/// Replaces such numbers in `value` by their `text`, unless they would be printed like that anyway.
pub(crate) fn keep_spelling(value: &mut Value, text: &str, path: &str) {
    let may_matter = reaches_program(path) || TEXTS.iter().chain(&WORDS).any(|key| text.contains(key));
    if may_matter
        && let Ok(parsed) = parse_to_ast(text, &CollectOptions::default(), &ParseOptions::default())
        && let Some(syntax) = parsed.value
    {
        restore(value, &syntax, reaches_program(path));
    }
}

fn restore(value: &mut Value, syntax: &Syntax, is_for_program: bool) {
    match syntax {
        Syntax::NumberLit(typed)
            if is_for_program && value.as_number().is_some_and(|number| number.to_string() != typed.value) =>
        {
            *value = typed.value.into();
        }
        Syntax::Array(list) => {
            for (item, syntax) in value.as_array_mut().into_iter().flatten().zip(&list.elements) {
                restore(item, syntax, is_for_program);
            }
        }
        Syntax::Object(object) => {
            // An axis of an experiment has the path next to its values.
            let is_axis = value["path"].as_str().is_some_and(reaches_program);
            for property in &object.properties {
                let key = property.name.as_str();
                if let Some(inner) = value.get_mut(key) {
                    restore(
                        inner,
                        &property.value,
                        is_for_program || reaches_program(key) || is_axis && key == "values",
                    );
                }
            }
        }
        _ => {}
    }
}
