//! Tests the faults that audits have found in correct protocols, and the false alarms of their time limits.

use crate::{Ran, splitbrain};

fn on(command: &str, case: &str, options: &str) -> Ran {
    let path = format!("tests/cli/audits/{case}");
    splitbrain(&Vec::from_iter([command, &path].into_iter().chain(options.split_whitespace())))
}

#[track_caller]
fn expect(code: i32, command: &str, case: &str, options: &str) -> Ran {
    let ran = on(command, case, options);
    assert_eq!(ran.code, code, "{command} {case} {options}\n{}{}", ran.out, ran.err);
    ran
}

#[test]
fn corrected_protocols_pass() {
    for (case, options) in [
        ("paxos-snapshot-hides-term.json", "--lenient"),
        ("paxos-snapshot-stale-read.json", "--lenient"),
        ("paxos-leader-stuck.yaml", "--seed 603"),
        ("paxos-leader-stuck.yaml", "--seed 2109"),
        ("raft-learner-deadlock.yaml", "--seed 66"),
        ("raft-learner-deadlock.yaml", "--seed 296"),
        ("three-phase-one-lost-message.yaml", ""),
        ("paxos-learners-starve.yaml", ""),
        ("raft-far-harm.yaml", ""),
    ] {
        expect(0, "run", case, options);
    }

    // The leader rightly refuses the change, so the run has not tested one.
    expect(5, "run", "paxos-stale-heard.yaml", "");
    for (case, seeds) in [
        ("raft-reads-hang.yaml", 100),
        ("raft-candidates-in-lockstep.yaml", 50),
        ("raft-empty-disk-founds-cluster.yaml", 10),
        ("primary-backup-never-rejoins.yaml", 5),
        ("chain-replication-never-rejoins.yaml", 5),
        ("sharded-log-one-link.yaml", 3),
        ("replicated-commit-one-link.yaml", 10),
    ] {
        expect(0, "sweep", case, &format!("--seeds 0..{seeds} -j1"));
    }
}

#[test]
fn a_change_of_members_waits_for_no_pause_and_no_write() {
    for (case, members) in [
        ("raft-far-voter.yaml", "{n1,n3}"),
        ("raft-far-learner.yaml", "{n1,n2,n3,n4}"),
        ("raft-learner-stays.yaml", "{n1,n2,n3}"),
        ("paxos-idle.yaml", "{n1,n3}"),
    ] {
        let story = expect(0, "run", case, "").out;
        assert!(story.contains(&format!(" proposes the members {members}")), "{story}");
    }
}

#[test]
fn a_restarted_master_moves_nothing_to_dead_nodes() {
    let story = expect(0, "run", "table-master-restart.yaml", "").out;
    assert!(story.contains("ring 4 moves") && !story.contains("ring 6"), "{story}");
}

#[test]
fn a_deposed_master_locates_no_old_data() {
    let trace = expect(0, "trace", "file-system-deposed-master.yaml", "").out;
    let reads = Vec::from_iter(trace.lines().filter(|line| line.contains("is done: h")).rev().take(3));
    assert!(reads.len() == 3 && reads.iter().all(|read| read.ends_with("old,new")), "{reads:?}");
}

#[test]
fn a_removed_node_deposes_no_leader() {
    let story = expect(0, "run", "raft-removed-node-disrupts.yaml", "").out;
    assert!(story.contains("leads in term 1 until the run ends"), "{story}");
}

#[test]
fn an_old_rejection_does_not_restart_the_log() {
    let trace = expect(0, "trace", "raft-old-rejection.json", "").out;
    let (_, last_step) = trace.rsplit_once("<- n2").unwrap();
    assert!(last_step.contains("success: false") && !last_step.contains("prev_index: i0"), "{last_step}");
}

#[test]
fn what_the_assumptions_rule_out_fails() {
    expect(1, "run", "hash-table-value-returns.json", "--lenient");
    expect(3, "run", "table-dead-link-only.yaml", "");
    expect(3, "run", "table-w3.yaml", "");
    expect(3, "sweep", "single-removes-live-voter.yaml", "--seeds 0..5 -j1");
}

#[test]
fn time_limits_accuse_no_correct_protocol() {
    for case in ["transfer-to-later-term", "rare-heartbeats", "resigned-leader"] {
        expect(0, "run", &format!("alarm-{case}.json"), "");
    }
    for case in ["spare-nodes", "fifo-still-blocked", "ring-waits-for-dead-owner", "roaming-client"] {
        expect(0, "sweep", &format!("alarm-{case}.yaml"), "--seeds 0..50 -j1");
    }
}

#[test]
fn a_timer_that_expires_early_is_named() {
    let warning = expect(1, "run", "early-timer.yaml", "").err;
    assert!(warning.contains("`fire n2 recency` at 300ms, although it is set to 440ms"), "{warning}");
}

#[test]
fn a_search_passes_no_feature_that_it_has_not_run() {
    let report = expect(5, "explore", "explore-membership.yaml", "--constraint four-terms -j1").out;
    assert!(report.contains("`config.membership` never acted"), "{report}");

    let bounds = "--crashes 0 --symmetry --constraint replication --at-most-once --in-flight 1";
    expect(1, "explore", "explore-reads.yaml", &format!("--requests put,get {bounds} -j1"));
}
