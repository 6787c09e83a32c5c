//! Measures how a hunt gains from more workers, and how its memory grows with its seeds.

use crate::programs::{current, measure};
use crate::{geometric_mean, peer, row};
use serde_json::json;
use splitbrain_registry::Entry;
use splitbrain_results::Journal;
use splitbrain_scenario::Scenario;
use splitbrain_search::hunt::{Search, Stop, candidates};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

const PROTOCOLS: [&str; 6] = ["raft", "multi-paxos", "paxos", "two-phase-commit", "hash-table", "hash-ring"];
const SEEDS: u32 = 1_000;
const MANY_WORKERS: usize = 16;

pub fn workers() {
    let entries = [splitbrain_consensus::entries(), splitbrain_commit::entries(), splitbrain_placement::entries()];
    let entries: Vec<Entry> = entries.into_iter().flatten().collect();

    let (mut on_two, mut on_many) = (Vec::new(), Vec::new());
    for protocol in PROTOCOLS {
        let two = peer::median([(); 3].map(|()| elapsed(protocol, 1) / elapsed(protocol, 2)).to_vec());
        let many = Costs::of(splitbrain_registry::named(&entries, protocol).expect("it is built in")).speed_up();
        eprintln!("{protocol}: {two:.2} times as fast on 2 workers, and {many:.1} on {MANY_WORKERS}");
        on_two.push(two);
        on_many.push(many);
    }
    row("a hunt of 1,000 seeds on 2 workers", "1 worker", (geometric_mean(&on_two), "times as fast"));
    row("the same on 16 workers, computed", "1 worker", (geometric_mean(&on_many), "times as fast"));
}

pub fn memory() {
    let growth = PROTOCOLS.map(|protocol| {
        let [few, many] = [SEEDS, 10 * SEEDS].map(|seeds| hunt(protocol, seeds, 2));
        eprintln!("{protocol}: {:.0} and {:.0} MiB", few / crate::MIB, many / crate::MIB);
        many / few
    });
    let most = growth.into_iter().fold(0.0, f64::max);
    row("a hunt of 10,000 seeds, the worst of six protocols", "1,000 seeds", (most, "times the memory"));
}

/// Returns the peak memory.
fn hunt(protocol: &str, seeds: u32, workers: u32) -> f64 {
    let usage = measure(current(), &format!("hunt {protocol} --quiet --jobs {workers} --seeds 0..{seeds}"));
    assert_eq!(usage.exit_code, Some(0), "{}", usage.output);
    usage.peak_bytes
}

fn elapsed(protocol: &str, workers: u32) -> f64 {
    let began = Instant::now();
    hunt(protocol, SEEDS, workers);
    began.elapsed().as_secs_f64()
}

/// The times of a hunt on one worker.
struct Costs {
    seeds: Vec<Duration>,
    /// The set-up and the conclusion, which count as work for a single worker.
    rest: Duration,
}

impl Costs {
    fn of(entry: &Entry) -> Costs {
        let began = Instant::now();
        let text = json!({ "protocol": entry.name, "nodes": entry.sizes[0] }).to_string();
        let swarm = entry.swarm(Scenario::parse(&text, entry.name, &[]).expect("it is valid")).expect("it is valid");
        let candidates = candidates(entry, swarm).expect("the plans are valid");

        // A hunt asks for the time before each run except the first, which therefore counts as set-up.
        let starts = Mutex::new(Vec::new());
        let is_late = &|| {
            starts.lock().expect("no run panics").push(Instant::now());
            false
        };
        let stop = Stop { at_first_failure: false, known: &[], is_late };
        let search = Search { candidates: &candidates, servers: None, earlier: None, aim: None, stop };
        let seeds = format!("0..{SEEDS}").parse().expect("it is a range");
        let pool = rayon::ThreadPoolBuilder::new().num_threads(1).build().expect("a thread starts");
        pool.install(|| search.run(seeds, &mut Journal::none(), &mut |_| {}));

        let (whole, starts) = (began.elapsed(), starts.into_inner().expect("no run panics"));
        assert_eq!(starts.len(), SEEDS as usize - 1);
        let seeds: Vec<Duration> = starts.windows(2).map(|pair| pair[1] - pair[0]).collect();
        Costs { rest: whole - seeds.iter().sum::<Duration>(), seeds }
    }

    /// Gives each seed, in their order, to the worker that is free first.
    fn speed_up(&self) -> f64 {
        let mut free_at = BinaryHeap::from([Reverse(Duration::ZERO); MANY_WORKERS]);
        for cost in &self.seeds {
            free_at.peek_mut().expect("there are workers").0 += *cost;
        }
        let last = free_at.into_iter().map(|Reverse(end)| end).max().expect("there are workers");
        (self.rest + self.seeds.iter().sum::<Duration>()).div_duration_f64(self.rest + last)
    }
}
