//! Runs of Raft that commit as fast as they can, and their comparison with raft-rs.

use crate::peer::{self, median};
use splitbrain::protocols::raft::Raft;
use splitbrain::scenario::{Simulation, VerdictKind};
use std::path::Path;
use std::time::Instant;

/// The number of alternating rounds.
const ROUNDS: usize = 9;
/// The number of commits per round.
const COMMITS: u64 = 10_000;
/// The workloads: the number of concurrent operations, and the simulated seconds that about 10,000 commits take.
pub const LOADS: [(u64, u64); 2] = [(1, 206), (16, 14)];

pub fn simulation(outstanding: u64, seconds: u64) -> Simulation<Raft> {
    let text = format!(
        r#"{{ "about": "commits", "protocol": "raft", "nodes": 5,
        "config": {{ "election_timeout": ["150ms", "300ms"], "heartbeat": "50ms", "max_inflight": 1 }},
        "network": {{ "latency": {{ "uniform": ["1ms", "10ms"] }} }},
        "workload": {{ "clients": {outstanding}, "operations": 1000000, "mix": {{ "put": 1 }} }},
        "run": {{ "for": "{seconds}s" }}, "expect": {{ "except": ["linearizable"] }} }}"#
    );
    Simulation::from_text(&text).expect("the benchmark's scenario is in order")
}

/// Returns the commits per second of splitbrain.
fn ours(simulation: &Simulation<Raft>) -> f64 {
    let begin = Instant::now();
    let run = simulation.run();
    let seconds = begin.elapsed().as_secs_f64();
    assert_eq!(run.verdict.kind, VerdictKind::Pass, "{:?}", run.verdict.reasons);
    let done = run.summary.clients.done;
    assert!((COMMITS * 9 / 10..COMMITS * 11 / 10).contains(&done), "{done} commits are not about {COMMITS}");
    done as f64 / seconds
}

/// Returns the commits per second of raft-rs.
fn theirs(peer: &Path, outstanding: u64) -> f64 {
    let seconds = peer::run(peer, [outstanding, COMMITS])[0];
    COMMITS as f64 / seconds
}

/// Returns the commits per second of splitbrain, and their ratio to those of raft-rs.
pub fn measure(outstanding: u64, seconds: u64) -> (f64, f64) {
    let (peer, simulation) = (peer::build().join("raft_rs"), simulation(outstanding, seconds));
    let (mut ratios, mut rates) = (Vec::new(), Vec::new());
    for _ in 0..ROUNDS {
        let (ours, theirs) = (ours(&simulation), theirs(&peer, outstanding));
        ratios.push(ours / theirs);
        rates.push(ours);
    }
    (median(rates), median(ratios))
}
