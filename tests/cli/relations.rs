//! The relations that every chart obeys, on scenarios that a seed generates for the four main protocols.

use crate::charting::in_folder;
use crate::folder;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

const PROTOCOLS: [&str; 4] = ["raft", "multi-paxos", "two-phase-commit", "hash-table"];
const CASES_EACH: u64 = 2;

/// A cluster on a lossy network, with one node down for a while. Times are in milliseconds.
#[derive(Clone, Debug)]
struct Case {
    protocol: &'static str,
    nodes: u32,
    latency: u64,
    loss: f64,
    victim: u32,
    at: u64,
    down: u64,
}

impl Case {
    fn scenario(&self) -> Value {
        let ms = |millis: u64| format!("{millis}ms");
        json!({
            "protocol": self.protocol, "nodes": self.nodes,
            "network": { "latency": { "uniform": [ms(1), ms(self.latency)] }, "loss": self.loss },
            "faults": [{ "crash": { "at": ms(self.at), "target": format!("n{}", self.victim), "for": ms(self.down) } }],
        })
    }
}

/// Calls a check with each case and an empty folder.
fn for_each_case(name: &str, check: impl Fn(&Case, &Path)) {
    for (protocol, number) in PROTOCOLS.into_iter().zip(0..) {
        for seed in number * CASES_EACH..(number + 1) * CASES_EACH {
            let mut draws = ChaCha8Rng::seed_from_u64(seed);
            let nodes = [3, 5][draws.random_range(0..2)];
            let case = Case {
                protocol,
                nodes,
                latency: draws.random_range(4..12),
                loss: [0.0, 0.01, 0.04][draws.random_range(0..3)],
                victim: draws.random_range(1..=nodes),
                at: draws.random_range(2000..4000),
                down: draws.random_range(1500..4000),
            };
            let here: PathBuf = folder(&format!("relation-{name}-{seed}"));
            check(&case, &here);
        }
    }
}

/// A value of a chart with its interval.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Point {
    samples: u64,
    value: f64,
    low: f64,
    high: f64,
}

impl Point {
    /// Returns whether the intervals allow that this is at least the other one.
    fn may_reach(self, other: Point) -> bool {
        self.high >= other.value && self.value >= other.low
    }
}

fn chart(here: &Path, scenario: &Value, options: &str) -> Vec<Point> {
    chart_with_code(0, here, scenario, options)
}

fn chart_with_code(code: i32, here: &Path, scenario: &Value, options: &str) -> Vec<Point> {
    std::fs::write(here.join("it.json"), scenario.to_string()).unwrap();
    let ran = in_folder(here, &format!("chart it.json --quiet --scale 1 {options}"));
    assert_eq!(ran.code, code, "{scenario} {options}: {}", ran.err);

    let point = |line: &str| {
        let cells: Vec<&str> = line.split(',').collect();
        let value = cells[5].parse().unwrap_or(f64::NAN);
        let [low, high] = [cells[6], cells[7]].map(|cell| cell.parse().unwrap_or(value));
        Point { samples: cells[4].parse().unwrap(), value, low, high }
    };
    std::fs::read_to_string(here.join("output/charts/it.csv")).unwrap().lines().skip(1).map(point).collect()
}

fn availability(here: &Path, case: &Case, options: &str) -> Point {
    chart(here, &case.scenario(), format!("--measure availability {options}").trim_end())[0]
}

#[test]
fn run_gives_the_sample_of_a_point() {
    for_each_case("run", |case, here| {
        let measures = "--measure availability --measure latency-p99 --measure unavailable";
        let drawn = chart(here, &case.scenario(), &format!("{measures} --set transport=messages --seeds 7..8"));
        let clients = &in_folder(here, "run it.json --seed 7 --set rate=20 --set deadline=1s --json").json()["clients"];

        let millis = |time: &Value| time.as_f64().unwrap() / 1e6;
        let ran = [
            clients["availability"].as_f64().unwrap(),
            millis(&clients["latency_ns"]["p99"]),
            millis(&clients["longest_gap_ns"]),
        ];
        assert!(
            drawn.iter().zip(ran).all(|(point, ran)| (point.value - ran).abs() < 1e-8),
            "{case:?}: {drawn:?} {ran:?}"
        );
    });
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn the_number_of_clients_changes_nothing() {
    for_each_case("clients", |case, here| {
        let with = |clients: u32| {
            let mut scenario = case.scenario();
            scenario["workload"] = json!({ "clients": clients });
            chart(here, &scenario, "--measure availability --measure latency-p90 --measure unavailable --seeds 0..5")
        };
        assert_eq!(with(2), with(48), "{case:?}");
    });
}

#[test]
fn the_names_of_the_nodes_change_nothing() {
    // The coordinator of two-phase commit is n1, and its sites have different numbers of keys.
    for_each_case("names", |case, here| {
        if case.protocol != "two-phase-commit" {
            let [one, other] = [1, case.nodes].map(|victim| availability(here, &Case { victim, ..case.clone() }, ""));
            assert!(one.may_reach(other) && other.may_reach(one), "{case:?}: {one:?} {other:?}");
        }
    });
}

/// Multiplies every time in a resolved scenario by ten.
fn slow_down(value: &mut Value) {
    match value {
        Value::String(text) => {
            if let Ok(time) = text.parse::<splitbrain::node::Nanos>() {
                *text = (time * 10).to_string();
            }
        }
        Value::Array(all) => all.iter_mut().for_each(slow_down),
        Value::Object(all) => all.values_mut().for_each(slow_down),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn ten_times_all_times_give_ten_times_the_latency_and_the_same_share() {
    for_each_case("scale", |case, here| {
        // The timers of TCP would not grow with the others.
        let measures = "--set transport=messages --measure availability --measure latency-p50";
        let usual = chart(here, &case.scenario(), measures);
        let mut scenario = in_folder(here, "validate it.json --resolved").json();
        slow_down(&mut scenario);
        let slow = chart(here, &scenario, &format!("{measures} --rate 2 --deadline 10s"));

        assert!((slow[0].value - usual[0].value).abs() < 0.005, "{case:?}: {usual:?} {slow:?}");
        assert!((slow[1].value / usual[1].value - 10.0).abs() < 0.1, "{case:?}: {usual:?} {slow:?}");
    });
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn nothing_that_helps_lowers_the_availability() {
    for_each_case("monotone", |case, here| {
        let usual = availability(here, case, "");
        let helps = [
            ("less loss", Case { loss: case.loss / 4.0, ..case.clone() }, ""),
            ("a shorter fault", Case { down: case.down / 2, ..case.clone() }, ""),
            ("faster links", Case { latency: 2, ..case.clone() }, ""),
            ("a longer deadline", case.clone(), "--deadline 2s"),
        ];
        for (help, better, options) in helps {
            let found = availability(here, &better, options);
            assert!(found.may_reach(usual), "{help} in {case:?}: {found:?} instead of {usual:?}");
        }
    });
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn the_availability_rises_with_the_deadline_also_below_the_timeout() {
    for_each_case("deadlines", |case, here| {
        let found = chart(here, &case.scenario(), "--measure availability --vary deadline=100ms,250ms,450ms,1s");
        for series in found.chunks(4) {
            assert!(series.windows(2).all(|pair| pair[1].may_reach(pair[0])), "{case:?}: {found:?}");
        }
    });
}

#[test]
fn a_cluster_is_available_without_faults_and_not_without_a_quorum() {
    for_each_case("quorum", |case, here| {
        let mut scenario = Case { loss: 0.0, ..case.clone() }.scenario();
        scenario["faults"][0]["crash"]["target"] = json!("all");
        let down = chart(here, &scenario, "--measure availability")[0].value;

        // The window has 8 s. A request can outwait the last second of the outage, and recovery can take as long.
        let (share, deadline) = (case.down as f64 / 8000.0, 1.0 / 8.0);
        assert!((down - (1.0 - share)).abs() <= deadline, "{case:?}: {down}");

        scenario["faults"] = json!([]);
        assert_eq!(chart(here, &scenario, "--measure availability")[0].value, 1.0, "{case:?}");
    });
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_point_does_not_depend_on_the_others() {
    for_each_case("alone", |case, here| {
        let with = |values: &str| {
            let measures = "--measure availability --measure latency-p99 --seeds 0..5";
            chart(here, &case.scenario(), &format!("{measures} --vary network.latency={values}"))
        };
        let (first, second) = (with("1ms,8ms"), with("8ms,20ms"));
        assert_eq!([first[1], first[3]], [second[0], second[2]], "{case:?}");
    });
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn erasing_all_copies_loses_writes_in_every_run_and_every_run_counts() {
    for_each_case("erased", |case, here| {
        let mut scenario = Case { down: 500, ..case.clone() }.scenario();
        scenario["faults"][0]["crash"]["target"] = json!("all");
        scenario["faults"][0]["crash"]["disk"] = json!("empty");

        let found = chart(here, &scenario, "--measure data-loss --measure violations --seeds 0..5");
        assert!(found[0].value > 0.0 && found[0].samples == 5, "{case:?}: {found:?}");

        // The runs that measure the availability violate a check, and no plot is about that.
        let found = chart_with_code(1, here, &scenario, "--measure any-loss --measure availability --seeds 0..5");
        assert_eq!((found[0].value, found[0].samples, found[1].samples), (1.0, 5, 5), "{case:?}");
    });
}
