//! Records in each new file which version and which command have made it.

use crate::args::Spread;
use crate::shared::campaign::split_off;
use serde_json::{Value, json};
use splitbrain_report::text::run::{program, quoted};
use splitbrain_scenario::WrittenBy;
use std::sync::{Mutex, PoisonError};

/// The options that change where and how quickly a file is written, but not its content.
const WITH_VALUE: &[&str] = &["--out", "-o", "--failures", "--coverage", "--runs", "--jobs", "-j", "-qj"];
const FLAGS: &[&str] = &["--quiet", "-q", "--verbose", "-v", "--json", "--allow-known"];

/// The arguments after the name of the program.
static WORDS: Mutex<Vec<String>> = Mutex::new(Vec::new());

pub(crate) fn set_command(words: &[String]) {
    let (words, _) = split_off(words, &[WITH_VALUE, Spread::OPTIONS].concat(), FLAGS);
    *WORDS.lock().unwrap_or_else(PoisonError::into_inner) = words;
}

/// Sets `written_by` in a scenario.
pub(crate) fn stamped(mut scenario: Value) -> Value {
    let words = WORDS.lock().unwrap_or_else(PoisonError::into_inner);
    let command: Vec<String> = [program()].into_iter().chain(words.iter().map(|word| quoted(word))).collect();
    let writer = WrittenBy { version: WrittenBy::own_version().to_owned(), command: Some(command.join(" ")) };
    scenario["written_by"] = json!(writer);
    scenario
}
