//! Heat maps, timelines, distributions and targets in one command, and experiment files without prose.

use crate::charting::{in_folder, values};
use crate::folder;
use crate::pictures::texts;
use serde_json::{Value, json};
use std::fs::write;

const QUICK: &str = "--set run.for=3s --scale 1 --name it";

#[test]
fn a_heat_map_is_the_same_from_options_and_from_a_short_file() {
    let here = folder("chart-heat");
    let vary = "--set transport=messages --vary loss=0:0.5:0.25 --vary election_timeout=75ms..150ms,300ms..600ms";
    let ran = in_folder(&here, &format!("chart raft --heat {vary} --seeds 0..2 {QUICK}"));
    assert_eq!(ran.code, 0, "{}", ran.err);
    let table = ran.out.lines().skip_while(|line| !line.starts_with("election timeout"));
    let rows: Vec<Vec<&str>> = table.take(3).map(|line| line.split("  ").collect()).collect();
    assert_eq!(rows.iter().map(|row| row[0]).collect::<Vec<_>>(), ["election timeout [ms]", "300–600", "75–150"]);

    let shown = texts(&here, "it");
    assert_eq!(shown[0], "Availability by loss between nodes and election timeout");
    let cells: Vec<&str> = rows.iter().flatten().map(|cell| cell.trim()).filter(|cell| !cell.is_empty()).collect();
    assert!(cells.len() == 12 && cells.iter().all(|cell| shown.iter().any(|text| text == cell)), "{shown:?}");

    let file = json!({
        "scenario": { "protocol": "raft", "nodes": 3, "run": { "for": "3s" }, "network": { "transport": "messages" } },
        "x": { "path": "loss", "values": "0:0.5:0.25" },
        "y": { "path": "election_timeout", "values": ["75ms..150ms", "300ms..600ms"] },
        "seeds": "0..2",
    });
    write(here.join("short.json"), file.to_string()).unwrap();
    assert_eq!(in_folder(&here, "validate short.json").code, 0);
    assert_eq!(in_folder(&here, "chart short.json --scale 1").code, 0);
    assert_eq!(values(&here, "short"), values(&here, "it"));
    assert!(in_folder(&here, "run short.json").err.contains("this is an experiment"));
}

#[test]
fn a_chart_says_its_result_first() {
    let here = folder("chart-answer");
    let answer = |options: &str| {
        let ran = in_folder(&here, &format!("chart raft {options} --seeds 0..2 {QUICK}"));
        ran.out.lines().next().unwrap().to_owned()
    };
    assert_eq!(answer("--vary loss=0,0.01"), "The chart shows the availability at 100 % throughout.");
    assert_eq!(
        answer("--vary crashed=0,3"),
        "The chart shows the availability falling from 100 % to 0 % as the number of crashed nodes goes from 0 to 3."
    );
}

#[test]
fn a_short_file_fits_the_schema_and_takes_short_names() {
    let here = folder("chart-short");
    let file = json!({
        "title": "Mine",
        "scenario": { "protocol": "echo", "nodes": 2, "run": { "for": "3s" } },
        "series": [{ "set": { "latency": "10ms" } }],
        "x": { "path": "down", "values": "0,50%" },
        "metric": "latency-p90",
        "at_most": "1s",
        "below": { "metric": "latency" },
        "seeds": "0..8",
    });
    let schema = in_folder(&here, "schema experiments").out;
    let mut complete = file.clone();
    complete["scenario"]["about"] = json!("Two nodes");
    jsonschema::validate(&serde_json::from_str(&schema).unwrap(), &complete).unwrap();

    write(here.join("short.json"), file.to_string()).unwrap();
    let found = in_folder(&here, "chart short.json --scale 1 --json").json();
    assert_eq!([&found["title"], &found["plots"][0]["title"]], ["Mine", "latency, p90 [ms]"]);
    assert_eq!(found["plots"][1]["points"][1]["x"], 50.0);
    assert_eq!(found["targets"][0]["series"], "latency=10ms");
}

#[test]
fn a_timeline_counts_successes_and_failures_and_names_faults_and_leaders() {
    let here = folder("chart-timeline");
    let scenario = json!({
        "protocol": "raft", "nodes": 3, "workload": { "operations": 100_000, "timeout": "200ms", "deadline": "400ms" },
        "faults": [{ "crash": { "at": "1s", "target": "all", "for": "1s" } }],
    });
    write(here.join("down.json"), scenario.to_string()).unwrap();
    let ran = in_folder(&here, &format!("chart down.json --timeline --deadline 400ms --seed 7 --json {QUICK}"));
    let run = &ran.json()["plots"][0];
    assert_eq!(run["faults"], json!([{ "from_ns": 1_000_000_000, "to_ns": 2_000_000_000, "what": "n1, n2, n3 down" }]));

    let sum = |key: &str, from_ms: u64, to_ms: u64| {
        let begins =
            |interval: &&Value| (from_ms..to_ms).contains(&(interval["from_ns"].as_u64().unwrap() / 1_000_000));
        run["intervals"].as_array().unwrap().iter().filter(begins).map(|each| each[key].as_u64().unwrap()).sum::<u64>()
    };
    assert!(sum("done", 500, 900) > 0 && sum("failed", 600, 900) == 0, "{run}");
    assert!(sum("done", 1100, 1800) == 0 && sum("failed", 1100, 1800) > 0, "{run}");

    let shown = texts(&here, "it").join("\n");
    let leader = format!("{} leads", run["elected"][0]["node"].as_str().unwrap());
    assert!([&leader, "n1, n2, n3 down", "in one run"].iter().all(|text| shown.contains(text)), "{shown}");
    assert!(std::fs::read_to_string(here.join("output/charts/it.svg")).unwrap().contains("one run, seed 7"));
}

/// A request and its reply each take one latency.
#[test]
fn a_distribution_has_a_curve_for_each_value() {
    let here = folder("chart-distribution");
    let line = "chart hash-ring --set mix={\"lookup\":1} --distribution --vary latency=10ms,30ms --seeds 0..3 --json";
    let found = in_folder(&here, &format!("{line} {QUICK}")).json();
    let medians = [0, 1].map(|series| found["plots"][0]["distributions"][series]["median"].as_f64());
    assert_eq!(medians, [Some(20.0), Some(60.0)], "{found}");
    assert!(texts(&here, "it").contains(&"network latency: 30ms, median 60 ms".to_owned()));
    assert_eq!(texts(&here, "it")[0], "Distribution of latency");
    assert!(texts(&here, "it").contains(&"latency [ms]".to_owned()));
}

#[test]
fn a_number_of_nodes_is_no_percentage() {
    let here = folder("chart-crashed");
    for (vary, labels) in [("crashed=0,1,2", ["0", "1", "2"]), ("down=0,0.1,0.2", ["0 %", "10 %", "20 %"])] {
        let ran = in_folder(&here, &format!("chart raft --vary {vary} --seeds 0..4 {QUICK}"));
        assert_eq!(ran.code, 0, "{}", ran.err);
        let cells: Vec<&str> = ran.out.lines().flat_map(|line| line.split("  ").map(str::trim)).collect();
        assert!(labels.iter().all(|label| cells.contains(label)) && !ran.out.contains("200 %"), "{}", ran.out);
    }
}

/// A commit takes two round trips: one of the client, and one of the leader.
#[test]
fn a_target_is_kept_up_to_a_value_and_broken_at_the_next() {
    let here = folder("chart-target");
    let chart = |options: &str| {
        let line = "chart multi-paxos --set clients=1 --vary latency=10ms:40ms:10ms --measure latency";
        in_folder(&here, &format!("{line} {options} {QUICK}"))
    };
    let sentence = "multi-paxos keeps the target up to 20 ms and breaks it at 30 ms";
    let ran = chart("--at-most 100ms --seeds 0..30");
    assert!(ran.code == 0 && ran.out.lines().any(|line| line.trim() == sentence), "{}{}", ran.out, ran.err);
    let shown = texts(&here, "it");
    assert!(shown.contains(&sentence.to_owned()) && shown.contains(&"target: at most 100 ms".to_owned()), "{shown:?}");

    let answer = |options| {
        let target = &chart(options).json()["targets"][0];
        json!([target["keeps"], target["breaks"], target["undecided_at"].as_array().unwrap().len()])
    };
    assert_eq!(answer("--at-least 100ms --seeds 0..30 --json"), json!([30.0, 20.0, 0]));
    assert_eq!(answer("--at-most 1s --seed 1 --json"), json!([null, null, 4]));
}

#[test]
fn wrong_options_for_a_chart_are_named() {
    let here = folder("chart-wrong-options");
    for (options, message) in [
        ("raft --heat --vary nodes=3,5", "--heat: found 1 --vary"),
        ("raft --vary nodes=3,5 --at-least 99", "--at-least: found 99 for “availability”, expected a share"),
        ("raft --vary nodes=3,5 --measure latency --at-most 5%", "expected a time such as `100ms`"),
        ("raft --measure throughput --at-most 1s", "expected a number"),
        ("raft --timeline --vary nodes=3,5", "cannot be used with"),
        ("raft --distribution --measure latency --measure throughput", "--measure: a second plot needs"),
        ("raft --measure latency-p99.9", "--measure: found `latency-p99.9`, expected a whole percentile"),
        ("election-time --at-most 1s", "--at-most: a target needs a chart of lines"),
    ] {
        let ran = in_folder(&here, &format!("chart {options}"));
        assert!(ran.code == 2 && ran.err.contains(message), "{options}: {}", ran.err);
    }
}

#[test]
fn messages_are_counted_with_one_client_unless_the_clients_are_set() {
    let here = folder("chart-one-client");
    let caption = |options: &str| {
        let ran =
            in_folder(&here, &format!("chart raft 2pc --compare --measure messages --seed 0 --scale 1 -v{options}"));
        assert_eq!(ran.code, 0, "{}", ran.err);
        ran.value("set-up").to_owned()
    };
    let textbook = caption("");
    assert!(textbook.contains("of 1 client,") && textbook.contains("writes at all sites"), "{textbook}");
    assert!(caption(" --set clients=4").contains("of 4 clients,"));
}
