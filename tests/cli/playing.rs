//! Tests interventions through the server of `play` and through `run --what-if`.

use crate::served::Served;
use crate::{file, folder, raft, splitbrain};
use serde_json::{Value, json};

fn intervention(branch: u64, words: &str) -> Value {
    json!({ "intervene": { "branch": branch, "now": 0, "words": words } })
}

/// Makes one intervention after another, and returns the last branch.
fn grow(served: &Served, all: &[&str]) -> u64 {
    all.iter().fold(0, |branch, words| served.ask(&intervention(branch, words))["branch"].as_u64().unwrap())
}

fn saved(served: &Served, branch: u64) -> String {
    let name = format!("branch-{branch}-of-{}", served.host.replace(':', "-"));
    file(&name, served.post(&json!({ "save": { "branch": branch } })).body)
}

fn past(scenario: &str) -> Vec<String> {
    let trace = splitbrain(&["trace", scenario, "--until", "1s", "--format", "json"]);
    assert!(trace.out.lines().count() > 20, "{}", trace.err);
    // Every selection of a trace includes the violation.
    let is_past = |line: &&str| serde_json::from_str::<Value>(line).unwrap()["time_ns"].as_u64() < Some(1_000_000_000);
    trace.out.lines().filter(is_past).map(str::to_owned).collect()
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_branch_of_every_protocol_keeps_its_past_and_repeats_from_its_file() {
    for entry in splitbrain::registry::built_in() {
        let served = Served::start(&[entry.name, "--set", "run.for=2s", "--plan", "default", "--seed", "5"]);
        let request = format!("request n1 {} at 1s", entry.family.operations[0]);
        let faults = ["crash n1 at 1.1s", "pause n2 at 1.1s", "isolate n2 at 1.2s", "restart n1 at 1.3s"];
        let repairs = ["resume n2 at 1.4s", "heal n1 n2 at 1.5s", "heal at 1.6s"];
        let mut branch = grow(&served, &[&[&*request][..], &faults, &repairs].concat());

        // Some bugs need a setting.
        let plant = |bug| served.post(&intervention(branch, &format!("plant {bug} at 1.9s"))).status == 200;
        let is_planted = entry.bugs.iter().map(|bug| bug.name).any(plant);
        assert!(is_planted || entry.bugs.is_empty(), "{}", entry.name);
        branch += u64::from(is_planted);

        let (path, out) = (saved(&served, branch), folder(&format!("branch-of-{}", entry.name)));
        assert!(past(&path) == past(&saved(&served, 0)), "{}: the past has changed", entry.name);

        let ran = splitbrain(&["run", &path, "--out", out.to_str().unwrap()]);
        assert!(served.post(&json!({ "show": { "branch": branch } })).body.contains(ran.value("digest")), "{path}");
        assert!(!ran.err.contains("are off"), "{}: {}", entry.name, ran.err);
        let replayed = splitbrain(&["run", out.join("scenario/5/schedule.json").to_str().unwrap()]);
        assert_eq!(replayed.value("digest"), ran.value("digest"), "{}", entry.name);
    }
}

#[test]
fn repairs_end_faults_that_would_last_forever() {
    for (fault, repair) in [
        ("crash n1,n2", "restart n2"),
        ("pause n1,n2", "resume n1"),
        ("cut n1,n2 n2,n3", "heal"),
        ("cut n1,n2 n2,n3", "heal n3 n1"),
    ] {
        let served = Served::start(&["raft", "--set", "run.for=3s"]);
        let branch = grow(&served, &[&format!("{fault} at 1s for forever"), &format!("{repair} at 2s")]);
        let codes = [branch - 1, branch].map(|branch| splitbrain(&["run", &saved(&served, branch)]).code);
        assert_eq!(codes, [3, 0], "{repair}");
    }
}

#[test]
fn an_intervention_replaces_later_ones_and_can_be_undone() {
    let served = Served::start(&["raft"]);
    let branch = grow(&served, &["crash n1 at 1s", "restart n1 at 3s", "pause n2 for 1s at 2s"]);
    let about = served.ask(&json!({ "save": { "branch": branch } }))["about"].take();
    assert_eq!(about, "A branch of raft: crash n1 at 1s; pause n2 for 1s at 2s");

    let undo = |branch| served.post(&json!({ "undo": { "branch": branch } }));
    assert_eq!([undo(2).body, undo(3).body], [r#"{"branch":1}"#; 2]);
    assert_eq!([undo(3).status, undo(0).status], [400; 2]);
}

#[test]
fn a_hunt_finds_a_failure_in_the_future_only_if_there_is_a_bug() {
    let served = Served::start(&["raft", "--set", "run.for=5s"]);
    let hunt = |branch: u64| {
        let ask = |first| served.ask(&json!({ "hunt": { "branch": branch, "now": 1_000_000_000, "first": first } }));
        (0..100).step_by(10).find_map(|first| ask(first)["found"]["branch"].as_u64())
    };
    assert_eq!(hunt(0), None);

    let path = saved(&served, hunt(grow(&served, &["plant no-up-to-date-check at 1s"])).unwrap());
    assert_eq!(splitbrain(&["run", &path]).value("verdict"), "violated");
    assert!(past(&path) == past(&saved(&served, 0)));
}

#[test]
fn a_fault_can_react_to_facts_from_some_time_on() {
    let faults =
        r#""faults": [{ "pause": { "at": "1s", "whenever": "Committed x50", "target": "n1", "for": "1ms" } }]"#;
    let path = file("whenever-at", raft(faults));
    assert!(past(&path) == past("raft"));
    assert!(splitbrain(&["trace", &path, "--until", "2s"]).out.matches("pause n1 begins").count() > 1);
}

#[test]
fn a_value_that_is_written_twice_is_no_violation() {
    let served = Served::start(&["dynamo/strict-quorums"]);
    let branch = grow(&served, &["request n1 put k1 5 at 500ms", "request n2 put k1 5 at 600ms"]);
    let ran = splitbrain(&["run", &saved(&served, branch)]);
    assert!(ran.code == 0 && ran.out.contains("n2 answers c"), "{}", ran.out);
}

#[test]
fn a_request_that_no_workload_draws_raises_no_false_alarm() {
    let run = |protocol: &str, op: &str| {
        let fault = format!("faults+={}", json!({ "request": { "at": "50ms", "target": "n1", "op": op } }));
        let mix = (protocol == "2pc").then_some(r#"--set=workload.mix={"audit":1,"walk":1}"#);
        let more = ["--set=workload.think=300ms", "--set=run.for=3s"];
        splitbrain(&[&["run", protocol, "--set", &fault], mix.as_slice(), &more].concat())
    };

    for op in ["add a1 -5", "relink r1/8 2 5", "relink r1/8 2 4; relink r2/8 3 2; relink r3/8 4 3"] {
        let ran = run("2pc", op);
        assert!(ran.code == 0 && ran.out.contains("committed"), "{op}: {}{}", ran.out, ran.err);
    }
    for (protocol, op, says) in
        [("dynamo", "put k1 5 read=n3:90", "expected `put k1 5`"), ("ap-store", "final-read", "end of a run")]
    {
        let ran = run(protocol, op);
        assert!(ran.code == 2 && ran.err.contains(says), "{op}: {}", ran.err);
    }
}

#[test]
fn the_story_tells_of_a_dropped_message_and_ends_with_the_violation() {
    let served = Served::start(&["raft"]);
    let ran = splitbrain(&["run", &saved(&served, grow(&served, &["drop n1 -> n2 AppendEntries#9"]))]);
    assert!(ran.out.contains("a message from n1 to n2 is dropped") && !ran.out.contains("no fault"), "{}", ran.out);

    let ran = splitbrain(&["run", "sharded-log/bugs/deleted-when-sent"]);
    assert!(ran.out.rfind("stops serving").unwrap() < ran.out.find("which ends the run").unwrap(), "{}", ran.out);
}

#[test]
fn the_number_of_a_guest_does_not_disturb_a_schedule() {
    let served = Served::start(&["raft", "--set", "workload.deadline=500ms", "--set", "run.for=3s"]);
    let path = saved(&served, grow(&served, &["request n1 put at 500ms", "crash all at 1s"]));
    let schedule = splitbrain(&["trace", &path, "--format", "schedule"]).out;

    assert!(schedule.contains("give-up c1#"));
    let [one, other] = [path, file("guest-schedule", schedule)].map(|path| splitbrain(&["run", &path]));
    assert_eq!(one.value("digest"), other.value("digest"));
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn what_if_takes_the_same_words() {
    for (scenario, words, shows) in [
        ("raft", "crash n1 at 3s", "n1    crashes"),
        ("raft", "Pause leader for 1s at 1s", "pause leader begins"),
        ("raft", "cut n1->n2 at 1s", "links cut: n1 -> n2"),
        ("raft", "request n2 get k1 at 1s", "begins c5#1: get k1"),
        ("raft/leader-crash", "restart all at 2100ms", "starts"),
        ("two-phase-commit", "cut coordinator->n2 at 1s", "links cut: n1 -> n2"),
        ("two-phase-commit", "crash coordinator at 1s", "n1    crashes"),
    ] {
        let ran = splitbrain(&["run", scenario, "--what-if", words]);
        let is_shown = ran.out.lines().any(|line| line.starts_with('+') && line.contains(shows));
        assert!(ran.code == 0 && is_shown, "{words}: {}{}", ran.out, ran.err);
    }

    for (words, says) in [
        ("crash n1", "does not say when"),
        ("crsh n1 at 1s", "did you mean `crash`"),
        ("crash n9 at 1s", "expected n1 to n3"),
        ("heal n1 n9 at 1s", "expected n1 to n3"),
        ("crash n1 at 11s", "not before the faults end"),
        ("restart n1 at 1s for 1s", "a restart takes no time"),
        ("request all get at 1s", "expected a single node"),
        ("request n1 fly at 1s", "`fly`"),
        ("plant moths at 1s", "`moths`"),
        ("crash coordinator at 1s", "unknown name `coordinator`"),
        ("crash n1 at 1s for ages", "`ages`"),
    ] {
        let ran = splitbrain(&["run", "raft", "--what-if", words]);
        assert!(ran.code == 2 && ran.err.contains(says), "{words}: {}", ran.err);
    }
}

#[test]
fn the_server_answers_only_its_own_page() {
    let served = Served::start(&["echo"]);
    let valid = served.request(r#"{"save":{"branch":0}}"#);
    let (origin, other_token) =
        (format!("Origin: http://{}\r\n", served.host), Served::start(&["echo"]).target.clone());
    assert!(served.host.starts_with("127.0.0.1:"));

    for (part, instead, status) in [
        ("127.0.0.1", "localhost", 200),
        (&*served.target, "/", 403),
        (&served.target, "/?token=", 403),
        (&served.target, &other_token, 403),
        ("127.0.0.1", "localhost.example", 403),
        (&served.host, "127.0.0.1:1", 403),
        (&origin, "", 403),
        (&origin, "Origin: null\r\n", 403),
        (&origin, "Origin: http://127.0.0.1:1\r\n", 403),
        ("/?", "/../Cargo.toml?", 404),
        ("POST", "PUT", 405),
        ("Connection", &format!("Long: {}\r\nConnection", "x".repeat(9000)), 400),
    ] {
        assert_eq!(served.send(&valid.replace(part, instead)).status, status, "{part} -> {instead}");
    }

    let get = served.request("").replace("POST", "GET").replace(&origin, "");
    assert!(served.send(&get).head.contains("default-src 'none'; script-src 'nonce-"));
    assert_eq!(served.send(&get.replace(&served.target, "/")).status, 403);
}

#[test]
fn the_server_takes_nothing_but_short_interventions() {
    let served = Served::start(&["raft"]);
    assert_eq!(served.post(&intervention(0, &"x".repeat(5000))).status, 413);

    for request in [
        json!({ "save": { "branch": 0, "path": "x.json" } }),
        json!({ "show": { "branch": 7 } }),
        json!({ "hunt": { "branch": 0, "now": u64::MAX, "first": 0 } }),
        json!({ "intervene": { "branch": 0, "now": u64::MAX, "words": "crash n1" } }),
        intervention(0, ""),
        intervention(0, "config.heartbeat=1ms"),
        intervention(0, r#"{"crash":{"at":"1s","target":"n1"}}"#),
        intervention(0, r#"crash n1","config":{"batch":1},"name":"x"#),
    ] {
        assert_eq!(served.post(&request).status, 400, "{request}");
    }
    assert_eq!(grow(&served, &["crash n1"]), 1);

    let taken = splitbrain(&["play", "raft", "--port", served.host.split(':').nth(1).unwrap()]);
    assert!(taken.code == 2 && taken.err.contains("try another `--port`"), "{}", taken.err);
}
