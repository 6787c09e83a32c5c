//! Records in each new file which version and which command have made it.
//!
//! The record is a part of the scenario's `source`. A new key would be an error for the readers of earlier releases.

use crate::args::Spread;
use crate::shared::campaign::split_off;
use serde_json::{Value, json};
use splitbrain_report::text::run::{program, quoted};
use std::sync::{Mutex, PoisonError};

/// The options that change where and how quickly a file is written, but not its content.
const WITH_VALUE: &[&str] = &["--out", "-o", "--failures", "--coverage", "--runs", "--jobs", "-j", "-qj"];
const FLAGS: &[&str] = &["--quiet", "-q", "--verbose", "-v", "--json", "--allow-known"];

struct Maker {
    version: &'static str,
    /// The arguments after the name of the program.
    words: Vec<String>,
}

static MAKER: Mutex<Maker> = Mutex::new(Maker { version: env!("CARGO_PKG_VERSION"), words: Vec::new() });

pub(crate) fn set_version(version: &'static str) {
    MAKER.lock().unwrap_or_else(PoisonError::into_inner).version = version;
}

pub(crate) fn version() -> &'static str {
    MAKER.lock().unwrap_or_else(PoisonError::into_inner).version
}

pub(crate) fn set_command(words: &[String]) {
    let (words, _) = split_off(words, &[WITH_VALUE, Spread::OPTIONS].concat(), FLAGS);
    MAKER.lock().unwrap_or_else(PoisonError::into_inner).words = words;
}

/// Adds the record to a scenario, after what it already says about its source.
pub(crate) fn stamped(mut scenario: Value) -> Value {
    let Maker { version, words } = &*MAKER.lock().unwrap_or_else(PoisonError::into_inner);
    let command: Vec<String> = [program()].into_iter().chain(words.iter().map(|word| quoted(word))).collect();
    let earlier = scenario["source"].as_str().map_or(String::new(), |source| format!("{source}; "));
    scenario["source"] = json!(format!("{earlier}written by version {version} with `{}`", command.join(" ")));
    scenario
}
