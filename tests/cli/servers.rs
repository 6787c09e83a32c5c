//! The protocol `servers`, with a small store in Python. The ignored tests need Python, namespaces and ptrace.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::{expect_in, folder, program};
use serde_json::{Value, json};
use splitbrain_scenario::swarm::merge;
use std::path::PathBuf;

/// A folder with the programs of `servers/` and the scenario `s.json`.
pub struct Project(pub PathBuf);

impl Project {
    pub fn new(name: &str, mode: &str, changes: Value) -> Project {
        let scenario = json!({
            "about": "x", "protocol": "servers", "nodes": 1,
            "config": {
                "command": format!("python3 -S ./store.py {mode} ${{peers( )}}"),
                "driver": "python3 -S ./store.py driver",
                "ready": { "port": 7000 },
                "operations": ["get", "put"],
            },
            "disk": { "sync": "1ms" },
            "workload": { "clients": 1, "keys": 2, "think": "200ms" },
            "run": { "for": "4s" },
        });
        Project::of(name, scenario, changes)
    }

    pub fn of(name: &str, mut scenario: Value, changes: Value) -> Project {
        merge(scenario.as_object_mut().unwrap(), changes.as_object().unwrap(), true);

        let folder = folder(&format!("servers {name}"));
        std::fs::write(folder.join("store.py"), include_str!("servers/store.py")).unwrap();
        std::fs::write(folder.join("service.py"), include_str!("servers/service.py")).unwrap();
        std::fs::write(folder.join("s.json"), scenario.to_string()).unwrap();
        Project(folder)
    }

    /// Adds an executable shell script.
    pub fn with(self, path: &str, script: &str) -> Project {
        let path = self.0.join(path);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(&path, format!("#!/bin/sh\n{script}\n")).unwrap();
        std::fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
        self
    }

    /// Runs a command, with the whole report if it has a short one too.
    #[track_caller]
    pub fn expect(&self, command: &str, code: i32, part: &str) -> String {
        match command.split_once(' ') {
            Some((verb @ ("run" | "sweep" | "hunt" | "shrink"), rest)) => {
                expect_in(&self.0, &format!("{verb} --verbose {rest}"), code, part)
            }
            _ => expect_in(&self.0, command, code, part),
        }
    }
}

pub fn fault(kind: &str, target: &str) -> Value {
    json!([{ kind: { "at": "2s", "target": target, "for": "1s" } }])
}

#[test]
fn mistakes_in_a_scenario_are_named_without_starting_anything() {
    let roles = |roles: Value| json!({ "roles": roles });
    for (config, part) in [
        (json!({ "command": "no-such-server" }), "`no-such-server` is not in `PATH`"),
        (json!({ "command": "./store.py" }), "chmod +x"),
        (json!({ "command": "sh 'open" }), "open quote"),
        (json!({ "command": "sh > log" }), "no shell runs"),
        (json!({ "command": "gone", "roles": { "a": { "nodes": ["n1"] } } }), "`config.command`: `gone`"),
        (json!({ "command": 5 }), "expected a command"),
        (json!({ "command": "sh ${nmae}" }), "did you mean `name`"),
        (json!({ "safe_files": ["/etc/*"] }), "`config.safe_files"),
        (json!({ "files": { "../out": "" } }), "within the data folder"),
        (json!({ "files": { "a": "", "a/b": "" } }), "both a file and a folder"),
        (json!({ "files": { "a": { "from": "missing" } } }), "does not exist"),
        (json!({ "facts": { "leader": "(" } }), "not a regular expression"),
        (json!({ "facts": { "committed": "(.)" } }), "needs `stored`"),
        (json!({ "operations": ["get"] }), "`put` or `append`"),
        (json!({ "driver": null, "workload": "key-value" }), "`config.driver`: is missing"),
        (roles(json!({ "a": { "nodes": ["n2"] } })), "expected n1 to n1"),
        (roles(json!({ "a": { "nodes": ["n1"] }, "b": { "nodes": ["n1"] } })), "expected one role"),
        (roles(json!({ "a": { "nodes": ["n1"], "comand": "sh" } })), "did you mean `command`"),
    ] {
        let mut whole = json!({ "command": "sh", "driver": "sh" });
        merge(whole.as_object_mut().unwrap(), config.as_object().unwrap(), true);
        Project::new("mistakes", "", json!({ "config": whole })).expect("validate s.json", 2, part);
    }

    // A start would fail.
    let project = Project::new("mistakes", "", json!({ "config": { "command": "false", "driver": "false" } }));
    project.expect("validate s.json", 0, "valid");
    project.expect(r#"validate s.json --set faults=[{"kill":{"at":"1s","target":"leader"}}]"#, 2, "facts.leader");
    let limit = r#"validate s.json --set config.facts.torn=x --set expect.at-most=["Logged{name:NAME}\u0020x0"]"#;
    project.expect(&limit.replace("NAME", "torn"), 0, "valid");
    project.expect(&limit.replace("NAME", "tron"), 2, "`torn`");
    project.expect("validate s.json --set expect.leader-within=1s", 2, "facts.leader");
    project.expect(r#"validate raft --resolved --set faults=[{"kill":{"at":"1s","target":"n1"}}]"#, 0, r#""crash""#);
}

#[test]
#[ignore = "needs Python and namespaces"]
fn what_does_not_start_is_bad_input_in_every_command() {
    let project =
        Project::new("start", "safe", json!({ "config": { "command": ["sh", "-c", "echo no such flag; exit 3"] } }));
    for command in [
        "run",
        "sweep",
        "hunt",
        "shrink",
        "trace",
        "view",
        "profile",
        "chart --vary network.loss=0,0.1 --measure availability",
    ] {
        project.expect(
            &format!("{command} s.json"),
            2,
            "n1 does not start: it exits with code 3; its log ends with:\n                    | no such flag",
        );
    }

    for (config, part) in [
        (json!({ "ready": { "port": 1 } }), "does not listen on port 1"),
        (json!({ "ready": { "log": "never" } }), "no line that matches `never`"),
        (json!({ "command": "sh -c 'sleep 9 &'" }), "must stay in the foreground"),
        (json!({ "command": "sh -c 'echo >${here}/escaped'" }), "outside /run/node"),
        (json!({ "driver": "cat" }), "does not start to serve: its driver answers"),
        (json!({ "driver": "sleep 1000" }), "does it flush its output?"),
        (json!({ "driver": r#"sed -u s/.*/{\"type\":\"unknown\"}/"# }), "no operation succeeds, even without faults"),
        (json!({ "command": "python3 store.py" }), "write `./store.py`"),
        (json!({ "command": "python3 ./gone.py" }), "`./gone.py` is not in the folder"),
        (json!({ "driver": "python3 ./store.py" }), "IndexError"),
    ] {
        let project = Project::new("start", "safe", json!({ "config": config }));
        project.expect("run s.json", 2, part);
        assert!(!project.0.join("escaped").exists());
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn only_a_power_failure_reveals_a_missing_sync() {
    let failures = json!([{ "crash": { "every": "1s", "target": "n1", "for": "100ms" } }]);
    let kills = json!([{ "kill": { "every": "1s", "target": "n1", "for": "100ms" } }]);
    for (mode, code) in [("safe", 0), ("mapped", 0), ("no-sync", 1), ("no-folder-sync", 1), ("mapped-no-sync", 1)] {
        let part = if code == 0 { "verdict    pass" } else { "verdict    violated" };
        Project::new("syncs", mode, json!({ "faults": failures })).expect("run s.json --seeds 0..5", code, part);
        Project::new("syncs", mode, json!({ "faults": kills })).expect("run s.json", 0, "verdict    pass");
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn peers_get_the_end_of_the_stream_after_a_kill_and_nothing_after_a_power_failure() {
    let log = |kind| {
        let changes = json!({ "nodes": 2, "faults": fault(kind, "n2") });
        Project::new("peers", "safe", changes).expect("run s.json --show logs", 0, "n1 logs: datagram from n2 10.0.0.2")
    };
    let later = |log: &str| -> Vec<String> {
        let lines = log.lines().filter(|line| !line.starts_with("0."));
        lines.filter_map(|line| Some(line.split_once("n1 logs: peer: ")?.1.to_owned())).collect()
    };
    assert_eq!(later(&log("kill"))[..2], ["end", "ConnectionRefusedError"]);
    assert!(later(&log("crash")).is_empty());
}

#[test]
#[ignore = "needs Python and namespaces"]
fn faults_of_the_disk_reach_the_server() {
    let with = |changes| Project::new("disks", "safe", changes);
    with(json!({ "faults": fault("disk-full", "n1") })).expect("run s.json --show logs", 0, "No space left on device");
    with(json!({ "config": { "sync_failures": 0.1 } })).expect(
        "run s.json --show logs --seed 1",
        0,
        "Input/output error",
    );

    let slow = json!([{ "disk-slow": { "at": "2s", "target": "n1", "sync": "600ms", "for": "1s" } }]);
    for (faults, code) in [(json!([]), 0), (slow, 1), (fault("disk-stall", "n1"), 1)] {
        let expect = json!({ "unavailable-at-most": "800ms" });
        let changes = json!({ "faults": faults, "workload": { "mix": { "put": 1 } }, "expect": expect });
        with(changes).expect("run s.json", code, "verdict");
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_restart_can_run_another_command_on_the_same_files() {
    let config = json!({
        "files": { "conf/${name}": "x" },
        "restart": { "command": "python3 -S ./store.py mapped", "environment": { "NOTE": 2 } },
        "facts": { "old": "mode safe None conf$", "new": "mode mapped 2 conf k1 k2" },
    });
    let expect = json!({ "reaches": ["Logged{name: old}", "Logged{name: new}"], "at-most": ["Logged x2"] });
    for kind in ["kill", "crash"] {
        let changes =
            json!({ "config": config, "faults": fault(kind, "n1"), "workload": { "think": "20ms" }, "expect": expect });
        Project::new("restart", "safe", changes).expect("run s.json", 0, "verdict    pass");
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn each_check_can_fail() {
    Project::new("checks", "dies", json!({})).expect(
        "run s.json",
        1,
        "keeps-running: n1 exits with code 1; its log ends with:\n             | ",
    );
    Project::new("checks", "garbles", json!({})).expect(
        "run s.json",
        1,
        "values-intact: n1 returns a value that no client",
    );

    let facts = |stored| json!({ "nodes": 2, "config": { "facts": { "stored": stored, "committed": "(d)atagram" } } });
    Project::new("checks", "safe", facts("mo(d)e")).expect("run s.json", 0, "verdict    pass");
    Project::new("checks", "safe", facts("(m)ode")).expect("run s.json", 1, "commits without a majority: 0 of 2");

    // A pattern with a typo must not switch its check off.
    let project = Project::new("checks", "safe", facts("(m)ode"));
    project.expect("run s.json --set config.facts.committed=(typo)", 5, "matches facts.committed");
    let project = Project::new("checks", "safe", json!({ "config": { "facts": { "leader": "typo" } } }));
    let hunt = project.expect("hunt s.json --seeds 0..1", 5, "matches facts.leader");
    assert!(hunt.contains("plans got no seed"), "{hunt}");
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_failure_is_found_shrunk_recorded_and_shown() {
    let project = Project::new("failure", "no-sync", json!({ "config": { "timeout": "300ms" } }));
    let hunt = project.expect("hunt s.json --failures found --out small.json", 1, "timeline");
    assert!(hunt.contains("now        1 node, 1 fault, 1 client, 2 operations"), "{hunt}");
    project.expect("run small.json --twice", 0, "as expected");
    project.expect("view small.json --out page.html", 0, "written");

    assert!(!project.expect("replay found", 1, "the run is the same").contains("differs"));
    std::fs::write(project.0.join("store.py"), format!("{}\n", include_str!("servers/store.py"))).unwrap();
    project.expect("replay found", 1, "`./store.py` differs from the recorded file");
}

/// A crash loses an unsynced write only in some seeds.
#[test]
#[ignore = "needs Python and user namespaces"]
fn a_search_stops_at_the_first_seed_that_fails_and_a_replay_finds_it() {
    let script = json!(["1s c1 n1 put k1 5", "3900ms c1 n1 get k1"]);
    let changes = json!({ "faults": fault("crash", "n1"), "workload": { "script": script } });
    let project = Project::new("other seeds", "no-sync", changes);
    let code = |seed: u64| {
        let output = program().current_dir(&project.0).args(["run", "s.json", "--seed", &seed.to_string()]).output();
        output.unwrap().status.code()
    };
    let passing = (0..40).find(|seed| code(*seed) == Some(0) && code(seed + 1) == Some(1)).unwrap();

    let sweep = |jobs| {
        let command = format!("sweep s.json --seeds {passing}..100 --until-failure --jobs {jobs}");
        project.expect(&command, 1, "1 as expected")
    };
    assert_eq!(sweep(1), sweep(3));

    let mut stored: Value = serde_json::from_slice(&std::fs::read(project.0.join("s.json")).unwrap()).unwrap();
    (stored["seed"], stored["expect"]) = (json!(passing), json!({ "violates": "linearizable" }));
    std::fs::write(project.0.join("stored.json"), stored.to_string()).unwrap();
    project.expect("replay stored.json", 1, &format!("seed {} shows it now", passing + 1));
}

#[test]
#[ignore = "needs Python and namespaces"]
fn recorded_results_are_not_used_for_a_changed_server() {
    let config = json!({ "files": { "settings": { "from": "settings.txt" } } });
    for changed in ["settings.txt", "store.py"] {
        let project = Project::new("recorded", "safe", json!({ "config": config }));
        std::fs::write(project.0.join("settings.txt"), "").unwrap();
        project.expect("sweep s.json --seeds 0..1 --shard 1/1 --results r", 0, "1 ran");
        project.expect("merge r", 0, "verdict    pass");

        let text = std::fs::read_to_string(project.0.join(changed)).unwrap();
        std::fs::write(project.0.join(changed), text + "\n").unwrap();
        project.expect("sweep s.json --seeds 0..1 --results r", 2, "another build of a program");
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn the_new_scenario_passes_and_repeats() {
    let folder = folder("servers new");
    expect_in(&folder, "new servers --out s.json", 0, "written");
    expect_in(&folder, "sweep s.json --seeds 0..2 -v", 0, "run twice: the same each time");
}
