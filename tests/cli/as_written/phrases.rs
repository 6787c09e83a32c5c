//! Faults as people write them, in a cluster of five Raft nodes. `phrases.tsv` has the meaning of each, or `refused`.
//! `;;` separates faults.

use crate::charting::in_folder;
use crate::{Ran, folder};
use std::path::Path;

/// The words before the lines in an error.
const LEADS: [&str; 2] = ["the nearest line that works is ", "write "];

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
fn the_lines_of_the_readme_work() {
    let readme = include_str!("../../../README.md");
    let list = readme.split("Other faults read alike:").nth(1).unwrap().split("Other protocols").next().unwrap();
    let faults = Vec::from_iter(list.split('`').skip(1).step_by(2));
    assert_eq!(faults.len(), 10);

    for fault in faults {
        let ran = on_faults(&folder("readme-phrases"), &[fault], "validate it.yaml");
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{fault}");
    }
}
