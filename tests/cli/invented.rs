//! No error invents a line, and no default or figure invents a number. `invented/cases.tsv` has the command, the exit
//! code and the reason of each case.

use crate::charting::{in_folder, values};
use crate::{Ran, file, folder, splitbrain};
use serde_json::{Value, json};
use std::path::PathBuf;

const MAIN: [&str; 6] = ["raft", "multi-paxos", "paxos", "two-phase-commit", "hash-ring", "hash-table"];

fn with_cases(name: &str) -> PathBuf {
    let here = folder(name);
    for case in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/invented")).unwrap().flatten() {
        std::fs::copy(case.path(), here.join(case.file_name())).unwrap();
    }
    here
}

fn on(command: &[&str], scenario: &Value) -> Ran {
    splitbrain(&[command, &[&file("invented", scenario.to_string())]].concat())
}

#[test]
fn each_case_gets_its_verdict() {
    let (here, mut wrong) = (with_cases("cases"), Vec::new());
    for row in include_str!("invented/cases.tsv").lines().skip(1) {
        let [file, arguments, code, part, why] = Vec::from_iter(row.split('\t'))[..] else { panic!("{row}") };
        let ran = in_folder(&here, &arguments.replace("{}", file));
        let text = ran.out + &ran.err;
        if ran.code.to_string() != code || !text.contains(part) {
            wrong.push(format!("{file}: {why}; found {}\n{text}", ran.code));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));

    assert_eq!(in_folder(&here, "validate advice.yaml").err.matches("write `").count(), 1);
    assert_eq!(in_folder(&here, "validate five-regions.yaml").err, "");
}

#[test]
fn every_example_in_an_error_is_valid() {
    let verbs = splitbrain_scenario::Sentence::verbs();
    let of_servers = ["action", "damage", "failpoint"];
    for verb in verbs.into_iter().filter(|verb| !of_servers.contains(verb)).chain(["explode"]) {
        let with = |fault: &str| {
            let text = format!("protocol: raft\nnodes: 3\nfaults:\n  - crash n1 at 1s\n  - {fault}\n");
            splitbrain(&["validate", &file("example", text)])
        };
        let err = with(&format!("{verb} at 1s at 2s")).err;
        let examples = Vec::from_iter(err.lines().filter_map(|line| line.trim().strip_prefix("- ")));
        assert_eq!(examples.len(), 3, "{err}");
        for example in examples {
            let ran = with(example);
            assert_eq!(ran.code, 0, "{example}: {}", ran.err);
        }
    }
}

#[test]
fn a_mistake_in_a_long_list_is_found_at_once() {
    let nodes = Vec::from_iter((1..=9000).map(|number| format!("n{number}"))).join(",");
    let scenario = json!({ "protocol": "hash-ring", "nodes": 9000, "faults": [format!("crash {nodes} of at 1s")] });
    let err = on(&["validate"], &scenario).err;
    assert!(err.contains("`of` has no meaning here"), "{}", &err[..200]);
}

#[test]
fn a_varied_delay_is_the_edited_one() {
    let here = with_cases("delays");
    let chart = "chart set-delay.yaml --measure latency-p50 --seeds 0..2 --name it --scale 1 --quiet --vary";
    let last = |more: &str| {
        assert_eq!(in_folder(&here, &format!("{chart} {more} --set expect.latency-p50-at-most=null")).code, 0);
        values(&here, "it").last().unwrap().3
    };
    let varied = last("faults[0].delay=20ms,60ms");
    let text = std::fs::read_to_string(here.join("set-delay.yaml")).unwrap();
    std::fs::write(here.join("set-delay.yaml"), text.replace("by 20ms", "by 60ms")).unwrap();
    assert_eq!(varied, last("nodes=3"));
}

/// Returns the path and the value of each key. A distribution or a mix is one value.
fn leaves(path: &str, value: &Value) -> Vec<(String, Value)> {
    match value.as_object().filter(|_| !path.contains('.')) {
        Some(keys) => {
            let inner = |key: &String| if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
            keys.iter().flat_map(|(key, value)| leaves(&inner(key), value)).collect()
        }
        None => vec![(path.to_owned(), value.clone())],
    }
}

#[test]
fn stating_a_default_changes_no_run() {
    let limits = [json!({}), json!({ "availability-at-least": "1%" }), json!({ "latency-p50-at-most": "1s" })];
    for (protocol, limit) in MAIN.iter().flat_map(|protocol| limits.iter().map(move |limit| (protocol, limit))) {
        let mut scenario = json!({ "protocol": protocol, "nodes": 3, "duration": "300ms" });
        let mut defaults = leaves("", &on(&["validate", "--resolved"], &scenario).json());
        scenario["expect"] = limit.clone();
        if *limit != json!({}) {
            // The limit asks for an open load, which has its own deadline.
            defaults.retain(|(path, _)| path.starts_with("workload.") && path != "workload.deadline");
            defaults.extend([("workload.rate".to_owned(), json!(20)), ("workload.deadline".to_owned(), json!("1s"))]);
        }

        let usual = on(&["run", "--json"], &scenario).json();
        for (path, value) in defaults {
            let stated = on(&["run", "--json", "--set", &format!("{path}={value}")], &scenario).json();
            let figures = |run: &Value| [run["digest"].clone(), run["clients"].clone()];
            assert_eq!(figures(&stated), figures(&usual), "{protocol}, {limit}: {path}={value}");
        }
    }
}

#[test]
fn stating_a_default_changes_no_chart() {
    let here = with_cases("defaults");
    let chart = |more: &str| {
        let line = format!("chart outage.yaml --vary nodes=3 --seeds 0..2 --name it --scale 1 --quiet{more}");
        assert_eq!(in_folder(&here, &line).code, 0, "{line}");
        values(&here, "it")
    };
    let usual = chart("");
    assert!((0.4..0.5).contains(&usual[0].3), "{usual:?}");
    for more in ["rate=20", "deadline=1s", "warm_up=2s", "clients=4", "think=0s"] {
        assert_eq!(chart(&format!(" --set {more}")), usual, "{more}");
    }

    let resolved = in_folder(&here, "validate --resolved outage.yaml").out;
    std::fs::write(here.join("outage.yaml"), resolved).unwrap();
    assert_eq!(chart(""), usual);
}

#[test]
fn a_leader_without_a_majority_is_none_whatever_the_fault() {
    let leaderless = |faults: &[&str], config: Value| {
        let first = json!({ "n1": { "election_timeout": "60ms..70ms" } });
        let faults = Vec::from_iter(faults.iter().map(|fault| format!("{fault} at 1s for 2s")));
        let scenario = json!({
            "protocol": "raft", "nodes": 3, "duration": "4s", "config": config, "node_config": first, "faults": faults,
            "expect": { "leaderless-at-most": "1900ms" },
        });
        on(&["run"], &scenario).code == 1
    };
    for fault in ["crash", "pause", "isolate", "hold", "disk-stall", "disk-full", "loss 100% on"] {
        let [one, other] = ["n2", "n3"].map(|node| format!("{fault} {node}"));
        assert!(leaderless(&[&one, &other], json!({})), "{fault}");
        assert!(!leaderless(&[&one], json!({})), "{fault}");
    }
    assert!(leaderless(&["crash n2", "pause n3"], json!({})));

    // This leader does not wait for its disk.
    assert!(!leaderless(&["disk-stall n1"], json!({ "lazy_append": true })));
}

#[test]
fn clients_return_to_their_region_after_a_fault() {
    let here = with_cases("regions");
    let west = r#"--set workload.zones=["west"] --set expect.latency-p50-at-most=130ms"#;
    for load in ["rate=20", "rate=null --set clients=1"] {
        let fault = r#"--set faults=[{"crash":{"target":"n2","at":"4s","for":"2s"}}]"#;
        let ran = in_folder(&here, &format!("run forward-leaves-region.yaml {west} {fault} --set {load} --json"));
        // From the west, a request goes to the leader and back, and so does its entry.
        assert_eq!(ran.json()["clients"]["latency_ns"]["p50"].as_u64().unwrap() / 1_000_000, 120, "{load}");
    }
}

#[test]
fn a_pipelining_leader_sends_one_heartbeat() {
    let trace = splitbrain(&["trace", "raft/like-etcd", "--from", "3s", "--until", "4s", "--set", "rate=0.01"]).out;
    let sent = Vec::from_iter(trace.lines().filter(|line| line.contains(" -> n")));
    assert!(sent.len() == 40 && sent.iter().all(|line| line.contains("Heartbeat")), "{trace}");
}

#[test]
fn every_kind_of_message_in_a_trace_can_be_named() {
    let listed = splitbrain(&["list", "protocols", "--json"]).json();
    let names = listed["protocols"].as_array().unwrap().iter().map(|protocol| protocol["name"].as_str().unwrap());
    for name in names.filter(|name| !["maelstrom", "maelstrom-log", "servers", "script"].contains(name)) {
        let trace = splitbrain(&["trace", name, "--json", "--until", "1s", "--plan", "default"]).out;
        let events = trace.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        let sent = events.filter(|event| event["event"] == "sent");
        let kinds = sent.map(|event| event["name"].as_str().unwrap().split('#').next().unwrap().to_owned());
        let mut kinds = Vec::from_iter(std::collections::BTreeSet::from_iter(kinds));
        assert!(!kinds.is_empty(), "{name}");

        kinds.push("Nonsense".to_owned());
        let faults = format!("faults={}", json!([{ "loss": "50%", "at": "1s", "messages": kinds }]));
        let err = splitbrain(&["validate", name, "--set", &faults]).err;
        assert!(err.matches("unknown kind").count() == 1 && err.contains("`Nonsense`"), "{name}: {err}");
    }
}

#[test]
fn a_preset_ignores_the_faults_that_its_system_ignores() {
    for (preset, fault, key) in [
        ("raft/like-nats", "disk-stall all", "waits_for_disk=true"),
        ("raft/like-nats", "clock follower offset 10s", "monotonic_clock=false"),
    ] {
        let faults = format!("faults={}", json!([format!("{fault} at 20s for 10s")]));
        let served = |more: &[&str]| {
            let ran = splitbrain(&[&["run", preset, "--json", "--set", &faults], more].concat());
            (ran.json()["clients"]["availability"].as_f64().unwrap(), ran.json()["term_bumps"].as_u64().unwrap())
        };
        let (usual, changed) = (served(&[]), served(&["--set", key]));
        assert!(usual.0 == 1.0 && changed != usual, "{fault}: {usual:?}, {changed:?}");
    }
}

#[test]
fn every_example_of_a_section_is_valid() {
    for section in ["netwrk", "network", "disk", "workload", "run", "expect"] {
        let with =
            |line: &str| splitbrain(&["validate", &file("section", format!("protocol: raft\nnodes: 3\n{line}\n"))]);
        let err = with(&format!("{section}: {{ nonsense: 1 }}")).err;
        let examples = Vec::from_iter(err.lines().skip_while(|line| line.trim() != "examples:").skip(1));
        assert_eq!(examples.len(), 3, "{err}");
        examples.iter().for_each(|example| assert_eq!(with(example.trim()).code, 0, "{example}"));
    }
}

#[test]
fn the_word_zone_goes_only_with_the_name_of_one() {
    let resolved = |fault: &str| {
        let scenario = json!({ "protocol": "raft", "nodes": 3, "zones": { "a": ["n1", "n2"] }, "faults": [fault] });
        on(&["validate", "--resolved"], &scenario).out
    };
    let usual = resolved("crash n1,n2 at 1s");
    assert!(!usual.is_empty() && ["crash zone a at 1s", "crash the a region at 1s"].map(resolved) == [&*usual; 2]);
    assert_eq!(["crash leader zone at 1s", "crash zone n1 at 1s"].map(resolved), [""; 2]);
}
