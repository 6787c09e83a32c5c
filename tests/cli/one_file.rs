//! Every command takes every kind of file that holds a failure.

use crate::charting::in_folder;
use crate::folder;
use std::fs::{read_dir, read_to_string, write};

const HUNT: &str = "hunt paxos --bug own-value-kept";

#[test]
fn every_command_takes_a_scenario_a_schedule_and_a_failure_file() {
    let here = folder("one-file");
    assert_eq!(in_folder(&here, &format!("{HUNT} -o schedule.json --failures found")).code, 1);
    let failure = read_to_string(read_dir(here.join("found")).unwrap().next().unwrap().unwrap().path()).unwrap();
    write(here.join("failure.json"), &failure).unwrap();
    assert_eq!(in_folder(&here, "shrink failure.json --no-schedule -o scenario.json").code, 0);

    let recorded: serde_json::Value = serde_json::from_str(&failure).unwrap();
    assert_eq!(in_folder(&here, "run failure.json --json").json()["digest"], recorded["digest"]);

    let version = in_folder(&here, "--version").out.trim().replace("splitbrain ", "");
    let shrink = "shrink failure.json --no-schedule";
    for (file, writer) in [("scenario.json", shrink), ("schedule.json", HUNT), ("failure.json", HUNT)] {
        let text = read_to_string(here.join(file)).unwrap();
        assert!(text.contains(&format!(r#""version": "{version}""#)), "{text}");
        assert!(text.contains(&format!(r#""command": "splitbrain {writer}""#)), "{text}");

        for command in ["run", "replay", "trace", "shrink", "cause --futures 4", "view"] {
            let ran = in_folder(&here, &format!("{command} {file}"));
            let shown = if command == "view" { "opens with its steps" } else { "votes-safe" };
            assert!(ran.code < 2 && ran.out.contains(shown), "{command} {file}: {}{}", ran.out, ran.err);
        }
        let replayed = in_folder(&here, &format!("replay {file}"));
        assert!(replayed.code == 1 && replayed.out.contains("still fails"), "{}", replayed.out);
    }

    let fixed = read_to_string(here.join("scenario.json")).unwrap().replace(r#"["own-value-kept"]"#, "[]");
    write(here.join("fixed.json"), fixed).unwrap();
    let replayed = in_folder(&here, "replay fixed.json");
    assert!(replayed.code == 0 && replayed.out.contains("no longer fails"), "{}", replayed.out);
}

#[test]
fn every_command_names_an_impossible_line() {
    let here = folder("one-file-unplayable");
    let schedule = r#"{ "source": "a hunt", "protocol": "raft", "nodes": 3, "schedule": ["deliver n1->n2 Vote#1"] }"#;
    write(here.join("old.json"), schedule).unwrap();
    for command in ["validate", "shrink", "cause", "replay"] {
        let ran = in_folder(&here, &format!("{command} old.json"));
        assert!(ran.code == 2 && ran.err.contains("`schedule[0]`: unplayable"), "{command}: {}", ran.err);
    }
    assert!(in_folder(&here, "run old.json").out.contains("its source: a hunt"));
    assert!(in_folder(&here, "explain unplayable").out.contains("--lenient"));
}

#[test]
fn failure_files_put_no_text_between_the_results_of_seeds() {
    let failures = crate::folder("per-seed-failures");
    let command = "sweep echo --bug heard-not-noted --seeds 0..2 --per-seed json --failures";
    for _ in ["records", "replays"] {
        let ran = crate::splitbrain(&command.split(' ').chain(failures.to_str()).collect::<Vec<_>>());
        assert_eq!((ran.code, ran.out.lines().count()), (1, 2), "{}{}", ran.out, ran.err);
    }
}
