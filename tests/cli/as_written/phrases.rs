//! Faults as people write them, in a cluster of five Raft nodes. `phrases.tsv` has the meaning of each, or `refused`.
//! `;;` separates faults.

use crate::charting::in_folder;
use crate::{Ran, folder};
use std::path::Path;

/// The words before the lines in an error.
const LEADS: [&str; 3] = ["the nearest line that works is ", "the nearest lines that work are ", "write "];

fn on_faults(here: &Path, faults: &[&str], line: &str) -> Ran {
    let items = String::from_iter(faults.iter().map(|fault| format!("  - {fault}\n")));
    std::fs::write(
        here.join("it.yaml"),
        format!("protocol: raft\nnodes: 5\nworkload: {{ clients: 1, think: 1s }}\nfaults:\n{items}"),
    )
    .unwrap();
    in_folder(here, line)
}

fn rows() -> impl Iterator<Item = (Vec<&'static str>, &'static str)> {
    let rows = include_str!("phrases.tsv").lines().skip(1).map(|row| row.split_once('\t').unwrap());
    rows.map(|(faults, meaning)| (faults.split(" ;; ").collect(), meaning))
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn each_phrase_has_its_meaning_which_reads_back() {
    let here = folder("phrases");
    for (faults, meaning) in rows().filter(|(_, meaning)| *meaning != "refused") {
        let [read, meant] = [faults.clone(), meaning.split(" ;; ").collect()].map(|faults| {
            let ran = on_faults(&here, &faults, "run it.yaml --seed 1 --json");
            assert_ne!(ran.code, 2, "{faults:?}: {}", ran.err);
            ran.json()
        });

        let lines = Vec::from_iter(read["faults"].as_array().unwrap().iter().map(|it| it["fault"].as_str().unwrap()));
        assert_eq!(lines.join(" ;; "), meaning, "{faults:?}");
        assert_eq!(read["digest"], meant["digest"], "{faults:?}");
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn each_refusal_shows_lines_that_work() {
    let here = folder("refused-phrases");
    for (faults, _) in rows().filter(|(_, meaning)| *meaning == "refused") {
        let ran = on_faults(&here, &faults, "validate it.yaml");
        assert_eq!(ran.code, 2, "{faults:?}");

        let error = ran
            .err
            .lines()
            .find(|line| line.starts_with("error: `faults[") && LEADS.iter().any(|lead| line.contains(lead)))
            .unwrap_or_else(|| panic!("{}", ran.err));
        let place: usize = error["error: `faults[".len()..].split(']').next().unwrap().parse().unwrap();
        let advice = LEADS.iter().find_map(|lead| error.rsplit_once(lead));
        let lines =
            Vec::from_iter(advice.unwrap_or_else(|| panic!("{faults:?}: {error}")).1.split('`').skip(1).step_by(2));

        for line in lines.into_iter().filter(|line| !line.starts_with("config.")) {
            let mut pasted = faults.clone();
            pasted[place] = line;
            let ran = on_faults(&here, &pasted, "validate it.yaml");
            assert!(!ran.err.contains(&format!("error: `faults[{place}]")), "{faults:?}, then `{line}`: {}", ran.err);
        }
    }
}

#[test]
fn the_nearest_lines_mean_what_the_user_means() {
    let here = folder("nearest-lines");
    for (fault, advice) in [
        ("crash all but n1 at 3s", "is `crash n2,n3,n4,n5 at 3s`"),
        ("crash all nodes except the leader at 3s", "are 4 times `crash follower at 3s`"),
        ("crash 2 followers at 3s for 1s", "are 2 times `crash follower at 3s for 1s`"),
        ("kill two random nodes at 3s", "are 2 times `kill random at 3s`"),
        ("crash a random follower at 3s", "is `crash follower at 3s`"),
        ("crash the leader and a follower at 3s", "are `crash leader at 3s` and `crash follower at 3s`"),
        ("crash a majority at 3s", "is `crash n1,n2,n3 at 3s`"),
        ("restart crashed nodes at 4s", "is `recover all at 4s`"),
        ("restart the nodes one by one every 2s", "is `restart next every 2s`"),
        ("crash n1 at 2s and 4s", "are `crash n1 at 2s` and `crash n1 at 4s`"),
        ("n1 crashes at 3s and restarts at 5s", "is `crash n1 at 3s until 5s`"),
        ("n1 crashes at 3s and recovers after 2s", "is `crash n1 at 3s for 2s`"),
        ("crash n1 until 5s", "is `crash n1 at 0s until 5s`"),
        ("pause n1 2s at 3s", "is `pause n1 at 3s for 2s`"),
        ("latency from 50ms to 100ms at 2s", "is `latency 50ms..100ms at 2s`"),
        ("latency 1 s on n1 at 2s", "is `latency 1s on n1 at 2s`"),
        ("cut leader->followers at 2s", "is `cut leader->others at 2s`"),
        ("cut n1 off at 2s", "is `isolate n1 at 2s`"),
        ("the clock of n1 jumps back by 1h at 2s", "is `clock n1 offset -1h at 2s`"),
        ("{ type: crash, node: n1, at: 3s, restart: 5s }", "is `crash n1 at 3s until 5s`"),
        ("crash leader at 3s; restart leader at 5s", "is `crash leader at 3s until 5s`"),
        ("kill the leader at 2s and bring it back after 3s", "is `kill leader at 2s for 3s`"),
        ("drop all messages from n1 to n2 between 1s and 4s", "is `loss 100% from n1 to n2 at 1s until 4s`"),
        ("freeze leader for 1.5 seconds at t=3s", "is `pause leader at 3s for 1.5"),
        ("power off all nodes at 3s", "is `crash all at 3s`"),
        ("n3's clock runs 10% fast from 1s", "is `clock n3 drift 10% at 1s`"),
        ("{ type: partition, between: [n1, n2], start: 2s, end: 4s }", "is `cut n1 from n2 at 2s until 4s`"),
        ("crash n2 at 2s for 1s and lose its data", r#""at": "2s", "disk": "empty", "for": "1s""#),
        ("disk full on n2 at 4s for 2s", "is `disk-full n2 at 4s for 2s`"),
        ("join 2 nodes at 2s", "are `join n6 at 2s` and `join n7 at 2s`"),
        ("crash n1 at 3s with 50% chance", "without `50%`, `chance`, the nearest line that works is `crash n1 at 3s`"),
        ("crash the new leader at 3s", "without `new`, the nearest line that works is `crash leader at 3s`"),
    ] {
        let ran = on_faults(&here, &[fault], "validate it.yaml");
        assert!(ran.err.contains(advice), "{fault}: {}", ran.err);
    }
}

#[test]
fn a_refused_crash_does_not_make_its_recovery_an_error() {
    let ran = on_faults(&folder("refused-crash"), &["crash n1-n3 at 2s", "recover n1 at 4s"], "validate it.yaml");
    assert!(ran.err.contains("`faults[0]`") && !ran.err.contains("`faults[1]`"), "{}", ran.err);
}

#[test]
fn the_lines_of_the_readme_work() {
    let readme = include_str!("../../../README.md");
    let list = readme.split("More faults:").nth(1).unwrap().split("Other protocols").next().unwrap();
    let faults = Vec::from_iter(list.split('`').skip(1).step_by(2));
    assert_eq!(faults.len(), 10);

    for fault in faults {
        let ran = on_faults(&folder("readme-phrases"), &[fault], "validate it.yaml");
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{fault}");
    }
}
