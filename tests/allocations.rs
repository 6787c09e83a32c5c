//! Checks that the main loop of the engine allocates no memory per step, and that a run frees all of its memory.

#[expect(dead_code, reason = "the benchmark's load is given by its scenario")]
#[path = "../benches/engine/floor.rs"]
mod floor;
#[path = "../benches/engine/ping.rs"]
mod ping;

use allocation_counter::measure;
use ping::Ping;
use splitbrain::protocols::two_phase_commit::TwoPhaseCommit;
use splitbrain::scenario::Simulation;

/// Returns the number of messages delivered and the number of allocations.
fn counted(threshold: u64, seconds: u64) -> (u64, u64) {
    let text = format!(
        r#"{{ "about": "balls", "protocol": "ping", "nodes": 5, "config": {{ "threshold": {threshold} }},
        "network": {{ "latency": {{ "uniform": ["1ms", "10ms"] }}, "loss": 0.01 }},
        "workload": {{ "clients": 1, "operations": 1 }}, "run": {{ "for": "{seconds}s" }} }}"#
    );
    let simulation = Simulation::<Ping>::from_text(&text).expect("the scenario is in order");
    let mut delivered = 0;
    let allocations = measure(|| delivered = simulation.run().summary.traffic.delivered);
    (delivered, allocations.count_total)
}

#[test]
fn a_step_allocates_nothing() {
    for (threshold, longer_by) in [(1, 10_000), (200, 200_000)] {
        let (few, before) = counted(threshold, 20);
        let (many, after) = counted(threshold, 40);
        assert!(many > few + longer_by, "{few} deliveries, then {many}");
        // A slot of the timing wheel may still grow when it holds more events than ever before.
        let more = after.saturating_sub(before);
        assert!(more < (many - few) / 1000, "{more} allocations more for {} deliveries more", many - few);
    }
}

/// The engine does not drop its list of effects, so it must take what each one owns. In this protocol, messages, facts,
/// records and replies all own memory.
#[test]
fn effects_are_freed_whether_they_leave_wait_or_are_lost() {
    for sync in ["0ms", "1ms"] {
        let text = format!(
            r#"{{ "about": "leaks", "protocol": "two-phase-commit", "nodes": 4, "plan": "crash-inside-steps",
            "network": {{ "loss": 0.05, "duplication": 0.05 }}, "disk": {{ "sync": "{sync}" }},
            "run": {{ "for": "20s" }} }}"#
        );
        let simulation = Simulation::<TwoPhaseCommit>::from_text(&text).expect("the scenario is in order");
        let run = |seed| assert!(simulation.run_from(seed, false).summary.traffic.lost > 0);

        // The first run also creates what all runs share.
        run(0);
        assert_eq!(measure(|| (1..20).for_each(run)).bytes_current, 0, "syncs take {sync}");
    }
}
