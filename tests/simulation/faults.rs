//! Checks that each kind of fault has the described effect on a small cluster, and is counted as effective. The golden
//! traces in `golden/faults/` show the same runs.

use crate::golden_file::Golden;
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::{Scenario, VerdictKind};
use splitbrain_engine::faults::declared::Shape;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Finished, RunOptions};
use std::collections::BTreeSet;
use std::path::Path;

/// The golden file, a line of the trace with the fault, and a line of the trace without it.
const EFFECTS: &[(&str, &str, &str)] = &[
    ("crash", "0.030000000  n2 <x n1 Heard#1: the node is down", "0.040000000  c1#1 is done: 1"),
    ("crash-restart-at-once", "0.240000000  c1#1 is done: 1", "0.040000000  c1#1 is done: 1"),
    ("crash-inside-a-step", "0.140000000  c1#1 is done: 1", "0.040000000  c1#1 is done: 1"),
    ("crash-in-recovery", "0.120000000  n1 crashes", "0.040000000  c1#1 is done: 1"),
    ("crash-loses-unsynced", "0.025000000  n1 crashes and loses 1 unsynced record", "0.060000000  c1#1 is done: 1"),
    (
        "crash-keeps-a-part",
        "0.025000000  n1 crashes and still finds 1 unsynced record on its disk",
        "0.060000000  c1#1 is done: 1",
    ),
    (
        "crash-tears-a-record",
        "0.025000000  n1 crashes and loses 1 unsynced record, half written",
        "0.060000000  c1#1 is done: 1",
    ),
    ("pause", "0.045000000  n1 <- n2 Say#1 { request: c1#1, word: 1 }", "0.040000000  c1#1 is done: 1"),
    ("restart", "0.017000000  n1 starts", "0.040000000  c1#1 is done: 1"),
    ("resume", "0.045000000  c1#1 is done: 1", "0.040000000  c1#1 is done: 1"),
    ("heal", "0.101000000  links healed: n1 -> n3", "0.040000000  c1#1 is done: 1"),
    ("request", "0.140000000  c2#1 is done: 77", "0.040000000  c1#1 is done: 1"),
    ("plant", "VIOLATED durable-before-send", "fact Elected"),
    ("members", "members {n1}]", "fact Elected"),
    ("join", "members {n1,n2}]", "fact Elected"),
    ("leave", "members {n1}]", "fact Elected"),
    ("transfer", "fact Elected { term: t2 }", "fact Elected"),
    ("walk", "0.110000000  n1 c1#3 asks: 3", "0.040000000  c1#1 is done: 1"),
    ("slow", "0.110000000  c2#1 is done: 2", "0.040000000  c2#1 is done: 2"),
    ("partition", "0.020000000  n1 <x n2 Say#1: the link is cut", "0.040000000  c1#1 is done: 1"),
    ("partition-one-way", "n1 -> n2 Heard#1 { request: c1#1 } (cut off)", "0.040000000  c1#1 is done: 1"),
    ("partition-swizzle", "0.065000000  links healed: n3 -> n1,n2", "0.040000000  c1#1 is done: 1"),
    ("hold", "0.045000000  n1 <- n2 Say#1 { request: c1#1, word: 1 }", "0.040000000  c1#1 is done: 1"),
    ("degrade-latency", "0.050000000  n1 <- n2 Say#1 { request: c1#1, word: 1 }", "0.040000000  c1#1 is done: 1"),
    ("degrade-loss", "n2 -> n1 Say#1 { request: c1#1, word: 1 } (lost)", "0.040000000  c1#1 is done: 1"),
    ("degrade-corruption", "n2 -> n1 Say#1 { request: c1#1, word: 1 } (corrupted)", "0.040000000  c1#1 is done: 1"),
    ("degrade-duplication", "0.030000000  n2 <- n1 Heard#2 { request: c1#1 }", "0.320000000  n1 <- n2 Say#2"),
    ("degrade-replay", "0.170000000  n1 <- n2 Say#1 { request: c1#1, word: 1 }", "0.320000000  n1 <- n2 Say#2"),
    ("degrade-straggle", "0.080000000  n1 <- n2 Say#1 { request: c1#1, word: 1 }", "0.040000000  c1#1 is done: 1"),
    ("degrade-bandwidth", "0.084000000  n1 <- n2 Say#2", "0.020000000  n1 <- n2 Say#2"),
    ("degrade-queue", "(dropped: the link's queue is full)", "0.020000000  n1 <- n2 Say#2"),
    ("disk-stall", "0.056000000  n1 disk has synced up to record 1", "0.021000000  n1 disk has synced up to record 1"),
    ("disk-slow", "0.070000000  n1 disk has synced up to record 1", "0.021000000  n1 disk has synced up to record 1"),
    ("disk-full", "0.056000000  n1 disk has synced up to record 1", "0.021000000  n1 disk has synced up to record 1"),
    (
        "disk-lie",
        "n1 crashes and loses 1 record that its disk had reported as synced",
        "n1 disk has synced up to record 2",
    ),
    (
        "disk-corrupt",
        "n1 finds record 1 of its disk damaged and recovers without it",
        "n1 disk has synced up to record 2",
    ),
    ("bit-rot", "n2 fact Dropped { chunk: h1, corrupt: true }", "0.556000000  c1#2 is done: written to h1+1"),
    ("clock-jump", "0.060000000  n2 repeat(c1#1) timer fires", "0.040000000  c1#1 is done: 1"),
    ("timeout", "0.020000000  n2 repeat(c1#1) timer fires", "0.040000000  c1#1 is done: 1"),
    ("clock-offset", "0.140000000  n2 repeat(c1#1) timer fires", "0.040000000  c1#1 is done: 1"),
    ("clock-drift", "0.076666667  n2 repeat(c1#1) timer fires", "0.040000000  c1#1 is done: 1"),
    ("clock-strobe", "0.050000000  n2 repeat(c1#1) timer fires", "0.040000000  c1#1 is done: 1"),
    ("clock-freeze", "0.170000000  n2 repeat(c1#1) timer fires", "0.040000000  c1#1 is done: 1"),
    ("when-a-fact-is-seen", "0.026000000  n2 crashes", "0.041000000  c1#1 is done: 1"),
    ("whenever-a-fact-is-seen", "0.170000000  n2 <x n1 Heard#3: the link is cut", "0.080000000  c1#2 is done: 2"),
];

/// Returns the lines of a trace without columns: the time, two spaces, and the event.
fn lines(finished: &Finished) -> Vec<String> {
    let text = Golden::text(finished);
    let line = |line: &str| {
        let words: Vec<&str> = line.split_whitespace().collect();
        match words.split_first() {
            Some((time, [_step, rest @ ..])) if time.len() == 11 && time.starts_with("0.") => {
                format!("{time}  {}", rest.join(" "))
            }
            _ => words.join(" "),
        }
    };
    text.lines().map(line).collect()
}

fn says(lines: &[String], text: &str) -> bool {
    lines.iter().any(|line| line.contains(text))
}

fn golden(name: &str) -> Golden {
    let path = Golden::files().into_iter().find(|path| path.ends_with(format!("faults/{name}.txt")));
    Golden::read(&path.unwrap_or_else(|| panic!("there is no golden/faults/{name}.txt")))
}

#[test]
fn every_fault_does_what_it_says_and_is_credited() {
    for (name, through, without) in EFFECTS {
        let golden = golden(name);
        let (hit, spared) = (golden.run(&[]), golden.run(&["faults=[]"]));
        let (hit_lines, spared_lines) = (lines(&hit), lines(&spared));
        assert!(says(&hit_lines, through) && !says(&spared_lines, through), "{name}: through the fault: {through}");
        assert!(says(&spared_lines, without), "{name}: without the fault: {without}\n{}", spared_lines.join("\n"));
        assert_ne!(hit.summary.digest, spared.summary.digest, "{name}");
        for fault in &hit.summary.faults {
            let counts = (fault.scheduled, fault.applied, fault.effective);
            assert!(
                counts.0 > 0 && counts.0 == counts.1 && counts.1 == counts.2,
                "{name}: {}: {counts:?}",
                fault.fault
            );
        }
    }
}

#[test]
fn no_kind_of_fault_is_without_its_trace() {
    let shown: BTreeSet<&str> = EFFECTS.iter().map(|(name, ..)| *name).collect();
    let files = Golden::files().into_iter().filter(|path| path.parent().unwrap().ends_with("faults"));
    let names: BTreeSet<String> = files.map(|path| path.file_stem().unwrap().to_str().unwrap().to_owned()).collect();
    assert_eq!(shown, names.iter().map(String::as_str).collect(), "every trace has its effect tested");
    // Only real servers have processes and files. `tests/cli` tests the effects.
    let of_servers = ["kill", "stop", "action", "damage", "failpoint"];
    for kind in splitbrain::faults::KINDS.iter().map(|kind| kind.word).filter(|kind| !of_servers.contains(kind)) {
        assert!(names.iter().any(|name| name.starts_with(kind)), "no golden/faults/{kind}*.txt shows {kind}");
    }
    for change in ["jump", "offset", "drift", "strobe", "freeze"] {
        assert!(names.contains(&format!("clock-{change}")), "{change}");
    }
    for change in ["latency", "loss", "corruption", "duplication", "replay", "straggle", "bandwidth", "queue"] {
        assert!(names.contains(&format!("degrade-{change}")), "{change}");
    }
}

/// Every shape of a partition must drop messages between nodes.
#[test]
fn every_shape_has_an_effect() {
    let base = golden("partition");
    for (word, _) in Shape::words() {
        let shape = match *word {
            "isolate" | "one-way-in" | "one-way-out" => format!(r#"{{ "{word}": "n1" }}"#),
            "groups" => r#"{ "groups": [["n1", "n2"], ["n3"]] }"#.to_owned(),
            "links" => r#"{ "links": [{ "from": ["n1", "n3"], "to": ["n2"] }] }"#.to_owned(),
            simple => format!("{simple:?}"),
        };
        let fault = format!(r#"faults=[{{ "partition": {{ "at": "0s", "shape": {shape}, "for": "250ms" }} }}]"#);
        let finished = base.run(&["nodes=5", "workload.clients=10", "workload.operations=10", &fault]);
        let counts = &finished.summary.faults[0];
        assert_eq!((counts.applied, counts.effective), (1, 1), "{word}");
        assert!(finished.summary.traffic.cut > 0, "{word}");
    }
}

/// Tests every possible crash within a step: after the first effect of a run, the second, and so on. This covers each
/// node, syncs with and without delay, and different results for unsynced records.
#[test]
fn a_crash_after_any_effect_is_survived() {
    let happy = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/raft/happy-path.json");
    let entries = built_in();
    let mut hit = 0;
    for (sync, unsynced) in [("0s", "lost"), ("2ms", "lost"), ("2ms", "torn")] {
        for place in 1.. {
            let mut reached = false;
            for node in ["n1", "n2", "n3"] {
                let inside = format!(r#""inside": {{ "after-effects": {place} }}, "unsynced": "{unsynced}""#);
                let fault = format!(r#"{{ "crash": {{ "at": "0s", "target": "{node}", {inside}, "for": "30ms" }} }}"#);
                let changes = [
                    "workload.operations=8".to_owned(),
                    "run.for=600ms".to_owned(),
                    format!("disk.sync={sync}"),
                    format!("faults=[{fault}]"),
                    "expect.reaches=[\"Elected\"]".to_owned(),
                ];
                let scenario = Scenario::read(&happy, &changes).unwrap();
                let ready = find(&entries, &scenario).unwrap().load(scenario).unwrap();
                let finished = ready.run(1, RunOptions::default());
                // After the last effect of a node there is no crash, so the run is vacuous.
                let verdict = &finished.verdict;
                let survived = matches!(verdict.kind, VerdictKind::Pass | VerdictKind::Vacuous);
                assert!(survived, "{node} after effect {place}: {}: {:?}", verdict.kind, verdict.reasons);
                reached |= finished.summary.faults[0].effective > 0;
                hit += finished.summary.faults[0].effective;
            }
            if !reached {
                break;
            }
        }
    }
    assert!(hit > 500, "only {hit} places were reached");
}

/// Returns the trace of two nodes that query each other for 300 ms. Each node has its own client.
fn conversation(more: &str) -> Vec<String> {
    let text = format!(
        r#"{{ "about": "two nodes ask each other", "protocol": "echo", "nodes": 2, {more}
             "workload": {{ "clients": 2, "bound": 2, "operations": 2, "timeout": "200ms" }},
             "run": {{ "for": "300ms" }} }}"#
    );
    let scenario = Scenario::parse(&text, "conversation", &[]).unwrap();
    let entries = built_in();
    let finished =
        find(&entries, &scenario).unwrap().load(scenario.clone()).unwrap().run(1, RunOptions::recording(true));
    let faulty = |line: &String| line.starts_with("0.0") || line.starts_with("0.1") || line.starts_with("0.2");
    lines(&finished).into_iter().filter(faulty).collect()
}

/// Cutting one direction of a link makes the target either unable to receive or unable to send, but not both.
#[test]
fn one_direction_of_a_partition_is_cut_and_not_the_other() {
    let cut = |shape: &str| {
        conversation(&format!(r#""faults": [ {{ "partition": {{ "at": "0s", "shape": {{ "{shape}": "n1" }} }} }} ],"#))
    };
    let heard = |lines: &[String]| (says(lines, "n1 <- n2 Say"), says(lines, "n2 <- n1 Say"));
    assert_eq!(heard(&conversation("")), (true, true));
    assert_eq!(heard(&cut("one-way-in")), (false, true), "n1 hears nothing, and is heard");
    assert_eq!(heard(&cut("one-way-out")), (true, false), "n1 is not heard, and hears");
    assert_eq!(heard(&cut("isolate")), (false, false));
}

/// If every message is duplicated, each one arrives twice.
#[test]
fn a_duplicate_arrives() {
    let arrivals = |more: &str| {
        let lines = conversation(more);
        let count = |what: &str| lines.iter().filter(|line| line.contains(what)).count();
        (count("n1 <- n2 Say#1 "), count("n2 <- n1 Say#1 "))
    };
    assert_eq!(arrivals(""), (1, 1));
    assert_eq!(arrivals(r#""network": { "duplication": 1 },"#), (2, 2));
}

/// No protocol can know that its disk loses synced records, and many fail because of it. But none of them may panic,
/// and the evidence must name the disk. With a correct disk, the same faults cause no failure.
#[test]
fn a_finding_names_the_disk_that_lied() {
    let entries = built_in();
    let lie = r#"{ "disk-lie": { "at": "0s", "target": "n2" } },"#;
    let run = |protocol: &str, lie: &str, seed: u64| {
        let text = format!(
            r#"{{ "about": "a disk that lies", "protocol": "{protocol}", "nodes": 4,
            "network": {{ "latency": {{ "uniform": ["1ms", "10ms"] }} }},
            "disk": {{ "sync": ["0s", "2ms"], "budget": 1 }},
            "faults": [ {lie}
                {{ "crash": {{ "every": ["100ms", "300ms"], "target": "random", "for": ["0s", "100ms"] }} }} ],
            "workload": {{ "operations": 300, "keys": 4 }}, "run": {{ "for": "3s" }} }}"#
        );
        let scenario = Scenario::parse(&text, "lie", &[]).unwrap();
        find(&entries, &scenario).unwrap().load(scenario).unwrap().run(seed, RunOptions::default()).summary
    };
    for protocol in ["raft", "multi-paxos", "two-phase-commit", "replicated-commit"] {
        let mut findings = 0;
        for seed in 0..30 {
            let summary = run(protocol, lie, seed);
            let told = match &summary.ending {
                Ending::Violated(violation) => {
                    assert_ne!(violation.invariant, "no-panic", "{protocol} seed {seed}: {}", violation.evidence);
                    violation.evidence.to_string()
                }
                Ending::Stalled(reasons) => reasons.join("; "),
                Ending::Completed | Ending::Undecided(_) | Ending::Unplayable(_) => continue,
            };
            findings += 1;
            let lost = summary.disk_losses.iter().map(|loss| (loss.node.to_string(), loss.claimed)).collect::<Vec<_>>();
            assert!(matches!(&lost[..], [(node, claimed)] if node == "n2" && *claimed > 0), "{protocol}: {lost:?}");
            assert!(told.contains("the disk of n2 lost "), "{protocol} seed {seed}: {told}");
            assert!(told.contains(" that it had reported as durable"), "{protocol} seed {seed}: {told}");
        }
        assert!(findings >= 5, "{protocol}: {findings} findings");
        let honest = run(protocol, "", 1);
        assert!(matches!(honest.ending, Ending::Completed) && honest.disk_losses.is_empty(), "{protocol}");
    }
}

/// A coordinator that loses its epoch reuses the ids of transactions. It then counts votes for earlier transactions.
#[test]
fn a_disk_that_lies_makes_no_coordinator_panic() {
    let entries = built_in();
    for (protocol, seeds) in [("replicated-commit", 10..16), ("three-phase-commit", 85..90)] {
        let text = format!(
            r#"{{ "about": "disks lie", "protocol": "{protocol}", "nodes": 5, "disk": {{ "sync": "1ms", "budget": 5 }},
                "faults": [
                    {{ "disk-lie": {{ "every": ["100ms", "400ms"], "target": "random", "for": ["100ms", "400ms"] }} }},
                    {{ "crash": {{ "every": ["50ms", "300ms"], "target": "random", "for": ["1ms", "200ms"] }} }} ],
                "workload": {{ "operations": 300, "keys": 3 }}, "run": {{ "for": "4s" }},
                "expect": {{ "holds": ["no-panic"] }} }}"#
        );
        let scenario = Scenario::parse(&text, "lies", &[]).unwrap_or_else(|error| panic!("{error}"));
        let ready = find(&entries, &scenario).unwrap().load(scenario).unwrap_or_else(|error| panic!("{error}"));
        for seed in seeds {
            let ending = ready.run(seed, RunOptions::default()).summary.ending;
            assert!(!matches!(ending, Ending::Violated(_)), "{protocol} seed {seed}: {ending:?}");
        }
    }
}
