//! A panic in a node must be a violation, not a failure of the engine.

use crate::engine::run;
use crate::models::puppet::Do::*;
use crate::models::puppet::{CURSED_CLAIM, CURSED_FACT, Disk, perform};
use crate::models::toys::{Dice, DiceConfig};
use crate::node::violation;
use splitbrain::node::Nanos;
use splitbrain_engine::config::{DiskConfig, WorkloadConfig};
use splitbrain_engine::faults::survivors::Survivors;
use splitbrain_engine::network::model::{LinkModel, NetworkModel};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::setup::Setup;

#[test]
fn a_panic_in_a_handler_is_a_finding() {
    let told = perform(Disk::Immediate, &[&[Call, Panic]], &["request n2 c1#1 1"], &[]);
    assert!(is_panic(violation(&told), "n2 panicked: n2 was told to panic (tests/simulation/models/puppet.rs:"));
    // A step that panics has no effects.
    assert_eq!(told.summary.traffic.sent, 0);
    let schedule = ["request n1 c1#1 1", "deliver n1->n2 Poison#1"];
    let poisoned = perform(Disk::Immediate, &[&[Poison]], &schedule, &[]);
    assert!(is_panic(violation(&poisoned), "n2 panicked: n2 was poisoned by n1 (tests/simulation/models/puppet.rs:"));
    let timed = perform(Disk::Immediate, &[&[Panic], &[SetTimer]], &["request n1 c1#1 2", "fire n1 next"], &[]);
    assert!(is_panic(violation(&timed), "n1 panicked: n1 was told to panic (tests/simulation/models/puppet.rs:"));
}

/// Returns whether a violation is a panic with this message and position.
fn is_panic(violation: Option<(&str, &str)>, says: &str) -> bool {
    violation.is_some_and(|(invariant, evidence)| invariant == "no-panic" && evidence.starts_with(says))
}

/// The functions that check records and messages belong to the node too.
#[test]
fn a_panic_in_fact_of_or_backed_is_a_finding() {
    for (program, says) in [
        ([Write(CURSED_FACT)], "the record is not a fact that anybody knows"),
        ([Last(CURSED_CLAIM)], "the message is none that anybody knows"),
    ] {
        let played = perform(Disk::Immediate, &[&program], &["request n1 c1#1 1"], &[]);
        let (invariant, evidence) = violation(&played).expect("a finding");
        assert_eq!(invariant, "no-panic");
        assert!(evidence.starts_with("n1 panicked: ") && evidence.contains(says), "{evidence}");
    }
}

/// Returns the setup of a run with simulated time and without clients.
fn quiet(seed: u64, except: &[&str]) -> Setup {
    Setup {
        deaf_are_harmless: false,
        keeps_connected_leaders: false,
        redraw: Vec::new(),
        draws: Vec::new(),
        too_short: None,
        nodes: 2,
        network: NetworkModel::uniform(LinkModel::default(), 2),
        disk: DiskConfig::default(),
        faults: Vec::new(),
        workload: WorkloadConfig { clients: 0, ..WorkloadConfig::default() },
        run_for: Nanos::from_millis(100),
        events_max: u64::MAX,
        liveness_bound: Nanos::from_millis(100),
        exchange: Nanos::from_millis(10),
        bounds: None,
        after_faults: Nanos::ZERO,
        bounds_after_faults: None,
        strict_bounds: None,
        overtime: splitbrain_engine::run::setup::Overtime::Never,
        disk_budget: 0,
        survivors: Survivors::All,
        needs: Vec::new(),
        watched: Vec::new(),
        blocks: None,
        except: except.iter().map(|name| (*name).to_owned()).collect(),
        seed,
        record: false,
        twins: false,
        final_reads: None,
        client_zones: Vec::new(),
        delivery: Default::default(),
        measured_sync: None,
        memory_max: None,
    }
}

#[test]
fn a_panic_in_a_timed_run_is_a_finding() {
    let dice = DiceConfig { faces: 3, panics_at: Some([1, 2, 3]) };
    let endings = (0..100).map(|seed| run::<Dice>(&quiet(seed, &[]), dice).summary.ending);
    let (calm, found): (Vec<_>, Vec<_>) = endings.partition(|ending| *ending == Ending::Completed);
    assert!(!calm.is_empty() && !found.is_empty());
    for ending in found {
        let Ending::Violated(violation) = ending else { panic!("{ending:?}") };
        let says = format!(
            "{0} panicked: {0} rolled [2, 3] with die 1 (tests/simulation/models/toys",
            violation.node.unwrap()
        );
        assert!(is_panic(Some((violation.invariant, &violation.evidence)), &says), "{}", violation.evidence);
        assert_eq!(violation.time, Nanos::from_millis(1));
    }
}

/// Even if the scenario ignores panics, the run must not look complete.
#[test]
fn a_run_that_a_panic_cuts_short_has_not_completed() {
    let dice = DiceConfig { faces: 3, panics_at: Some([1, 2, 3]) };
    for seed in 0..100 {
        let summary = run::<Dice>(&quiet(seed, &["no-panic"]), dice).summary;
        assert_eq!(summary.ending == Ending::Completed, summary.settled.is_some(), "seed {seed}");
    }
    let schedule = ["request n1 c1#1 1", "request n2 c1#2 2"];
    let played = perform(Disk::Immediate, &[&[Panic], &[Call]], &schedule, &["no-panic"]);
    assert!(played.summary.ending != Ending::Completed || played.summary.traffic.sent == 1);
}
