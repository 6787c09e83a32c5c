//! What a team relies on from one night to the next: the control of a fix, known failures, and the coverage.

use crate::shards::run;
use crate::{expect_in, folder, raft};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

const HUNT: &str = "hunt paxos --bug own-value-kept --no-shrink --failures known";

fn only_file(folder: &Path) -> PathBuf {
    let files = Vec::from_iter(folder.read_dir().unwrap().map(|entry| entry.unwrap().path()));
    assert_eq!(files.len(), 1, "{files:?}");
    files[0].clone()
}

fn edit(path: &Path, change: impl FnOnce(&mut Value)) -> Value {
    let mut file = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
    change(&mut file);
    std::fs::write(path, file.to_string()).unwrap();
    file
}

/// Returns a folder with one known failure, and its file.
fn first_night(name: &str) -> (PathBuf, PathBuf) {
    let here = folder(name);
    expect_in(&here, HUNT, 1, "new        known/");
    let file = only_file(&here.join("known"));
    (here, file)
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_fix_needs_as_many_seeds_as_its_control_demands() {
    let (here, file) = first_night("control");
    let stored = edit(&file, |file| file["scenario"]["config"]["bugs"] = json!([]));
    assert!(stored["control"]["rate"]["failed"].as_u64().unwrap() > 0, "{}", stored["control"]);

    let replay = |options: &str| run(&here, &format!("replay known --json{options}"));
    let short = replay(" --search 3");
    let budget = short.json()[0]["search"].as_u64().unwrap();
    assert_eq!((short.code, &short.json()[0]["runs"]), (4, &json!(4)));
    let enough = replay(&format!(" --search {budget}"));
    assert_eq!((enough.code, &enough.json()[0]["answer"]), (0, &json!("fixed")), "{}", enough.out);

    edit(&file, |file| file["control"]["rate"] = json!({ "failed": 1, "seeds": 400 }));
    expect_in(&here, "replay known", 4, "would decide");
    edit(&file, |file| file["control"]["rate"]["failed"] = json!(0));
    expect_in(&here, "replay known --update", 4, "the broken program failed in 0 of 400 seeds");
    assert_eq!(edit(&file, |_| {})["fixed"], Value::Null);

    edit(&file, |file| file["control"]["rate"]["failed"] = json!(401));
    expect_in(&here, "replay known", 2, "expected at most all 400");
}

#[test]
fn a_file_without_a_control_needs_a_larger_search_or_gets_one_while_it_fails() {
    let (here, file) = first_night("no-control");
    let mut control = None;
    edit(&file, |file| control = file.as_object_mut().unwrap().remove("control"));
    expect_in(&here, "replay known --update", 1, "its control now fails in");
    assert_eq!(Some(edit(&file, |_| {})["control"].take()), control);

    edit(&file, |file| {
        file.as_object_mut().unwrap().remove("control");
        file["scenario"]["config"]["bugs"] = json!([]);
    });
    expect_in(&here, "replay known --search 20", 4, "the file has no control; `--search 919` would decide");
}

#[test]
fn a_failure_of_every_seed_is_not_fixed_by_a_few_seeds() {
    let (here, file) = first_night("always");
    edit(&file, |file| {
        file["control"]["rate"] = json!({ "failed": 16, "seeds": 16 });
        file["scenario"]["config"]["bugs"] = json!([]);
    });
    expect_in(&here, "replay known --search 8", 4, "`--search 200` would decide");
}

#[test]
fn a_scenario_that_expects_no_failure_gets_its_search_too() {
    let here = folder("search-of-scenario");
    let text =
        raft(r#""duration": "4s", "faults": ["crash leader at 1s for 2s"], "expect": { "leader-within": "400ms" }"#);
    std::fs::write(here.join("s.json"), text).unwrap();
    expect_in(&here, "replay s.json", 0, "does not fail");
    expect_in(&here, "replay s.json --search 200", 1, "leader-within was violated");
    expect_in(&here, "replay s.json --accept why", 2, "is a scenario");
}

#[test]
fn only_what_is_new_back_or_far_more_frequent_fails_a_night() {
    let (here, file) = first_night("gate");
    let night = |options: &str, code, state: &str| {
        let ran = run(&here, &format!("{HUNT} --json --seeds 0..150{options}"));
        assert_eq!((ran.code, &ran.json()["failures"][0]["state"]), (code, &json!(state)), "{}", ran.out);
    };
    let usual = edit(&file, |file| file["hunted"] = Value::Null);
    night("", 1, "ongoing");
    night(" --allow-known", 0, "ongoing");

    for key in ["/hunted", "/control/rate"] {
        edit(&file, |file| *file.pointer_mut(key).unwrap() = json!({ "failed": 1, "seeds": 100_000 }));
        night(" --allow-known", 1, "frequent");

        // That also accepts the new rate.
        expect_in(&here, "replay known --accept rare", 0, "  accepted rare");
        night("", 0, "accepted");
    }

    edit(&file, |file| *file = usual);
    edit(&file, |file| file["fixed"] = json!("a version"));
    night(" --allow-known", 1, "regressed");
    std::fs::remove_file(file).unwrap();
    night(" --allow-known", 1, "new");
}

#[test]
fn each_hunt_goes_on_with_new_seeds_unless_its_coverage_is_unusable() {
    let here = folder("coverage");
    let night = |options: &str, part: &str| expect_in(&here, &format!("hunt echo --coverage c{options}"), 0, part);
    night(" --seeds 0..40", "in all     1 hunt with 40 seeds");
    assert!(night("", "hunt echo --seeds 40..1040 ").contains("in all     2 hunts with 1,040 seeds"));

    let (path, text) = (here.join("c/echo.coverage"), std::fs::read_to_string(here.join("c/echo.coverage")).unwrap());
    for (content, why, number) in [
        (text[..text.len() / 2].to_owned(), "it is damaged", 1),
        (text.replace(r#""version":1"#, r#""version":2"#), "found version 2", 2),
        (text.replace("echo on", "raft on"), "found the coverage of `echo: raft on", 3),
    ] {
        std::fs::write(&path, &content).unwrap();
        assert!(night(" --seeds 0..40", why).contains("in all     1 hunt with 40 seeds"));
        assert_eq!(std::fs::read_to_string(here.join(format!("c/echo.coverage.{number}"))).unwrap(), content);
    }
    expect_in(&here, "hunt echo --coverage c/echo.coverage", 2, "is a file, expected a folder");
}

#[test]
fn a_merge_takes_what_shards_have_done_in_their_time_and_counts_it_once() {
    let here = folder("timed-shards");
    let shard =
        |number| run(&here, &format!("hunt echo --all --time 50ms --coverage c --results r --shard {number}/2"));
    assert_eq!(shard(1).code, 0);
    expect_in(&here, "merge r", 4, "in 1 of 2 shards");

    assert_eq!(shard(2).code, 0);
    let merges = [(); 2].map(|()| run(&here, "merge r --json").json());
    assert_eq!((&merges[0]["out_of_time"], &merges[0]["in_all"]["hunts"]), (&json!(true), &json!(1)));
    assert_eq!(merges[0], merges[1]);
}

#[test]
fn a_known_broken_limit_does_not_end_the_hunt() {
    let here = folder("known limit");
    let crash = json!({ "crash": { "at": "1s", "target": "leader", "for": "2s" } });
    let expect = json!({ "done-at-least": 1_000_000, "as-written": true });
    let scenario = json!({ "protocol": "raft", "nodes": 3, "faults": [crash], "expect": expect });
    std::fs::write(here.join("s.json"), scenario.to_string()).unwrap();

    let hunt = "hunt s.json --no-shrink --failures known --allow-known --seeds";
    expect_in(&here, &format!("{hunt} 0..20"), 1, "new        known/");
    expect_in(&here, &format!("{hunt} 100..120"), 0, "only 1 known failure in 20 seeds");
}

#[test]
fn a_damaged_file_gets_a_warning_and_stays() {
    let (here, file) = first_night("damaged-failure");
    std::fs::write(&file, "{ \"check\": ").unwrap();

    let report = expect_in(&here, &format!("{HUNT} --allow-known"), 1, "does not count as a known failure");
    assert!(report.contains("new        known/"), "{report}");
    assert_eq!(std::fs::read_to_string(file).unwrap(), "{ \"check\": ");
}
