//! Gives every metric a run whose result can be worked out by hand.

use serde_json::{Value, json};
use splitbrain::registry::built_in;
use splitbrain_experiment::{Experiment, ExperimentFile, Sample, general_metrics, value_of};
use splitbrain_scenario::{Strict, apply_override};

/// Raft with one client and messages of 10 ms. A write takes 40 ms, and one begins every 100 ms.
fn steady() -> Value {
    json!({
        "about": "x", "protocol": "raft", "nodes": 3, "network": { "latency": { "constant": "10ms" } },
        "disk": { "sync": "0s" }, "run": { "survivors": "all" },
        "workload": { "clients": 1, "operations": 100_000, "think": "60ms", "mix": { "put": 1 } },
    })
}

const DOWN: &str = r#"faults=[{"crash":{"at":"1s","target":"all","for":"8s"}}]"#;
const ERASED: &str = r#"faults=[{"crash":{"at":"3s","target":"all","disk":"empty","for":"1s"}}]"#;
const NEVER_UP: &str = r#"faults=[{"crash":{"at":"0s","target":"all"}}]"#;
const DEAD: &str = r#"faults=[{"crash":{"at":"2s","target":"n1","for":"forever"}},
    {"crash":{"at":"2s","target":"n2","for":"forever"}}]"#;
const FROZEN: &str = r#"faults=[{"pause":{"every":"500ms","target":"all","for":"450ms"}}]"#;
const ANY_SURVIVORS: &str = "run={}";
const LEADER_CRASH: &str = r#"faults=[{"crash":{"at":"2s","target":"leader"}}]"#;
const SLOW_PACE: &str = "workload.think=3s";
/// The first election ends just within the warm-up.
const SLOW_START: &str = r#"config.election_timeout=["1s","1900ms"]"#;
const USED_UP: &str = "workload.operations=20";

/// Returns the samples of five seeds. A metric without arguments can be given by its name.
fn samples(metric: &str, changes: &[&str]) -> Vec<Sample> {
    let mut scenario = steady();
    changes.iter().for_each(|change| apply_override(&mut scenario, change).unwrap());
    let metric = serde_json::from_str(metric).unwrap_or_else(|_| json!({ metric: {} }));
    let file = json!({
        "question": "?", "about": "x", "source": "x", "scenario": scenario, "series": [{ "name": "x" }],
        "seeds": "0..5", "metric": metric, "chart": "cumulative",
    });
    let strict =
        Strict::<ExperimentFile>::parse(&file.to_string(), "it.json").unwrap_or_else(|error| panic!("{error}"));
    let one = Experiment::of(&built_in(), strict, None).unwrap_or_else(|error| panic!("{error}"));
    super::measured(&one).samples.remove(0)
}

const MS: f64 = 1e6;
const P50: &str = r#"{"latency":{"percentile":50}}"#;
const P100: &str = r#"{"latency":{"percentile":100}}"#;
const COMMIT: [&str; 3] = ["protocol=two-phase-commit", r#"workload.mix={"audit":1}"#, "workload.keys=40"];
const TWO_LEADERS: [&str; 2] = [r#"config.bugs=["vote-not-persisted"]"#, "run.for=1s"];

/// The metric, the changes of the scenario, and the range in which every run must lie.
const KNOWN: &[(&str, &[&str], f64, f64)] = &[
    ("availability", &[], 1.0, 1.0),
    ("availability", &[SLOW_PACE], 1.0, 1.0),
    ("availability", &[SLOW_START], 1.0, 1.0),
    ("availability", &[USED_UP], 1.0, 1.0),
    ("availability", &["workload.operations=1"], 1.0, 1.0),
    ("availability", &[r#"workload.arrivals={"every":"1s"}"#, "workload.clients=9"], 1.0, 1.0),
    ("availability", &[r#"network.latency.constant=60ms"#, r#"config.election_timeout=["500ms","1s"]"#], 1.0, 1.0),
    // After the outage of 8 s, an election and a client's timeout take up to 1 s.
    ("availability", &[DOWN], 0.1, 0.21),
    ("availability", &[NEVER_UP], 0.0, 0.0),
    // The cluster is frozen for nine tenths of the time, but never for as long as the usual deadline.
    ("availability", &["protocol=echo", "workload={}", FROZEN], 1.0, 1.0),
    (r#"{"availability":{"grace":"100ms"}}"#, &["protocol=echo", "workload={}", FROZEN], 0.05, 0.25),
    // Slow disks break nothing, and every answer comes before the client's timeout.
    ("availability", &[r#"faults=[{"disk-slow":{"at":"2s","target":"all","sync":"60ms"}}]"#], 1.0, 1.0),
    // The window begins with these faults.
    ("availability", &[DEAD, ANY_SURVIVORS], 0.0, 0.0),
    ("availability", &[COMMIT[0], COMMIT[1], COMMIT[2], r#"faults=[{"crash":{"at":"2s","target":"n3"}}]"#], 0.0, 0.0),
    (r#"{"availability":{"from":"2s"}}"#, &[DOWN], 1.5 / 8.0, 1.5 / 8.0),
    ("success-rate", &[r#"workload.deadline=20s"#, DOWN], 0.85, 1.0),
    ("success-rate", &[NEVER_UP], 0.0, 0.0),
    (r#"{"all-done":{"grace":"1s"}}"#, &[], 1.0, 1.0),
    // The only client is stuck since 2 s, and begins nothing after 3 s.
    (r#"{"all-done":{"from":"3s","grace":"1s"}}"#, &[DEAD, ANY_SURVIVORS, "workload.deadline=60s"], 0.0, 0.0),
    ("windows", &[SLOW_PACE], 1.0, 1.0),
    ("windows", &[SLOW_START], 1.0, 1.0),
    ("windows", &[DOWN], 0.05, 0.2),
    (P100, &[SLOW_START], 40.0 * MS, 40.0 * MS),
    // Five of six requests count with the deadline.
    (P50, &[DOWN], 1000.0 * MS, 1000.0 * MS),
    ("mean-latency", &[], 40.0 * MS, 40.0 * MS),
    ("throughput", &[SLOW_START], 9.8, 10.0),
    // Twenty operations take 2 s, and the first election up to 500 ms.
    ("throughput", &[USED_UP], 8.0, 10.0),
    ("abort-rate", &[], 0.0, 0.0),
    // Two requests for votes and two votes must arrive: 1 - 0.8^4.
    ("abort-rate", &[COMMIT[0], COMMIT[1], COMMIT[2], "loss=0.2", "transport=messages", "run.for=60s"], 0.56, 0.62),
    ("unavailable", &[SLOW_PACE], 40.0 * MS, 40.0 * MS),
    ("unavailable", &[SLOW_START], 40.0 * MS, 40.0 * MS),
    ("unavailable", &[DOWN], 8000.0 * MS, 9000.0 * MS),
    (r#"{"unavailable":{"from":"4s"}}"#, &[LEADER_CRASH], 40.0 * MS, 40.0 * MS),
    ("leaderless", &[SLOW_START], 0.0, 0.0),
    ("leaderless", &[DOWN], 8150.0 * MS, 9000.0 * MS),
    // A site is in doubt from its vote until the decision returns.
    ("in-doubt", &COMMIT, 20.0 * MS, 20.0 * MS),
    // The client finishes its operation or its pause, and then completes another one. The followers hear of it soon.
    ("recovery", &[], 40.0 * MS, 250.0 * MS),
    ("data-loss", &[DOWN], 0.0, 0.0),
    ("any-loss", &[DOWN], 0.0, 0.0),
    ("any-loss", &[ERASED], 1.0, 1.0),
    // One write in every 100 ms, from the first election until 3 s.
    ("data-loss", &[ERASED], 25.0, 29.0),
    ("term-bumps", &[], 0.0, 0.0),
    ("leader-changes", &[LEADER_CRASH], 1.0, 1.0),
    // Four messages for each of two sites.
    ("messages", &COMMIT, 8.0, 8.0),
    (r#"{"facts":{"fact":"Elected"}}"#, &[LEADER_CRASH], 2.0, 2.0),
    ("flawless", &[], 1.0, 1.0),
    ("flawless", &[DEAD, ANY_SURVIVORS], 0.0, 0.0),
    ("violations", &[DOWN], 0.0, 0.0),
    ("violations", &TWO_LEADERS, 1.0, 1.0),
];

#[test]
fn every_metric_gives_the_known_answer() {
    let mut wrong = Vec::new();
    for (metric, changes, least, most) in KNOWN {
        let found: Vec<Option<f64>> = samples(metric, changes).into_iter().map(value_of).collect();
        if !found.iter().all(|value| value.is_some_and(|value| (*least..=*most).contains(&value))) {
            wrong.push(format!("{metric} with {changes:?}: found {found:?}, expected {least} to {most}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));

    // The charts `tolerated-crashes` and `moves-and-balance` have exact laws, which other tests check.
    for metric in general_metrics().iter().filter(|metric| !["tolerated", "counted"].contains(&metric.name.as_str())) {
        let is_tested =
            |(text, ..): &(&str, _, _, _)| text.trim_start_matches("{\"").split('"').next() == Some(&metric.name);
        assert!(KNOWN.iter().any(is_tested), "{} has no known answer", metric.name);
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "takes minutes in a debug build")]
fn every_protocol_is_always_available_without_faults() {
    for entry in built_in() {
        // A job of map-reduce takes about as long as the deadline, so 20 of them a second would be an overload.
        let workload = if entry.name == "map-reduce" { r#"workload={"rate":1}"# } else { "workload={}" };
        let changes =
            [&format!("protocol={}", entry.name), &format!("nodes={}", entry.sizes[0]), "network={}", workload];
        let found = samples("availability", &changes);
        assert!(found.iter().all(|sample| value_of(*sample) == Some(1.0)), "{changes:?}: {found:?}");
    }
}

#[test]
fn requests_that_fail_have_no_mean_latency() {
    assert_eq!(samples("mean-latency", &[DOWN]), [Sample::Nothing; 5]);
}

#[test]
fn what_never_ends_is_a_lower_bound_and_not_left_out() {
    let all_down = r#"faults=[{"crash":{"at":"2s","target":"all"}}]"#;
    let coordinator = r#"faults=[{"crash":{"when":"Prepared x9","target":"n1","for":"forever"}}]"#;
    let cases: [(&str, &[&str], u64); 5] = [
        (P100, &[DEAD, ANY_SURVIVORS], 1000),
        ("unavailable", &[DEAD, ANY_SURVIVORS], 7900),
        ("recovery", &[DEAD, ANY_SURVIVORS], 1000),
        ("leaderless", &[all_down], 8000),
        ("in-doubt", &[COMMIT[0], COMMIT[1], COMMIT[2], coordinator, ANY_SURVIVORS], 8000),
    ];
    for (metric, changes, millis) in cases {
        let found = samples(metric, changes);
        let is_bound = |sample: &Sample| matches!(sample, Sample::AtLeast(time) if *time >= millis * 1_000_000);
        assert!(found.iter().all(is_bound), "{metric}: {found:?}");
    }
}

/// The primary answers ten writes while it is cut off, and then crashes. The workload never reads them.
#[test]
fn lost_writes_count_even_if_only_the_read_back_finds_them() {
    let changes = [
        "protocol=primary-backup",
        "nodes=6",
        "config.replication=async",
        "network.latency.constant=100us",
        r#"workload={"clients":1,"operations":100000,"think":"9800us","mix":{"append":1}}"#,
        r#"run={"for":"3s"}"#,
        r#"faults=[{"partition":{"at":"2s","shape":{"isolate":"leader"}}},
            {"crash":{"at":"2100ms","target":"leader","for":"forever"}}]"#,
    ];
    for metric in ["data-loss", "lost-appends"] {
        assert_eq!(samples(metric, &changes), [Sample::Amount(10); 5], "{metric}");
    }
    assert_eq!(
        samples("data-loss", &[r#"expect.except=["linearizable"]"#]),
        [Sample::Amount(0); 5],
        "the count needs no check"
    );
}

#[test]
fn the_metrics_of_families_give_the_known_answers() {
    // The client always asks the replica that has stored its write first.
    let local = [
        "protocol=dynamo",
        "nodes=2",
        r#"config={"copies":2,"reads":1,"writes":1,"versioning":"last-write-wins"}"#,
        r#"workload={"clients":1,"bound":1,"keys":1,"think":"10ms","mix":{"get":1,"put":1}}"#,
    ];
    let stale = samples("stale-after-write", &local);
    assert!(stale.iter().all(|sample| matches!(sample, Sample::Share(0, reads) if *reads > 10)), "{stale:?}");

    let mut one =
        super::experiment("latency-during-a-move", "0..2", |file| file.x.as_mut().unwrap().values.truncate(1));
    one.file.laws.clear();
    let found = super::measured(&one);
    // Other shards need six messages of 2 ms, and k1 waits for most of the transfer of 500 ms.
    assert_eq!(found.below.unwrap().samples[0], [Sample::Amount(12_000_000); 2]);
    assert!(found.samples[0].iter().all(|sample| (300.0 * MS..550.0 * MS).contains(&value_of(*sample).unwrap())));
}
