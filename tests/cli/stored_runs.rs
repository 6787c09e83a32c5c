//! Tests that a seed runs on today's engine, and what users see if that changes a stored run.

use crate::scripts::fragment;
use crate::{Ran, expect_in, file, folder, splitbrain};
use serde_json::{Value, json};

const HEAL: &str = "tests/cli/stored_runs/edited-branch-heal.json";
const RESTART: &str = "tests/cli/stored_runs/edited-branch-restart.json";
const STAMP: &str = "written by version 0.1.0 (3955056829) with `splitbrain play`";
const DIFFERS: &str = "this run differs from the stored one";
const MAY_DIFFER: &str = "its run may differ";

/// Raft does not survive this fault. Only some seeds have it, and seed 1 is not one of them.
fn branch_without_its_failure() -> Value {
    let amnesia = json!({ "crash": "all", "at": "500ms", "for": "10ms", "disk": "empty", "seeds": "10%" });
    json!({ "protocol": "raft", "nodes": 3, "seed": 1, "run": { "for": "1s" }, "faults": [amnesia] })
}

fn link(content: &Value) -> String {
    fragment(content.to_string().as_bytes())
}

fn read(path: &str) -> Value {
    serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap()
}

#[test]
fn an_edited_branch_gets_the_faults_of_today() {
    for path in [HEAL, RESTART] {
        let ran = splitbrain(&["run", path]);
        assert!(ran.code == 0 && ran.err.contains(MAY_DIFFER), "{}{}", ran.out, ran.err);
    }
    assert_eq!(splitbrain(&["hunt", HEAL, "--seeds", "0..3", "--no-shrink", "-j1"]).code, 0);

    let shrunk = splitbrain(&["shrink", HEAL]);
    assert!(shrunk.code == 2 && shrunk.err.contains("nothing to shrink"), "{}", shrunk.err);

    // A chart does not use the stored seed.
    let here = folder("chart");
    std::fs::copy(HEAL, here.join("heal.json")).unwrap();
    let printed = expect_in(&here, "chart heal.json --vary nodes=3,5 --measure availability --seeds 0..3", 0, "");
    assert!(!printed.contains("version") && !printed.contains("release"), "{printed}");
}

#[test]
fn the_source_of_a_file_changes_no_run() {
    let faults = [
        json!(["loss 100% at 500ms", "heal at 1s"]),
        json!([{ "restart": { "at": "500ms", "target": "n1" } }]),
        json!(["slow n1 20ms at 500ms", "crash random at 500ms", "pause random at 500ms"]),
    ];
    for (protocol, faults) in ["raft", "hash-table", "two-phase-commit"].into_iter().zip(faults) {
        let digest = |source: &str| {
            let scenario = json!({
                "source": source, "protocol": protocol, "nodes": 5, "seed": 3, "run": { "for": "2s" }, "faults": faults,
            });
            splitbrain(&["run", &file("stamped", scenario.to_string())]).value("digest").to_owned()
        };
        for stamp in [STAMP, &STAMP.replace("3955056829", "cb24a9e260")] {
            assert_eq!(digest(stamp), digest("a paper"), "{protocol}");
        }
    }
}

#[test]
fn an_expected_violation_does_not_choose_the_engine() {
    let path = "tests/cli/stored_runs/json-picks-engine.json";
    let [plain, changed] = [&["run", path][..], &["run", path, "--set", "about=x"]].map(splitbrain);
    assert_eq!((plain.code, changed.code), (1, 1));
    assert_eq!(plain.value("digest"), changed.value("digest"));
}

#[test]
fn a_failure_file_says_that_its_run_differs_and_replay_finds_the_failure_again() {
    let path = "tests/compatibility/47a0bbad/files/changed-failures/multi-paxos.json";
    let page = folder("page").join("page.html");
    for command in [&["run", path][..], &["trace", path], &["view", path, "--out", page.to_str().unwrap()]] {
        let Ran { err, .. } = splitbrain(command);
        assert!(err.contains(DIFFERS) && err.contains(&format!("replay {path}")), "{command:?}: {err}");
    }

    let replayed = splitbrain(&["replay", path]);
    assert!(replayed.code == 1 && replayed.out.contains("still fails: leader-completeness"), "{}", replayed.out);
    assert!(replayed.out.contains("the run first differs"), "{}", replayed.out);

    // The user has asked for another run.
    for change in [["--set", "config.bugs=[]"], ["--seed", "77"]] {
        assert_eq!(splitbrain(&[&["run", path], &change[..]].concat()).err, "");
    }
}

#[test]
fn a_failure_file_with_its_run_gets_no_warning() {
    let path = "tests/compatibility/9de6826a/files/failures/paxos-votes-safe-0.json";
    let ran = splitbrain(&["run", path]);
    assert_eq!((ran.code, ran.err.as_str(), ran.value("digest")), (1, "", read(path)["digest"].as_str().unwrap()));
}

#[test]
fn an_exported_run_says_that_it_may_have_lost_its_violation() {
    let ran = splitbrain(&["run", "tests/cli/stored_runs/stale-read.json"]);
    assert!(
        ran.code == 0 && ran.err.contains("version 0.1.0 (3955056829) wrote this schedule"),
        "{}{}",
        ran.out,
        ran.err
    );
    assert!(ran.err.contains(MAY_DIFFER), "{}", ran.err);
}

#[test]
fn replay_searches_for_the_failure_of_an_old_branch() {
    let mut branch = branch_without_its_failure();
    assert_eq!(splitbrain(&["replay", &file("own", branch.to_string())]).code, 0);

    branch["source"] = json!(STAMP);
    let replayed = splitbrain(&["replay", &file("old", branch.to_string())]);
    assert!(replayed.code == 1 && replayed.out.contains("shows it"), "{}", replayed.out);
}

#[test]
fn a_link_says_if_its_run_differs_and_replay_searches() {
    let text = branch_without_its_failure().to_string();
    let digest = splitbrain(&["run", &file("linked", &text)]).value("digest").to_owned();

    for (stored, warning, code) in [(json!(digest), "", 0), (json!("d4:0"), DIFFERS, 1), (json!(null), MAY_DIFFER, 1)] {
        let link = link(&json!({ "version": 1, "text": text, "seed": "", "interventions": "[]", "digest": stored }));
        let ran = splitbrain(&["run", &link]);
        assert_eq!((ran.code, ran.value("digest")), (0, digest.as_str()));
        assert!(ran.err.contains(warning) && ran.err.is_empty() == warning.is_empty(), "{}", ran.err);
        assert_eq!(splitbrain(&["replay", &link]).code, code, "{stored}");
    }
}

#[test]
fn the_restart_in_a_link_of_39550568_leaves_a_running_node_alone() {
    let text = "{ protocol: raft, nodes: 3, duration: 1s, faults: [crash n1 at 100ms for 100ms] }";
    let changes = json!([{ "at": "500ms", "faults": [{ "restart": { "at": "500ms", "target": "n1" } }] }]);
    let effects = |interventions: Value| {
        let link = link(&json!({ "version": 1, "text": text, "seed": "", "interventions": interventions.to_string() }));
        splitbrain(&["run", &link, "--json"]).json()["faults"][1]["effective"].take()
    };
    assert_eq!([effects(changes.clone()), effects(json!({ "changes": changes }))], [0, 1]);
}

#[test]
fn the_stamp_in_an_old_source_becomes_the_key_written_by() {
    let old = json!({ "protocol": "echo", "nodes": 3, "source": format!("a paper; {STAMP}") });
    let resolved = splitbrain(&["validate", "--resolved", &file("old-stamp", old.to_string())]).json();
    assert_eq!(resolved["source"], "a paper");
    assert_eq!(resolved["written_by"], json!({ "version": "0.1.0 (3955056829)", "command": "splitbrain play" }));
}
