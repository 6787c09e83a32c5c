//! Runs of the ping workload, and their comparison with the bare loop.

use crate::floor;
use crate::peer::median;
use crate::ping::Ping;
use splitbrain::scenario::{Simulation, VerdictKind};
use std::time::Instant;

/// The number of alternating rounds.
pub const ROUNDS: usize = 9;

/// The approximate number of deliveries per round.
const DELIVERIES: u64 = 2_000_000;

/// The workloads: a name, and the number of balls that a node wants to receive in 20 ms.
pub const LOADS: [(&str, u64); 2] = [("light", 1), ("heavy", 200)];

pub fn simulation(nodes: u32, threshold: u64, seconds: u64) -> Simulation<Ping> {
    let text = format!(
        r#"{{ "about": "balls", "protocol": "ping", "nodes": {nodes}, "config": {{ "threshold": {threshold} }},
        "network": {{ "latency": {{ "uniform": ["1ms", "10ms"] }}, "loss": 0.01 }},
        "faults": [
            {{ "crash": {{ "every": ["5s", "10s"], "target": "random", "for": ["10ms", "100ms"] }} }},
            {{ "partition": {{ "every": ["5s", "10s"], "shape": "majority-minority", "for": ["10ms", "100ms"] }} }},
            {{ "pause": {{ "every": ["5s", "10s"], "target": "random", "for": ["1ms", "20ms"] }} }} ],
        "workload": {{ "clients": 1, "operations": 1 }},
        "run": {{ "for": "{seconds}s", "events": 1000000000 }} }}"#
    );
    Simulation::from_text(&text).expect("the benchmark's scenario is in order")
}

/// Returns the length of a run with about this many deliveries, in simulated seconds.
pub fn seconds_for(threshold: u64) -> u64 {
    let probe = simulation(5, threshold, 20).run().summary.traffic.delivered;
    (DELIVERIES * 20 / probe).max(1)
}

/// Returns the rate of the engine relative to the bare loop.
pub fn measure(threshold: u64) -> f64 {
    let simulation = simulation(5, threshold, seconds_for(threshold));
    let (mut ratios, mut engines, mut floors) = (Vec::new(), Vec::new(), Vec::new());
    let mut last = None;
    for _ in 0..ROUNDS {
        let begin = Instant::now();
        let run = simulation.run();
        let engine = begin.elapsed().as_secs_f64();
        assert_eq!(run.verdict.kind, VerdictKind::Pass, "{:?}", run.verdict.reasons);
        let deliveries = run.summary.traffic.delivered;
        let begin = Instant::now();
        floor::run(threshold, deliveries);
        let floor = begin.elapsed().as_secs_f64();
        ratios.push(floor / engine);
        engines.push(engine / deliveries as f64 * 1e9);
        floors.push(floor / deliveries as f64 * 1e9);
        last = Some(run.summary);
    }
    let summary = last.expect("there are rounds");
    let facts: u64 = summary.reached.iter().map(|(_, count)| count).sum();
    let faults: u64 = summary.faults.iter().map(|fault| fault.effective).sum();
    let (engine, floor, deliveries) = (median(engines), median(floors), summary.traffic.delivered);
    eprintln!(
        "engine {engine:.1} ns, loop {floor:.1} ns per delivery, of {deliveries}; {facts} facts, {faults} faults"
    );
    median(ratios)
}
