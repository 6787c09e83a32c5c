//! Tests input from sources other than scenario files, and the positions of errors in long input.

use crate::{HAPPY_PATH, Ran, file, program, raft, splitbrain};
use std::io::Write;
use std::path::Path;
use std::process::Stdio;

fn with_input(args: &[&str], input: &str) -> Ran {
    let mut command = program();
    let pipes = command.args(args).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = pipes.spawn().unwrap();
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    child.wait_with_output().unwrap().into()
}

fn text(path: &str) -> String {
    std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

#[test]
fn a_dash_is_standard_input_wherever_a_file_is_read() {
    let scenario = text(HAPPY_PATH);
    let from_file = splitbrain(&["run", HAPPY_PATH, "--seed", "7"]);
    let ran = with_input(&["run", "-", "--seed", "7"], &scenario);
    assert_eq!((ran.code, ran.value("digest")), (0, from_file.value("digest")));
    assert_eq!(ran.value("repeat"), "splitbrain run - --seed 7");
    for args in
        [&["trace", "-"][..], &["sweep", "-", "--seeds", "0..3"], &["validate", "-"], &["validate", "-", "--resolved"]]
    {
        let ran = with_input(args, &scenario);
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{args:?}: {}", ran.out);
    }
    let searched = with_input(&["explore", "-", "--depth", "3"], &scenario);
    assert_eq!(searched.code, 4, "{}", searched.err);
    let out = crate::folder("stdin");
    let experiment = text("scenarios/charts/keys-moved.json");
    let validated = with_input(&["validate", "-"], &experiment);
    assert_eq!(validated.out, "-: valid: an experiment of 20 points\n", "{}", validated.err);
    // Two seeds test no law.
    let drawn = with_input(&["chart", "-q", "-", "--seeds", "0..2", "--out", out.to_str().unwrap()], &experiment);
    assert!(drawn.code == 5 && out.join("stdin.svg").exists(), "{}", drawn.err);
    let history = text("tests/histories/etcd/etcd_018.log");
    let checked = with_input(&["check", "-"], &history);
    assert!(checked.code == 0 && checked.out.starts_with("-: jepsen-log"), "{}{}", checked.out, checked.err);
    // Errors have a position in standard input too.
    let wrong = with_input(&["run", "-"], &raft(r#""latancy": 1"#));
    assert!(wrong.code == 2 && wrong.err.contains(" --> -:3:3\n"), "{}", wrong.err);
}

/// The total number of errors includes those that are not shown.
#[test]
fn what_is_not_shown_is_counted() {
    let lines: Vec<String> = (0..300).map(|place| format!("\"explode {place}\"")).collect();
    let path = file("300-lines", raft(&format!("\"schedule\": [{}]", lines.join(",\n"))));
    let ran = splitbrain(&["run", &path]);
    assert_eq!(ran.code, 2);
    assert!(ran.err.ends_with(&format!("error: 300 problems in {path}, 280 of them not shown\n")), "{}", ran.err);
    let keys: Vec<String> = (0..300).map(|place| format!("\"key{place}\": 1")).collect();
    let path = file("300-keys", raft(&format!("\"config\": {{ {} }}", keys.join(", "))));
    let ran = splitbrain(&["run", &path]);
    assert!(ran.err.ends_with(&format!("error: 300 problems in {path}, 280 of them not shown\n")), "{}", ran.err);
}

#[test]
fn an_unplayable_line_is_told_with_its_place() {
    let path =
        file("unplayable", raft("\"schedule\": [\n    \"fire n1 election\",\n    \"deliver n2->n1 Vote#1\"\n  ]"));
    let ran = splitbrain(&["run", &path]);
    assert_eq!((ran.code, ran.value("verdict")), (2, "unplayable"), "{}", ran.out);
    let says = format!("{path}:5:5: line 2 of the schedule, `deliver n2->n1 Vote#1`: it was not sent");
    assert!(ran.out.contains(&says), "{says}: {}", ran.out);
    let json = splitbrain(&["run", &path, "--json"]).json();
    assert!(json["verdict"]["reasons"][0].as_str().unwrap().starts_with(&format!("{path}:5:5: ")), "{json}");
    assert!(json["ending"]["unplayable"].as_str().unwrap().starts_with("line 2 of the schedule, "), "{json}");
    // With an override, the position may not be in the file.
    let ran = splitbrain(&["run", &path, "--set", "about=y"]);
    assert!(ran.out.contains(&format!("cannot be played: {path}: line 2 of")), "{}", ran.out);
}
