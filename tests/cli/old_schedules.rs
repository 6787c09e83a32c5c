//! Tests what users see of a schedule that another version has written for a protocol that has changed since.

use crate::{expect_in, file, folder, splitbrain};
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};

/// The lines that fit still have the stored violation.
const STILL_FAILING: &str = "tests/compatibility/1638fea/files/former/lock-service.json";
/// It expects no failure, and some lines no longer fit.
const PASSING: &str = "tests/compatibility/39550568/files/former/pipelining.json";
/// All lines fit, but its planted bug has changed.
const CHANGED_BUG: &str = "tests/cli/stored_runs/changed-bug.json";

const CHANGED: &str = "has changed since version";

fn read(path: impl AsRef<Path>) -> Value {
    serde_json::from_slice(&fs::read(path).unwrap()).unwrap()
}

/// Returns a new folder that has this scenario as `old.json`.
fn folder_with(name: &str, scenario: &Value) -> PathBuf {
    let here = folder(name);
    fs::write(here.join("old.json"), scenario.to_string()).unwrap();
    here
}

/// Returns a shrunk failure of Raft, with an impossible line instead of its last step.
fn without_last_step() -> Value {
    let mut scenario = read("tests/compatibility/077ffa20/files/schedules/explored.json");
    *scenario["schedule"].as_array_mut().unwrap().last_mut().unwrap() = json!("deliver n1->n2 Gone#1");
    scenario
}

#[test]
fn no_command_lets_a_schedule_pass_whose_lines_no_longer_fit() {
    let here = folder_with("old-passing", &read(PASSING));
    for (command, code) in [("run", 5), ("trace", 5), ("sweep", 5), ("view", 0), ("validate", 0), ("replay", 4)] {
        expect_in(
            &here,
            &format!("{command} old.json"),
            code,
            "the protocol has changed since version 0.1.0 (39550568",
        );
    }
    expect_in(&here, "shrink old.json", 2, CHANGED);
    expect_in(&here, "explore old.json --after-schedule", 2, CHANGED);

    let ran = splitbrain(&["run", PASSING, "--json"]).json();
    assert!(ran["skipped_lines"].as_u64() > Some(0), "{ran}");
    assert!(ran["verdict"]["reasons"][0].as_str().unwrap().contains(CHANGED), "{ran}");
}

#[test]
fn update_keeps_the_lines_that_fit() {
    let here = folder_with("old-updated", &read(PASSING));
    expect_in(&here, "replay old.json --update", 4, "the file now has that run, with ");

    let ran = splitbrain(&["run", here.join("old.json").to_str().unwrap(), "--json"]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    assert_eq!(ran.json()["steps"], splitbrain(&["run", PASSING, "--json"]).json()["steps"]);
}

#[test]
fn a_schedule_without_a_version_keeps_its_violation_and_shrinks() {
    let here = folder_with("old-failing", &read(STILL_FAILING));
    for (command, code) in [("run", 0), ("sweep", 0), ("replay", 1), ("shrink --out small.json", 0)] {
        expect_in(&here, &format!("{command} old.json"), code, "since version 0.1.0 (47a0bbad or earlier)");
    }

    let ran = splitbrain(&["run", here.join("small.json").to_str().unwrap()]);
    assert_eq!((ran.value("verdict"), ran.err.as_str()), ("as expected: granted-before-use was violated", ""));
}

#[test]
fn replay_searches_from_the_end_of_the_lines_that_fit() {
    let here = folder_with("old-continued", &without_last_step());
    expect_in(&here, "run old.json", 1, CHANGED);
    expect_in(&here, "replay old.json --update", 1, "from the end of the lines that fit fails election-safety");

    let printed = expect_in(&here, "run old.json", 0, "as expected: election-safety was violated");
    assert!(!printed.contains(CHANGED), "{printed}");
}

#[test]
fn replay_finds_the_failure_that_a_changed_bug_has_today() {
    let here = folder_with("old-bug", &read(CHANGED_BUG));
    expect_in(&here, "run old.json", 1, "a planted bug has changed since version 0.1.0 (3955056829)");
    expect_in(&here, "replay old.json --search 20 --update", 1, "fails differently than with abort-non-triviality");

    let printed = expect_in(&here, "run old.json", 0, "as expected");
    assert!(!printed.contains(CHANGED), "{printed}");
}

#[test]
fn a_failure_that_is_not_found_again_stays_in_its_file() {
    let mut scenario = without_last_step();
    scenario["config"] = json!({});
    let here = folder_with("old-lost", &scenario);

    expect_in(&here, "replay old.json --search 2 --update", 4, "nor in a hunt of 2 seeds");
    assert_eq!(read(here.join("old.json")), scenario);
}

#[test]
fn update_renews_the_schedule_in_a_failure_file() {
    let mut failure = read("tests/compatibility/077ffa20/files/failures/raft-durable-before-send-0.json");
    failure["check"] = json!("election-safety");
    failure["scenario"] = without_last_step();
    failure["scenario"]["expect"] = json!({});
    let here = folder_with("old-failure-file", &failure);

    expect_in(&here, "replay old.json --update", 1, "the file now has that run");
    let printed = expect_in(&here, "replay old.json", 1, "the run is the same");
    assert!(!printed.contains(CHANGED), "{printed}");
    assert_eq!(read(here.join("old.json"))["id"], failure["id"]);
}

#[test]
fn an_impossible_line_is_an_error_if_the_version_does_not_explain_it() {
    assert_eq!(splitbrain(&["run", PASSING, "--set", "nodes=7"]).value("verdict"), "unplayable");

    let mut scenario = splitbrain(&["trace", "raft", "--set", "duration=300ms", "--format", "schedule"]).json();
    let lines = scenario["schedule"].as_array_mut().unwrap();
    lines.push(json!("deliver n1->n2 Vote#999"));
    let last = lines.len();

    let path = file("own-and-wrong", scenario.to_string());
    let ran = splitbrain(&["run", &path]);
    assert_eq!((ran.code, ran.value("verdict")), (2, "unplayable"));
    assert!(ran.out.contains(&format!("line {last} of the schedule")), "{}", ran.out);
    assert!(ran.out.contains(&format!("splitbrain run {path} --lenient")), "{}", ran.out);

    let viewed = splitbrain(&["view", &path, "--out", &format!("{path}.html")]);
    assert!(viewed.value("unplayable").contains(&format!("line {last} of the schedule")), "{}", viewed.out);
}
