//! Tests what users see of a schedule for a former behaviour, and of one that fits none.

use crate::{file, splitbrain};
use serde_json::Value;

const OLD: &str = "tests/compatibility/1638fea/files/former/lock-service.json";
const WARNING: &str = "plays with `lock-service` of an earlier release";

#[test]
fn only_an_old_schedule_gets_the_former_behaviour_and_a_warning() {
    let old = splitbrain(&["run", OLD]);
    assert!(old.code == 0 && old.err.contains(WARNING), "{}{}", old.out, old.err);

    let recorded = splitbrain(&["trace", "lock-service/bugs/own-node-exists", "--format", "schedule"]);
    let new = splitbrain(&["run", &file("new-schedule", recorded.out)]);
    assert_eq!((new.code, new.err.as_str()), (0, ""));

    let lenient = splitbrain(&["run", OLD, "--lenient", "--json"]);
    assert!(lenient.json()["skipped_lines"].as_u64() > Some(0) && lenient.err.is_empty(), "{}", lenient.err);
}

#[test]
fn an_old_schedule_shrinks_to_one_that_plays() {
    let small = file("old-shrunk", "") + ".json";
    let shrunk = splitbrain(&["shrink", OLD, "--out", &small]);
    let ran = splitbrain(&["run", &small]);
    assert_eq!(ran.value("verdict"), "as expected: granted-before-use was violated", "{}{}", shrunk.out, shrunk.err);
}

#[test]
fn a_schedule_that_fits_no_behaviour_gets_its_wrong_line_and_advice() {
    let mut scenario: Value = splitbrain(&["validate", "--resolved", OLD]).json();
    let lines = scenario["schedule"].as_array_mut().unwrap();
    let last = lines.len();
    lines[last - 1] = "deliver n1->n2 Open#999".into();

    let path = file("old-and-wrong", scenario.to_string());
    let ran = splitbrain(&["run", &path]);
    assert_eq!((ran.code, ran.value("verdict")), (2, "unplayable"));
    assert!(ran.out.contains(&format!("line {last} of the schedule")), "{}", ran.out);
    assert!(ran.out.contains(&format!("splitbrain run {path} --lenient")), "{}", ran.out);

    let viewed = splitbrain(&["view", &path, "--out", &format!("{path}.html")]);
    assert!(viewed.value("unplayable").contains(&format!("line {last} of the schedule")), "{}", viewed.out);
}

#[test]
fn an_old_failure_file_keeps_its_run_until_the_user_changes_it() {
    let path = "tests/compatibility/47a0bbad/files/changed-failures/multi-paxos.json";
    let warning = "repeats with `multi-paxos` of an earlier release";

    let replayed = splitbrain(&["replay", path]);
    assert!(
        replayed.out.contains("still fails: leader-completeness was violated (the run is the same"),
        "{}",
        replayed.out
    );
    assert!(replayed.err.contains(warning) && splitbrain(&["run", path]).err.contains(warning));

    let recorded: Value = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
    let cause = splitbrain(&["cause", path, "--futures", "2"]).out;
    assert!(cause.contains(recorded["evidence"].as_str().unwrap()), "{cause}");

    let corrected = splitbrain(&["run", path, "--set", "config.bugs=[]"]);
    assert!(corrected.code != 1 && !corrected.err.contains(warning), "{}{}", corrected.out, corrected.err);
}

/// Seed 2 shows this bug only on the ring that earlier releases used for all seeds.
#[test]
fn a_scenario_that_names_the_seed_of_its_failure_keeps_its_verdict() {
    let text = std::fs::read_to_string("scenarios/hash-table/bugs/first-answer-taken.json").unwrap();
    let ran = splitbrain(&["run", &crate::file("former-ring", text.replace(r#""seed": 1"#, r#""seed": 2"#))]);
    assert!(ran.code == 0 && ran.err.contains("all seeds place the keys in the same way"), "{}{}", ran.out, ran.err);
}

#[test]
fn a_failure_with_slow_nodes_keeps_its_run() {
    let ran = splitbrain(&["replay", "tests/compatibility/cb24a9e2/files/former/slow.json"]);
    assert!(ran.out.contains("the run is the same") && ran.err.contains("rests afterwards"), "{}{}", ran.out, ran.err);
}

#[test]
fn a_schedule_from_before_pipelining_still_plays() {
    let ran = splitbrain(&["run", "tests/compatibility/39550568/files/former/pipelining.json"]);
    assert!(ran.code == 0 && ran.err.contains("does not pipeline"), "{}{}", ran.out, ran.err);
}

/// The Raft of 39550568 repeats the round of a late `Confirm`, where the corrected one answers with 0.
#[test]
fn a_saved_run_repeats_a_corrected_mistake_only_with_a_planted_bug() {
    let corrected_answers = |bugs: &[&str]| {
        let crashes = "crash random every 200ms for 150ms";
        let saved = serde_json::json!({
            "source": "written by version 0.1.0 (39550568) with `splitbrain play`", "seed": 0,
            "protocol": "raft", "nodes": 5, "config": { "reads": "read-index", "bugs": bugs },
            "network": { "replay": { "chance": 0.2, "after": "500ms..1s" } },
            "faults": ["crash leader at 1s for 3s", crashes, crashes], "run": { "for": "3s" },
        });
        let ran = splitbrain(&["trace", &file("old-confirmations", saved.to_string())]);
        assert!(ran.err.contains("of an earlier release"), "{}", ran.err);
        ran.out.lines().filter(|line| line.contains("Confirmed") && line.ends_with("round: 0 }")).count()
    };

    // Without `check_quorum`, this bug changes nothing else.
    assert!(corrected_answers(&[]) > 0);
    assert_eq!(corrected_answers(&["no-check-quorum"]), 0);
}
