//! Tests `view` and the formats for other viewers. `browser.rs` opens the pages in a browser.

use crate::{HAPPY_PATH, TWO_LEADERS, splitbrain};
use serde_json::Value;
use splitbrain_scenario::RunOptions;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

#[test]
fn a_run_becomes_one_page_without_links() {
    let path = |name: &str| crate::scratch::of_test().join(name).to_str().unwrap().to_owned();
    let (one, other) = (path("one.html"), path("other.html"));
    let ran = splitbrain(&["view", TWO_LEADERS, "--out", &one]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{}", ran.out);
    assert!(ran.value("failure").ends_with("two leaders in term 7: n3 and n2"), "{}", ran.out);
    let page = std::fs::read_to_string(&one).unwrap();
    assert!(page.starts_with("<!doctype html>") && page.trim_end().ends_with("</html>"));
    // It loads nothing from elsewhere.
    assert!(!page.contains("://") && !page.contains("src=") && !page.contains("href="), "it has links");
    assert_eq!(splitbrain(&["view", TWO_LEADERS, "--out", &other]).code, 0);
    assert!(std::fs::read_to_string(&other).unwrap() == page, "the page differs");
    // A long run without a violation.
    let ran = splitbrain(&["view", HAPPY_PATH, "--seed", "7", "--out", &other]);
    assert_eq!((ran.code, ran.out.contains("failure")), (0, false), "{}", ran.out);
    assert!(std::fs::metadata(&other).unwrap().len() < 2_000_000, "the page is too large");
}

#[test]
fn a_page_that_cannot_be_written_is_an_error() {
    let folder = &crate::folder("page").display().to_string();
    let ran = splitbrain(&["view", TWO_LEADERS, "--out", folder]);
    assert_eq!(ran.code, 2);
    assert!(ran.err.contains(folder), "{}", ran.err);
}

/// The explanation contains the vote, the crash and the second vote, and is much shorter than the trace.
#[test]
fn a_trace_can_be_reduced_to_the_steps_that_explain_the_violation() {
    let ran = splitbrain(&["trace", TWO_LEADERS, "--why", "--verbose"]);
    assert_eq!(ran.code, 0, "{}", ran.err);
    let place = |text: &str| ran.out.find(text).unwrap_or_else(|| panic!("no {text} in {}", ran.out));
    assert!(place("n1   <- n3  RequestVote#6") < place("n1    crashes"), "{}", ran.out);
    assert!(place("n1    crashes") < place("n1   <- n2  RequestVote#5"), "{}", ran.out);
    assert!(place("n1   <- n2  RequestVote#5") < place("VIOLATED election-safety"), "{}", ran.out);
    assert!(ran.out.lines().count() < 80, "{}", ran.out);
    let ran = splitbrain(&["trace", HAPPY_PATH, "--why"]);
    assert!(ran.code == 2 && ran.err.contains("--why: the run from seed 0 violates nothing"), "{}", ran.err);
}

/// Two runs that do not differ have no first difference to open.
#[test]
fn only_different_runs_can_be_compared_and_only_one_history_fits_a_page() {
    let path = crate::scratch::of_test().join("none.html");
    let out = path.to_str().unwrap();
    let ran = splitbrain(&["view", TWO_LEADERS, "--diff", "1", "--out", out]);
    assert!(ran.code == 2 && ran.err.contains("`1` changes nothing"), "{}", ran.err);
    let ran = splitbrain(&["check", "a.edn", "b.edn", "--html", out]);
    assert!(ran.code == 2 && ran.err.contains("only one file"), "{}", ran.err);
    assert!(!path.exists());
}

#[test]
fn a_short_run_becomes_a_sequence_diagram() {
    let diagram = |options: &[&str]| splitbrain(&[&["trace", TWO_LEADERS, "--format", "mermaid"], options].concat());
    let long = diagram(&[]);
    assert!(long.code == 2 && long.err.contains("278 events are too many"), "{}", long.err);
    let short = diagram(&["--last", "12"]);
    assert_eq!(short.code, 0, "{}", short.err);
    assert!(short.out.starts_with("sequenceDiagram\n    participant n1\n"), "{}", short.out);
    assert!(short.out.contains("    n1->>n2: Vote#35;3 {") && short.out.contains("    Note over n1: crashes\n"));
}

/// A text with all that Mermaid would take for syntax, and the form in which it stays text.
pub const FOR_MERMAID: [&str; 2] = [
    "wrap: List<Ticket> %%{init:{}}%% $$x$$ &lt; style:#f00\nparticipant Intruder",
    "wrap#58; List#60;Ticket#62; #37;#37;{init#58;{}}#37;#37; #36;#36;x#36;#36; #38;lt",
];

#[test]
fn the_text_of_a_script_stays_text_in_a_sequence_diagram() {
    let [text, escaped] = FOR_MERMAID;
    let folder = crate::folder("mermaid");
    let script = crate::bad_scripts::with("", &format!("throw new Error({text:?});"));
    std::fs::write(folder.join("s.js"), script).unwrap();

    let diagram = crate::expect_in(&folder, "trace s.js --format mermaid", 1, escaped);
    assert!(diagram.contains("style#58;#35;f00#10;participant Intruder"), "{diagram}");
}

/// Perfetto draws only slices that contain each other or are apart, and flows with both ends.
#[test]
fn slices_for_perfetto_do_not_overlap_in_part() {
    let ran = splitbrain(&["trace", "scenarios/raft/leader-crash.json", "--seed", "3", "--format", "perfetto"]);
    let trace: Value = serde_json::from_str(&ran.out).unwrap();
    let events = trace["traceEvents"].as_array().unwrap();
    let mut slices: BTreeMap<String, Vec<(f64, f64)>> = BTreeMap::new();
    let (mut begun, mut ended) = (BTreeSet::new(), BTreeSet::new());
    for event in events {
        match event["ph"].as_str().unwrap() {
            "X" => {
                let (from, length) = (event["ts"].as_f64().unwrap(), event["dur"].as_f64().unwrap());
                let lane = format!("{} {}", event["pid"], event["tid"]);
                slices.entry(lane).or_default().push((from, from + length));
            }
            "s" => assert!(begun.insert(event["id"].as_u64())),
            "f" => _ = ended.insert(event["id"].as_u64()),
            _ => {}
        }
    }
    // Five nodes with two lanes each, and four clients.
    assert_eq!(slices.len(), 14);
    for (lane, mut slices) in slices {
        slices.sort_by(|one, other| one.partial_cmp(other).unwrap());
        for pair in slices.windows(2) {
            let ((from, to), (next, end)) = (pair[0], pair[1]);
            // Times are rounded to a thousandth of a nanosecond.
            assert!(next >= to - 1e-6 || end <= to + 1e-6 || next == from, "{lane}: {pair:?}");
        }
    }
    assert!(ended.len() > 1000 && ended.is_subset(&begun));
}

/// ShiViz accepts only clocks in which every node counts its own events without gaps.
#[test]
fn clocks_for_shiviz_count_every_event() {
    let ran = splitbrain(&["trace", TWO_LEADERS, "--format", "shiviz"]);
    let lines: Vec<&str> = ran.out.lines().collect();
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    for pair in lines.chunks(2) {
        let (host, clock) = pair[1].split_once(' ').unwrap();
        let clock: BTreeMap<String, u64> = serde_json::from_str(clock).unwrap();
        let count = counts.entry(host).or_default();
        *count += 1;
        assert_eq!(clock[host], *count, "{pair:?}");
        assert!(clock.iter().all(|(other, known)| counts.get(other.as_str()).is_some_and(|count| known <= count)));
    }
    assert!(counts.len() == 4 && lines.len() > 400, "{counts:?}");
}

/// The page shows the fields of a state, so every protocol needs one that can be written as JSON.
#[test]
fn every_protocol_has_states_with_fields() {
    for entry in splitbrain::registry::built_in() {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("scenarios/{}/happy-path.json", entry.name));
        let scenario = splitbrain::scenario::Scenario::read(&path, &[]).unwrap();
        let recording = entry.load(scenario).unwrap().run(0, RunOptions::recording(true)).recording.unwrap();
        assert!(!recording.views.is_empty(), "{}", entry.name);
        for viewed in &recording.views {
            let fields: BTreeMap<String, Value> = serde_json::from_str(&viewed.view).unwrap();
            // A state without JSON has only this field.
            assert!(!fields.is_empty() && !fields.contains_key("state"), "{}: {}", entry.name, viewed.view);
        }
    }
}
