//! Tests that the same options work in every command in which they make sense.

use crate::{TWO_LEADERS, file, folder, program, raft, splitbrain};
use serde_json::json;

const BUG: &str = "no-up-to-date-check";

#[test]
fn commands_share_their_options() {
    let scenario = "run sweep hunt lint shrink trace view cause validate profile chart bugs";
    for (option, commands) in [
        ("-o, --out", "new run hunt explore shrink trace view profile chart claims".to_owned()),
        ("-j, --jobs", "sweep hunt explore bugs shrink cause profile chart claims".to_owned()),
        ("--json", format!("{} list explain explore replay claims check", scenario.replace(" view", ""))),
        ("--set", format!("{scenario} explore")),
        ("--bug", format!("{scenario} explore")),
        ("--plan", scenario.to_owned()),
    ] {
        for command in commands.split(' ') {
            let help = splitbrain(&[command, "--help"]).out;
            assert!(help.split("Examples:").next().unwrap().contains(option), "{command} {option}");
            assert!(help.matches(&format!("\n  splitbrain {command}")).count() >= 2, "{help}");
        }
    }
    let help = splitbrain(&["--help"]).out;
    assert!(help.contains("Find failures:\n* run ") && help.contains("Understand a failure:\n  shrink "), "{help}");
}

#[test]
fn plan_and_bug_are_short_for_overrides() {
    let short = splitbrain(&["run", "raft", "--plan", "churn", "--bug", BUG, "--bug", "half-is-a-majority"]);
    let bugs = format!("config.bugs={}", json!([BUG, "half-is-a-majority"]));
    assert_eq!(short.out, splitbrain(&["run", "raft", "--set", "plan=churn", "--set", &bugs]).out);
    assert!(short.out.contains("digest"), "{}", short.err);
    assert!(splitbrain(&["run", "raft", "--bug", "no-update-check"]).err.contains(&format!("did you mean `{BUG}`")));

    let hunt = splitbrain(&["hunt", "raft", "--plan", "churn", "--seeds", "0..3", "--json"]).json();
    assert_eq!((hunt["plans"].as_array().unwrap().len(), &hunt["plans"][0]["plan"]), (1, &json!("churn")));
}

#[test]
fn a_failure_can_be_found_shrunk_and_replayed_as_json() {
    let folder = folder("options-json");
    let [out, failures] = ["shrunk.json", "failures"].map(|name| folder.join(name).to_str().unwrap().to_owned());
    let ran = splitbrain(&["hunt", "raft", "--bug", BUG, "--json", "-o", &out, "--failures", &failures]);
    let hunt = ran.json();
    assert_eq!((ran.code, &hunt["verdict"]), (1, &json!("violated")));
    assert_eq!(hunt["failures"][0]["check"], "leader-completeness");
    let written: serde_json::Value = serde_json::from_str(&std::fs::read_to_string(&out).unwrap()).unwrap();
    assert_eq!(hunt["shrunk"]["file"], written);

    let again = splitbrain(&["shrink", &out, "--json"]).json();
    assert_eq!((&again["steps"], &again["minimal"]), (&hunt["shrunk"]["steps"], &json!(true)));
    let replayed = splitbrain(&["replay", &failures, "--json"]);
    assert_eq!((replayed.code, &replayed.json()[0]["state"]), (1, &json!("still fails")));
}

#[test]
fn the_other_commands_print_json() {
    let explored = splitbrain(&["explore", "raft", "--set", "nodes=3", "--bug", "vote-not-persisted", "--json"]);
    assert_eq!((explored.code, &explored.json()["verdict"]), (1, &json!("violated")));
    assert!(explored.json()["violation"]["schedule"][0].is_string());

    assert_eq!(splitbrain(&["lint", "echo", "--seeds", "0..2", "--json"]).json()["seeds"], 2);
    let bugs = splitbrain(&["bugs", "raft", "--bug", BUG, "--starts", "1", "--no-shrink", "--json"]).json();
    assert_eq!(bugs[0]["found_by"], json!(["leader-completeness"]));
    assert_eq!(splitbrain(&["explain", "crash", "--json"]).json()[0]["name"], "crash");
    assert!(splitbrain(&["list", "claims", "--json"]).json()["claims"].to_string().contains("a-third-is-a-quorum"));

    let checked = splitbrain(&["validate", "raft", &file("options-invalid", raft("\"disc\": {}")), "--json"]);
    let [good, bad] = [0, 1].map(|place| checked.json()[place].clone());
    assert_eq!((checked.code, &good["valid"], &bad["valid"]), (2, &json!(true), &json!(false)));
    assert_eq!((&bad["errors"][0]["key"], &bad["errors"][0]["line"]), (&json!("disc"), &json!(3)));
}

#[test]
fn a_trace_can_be_written_to_a_file() {
    let path = folder("options-trace").join("trace.jsonl");
    assert_eq!(splitbrain(&["trace", TWO_LEADERS, "--json", "-o", path.to_str().unwrap()]).out, "");
    let printed = splitbrain(&["trace", TWO_LEADERS, "--format", "json"]).out;
    assert!(printed.contains("violated") && std::fs::read_to_string(path).unwrap() == printed);
}

/// No seed completes 900 operations. But a limit just above the worst of ten seeds fails only with bad luck.
#[test]
fn cause_says_when_a_failure_needs_no_luck() {
    let path = file("options-cause", raft(r#""run": { "for": "1s" }"#));
    let done = |seed: u64| splitbrain(&["run", &path, "--seed", &seed.to_string(), "--json"]).json();
    let mut runs: Vec<_> = (0..10).map(|seed| (done(seed)["clients"]["done"].as_u64().unwrap(), seed)).collect();
    runs.sort_unstable();
    let [(worst, seed), .., (best, _)] = runs[..] else { unreachable!() };
    assert!(worst < best && best < 900, "{runs:?}");

    for (limit, is_certain) in [(900, true), (worst + 1, false)] {
        let (seed, limit) = (seed.to_string(), format!("expect.done-at-least={limit}"));
        let found = splitbrain(&["cause", &path, "--seed", &seed, "--set", &limit, "--futures", "6", "--json"]).json();
        let steps = found["steps"].as_array().unwrap();
        assert_eq!(steps[0]["failing"] == 6, is_certain, "{found}");
        assert_eq!(steps.iter().all(|step| step["failing"] == 6), is_certain, "{found}");
        assert_eq!(found["conclusion"].as_str().unwrap().contains("needs no luck"), is_certain, "{found}");
    }
}

#[test]
fn colours_follow_the_environment() {
    let is_coloured =
        |name: &str| program().args(["run", "echo"]).env(name, "1").output().unwrap().stdout.contains(&0x1b);
    assert_eq!([is_coloured("CLICOLOR_FORCE"), is_coloured("NO_COLOR")], [true, false]);
}

/// `script` gives the program a terminal.
#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs `script` of util-linux"]
fn long_work_shows_a_bar_with_an_estimate_on_a_terminal() {
    let on_terminal = |options: &str| {
        let command = format!("stty cols 100; \"$PROGRAM\" sweep raft --seeds 0..600 --jobs 1 {options}");
        let mut script = std::process::Command::new("script");
        script.args(["-qc", &command, "/dev/null"]).env("PROGRAM", program().get_program()).env("TERM", "xterm");
        String::from_utf8(script.env_remove("NO_COLOR").output().unwrap().stdout).unwrap()
    };
    let shown = on_terminal("");
    assert!(shown.contains(" of 600 seeds, about "), "{shown}");
    assert!(!on_terminal("--quiet").contains(" left"));
}

#[test]
fn bug_takes_the_name_that_reports_print_for_an_inner_protocol() {
    let planted = |options: &[&str]| {
        let ran = splitbrain(&[&["run", "cp-store", "--json"], options].concat());
        assert_ne!(ran.code, 2, "{}", ran.err);
        ran.json()["bugs"].take()
    };
    let by_set = planted(&["--bug", "any-replica-reads", "--set", r#"config.raft.bugs=["no-up-to-date-check"]"#]);
    assert!(by_set.to_string().contains("raft.no-up-to-date-check"), "{by_set}");
    assert_eq!(planted(&["--bug", "raft.no-up-to-date-check,any-replica-reads"]), by_set);
}
