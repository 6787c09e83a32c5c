//! Charts from one command, in an empty folder.

use crate::{Ran, folder, program};
use std::fs::read_to_string;
use std::path::Path;

/// Runs a command whose arguments have no spaces.
pub fn in_folder(folder: &Path, line: &str) -> Ran {
    program().current_dir(folder).args(line.split(' ')).output().unwrap().into()
}

/// Returns the measured values of a chart: the kind, the series, the position and the value.
pub fn values(folder: &Path, name: &str) -> Vec<(String, String, String, f64)> {
    let text = read_to_string(folder.join(format!("output/charts/{name}.csv"))).unwrap();
    let row = |line: &str| {
        let cells: Vec<&str> = line.split(',').collect();
        (cells[0].to_owned(), cells[1].to_owned(), cells[2].to_owned(), cells[5].parse().unwrap())
    };
    text.lines().skip(1).map(row).collect()
}

#[test]
fn a_dead_cluster_is_not_available() {
    let here = folder("chart-down");
    let scenario = r#"{ "about": "All nodes are down for a while", "protocol": "raft", "nodes": 3,
        "faults": [{ "crash": { "at": "1s", "target": "all", "for": "1s" } }], "workload": { "operations": 100000 } }"#;
    std::fs::write(here.join("down.json"), scenario).unwrap();
    let ran = in_folder(&here, "chart down.json --vary faults[0].crash.for=4s,8s --measure availability");
    assert_eq!(ran.code, 0, "{}", ran.err);
    let found: Vec<f64> = values(&here, "down").iter().map(|row| row.3).collect();
    // The window has 9 s. A request outwaits the last 500 ms of the outage, because it then tries again.
    assert!((found[0] - 5.5 / 9.0).abs() < 0.01 && (found[1] - 1.5 / 9.0).abs() < 0.01, "{found:?}");

    let run = in_folder(&here, "run down.json --set faults[0].crash.for=8s -v");
    assert!(!run.out.contains("available") && run.out.contains("without progress 8."), "{}", run.out);
}

#[test]
fn scenarios_become_the_series_of_one_chart_and_its_file_draws_the_same() {
    let here = folder("chart-compare");
    let line = "chart raft multi-paxos two-phase-commit --compare --set nodes=5 --set run.for=4s --vary crashed=0:4:1 \
                --measure availability --seeds 0..4 --scale 1 --save mine.json";
    let ran = in_folder(&here, line);
    assert!(ran.code == 0 && ran.out.contains("too few seeds for a confidence interval"), "{}{}", ran.out, ran.err);

    let name = "raft-vs-multi-paxos-vs-two-phase-commit";
    let found = values(&here, name);
    let serving = |series: &str| found.iter().filter(|row| row.1 == series).map(|row| row.3 > 0.5).collect::<Vec<_>>();
    assert_eq!(serving("raft"), [true, true, true, false, false]);
    assert_eq!(serving("multi-paxos"), [true, true, true, false, false]);
    assert_eq!(serving("two-phase-commit"), [true, false, false, false, false]);
    assert!(!read_to_string(here.join(format!("output/charts/{name}.svg"))).unwrap().contains("% interval"));

    assert_eq!(in_folder(&here, "chart mine.json --scale 1").code, 0);
    assert_eq!(values(&here, "mine"), found);

    // The same command may save again, but another one must not replace the file.
    assert_eq!(in_folder(&here, line).code, 0);
    let saved = read_to_string(here.join("mine.json")).unwrap();
    assert_eq!(in_folder(&here, "chart raft --measure throughput --save mine.json").code, 2);
    assert_eq!(read_to_string(here.join("mine.json")).unwrap(), saved);
}

#[test]
fn a_second_vary_gives_series_and_each_measure_a_plot() {
    let here = folder("chart-grid");
    let line = "chart raft --set run.for=3s --vary nodes=3,5 --vary crashed=1,2 --measure availability \
                --measure throughput --measure latency-p50 --seeds 0..3 --scale 1 --name grid";
    assert_eq!(in_folder(&here, line).code, 0);
    let found = values(&here, "grid");
    let serving: Vec<_> = found[..4].iter().map(|row| (row.1.as_str(), row.2.as_str(), row.3 > 0.5)).collect();
    assert_eq!(
        serving,
        [("crashed=1", "3", true), ("crashed=1", "5", true), ("crashed=2", "3", false), ("crashed=2", "5", true)]
    );
    let csv = read_to_string(here.join("output/charts/grid.csv")).unwrap();
    let metrics = [0, 1, 5, 12].map(|row| csv.lines().nth(row).unwrap().splitn(9, ',').last().unwrap());
    assert_eq!(metrics, ["metric", "availability", "operations per second", "\"latency, median [ms]\""]);
}

#[test]
fn each_compared_scenario_keeps_its_own_settings() {
    let here = folder("chart-own-settings");
    let options = "--set transport=messages --measure availability --seeds 0..3 --scale 1";
    assert_eq!(in_folder(&here, &format!("chart raft/leader-crash echo --compare --name both {options}")).code, 0);
    assert_eq!(in_folder(&here, &format!("chart raft/leader-crash echo {options}")).code, 0);
    let both: Vec<f64> = values(&here, "both").iter().map(|row| row.3).collect();
    assert_eq!(both, [values(&here, "leader-crash")[0].3, values(&here, "echo")[0].3]);
    assert!(both[0] < 1.0 && both[1] == 1.0, "{both:?}");
}

#[test]
fn a_block_has_fresh_seeds_and_a_law_names_its_series() {
    let here = folder("chart-block");
    assert_eq!(in_folder(&here, "chart lease-and-outage --block 2 --scale 1").code, 0);
    let read = |kind: &str| read_to_string(here.join(format!("output/charts/lease-and-outage.{kind}"))).unwrap();
    assert!(read("svg").contains("30 seeds (60..90)") && read("svg").contains("control: no crash: changes the result"));
    assert!(read("csv").contains("\nlaw,one lease,1000,,,1000,,,file-system\n"), "{}", read("csv"));
}

#[test]
fn what_is_too_large_is_refused_at_once() {
    let here = folder("chart-too-large");
    let grid = "--vary network.loss=0:0.9:0.001 --vary nodes=1:900:1 --vary workload.keys=1:900:1";
    for (line, message) in [
        ("chart cap --seeds 0..100000000000".to_owned(), "--seeds: found 100000000000 seeds per point"),
        ("chart cap --seeds 0..=18446744073709551615".to_owned(), "expected at most 1000000"),
        ("chart raft --vary network.loss=0:0.9:0.01 --seeds 0..1000000".to_owned(), "expected at most 10000000"),
        ("chart raft --vary nodes=3,5 --vary workload.keys=1:60:1".to_owned(), "found 60 series"),
        (
            "chart cap --block 9 --seeds 18446744073709551600..18446744073709551610".to_owned(),
            "beyond the largest seed",
        ),
        ("profile raft --seeds 0..100000000000".to_owned(), "seeds per point"),
        (format!("chart raft {grid}"), "combinations, expected at most 10000"),
        (format!("sweep raft {grid}"), "combinations, expected at most 10000"),
    ] {
        let ran = in_folder(&here, &line);
        assert!(ran.code == 2 && ran.err.contains(message), "{line}: {}", ran.err);
    }
    assert!(!here.join("output").exists());
}

#[test]
fn text_in_a_cell_is_no_formula() {
    let here = folder("chart-formulas");
    std::fs::write(
        here.join("=1+1.json"),
        r#"{ "about": "x", "protocol": "echo", "nodes": 2, "run": { "for": "1s" } }"#,
    )
    .unwrap();
    let sweep = in_folder(&here, "sweep =1+1.json --seeds 0..1 --vary about=@A1 --per-seed csv");
    assert!(sweep.out.contains("\n'=1+1,'@A1,0,pass,"), "{}{}", sweep.out, sweep.err);

    assert_eq!(
        in_folder(&here, "chart =1+1.json echo --compare --vary about=+A1 --seeds 0..1 --name it --scale 1").code,
        0
    );
    assert!(read_to_string(here.join("output/charts/it.csv")).unwrap().contains("\nmeasured,'=1+1,'+A1,"));
}

#[test]
fn every_metric_is_listed_with_its_definition() {
    let listed = in_folder(&folder("list-metrics"), "list metrics --json").json();
    let metrics = listed["metrics"].as_array().unwrap();
    assert!(metrics.iter().all(|metric| metric["about"].as_str().unwrap().len() > 30), "{listed:#}");
    for name in ["availability", "success-rate", "unavailable", "violations", "stale-reads"] {
        assert!(metrics.iter().any(|metric| metric["name"] == name), "{name}");
    }
}

#[test]
fn a_chart_says_if_its_clients_have_finished_before_the_fault() {
    let here = folder("chart-idle");
    let chart = |operations: u32| {
        let faults = r#"faults=[{"crash":{"at":"2s","target":"all"}}]"#;
        in_folder(
            &here,
            &format!("chart echo --set {faults} --set workload.operations={operations} --measure windows --seeds 0..2"),
        )
        .out
    };
    assert!(chart(10).contains("raise `workload.operations`") && !chart(10_000).contains("workload.operations"));
}

/// Most runs lose nothing, so their median would be 0.
#[test]
fn a_chart_of_lost_writes_shows_the_worst_run() {
    let here = folder("chart-lost");
    let faults = r#"faults=[{"partition":{"at":"1s","for":"2s","shape":{"isolate":"leader"},"seeds":0.3}}]"#;
    let options = "--set workload.think=20ms --set run.for=4s --measure availability --measure data-loss --seeds 0..12";
    assert_eq!(in_folder(&here, &format!("chart redis-cache --set {faults} {options} --scale 1")).code, 0);
    assert!(values(&here, "redis-cache")[1].3 > 10.0);
}

/// The first node is the master, and the last three are sentinels.
#[test]
fn the_seed_chooses_the_crashed_nodes() {
    let here = folder("chart-crashed");
    let line =
        "chart redis-cache --set workload.think=20ms --set run.for=4s --vary crashed=0,5 --seeds 0..12 --scale 1";
    assert_eq!(in_folder(&here, line).code, 0);
    let found = values(&here, "redis-cache");
    assert!(found[0].3 == 1.0 && found[1].3 > 0.0 && found[1].3 < 0.5, "{found:?}");
}

#[test]
fn a_violation_comes_with_the_command_that_repeats_it() {
    let here = folder("chart-violated");
    let bug = r#"config.bugs=["vote-not-persisted"]"#;
    let chart = in_folder(&here, &format!("chart raft --set {bug} --vary crashed=1,2 --seeds 3..6"));
    assert!(chart.code == 1 && chart.err.contains("measure `violations`"), "{}", chart.err);

    let (_, options) = chart.err.split_once(" run output").unwrap();
    let again = in_folder(&here, &format!("run output{}", options.lines().next().unwrap()));
    assert!(again.code == 1 && again.out.contains("--seed 3") && again.out.contains("durable-before-send"));
}
