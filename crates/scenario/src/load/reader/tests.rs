//! Tests: the reader gives the values and errors of serde_path_to_error.

use super::read;
use serde::Deserialize;
use serde_json::{Value, json};
use splitbrain_core::node::Span;
use std::collections::BTreeMap;

#[derive(Debug, Deserialize, PartialEq)]
#[serde(deny_unknown_fields)]
struct Sample {
    limit: Option<Limit>,
    kinds: Vec<Kind>,
    by_number: BTreeMap<u32, Vec<bool>>,
    span: Span,
}

#[derive(Debug, Deserialize, PartialEq)]
struct Limit {
    #[serde(alias = "low")]
    least: u8,
    most: u8,
}

#[derive(Debug, Deserialize, PartialEq)]
enum Kind {
    Unit,
    Newtype(Limit),
    Tuple(i8, String),
    Struct { pair: (u8, f64) },
}

/// Returns the JSON pointers of a value and of everything in it.
fn pointers(value: &Value, here: String) -> Vec<String> {
    let mut found = vec![here.clone()];
    for (key, child) in value.as_object().into_iter().flatten() {
        found.extend(pointers(child, format!("{here}/{key}")));
    }
    for (index, child) in value.as_array().into_iter().flatten().enumerate() {
        found.extend(pointers(child, format!("{here}/{index}")));
    }
    found
}

#[test]
fn every_wrong_value_gives_the_error_of_the_library() {
    let sample = json!({
        "limit": { "low": 1, "most": 2 },
        "kinds": [
            "Unit", { "Unit": null }, { "Newtype": [1, 2] }, { "Tuple": [1, "a"] }, { "Struct": { "pair": [1, 2] } }
        ],
        "by_number": { "7": [true] },
        "span": ["1ms", "2ms"],
    });
    assert_eq!(read::<Sample>(&sample).unwrap(), Sample::deserialize(&sample).unwrap());

    let replacements = json!([
        null, true, 3, 300, -1, 0.5, "", "Newtype", "Tuple", "Struct", [3, "x"], {}, { "x": 1 }, { "x": 1, "y": 2 }
    ]);
    for pointer in pointers(&sample, String::new()) {
        for replacement in replacements.as_array().unwrap() {
            let mut changed = sample.clone();
            *changed.pointer_mut(&pointer).unwrap() = replacement.clone();

            let ours = read::<Sample>(&changed).map_err(|error| error.to_string());
            let library = |value: &Value| serde_path_to_error::deserialize(value).map_err(|error| error.to_string());
            let mut theirs = library(&changed);

            // A section without content is empty.
            let expects =
                |what: &str| theirs.as_ref().is_err_and(|error| error.contains(&format!("null, expected {what}")));
            if ours != theirs && (expects("a map") || expects("struct") || expects("a sequence")) {
                *changed.pointer_mut(&pointer).unwrap() = if expects("a sequence") { json!([]) } else { json!({}) };
                theirs = library(&changed);
            }

            // Only the words for a name that lacks its value are our own.
            let theirs = theirs.map_err(|error| match error.split_once("unit variant, expected") {
                Some((start, _)) => {
                    format!("{start}string {replacement}, expected this name with a value: {{{replacement}: …}}")
                }
                None => error,
            });
            assert_eq!(ours, theirs, "{pointer} = {replacement}");
        }
    }
}

#[test]
fn a_list_of_the_wrong_length_is_refused() {
    for wrong in [json!([]), json!([1]), json!([1, 2, 3, 4])] {
        assert!(read::<Limit>(&wrong).is_err(), "{wrong}");
    }
    assert!(read::<Kind>(&json!({ "Tuple": [1, "a", 2] })).is_err());
}
