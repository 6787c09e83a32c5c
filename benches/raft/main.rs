//! Compares splitbrain's Raft with TiKV's raft-rs in a bare loop: 10,000 commits with five nodes. Our runs include all
//! checks after each step. They exclude the final check of the client history, which is a search of its own.
//!
//! `cargo bench --bench raft` builds the peer in `benches/peers`, a separate crate, and runs the two alternately. It
//! ends with the ratio of their rates, in commits per second.

#![allow(clippy::disallowed_types, reason = "a benchmark reads the wall clock, outside of every run")]

mod commits;
#[path = "../peer.rs"]
mod peer;

use commits::{LOADS, measure, simulation};

/// Runs only splitbrain, once, for a profile: `16 14` means 16 concurrent operations for 14 simulated seconds.
fn run_only(what: &str) {
    let words: Vec<u64> = what.split_whitespace().filter_map(|word| word.parse().ok()).collect();
    let [outstanding, seconds] = words[..] else { panic!("SPLITBRAIN_BENCH_ONLY is `16 14`, or the like") };
    let summary = simulation(outstanding, seconds).run().summary;
    println!("{} commits, {} messages", summary.clients.done, summary.traffic.sent);
}

fn main() {
    // To count instructions or to record a profile, run only splitbrain, once.
    if let Ok(only) = std::env::var("SPLITBRAIN_BENCH_ONLY") {
        return run_only(&only);
    }
    for (outstanding, seconds) in LOADS {
        let (rate, ratio) = measure(outstanding, seconds);
        println!("{outstanding} outstanding: {rate:.0} commits per second, checked; splitbrain/raft-rs = {ratio:.2}");
    }
}
