//! Each workload of `servers` against a correct service and against its typical mistakes, and the machines of clients.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::servers::Project;
use serde_json::{Value, json};

pub fn service(name: &str, workload: &str, flaw: &str, changes: Value) -> Project {
    let mut scenario = json!({
        "protocol": "servers", "nodes": 2,
        "config": {
            "command": "python3 -S ./service.py",
            "driver": "python3 -S ./service.py driver",
            "workload": workload,
            "environment": { "WORKLOAD": workload, "FLAW": flaw },
        },
        "workload": { "clients": 2, "keys": 2, "think": "50ms" },
        "run": { "for": "4s" },
    });
    if ["list-append", "rw-register"].contains(&workload) {
        scenario["config"]["isolation"] = json!("strict-serializable");
    }
    Project::of(name, scenario, changes)
}

#[track_caller]
fn run_and_check(workload: &str, flaw: &str, code: i32, part: &str) {
    let project = service(&format!("{workload} {flaw}"), workload, flaw, json!({}));
    project.expect("run s.json --out out", code, part);
    project.expect("check out/s/0/history.jsonl", code, if code == 0 { "holds" } else { "violated" });
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_correct_service_passes_in_the_run_and_in_check() {
    for workload in
        ["list-append", "rw-register", "set", "counter", "eventual-counter", "queue", "bank", "lock", "watch"]
    {
        run_and_check(workload, "none", 0, "both runs are the same");
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn each_mistake_fails_its_check_in_the_run_and_in_check() {
    for (workload, flaw, part) in [
        ("list-append", "stale", "strict-serializable: "),
        ("rw-register", "stale", "strict-serializable: "),
        ("list-append", "diverge", "commits-survive: a committed write is lost: n2"),
        ("set", "lose", "was acknowledged, but a final read lacks it"),
        ("counter", "lose", "counter: a read returned"),
        ("eventual-counter", "lose", "eventual-counter: a final read returned"),
        ("queue", "lose", "it never came out"),
        ("bank", "lose", "instead of 800"),
        ("lock", "steal", "mutual-exclusion: "),
        ("lock", "token", "fencing: "),
        ("lock", "expire", "lease-kept: "),
        ("watch", "lose", "watch-complete: "),
        ("watch", "skip", "watch-resumable: "),
        ("watch", "repeat", "watch-unique: "),
    ] {
        run_and_check(workload, flaw, 1, part);
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn final_reads_wait_for_a_late_replica_but_not_forever() {
    run_and_check("set", "lag", 0, "verdict    pass");
    run_and_check("eventual-counter", "lag", 0, "verdict    pass");
    run_and_check("set", "diverge", 1, "finally at n2 -> []");

    service("finals", "set", "lag", json!({})).expect("run s.json --set config.recovery=3s", 1, "finally at n2");
    service("finals", "set", "refuse", json!({})).expect("run s.json", 3, "finally at n2` never succeeds");
}

#[test]
#[ignore = "needs Python and namespaces"]
fn only_a_standby_may_leave_the_final_reads_of_a_store_unanswered() {
    let store = |flaw, changes| service("standby", "key-value", flaw, changes);
    let (stall, run) = ("finally at n2` never succeeds", "run s.json --set config.recovery=10s");
    store("hang", json!({})).expect(run, 3, stall);
    store("refuse", json!({ "nodes": 3 })).expect(run, 3, stall);

    store("refuse", json!({})).expect(run, 0, "servers that answered final reads: 1");
    let with_learner = json!({ "nodes": 3, "config": { "roles": { "learner": { "nodes": ["n2"] } } } });
    store("refuse", with_learner).expect(run, 0, "servers that answered final reads: 2");
}

/// A driver that always answers 0, and prints a line before its ninth answer.
fn printing(name: &str, line: &str) -> Project {
    let script =
        format!(r#"while read op; do [ $((n+=1)) = 9 ] && echo '{line}'; echo '{{"type":"ok","value":0}}'; done"#);
    let changes = json!({
        "config": { "driver": "./driver" },

        "expect": { "except": ["counter"] },
    });
    service(name, "counter", "none", changes).with("driver", &script)
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_driver_reports_a_violation_under_its_own_name() {
    let project = printing("own check", r#"{"type":"violation","check":"index-fits","text":"row 7 has no entry"}"#);
    let report = project.expect("run s.json", 1, "has a driver that reports: row 7 has no entry");
    assert!(report.contains("index-fits: n") && report.contains("s, at n"), "{report}");

    project.expect(r#"run s.json --set expect.except=["counter","index-fits"]"#, 0, "verdict    pass");
    project.expect("run s.json --set expect.violates=other", 1, "index-fits");
    project.expect("hunt s.json --out small.json", 1, "0 faults, 1 client, 9 operations");
    project.expect("run small.json", 0, "as expected: index-fits");
}

#[test]
#[ignore = "needs Python and namespaces"]
fn nonsense_of_a_driver_is_quoted_and_never_passes() {
    for line in ["hello", "[]", r#"{"type":"okay"}"#, r#"{"type":"violation"}"#] {
        let report = printing("nonsense", line).expect("run s.json", 4, "verdict    undecided");
        assert!(report.contains(&format!("`{line}`")), "{report}");
    }

    // The checker of a queue that was never drained is undecided too.
    let script = r#"while read op; do case $op in *drain*) exit 7;; esac; echo '{"type":"ok","value":null}'; done"#;
    let project = service("nonsense", "queue", "none", json!({ "config": { "driver": "./driver" } }));
    project.with("driver", script).expect("run s.json", 4, "exits with code 7");
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_bank_that_ignores_transfers_proves_nothing() {
    service("idle bank", "bank", "ignore", json!({})).expect("run s.json", 5, "a read shows a transfer");
}

#[test]
#[ignore = "needs Python and namespaces"]
fn faults_apply_to_the_machine_of_a_client() {
    let starts = |faults: Value| {
        let roles = json!({ "db": { "nodes": ["n1"] }, "app": { "nodes": ["n2"], "client": true } });
        let changes = json!({
            "config": { "roles": roles, "environment": { "SERVICE": "db" } },
            "workload": { "clients": 1, "timeout": "3s" },
            "faults": faults,
        });
        let report = service("client", "set", "none", changes).expect("run s.json --show logs", 0, "verdict    pass");
        let gap = report.split("without progress ").nth(1).unwrap().split(',').next().unwrap();
        assert_eq!(gap.ends_with("ms"), faults == json!([]), "{report}");
        assert!(!report.contains("n1 logs: driver"), "{report}");
        report.matches("a driver starts").count()
    };

    let partition = json!([{ "partition": { "at": "1s", "shape": { "isolate": "n2" }, "for": "1100ms" } }]);
    let fault = |kind: &str| json!([{ kind: { "at": "1s", "target": "app", "for": "1100ms" } }]);
    assert_eq!([json!([]), partition, fault("pause")].map(starts), [1, 1, 1]);
    assert_eq!([fault("kill"), fault("crash")].map(starts), [2, 2]);
}

#[test]
fn settings_that_do_not_fit_the_workload_are_rejected() {
    let project = service("settings", "set", "none", json!({ "config": { "command": "sh", "driver": "sh" } }));
    for (setting, part) in [
        ("config.workload=sett", "did you mean `set`"),
        ("config.workload=list-append", "`config.isolation`"),
        ("config.isolation=serializable", "`config.isolation`"),
        ("workload.mix.put=1", "unknown operation `put`, expected one of read, add"),
    ] {
        project.expect(&format!("validate s.json --set {setting}"), 2, part);
    }
    project.expect("validate s.json --set config.ttl=1s", 0, "`config.ttl` has no effect");
    project.expect(r#"validate s.json --set config.operations=["get","put"]"#, 0, "`config.operations` has no effect");
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_write_that_has_changed_nothing_gives_a_hunt_no_data_to_lose() {
    for (workload, operation, has_data) in
        [("queue", "enqueue k1 5", true), ("queue", "dequeue k1", false), ("key-value", "cas k1 5 7", false)]
    {
        let script = ["1s", "2s"].map(|time| format!("{time} c1 n1 {}", operation.replace('5', &time[..1])));
        let project = service(&format!("stake {operation}"), workload, "", json!({ "workload": { "script": script } }));
        super::program()
            .current_dir(&project.0)
            .args("hunt s.json --seeds 0..1 --results stored".split(' '))
            .output()
            .unwrap();

        let places = super::hunts_of_servers::records(&project)[0]["result"]["sighting"]["places"].to_string();
        assert_eq!(places.contains(r#""stake":"data"#), has_data, "{operation}: {places}");
    }
}
