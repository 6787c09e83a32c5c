//! `nines`: its figures against formulas, its files, and its errors.

use crate::charting::in_folder;
use crate::folder;
use serde_json::{Value, json};
use std::path::Path;

pub const YEAR: f64 = 365.0 * 86_400.0;
const RATES: &str = "--mtbf 30d --mttr 4h";
/// The share of the time in which a node is down at these rates.
const DOWN: f64 = 4.0 / 724.0;

pub fn nines(here: &Path, options: &str) -> Value {
    let ran = in_folder(here, &format!("nines {options} --json --scale 1"));
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    ran.json()
}

pub fn number(value: &Value) -> f64 {
    value.as_f64().unwrap_or_else(|| panic!("{value} is no number"))
}

fn cause<'r>(report: &'r Value, name: &str) -> &'r Value {
    let found = report["causes"].as_array().unwrap().iter().find(|row| row["cause"] == name);
    found.unwrap_or_else(|| panic!("no `{name}` in {report}"))
}

#[track_caller]
pub fn close(found: &Value, expected: f64, share: f64) {
    assert!((number(found) / expected - 1.0).abs() <= share, "found {found}, expected {expected}");
}

/// The binomial law.
fn at_least(down: i32, nodes: i32) -> f64 {
    let ways = |count: i32| (0..count).map(|chosen| f64::from(nodes - chosen) / f64::from(chosen + 1)).product::<f64>();
    (down..=nodes).map(|count| ways(count) * DOWN.powi(count) * (1.0 - DOWN).powi(nodes - count)).sum()
}

#[test]
fn raft_lacks_a_majority_as_long_as_the_binomial_law_says() {
    let report = nines(&folder("nines-majority"), &format!("raft --vary nodes=3,5 {RATES}"));
    for (layout, law) in report["layouts"].as_array().unwrap().iter().zip([at_least(2, 3), at_least(3, 5)]) {
        close(&layout["textbook"], law, 1e-4);
        close(&layout["unavailability"], law, 0.01);
        assert!(number(&layout["low"]) < law && law < number(&layout["high"]));
    }
    close(&report["layouts"][1]["left_out"], at_least(5, 5), 1e-6);
    close(&cause(&report["layouts"][0], "one node down")["per_year"], 3.0 * 365.0 / 30.0, 0.01);
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn failovers_cost_about_one_election_timeout() {
    // The leader fails 12 times a year. The first of two timers expires after 4/3 T, and requests wait for 1 s.
    let report = nines(&folder("nines-failover"), &format!("raft --vary election_timeout=3s..6s,6s..12s {RATES}"));
    for (layout, timeout) in report["layouts"].as_array().unwrap().iter().zip([3.0, 6.0]) {
        close(&cause(layout, "one node down")["unavailability"], 12.0 * (timeout * 4.0 / 3.0 - 0.7) / YEAR, 0.15);
    }
}

#[test]
fn two_phase_commit_gets_worse_with_each_site() {
    let report =
        nines(&folder("nines-commit"), &format!("two-phase-commit --set mix.audit=1 --vary nodes=3,6 {RATES}"));
    for (layout, sites) in report["layouts"].as_array().unwrap().iter().zip([2, 5]) {
        close(&layout["unavailability"], at_least(1, sites + 1), 0.005);
        close(&cause(layout, "coordinator down")["probability"], DOWN * (1.0 - DOWN).powi(sites), 1e-9);
    }
}

pub fn regions() -> Value {
    json!({
        "protocol": "raft", "nodes": 3,
        "network": { "latency": "1ms", "zones": { "eu": ["n1", "n2", "n3"] }, "rtt": { "eu": { "us": "80ms" } } },
        "workload": { "zones": ["eu", "eu", "eu", "us"] },
        "failures": { "zones": { "mtbf": "1y", "mttr": "1h" }, "links": { "mtbf": "1y", "mttr": "2h" } },
    })
}

#[test]
fn a_zone_stops_all_clients_and_a_link_only_its_own() {
    let here = folder("nines-regions");
    std::fs::write(here.join("s.json"), regions().to_string()).unwrap();
    let report = nines(&here, "s.json");

    for (name, downtime) in [("zone eu down", 3600.0), ("link between eu and us down", 7200.0 / 4.0)] {
        let row = cause(&report, name);
        close(&row["unavailability"], downtime / YEAR, 0.02);
        close(&row["textbook"], downtime / YEAR, 0.001);

        let incident = in_folder(&here, &format!("run {} --json", row["scenario"].as_str().unwrap()));
        assert!(incident.code == 0 && number(&incident.json()["clients"]["availability"]) < 0.9, "{}", incident.out);
    }
    assert_eq!([&report["latency"][0]["p50_ns"], &report["latency"][1]["p50_ns"]], [4_000_000, 82_000_000]);

    let picture = std::fs::read_to_string(here.join("output/nines/nines.svg")).unwrap();
    assert!(["[nines]", "zone eu down", "us: 82"].iter().all(|part| picture.contains(part)), "{picture}");
}

#[test]
fn the_last_rate_of_a_part_applies() {
    let rates = r#"[{"mtbf":"99h","mttr":"1h"},{"only":["n1"],"mtbf":"9h","mttr":"1h"}]"#;
    let report = nines(&folder("nines-only"), &format!("raft --set failures.nodes={rates}"));
    close(&report["unavailability"], 0.1 * 2.0 * 0.01 * 0.99 + 0.01 * 0.01, 0.01);
}

#[test]
fn the_result_depends_on_the_seed_and_not_on_the_threads() {
    let here = folder("nines-threads");
    let with = |options: &str| nines(&here, &format!("paxos --mtbf 60s --mttr 8s {options}"));
    let first = with("-j1");
    assert_eq!(first, with("-j3"));
    assert_ne!(first["unavailability"], with("--seed 1")["unavailability"]);
}

#[test]
fn frequent_failures_run_directly() {
    let here = folder("nines-direct");
    let with = |options: &str| nines(&here, &format!("raft --mtbf 4s --mttr 2s {options}"));
    let (direct, incidents) = (with("-j2"), with("--method incidents"));
    assert_eq!([&direct["method"], &incidents["method"]], ["direct", "incidents"]);
    assert!(number(&direct["low"]) < number(&incidents["high"]) && number(&incidents["low"]) < number(&direct["high"]));
}

#[test]
fn a_slow_cluster_and_a_missed_precision_get_warnings() {
    let here = folder("nines-warnings");
    let slow = nines(&here, &format!("raft {RATES} --deadline 2ms"));
    assert!(number(&slow["unavailability"]) > 0.99 && slow["warnings"].to_string().contains("slow or overloaded"));

    let ran = in_folder(&here, &format!("nines raft {RATES} --max-steps 1 --json"));
    let brief = ran.json();
    assert_eq!(ran.code, 4);
    assert!(brief["warnings"].to_string().contains("--max-steps") && number(&brief["high"]) > at_least(2, 3));
}

#[test]
fn a_violation_ends_the_work_with_its_run() {
    let here = folder("nines-bug");
    let ran = in_folder(&here, &format!("nines raft {RATES} --set config.bugs=[vote-not-persisted]"));
    assert!(ran.code == 1 && ran.err.contains("run output/nines/raft/failed.json"), "{}", ran.err);
    assert_eq!(in_folder(&here, "run output/nines/raft/failed.json").code, 1);
}

#[test]
fn the_end_of_a_run_loses_no_write() {
    // If two former masters returned at once, just as the last client asks one of them, it would lose that write.
    let rates = r#"failures.nodes={"only":["n1","n2"],"mtbf":"30d","mttr":"4h"}"#;
    assert_eq!(nines(&folder("nines-end"), &format!("redis-cache --set {rates}"))["data_loss"]["probability"], 0.0);
}

#[test]
fn other_commands_say_what_has_no_effect() {
    let here = folder("nines-unused");
    std::fs::write(here.join("s.json"), regions().to_string()).unwrap();
    let ran = in_folder(&here, "run s.json --set network.rtt.eu.usa=1ms");
    assert!(ran.code == 5 && ran.err.contains("`nines` measures them") && ran.err.contains("`usa`"), "{}", ran.err);
}

#[test]
fn names_of_zones_stay_text() {
    let here = folder("nines-names");
    std::fs::write(here.join("s.json"), regions().to_string().replace("eu", "=../<b>$(x)")).unwrap();
    let report = nines(&here, "s.json");
    assert_eq!(report["causes"][0]["scenario"], "output/nines/s/zone-b-x-down.json");

    let read = |name: &str| std::fs::read_to_string(here.join("output/nines").join(name)).unwrap();
    assert!(!read("nines.svg").contains("<b>") && !read("nines.csv").contains(",="));
}

#[test]
fn bad_input_gets_its_cause() {
    let here = folder("nines-errors");
    std::fs::write(here.join("s.json"), regions().to_string()).unwrap();
    for (options, why) in [
        ("raft", "has no rates of failure"),
        ("raft --mtbf 30 --mttr 4h", "needs one of the units"),
        ("raft --mtbf 30d", "time to repair is missing"),
        ("raft --mttr 4h", "expected --mtbf or --afr"),
        ("raft --mtbf 0s --mttr 4h", "expected at least 1ms"),
        ("raft --afr 1 --mttr 4h", "such as `2%`"),
        ("raft --mtbf 30d --mttr 4h --vary mttr=1h,2h", "only one of them"),
        ("raft --mtbf 30d --mttr 4h --method direct", "too rare"),
        ("raft --set failures.zones={mtbf:1y,mttr:1h}", "applies to nothing"),
        ("s.json --set failures.zones.mtbf=365", "with a unit"),
        ("s.json --set failures.zones.afr=1%", "cannot be combined"),
        ("s.json --set failures.zones.only=[asia]", "unknown zone `asia`"),
        ("s.json --set workload.zones=[usa]", "unknown zone `usa`"),
        ("raft --mtbf 1ms --mttr 1ms", "expected at most 200"),
        ("s.json --set failures.zones.only=[]", "applies to nothing"),
        ("s.json --set network.rtt.us.eu=500ms", "expected one round trip"),
        ("s.json --set nodes=4", "n4 in 0 zones"),
        ("s.json --set network.rtt.us.ap=90ms --set workload.zones=[ap]", "no time between `eu` and `ap`"),
    ] {
        let ran = in_folder(&here, &format!("nines {options}"));
        assert!(ran.code == 2 && ran.err.contains(why), "{options}: {}", ran.err);
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_cluster_that_does_not_recover_gets_no_figure() {
    // The first stalls. The second serves until other nodes fail.
    for (layout, why) in [
        ("two-phase-commit --afr 2% --mttr 1d", "has not executed the commit"),
        ("replicated-commit --set via=raft --afr 2% --mttr 1d", "in a new cluster"),
    ] {
        let ran = in_folder(&folder("nines-damage"), &format!("nines {layout} --scale 1"));
        assert!(ran.code == 4 && ran.out.is_empty() && ran.err.contains(why), "{layout}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn a_follower_with_a_new_disk_catches_up() {
    let faults = r#"faults=[{"crash":{"at":"2s","target":"follower","disk":"empty","for":"1s"}},FURTHER]"#;
    for further in ["n1", "n2", "n3"].map(|node| format!(r#"{{"crash":{{"at":"5s","target":"{node}"}}}}"#)) {
        let settings = format!("--set nodes=3 --set warm_up=7s --set {}", faults.replace("FURTHER", &further));
        let here = folder("nines-new-disk");
        let line = format!(
            "chart raft {settings} --measure availability --measure violations --seeds 0..3 --name it --scale 1"
        );
        assert_eq!(in_folder(&here, &line).code, 0);
        assert_eq!(crate::charting::values(&here, "it")[0].3, 1.0, "{further}");
    }
}

#[test]
fn a_protocol_that_hosts_raft_recovers_from_a_new_disk_too() {
    let report = nines(&folder("nines-hosted"), "cp-store --afr 2% --mttr 1d --precision 50%");
    assert!(number(&report["unavailability"]) < 1e-7, "{report}");
}

#[test]
fn a_node_that_cannot_fail_is_named() {
    let zones =
        r#"--set network.zones={"x":["n1"],"y":["n2"],"z":["n3"]} --set failures.zones={"mtbf":"1y","mttr":"3h"}"#;
    let report = nines(&folder("nines-infallible"), &format!("raft {zones} --vary nodes=3,5 --precision 50%"));
    assert_eq!(report["layouts"][0]["warnings"], json!([]));
    assert!(report["layouts"][1]["warnings"][0].as_str().unwrap().starts_with("n4, n5 can never fail"));
}
