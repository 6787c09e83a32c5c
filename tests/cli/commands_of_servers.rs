//! Assertions and test templates in the form of Antithesis, with shell scripts as programs.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::servers::{Project, fault};
use serde_json::{Value, json};
use std::path::Path;
use std::process::Command;

/// A node with the script `server`, which only sleeps, and the commands in the folder `t`.
pub fn template(name: &str, changes: Value) -> Project {
    let scenario = json!({
        "protocol": "servers", "nodes": 1,
        "config": { "command": "./server", "ready": { "log": "up" }, "tests": "./t" },
        "workload": { "clients": 3 },
        "run": { "for": "6s" },
    });
    Project::of(name, scenario, changes).with("server", "echo up; sleep 9999")
}

fn reporting(line: &str) -> String {
    format!("echo '{line}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT")
}

fn assertion(kind: &str, condition: bool, hit: bool, must_hit: bool) -> String {
    let fields = json!({
        "assert_type": kind, "message": "all is well", "condition": condition, "hit": hit, "must_hit": must_hit,
        "details": { "order": 7 },
    });
    reporting(&json!({ "antithesis_assert": fields }).to_string())
}

#[test]
#[ignore = "needs namespaces"]
fn an_assertion_counts_in_every_process() {
    let fails = assertion("always", false, true, true);
    let action = json!([{ "action": { "at": "1s", "target": "n1", "run": "a" } }]);
    for (changes, file, script) in [
        (json!({}), "t/anytime_b", fails.clone()),
        (json!({}), "server", format!("echo up; sleep 2; {fails}; sleep 9999")),
        (json!({ "config": { "actions": { "a": "./a" } }, "faults": action }), "a", fails.clone()),
        (json!({ "config": { "cluster_setup": "./a" } }), "a", fails.clone()),
        (json!({ "config": { "tests": null, "driver": "./a" } }), "a", format!("read op; {fails}; sleep 9")),
    ] {
        let project = template("processes", changes).with("t/parallel_driver_a", "sleep 1").with(file, &script);
        let report = project.expect("run s.json", 1, "`all is well`: n1");
        assert!(report.contains(r#"{"order":7}"#), "{report}");
    }
}

#[test]
#[ignore = "needs namespaces"]
fn properties_are_judged_over_all_seeds() {
    for (script, of_run, of_sweep) in [
        (assertion("always", true, true, true), 0, 0),
        (assertion("always", false, false, true), 0, 5),
        (assertion("always", false, false, false), 0, 0),
        (assertion("sometimes", false, true, true), 0, 5),
        (assertion("reachability", true, true, true), 0, 0),
        (assertion("reachability", true, false, true), 0, 5),
        (assertion("reachability", false, false, false), 0, 0),
        (assertion("reachability", false, true, false), 1, 1),
    ] {
        let project = template("properties", json!({})).with("t/singleton_driver_a", &script);
        project.expect("run s.json", of_run, "all is well");
        project.expect("sweep s.json --seeds 0..2", of_sweep, "all is well");
        project.expect(r#"sweep s.json --seeds 0..2 --set expect.except=["all\u0020is\u0020well"]"#, 0, ", excepted");
    }

    // Each seed draws one template.
    let project = template("properties", json!({}))
        .with("t/no/singleton_driver_a", &assertion("sometimes", false, true, true))
        .with("t/yes/singleton_driver_b", &assertion("sometimes", true, true, true));
    let report = project.expect("sweep s.json --seeds 0..8", 0, "sometimes  all is well");
    assert!(report.contains("singleton_driver_a") && !report.contains("passed in 8 seeds"), "{report}");
}

#[test]
#[ignore = "needs namespaces"]
fn a_damaged_assertion_is_quoted_and_never_passes() {
    for line in [
        r#"{"antithesis_assert":{"assert_type":"always""#,
        r#"{"antithesis_assert":{"assert_type":"always","message":"m","hit":true}}"#,
        r#"{"antithesis_assert":{"assert_type":"often","message":"m","condition":true,"hit":true}}"#,
        r#"{"antithesis_assert":5}"#,
    ] {
        template("damaged", json!({})).with("t/parallel_driver_a", &reporting(line)).expect("run s.json", 4, line);
    }
}

#[test]
#[ignore = "needs namespaces"]
fn a_command_must_end_with_zero() {
    let project = template("exit", json!({})).with("t/serial_driver_a", "echo no luck; exit 3");
    assert!(project.expect("run s.json", 1, "`serial_driver_a exits with 0`: ").contains("no luck"));
    project.with("t/serial_driver_a", "sleep 9999").expect("run s.json", 3, "`serial_driver_a` has not ended");

    let project = template("exit", json!({ "faults": fault("kill", "n1") })).with("t/serial_driver_a", "sleep 3");
    project.expect("run s.json", 0, "verdict    pass");
}

#[test]
#[ignore = "needs namespaces"]
fn a_command_may_fail_on_its_own_full_disk() {
    let project = template("full", json!({ "faults": fault("disk-full", "n1"), "workload": { "think": "100ms" } }));
    project.with("t/serial_driver_a", "seq 9999 >>file").expect("run s.json", 0, "with an unknown result");
}

#[test]
#[ignore = "needs namespaces"]
fn eventually_ends_commands_that_never_do() {
    let changes = json!({
        "workload": { "clients": 2, "mix": { "anytime": 9, "parallel": 1 } },
        "expect": { "except": ["anytime_a exits with 0", "finally_a exits with 0"] },
    });
    let project = template("endless", changes)
        .with("t/anytime_a", "sleep 9999")
        .with("t/parallel_driver_a", "true")
        .with("t/eventually_a", "true")
        .with("t/finally_a", "true");
    let report = project.expect("sweep s.json --seeds 0..8", 0, "verdict    pass");
    assert_eq!(report.matches("passed in 8 seeds").count(), 2, "{report}");
}

/// Checks the order of the commands in a log. Returns those that have begun, and the most that have run at once.
fn follow(log: &str) -> (Vec<&str>, usize) {
    let (mut begun, mut running, mut most) = (Vec::<&str>::new(), Vec::new(), 0);
    let is_driver = |kind: &&str| kind.ends_with("driver");

    for (event, kind) in log.lines().filter_map(|line| line.split_once('@')?.1.split_once(' ')) {
        if event == "end" {
            running.remove(running.iter().position(|own| *own == kind).expect(log));
            continue;
        }
        if kind == "eventually" {
            running.clear();
        }

        let may_begin = match kind {
            "first" => begun.is_empty(),
            "parallel_driver" => !running.contains(&"serial_driver") && !begun.contains(&"singleton_driver"),
            "serial_driver" => !running.iter().any(is_driver) && !begun.contains(&"singleton_driver"),
            "singleton_driver" => !begun.iter().any(is_driver),
            "eventually" | "finally" => running.is_empty() && begun.iter().any(is_driver),
            _ => kind == "anytime",
        };
        let is_over = begun.contains(&"eventually") || begun.contains(&"finally");
        assert!(may_begin && !is_over && !running.contains(&"first"), "{kind} begins next to {running:?}\n{log}");
        begun.push(kind);
        running.push(kind);
        most = most.max(running.len());
    }
    (begun, most)
}

#[test]
#[ignore = "needs namespaces"]
fn the_prefixes_decide_what_runs_when() {
    let kinds = ["first", "parallel_driver", "serial_driver", "singleton_driver", "anytime", "eventually", "finally"];
    let mut project = template("prefixes", json!({ "nodes": 2 }));
    for kind in kinds.iter().chain(&["helper"]) {
        let script = format!("echo @begin {kind}; sleep 0.7; echo @end {kind}");
        project = project.with(&format!("t/{kind}_a"), &script).with(&format!("t/{kind}_b"), &script);
    }

    let log = |seed| project.expect(&format!("run s.json --seed {seed} --show logs"), 0, "verdict    pass");
    let logs: Vec<String> = (0..16).map(log).collect();
    let runs: Vec<_> = logs.iter().map(|log| follow(log)).collect();

    for (begun, _) in &runs {
        assert!(matches!(begun[..], ["first", .., "eventually" | "finally"]), "{begun:?}");
    }
    assert!(kinds.iter().all(|kind| runs.iter().any(|(begun, _)| begun.contains(kind))), "{runs:?}");
    assert!(runs.iter().any(|(_, most)| *most > 1), "{runs:?}");
}

#[test]
#[ignore = "needs namespaces"]
fn commands_wait_for_setup_complete() {
    let complete = reporting(r#"{"antithesis_setup":{"status":"complete","details":null}}"#);
    let project = template("complete", json!({})).with("t/parallel_driver_a", "test -e prepared");
    project.expect("run s.json --set config.setup_complete=true", 2, "setup_complete");

    let project = project.with("server", &format!("echo up; sleep 20; touch prepared; {complete}; sleep 9999"));
    project.expect("run s.json", 0, "verdict    pass");
    project.expect("run s.json --set config.setup_complete=false", 1, "exits with code 1");
}

#[test]
#[ignore = "needs namespaces"]
fn a_quiet_period_ends_faults_and_delays_new_ones() {
    let changes = json!({
        "nodes": 2,
        "config": { "tests": null, "roles": { "tester": { "nodes": ["n2"], "tests": "./t" } } },
        "faults": [
            { "crash": { "at": "1s", "target": "n1", "for": "8s" } },
            { "kill": { "at": "4s", "target": "n1", "for": "1s" } },
        ],
        "workload": { "script": ["2s c1 n2 run singleton_driver_a 1"] },
        "run": { "for": "10s" },
    });
    let project = template("quiet", changes).with("t/singleton_driver_a", "$ANTITHESIS_STOP_FAULTS 4");
    let log = project.expect("run s.json --show logs", 0, "a program stops all faults for 4s");
    let seconds: Vec<_> = log.lines().filter(|line| line.ends_with("n1 logs: up")).map(|line| &line[..2]).collect();
    assert_eq!(seconds, ["0.", "2.", "7."], "{log}");

    let project =
        template("quiet", json!({})).with("t/first_a", "$ANTITHESIS_STOP_FAULTS 999").with("t/serial_driver_a", "true");
    project.expect("hunt s.json --seeds 0..3", 5, "quiet periods leave a tenth of the time to faults");
}

#[test]
#[ignore = "needs namespaces"]
fn a_test_in_rust_passes_only_with_the_hunt() {
    let project = template("caller", json!({}));
    let (caller, folder) = (project.0.join("caller"), project.0.clone());
    std::fs::rename(folder.join("s.json"), folder.join("scenario.json")).unwrap();
    assert!(
        Command::new("rustc")
            .args(["--test", "examples/callers/faults.rs", "-o"])
            .arg(&caller)
            .status()
            .unwrap()
            .success()
    );

    let programs = Path::new(env!("CARGO_BIN_EXE_splitbrain")).parent().unwrap();
    let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap());
    let passes =
        || crate::as_of_user(&caller).current_dir(&folder).env("PATH", &path).output().unwrap().status.success();

    let project = project.with("t/serial_driver_a", "true");
    assert!(passes());
    project.with("t/serial_driver_a", "false");
    assert!(!passes());
}

#[test]
fn mistakes_in_a_template_are_named() {
    let project = template("template", json!({}));
    project.expect("validate s.json", 2, "`config.tests`");
    let project = project.with("t/helper_a", "");
    project.expect("validate s.json", 2, "parallel_driver_");
    let project = project.with("t/parallel_driver_a", "").with("t/paralel_driver_b", "");
    project.expect("validate s.json", 0, "paralel_driver_b");
    project.expect("validate s.json --set config.driver=sh", 2, "cannot be combined");

    std::fs::write(project.0.join("t/first_c"), "").unwrap();
    project.expect("validate s.json", 2, "chmod +x");
}

#[test]
fn a_compose_file_gets_the_matching_keys() {
    let project = template("compose", json!({}));
    for text in [
        "services:\n  db:\n    image: postgres\n",
        "\u{feff}# a shop\r\nversion: '3.8'\r\nservices: # all\r\n    \"db\":\r\n        build: .\r\n",
        r#"{ "services": { "db": { "image": "postgres" } } }"#,
    ] {
        std::fs::write(project.0.join("stack.yml"), text).unwrap();
        let error = project.expect("hunt stack.yml", 2, "this is a Compose file");
        assert!(error.contains(r#""db": { "nodes": ["n1"]"#) && error.contains("-> ready"), "{error}");
    }
}

#[test]
fn a_request_cannot_name_a_command() {
    let requesting = |op: &str| {
        let faults = json!([{ "request": { "at": "1s", "target": "n1", "op": op } }]);
        template("requested", json!({ "faults": faults })).with("t/parallel_driver_a", "sleep 1")
    };
    requesting("run parallel_driver_a").expect("validate s.json", 2, "unknown operation `run parallel_driver_a`");
}
