//! Compares the engine with a bare loop on the same workload. Both run alternately in one process, with the same number
//! of deliveries.
//!
//! `cargo bench --bench engine` ends with the rate of the engine relative to the loop. Above 1 the engine is faster.
//! With `-- peers` it builds other simulators and compares the engine with them. Only ratios of consecutive rounds are
//! meaningful on a shared machine, absolute times are not.

#![allow(clippy::disallowed_types, reason = "a benchmark reads the wall clock, outside of every run")]

mod floor;
#[path = "../peer.rs"]
mod peer;
mod ping;
mod pings;

use peer::median;
use pings::{LOADS, ROUNDS, measure, seconds_for, simulation};
use std::time::Instant;

fn main() {
    // To count instructions or to record a profile, run only one of the two, once.
    if let Ok(only) = std::env::var("SPLITBRAIN_BENCH_ONLY") {
        return run_only(&only);
    }
    if std::env::args().any(|word| word == "peers") {
        return beside_peers();
    }
    wide();
    for (name, threshold) in LOADS {
        println!("{name}: engine/floor = {:.2}", measure(threshold));
    }
}

/// Runs a thousand nodes for 60 simulated seconds. Each node passes a ball on to a random other node when it arrives.
fn wide() {
    let simulation = simulation(1000, 4, 60);
    let begin = Instant::now();
    let summary = simulation.run().summary;
    let (took, delivered) = (begin.elapsed().as_secs_f64(), summary.traffic.delivered);
    println!("wide: 1,000 nodes for 60 simulated seconds: {took:.1} s, {delivered} deliveries");
}

/// Runs other simulators with the same workload, and prints how many times more deliveries per second the engine
/// reaches.
fn beside_peers() {
    let programs = peer::build();
    for (load, threshold) in LOADS {
        let simulation = simulation(5, threshold, seconds_for(threshold) / 4);
        for name in ["nexosim", "madsim", "turmoil"] {
            let program = programs.join(format!("ping_{name}"));
            let ratio = |_| {
                let begin = Instant::now();
                let deliveries = simulation.run().summary.traffic.delivered as f64;
                let rate = deliveries / begin.elapsed().as_secs_f64();
                let printed = peer::run(&program, [threshold, 200_000]);
                rate / (printed[0] / printed[1])
            };
            println!("{load}: engine/{name} = {:.1}", median((0..ROUNDS).map(ratio).collect()));
        }
    }
}

/// Runs a single program for a profile: `engine light 10` for 10 simulated seconds, or `floor heavy 10` for 10
/// deliveries.
fn run_only(what: &str) {
    let words: Vec<&str> = what.split_whitespace().collect();
    let [who, load, seconds] = words[..] else { panic!("SPLITBRAIN_BENCH_ONLY is `engine light 10`, or the like") };
    let (_, threshold) = LOADS.iter().find(|(name, _)| *name == load).expect("light or heavy");
    let seconds: u64 = seconds.parse().expect("so many simulated seconds");
    match who {
        "engine" => {
            let delivered = simulation(5, *threshold, seconds).run().summary.traffic.delivered;
            println!("{delivered} deliveries");
        }
        "floor" => floor::run(*threshold, seconds),
        other => panic!("`{other}` is neither `engine` nor `floor`"),
    }
}
