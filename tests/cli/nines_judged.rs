//! `nines` against plain runs, whose faults and figures share no code with it.

use crate::charting::in_folder;
use crate::folder;
use crate::nines::{close, nines, number};
use rayon::prelude::*;
use serde_json::json;
use std::path::Path;

const PROTOCOLS: [&str; 6] = ["raft", "paxos", "multi-paxos", "two-phase-commit", "hash-table", "dynamo"];
/// Some states outlast the runs of their incidents, and some end within a failover.
const RATES: &str = "--set mtbf=15s --set mttr=5s";

/// Returns the unavailability of long runs, and its standard error.
fn plain(here: &Path, protocol: &str, runs: u32) -> (f64, f64) {
    let load = "--set rate=20 --set deadline=1s --set run.for=500s --set warm_up=30s";
    let run = |seed| in_folder(here, &format!("run {protocol} {RATES} {load} --seed {seed} --json")).json();
    let shares: Vec<f64> =
        (0..runs).into_par_iter().map(|seed| 1.0 - number(&run(seed)["clients"]["availability"])).collect();
    mean_and_error(&shares)
}

fn mean_and_error(shares: &[f64]) -> (f64, f64) {
    let runs = shares.len() as f64;
    let mean = shares.iter().sum::<f64>() / runs;
    (mean, (shares.iter().map(|share| (share - mean).powi(2)).sum::<f64>() / (runs * (runs - 1.0))).sqrt())
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn incidents_agree_with_plain_long_runs() {
    let here = folder("nines-plain");
    for protocol in PROTOCOLS {
        let (mean, error) = plain(&here, protocol, 30);
        let report = nines(&here, &format!("{protocol} {RATES} --method incidents"));
        let (low, high) = (number(&report["low"]), number(&report["high"]));
        assert!(low - 2.0 * error < mean && mean < high + 2.0 * error, "{protocol}: {mean} is not in {low}..{high}");
    }
}

/// Zones of one node each, and rates for each further kind of part.
const ZONES: &str = r#"--set nodes=3 --set network.zones={"x":["n1"],"y":["n2"],"z":["n3"]}"#;
const PARTS: [(&str, &str); 3] = [
    ("disks", r#"{"mtbf":"150s","mttr":"3s"}"#),
    ("zones", r#"{"mtbf":"20s","mttr":"5s"}"#),
    ("links", r#"{"mtbf":"10s","mttr":"5s"}"#),
];

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn incidents_of_every_kind_of_part_agree_with_plain_runs() {
    let here = folder("nines-parts");
    let mut wrong = Vec::new();
    for protocol in ["raft", "paxos", "multi-paxos", "two-phase-commit", "hash-ring", "hash-table"] {
        for (part, rates) in PARTS {
            let layout = format!("{protocol} {ZONES} --set failures.{part}={rates} --rate 20 --deadline 1s --scale 1");
            let estimate = in_folder(&here, &format!("nines {layout} --method incidents --precision 20% --json"));
            if (protocol, part) == ("two-phase-commit", "disks") {
                assert!(estimate.err.contains("does not recover"), "{}", estimate.err);
                continue;
            }

            // A chart of violations goes on after a node has forgotten its votes.
            let question = "--set duration=300s --set warm_up=30s --measure availability --measure violations";
            let share = |seed: u32| {
                let ran = in_folder(&here, &format!("chart {layout} {question} --seeds {seed}..={seed} --name {seed}"));
                assert_eq!(ran.code, 0, "{}", ran.err);
                1.0 - crate::charting::values(&here, &seed.to_string())[0].3
            };
            let (mean, error) = mean_and_error(&(0..30).into_par_iter().map(share).collect::<Vec<_>>());

            let [low, high] = ["low", "high"].map(|end| number(&estimate.json()[end]));
            println!("{protocol}, {part}: plain {mean:.4} +- {error:.4}, estimated {low:.4} to {high:.4}");
            wrong.extend((mean < low - 2.0 * error || high + 2.0 * error < mean).then_some((protocol, part)));
        }
    }
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
#[ignore = "a campaign: 100 estimates for each of six protocols"]
fn the_interval_of_nines_covers_the_truth_as_often_as_it_claims() {
    let mut fewest = 100;
    for protocol in PROTOCOLS {
        let here = folder("nines-coverage");
        let (truth, error) = plain(&here, protocol, 300);
        let block =
            |seed: u32| nines(&here, &format!("{protocol} {RATES} --method incidents --seed {seed} -j1 -o {seed}"));
        let blocks: Vec<_> = (0..100).into_par_iter().map(block).collect();

        let covering = blocks.iter().filter(|block| (number(&block["low"])..number(&block["high"])).contains(&truth));
        let (covering, sum) =
            (covering.count(), blocks.iter().map(|block| number(&block["unavailability"])).sum::<f64>());
        println!("{protocol}: plain {truth:.4} +- {error:.4}, estimated {:.4}, covered {covering}", sum / 100.0);
        fewest = fewest.min(covering);
    }
    // With a coverage of 95 %, fewer have a probability of 0.4 %.
    assert!(fewest >= 89);
}

/// Erases each choice of disks in a full store, and returns the mean number of choices that lose a write.
fn fatal_sets(here: &Path, store: &str, nodes: u32, copies: u32) -> f64 {
    const SEEDS: u32 = 8;
    let loses = |set: u32| {
        let target: Vec<String> =
            (0..nodes).filter(|node| set >> node & 1 == 1).map(|node| format!("n{}", node + 1)).collect();
        let faults = json!([{ "crash": { "at": "2s", "target": target, "disk": "empty" } }]);
        let load = "--set workload.keys=1000 --set operations=200 --set clients=8 --set mix.put=1 --set run.for=2100ms";
        let chart = format!("chart {store} {load} --set faults={faults} --measure any-loss --seeds 0..{SEEDS}");
        let ran = in_folder(here, &format!("{chart} --name {set} --scale 1"));
        assert_eq!(ran.code, 0, "{}", ran.err);
        crate::charting::values(here, &set.to_string())[0].3
    };
    (0..1_u32 << nodes).filter(|set| set.count_ones() == copies).map(loses).sum()
}

/// Compares with Kleppmann's calculation: each set is lost if one disk fails while the others are under repair.
fn loss_agrees(nodes: u32, copies: u32, virtual_nodes: u32) {
    let here = folder(&format!("nines-loss-{nodes}-{copies}-{virtual_nodes}"));
    let quorum = copies / 2 + 1;
    let config = json!({ "copies": copies, "reads": quorum, "writes": quorum, "virtual_nodes": virtual_nodes });
    let store = format!("hash-table --set nodes={nodes} --set config={config}");

    let loss = &nines(&here, &format!("{store} --afr 5% --mttr 1d --precision 50%"))["data_loss"];
    let sets = fatal_sets(&here, &store, nodes, copies);
    let per_year = sets * f64::from(copies) * 0.05 * (0.05_f64 / 365.0).powi(copies as i32 - 1);
    println!(
        "{copies} copies, {virtual_nodes} virtual nodes: {sets} sets give {per_year:e}, found {}",
        loss["per_year"]
    );
    // Both sides draw eight rings of their own.
    close(&loss["per_year"], per_year, 0.2);

    let example = in_folder(&here, &format!("run -v {}", loss["causes"][0]["scenario"].as_str().unwrap()));
    assert!(example.out.contains("writes lost: ") && !example.out.contains("writes lost: 0"), "{}", example.out);
}

#[test]
fn two_copies_are_lost_as_often_as_their_sets_predict() {
    loss_agrees(4, 2, 16);
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn data_loss_agrees_with_the_sets_of_replicas() {
    for copies in 1..=3 {
        [1, 64].into_iter().for_each(|virtual_nodes| loss_agrees(6, copies, virtual_nodes));
    }
}
