//! A mistake of a node or its family must be reported as a violation by every command, with its step and position. It
//! must never look like a failure of splitbrain itself.

use crate::misbehaving::{Ran, TIMED, misbehaving, scenario};
use serde_json::Value;
use splitbrain_engine::observe::checks::GENERIC;

/// Each mistake with the commands that must report it, the check, and a part of the evidence. The commands are `r`un,
/// `t`race, `e`xplore, and `p` for the trace of a schedule.
const FOUND: &[(&str, &str, &str, &str)] = &[
    ("panics-in-start", "rtep", "no-panic", "panicked: it panics in start (examples/misbehaving.rs:"),
    ("panics-in-message", "rtep", "no-panic", "panicked: it panics in message (examples/misbehaving.rs:"),
    ("panics-in-timer", "rte", "no-panic", "panicked: it panics in timer ("),
    ("panics-in-request", "rtep", "no-panic", "panicked: it panics in request ("),
    ("panics-in-view", "tp", "no-panic", "panicked: it panics in view ("),
    ("panics-in-display", "tp", "no-panic", "panicked: it panics in display ("),
    ("panics-in-waits-for", "rt", "no-panic", "panicked: it panics in waits_for ("),
    ("panics-in-on-synced", "rtep", "no-panic", "panicked: it panics in on_synced ("),
    ("panics-in-backed", "rtep", "no-panic", "panicked: it panics in backed ("),
    ("panics-in-facts-of", "rtep", "no-panic", "panicked: it panics in facts_of ("),
    ("panics-in-apply", "rtep", "no-panic", "panicked: it panics in apply ("),
    ("panics-in-hash", "rtep", "no-panic", "panicked: it panics in hash ("),
    ("panics-in-clone", "rtep", "no-panic", "panicked: it panics in clone ("),
    ("panics-in-debug", "tp", "no-panic", "panicked: it panics in debug ("),
    ("panics-in-checker", "rtep", "no-panic", "the checker of the family `notes` panicked: it panics in the checker ("),
    ("drops-node", "rtp", "no-panic", "panicked: it panics as a node is dropped ("),
    ("drops-message", "rtp", "no-panic", "panicked: it panics as a message is dropped ("),
    ("no-message", "rtep", "no-panic", "panicked: a panic without a message (examples/misbehaving.rs:"),
    ("underflow", "rtep", "no-panic", "panicked: attempt to subtract with overflow (examples/misbehaving.rs:"),
    ("time-underflow", "rtep", "no-panic", "the second time is later than the first (examples/misbehaving.rs:"),
    (
        "sends-nowhere",
        "rtep",
        "no-panic",
        "sends a message to n4, which does not exist: the nodes are n1 to n3 (examples",
    ),
    ("redirects-nowhere", "rtep", "no-panic", "redirects a client to n4, which does not exist"),
    ("answers-nobody", "rtep", "unrequested", "replies to c1000#1, but no client has made that request"),
    ("answers-unasked", "rtep", "unrequested", "#999, but no client has made that request"),
    ("sends-for-ever", "rtep", "no-panic", "asks for more than 1048576 effects in one step (examples/misbehaving.rs:"),
    ("empty-timer", "rtep", "no-panic", "sets the timer Tick to between 2ms and 1ms, which is empty (examples"),
    ("chooses-nothing", "rtep", "no-panic", "chooses a number below 0: `choose(0)` (examples"),
    ("presupposes-unlisted", "rtep", "unannounced", "the family `notes` does not list that kind of fact"),
    ("lazy-for-ever", "rtep", "time-advances", "`on_synced` was called 1000 times in one step"),
];

const PLAYED: &str = r#" "schedule": ["request n1 c1#1 1", "deliver n1->n2 Note#1", "deliver n2->n1 Noted#1"] "#;

/// Checks that a command reported the violation on standard output with exit code 1, and nothing else.
fn finding(ran: &Ran, what: &str, check: &str, says: &str) {
    assert_eq!((ran.code, ran.err.as_str()), (1, ""), "{what}: {}", ran.out);
    assert!(ran.out.contains(check) && ran.out.contains(says), "{what}: {}", ran.out);
}

#[test]
fn every_command_finds_it() {
    let (timed, played) = (scenario("timed", TIMED), scenario("played", PLAYED));
    for (how, ways, check, says) in FOUND {
        let how = format!("config.how={how}");
        for way in ways.chars() {
            let (command, file) = match way {
                'r' => (&["run", "--seed", "1", "-v"][..], &timed),
                't' => (&["trace", "--seed", "1"][..], &timed),
                'e' => (&["explore", "--requests", "1"][..], &timed),
                _ => (&["trace"][..], &played),
            };
            let ran = misbehaving(&[command, &[file, "--set", &how]].concat());
            finding(&ran, &format!("{command:?} {how}"), check, says);
            match way {
                'r' => assert!(ran.out.contains("           in step "), "{how}: {}", ran.out),
                'e' => assert!(ran.out.contains("\nschedule\n"), "{how}: {}", ran.out),
                _ => assert!(ran.out.contains(" VIOLATED ") && ran.out.contains("starts"), "{how}: {}", ran.out),
            }
        }
    }
}

/// The exhaustive search has its own code for these checks. The engine must find the same violations.
#[test]
fn the_generic_invariants_of_a_search_are_those_of_seeded_runs() {
    let timed = scenario("generic", TIMED);
    let played = crate::folder("generic-played").join("played.json").display().to_string();
    for check in GENERIC.iter().map(|invariant| invariant.name) {
        let report = |args: &[&str]| -> Value {
            let out = if check == "durable-before-send" { crate::splitbrain(args).out } else { misbehaving(args).out };
            serde_json::from_str(&out).unwrap_or_else(|error| panic!("{args:?}: {error} in {out}"))
        };
        let (file, mistake) = match check {
            "durable-before-send" => ("raft", "config.bugs=[vote-not-persisted]"),
            "unannounced" => (timed.as_str(), "config.how=presupposes-unlisted"),
            "no-panic" => (timed.as_str(), "config.how=panics-in-message"),
            "unrequested" => (timed.as_str(), "config.how=answers-nobody"),
            "time-advances" => (timed.as_str(), "config.how=lazy-for-ever"),
            _ => panic!("add a mistake that violates `{check}`"),
        };
        let search = ["explore", file, "--requests", "1", "--depth", "3", "--json"];
        assert_eq!(report(&search)["violation"], Value::Null, "{check} without the mistake");

        let found = report(&[&search[..], &["--set", mistake, "--out", &played]].concat());
        assert_eq!(found["violation"]["check"], check, "{found}");
        for run in [&["run", &played, "--json"][..], &["run", file, "--set", mistake, "--json"]] {
            assert_eq!(report(run)["ending"]["violated"]["invariant"], check, "{run:?}");
        }
    }
}

/// Returns the keys in [`TIMED`] with additional faults.
fn with_faults(more: &str) -> String {
    TIMED.replace("\"faults\": [", &format!("\"faults\": [ {more},"))
}

#[test]
fn a_sweep_groups_it() {
    let ran =
        misbehaving(&["sweep", &scenario("swept", TIMED), "--seeds", "0..5", "--set", "config.how=sends-nowhere"]);
    finding(&ran, "sweep", "violated no-panic: 5 seeds", "which does not exist");
}

#[test]
fn a_panic_that_is_seen_only_in_some_scenarios_is_found_there() {
    let rot = with_faults(
        r#"{ "disk-corrupt": { "at": "300ms", "target": "n1" } },
           { "crash": { "at": "400ms", "target": "n1", "for": "50ms" } }"#,
    );
    let ran =
        misbehaving(&["run", &scenario("rot", &rot), "--set", "config.how=panics-in-recover", "--seeds", "0..20"]);
    finding(&ran, "recover", "no-panic", "n1 panicked: it panics in recover (");
    for (keys, says) in [
        ("1001", "code of the protocol or of its family `notes` panicked: no words can be made ("),
        ("1002", "the code of the family `notes` panicked: no words are left ("),
        ("1003", "the code of the family `notes` panicked: nothing can be learnt ("),
    ] {
        let keys = format!("workload.keys={keys}");
        for command in ["run", "trace"] {
            finding(&misbehaving(&[command, &scenario("words", TIMED), "--set", &keys]), &keys, "no-panic", says);
        }
    }
}

#[test]
fn a_panic_as_a_scenario_is_read_is_an_error_that_names_the_protocol() {
    let path = scenario("read", TIMED);
    for (how, more, says) in [
        ("panics-in-check-config", "nodes=3", "checks its configuration: it panics in check_config ("),
        ("panics-in-pace", "plan=default", "makes the plan to its measure: it panics in pace ("),
        ("panics-in-needs", "nodes=3", "says what it needs: it panics in needs ("),
        ("panics-in-recovery-bound", "nodes=3", "says how quick it is: it panics in recovery_bound ("),
        ("panics-in-configuration", "nodes=3", "describes its configuration: it panics in configuration ("),
        ("panics-in-liveness-bound", "nodes=3", "says its liveness bound: it panics in liveness_bound ("),
        ("not-at-all", r#"schedule=["request n1 c1#1 13"]"#, "reads this line: 13 is not read ("),
    ] {
        let how = format!("config.how={how}");
        for command in ["run", "sweep", "validate", "explore"] {
            let ran = misbehaving(&[command, &path, "--set", &how, "--set", more]);
            assert_eq!(ran.code, 2, "{command} {how}: {}{}", ran.out, ran.err);
            let says = format!("the protocol `misbehaving` panics as it {says}");
            assert!(ran.err.contains(&says) && !ran.err.contains("RUST_BACKTRACE"), "{command} {how}: {}", ran.err);
        }
    }
}

/// If a schedule contains an impossible choice, the schedule is wrong, not the node.
#[test]
fn a_node_is_not_accused_of_what_its_schedule_chooses() {
    for (answer, code) in [(2, 0), (3, 2)] {
        let lines = format!(r#""schedule": ["choose n1 {answer}", "request n1 c1#1 1"]"#);
        let ran = misbehaving(&["run", &scenario("chosen", &lines), "--set", "config.how=chooses-of-three"]);
        assert_eq!(ran.code, code, "{}{}", ran.out, ran.err);
        assert_eq!(ran.out.contains("n1 cannot choose 3: expected 0 to 2"), code == 2, "{}", ran.out);
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn time_that_does_not_advance_is_noticed() {
    let path = scenario("timers", TIMED);
    let ran = misbehaving(&["run", &path, "--set", "config.how=timer-for-ever"]);
    finding(&ran, "timer", "time-advances", "keeps itself busy: time does not advance beyond 1ms");
    assert!(ran.out.contains("were timers of n1 (`Tick`)"), "{}", ran.out);
    // Messages take no time here. Splitbrain cannot know whether the nodes or the scenario caused that, so the run is
    // undecided.
    let at_once = r#"network={"latency": {"constant": "0s"}}"#;
    let ran = misbehaving(&["run", &path, "--set", "config.how=ping-pong", "--set", at_once]);
    assert_eq!(ran.code, 4, "{}{}", ran.out, ran.err);
    assert!(ran.out.contains("time does not advance") && ran.out.contains("were messages to n"), "{}", ran.out);
    // Syncs take no time, but they are separate events because the disk can fail.
    let stall = with_faults(r#"{ "disk-stall": { "at": "900ms", "target": "n1", "for": "1ms" } }"#);
    let ran = misbehaving(&["run", &scenario("syncs", &stall), "--set", "config.how=lazy-for-ever"]);
    finding(&ran, "syncs", "time-advances", "were syncs of the disk of n");
    // If syncs take time, a node may write all the time.
    let ran = misbehaving(&["run", &path, "--set", "config.how=lazy-for-ever", "--set", "disk.sync=1ms"]);
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
}
