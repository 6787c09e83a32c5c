//! Scenarios that are easy to misread. `as_written/cases.tsv` has the command, the exit code and the reason of each.

mod generated;
mod phrases;
mod relations;

use crate::charting::{in_folder, values};
use crate::{Ran, folder, splitbrain};
use std::path::Path;

const CASES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/as_written");

fn on_case(line: &str) -> Ran {
    in_folder(Path::new(CASES), line)
}

/// Returns the values of a chart, from the first plot to the last.
fn chart(name: &str, line: &str) -> Vec<f64> {
    let here = folder(&format!("as-written-{name}"));
    for word in line.split(' ').filter(|word| word.ends_with(".yaml")) {
        std::fs::copy(Path::new(CASES).join(word), here.join(word)).unwrap();
    }

    let ran = in_folder(&here, &format!("chart {line} --name it --scale 1 --quiet"));
    assert_eq!(ran.code, 0, "{line}: {}", ran.err);
    values(&here, "it").iter().map(|row| row.3).collect()
}

#[track_caller]
fn assert_near(found: &[f64], expected: &[f64], share: f64) {
    let is_near = |(found, expected): (&f64, &f64)| (found - expected).abs() <= share * expected;
    assert!(found.len() == expected.len() && found.iter().zip(expected).all(is_near), "{found:?}, not {expected:?}");
}

#[test]
fn each_case_gets_its_verdict() {
    let mut wrong = Vec::new();
    for row in include_str!("as_written/cases.tsv").lines().skip(1) {
        let [file, arguments, code, part, why] = Vec::from_iter(row.split('\t'))[..] else { panic!("{row}") };
        let ran = on_case(&arguments.replace("{}", file));
        let text = ran.out + &ran.err;
        if ran.code.to_string() != code || !text.contains(part) {
            wrong.push(format!("{file}: {why}; found {}\n{text}", ran.code));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_delay_adds_to_the_latency() {
    let median = |more: &str| {
        let report = on_case(&format!("run delay-by.yaml --json{more}")).json();
        report["clients"]["latency_ns"]["p50"].as_u64().unwrap() / 1_000_000
    };
    // A request takes one round trip between nodes.
    assert_eq!(median(""), median(" --set faults=[]") + 40);
}

#[test]
fn a_heal_of_one_node_leaves_another_one_isolated() {
    let delivered = |last: &str| {
        let faults = format!(r#"faults=["isolate n1 at 1s", "isolate n2 at 1s", "heal {last} at 3s"]"#);
        let window = ["--seed", "1", "--from", "3100ms", "--until", "9s"];
        let trace = splitbrain(&[&["trace", "raft", "--set", &faults][..], &window].concat()).out;
        trace.lines().filter(|line| line.contains("n1   <- n2") || line.contains("n2   <- n1")).count()
    };
    assert_eq!(delivered("n1"), 0);
    assert!(delivered("n1 | n2") > 0);
}

#[test]
fn a_remark_in_the_source_is_no_stamp() {
    let [with, without] = ["", " --set source=none"].map(|more| on_case(&format!("run remark-in-source.yaml{more}")));
    assert_eq!((with.value("digest"), with.err.as_str()), (without.value("digest"), ""));
}

#[test]
fn members_that_are_null_are_all_nodes() {
    for (protocol, key) in [("raft", "voters"), ("multi-paxos", "voters"), ("hash-table", "members")] {
        let faults = r#"faults=["crash next every 1s for 100ms"]"#;
        let line = ["run", protocol, "--set", faults, "--set", "duration=3s"];
        let with_null = splitbrain(&[&line[..], &["--set", &format!("config.{key}=null")]].concat());
        assert_eq!(with_null.value("digest"), splitbrain(&line).value("digest"), "{protocol}");
    }
}

#[test]
fn plain_paxos_decides_one_value_and_a_plain_ring_keeps_its_members() {
    let count = |line: &str, fact: &str| {
        on_case(&format!("trace {line} --seed 1")).out.lines().filter(|line| line.contains(fact)).count()
    };
    assert!(on_case("run plain-paxos.yaml --seed 1").out.contains("decrees decided: 1 of 1;"));
    assert_eq!(count("ring-two-crashes.yaml", " join n") + count("ring-two-crashes.yaml", " leave n"), 0);
    assert!(count("ring-two-crashes.yaml --set mix={}", " leave n") > 0);
}

#[test]
fn a_varied_value_edits_the_file() {
    let sizes = chart("sizes", "leave-and-crash.yaml --vary nodes=3,5,7 --measure availability --seeds 0..5");
    assert_near(&sizes, &[0.52, 1.0, 1.0], 0.05);

    let line = "loss-heal-crash.yaml --set transport=messages --vary faults[1].at=8s --measure availability";
    let heal = chart("heal", &format!("{line} --seeds 0..5"));
    assert_near(&heal, &[0.311], 0.05);
}

#[test]
fn two_phase_commit_needs_four_messages_for_each_site_however_one_asks() {
    for question in ["2pc", "two-phase-commit.yaml"] {
        for more in ["", " --measure latency-p50"] {
            let line = format!("{question} --vary nodes=3,9 --set duration=2s --seeds 0..2 --measure messages{more}");
            assert_near(&chart("messages", &line)[..2], &[8.0, 32.0], 0.01);
        }
    }
}

#[test]
fn a_transaction_aborts_if_any_site_misses_a_message() {
    let line = "2pc --set loss=0.05 --set transport=messages --vary nodes=5,9,17 --measure abort-rate --seeds 0..10";
    let found = chart("aborts", line);
    assert_eq!(found.len(), 3);

    // Each site needs the request and its vote. A second attempt also needs the abort that frees the locks.
    for (found, sites) in found.into_iter().zip([4, 8, 16]) {
        let [least, most] = [2, 3].map(|messages| 1.0 - 0.95_f64.powi(messages * sites));
        assert!((least..most).contains(&found), "{sites} sites: {found}");
    }
}

#[test]
fn a_ring_gets_what_its_measure_needs() {
    let moved = chart("moved", "hash-ring --vary nodes=2,4,8,16 --set duration=2s --measure moved --seeds 0..20");
    assert_near(&moved, &[1.0 / 3.0, 1.0 / 5.0, 1.0 / 9.0, 1.0 / 17.0], 0.12);

    let line = "hash-ring --set nodes=10 --set duration=1s --vary vnodes=100,200,500 --measure imbalance --seeds 0..20";
    assert_near(&chart("imbalance", line), &[100.0, 200.0, 500.0].map(|vnodes: f64| (0.9 / vnodes).sqrt()), 0.12);
}
