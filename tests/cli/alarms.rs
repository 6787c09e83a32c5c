//! Rare situations in which correct code must pass. The scenarios in `alarms/` aim at them, and each test also asserts
//! that its situation occurs.

use crate::{Ran, folder, splitbrain};
use serde_json::{Value, json};

/// Runs a command on a scenario in `alarms/`, which must pass.
fn passes(command: &str, name: &str, options: &[&str]) -> Ran {
    let ran = splitbrain(&[&[command, &format!("tests/cli/alarms/{name}.yaml"), "--quiet"], options].concat());
    let last: Vec<&str> = ran.out.lines().rev().take(3).collect();
    assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{name} {options:?}: {last:#?}");
    ran
}

/// Returns the trace of a run that passes, with single spaces between its columns.
fn trace(name: &str, options: &[&str]) -> String {
    let ran = passes("trace", name, options);
    ran.out.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ") + "\n").collect()
}

/// Returns the text between the last two phrases, or the first phrase that does not follow the one before it.
fn in_order<'a>(mut trace: &'a str, phrases: &[&str]) -> Result<&'a str, String> {
    let mut between = "";
    for phrase in phrases {
        (between, trace) = trace.split_once(phrase).ok_or_else(|| format!("the trace lacks `{phrase}`"))?;
    }
    Ok(between)
}

/// Returns the first trace of ten seeds that has the phrases in their order. All runs up to it must pass.
fn reaching(name: &str, phrases: &[&str]) -> String {
    let mut missing = Vec::new();
    for seed in 0..10 {
        let trace = trace(name, &["--seed", &seed.to_string()]);
        match in_order(&trace, phrases) {
            Ok(_) => return trace,
            Err(phrase) => missing.push(phrase),
        }
    }
    panic!("no seed of {name} reaches the situation: {missing:#?}")
}

/// Returns the result of `check` for a history.
fn check(history: &str, options: &[&str]) -> Value {
    splitbrain(&[&["check", history, "--json"], options].concat()).json()[0].clone()
}

/// Writes a history whose events have a process, a type, a function and a value, and returns its path.
fn history(name: &str, events: &[(u32, &str, &str, Value)]) -> String {
    let line = |(process, kind, f, value): &(u32, &str, &str, Value)| {
        format!("{}\n", json!({ "process": process, "type": kind, "f": f, "key": "k", "value": value }))
    };
    let path = folder(name).join("history.jsonl");
    std::fs::write(&path, events.iter().map(line).collect::<String>()).unwrap();
    path.to_str().unwrap().to_owned()
}

fn operation(process: u32, f: &str, value: Value) -> [(u32, &str, &str, Value); 2] {
    [(process, "invoke", f, value.clone()), (process, "ok", f, value)]
}

/// Raft without pre-votes promises nothing here.
#[test]
fn a_deaf_candidate_that_wins_every_vote_suspends_the_limits() {
    let report = passes("run", "hasty-candidate", &["-v"]).out;
    assert!(report.contains("terms without winning them") && report.contains("reaches a majority 11."), "{report}");
}

#[test]
fn a_leader_gets_time_to_decide_the_slots_that_earlier_terms_have_left_open() {
    let report = passes("run", "open-slots", &["--json"]).json();
    assert!(report["clients"]["latency_ns"]["max"].as_u64() > Some(2_000_000_000), "{}", report["clients"]);
}

#[test]
fn a_leader_repeats_lost_proposals_without_waiting_for_its_heartbeats() {
    let report = passes("run", "lost-proposals", &["--json"]).json();
    assert!(report["clients"]["longest_gap_ns"].as_u64() > Some(2_000_000_000), "{}", report["clients"]);
    assert!(report["calm_wait_ns"].as_u64().is_some_and(|wait| wait < 100_000_000), "{}", report["calm_wait_ns"]);
}

#[test]
fn multi_paxos_promises_no_progress_while_its_members_can_fall_ever_further_behind() {
    let report = passes("run", "lagging-successor", &["--json"]).json();
    assert!(report["clients"]["longest_gap_ns"].as_u64() > Some(2_000_000_000), "{}", report["clients"]);
}

#[test]
fn a_server_of_a_chain_may_delete_what_the_head_has_and_its_predecessor_lacks() {
    let trace = trace("predecessor-lacks-entry", &[]);
    let phrases = [
        "n2 fact Appended { index: i1,",
        "n4 fact Appended { index: i1,",
        "n2 fact Appended { index: i5, entry: [t5 members {n2,n3,n4,",
        "n4 <- n3 Agreement#1 { view: t5,",
        "n4 fact Truncated { last: i0 }",
    ];
    in_order(&trace, &phrases).unwrap();
    assert!(!trace.contains("n2 fact Truncated"), "{trace}");
}

/// A chunk with too few replicas cannot be sealed, and the attempts must not keep its clone away.
#[test]
fn a_snapshot_gets_the_clone_that_it_waits_for() {
    let phrases = ["n5 crashes", "asks: snapshot", "n6 fact Cloned { chunk: h1 }", "answers c1#2: done", "n5 starts"];
    reaching("snapshot-needs-clone", &phrases);
}

/// By the clock, the location is older than the `create`, which empties the cache. In fact it is newer.
#[test]
fn a_client_may_use_a_location_that_it_cached_after_its_clock_jumped_back() {
    let phrases = [
        "1.000000000 10 n1 c1#1 asks: create f1",
        "n1 clock is set to 0s",
        "n1 fact Cached { request: c1#3, at: 100ms }",
        "n1 fact Executed { index: 5, request: c2#1 }",
        "n1 fact CacheUsed",
        "n1 answers c1#4: done: h1",
    ];
    in_order(&trace("location-after-jump", &[]), &phrases).unwrap();
}

/// n1 completes two clones, its limit, while it renews h2. The clone of h2 by n2 is not a third one.
#[test]
fn a_master_is_not_blamed_for_a_clone_of_its_successor() {
    let trace = trace("clone-of-successor", &[]);
    let phrases = [
        "n1 fact Versioned { index: 18, chunk: h2, version: 2,",
        "n1 fact Reclaimed { chunk: h2,",
        "n1 fact Versioned { index: 19, chunk: h1, version: 2,",
        "n1 fact Versioned { index: 22, chunk: h3, version: 2,",
        "n1 fact Logged { fact: TermAdopted { term: t4 } }",
        "n2 -> n5 CloneTo#2((h2, 4), n4)",
        "fact Versioned { index: 26, chunk: h2, version: 4,",
    ];
    let before_first_to_apply = in_order(&trace, &phrases).unwrap();
    assert!(before_first_to_apply.ends_with("\nn1 "), "{trace}");
}

/// A read of the worker's own replica takes no time, so reads without a pause would stop the simulated time.
#[test]
fn a_worker_reads_an_empty_replica_again_only_with_its_next_heartbeat() {
    let phrases = ["n4 <- n4 fs:Result", "reply: h1 v1: }", "n4 fact Called"];
    let trace = reaching("empty-replica", &phrases);
    assert!(in_order(&trace, &phrases).unwrap().contains("n4 heartbeat timer fires"));
}

#[test]
fn a_leader_steps_down_for_a_slot_that_it_has_not_proposed() {
    let trace = trace("decision-beyond-window", &[]);
    let phrases = [
        "n2 fact Elected { term: t2 }",
        "n2 fact Accepted { index: i1,",
        "n2 <- n1 Decision#1",
        "n2 leader t2 -> follower t2",
        "n2 fact Committed { index: i2,",
    ];
    in_order(&trace, &phrases).unwrap();
    assert!(!trace.contains("n2 fact Accepted { index: i2,"), "{trace}");
}

#[test]
fn a_leader_may_step_down_if_its_quorum_needs_a_node_that_was_away() {
    let phrases = [
        "n1 fact Elected",
        "disk-slow n2 ends",
        "disk-slow n4 begins",
        "n1 leader t1 -> follower t1",
        "fact Elected",
        "disk-slow n3 ends",
    ];
    reaching("quorum-needs-slow-node", &phrases);
}

/// A crash inside a step drops its remaining answers, but not its remaining facts.
#[test]
fn a_master_is_not_late_with_an_answer_that_its_crash_has_dropped() {
    let phrases = ["write: put k1 1 by c1#1", "disk-stall n1 ends", "write: put k2 2 by c2#1", "n1 crashes"];
    let trace = reaching("dropped-answer", &phrases);
    assert!(!in_order(&trace, &["n1 crashes"]).unwrap().contains("answers c1#1"));

    // `wait_timeout` lasts for four heartbeats.
    let heartbeats = in_order(&trace, &phrases).unwrap().matches("n1 fact Ticked").count();
    assert!(heartbeats >= 8, "{heartbeats}");
}

/// As the master, n1 would count on from that token, and grant the same one as n2.
#[test]
fn a_lock_server_steps_down_after_a_crash_inside_its_demotion() {
    let trace = trace("interrupted-demotion", &[]);
    let phrases = [
        "n1 fact Raised { lock: l1, fence: f1.1 }",
        "n1 crashes",
        "n1 starts",
        "n1 fact Followed { epoch: 1 }",
        "n1 <- n5 Set#1",
    ];
    in_order(&trace, &phrases).unwrap();
    assert!(!trace.contains("n1 fact Granted"), "{trace}");
}

/// Two rounds of anti-entropy are a second apart, and hints are due every 100 ms.
#[test]
fn a_timer_may_overtake_another_if_the_clock_jumps_back() {
    let phrases = ["pause n1 ends", "n1 fact Offered", "n1 clock is set", "n1 fact Offered"];
    let trace = reaching("overtaken-timer", &phrases);
    let rounds = in_order(&trace, &phrases).unwrap().matches("n1 fact Compared").count();
    assert!(rounds >= 2, "{rounds}");
}

/// Time counts only from a request that reaches a node that serves.
#[test]
fn a_roaming_client_may_lose_time_at_the_same_dead_node_again_and_again() {
    const TIMEOUT: u64 = 300_000_000;
    for seed in 0..10 {
        let report = passes("run", "same-dead-node", &["--seed", &seed.to_string(), "--json"]).json();
        assert!(report["clients"]["unknown"].as_u64() > Some(100), "{report}");
        assert!(report["calm_wait_ns"].as_u64().unwrap() < TIMEOUT, "{report}");
    }
}

/// The stale read makes the search try everything. Twelve appends have 4,096 subsets, but 479 million orders.
#[test]
fn the_search_does_not_try_each_order_of_appends_that_nobody_has_seen() {
    for (read, verdict) in [("y", "pass"), ("x", "violated")] {
        let appends =
            |kind| (0..).zip('a'..='l').map(move |(process, letter)| (process, kind, "append", json!(letter)));
        let mut events: Vec<_> = appends("invoke").chain(appends("ok")).collect();
        events.extend([operation(0, "put", json!("x")), operation(0, "put", json!("y"))].concat());
        events.extend(operation(0, "get", json!(read)));
        let found = check(&history("alarm-appends", &events), &["--steps", "200000"]);
        assert_eq!(found["verdict"], verdict, "{found}");
    }
}

/// Each timeout starts a session. One pass over the whole history for each of 2,000 sessions would exceed the budget.
#[test]
fn pram_is_decided_for_thousands_of_sessions() {
    let session = |process| [operation(process, "write", json!(process)), operation(process, "read", json!(process))];
    let mut events: Vec<_> = (0..2000).flat_map(session).flatten().collect();
    events.extend(operation(2000, "read", json!(0)));
    let stale = history("alarm-sessions", &events);
    assert_eq!(check(&stale, &["--consistency", "pram"])["verdict"], "pass");
    assert_eq!(check(&stale, &[])["verdict"], "violated", "linearizability would imply the result");

    events.extend([operation(0, "write", json!(-1)), operation(2000, "read", json!(-1))].concat());
    events.extend(operation(2000, "read", json!(0)));
    assert_eq!(check(&history("alarm-sessions", &events), &["--consistency", "pram"])["verdict"], "violated");
}

/// The history has too many processes to check causal memory directly, but it is sequential.
#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn a_model_holds_if_a_stronger_one_does() {
    let out = folder("alarm-timeouts");
    let run = passes("run", "many-timeouts", &["--json", "--out", out.to_str().unwrap()]).json();
    assert!(run["checked"]["causal-memory"].as_u64().unwrap() > 0, "{run}");

    let history = out.join("many-timeouts/0/history.jsonl");
    for (model, verdict) in [("linearizable", "violated"), ("sequential", "pass"), ("causal-memory", "undecided")] {
        assert_eq!(check(history.to_str().unwrap(), &["--consistency", model])["verdict"], verdict, "{model}");
    }
}

/// No event arrives while the node is slow. A fault without an effect would make the run vacuous.
#[test]
fn a_slow_node_also_delays_the_events_of_its_pause() {
    let trace = trace("slow-after-pause", &[]);
    assert!(trace.lines().any(|line| line.starts_with("2.200000000") && line.ends_with("timer fires")), "{trace}");
}

#[test]
fn a_lease_that_the_checks_have_forgotten_is_not_overrun() {
    let trace = trace("forgotten-lease", &[]);
    assert!(in_order(&trace, &["n1 crashes", "n3 fact Accessed", "n3 fact Accessed"]).is_ok());
    assert!(trace.matches("fact Began").count() > 4096, "the holder's attempt is still remembered");
}

#[test]
fn clients_know_one_of_the_survivors() {
    assert!(passes("sweep", "unknown-survivor", &["--seeds", "0..30", "-v"]).out.contains("30 as expected"));
}
