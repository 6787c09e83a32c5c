//! Tests what users see of a schedule for a former behaviour, and of one that fits none.

use crate::{file, splitbrain};
use serde_json::Value;

const OLD: &str = "tests/compatibility/1638fea/files/former/lock-service.json";
const WARNING: &str = "plays with `lock-service` of an earlier release";

#[test]
fn only_an_old_schedule_gets_the_former_behaviour_and_a_warning() {
    let old = splitbrain(&["run", OLD]);
    assert!(old.code == 0 && old.err.contains(WARNING), "{}{}", old.out, old.err);

    let recorded = splitbrain(&["trace", "lock-service/bugs/own-node-exists", "--format", "schedule"]);
    let new = splitbrain(&["run", &file("new-schedule", recorded.out)]);
    assert_eq!((new.code, new.err.as_str()), (0, ""));

    let lenient = splitbrain(&["run", OLD, "--lenient", "--json"]);
    assert!(lenient.json()["skipped_lines"].as_u64() > Some(0) && lenient.err.is_empty(), "{}", lenient.err);
}

#[test]
fn an_old_schedule_shrinks_to_one_that_plays() {
    let small = file("old-shrunk", "") + ".json";
    let shrunk = splitbrain(&["shrink", OLD, "--out", &small]);
    let ran = splitbrain(&["run", &small]);
    assert_eq!(ran.value("verdict"), "as expected: granted-before-use was violated", "{}{}", shrunk.out, shrunk.err);
}

#[test]
fn a_schedule_that_fits_no_behaviour_gets_its_wrong_line_and_advice() {
    let mut scenario: Value = splitbrain(&["validate", "--resolved", OLD]).json();
    let lines = scenario["schedule"].as_array_mut().unwrap();
    let last = lines.len();
    lines[last - 1] = "deliver n1->n2 Open#999".into();

    let path = file("old-and-wrong", scenario.to_string());
    let ran = splitbrain(&["run", &path]);
    assert_eq!((ran.code, ran.value("verdict")), (2, "unplayable"));
    assert!(ran.out.contains(&format!("line {last} of the schedule")), "{}", ran.out);
    assert!(ran.out.contains(&format!("splitbrain run {path} --lenient")), "{}", ran.out);

    let viewed = splitbrain(&["view", &path, "--out", &format!("{path}.html")]);
    assert!(viewed.value("unplayable").contains(&format!("line {last} of the schedule")), "{}", viewed.out);
}

#[test]
fn a_schedule_from_before_pipelining_still_plays() {
    let ran = splitbrain(&["run", "tests/compatibility/39550568/files/former/pipelining.json"]);
    assert!(ran.code == 0 && ran.err.contains("does not pipeline"), "{}{}", ran.out, ran.err);
}
