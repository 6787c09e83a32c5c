//! The hunt for servers tries the likely bugs first, and its evidence names the guilty call.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::commands_of_servers::template;
use super::hunts_of_servers::{compiled, ledger, quorum, records};
use super::servers::Project;
use serde_json::{Value, json};
use std::path::PathBuf;

fn compactor(name: &str, mistake: &str) -> Project {
    let project = compiled(quorum(name, ""), "compactor", include_str!("servers/compactor.c"));
    let path = project.0.join("s.json");
    let scenario = std::fs::read_to_string(&path).unwrap();
    std::fs::write(path, scenario.replace(r#""./quorum ""#, &format!(r#""./compactor {mistake}""#))).unwrap();
    project
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_thread_stalls_goes_on_and_is_restarted_and_why_names_its_call() {
    let project = compactor("races", "races");
    for first in [0, 1000, 2000] {
        let hunt = format!("hunt s.json --no-shrink --set disk.sync=1ms --seeds {first}..{}", first + 80);
        let report = project.expect(&hunt, 1, "stall before");
        let repeat = report.lines().find_map(|line| line.split_once("  repeat   splitbrain run ")).unwrap().1;

        let why = project.expect(&format!("trace --why {}", repeat.replace('\'', "")), 1, "the new size 0 of journal");
        let names_call = |line: &str| line.contains("destroys bytes") && line.contains("resize journal in compact");
        assert!(why.lines().any(names_call), "{why}");
    }
    compactor("locks", "").expect("hunt s.json --set disk.sync=1ms --seeds 0..80", 0, "verdict    pass");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn the_power_can_fail_long_after_an_error_in_a_rare_call() {
    let project = ledger("late", "gives-up-syncing", json!({}));
    for first in [0, 1000, 2000] {
        let report = project.expect(&format!("hunt s.json --no-shrink --seeds {first}..{}", first + 120), 1, "error");
        assert!(report.contains("checkpoint in checkpoint") && report.contains(r#"{"crash":"#), "{report}");
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_loss_of_data_comes_before_a_failure_of_the_first_start() {
    let both = ledger("both starts", "trusts-header rewrites-in-place", json!({}));
    for first in [0, 1000, 2000] {
        both.expect(&format!("hunt s.json --no-shrink --seeds {first}..{}", first + 200), 1, "currentLog in rewrite");
    }
    ledger("first start", "trusts-header", json!({})).expect("hunt s.json --no-shrink", 1, "the header is damaged");
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_race_between_messages_comes_early() {
    let command = "python3 ./saga.py ${name}";
    let services = json!({ "nodes": ["n1", "n2", "n3"], "command": command, "ready": { "log": "ready" } });
    let scenario = json!({
        "protocol": "servers", "nodes": 4, "duration": "10s", "workload": { "clients": 1, "think": "3s" },
        "config": {
            "timeout": "100ms", "recovery": "10s",
            "roles": { "services": services, "test": { "nodes": ["n4"], "tests": "./t" } },
        },
    });
    let project = Project::of("saga", scenario, json!({})).with("t/eventually_nothing_held", "");
    std::fs::write(project.0.join("saga.py"), include_str!("servers/saga/service.py")).unwrap();
    std::fs::write(project.0.join("t/eventually_nothing_held"), include_str!("servers/saga/check.py")).unwrap();

    project.expect("hunt s.json --no-shrink --seeds 0..60", 1, "violated a cancelled order holds nothing");
}

#[test]
#[ignore = "needs namespaces"]
fn the_users_checks_judge_every_seed() {
    // The runs of a hunt are far shorter than the pause between two commands.
    let changes = json!({ "config": { "timeout": "100ms" }, "workload": { "clients": 1, "think": "3s" } });
    for (prefixes, judge) in [
        (&["eventually"][..], "eventually"),
        (&["anytime"], "anytime"),
        (&["anytime", "eventually"], "eventually"),
        (&["serial_driver"], "serial_driver"),
        (&["serial_driver", "anytime"], "anytime"),
    ] {
        let add = |project: Project, prefix: &&str| project.with(&format!("t/{prefix}_a"), "true");
        let project = prefixes.iter().fold(template(&prefixes.join(" "), changes.clone()), add);
        let report = project.expect("hunt s.json --seeds 0..20", 0, "verdict    pass");
        let line = report.lines().find(|line| line.contains(&format!("{judge}_a exits with 0"))).unwrap();
        assert!(line.contains("passed in 20 seeds"), "{prefixes:?}: {report}");
    }

    // An `eventually_` may rely on a driver. Short runs wait for one, but a plan has its own length.
    let project = template("driver eventually", changes).with("t/parallel_driver_a", "true");
    let project = project.with("t/eventually_a", "true");
    project.expect("hunt s.json --seeds 0..20 --results stored", 0, "verdict    pass");
    let records = records(&project);
    let short = Vec::from_iter(records.iter().filter(|record| record["result"]["plan"] == "short runs"));
    assert!(short.len() > 10);
    for record in short {
        for command in ["parallel_driver_a", "eventually_a"] {
            assert_ne!(record["result"]["sometimes"][format!("{command} exits with 0")]["held"].as_u64().unwrap(), 0);
        }
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_control_is_shared_if_its_faults_can_show_another_bug() {
    // Only failures of one check can pass for each other.
    let one_check = json!({ "expect": { "except": ["writes-survive"] } });
    let project = ledger("two bugs", "never-syncs rewrites-in-place", one_check);
    project.expect("hunt s.json --all --no-shrink --seeds 0..20 --failures found", 1, "new        found/");

    let paths = Vec::from_iter(std::fs::read_dir(project.0.join("found")).unwrap().map(|it| it.unwrap().path()));
    let has = |path: &PathBuf, part: &str| std::fs::read_to_string(path).unwrap().contains(part);
    let shared = || Vec::from_iter(paths.iter().filter(|path| has(path, r#""shared": true"#)));
    assert!(shared().is_empty(), "the runs with a kill have no power failure");

    // Now the other bug needs no more than a kill anywhere.
    for path in &paths {
        let mut file: Value = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
        if file["cause"]["fault"] == "power-failure" {
            file["cause"] = json!({ "fault": "kill" });
            std::fs::write(path, file.to_string()).unwrap();
        }
    }
    project.expect("replay found --accept known --search 1", 0, "still fails");
    assert!(!shared().is_empty() && shared().iter().all(|path| has(path, r#""site""#)));
}
