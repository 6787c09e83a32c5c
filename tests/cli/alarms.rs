//! Repeats runs in which a hunt has failed without a planted bug. Either the check or the protocol was wrong.

use crate::splitbrain;

#[test]
fn corrected_runs_pass() {
    let runs = [
        ("chain-replication", "32", "crash-inside-steps"),
        ("chain-replication", "5547", "deaf-candidate"),
        ("file-system", "2001211", "default"),
        ("file-system", "2003691", "skew-one"),
        ("file-system", "4002807", "rolling-restart"),
        ("load-balancer", "1001451", "churn"),
        ("map-reduce", "2003231", "default"),
        ("model-store", "5001672", "pause-and-restart"),
        ("multi-paxos", "3000473", "old-copies"),
        ("multi-paxos", "4004961", "old-copies"),
        ("raft", "4000739", "slow-disk-one"),
        ("redis-cache", "1000923", "swarm"),
        ("redis-lock", "2000243", "crash-inside-steps"),
    ];
    for (protocol, seed, plan) in runs {
        let ran = splitbrain(&["run", protocol, "--seed", seed, "--swarm", "--only-plan", plan]);
        assert_eq!(ran.code, 0, "{}", ran.out);
    }

    // This run needs the ring of the release that found it.
    let ran = splitbrain(&["run", "tests/cli/dynamo-alarm.json"]);
    assert!(ran.code == 0 && ran.out.contains("d4:b5ebc026a2f842405415592f5c893c83"), "{}", ran.out);
}

/// The 1,509 timeouts of this run start as many processes, which is too many to check causal memory directly.
#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn a_model_holds_if_a_stronger_one_does() {
    let ran = splitbrain(&["run", "model-store", "--seed", "2000180", "--swarm", "--only-plan", "calm"]);
    assert_eq!(ran.code, 0, "{}", ran.out);
}
