//! Scenarios as users write them without the manual.

use crate::charting::{in_folder, values};
use crate::{Ran, file, folder, splitbrain};
use serde_json::{Value, json};
use std::collections::BTreeSet;

fn run(name: &str, protocol: &str, keys: &str) -> Ran {
    let text = format!(r#"{{ "protocol": "{protocol}", "nodes": 5, {keys} }}"#);
    splitbrain(&["run", &file(&format!("memory-{name}"), text), "-v"])
}

#[test]
fn a_short_form_gives_the_run_of_the_usual_one() {
    let zones = r#""network": {"zones": {"east": ["n1", "n2"]}}, "faults": [@]"#;
    let crash = r#""faults": [{"crash": {"at": "1s", "for": "1s", "target": @}}]"#;
    let apart = format!(r#""config": {{"roles": {{"apart": {{"proposers": 2, "acceptors": 3}}}}}}, {crash}"#);
    let cut = r#"{"partition": {"at": "1s", "for": "2s", "shape": {"groups": [["n1", "n2"], ["others"]]}}}"#;
    let down = r#"{"crash": {"at": "1s", "for": "2s", "target": ["n1", "n2"]}}"#;
    for (protocol, frame, short, usual) in [
        ("2pc", crash, r#""coordinator""#, r#""n1""#),
        ("Two Phase Commit", crash, r#"["s2", "Coordinator"]"#, r#"["n1", "n3"]"#),
        ("3pc", crash, r#""participants""#, r#"["n2", "n3", "n4", "n5"]"#),
        ("paxos", &apart, r#""acceptor""#, r#""n3""#),
        ("primary_backup", crash, r#""primary""#, r#""leader""#),
        ("raft", zones, r#"{"crash": {"at": "1s", "until": "3s", "target": "east"}}"#, down),
        ("raft", zones, r#"{"type": "crash", "time": "1s", "duration": "2s", "nodes": ["n1", "n2"]}"#, down),
        ("raft", zones, r#"{"partition": {"at": "1s", "for": "2s", "groups": ["east", "rest"]}}"#, cut),
        ("raft", zones, r#"{"partition": {"at": "1s", "for": "2s", "shape": [["east"], ["others"]]}}"#, cut),
        ("consistent-hashing", r#""network": @"#, r#"{"latency": "9ms"}"#, r#"{"latency": {"constant": "9ms"}}"#),
        ("raft", r#""network": @"#, r#"{"delay": "2ms..9ms"}"#, r#"{"latency": {"uniform": ["2ms", "9ms"]}}"#),
        ("raft", "@", r#""duration": "2s", "clients": 2"#, r#""run": {"for": "2s"}, "workload": {"clients": 2}"#),
    ] {
        let [short, usual] = [short, usual].map(|form| run("short", protocol, &frame.replace('@', form)));
        assert_eq!((short.code, short.err.as_str()), (0, ""), "{protocol}: {frame}");
        assert_eq!(short.value("digest"), usual.value("digest"), "{}", short.out);
    }
}

#[test]
fn a_repeated_fault_can_have_a_first_time() {
    let ran =
        run("first", "echo", r#""faults": [{"crash": {"at": "5s", "every": "2s", "for": "1s", "target": "next"}}]"#);
    let told = ["5.00s   n1 crashes", "7.00s   n2 crashes", "9.00s   n3 crashes", "3 scheduled"];
    assert!(told.iter().all(|line| ran.out.contains(line)), "{}", ran.out);
}

#[test]
fn one_attempt_names_all_that_is_missing_and_the_right_form() {
    let cases: [(&str, &str, &[&str]); 9] = [
        ("paxos", r#""config": {"roles": {"apart": {}}}"#, &["key `proposers`", "`acceptors`"]),
        ("raft", r#""faults": [{"disk-slow": {}}]"#, &["does not say when", "disk-slow n1 50ms at 2s"]),
        ("raft", r#""faults": [{"rolling-restart": {}}]"#, &[r#""plan": "rolling-restart""#]),
        ("raft", r#""faults": [{"partition": {"at": "1s", "shape": ["n1", "n2"]}}]"#, &["`groups`"]),
        ("paxos", r#""config": {"backoff": "0ms"}"#, &["null"]),
        ("paxos", r#""config": {"backoff": false}"#, &["null"]),
        ("hash-ring", r#""config": {"virtual_node": 3}"#, &["did you mean `virtual_nodes`?"]),
        ("2pc", r#""faults": [{"crash": {"at": "1s", "target": "boss"}}]"#, &["also has", "`coordinator`"]),
        // A short form never replaces another value.
        ("raft", r#""duration": "2s", "run": {"for": "3s"}"#, &["unknown key `duration`"]),
    ];
    for (protocol, keys, hints) in cases {
        let ran = run("hints", protocol, keys);
        assert!(ran.code == 2 && hints.iter().all(|hint| ran.err.contains(hint)), "{keys}: {}", ran.err);
    }
}

#[test]
fn roles_work_in_searches_and_follow_the_size_of_the_cluster() {
    let here = folder("memory-roles");
    let faults = json!([{ "crash": { "at": "1s", "target": "sites" } }]);
    let scenario = json!({ "protocol": "2pc", "nodes": 3, "duration": "2s", "faults": faults });
    std::fs::write(here.join("it.json"), scenario.to_string()).unwrap();
    for command in
        ["sweep", "sweep --compare-without-faults", "hunt", "profile --scale 1", "chart --vary nodes=2,9 --scale 1"]
    {
        let ran = in_folder(&here, &format!("{command} it.json --seeds 0..3"));
        assert_eq!(ran.code, 0, "{command}: {}{}", ran.out, ran.err);
    }
    // The sites are up for 0.6 s of the 1.6 s after the warm-up.
    assert!(values(&here, "it").iter().all(|row| (0.345..0.405).contains(&row.3)));
}

fn keys_in(schema: &Value, keys: &mut BTreeSet<String>) {
    keys.extend(schema["properties"].as_object().into_iter().flat_map(|named| named.keys().cloned()));
    let parts = schema.as_object().into_iter().flat_map(|parts| parts.values());
    parts.chain(schema.as_array().into_iter().flatten()).for_each(|part| keys_in(part, keys));
}

fn assert_explained(key: &str) {
    let ran = splitbrain(&["explain", key]);
    let examples: Vec<&str> = ran.out.lines().filter_map(|line| line.strip_prefix("  example: ")).collect();
    let is_good =
        |text: &&str| serde_json::from_str::<Value>(&format!("{{{text}}}")).is_ok() && !text.contains("\"text\"");
    assert!(!examples.is_empty() && examples.iter().all(is_good), "{key}: {}{}", ran.out, ran.err);
}

#[test]
fn the_example_of_an_intervention_is_a_valid_fault() {
    for kind in ["restart", "resume", "heal", "request", "plant"] {
        let explained = splitbrain(&["explain", kind]).out;
        let example = explained.lines().find_map(|line| line.strip_prefix("  example: ")).unwrap();
        let ran = splitbrain(&["validate", "raft", "--set", &format!("faults+={{{example}}}")]);
        assert_eq!(ran.code, 0, "{example}: {}", ran.err);
    }
}

#[test]
fn the_example_of_a_measured_delay_is_valid() {
    for form in ["percentiles", "histogram"] {
        let explained = splitbrain(&["explain", form]).out;
        let example = explained.lines().find_map(|line| line.strip_prefix("  example: ")).unwrap();
        let ran = splitbrain(&["validate", "raft", "--set", &format!("disk.sync={{{example}}}")]);
        assert_eq!(ran.code, 0, "{example}: {}", ran.err);
    }
}

#[test]
fn a_key_is_explained_by_its_name_or_its_path() {
    ["shape", "when", "partition", "roles.apart", "faults[0].crash.at", "Pre-Vote"]
        .into_iter()
        .for_each(assert_explained);
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn every_key_is_explained_with_an_example() {
    let mut keys = BTreeSet::new();
    keys_in(&splitbrain(&["schema", "experiments"]).json(), &mut keys);
    assert!(keys.len() > 300);
    // Without their path, these names mean the protocols.
    for name in ["raft", "servers"] {
        assert!(keys.remove(name) && keys.insert(format!("config.{name}")));
    }
    keys.iter().for_each(|key| assert_explained(key));
}

#[test]
fn a_swarm_draws_the_same_variant_with_a_short_form() {
    let crash = |key: &str, target: &str| format!(r#"{{"crash":{{"at":"1s",{key},"target":"{target}"}}}}"#);
    let short_crash = format!("faults+={}", crash(r#""until":"3s""#, "coordinator"));
    let usual_crash = format!("faults=[{}]", crash(r#""for":"2s""#, "n1"));
    for changes in [
        ["latency=3ms", r#"network.latency={"constant":"3ms"}"#],
        ["duration=4s", "run.for=4s"],
        ["disk.fsync=2ms", "disk.sync=2ms"],
        [&short_crash, &usual_crash],
    ] {
        let [short, usual] = changes.map(|change| splitbrain(&["run", "2pc", "--swarm", "--set", change]));
        assert_eq!(short.value("digest"), usual.value("digest"), "{changes:?}");
        assert_ne!(short.value("digest"), splitbrain(&["run", "2pc", "--set", changes[0]]).value("digest"));
    }
}

#[test]
fn a_flat_fault_has_a_flat_path_and_its_target_next_to_its_shape() {
    let flat = crate::raft(r#""faults":[{"kind":"partition","shape":"isolate","target":"n2","at":"1s","for":"2s"}]"#);
    let flat = crate::file("flat-fault", flat);
    for change in ["faults.0.for=3s", "faults[0].duration=3s", "faults.0.partition.for=3s"] {
        let resolved = crate::splitbrain(&["validate", "--resolved", &flat, "--set", change]).json();
        let fault = &resolved["faults"][0]["partition"];
        assert_eq!([&fault["for"], &fault["shape"]["isolate"]], ["3s", "n2"], "{change}");
    }
}

#[test]
fn a_follower_is_a_node_that_could_replace_the_leader() {
    for (protocol, faults, others) in [
        ("primary-backup", r#""crash backup at 1s for 1s""#, "n1 n2 n3"),
        ("chain-replication", r#""crash follower at 1s for 1s""#, "n1 n2 n3"),
        ("redis-cache", r#""crash replica at 1s for 1s""#, "n4 n5 n6"),
        ("raft", r#""join n6 at 5s", "leave n1 at 1s", "crash follower at 4s for 100ms""#, "n1 n6"),
        ("multi-paxos", r#""join n6 at 5s", "leave n1 at 1s", "crash follower at 4s for 100ms""#, "n1 n6"),
    ] {
        let path =
            file("memory-follower", format!(r#"{{ "protocol": "{protocol}", "nodes": 6, "faults": [{faults}] }}"#));
        for seed in 0..8 {
            let ran = splitbrain(&["run", &path, "--seed", &seed.to_string()]);
            let crashes =
                |node| ran.out.lines().any(|line| line.contains(&format!(" {node}")) && line.contains(" crashes"));
            assert!(ran.out.contains(" crashes") && !others.split(' ').any(crashes), "{}{}", ran.out, ran.err);
        }
    }
}

#[test]
fn clients_next_to_a_rate_get_a_warning_unless_they_matter() {
    let warns = |keys| run("rate", "raft", keys).err.contains("`workload.clients` has no effect");
    assert!(warns(r#""workload": {"clients": 9, "rate": 20}"#));
    assert!(warns(r#""clients": 9, "workload": {"rate": 20}"#));
    assert!(!warns(r#""workload": {"clients": 9, "rate": 20, "bound": 2}"#));

    let path = file("memory-rate", r#"{ "protocol": "raft", "nodes": 3, "workload": {"clients": 9} }"#);
    let err = |more: &[&str]| splitbrain(&[&["run", &path, "--set", "workload.rate=20"], more].concat()).err;
    assert_eq!(err(&[]), "");
    assert!(err(&["--set", "workload.clients=2"]).contains("has no effect"));
}
