//! Tests nodes whose runs differ with the same seed. The causes are the order of a hash set, a clock, a counter that
//! outlives the run, and thread-local memory.

use crate::misbehaving::{Ran, TIMED, misbehaving, scenario};

const IMPURE: [&str; 4] = ["hash-order", "wall-clock", "global-counter", "first-run-of-thread"];

fn with(command: &[&str], path: &str, how: &str) -> Ran {
    misbehaving(&[command, &[path, "--set", &format!("config.how={how}")]].concat())
}

#[test]
fn run_twice_shows_the_first_entry_that_differs() {
    let path = scenario("twice", TIMED);
    for how in IMPURE {
        let ran = with(&["run", "--seed", "3", "--twice"], &path, how);
        assert_eq!((ran.code, ran.err.as_str()), (6, ""), "{how}: {}", ran.out);
        assert!(ran.out.contains("verdict    nondeterministic"), "{how}: {}", ran.out);
        assert!(ran.out.contains("two runs from this seed differ in their digest"), "{how}: {}", ran.out);
        let parts = ran.out.split_once("they differ from step ").unwrap_or_else(|| panic!("{how}: {}", ran.out)).1;
        let entries: Vec<&str> = parts.lines().skip(1).take(2).map(|line| line.trim()).collect();
        let entry = |which: &str, line: &str| line.strip_prefix(which).unwrap_or_else(|| panic!("{line}")).to_owned();
        let (first, second) = (entry("first run", entries[0]), entry("second run", entries[1]));
        assert!(first.trim() != second.trim() && first.contains('n'), "{how}: {first} and {second}");
        assert!(
            ran.out.lines().any(|line| line.starts_with("repeat") && line.contains("--seed 3 --twice")),
            "{}",
            ran.out
        );
    }
}

#[test]
fn a_sweep_that_runs_each_seed_twice_notices_it() {
    let path = scenario("sweep-twice", TIMED);
    for how in IMPURE {
        let ran = with(&["sweep", "--seeds", "1..9", "--twice", "--jobs", "1"], &path, how);
        assert_eq!((ran.code, ran.err.as_str()), (6, ""), "{how}: {}", ran.out);
        assert!(
            ran.out.contains("verdict    nondeterministic") && ran.out.contains("8 seeds run twice"),
            "{}",
            ran.out
        );
        assert!(ran.out.contains("--seed 1 --twice"), "{how}: {}", ran.out);
        // A difference in only the first run of a thread is gone before a second run is recorded.
        let says =
            if how == "first-run-of-thread" { "keep state from one run to the next" } else { "they differ from step" };
        assert!(ran.out.contains(says), "{how}: {}", ran.out);
    }
}

#[test]
fn a_plain_sweep_notices_it_with_the_seeds_that_it_runs_twice_anyway() {
    let path = scenario("sweep", TIMED);
    let ran = with(&["sweep", "--seeds", "0..1000", "-v"], &path, "hash-order");
    assert_eq!((ran.code, ran.err.as_str()), (6, ""), "{}", ran.out);
    assert!(ran.out.contains("16 seeds run twice"), "{}", ran.out);
    let between = with(&["sweep", "--seeds", "1..64", "-v"], &path, "hash-order");
    assert!(between.code == 0 && !between.out.contains("twice"), "{}", between.out);
}

#[test]
fn json_says_how_two_runs_differ() {
    let path = scenario("json", TIMED);
    let ran = with(&["run", "--seed", "3", "--twice", "--json"], &path, "global-counter");
    let json: serde_json::Value = serde_json::from_str(&ran.out).unwrap();
    assert_eq!((ran.code, json["verdict"]["kind"].as_str()), (6, Some("nondeterministic")));
    let twice = &json["twice"];
    assert!(twice["same"] == false && twice["differs"][0] == "digest", "{twice}");
    assert_ne!(twice["digests"][0], twice["digests"][1]);
    assert!(twice["parting"]["step"].as_u64().is_some_and(|step| step > 0), "{twice}");
    assert_ne!(twice["parting"]["first"], twice["parting"]["second"]);
    let ran = with(&["sweep", "--seeds", "0..3", "--json"], &path, "global-counter");
    let json: serde_json::Value = serde_json::from_str(&ran.out).unwrap();
    let twice = &json["sweep"]["twice"];
    assert_eq!((ran.code, &twice["seeds"], &twice["differing"]), (6, &1.into(), &1.into()), "{twice}");
    assert!(twice["example"]["parting"]["step"].is_u64(), "{twice}");
}

#[test]
fn lint_names_the_handler_with_hidden_state() {
    let path = scenario("lint", TIMED);
    for how in ["hash-order", "wall-clock", "global-counter"] {
        let ran = with(&["lint"], &path, how);
        assert_eq!((ran.code, ran.err.as_str()), (1, ""), "{how}: {}", ran.out);
        assert!(ran.out.contains("does not always react in the same way to "), "{how}: {}", ran.out);
        assert!(ran.out.contains(": it ") && ran.out.contains(", and a copy of it "), "{how}: {}", ran.out);
    }
    let ran = with(&["lint", "--seeds", "0..3"], &path, "not-at-all");
    assert!(ran.code == 0 && ran.out.contains("verdict    pass: 3 seeds with "), "{}{}", ran.out, ran.err);
}

#[test]
fn a_pure_node_is_the_same_twice() {
    let path = scenario("pure", TIMED);
    let ran = with(&["run", "--seed", "3", "--twice"], &path, "not-at-all");
    assert!(ran.code == 0 && ran.out.contains("both runs are the same"), "{}{}", ran.out, ran.err);
    let sweep = |more: &[&str]| {
        let ran = with(&[&["sweep", "--seeds", "0..70", "-v"], more].concat(), &path, "not-at-all");
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{}", ran.out);
        ran.out
    };
    let (some, all) = (sweep(&[]), sweep(&["--twice"]));
    assert!(some.contains("2 seeds run twice: the same each time"), "{some}");
    assert!(all.contains("70 seeds run twice: the same each time"), "{all}");
    let digest = |out: &str| out.lines().find(|line| line.starts_with("digest")).unwrap().to_owned();
    assert_eq!(digest(&some), digest(&all));
}

#[test]
fn a_merge_notices_it_within_a_shard_and_between_two_copies() {
    let path = scenario("impure-shards", TIMED);
    let [first, second] = ["first", "second"].map(|name| format!("{path}.{name}"));
    for results in [&first, &second] {
        let _ = std::fs::remove_dir_all(results);
        let shard = with(&["sweep", "--seeds", "0..3", "--shard", "1/1", "--results", results], &path, "wall-clock");
        assert_eq!(shard.code, 6, "{}{}", shard.out, shard.err);
    }
    let (alone, both) = (misbehaving(&["merge", &first]), misbehaving(&["merge", &first, &second]));
    assert!(alone.code == 6 && alone.out.contains("they differ from step"), "{}{}", alone.out, alone.err);
    assert!(both.code == 6 && both.out.contains("two different results are recorded for"), "{}", both.out);
}
