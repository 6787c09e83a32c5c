//! What Maelstrom programs and servers share: their keys, their disk and their assertions.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::servers::Project;
use crate::supervised::NODE;
use crate::{file, splitbrain};
use serde_json::{Value, json};

fn scenario(protocol: &str, config: &Value) -> Value {
    json!({ "protocol": protocol, "nodes": 1, "config": config })
}

fn of_program() -> Value {
    json!({
        "bin": "./node", "args": ["a b"], "env": { "A": "1" },
        "workload": "txn-list-append", "consistency_models": ["serializable"],
    })
}

fn of_server() -> Value {
    json!({
        "command": ["./node", "a b"], "environment": { "A": "1" },
        "workload": "list-append", "isolation": "serializable",
    })
}

#[test]
fn each_takes_the_keys_of_the_other() {
    let schema = jsonschema::validator_for(&splitbrain(&["schema"]).json()).unwrap();
    for (protocol, mut foreign, own) in
        [("servers", of_program(), of_server()), ("maelstrom", of_server(), of_program())]
    {
        if protocol == "servers" {
            foreign["driver"] = json!(["./driver"]);
        }
        let mut written = scenario(protocol, &foreign);
        // The program of `maelstrom` must exist.
        let with_program = |value: &Value| value.to_string().replace("./node", "/bin/sh");
        let ran = splitbrain(&["validate", "--resolved", &file("foreign-keys", with_program(&written))]);
        assert_eq!(ran.code, 0, "{}", ran.err);
        own.as_object()
            .unwrap()
            .iter()
            .for_each(|(key, value)| assert_eq!(ran.json()["config"][key].to_string(), with_program(value)));

        written["node_config"] = json!({ "n1": foreign });
        written["faults"] = json!([{ "crash": { "at": "1s", "for": "1s", "target": "n1", "config": foreign } }]);
        schema.validate(&written).unwrap();
    }

    let restart = json!({ "bin": "x", "args": [] });
    let nested = json!({ "restart": restart, "roles": { "a": { "nodes": ["n1"], "restart": restart } } });
    schema.validate(&scenario("servers", &nested)).unwrap();
    schema.validate(&scenario("maelstrom-log", &json!({ "command": "./node 'a b'" }))).unwrap();
    assert!(splitbrain(&["explain", "config.bin"]).out.contains("The program of `command`"));
}

/// Returns a project with a Maelstrom program that runs these lines of shell first.
fn program(name: &str, first: &str, changes: Value) -> Project {
    let mut scenario = scenario("maelstrom", &json!({ "command": "./node", "workload": "echo" }));
    scenario["workload"] = json!({ "clients": 1, "think": "1s" });
    scenario["run"] = json!({ "for": "4s" });
    Project::of(name, scenario, changes).with("node", &format!("{first}\n{NODE}"))
}

#[test]
#[ignore = "needs namespaces"]
fn a_program_has_the_disk_of_a_server() {
    // A file replaces another one without a sync. Only ext4 writes its data first.
    let script = "if [ -e a ]; then grep -qxE 'old|new' a || exit 1
                  else echo old >a; sync; echo new >b; mv b a; sleep 0.1; sync .; fi";
    let changes = json!({ "config": { "page_cache": true }, "faults": crate::servers::fault("crash", "n1") });
    let project = program("disk of a program", script, changes);

    project.expect("sweep s.json --seeds 0..12", 1, "keeps-running");
    for key in ["file_system=ext4", "write_back=500ms"] {
        project.expect(&format!("sweep s.json --seeds 0..12 --set config.{key}"), 0, "pass");
        project.expect(
            &format!("run s.json --set config.{key} --set config.page_cache=false"),
            2,
            "`config.page_cache`",
        );
    }
}

#[test]
#[ignore = "needs namespaces"]
fn a_program_takes_an_isolation_level_in_the_spelling_of_sql() {
    // The node repeats each request, so a transaction does not see its own appends.
    let config = json!({ "workload": "list-append", "isolation": "REPEATABLE READ" });
    let project =
        program("level of a program", "", json!({ "config": config, "workload": { "keys": 1, "think": "200ms" } }));
    project.expect("run s.json", 1, "repeatable-read: a transaction contradicts itself");
    project.expect("run s.json --set config.isolation=serialisable", 2, "did you mean `serializable`");
}

#[test]
#[ignore = "needs Python and namespaces"]
fn programs_and_drivers_read_the_same_reports() {
    let failed = json!({
        "assert_type": "always", "message": "m", "hit": true, "must_hit": true, "condition": false, "details": 7,
    });
    for (line, [code_of_program, code_of_driver], part) in [
        (json!({ "stop_faults": { "an": "event" } }), [0, 0], "verdict    pass"),
        (json!({ "antithesis_assert": failed }), [1, 1], ", with 7"),
        (json!({ "assert": failed }), [1, 2], "under the key `antithesis_assert`"),
    ] {
        let script =
            format!("echo 'Assertion output will be sent to: x'; echo '{line}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT");
        program("reports of a program", &script, json!({})).expect("run s.json", code_of_program, part);

        Project::new("reports of a driver", "sync", json!({ "config": { "driver": "./driver" } }))
            .with("driver", &format!("{script}; exec python3 -S \"${{0%/*}}/store.py\" driver"))
            .expect("run s.json", code_of_driver, part);
    }
}
