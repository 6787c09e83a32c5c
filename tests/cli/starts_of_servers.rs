//! How the hunt for servers starts programs: from snapshots, and cold. The servers are in `servers`.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::hunts_of_servers::{ledger, records};
use super::inspection_of_servers::shell;
use super::servers::Project;
use serde_json::{Value, json};
use splitbrain_scenario::{RunOptions, Scenario};
use std::collections::BTreeSet;

/// Requires that single runs, which never use a snapshot, have the digests of these short runs of a hunt.
fn repeat_cold(project: &Project, records: &[Value]) {
    for record in records {
        let (job, digest) = (&record["result"]["job"], record["digest"].as_str().unwrap());
        let (seed, edit) = (&job["seed"], &job["edit"]);
        let mut sets = vec![format!("run.for={}", edit["length"].as_str().unwrap())];
        sets.extend(["run.after_faults=0s", "run.survivors=all"].map(str::to_owned));
        // A space would end the argument.
        let faults = edit["faults"].as_array().unwrap().iter();
        sets.extend(faults.map(|fault| format!("faults+={fault}").replace(' ', "\\u0020")));
        sets.extend(edit["reads_first"].as_bool().map(|value| format!("config.reads_first={value}")));
        sets.extend(edit["reads_from"].as_str().map(|value| format!("config.reads_from={value}")));
        sets.extend(job["boot_seed"].as_u64().map(|value| format!("config.boot_seed={value}")));
        project.expect(
            &format!("run s.json --seed {seed} --swarm --only-plan calm --set {}", sets.join(" --set ")),
            0,
            digest,
        );
    }
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn snapshots_change_no_digest_and_give_each_driver_its_own_random_numbers() {
    for (name, driver) in [("warm", ""), ("eager", "eager")] {
        let config = json!({ "driver": format!("python3 -S ./chatty.py {driver}"), "durable": false });
        let project = ledger(name, "", json!({ "config": config, "workload": { "clients": 3, "think": "100ms" } }));

        project.expect("hunt s.json --seeds 0..5 --results stored --no-failpoints", 0, "pass");
        repeat_cold(&project, &records(&project)[2..]);

        let log = project.expect("run s.json --show logs", 0, "I am");
        let names = Vec::from_iter(log.lines().filter_map(|line| line.split("I am ").nth(1)?.split(' ').next()));
        assert!(names.len() > 1 && BTreeSet::from_iter(&names).len() == names.len(), "{log}");
    }
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn a_driver_with_a_timeout_of_its_own_stays_alive() {
    let stall = json!({ "failpoint": { "at": "1s", "does": "stall", "call": "sync", "for": "2500ms" } });
    let project = ledger("alive", "", json!({ "faults": [stall], "config": { "driver": "python3 -S ./chatty.py" } }));
    let starts =
        |options| project.expect(&format!("run s.json --show logs{options}"), 0, "pass").matches("I am").count();
    assert!(starts("") > 1);
    assert_eq!(starts(" --set config.driver_timeout=2100ms"), 1);
}

/// A server that takes long to start, and then prints one random number. With `exec`, it is the only process.
fn slow_starter(name: &str, exec: &str) -> Project {
    let config = json!({ "cluster_setup": "true", "driver": "python3 -S ./chatty.py" });
    let project = ledger(name, "", json!({ "config": config, "workload": { "clients": 2, "think": "100ms" } }));
    let start = "for n in $(seq 1000); do : </dev/null; done; od -An -N4 -tx4 /dev/urandom | sed 's/^/drew/'";
    let script = format!(r#"{start}; {exec} "$(dirname "$0")/ledger"; exit"#);

    let mut scenario: Value = serde_json::from_slice(&std::fs::read(project.0.join("s.json")).unwrap()).unwrap();
    scenario["config"]["command"] = json!("./start");
    std::fs::write(project.0.join("s.json"), scenario.to_string()).unwrap();
    project.with("start", &script)
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn runs_with_one_boot_seed_share_their_start_and_nothing_else() {
    let project = slow_starter("boots", "exec");
    let run = |options: &str| {
        let log = project.expect(&format!("run s.json --show logs {options}"), 0, "pass");
        ["drew ", "digest "].map(|key| log.split(key).nth(1).unwrap().split_whitespace().next().unwrap().to_owned())
    };
    let [first, second] = ["1", "2"].map(|seed| run(&format!("--seed {seed} --set config.boot_seed=7")));
    assert!(first[0] == second[0] && first[1] != second[1]);
    assert_ne!(run("--seed 1 --set config.boot_seed=8")[0], first[0]);
    assert_ne!(run("--seed 1")[0], run("--seed 2")[0]);
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn a_hunt_has_the_same_digests_with_a_saved_cluster_and_with_one_that_cannot_be_saved() {
    for (name, exec) in [("saved", "exec"), ("not saved", "")] {
        let project = slow_starter(name, exec);
        let report = project.expect("hunt s.json --seeds 0..6 --results stored", 0, "pass");
        let explains = report.contains("the servers start cold: a snapshot cannot hold several processes");
        assert_eq!(explains, exec.is_empty(), "{report}");

        let records = records(&project);
        assert!(records[1..].iter().all(|record| record["result"]["job"]["boot_seed"] == 0));
        // The sixth run has a plan.
        repeat_cold(&project, &records[2..5]);
    }
}

#[test]
#[ignore = "needs namespaces"]
fn later_runs_use_the_snapshots_of_drivers_and_of_clusters() {
    let slowly = |then: &str| json!(["sh", "-c", format!("for n in $(seq 1000); do : </dev/null; done; {then}")]);
    for (name, mut config, is_saved) in [
        ("driver", json!({ "driver": slowly("read request; read request") }), true),
        ("cluster", json!({ "command": slowly("echo ready; read nothing"), "boot_seed": 1 }), true),
        ("children", json!({ "command": slowly("echo ready; cat; exit"), "boot_seed": 1 }), false),
        ("own start", json!({ "command": slowly("echo ready; read nothing"), "cluster_setup": "true" }), false),
    ] {
        let usual =
            json!({ "command": "sh -c 'echo ready; read nothing'", "ready": { "log": "ready" }, "recovery": "2s" });
        usual
            .as_object()
            .unwrap()
            .iter()
            .for_each(|(key, value)| _ = config.as_object_mut().unwrap().entry(key).or_insert(value.clone()));
        let text = json!({ "protocol": "servers", "nodes": 2, "config": config, "run": { "for": "1s" } }).to_string();
        let scenario = splitbrain_servers::entries()[0].load(Scenario::parse(&text, name, &[]).unwrap()).unwrap();

        let run = |snapshots| scenario.run(3, RunOptions { snapshots, places: true, ..RunOptions::default() });
        let runs = [run(true), run(true), run(false)];
        assert_eq!(runs.each_ref().map(|run| run.observations.has_used_snapshot), [false, is_saved, false], "{name}");
        let results = BTreeSet::from_iter(runs.map(|run| (run.summary.digest, run.observations.places.work)));
        assert_eq!(results.len(), 1, "{name}");
    }
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn a_snapshot_holds_a_state_or_is_refused() {
    let project = Project::new("kernel states", "", json!({ "config": { "cluster_setup": "true" } }));
    std::fs::write(project.0.join("state.c"), include_str!("servers/inside/state.c")).unwrap();
    shell(&project, "cc -Wall -Wextra -Werror -o state state.c");

    for (state, refused) in
        [("flags", None), ("pipe", Some("fcntl")), ("pair", Some("setsockopt")), ("slack", Some("prctl"))]
    {
        let config = json!({
            "command": [project.0.join("state"), state], "ready": { "log": "ready" }, "recovery": "2s", "boot_seed": 1,
        });
        let text = json!({ "protocol": "servers", "nodes": 1, "config": config, "run": { "for": "2s" } }).to_string();
        let scenario = splitbrain_servers::entries()[0].load(Scenario::parse(&text, state, &[]).unwrap()).unwrap();

        let [first, second] =
            [(); 2].map(|()| scenario.run(3, RunOptions { snapshots: true, ..RunOptions::default() }));
        assert_eq!(first.summary.digest, second.summary.digest, "{state}");
        assert_eq!(second.observations.has_used_snapshot, refused.is_none(), "{:?}", first.observations.cold_starts);
        assert!(refused.is_none_or(|call| first.observations.cold_starts.concat().contains(call)), "{state}");
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_failure_that_a_cold_start_does_not_repeat_accuses_nobody() {
    let project = ledger("unsteady", "forgets-at-start", json!({}));
    let start = r#"cat "$(dirname "$0")/counter" >seen; exec "$(dirname "$0")/ledger" forgets-at-start"#;
    let project = project.with("start", start).with("counter", "");
    let hunt = |code, part| project.expect("hunt s.json --all --seeds 0..8 --set config.command=./start", code, part);
    hunt(1, "a restart without a power failure is enough");

    std::thread::scope(|scope| {
        let hunter = scope.spawn(|| hunt(6, "violated determinism"));
        for count in (0_u64..).take_while(|_| !hunter.is_finished()) {
            std::fs::write(project.0.join("next"), count.to_string()).unwrap();
            std::fs::rename(project.0.join("next"), project.0.join("counter")).unwrap();
        }
        assert!(!hunter.join().unwrap().contains("  cause  "));
    });
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_snapshot_that_changes_a_run_gets_a_warning_and_accuses_nobody() {
    let start = r#"read word <"$(dirname "$0")/word"; echo "$word" >seen
        for n in $(seq 1000); do : </dev/null; done; exec "$(dirname "$0")/ledger""#;
    let config = json!({ "cluster_setup": "true", "boot_seed": 1, "durable": false });
    let project = ledger("stale snapshot", "", json!({ "config": config })).with("start", start);
    std::fs::write(project.0.join("word"), "before\n").unwrap();

    // The hunt compares its run 32 with a cold start.
    let hunt = "hunt s.json --seeds 0..36 --no-failpoints --results stored --set config.command=./start";
    let hunt = &format!("{hunt} --set run.for=1s");
    let lines = || std::fs::read_to_string(project.0.join("stored/shard-00001-of-00001.jsonl")).unwrap_or_default();
    std::thread::scope(|scope| {
        let hunter = scope.spawn(|| project.expect(hunt, 0, "a snapshot has changed a run of seed 32, so all later"));
        while lines().lines().count() < 6 && !hunter.is_finished() {
            shell(&project, "sleep 0.01");
        }
        std::fs::write(project.0.join("next"), "afterwards\n").unwrap();
        std::fs::rename(project.0.join("next"), project.0.join("word")).unwrap();
    });
}

#[test]
#[ignore = "needs namespaces"]
fn the_set_up_runs_once_for_all_settings_that_a_hunt_varies() {
    let source = tempfile::NamedTempFile::new_in(crate::scratch::of_test()).unwrap();
    let (setup, command) = (json!(["cp", source.path(), "copy"]), "sh -c 'echo ready; read nothing'");
    let config = json!({ "setup": setup, "command": command, "ready": { "log": "ready" } });
    let text = json!({ "protocol": "servers", "nodes": 1, "config": config, "run": { "for": "1s" } }).to_string();
    let starts = |setting: &str| {
        let scenario = Scenario::parse(&text, "once", &[format!("config.{setting}")]).unwrap();
        splitbrain_servers::entries()[0]
            .load(scenario)
            .unwrap()
            .run(0, RunOptions::default())
            .observations
            .obstacle
            .is_none()
    };
    assert!(starts("boot_seed=1"));

    // Another set-up would fail.
    drop(source);
    assert_eq!(["boot_seed=2", "reads_first=true", "reads_from=1s"].map(starts), [true; 3]);
    assert!(!starts("environment.OTHER=yes"));
}
