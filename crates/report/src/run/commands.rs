//! The commands that reports print, quoted for the shell.

use splitbrain_core::spec::escape;
use splitbrain_scenario::{Finished, Scenario};
use std::borrow::Cow;
use std::ffi::OsStr;
use std::fmt::Write;
use std::path::PathBuf;

/// Returns a command for the same scenario and seed: `splitbrain run FILE --seed 7 --set k=v`.
pub fn command(verb: &str, scenario: &Scenario, seed: u64) -> String {
    command_with(verb, scenario, seed, "")
}

/// Returns the same command with further options, such as ` --twice`.
pub fn command_with(verb: &str, scenario: &Scenario, seed: u64, more: &str) -> String {
    let seed = if scenario.file.schedule.is_none() { format!(" --seed {seed}") } else { String::new() };
    command_on(verb, scenario, &(seed + more))
}

/// Returns the command that repeats a run. It includes `--twice` if the seed ran twice.
pub fn repeat(scenario: &Scenario, seed: u64, finished: &Finished) -> String {
    command_with("run", scenario, seed, if finished.twice.is_some() { " --twice" } else { "" })
}

/// Returns a command for a scenario, with `options` before the overrides.
pub fn command_on(verb: &str, scenario: &Scenario, options: &str) -> String {
    let mut text = format!("{} {verb} {}{options}", program(), quoted_path(&scenario.origin));
    if scenario.drawn.is_some() {
        text.push_str(" --swarm");
    }
    let mut overrides = &scenario.overrides[..];
    if let [faults, plan, others @ ..] = overrides
        && faults == "faults=[]"
        && let Some(plan) = plan.strip_prefix("plan=")
    {
        let _ = write!(text, " --only-plan {}", quoted(plan));
        overrides = others;
    }
    for change in overrides {
        let _ = write!(text, " --set {}", quoted(change));
    }
    text
}

/// Returns the name of this program. A user's crate offers the same commands under its own name.
pub fn program() -> String {
    let path = std::env::args_os().next().map(PathBuf::from).unwrap_or_default();
    path.file_stem().and_then(OsStr::to_str).map_or_else(|| "splitbrain".to_owned(), quoted)
}

/// Quotes a path as an argument. A path that starts with a dash must not look like an option.
pub fn quoted_path(path: &str) -> String {
    let is_option = path.starts_with('-') && path != "-";
    quoted(&if is_option { format!("./{path}") } else { path.to_owned() })
}

/// Quotes a word for the shell. Characters that would be escaped when printed are written as `$'…'`, which the shell
/// converts back.
pub fn quoted(word: &str) -> String {
    let plain = |c: char| c.is_alphanumeric() || "-_./=:,+@%".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        return word.to_owned();
    }
    if matches!(escape::line(word), Cow::Borrowed(_)) {
        return format!("'{}'", word.replace('\'', r"'\''"));
    }
    let byte = |byte: u8| match byte {
        b'\'' | b'\\' => format!("\\{}", char::from(byte)),
        b' '..=b'~' => char::from(byte).to_string(),
        _ => format!("\\x{byte:02x}"),
    };
    format!("$'{}'", word.bytes().map(byte).collect::<String>())
}
