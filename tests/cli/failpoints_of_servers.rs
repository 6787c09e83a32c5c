//! Failpoints, and the hunt that places them. The server is `servers/register.c`, without frame pointers.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::servers::Project;
use super::{Ran, program};
use serde_json::{Value, json};
use std::process::Command;

pub fn register(name: &str, mistakes: &str, changes: Value) -> Project {
    let scenario = json!({
        "about": "x", "protocol": "servers", "nodes": 1,
        "config": { "command": format!("./a.out {mistakes}"), "driver": "./a.out driver" },
        "workload": { "clients": 1, "keys": 1, "think": "100ms" },
        "run": { "for": "6s" },
    });
    let mut changes = changes;
    changes["config"]["operations"] = json!(["get", "put"]);

    let project = Project::of(&format!("failpoints {name}"), scenario, changes);
    std::fs::write(project.0.join("register.c"), include_str!("servers/register.c")).unwrap();
    let flags = ["-O1", "-fomit-frame-pointer", "-Wall", "-Wextra", "-Werror", "-pthread", "register.c"];
    assert!(Command::new("cc").args(flags).current_dir(&project.0).status().unwrap().success());
    project
}

fn with(command: &str, failpoint: Value) -> String {
    format!("{command} s.json --set faults={}", json!([{ "failpoint": failpoint }]))
}

fn three_writes() -> Value {
    let script = ["500ms c1 n1 put k1 1", "1500ms c2 n1 put k1 2", "5500ms c3 n1 put k1 3"];
    json!({ "workload": { "clients": 3, "script": script } })
}

/// Returns the lines of the server until the faults end, each after its second.
fn log(project: &Project, failpoint: Value) -> String {
    let text = project.expect(&with("run --show logs", failpoint), 0, "verdict    pass");
    let lines = text
        .lines()
        .filter_map(|line| line.split_once(" n1 logs: "))
        .filter(|(time, line)| *time < "6" && !line.starts_with("driver"));
    lines.map(|(time, line)| format!("{} {line}", &time[..1])).collect::<Vec<_>>().join(", ")
}

#[test]
fn a_failpoint_that_can_never_strike_is_rejected() {
    let project = Project::new("failpoints bad", "", json!({ "config": { "command": "sh", "driver": "sh" } }));
    for (failpoint, part) in [
        (json!({ "does": "kill" }), "at least one of `call`"),
        (json!({ "does": "kil", "call": "sync" }), "did you mean `kill`"),
        (json!({ "does": "kill", "place": "save" }), "--show places"),
        (json!({ "does": "kill", "file": "/run/node/log" }), "within the data folder"),
        (json!({ "does": "kill", "call": "send", "file": "log" }), "has no file"),
        (json!({ "does": "kill", "call": "sync", "line": "x" }), "only the call `log`"),
        (json!({ "does": "kill", "call": "sync", "choice": 1 }), "only `crash`"),
        (json!({ "does": "error", "call": "sync", "side": "after" }), "expected `before`"),
        (json!({ "does": "stall", "call": "sync", "for": "forever" }), "expected a time"),
    ] {
        project.expect(&with("validate", failpoint), 2, part);
    }

    let valid = with("validate", json!({ "does": "kill", "call": "fsync" }));
    project.expect(&valid, 0, "valid");
    project.expect(&valid.replace("s.json", "raft"), 2, "only the protocol `servers`");
}

#[test]
fn no_key_for_unsynced_changes_is_ignored() {
    let project = Project::new("crash keys", "", json!({ "config": { "command": "sh", "driver": "sh" } }));
    for (scenario, keys, code, part) in [
        ("s.json", r#""unsynced":"torn""#, 0, "`faults[0].crash.unsynced` acts like `any`"),
        ("s.json", r#""unsynced":"any","choice":"none""#, 2, "leave one of the two out"),
        ("s.json", r#""unsynced":"Lost","choice":"data""#, 2, "leave one of the two out"),
        ("s.json", r#""unsynced":null,"choice":"Data""#, 0, "valid"),
        ("raft", r#""choice":"none""#, 2, "expected `unsynced` for `raft`"),
        ("raft", r#""unsynced":"lost""#, 0, "valid"),
    ] {
        let faults = format!(r#"faults=[{{"crash":{{"at":"1s","target":"n1",{keys}}}}}]"#);
        project.expect(&format!("validate {scenario} --set {faults}"), code, part);
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_failpoint_strikes_exactly_at_its_call() {
    let project = register("exact", "", three_writes());
    for (does, side, choice, value) in [
        ("kill", "before", None, 1),
        ("kill", "after", None, 2),
        ("crash", "after", Some(0), 1),
        ("crash", "after", Some(2), 2),
    ] {
        let failpoint =
            json!({ "does": does, "side": side, "file": "value", "skip": 2, "choice": choice, "for": "3s" });
        assert_eq!(log(&project, failpoint), format!("0 recovered 0, 1 tick, 4 recovered {value}, 5 tick"));
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_stall_holds_one_thread_and_a_pause_all() {
    let project = register("stall", "", three_writes());
    let held = |does| json!({ "at": "1s", "does": does, "call": "write", "for": "3s" });
    assert_eq!(log(&project, held("stall")), "0 recovered 0, 1 tick, 2 tick, 3 tick, 4 tick, 5 tick");
    assert_eq!(log(&project, held("pause")), "0 recovered 0, 1 tick, 4 tick, 5 tick");
    project.expect(&with("run", held("stall")), 0, "1 with an unknown result");

    let ticker = json!({ "does": "stall", "line": "tic", "side": "after", "for": "3s" });
    assert_eq!(log(&project, ticker), "0 recovered 0, 1 tick, 5 tick");

    // Without `for`, it ends with the faults, or the clients would stall.
    register("stall", "", json!({})).expect(
        &with("run", json!({ "at": "3s", "does": "pause", "call": "send" })),
        0,
        "pass",
    );
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_server_may_exit_after_an_error() {
    let project = register("error", "", three_writes());
    for call in ["write", "sync", "rename"] {
        let log = log(&project, json!({ "at": "1s", "does": "error", "call": call }));
        assert!(log.contains(call) && log.contains("Input/output error, 2 recovered 1"), "{log}");
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn all_nodes_can_lose_power_at_a_call_of_an_interpreted_program() {
    let project = Project::new("failpoints all", "safe", json!({ "nodes": 3 }));
    project.expect("run s.json --show places", 0, "sync . following a rename (python");
    for (does, crashes) in [("crash", 1), ("crash-all", 3)] {
        let trace =
            project.expect(&with("trace", json!({ "does": does, "call": "rename", "for": "1s" })), 0, "failpoint");
        assert_eq!(trace.matches(" crashes").count(), crashes);
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn callers_tell_places_apart_and_arming_changes_nothing() {
    let project = register("places", "gap", json!({}));
    let plain = project.expect("run s.json --show places", 0, "rename value in save < main (a.out)");
    let place = plain.lines().find(|line| line.ends_with("rename value in save < checkpoint < main (a.out)")).unwrap();
    project.expect(&with("run", json!({ "does": "kill", "place": place[..9], "for": "1s" })), 1, "the value is gone");

    let named = |function| json!({ "does": "kill", "call": "rename", "function": function, "for": "1s" });
    project.expect(&with("run --out out", named("checkpoint")), 1, "kill before rename value in save < checkpoint");
    project.expect("run out/s/0/schedule.json", 1, "the value is gone");

    let idle = project.expect(&with("run", named("chekpoint")), 5, "had no effect");
    assert!(idle.contains(plain.lines().find(|line| line.starts_with("digest")).unwrap()), "{idle}");
    let sound = register("misspelt", "", json!({}));
    sound.expect(&with("hunt --seeds 0..2", named("chekpoint")), 5, "a call reaches the failpoint");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn the_hunt_strikes_again_during_a_recovery() {
    let project = register("twice", "repair", json!({ "config": { "durable": false } }));
    let report = project.expect("hunt s.json --out small.json --failures found", 1, "1 node, 2 faults");
    assert!(report.contains("in save < repair < main") && report.contains(" hit by "), "{report}");

    project.expect("run small.json --twice", 0, "as expected");
    project.expect("replay found", 1, "the run is the same");
    let repeat = report.lines().find_map(|line| line.strip_prefix("  repeat   splitbrain ")).unwrap();
    let repeated = program().current_dir(&project.0).args(shlex::split(repeat).unwrap()).output().unwrap();
    assert!(Ran::from(repeated).out.contains("the value is gone"), "{repeat}");

    project.expect("hunt s.json --no-failpoints --seeds 0..60", 0, "verdict    pass");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn the_hunt_goes_on_past_a_known_failure() {
    // The growth of an empty table is safe. Which growth the hunt tries depends on the host, so none may be that one.
    let files = json!({ "table": "\0".repeat(8), "value": "" });
    let project = register("known", "gap growth", json!({ "config": { "files": files } }));
    let hunt = || project.expect("hunt s.json --no-shrink --failures found", 1, "new        found/");
    let causes = |report: String| ["the value is gone", "the table is too short"].map(|cause| report.contains(cause));
    assert!(causes(hunt()).contains(&false));
    assert_eq!(causes(hunt()), [true, true]);
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_correct_server_passes_alike_with_any_threads_and_from_stored_results() {
    let project = register("correct", "", json!({}));
    let hunt = |options| project.expect(&format!("hunt s.json --seeds 0..80 --json {options}"), 0, "\"hit\"");
    let report = hunt("--jobs 1");
    for options in ["--jobs 3", "--results stored", "--results stored"] {
        assert_eq!(hunt(options), report);
    }
    project.expect("hunt s.json --time 1ms", 0, "then the time was over");

    project.expect("hunt s.json --seeds 0..1", 0, "10 kinds of faults got no turn");
    assert!(!report.contains("no turn"), "{report}");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn the_hunt_says_at_once_that_a_run_is_undecided() {
    let config = json!({ "restart": { "command": "./again" } });
    let project = register("undecided", "", json!({ "config": config })).with("again", "kill -STOP $$");

    let hunt = program().current_dir(&project.0).args(["hunt", "s.json", "--seeds", "0..4"]).output();
    let Ran { code, err, .. } = hunt.unwrap().into();
    assert!(code == 4 && err.matches("a run is undecided").count() == 1 && err.contains("SIGSTOP"), "{err}");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn shards_without_given_seeds_can_be_merged() {
    let project = register("shards", "", json!({ "config": { "restart": { "command": "false" } } }));
    for shard in ["1/2", "2/2"] {
        project.expect(&format!("hunt s.json --no-shrink --results stored --shard {shard}"), 1, "keeps-running");
    }
    project.expect("merge stored", 1, "--seeds 0..100");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn faults_fit_into_a_given_length() {
    let project = register("length", "", json!({ "config": { "restart": { "command": "false" } } }));
    project.expect("hunt s.json --no-shrink --seeds 0..4 --set run.for=500ms", 1, "violated keeps-running");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_server_that_does_not_come_up_hides_no_other_stall() {
    let config = json!({ "ready": { "log": "recovered" }, "restart": { "command": "./again" } });
    let again = "[ $(($(od -An -N1 -tu1 /dev/urandom) % 2)) = 0 ] && echo recovered; exec sleep 1000";
    let project = register("stalls", "", json!({ "config": config })).with("again", again);

    let report = project.expect("hunt s.json --all --no-failpoints --seeds 0..24", 3, "n1: is not ready");
    assert!(report.contains("n1: is ready"), "{report}");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_check_that_always_fails_hides_no_other() {
    let report = |check| format!("echo '{}'", json!({ "type": "violation", "check": check, "text": "x" }));
    let driver = format!("while read line; do {}; {}; done", report("first"), report("second"));
    let project = register("hidden", "", json!({ "config": { "driver": "./driver" } })).with("driver", &driver);

    assert!(!project.expect("hunt s.json --all --seeds 0..2", 1, "violated first").contains("violated second"));
    project.expect("hunt s.json --all --seeds 0..8", 1, "violated second");
}
