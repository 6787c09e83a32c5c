//! Tests what `sweep` measures besides failures: single seeds, varied settings, and crashes at every point. Tests the
//! parts of a trace that lead to a violation too.

use crate::hunting::ran;
use crate::{HAPPY_PATH, TWO_LEADERS, file, splitbrain};
use serde_json::Value;

#[test]
fn a_sweep_repeats_itself_for_each_value_and_prints_a_table() {
    let vary = ["sweep", HAPPY_PATH, "--seeds", "0..4", "--vary", "network.loss=0,0.05", "--vary", "nodes=3,5"];
    let table = ran(&vary);
    let rows: Vec<&str> = table.out.lines().filter(|line| line.contains(" network.loss=")).collect();
    assert_eq!((table.code, rows.len()), (0, 4), "{}", table.out);
    assert!(rows[1].contains("network.loss=0 nodes=5") && rows[3].contains("network.loss=0.05 nodes=5"), "{rows:?}");
    let csv = |jobs| ran(&[&vary[..], &["--per-seed", "csv", "--jobs", jobs]].concat()).out;
    let (text, same) = (csv("1"), csv("3"));
    assert_eq!(text, same, "the number of threads");
    let rows: Vec<Vec<&str>> = text.lines().map(|line| line.split(',').collect()).collect();
    assert_eq!((rows.len(), &rows[0][..5]), (17, &["scenario", "network.loss", "nodes", "seed", "verdict"][..]));
    assert!(rows.iter().all(|row| row.len() == rows[0].len()), "{text}");
    let json = ran(&[&vary[..], &["--per-seed", "json"]].concat());
    let last: Value = serde_json::from_str(json.out.lines().last().unwrap()).unwrap();
    assert_eq!((&last["varied"]["nodes"], &last["seed"], &last["verdict"]), (&5.into(), &3.into(), &"pass".into()));
    assert_eq!(last["done"].to_string(), rows[16][8], "both formats agree");
    let wrong = splitbrain(&["sweep", HAPPY_PATH, "--vary", "nodes"]);
    assert!(wrong.code == 2 && wrong.err.contains("expected a path and its values"), "{}", wrong.err);
}

#[test]
fn a_node_crashes_at_every_point_of_every_kind_of_step() {
    let crash = |bug: &str| {
        let bug = format!("config.bugs=[{bug}]");
        let length = ["--set", "run.for=700ms", "--set", "workload.operations=8"];
        ran(&[&["sweep", "two-phase-commit", "--crash-points", "--set", &bug], &length[..]].concat())
    };
    let correct = crash("");
    assert_eq!((correct.code, correct.value("verdict")), (0, "pass"), "{}", correct.out);
    assert!(correct.out.lines().any(|line| line.starts_with("Prepare ")), "{}", correct.out);
    let wrong = crash("\"forgets-after-one-ack\"");
    assert_eq!(wrong.code, 1, "{}", wrong.out);
    // The command in the report repeats the run.
    let command = wrong.value("  repeat").strip_prefix("splitbrain ").unwrap().replace('\'', "");
    let again = splitbrain(&command.split(' ').collect::<Vec<_>>());
    assert_eq!((again.code, again.value("verdict")), (1, "violated"), "{}{}", again.out, again.err);
}

#[test]
fn a_trace_can_show_only_what_led_to_the_violation() {
    let (all, causes) = (ran(&["trace", TWO_LEADERS]), ran(&["trace", TWO_LEADERS, "--causes"]));
    let elected = |text: &str| text.matches("fact Elected { term: t7 }").count();
    assert!(causes.out.lines().count() < all.out.lines().count(), "{}", causes.out);
    assert_eq!((elected(&causes.out), elected(&all.out)), (2, 2), "{}", causes.out);
    let json = ran(&["trace", TWO_LEADERS, "--causes", "--format", "json"]);
    let lines: Vec<Value> = json.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let last = lines.last().unwrap();
    assert_eq!((&last["event"], &last["invariant"]), (&"violated".into(), &"election-safety".into()), "{last}");
    assert!(lines.iter().all(|line| line["time_ns"].is_u64() && line["event"].is_string()), "{}", json.out);
    let nothing = splitbrain(&["trace", HAPPY_PATH, "--causes"]);
    assert!(nothing.code == 2 && nothing.err.contains("violates nothing"), "{}", nothing.err);
}

/// After a change of a protocol, some lines of an old schedule are impossible.
#[test]
fn a_lenient_run_skips_impossible_lines() {
    let schedule = |lines: &str| {
        let text = format!(r#"{{ "about": "x", "protocol": "raft", "nodes": 3, "schedule": [{lines}] }}"#);
        file("lenient", text)
    };
    let path = schedule(r#""fire n1 election", "deliver n1->n2 RequestVote#1", "deliver n1->n3 Old#1""#);
    let strict = splitbrain(&["run", &path]);
    assert!(strict.code == 2 && strict.out.contains("Old#1"), "{}{}", strict.out, strict.err);
    let lenient = ran(&["run", &path, "--lenient"]);
    assert!(lenient.out.contains("skipped 1 impossible line of the schedule"), "{}", lenient.out);
    let useless = splitbrain(&["run", HAPPY_PATH, "--lenient"]);
    assert!(useless.code == 2 && useless.err.contains("has no effect without `schedule`"), "{}", useless.err);
}
