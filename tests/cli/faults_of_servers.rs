//! The faults `stop`, `action` and `damage`, with shell scripts as servers.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::commands_of_servers::template;
use super::servers::{Project, fault};
use serde_json::{Value, json};

fn server(name: &str, script: &str, changes: Value) -> Project {
    template(name, changes).with("t/parallel_driver_a", "true").with("server", script)
}

/// Returns the lines of n1's server, each after its second.
fn log(project: &Project) -> Vec<String> {
    let text = project.expect("run s.json --show logs", 0, "verdict    pass");
    let lines = text.lines().filter_map(|line| line.split_once(" n1 logs: "));
    lines.map(|(time, line)| format!("{} {line}", time.split('.').next().unwrap())).collect()
}

#[test]
#[ignore = "needs namespaces"]
fn a_stop_lets_the_server_finish_until_its_grace_ends() {
    let script = "trap 'echo term; sleep 3; echo done; exit' TERM; echo up; sleep 9999 & wait";
    let stop =
        |grace| log(&server("stop", script, json!({ "config": { "grace": grace }, "faults": fault("stop", "n1") })));
    assert_eq!(stop("10s"), ["0 up", "2 term", "5 done", "5 up"]);
    assert_eq!(stop("2s"), ["0 up", "2 term", "4 up"]);
}

#[test]
#[ignore = "needs namespaces"]
fn damage_changes_only_a_matching_file_and_is_durable() {
    let script = "echo up $(cat keep) $(od -An -v -tu1 wal/a.log 2>/dev/null || echo gone); sleep 9999";
    let project = |files: &str, how: &str, at: &str, end: &str| {
        let faults =
            json!([{ "damage": { "at": at, "target": "n1", "files": files, "how": how } }, fault(end, "n1")[0]]);
        server(
            "damage",
            script,
            json!({ "config": { "files": { "wal/a.log": "aaaa", "keep": "b" } }, "faults": faults }),
        )
    };

    for (at, end) in [("1s", "crash"), ("2500ms", "crash"), ("2500ms", "kill")] {
        let after = |how| log(&project("*.log", how, at, end))[1].strip_prefix("3 up b").unwrap().to_owned();
        let bytes = |how| Vec::from_iter(after(how).split_whitespace().map(|byte| byte.parse::<u8>().unwrap() ^ b'a'));

        let (flipped, truncated) = (bytes("flip"), bytes("truncate"));
        assert_eq!((flipped.len(), flipped.iter().map(|byte| byte.count_ones()).sum()), (4, 1));
        assert!([0; 3].starts_with(&truncated), "{truncated:?}");
        assert_eq!(after("delete"), " gone");
    }

    project("*.lgo", "flip", "1s", "kill").expect("run s.json", 5, "found keep, wal/a.log");
    project("*.lgo", "flip", "1s", "kill").expect("hunt s.json --seeds 0..4", 5, "matches *.lgo");
    project("*.log", "flip", "1s", "kill").expect("run s.json --set disk.budget=0", 5, "limit of damaged disks");
}

#[test]
#[ignore = "needs namespaces"]
fn the_hunt_runs_actions_and_keeps_only_the_needed_one() {
    let actions = json!({ "tidy": "touch tidy", "compact": "touch broken" });
    let project =
        template("actions", json!({ "config": { "actions": actions } })).with("t/serial_driver_a", "test ! -e broken");
    project.expect("run s.json", 0, "verdict    pass");

    let report = project.expect("hunt s.json --out small.json", 1, "1 node, 1 fault, 1 client, ");
    assert!(report.contains("runs the action `compact`") && !report.contains("`tidy`"), "{report}");
    project.expect("run small.json --out out", 0, "as expected");
    let seed = std::fs::read_dir(project.0.join("out/small")).unwrap().next().unwrap().unwrap().file_name();
    project.expect(&format!("replay out/small/{}/schedule.json", seed.display()), 1, "serial_driver_a exits with 0");

    let unplanned = r#"config.actions.compact={"command":["touch","broken"],"planned":false}"#;
    project.expect(&format!("hunt s.json --seeds 0..6 --set {unplanned}"), 0, "verdict    pass");
    project.expect(
        r#"hunt s.json --seeds 0..6 --set config.actions.compact=["false"]"#,
        5,
        "`the action compact succeeds`",
    );
}

#[test]
#[ignore = "needs namespaces"]
fn a_member_that_has_left_starts_after_it_has_rejoined() {
    let changes = json!({
        "config": { "actions": { "replace": { "command": "touch left", "rejoin": "mv left back" } } },
        "faults": [{ "action": { "at": "2s", "target": "n1", "run": "replace", "for": "2s" } }],
    });
    let script = "echo up $(ls); until [ -e left ]; do sleep 0.1; done; exit 1";
    assert_eq!(log(&server("rejoin", script, changes)), ["0 up", "4 up back"]);
}

#[test]
fn mistakes_in_these_faults_are_named() {
    let project = server("orders", "", json!({ "config": { "actions": { "compact": "true" } } }));
    for (scenario, fault, part) in [
        ("s.json", json!({ "action": { "at": "1s", "target": "n1", "run": "compcat" } }), "`compact`"),
        ("s.json", json!({ "damage": { "at": "1s", "target": "n1", "files": "*", "how": "burn" } }), "truncate"),
        ("s.json", json!({ "damage": { "at": "1s", "target": "n1", "how": "flip" } }), "files"),
        ("s.json", json!({ "stop": { "at": "1s", "target": "web" } }), "`web`"),
        ("raft", json!({ "action": { "at": "1s", "target": "n1", "run": "x" } }), "only the protocol `servers`"),
    ] {
        project.expect(&format!("validate {scenario} --set faults=[{fault}]"), 2, part);
    }
}

#[test]
fn mistakes_in_the_orders_of_a_schedule_are_named() {
    let config = json!({ "command": "sleep 9", "driver": "cat", "actions": { "compact": "true" } });
    for (order, part) in [("action compcat", "`compact`"), (r#"flip 7 "../a""#, "data folder"), ("halt", "`stop`")] {
        let scenario =
            json!({ "protocol": "servers", "nodes": 1, "config": config, "schedule": [format!("order n1 {order}")] });
        Project::of("wrong orders", scenario, json!({})).expect("validate s.json", 2, part);
    }
}

#[test]
#[ignore = "needs namespaces"]
fn an_order_keeps_its_released_json() {
    let changes = json!({ "faults": [{ "stop": { "at": "1s", "target": "n1", "for": "1s" } }] });
    let project = server("order as JSON", "echo up; exec sleep 99", changes);
    project.expect("trace s.json --format json", 0, r#""timer":"Order(stop)""#);
}
