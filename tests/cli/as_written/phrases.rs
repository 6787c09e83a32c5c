//! Faults as people write them, in a cluster of five Raft nodes. `phrases.tsv` has the meaning of each, or `refused`
//! with the readings that the error shows. `;;` separates faults.

use crate::charting::in_folder;
use crate::{Ran, folder};
use std::path::Path;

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
    for (faults, meaning) in rows().filter(|(_, meaning)| !meaning.starts_with("refused")) {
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
fn each_refusal_shows_its_readings_or_three_examples() {
    let here = folder("refused-phrases");
    for (faults, meaning) in rows().filter(|(_, meaning)| meaning.starts_with("refused")) {
        let ran = on_faults(&here, &faults, "validate it.yaml");
        assert_eq!(ran.code, 2, "{faults:?}");

        let error =
            ran.err.lines().find(|line| line.starts_with("error: `faults[")).unwrap_or_else(|| panic!("{}", ran.err));
        let place: usize = error["error: `faults[".len()..].split(']').next().unwrap().parse().unwrap();
        let lines = error.split_once("; write ").map_or("", |(_, lines)| lines).split('`').skip(1).step_by(2);
        let lines = Vec::from_iter(lines);
        assert_eq!(lines.join(" or "), meaning["refused".len()..].trim_start_matches(": "), "{faults:?}");
        assert!(!lines.is_empty() || faults.len() > 1 || ran.err.matches("\n    - ").count() == 3, "{}", ran.err);

        for line in lines {
            let mut pasted = faults.clone();
            pasted[place] = line;
            let ran = on_faults(&here, &pasted, "validate it.yaml");
            assert!(!ran.err.contains(&format!("error: `faults[{place}]")), "{faults:?}, then `{line}`: {}", ran.err);
        }
    }
}

#[test]
fn an_error_says_how_far_it_has_understood() {
    let here = folder("understood");
    for (fault, stop, understood) in [
        ("crash all but n1 at 3s", "`but`", "crash all"),
        ("cut n1 from n2 briefly at 2s", "`briefly`", "cut n1 from n2"),
        ("drop Vote from n1 to n2 at 1s", "`Vote`", "drop (`drop` means `loss`)"),
        ("pause n1 2s at 3s", "`2s`", "pause n1"),
        ("crash n1 when it leads", "`it leads`", "crash n1"),
    ] {
        let err = on_faults(&here, &[fault], "validate it.yaml").err;
        assert!(err.lines().next().unwrap().contains(stop), "{err}");
        assert!(err.contains(&format!("understood: {understood}\n")) && !err.contains("write `"), "{err}");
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

    let (here, example) = (folder("readme-phrases"), readme.split("```yaml").nth(1).unwrap());
    for fault in faults {
        let without_faults = example.split("faults:").next().unwrap();
        std::fs::write(here.join("it.yaml"), format!("{without_faults}faults:\n  - {fault}\n")).unwrap();
        let ran = in_folder(&here, "run it.yaml --seed 1");
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{fault}: {}", ran.out);
    }
}
