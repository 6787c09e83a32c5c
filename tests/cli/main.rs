//! Tests the command line as a user sees it: the program, its output and its exit codes.

mod alarms;
mod answers;
mod as_written;
mod assertions_of_servers;
mod audits;
mod availability;
mod bad_input;
mod bad_scripts;
mod browser;
mod built_in;
mod charting;
mod check;
mod chromium;
mod claims;
mod client_links;
mod commands;
mod commands_of_servers;
mod earned;
mod empty_charts;
mod episodes;
mod escaping;
mod examples;
mod excuses_of_servers;
mod expectations;
mod explanations;
mod exploring;
mod exports;
mod failpoints_of_servers;
mod failure_rates;
mod faults_of_servers;
mod files;
mod fixes;
mod foreign_fields;
mod from_memory;
mod gates;
mod harmless;
mod histories;
mod hunting;
mod hunts_of_servers;
mod incidents;
mod inspection_of_servers;
mod interrupts;
mod invented;
mod isolation_of_servers;
mod job_files;
mod machine_of_servers;
mod many;
mod measured_delays;
mod measuring;
mod memory;
mod misbehaving;
mod mixed;
mod new_crate;
mod nights;
mod nights_of_servers;
mod nines;
mod nines_judged;
mod old_schedules;
mod one;
mod one_file;
mod options;
mod outputs;
mod pictures;
mod play_in_browser;
mod playing;
mod power_cuts_of_servers;
mod priorities_of_servers;
mod profile;
mod programs_and_servers;
mod projects_of_servers;
mod questions;
mod questions_of_operators;
mod races;
mod reading;
mod real_histories;
mod real_servers;
mod recorded_failures;
mod reference;
mod relations;
mod renaming;
mod scratch;
mod script_assumptions;
mod script_designs;
mod script_limits;
mod script_requests;
mod script_slips;
mod script_values;
mod scripts;
mod searching;
mod seeds;
mod sentences;
mod served;
mod servers;
mod services;
mod shards;
mod shrinking;
mod shrunk_in_browser;
mod site;
mod site_drafts;
mod site_editor;
mod site_lessons;
mod site_moves;
mod starts_of_servers;
mod stored_runs;
mod stories;
mod supervised;
mod tcp;
mod terminal;
mod transfers;
mod travels_of_servers;
mod typed;
mod untested;
mod usual_charts;
mod verdicts;
mod verdicts_of_servers;
mod viewing;
mod walks;
mod workloads_of_servers;
mod writing;

use scratch::{file, folder};
use serde_json::Value;
use std::path::Path;
use std::process::{Command, Output};

const LEADER_CRASH: &str = "scenarios/raft/leader-crash.json";
const HAPPY_PATH: &str = "scenarios/raft/happy-path.json";
const VOTE_NOT_PERSISTED: &str = "scenarios/raft/bugs/vote-not-persisted.json";
const TWO_LEADERS: &str = "scenarios/raft/bugs/vote-not-persisted-two-leaders.json";

/// Returns the program with the root of the repository as its working directory.
fn program() -> Command {
    let mut command = as_of_user(env!("CARGO_BIN_EXE_splitbrain"));
    command.current_dir(env!("CARGO_MANIFEST_DIR"));
    command
}

/// Returns a command without Cargo's library path. The loader of a server would search it, and each run would depend on
/// the path of the checkout. Use this for all that can start splitbrain, or their digests differ.
fn as_of_user(program: impl AsRef<std::ffi::OsStr>) -> Command {
    let mut command = Command::new(program);
    if cfg!(target_os = "linux") {
        command.env_remove("LD_LIBRARY_PATH");
    }
    command
}

/// The result of a command.
struct Ran {
    code: i32,
    out: String,
    err: String,
}

impl From<Output> for Ran {
    fn from(output: Output) -> Self {
        let text = |bytes| String::from_utf8(bytes).expect("output is UTF-8");
        Ran { code: output.status.code().unwrap_or(-1), out: text(output.stdout), err: text(output.stderr) }
    }
}

impl Ran {
    /// Returns the rest of the line that starts with `name`, for example `digest     d4:…`.
    fn value(&self, name: &str) -> &str {
        let line = self.out.lines().find_map(|line| line.strip_prefix(name).filter(|rest| rest.starts_with(' ')));
        line.unwrap_or_else(|| panic!("no `{name}` in {}", self.out)).trim()
    }

    fn json(&self) -> Value {
        serde_json::from_str(&self.out).unwrap_or_else(|error| panic!("{error} in {}", self.out))
    }
}

fn splitbrain(args: &[&str]) -> Ran {
    let ran: Ran = program().args(args).output().expect("the program starts").into();
    assert!(!ran.out.contains(" output/shrunk/"), "all tests would share that folder: give {args:?} an `--out`");
    ran
}

/// Runs a command, checks its exit code and a part of its output, and returns the output.
#[track_caller]
fn expect_in(folder: &Path, command: &str, code: i32, part: &str) -> String {
    let ran: Ran = program().current_dir(folder).arg("--quiet").args(command.split(' ')).output().unwrap().into();
    let text = ran.out + &ran.err;
    assert!(ran.code == code && text.contains(part), "{command}: exit code {}, `{part}`?\n{text}", ran.code);
    text
}

/// Returns a text in each form in which editors and shells save it.
fn as_saved(text: &str) -> Vec<Vec<u8>> {
    let marked = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    vec![
        marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        marked.into(),
    ]
}

/// Returns a small Raft scenario with additional lines.
fn raft(further: &str) -> String {
    format!("{{\n  \"about\": \"x\", \"protocol\": \"raft\", \"nodes\": 3,\n  {further}\n}}\n")
}

#[test]
fn help_of_every_command_names_the_exit_codes() {
    for args in
        [&["--help"][..], &["run", "-h"], &["sweep", "-h"], &["trace", "-h"], &["explore", "-h"], &["list", "-h"]]
    {
        let ran = splitbrain(args);
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{args:?}");
        assert!(ran.out.contains("Exit codes: 0 as expected, 1 violation"), "{args:?}: {}", ran.out);
        assert!(ran.out.contains("130 interrupted."), "{args:?}");
    }
    assert_eq!(splitbrain(&[]).code, 2, "without a command nothing is done");
    assert!(splitbrain(&["--version"]).out.starts_with("splitbrain "));
}

#[test]
fn list_names_what_there_is() {
    let bare = splitbrain(&["list"]);
    assert_eq!((bare.code, bare.err.as_str()), (0, ""));
    let rows = Vec::from_iter(bare.out.lines().filter_map(|line| line.strip_prefix("  ")));
    let names = rows.iter().map(|row| row.split_once("  ").expect("each name has a description").0);
    assert_eq!(std::collections::BTreeSet::from_iter(names).len(), rows.len(), "{}", bare.out);
    assert!(["raft", "disk-stall", "list bugs"].iter().all(|name| bare.out.contains(name)), "{}", bare.out);

    let all = ["protocols", "faults", "plans", "facts", "checks", "bugs"].map(|what| splitbrain(&["list", what]).out);
    let headings = ["PROTOCOLS", "FAULTS", "TARGETS", "SHAPES", "PLANS", "FACTS", "CHECKS", "PLANTED BUGS"];
    for name in headings.into_iter().chain([
        "raft",
        "echo",
        "disk-stall",
        "one-way-in",
        "emitter",
        "rejoin-storm",
        "Elected",
        "election-safety",
        "vote-not-persisted",
    ]) {
        assert!(all.concat().contains(name), "{name}");
    }
    let scenarios = splitbrain(&["list", "scenarios"]).out;
    assert!(scenarios.contains(LEADER_CRASH) && scenarios.contains(TWO_LEADERS), "{scenarios}");
    let typo = splitbrain(&["list", "protocol"]);
    assert_eq!(typo.code, 2);
    assert!(typo.err.contains("protocols"), "{}", typo.err);
}
