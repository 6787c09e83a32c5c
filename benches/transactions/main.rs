//! Measures the check of transactions, and whether ten times as many take ten times as long.
//!
//! Absolute times depend on the machine. The ratio of the times per transaction does not.

#![allow(clippy::disallowed_types, reason = "a benchmark reads the wall clock, outside of every run")]

mod long;

use splitbrain_consistency::transactions::{Assume, History, judge};
use std::time::Instant;

/// Returns the shortest of several times, in nanoseconds per transaction.
fn pace(history: &History) -> f64 {
    let turn = || {
        let begin = Instant::now();
        let report = judge(history, Assume::default());
        assert!(!report.findings.is_empty() || !report.strongest().is_empty());
        begin.elapsed().as_nanos() as f64 / history.len() as f64
    };
    (0..5).map(|_| turn()).fold(f64::MAX, f64::min)
}

/// Creates a history with this number of transactions.
type Make = fn(u32) -> History;

fn main() {
    println!("nanoseconds a transaction       10,000   100,000   ratio");
    let make: [(&str, Make); 3] = [
        ("a good store", |count| long::history(count, 20, 0)),
        ("one stale read in 1,000", |count| long::history(count, 20, 1_000)),
        ("everything is forgotten", long::forgetful),
    ];
    for (name, history) in make {
        let [few, many] = [10_000, 100_000].map(|count| pace(&history(count)));
        println!("{name:<30} {few:>8.0} {many:>9.0} {:>7.2}", many / few);
    }
}
