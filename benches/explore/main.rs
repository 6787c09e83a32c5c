//! Compares our exhaustive search with stateright's, on the same models and with the same numbers of states.
//!
//! `cargo bench --bench explore` builds the peers in `benches/peers`. Each search has a process of its own, and they
//! take turns. The figures are medians over the rounds.

#![allow(clippy::disallowed_types, reason = "a benchmark reads the wall clock, outside of every run")]

#[path = "../../tests/simulation/models"]
mod models {
    pub mod commit;
    pub mod register;
    pub mod two_phase;
}
#[path = "../peak.rs"]
mod peak;
#[path = "../peer.rs"]
mod peer;

use models::two_phase::{Config, TwoPhase};
use peer::median;
use splitbrain_explore::{Options, Search, explore_with};
use std::path::Path;
use std::process::Command;
use std::time::Instant;

/// Each model with its size, what the size counts, and the number of rounds.
const MODELS: [(&str, u64, &str, usize); 4] = [
    ("two_phase", 7, "resource managers", 15),
    ("two_phase", 8, "resource managers", 5),
    ("paxos", 2, "clients", 15),
    ("paxos", 3, "clients", 5),
];

/// The places of the numbers that a search prints.
const STATES: usize = 0;
const SECONDS: usize = 1;
const BYTES: usize = 2;

fn main() {
    let args: Vec<String> = std::env::args().skip(1).collect();
    if let [model, size, jobs] = &args[..] {
        return search(model, size.parse().expect("a size"), jobs.parse().expect("a number of workers"));
    }

    let peers = peer::build();
    println!("| model | states | seconds | speed / Stateright's | MB | memory / Stateright's | 2 workers / 1 |");
    for (model, size, unit, rounds) in MODELS {
        println!("| {model}, {size} {unit} | {}", compare(&peers, model, size, rounds));
    }
}

fn compare(peers: &Path, model: &str, size: u64, rounds: usize) -> String {
    let mut all = Vec::new();
    for _ in 0..rounds {
        let theirs = peer::run(&peers.join(format!("{model}_stateright")), [size, 1]);
        let (one, two) = (ours(model, size, 1), ours(model, size, 2));
        assert_eq!([one[STATES], two[STATES]], [theirs[STATES]; 2], "{model} {size}: the numbers of states differ");
        all.push([theirs, one, two]);
    }

    let figure = |of: fn(&[Vec<f64>; 3]) -> f64| median(all.iter().map(of).collect());
    format!(
        "{} | {:.3} | {:.1} | {:.1} | {:.2} | {:.2} |",
        figure(|[_, one, _]| one[STATES]),
        figure(|[_, one, _]| one[SECONDS]),
        figure(|[theirs, one, _]| theirs[SECONDS] / one[SECONDS]),
        figure(|[_, one, _]| one[BYTES] / 1e6),
        figure(|[theirs, one, _]| one[BYTES] / theirs[BYTES]),
        figure(|[_, one, two]| one[SECONDS] / two[SECONDS]),
    )
}

/// Runs [`search`] in a new process.
fn ours(model: &str, size: u64, jobs: u64) -> Vec<f64> {
    let mut command = Command::new(std::env::current_exe().expect("the program has a path"));
    peer::numbers(command.args([model, &size.to_string(), &jobs.to_string()]))
}

/// Searches a model, and prints the same numbers as a peer.
fn search(model: &str, size: u32, jobs: usize) {
    let begin = Instant::now();
    let findings = if model == "paxos" {
        let (search, mut options) = models::register::search(size);
        options.jobs = jobs;
        explore_with(&search, &options)
    } else {
        let mut options = Options::default();
        options.jobs = jobs;
        explore_with(&Search::<TwoPhase>::new(size + 1, Config::default()), &options)
    };
    let took = begin.elapsed().as_secs_f64();

    assert!(findings.report.complete(), "{findings:?}");
    println!("{} {took} {}", findings.report.distinct, peak::peak_memory_of("self"));
}
