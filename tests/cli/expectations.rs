//! No command drops an expectation or a scenario without a word.

use crate::shards::run;
use crate::{Ran, folder, splitbrain};
use serde_json::{Value, json};

const COMMANDS: [&str; 7] = [
    "run s.json --swarm",
    "sweep s.json --swarm --seeds 0..2",
    "hunt s.json --seeds 0..2",
    "shrink s.json",
    "explore s.json --states 2000",
    "chart s.json --measure throughput --seeds 0..1 --scale 1",
    "profile s.json --seeds 0..1 --scale 1",
];

fn with(name: &str, protocol: &str, expect: &Value, command: &str) -> Ran {
    let pause = json!({ "pause": { "name": "nap", "at": "400ms", "target": "n3", "for": "300ms" } });
    let scenario =
        json!({ "protocol": protocol, "nodes": 3, "faults": [pause], "run": { "for": "1s" }, "expect": expect });
    let place = folder(name);
    std::fs::write(place.join("s.json"), scenario.to_string()).unwrap();
    run(&place, command)
}

#[test]
fn every_command_keeps_a_fact_that_must_never_occur() {
    for command in COMMANDS {
        let ran = with("never", "raft", &json!({ "at-most": ["Elected x0"] }), command);
        assert_eq!(ran.code, i32::from(!command.starts_with("shrink")), "{command}: {}{}", ran.out, ran.err);
        assert!(!ran.err.contains("expectations are set aside"), "{command}: {}", ran.err);
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn every_command_checks_or_names_each_key() {
    let of_raft = json!({
        "at-most": ["Elected x9", "Elected x0"], "reaches": ["Elected x99"], "blocks": { "while": "nap" },
        "leader-within": "1ms", "unavailable-at-most": "1ms", "term-bumps-at-most": 0, "settles-within": "1ms",
        "holds": ["all"], "except": ["progress"],
    });
    let of_commit = json!({ "in-doubt-at-most": "2ms", "in-doubt-at-least": "1ms", "at-most": ["Prepared x0"] });
    let stalls = json!({ "stalls": "never" });
    let as_written = json!({ "done-at-least": 10, "as-written": true, "violates": "election-safety" });
    let cases = [("raft", of_raft), ("2pc", of_commit), ("raft", as_written), ("raft", stalls)];

    let schema = splitbrain(&["schema"]).json();
    for key in schema["$defs"]["Expect"]["properties"].as_object().unwrap().keys() {
        assert!(cases.iter().any(|(_, expect)| expect.get(key).is_some()), "no case has `{key}`");
    }

    for ((protocol, expect), command) in cases.iter().flat_map(|case| COMMANDS.map(|command| (case, command))) {
        // A refusal names the limits, and hides what the command does with the other keys.
        let mut ran = with("every-key", protocol, expect, command);
        let mut expect = expect.clone();
        if ran.err.contains("this limit cannot be judged") {
            expect.as_object_mut().unwrap().retain(|key, _| !ran.err.contains(&format!("`expect.{key}`")));
            ran = with("every-key", protocol, &expect, command);
        }
        for key in expect.as_object().unwrap().keys() {
            let is_checked = match (key.as_str(), command.split(' ').next().unwrap()) {
                ("holds" | "except" | "as-written", _) | ("reaches", "explore") | ("at-most", "shrink") => true,
                ("at-most", _) => *protocol == "2pc",
                // This run does not fail, so nothing is shrunk.
                ("done-at-least", "shrink") => ran.code == 2,
                ("violates" | "stalls", _) => ran.code != 0,
                _ => false,
            };
            assert!(
                is_checked || ran.err.contains(&format!("`{key}`")) || ran.err.contains(&format!("`expect.{key}")),
                "{command}, {key}: {}{}",
                ran.out,
                ran.err
            );
        }
    }
}

#[test]
fn a_hunt_keeps_its_plans_and_a_limit_from_the_command_line() {
    let hunt = |expect: Value, more: &str| with("kept", "raft", &expect, &format!("hunt s.json --seeds 0..3{more}"));
    let plans = |expect| {
        let report = hunt(expect, " --json").json();
        Vec::from_iter(report["plans"].as_array().unwrap().iter().map(|row| row["plan"].clone()))
    };
    assert!(plans(json!({})).len() > 30);
    let refused = hunt(json!({ "blocks": { "while": "nap" } }), "");
    assert!(refused.code == 2 && refused.err.contains("--set expect.blocks=null"), "{}", refused.err);
    assert!(hunt(json!({}), " --set expect.leader-within=1ms -v").out.contains("violated leader-within"));
}

#[test]
fn the_shrunk_failure_of_a_limit_expects_that_limit() {
    let limits = json!({
        "blocks": { "while": "nap" },
        "at-most": ["Elected x0"],
        "leader-within": "1ms",
        "unavailable-at-most": "1ms",
        "settles-within": "1ms",
        "done-at-least": 100000,
    });
    for (key, limit) in limits.as_object().unwrap() {
        let place = folder("shrunk-limit");
        let pause = json!({ "pause": { "name": "nap", "at": "400ms", "target": "n3", "for": "300ms" } });
        let scenario = json!({
            "protocol": "raft", "nodes": 3, "faults": [pause], "run": { "for": "1s" }, "expect": { key: limit },
        });
        std::fs::write(place.join("s.json"), scenario.to_string()).unwrap();

        let shrunk = run(&place, "shrink s.json --out small.json");
        assert!(shrunk.out.contains(key), "{key}: {}{}", shrunk.out, shrunk.err);
        let again = run(&place, "run small.json");
        assert!(again.code == 0 && again.out.contains(key), "{key}: {}{}", again.out, again.err);
    }
}

#[test]
fn shrink_does_not_call_a_missed_limit_on_a_metric_a_pass() {
    let ran = with("unshrunk", "raft", &json!({ "latency-p50-at-most": "1us" }), "shrink s.json");
    assert!(ran.code == 2 && ran.err.contains("misses an expectation (expected latency"), "{}", ran.err);
}

#[test]
fn an_outage_does_not_shrink_to_a_slow_start() {
    let place = folder("outage");
    let start = "protocol: raft\nnodes: 3\nduration: 3s\nfaults: [crash leader at 1s for 1s]";
    std::fs::write(place.join("s.yaml"), format!("{start}\nexpect: {{ leader-within: 50ms }}\n")).unwrap();
    assert!(run(&place, "run s.yaml --seed 3").out.contains("without a leader from 1.00s on"));

    let shrunk = run(&place, "shrink s.yaml --seed 3").out;
    assert!(shrunk.contains("without a leader from") && !shrunk.contains("from 0ns on"), "{shrunk}");
}

#[test]
fn a_folder_runs_each_scenario_or_names_it() {
    let place = folder("mixed-folder");
    let calm = r#"{ "protocol": "raft", "nodes": 3 }"#;
    let failing = calm.replace('}', r#", "expect": { "at-most": ["Elected x0"] } }"#);
    for (name, text) in
        [("a.JSON", calm), ("b.jsonc", &failing), ("c.toml", "protocol = \"raft\""), ("d", calm), ("e.md", "protocol")]
    {
        std::fs::write(place.join(name), text).unwrap();
    }

    assert_eq!(run(&place, "sweep . --seeds 0..1").code, 1);
    let ran = run(&place, "validate .");
    assert_eq!((ran.out.matches(": valid").count(), ran.err.matches("is skipped").count()), (2, 2), "{}", ran.err);
}

#[test]
fn a_feature_adds_its_checks_to_those_of_the_user_and_only_with_its_settings() {
    let text = r#"{"protocol":"lock-service","nodes":6,"plan":"churn","expect":{"holds":["all","progress"]}}"#;
    let path = crate::file("more-checks", text);
    let variants = |change: &str| -> Vec<String> {
        let draw = |seed: u64| {
            let command = ["validate", "--resolved", "--swarm", &path, "--set", change, "--seed", &seed.to_string()];
            crate::splitbrain(&command).json()["expect"]["holds"].to_string()
        };
        (0..12).map(draw).filter(|holds| holds.contains("exclusive-sections")).collect()
    };

    let stricter = variants("run.for=20s");
    assert!(!stricter.is_empty() && stricter.iter().all(|holds| holds.contains("progress")), "{stricter:?}");
    assert!(variants("config.fencing=true").is_empty());
}
