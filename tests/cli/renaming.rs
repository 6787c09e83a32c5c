//! The names that a user chooses for zones, faults and files change no verdict.

use crate::{Ran, expect_in, folder, program};
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// These begin words of the language, or continue them.
const LIKE_KEYWORDS: [&str; 12] =
    ["con", "uni", "min", "p9", "exp", "lead", "leaders-home", "allies", "network2", "config-eu", "faultsville", "n1x"];

fn shipped(folder: &Path) -> Vec<PathBuf> {
    let mut paths = Vec::from_iter(folder.read_dir().unwrap().map(|entry| entry.unwrap().path()));
    paths.retain(|path| !path.ends_with("charts") && !path.ends_with("claims"));
    paths.sort();
    paths.into_iter().flat_map(|path| if path.is_dir() { shipped(&path) } else { vec![path] }).collect()
}

fn random_name(random: &mut ChaCha8Rng) -> String {
    let length = match random.random_range(0..3) {
        0 => return LIKE_KEYWORDS.choose(random).unwrap().to_string(),
        1 => 1,
        _ => 8,
    };
    String::from_iter((0..length).map(|_| random.random_range('a'..='z')))
}

fn names_in(scenario: &Value) -> Vec<String> {
    let zones = ["network", "config"].into_iter().filter_map(|section| scenario[section]["zones"].as_object());
    let zones = zones.flat_map(|zones| zones.keys().cloned());
    let faults = scenario["faults"].as_array().into_iter().flatten().filter_map(Value::as_object);
    let faults = faults.flat_map(|fault| fault.values()).filter_map(|keys| keys["name"].as_str().map(str::to_owned));
    zones.chain(faults).collect()
}

/// Replaces each text and each key that is one of the names.
fn renamed(value: &Value, names: &BTreeMap<String, String>) -> Value {
    let new = |old: &String| names.get(old).unwrap_or(old).clone();
    let entry = |(key, value): (&String, &Value)| match key.as_str() {
        // Some faults are named after their shape.
        "shape" if value.is_string() => (key.clone(), value.clone()),
        _ => (new(key), renamed(value, names)),
    };
    match value {
        Value::String(text) => new(text).into(),
        Value::Array(items) => items.iter().map(|item| renamed(item, names)).collect(),
        Value::Object(keys) => keys.iter().map(entry).collect(),
        other => other.clone(),
    }
}

fn verdict(path: &Path) -> (i32, Value) {
    let ran: Ran = program().args(["run", "--quiet", "--json"]).arg(path).output().unwrap().into();
    assert_ne!(ran.code, 2, "{}", ran.err);
    (ran.code, ran.json()["verdict"]["kind"].take())
}

#[test]
#[ignore = "core: it runs 200 scenarios"]
fn random_names_change_no_verdict() {
    let read = |path: PathBuf| (serde_json::from_slice::<Value>(&std::fs::read(&path).unwrap()).unwrap(), path);
    let mut scenarios =
        Vec::from_iter(shipped(&Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios")).into_iter().map(read));
    scenarios.sort_by_key(|(scenario, _)| names_in(scenario).is_empty());
    assert!(!names_in(&scenarios[30].0).is_empty() && names_in(&scenarios[100].0).is_empty());

    let mut random = ChaCha8Rng::seed_from_u64(0);
    for (scenario, path) in &scenarios[..100] {
        let mut names = BTreeMap::new();
        for old in names_in(scenario) {
            let mut candidates = std::iter::repeat_with(|| random_name(&mut random));
            let new = candidates.find(|new| names.values().all(|taken| taken != new)).unwrap();
            names.insert(old, new);
        }

        let copy = folder("renamed").join(format!("{}.json", random_name(&mut random)));
        std::fs::write(&copy, renamed(scenario, &names).to_string()).unwrap();
        assert_eq!(verdict(&copy), verdict(path), "{} as {} with {names:?}", path.display(), copy.display());
    }
}

#[test]
fn a_zone_may_begin_like_a_kind_of_latency() {
    let root = folder("zones");
    for latency in ["250us", "1ms..2ms", "{ p50: 1ms, p99: 3ms }"] {
        let zones = "{ c: [n1], u: [n2], p: [n3], constant: [n4], uniform: [n5] }";
        let scenario = format!("protocol: raft\nnodes: 5\nnetwork:\n  latency: {latency}\n  zones: {zones}\n");
        std::fs::write(root.join("s.yaml"), scenario).unwrap();
        expect_in(&root, "validate s.yaml", 0, "");
    }
}

#[test]
fn a_zone_may_begin_like_a_time() {
    let root = folder("digits");
    let start = "protocol: raft\nnodes: 3\nduration: 2s\nnetwork: { zones: { 1a: [n1], 1b: [n2, n3] } }\nfaults:";
    let digest = |sentence| {
        std::fs::write(root.join("s.yaml"), format!("{start}\n  - {sentence}\n")).unwrap();
        let report = expect_in(&root, "run s.yaml", 0, "n1");
        report.lines().find(|line| line.starts_with("digest")).unwrap().to_owned()
    };
    assert_eq!(digest("partition 1b from 1a from 1s to 1500ms"), digest("partition n2,n3 from n1 at 1s for 500ms"));
}

#[test]
fn a_field_of_a_history_is_no_key_because_it_begins_like_one() {
    let root = folder("fields");
    for (field, code) in [("variance", 0), ("lockstep", 0), ("var", 2), ("rowId", 2), ("lock_name", 2)] {
        // The read is right only if the field is no key.
        let events = [("invoke", "write", "a"), ("ok", "write", "a"), ("invoke", "read", "b"), ("ok", "read", "b")];
        let line = |(kind, f, label)| json!({ "process": 0, "type": kind, "f": f, "value": 4, field: label });
        std::fs::write(root.join("h.jsonl"), events.map(|event| format!("{}\n", line(event))).concat()).unwrap();
        expect_in(&root, "check h.jsonl", code, "");
    }
}

#[test]
fn a_zone_with_the_name_of_a_target_is_not_taken_for_it() {
    let root = folder("targets");
    for word in ["leader", "follower", "random", "minority", "next"] {
        let start = format!("protocol: raft\nnodes: 3\nnetwork: {{ zones: {{ {word}: [n1], b: [n2, n3] }} }}\nfaults:");
        let validate = |fault: &str, code, part| {
            std::fs::write(root.join("s.yaml"), format!("{start}\n  - {fault}\n")).unwrap();
            expect_in(&root, "validate s.yaml", code, part);
        };
        let both = "is both a zone and a kind of target";
        validate(&format!("crash {word} at 1s"), 2, both);
        validate(&format!("isolate {word} at 1s"), 2, both);
        validate(&format!("crash: {{ at: 1s, target: {word} }}"), 2, both);
        validate("crash b at 1s for 1s", 0, "");
    }
}
