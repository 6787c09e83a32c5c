//! The story in the report of a run.

use crate::availability::run;
use crate::splitbrain;

fn story(scenario: &str, changes: &[&str]) -> Vec<String> {
    let report = run(scenario, changes, "--json").json();
    report["story"].as_array().unwrap().iter().map(|line| line["text"].as_str().unwrap().to_owned()).collect()
}

fn assert_tells(story: &[String], phrases: &[&str]) {
    let mut lines = story.iter();
    assert!(phrases.iter().all(|phrase| lines.any(|line| line.contains(phrase))), "{phrases:?} in {story:#?}");
}

#[test]
fn a_minority_keeps_its_leader_until_the_partition_heals() {
    let first = r#"node_config={"n1":{"election_timeout":["100ms","110ms"]}}"#;
    let cut = r#"faults=[{"partition":{"at":"2s","for":"3s","groups":[["n1","n2"],["others"]]}}]"#;
    let told = story("raft", &["nodes=5", first, cut]);
    assert_tells(
        &told,
        &["n1 leads in term 1 until 5.0", "n1, n2 are cut off from n3, n4, n5 until 5.00s", "leads", "n1 drops"],
    );
    assert!(told[0].contains("unaware that it is replaced at 2."), "{told:?}");
}

#[test]
fn nested_cuts_of_the_same_links_each_have_their_own_end() {
    let cut = |at, length| format!(r#"{{"partition":{{"at":"{at}","for":"{length}","shape":{{"isolate":"n1"}}}}}}"#);
    let told = story("raft", &[&format!("faults=[{},{}]", cut("1s", "6s"), cut("2s", "1s"))]);
    assert_tells(&told, &["n1 is cut off from n2, n3 until 7.00s", "n1 is cut off from n2, n3 until 3.00s"]);
}

#[test]
fn sites_are_blocked_while_their_coordinator_is_down() {
    let crash = r#"faults=[{"crash":{"when":"Prepared x6","target":"coordinator","for":"3s"}}]"#;
    let told = story("2pc", &[crash, r#"workload={"clients":1,"operations":3,"mix":{"audit":1}}"#]);
    assert_tells(
        &told,
        &["s1, s2, s3 are blocked, in doubt about t1.2, until it aborts at 3.", "n1 crashes", "3 committed"],
    );
}

#[test]
fn a_duel_counts_its_ballots() {
    assert_tells(&story("paxos/duel-without-backoff", &[]), &["n1, n2 compete for decree d1", "preempted"]);
    assert_tells(
        &story("paxos", &["clients=1", "operations=1"]),
        &["in 1 ballot", "decided: 1 of 1; ballots preempted or timed out: 0"],
    );
}

#[test]
fn a_ring_says_which_keys_move_and_which_defaults_apply() {
    let (crash, lookups) = (r#"faults=[{"crash":{"at":"1s","target":"n3"}}]"#, r#"mix={"lookup":1}"#);
    let unchanged = story("hash-ring", &[crash, lookups]).concat();
    assert!(unchanged.contains("`config.evict_after`") && !unchanged.contains("`workload.mix`"), "{unchanged}");
    assert_tells(&story("hash-ring", &["mix={}"]), &["leaves", "not shown", "`workload.mix`"]);

    // Exactly the keys of the evicted node move.
    let share = unchanged.split(", n3 ").nth(1).unwrap().split(',').next().unwrap();
    let evicted = story("hash-ring", &[crash, lookups, "config.evict_after=1s"]);
    assert_tells(&evicted, &["n3 crashes", &format!("evicts n3: {share} of the keys move, to n1")]);
}

#[test]
fn every_protocol_tells_a_harsh_run_in_a_dozen_lines() {
    for entry in splitbrain::registry::built_in() {
        let told = story(entry.name, &["plan=churn"]);
        assert!((2..=12).contains(&told.len()) && !told.concat().contains("panics"), "{}: {told:#?}", entry.name);
    }
}

#[test]
fn a_stall_names_equal_election_timeouts() {
    let ran = run("raft", &["config.election_timeout=200ms"], "--quiet");
    assert!(ran.code == 3 && ran.out.contains("give a range such as 200ms..400ms"), "{}", ran.out);
}

#[test]
fn a_shrunk_failure_names_the_settings_that_it_needs() {
    let set =
        r#"config={"roles":{"apart":{"proposers":2,"acceptors":3}},"patience":"123ms","bugs":["own-value-kept"]}"#;
    let ran = splitbrain(&["hunt", "paxos", "--set", "nodes=5", "--set", set, "--out", &crate::file("shrunk", "")]);
    assert!(
        ran.value("bug").starts_with("own-value-kept") && !ran.value("cluster").contains("patience"),
        "{}",
        ran.out
    );
    assert!(ran.out.contains("had to propose") && !ran.value("required").is_empty(), "{}", ran.out);
}

/// The trace is the judge: a story must not keep a node down that has started again.
#[test]
fn faults_that_the_recovery_repairs_end_in_the_story_too() {
    let (mut repaired, mut left_out) = (0, 0);
    for fault in ["crash n2 at 2s for 2s", "crash n2 at 2s", "pause n2 at 2s", "isolate n2 at 2s", "skew n2 1s at 2s"] {
        for seed in 0..8 {
            let changes = [&format!(r#"faults=["{fault}"]"#), "duration=4s", &format!("seed={seed}")];
            let told = story("raft", &changes);
            let of_n2 = |line: &&String| line.contains("n2") && !line.contains("leads");
            let period = told.iter().find(of_n2).unwrap();

            if told.iter().any(|line| line.starts_with("the faults end; n2")) {
                assert!(period.ends_with("until the run ends") || fault.starts_with("isolate"), "{told:#?}");
                left_out += 1;
            } else {
                assert!(period.ends_with("until 4.00s"), "{told:#?}");
                assert_tells(&told, &["the faults end"]);
                repaired += 1;
            }

            if fault.starts_with("crash") {
                let [faults, duration, seed] = changes;
                let trace = splitbrain(&["trace", "raft", "--set", faults, "--set", duration, "--set", seed]).out;
                let is_start = |line: &&str| line.contains("n2") && line.ends_with("starts");
                let restarts = trace.lines().filter(is_start).any(|line| line.starts_with("4.000"));
                assert_eq!(restarts, period.ends_with("until 4.00s"), "{told:#?}");
            }
        }
    }
    assert!(repaired > 0 && left_out > 0, "{repaired} {left_out}");
}

#[test]
fn the_recovery_is_told_only_if_it_repairs_something() {
    let told = story("raft", &[r#"faults=["crash n1 at 1s for 1s", "restart n2 at 3s"]"#]);
    assert_tells(&told, &["is down until 2.00s", "crashes, and restarts at once"]);
    assert!(!told.concat().contains("the faults end"), "{told:#?}");

    let told = story("2pc", &[r#"faults=["crash coordinator when Prepared"]"#, "duration=4s"]);
    assert_tells(&told, &["are blocked, in doubt", "the faults end"]);
    assert!(!told.concat().contains("until the run ends"), "{told:#?}");
}

#[test]
fn a_leader_that_steps_down_within_its_term_no_longer_leads() {
    let first = r#"node_config={"n1":{"election_timeout":["100ms","110ms"]}}"#;
    let removed = [first, r#"faults=["leave n1 at 1s"]"#];
    let unheard = [first, "config.check_quorum=true", r#"faults=["isolate n1 at 1s for 3s"]"#];
    for (protocol, changes) in [("raft", &removed[..]), ("multi-paxos", &removed), ("raft", &unheard)] {
        let told = story(protocol, changes);
        assert!(told[0].starts_with("n1 leads") && told[0].contains(" until 1."), "{told:#?}");
    }
}

#[test]
fn a_proposal_in_place_of_a_read_shows_that_the_cluster_works() {
    // No decree is decided at first, so the client has nothing to learn.
    let ran = run("paxos", &["clients=1", "operations=1", r#"mix={"learn":1000,"propose":1}"#], "--json");
    let reasons = &ran.json()["verdict"]["reasons"];
    assert_eq!(*reasons, serde_json::json!(["no client sent `learn`, which `workload.mix` names"]));
}
