//! Checks that no stage of CI is forgotten anywhere.

use super::root;

fn read(path: &str) -> String {
    std::fs::read_to_string(root().join(path)).unwrap()
}

/// Returns the words that `select` finds in the lines of a text, sorted.
fn names(text: &str, select: fn(&str) -> Option<&str>) -> Vec<&str> {
    let mut names: Vec<&str> = text.lines().filter_map(select).flat_map(str::split_whitespace).collect();
    names.sort_unstable();
    names
}

#[test]
fn the_script_the_workflow_and_the_guide_have_each_stage_once() {
    let entries = std::fs::read_dir(root().join(".ci/stages")).unwrap();
    let mut stages: Vec<String> = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    stages.sort_unstable();

    let script = read(".ci/run");
    assert_eq!(names(&script, |line| line.strip_prefix("readonly ")?.split(['(', ')']).nth(1)), stages);

    let workflow = read(".github/workflows/ci.yml");
    assert_eq!(names(&workflow, |line| line.strip_prefix("          - ")), stages);

    let guide = read("CONTRIBUTING.md");
    let section = guide.split("\n## ").find(|section| section.starts_with("Stages")).unwrap();
    assert_eq!(names(section, |line| line.strip_prefix("| `")?.split('`').next()), stages);
}
