//! Tests what a hunt draws its runs from: the choice of plans, cooldowns, and quiet clients.

use crate::{Ran, file, folder, splitbrain};
use serde_json::{Value, json};

fn run(name: &str, keys: Value, more: &[&str]) -> Ran {
    let mut scenario = json!({ "protocol": "raft", "nodes": 3, "duration": "10s" });
    scenario.as_object_mut().unwrap().extend(keys.as_object().unwrap().clone());
    splitbrain(&[&["run", &file(name, scenario.to_string())], more].concat())
}

#[test]
fn a_hunt_leaves_out_the_skipped_plans() {
    let plans = |more: &[&str]| {
        let report = splitbrain(&[&["hunt", "echo", "--seeds", "0..3", "--json"], more].concat()).json();
        Vec::from_iter(report["plans"].as_array().unwrap().iter().map(|row| row["plan"].as_str().unwrap().to_owned()))
    };
    let mut expected = plans(&[]);
    assert_eq!(expected.extract_if(.., |plan| ["churn", "episodes"].contains(&plan.as_str())).count(), 2);
    assert_eq!(plans(&["--skip-plan", "churn", "--skip-plan", "episodes"]), expected);

    for (options, code, words) in [
        ("--skip-plan chrun", 2, "did you mean `churn`?"),
        ("--plan churn --skip-plan churn", 2, "no plan is left"),
        ("--skip-plan holder-pause --seeds 0..1", 0, "--skip-plan holder-pause has no effect"),
    ] {
        let ran = splitbrain(&Vec::from_iter(["hunt", "echo"].into_iter().chain(options.split(' '))));
        assert!(ran.code == code && ran.err.contains(words), "{options}: {}", ran.err);
    }
}

#[test]
fn a_hunt_says_that_it_does_not_use_the_seeds_of_the_scenario() {
    for (key, value, advice) in [("seed", json!(7), "--seeds 7..8"), ("seeds", json!("5..9"), "--seeds 5..9")] {
        let scenario = json!({ "protocol": "raft", "nodes": 3, key: value }).to_string();
        let hunt = ["hunt", &file(&format!("hunt-with-{key}"), scenario), "--bug=no-up-to-date-check", "--no-shrink"];
        let warning = format!("the scenario's `{key}` has no effect on a hunt: write `{advice}`");

        let (without, with) = (splitbrain(&hunt), splitbrain(&[&hunt[..], &["--seeds", "0..2"]].concat()));
        assert!(without.err.contains(&warning), "{}", without.err);
        assert!(!with.err.contains("no effect"), "{}", with.err);
    }
}

#[test]
fn a_hunt_counts_only_the_plans_that_had_a_seed() {
    assert_eq!(splitbrain(&["hunt", "echo", "--seeds", "0..1", "-v"]).value("seeds"), "1 ran, with 1 plan");
}

#[test]
fn the_grammar_finds_a_bug_without_its_plan_and_the_run_repeats() {
    let hunt = ["hunt", "paxos", "--bug", "ballot-used-again", "--only-plan", "episodes", "--no-shrink", "--json"];
    let failure = splitbrain(&hunt).json()["failures"][0].take();

    let repeat = shlex::split(failure["repeat"].as_str().unwrap()).unwrap();
    let again = splitbrain(&Vec::from_iter(repeat[1..].iter().map(String::as_str).chain(["--json"])));
    assert!(again.code == 1 && again.out.contains(failure["evidence"].as_str().unwrap()), "{}", again.out);
}

/// `leader-kept` applies only to a leader that all nodes had heard from before the cut.
#[test]
fn a_siege_lets_the_cluster_settle_first() {
    let hunt = "hunt raft --bug pre-vote-ignores-leader --only-plan episodes --seeds 0..1000 --no-shrink --json";
    assert_eq!(splitbrain(&Vec::from_iter(hunt.split(' '))).json()["failures"][0]["check"], "leader-kept");
}

#[test]
fn a_protocol_that_relies_on_timing_gets_no_episodes() {
    let report = splitbrain(&["hunt", "three-phase-commit", "--seeds", "0..1", "--json"]).json();
    assert!(report["plans"].as_array().unwrap().iter().all(|row| row["plan"] != "episodes"), "{report}");
}

#[test]
fn a_cooldown_limits_how_often_a_fact_causes_a_fault() {
    let scheduled = |cooldown: &str| {
        let fault = json!({ "pause": { "whenever": "Appended", "cooldown": cooldown, "target": "n1", "for": "1ms" } });
        run("cooldown", json!({ "faults": [fault] }), &["--json"]).json()["faults"][0]["scheduled"].clone()
    };
    // The first entry is appended within half a second, and further ones every few milliseconds.
    assert_eq!([scheduled("1s"), scheduled("4s")], [10, 3]);

    let fault = json!({ "pause": { "every": "1s", "cooldown": "1s", "target": "n1" } });
    let ran = run("cooldown", json!({ "faults": [fault] }), &[]);
    assert!(ran.code == 2 && ran.err.contains("only a fault with `whenever` has a `cooldown`"), "{}", ran.err);
}

#[test]
fn quiet_clients_work_around_faults() {
    let scenario = json!({
        "protocol": "raft", "nodes": 3, "duration": "10s",
        "workload": { "quiet": "2s" }, "faults": ["pause n1 at 8s for 1ms"],
    });
    let lines = splitbrain(&["trace", &file("quiet", scenario.to_string()), "--format", "json"]).out;
    let begun =
        lines.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()).filter(|it| it["event"] == "begun");
    let times: Vec<u64> = begun.map(|line| line["time_ns"].as_u64().unwrap() / 1_000_000).collect();
    let within = |range: std::ops::Range<u64>| times.iter().filter(|time| range.contains(time)).count();

    // Busy clients begin about 200 operations in a second.
    assert!(within(1000..7600) < 15 && within(7600..8200) > 15, "{times:?}");
}

#[test]
fn quiet_needs_a_pause_and_clients_that_can_make_one() {
    let ran = run("quiet-zero", json!({ "workload": { "quiet": "0s" } }), &[]);
    assert!(ran.code == 2 && ran.err.contains("expected more than 0s"), "{}", ran.err);

    let ran = run("quiet-rate", json!({ "workload": { "quiet": "1s", "rate": 10 } }), &[]);
    assert!(ran.code == 0 && ran.err.contains("workload.quiet"), "{}", ran.err);
}

#[test]
fn most_seeds_of_a_hunt_are_quiet_unless_the_user_needs_busy_clients() {
    let quiet = |name: &str, more: &[&str]| {
        let results = folder(name).join("results");
        let hunt = ["hunt", "echo", "--all", "--seeds", "0..60", "--results", results.to_str().unwrap()];
        splitbrain(&[&hunt, more].concat());

        let files = std::fs::read_dir(&results).unwrap().map(|file| std::fs::read_to_string(file.unwrap().path()));
        let text: String = files.flatten().collect();
        let jobs: Vec<&str> = text.lines().filter(|line| line.contains("\"job\"")).collect();
        assert_eq!(jobs.len(), 60);
        jobs.iter().filter(|line| line.contains("\"quiet\"")).count()
    };
    assert!((35..55).contains(&quiet("quiet-hunt", &[])));
    assert_eq!(quiet("own-pace", &["--set", "think=10ms"]), 0);
    assert_eq!(quiet("counted-operations", &["--set", "expect.done-at-least=10"]), 0);
}

#[test]
fn the_letter_case_of_a_plan_changes_no_hunt() {
    let plans = |options: &str| {
        let hunt = ["hunt", "raft", "--seeds", "0..8", "--json"].into_iter().chain(options.split(' '));
        splitbrain(&Vec::from_iter(hunt)).json()["plans"].take()
    };
    for options in ["--only-plan episodes", "--only-plan drift", "--skip-plan churn"] {
        let (option, plan) = options.split_once(' ').unwrap();
        assert_eq!(plans(&format!("{option} {}", plan.to_uppercase())), plans(options), "{options}");
    }
}

#[test]
fn a_hunt_without_the_plan_calm_begins_with_a_plan_that_has_faults() {
    let hunt = "hunt paxos --seeds 0..1 --skip-plan calm --bug quorum-rounded-down --no-shrink --json";
    let failure = splitbrain(&Vec::from_iter(hunt.split(' '))).json()["failures"][0].take();
    assert!(failure["repeat"].as_str().unwrap().contains("--only-plan default"), "{failure}");
}
