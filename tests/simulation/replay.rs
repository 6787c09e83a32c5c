//! The schedule of a recorded run must reproduce it, with the same digest, the same verdict of every check, and the
//! same client history.

use crate::common::{load, scenario_files};
use rayon::prelude::*;
use serde_json::Value;
use splitbrain::registry::{Entry, built_in, find};
use splitbrain::scenario::Scenario;
use splitbrain_engine::observe::liveness::LIVENESS;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::schedule::of_recording;
use splitbrain_scenario::{Finished, Prepared, RunOptions};
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::PathBuf;

/// Replays a run from the schedule of its recording.
fn replayed(entries: &[Entry], scenario: &Scenario, ready: &Prepared, finished: &Finished) -> Finished {
    let mut played = scenario.clone();
    let lines = of_recording(finished.recording.as_ref().unwrap(), scenario.file.nodes);
    played.file = ready.scenario().file.clone().played(lines);
    find(entries, &played).unwrap().load(played.clone()).unwrap().run(0, RunOptions::recording(true))
}

/// Returns the ending of a run without aspects that a schedule cannot show. It has no time in which a run could stall,
/// and no limit on events.
fn kind(summary: &Summary) -> String {
    match &summary.ending {
        // A schedule has no time limits.
        Ending::Violated(violation) if LIVENESS.iter().any(|bound| bound.name == violation.invariant) => {
            "nothing was violated".to_owned()
        }
        Ending::Violated(violation) => format!("{violation:?}"),
        Ending::Completed | Ending::Stalled(_) => "nothing was violated".to_owned(),
        Ending::Undecided(why) if why.starts_with("given up") => "nothing was violated".to_owned(),
        Ending::Undecided(why) => format!("undecided: {why}"),
        Ending::Unplayable(why) => format!("unplayable: {why}"),
    }
}

/// Numbers the processes of a history in their order. A schedule gives the client of a fault another number than a run.
fn renumbered(finished: &Finished) -> Vec<Value> {
    let mut numbers = BTreeMap::new();
    let renumber = |line: &String| {
        let (mut event, next): (Value, usize) = (serde_json::from_str(line).unwrap(), numbers.len());
        event["process"] = (*numbers.entry(event["process"].to_string()).or_insert(next)).into();
        event
    };
    finished.history.iter().map(renumber).collect()
}

fn assert_same(id: &str, seed: u64, live: &Finished, played: &Finished) {
    assert_eq!(kind(&live.summary), kind(&played.summary), "{id} seed {seed}");
    assert_eq!(live.summary.digest, played.summary.digest, "{id} seed {seed}");
    assert_eq!(live.summary.steps, played.summary.steps, "{id} seed {seed}");
    for (place, (one, other)) in renumbered(live).iter().zip(&renumbered(played)).enumerate() {
        assert_eq!(one, other, "{id} seed {seed}: event {place} of the history");
    }
    assert_eq!(live.history.len(), played.history.len(), "{id} seed {seed}");
    let counts = |summary: &Summary| {
        let clients = &summary.clients;
        (clients.begun, clients.done, clients.latencies.clone(), clients.unknown_reads.clone())
    };
    assert_eq!(counts(&live.summary), counts(&played.summary), "{id} seed {seed}");
}

/// The numbers of runs, violations and unanswered operations.
#[derive(Default)]
struct Played {
    runs: u64,
    violated: u64,
    unanswered: u64,
}

/// Replays every `step`-th scenario with these seeds.
fn play(step: usize, seeds: Range<u64>) -> Played {
    let replay = |path: &PathBuf| {
        let (entries, mut played) = (built_in(), Played::default());
        let (scenario, ready) = load(&entries, path);
        if scenario.file.schedule.is_some() {
            return played;
        }
        for seed in seeds.clone() {
            let live = ready.run(seed, RunOptions::recording(true));
            assert_same(&scenario.id, seed, &live, &replayed(&entries, &scenario, &ready, &live));
            played.runs += 1;
            played.violated += u64::from(matches!(live.summary.ending, Ending::Violated(_)));
            played.unanswered += live.summary.clients.begun - live.summary.clients.done;
        }
        played
    };
    let files: Vec<PathBuf> = scenario_files().into_iter().step_by(step).collect();
    files.par_iter().map(replay).reduce(Played::default, |one, other| Played {
        runs: one.runs + other.runs,
        violated: one.violated + other.violated,
        unanswered: one.unanswered + other.unanswered,
    })
}

/// Replays every third scenario. A debug build is several times slower, so it takes fewer.
#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn scenarios_replay_to_the_same_run() {
    let Played { runs, violated, unanswered } = play(if cfg!(debug_assertions) { 12 } else { 3 }, 1..2);
    let seen = format!("{runs} runs, {violated} violated, {unanswered} operations without an answer");
    assert!(runs > 25 && violated > 2 && unanswered > 20, "too little was tried: {seen}");
}

/// Run this test manually: `cargo test --release --test simulation fifty_seeds -- --ignored --nocapture`.
#[test]
#[ignore = "takes about an hour"]
fn every_scenario_replays_to_the_same_run_from_fifty_seeds() {
    let Played { runs, violated, unanswered } = play(1, 0..50);
    println!("{runs} runs, {violated} violated, {unanswered} operations without an answer");
}

/// Plays a schedule in which n1 leads three Raft nodes, followed by these lines.
fn led_by_n1(lines: &[&str]) -> Finished {
    let first = [
        "fire n1 election",
        "deliver n1->n2 RequestVote#1",
        "deliver n2->n1 Vote#1",
        "deliver n1->n2 AppendEntries#1",
        "deliver n2->n1 AppendResponse#1",
    ];
    let lines: Vec<&str> = first.iter().chain(lines).copied().collect();
    let text = serde_json::json!({ "about": "x", "protocol": "raft", "nodes": 3, "schedule": lines }).to_string();
    let entries = built_in();
    let scenario = Scenario::parse(&text, "led", &[]).unwrap();
    find(&entries, &scenario).unwrap().load(scenario.clone()).unwrap().run(0, RunOptions::recording(true))
}

/// Returns the client history in short form, such as `0 invoke c1#1`.
fn events(finished: &Finished) -> Vec<String> {
    let read = |line: &String| serde_json::from_str::<serde_json::Value>(line).unwrap();
    let text = |event: &serde_json::Value, key: &str| event[key].as_str().unwrap().to_owned();
    let short =
        |event: serde_json::Value| format!("{} {} {}", event["process"], text(&event, "type"), text(&event, "request"));
    finished.history.iter().map(read).map(short).collect()
}

const COMMIT: [&str; 2] = ["deliver n1->n2 AppendEntries#2", "deliver n2->n1 AppendResponse#2"];

fn unplayable(finished: &Finished) -> &str {
    match &finished.summary.ending {
        Ending::Unplayable(line) => &line.why,
        other => panic!("it was played: {other:?}"),
    }
}

/// Without lines for clients, a client that sends a new request has given up the previous one. Both answers must still
/// belong to the right requests.
#[test]
fn two_open_operations_of_one_client_are_two_processes() {
    let two = ["request n1 c1#1 get k1", "request n1 c1#2 cas k1 1 2", COMMIT[0], COMMIT[1]];
    // Clients with lower and higher numbers must keep their process numbers.
    let three =
        ["request n1 c2#1 put k1 5", "request n1 c2#2 put k1 6", "request n1 c3#1 get k1", COMMIT[0], COMMIT[1]];
    let invoked = [&["0 invoke c1#1", "1 invoke c1#2"][..], &["1 invoke c2#1", "4 invoke c2#2", "2 invoke c3#1"]];
    for (lines, invoked) in [&two[..], &three].into_iter().zip(invoked) {
        let finished = led_by_n1(lines);
        assert_eq!(finished.summary.ending, Ending::Completed);
        let events = events(&finished);
        assert_eq!(&events[..invoked.len()], invoked);
        let (ended, possible) = (&events[invoked.len()..], invoked.iter().map(|event| event.replace("invoke", "ok")));
        let possible: Vec<String> = possible.collect();
        assert!(!ended.is_empty() && ended.iter().all(|event| possible.contains(event)), "{events:?}");
    }
}

/// An answer reaches its client only if there is a line for it. A client that gives up continues as a different
/// process. Reads without an outcome are not in the history. An operation may start without reaching any node.
#[test]
fn lines_say_what_clients_learn() {
    let lines = [
        "begin c1#1 put k1 5",
        "request n1 c1#1 put k1 5",
        "begin c2#1 get k1",
        COMMIT[0],
        COMMIT[1],
        "give-up c1#1",
        "begin c1#2 get k1",
        "give-up c1#2 9",
        "begin c1#3 put k2 6",
        "give-up c2#1",
    ];
    let finished = led_by_n1(&lines);
    assert_eq!(finished.summary.ending, Ending::Completed);
    assert_eq!(events(&finished), ["0 invoke c1#1", "0 info c1#1", "9 invoke c1#3"]);
    let answered: Vec<&str> = lines[..5].iter().copied().chain(["answer n1 c1#1"]).collect();
    assert_eq!(events(&led_by_n1(&answered)), ["0 invoke c1#1", "1 invoke c2#1", "0 ok c1#1"]);
    // The schedule of the recording reproduces the run again.
    let lines = of_recording(finished.recording.as_ref().unwrap(), 3);
    let lines: Vec<&str> = lines.iter().map(String::as_str).skip(5).collect();
    assert_eq!(led_by_n1(&lines).history, finished.history);
}

/// Lines for clients must not contradict the run. A schedule cannot invent what a client saw.
#[test]
fn lines_about_clients_cannot_contradict_the_run() {
    let begun = ["begin c1#1 put k1 5", "request n1 c1#1 put k1 5"];
    for (lines, says) in [
        (&["answer n1 c1#1"][..], "c1#1 has not begun"),
        (&[begun[0], begun[1], "answer n1 c1#1"], "n1 has not sent it; answers it has sent to c1#1: 0"),
        (&[begun[0], begun[1], COMMIT[0], COMMIT[1], "answer n1 c1#1 2"], "answers it has sent to c1#1: 1"),
        (&[begun[0], begun[1], COMMIT[0], COMMIT[1], "answer n2 c1#1"], "n2 has not sent it"),
        (&[begun[0], begun[1], "fail c1#1"], "it may have happened: expected `give-up c1#1`"),
        (&[begun[0], "fail c1#1", "give-up c1#1"], "c1#1 has already ended"),
        (&[begun[0], begun[0]], "c1#1 has already begun"),
        (&[begun[1], begun[0]], "c1#1 has already begun"),
        (&[begun[1], "give-up c1#1"], "c1#1 has no `begin` line"),
        (&[begun[0], "begin c1#2 get k1"], "c1 has c1#1 open: expected its `answer`, `fail` or `give-up` first"),
        (&[begun[0], "request n1 c1#1 put k1 6"], "a retry must repeat the operation"),
        (&[begun[0], "begin c2#1 get k1", "give-up c1#1 1"], "process 1 has already begun an operation"),
    ] {
        let finished = led_by_n1(lines);
        let why = unplayable(&finished);
        assert!(why.contains(says), "{lines:?}: {why}");
    }
}
