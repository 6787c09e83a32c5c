//! Checks that no stage of CI is forgotten anywhere, and what the stages and workflows depend on.

use super::{files, root};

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
    assert_eq!(
        names(&script.replace("\n    ", " "), |line| line.strip_prefix("readonly ")?.split(['(', ')']).nth(1)),
        stages
    );

    let workflow = read(".github/workflows/ci.yml");
    assert_eq!(names(&workflow, |line| line.strip_prefix("          - ")), stages);

    let guide = read("docs/CONTRIBUTING.md");
    let section = guide.split("\n## ").find(|section| section.starts_with("Stages")).unwrap();
    assert_eq!(names(section, |line| line.strip_prefix("| `")?.split('`').next()), stages);
}

/// The stage `debian` tries only the packages of that file.
#[test]
fn no_stage_names_a_debian_package_itself() {
    for folder in [".ci", ".ci/stages", "release"] {
        for entry in std::fs::read_dir(root().join(folder)).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() || path.ends_with("debian.sh") || path.ends_with("tools.sh") {
                continue;
            }
            let text = std::fs::read_to_string(&path).unwrap();
            assert!(!text.contains("from_debian") && !text.contains("apt-get"), "{path:?}: use .ci/debian.sh");
        }
    }
}

/// The first major version of each action that runs on Node.js 24. GitHub has retired Node.js 20.
const ACTIONS: [(&str, u32); 8] = [
    ("actions/cache/restore", 5),
    ("actions/cache/save", 5),
    ("actions/checkout", 5),
    ("actions/deploy-pages", 5),
    ("actions/download-artifact", 7),
    ("actions/upload-artifact", 6),
    ("actions/upload-pages-artifact", 5),
    ("mamba-org/setup-micromamba", 3),
];

#[test]
fn our_workflows_and_the_emitted_one_use_supported_actions() {
    let mut unused = ACTIONS.to_vec();
    for path in [files(".github", "yml"), files("crates", "yml")].concat() {
        let text = std::fs::read_to_string(&path).unwrap();
        for (action, version) in text.lines().filter_map(|line| line.split_once("uses: ")?.1.split_once('@')) {
            let version: u32 = version.trim_start_matches('v').parse().unwrap();
            let is_supported = ACTIONS.iter().any(|(name, first)| *name == action && version >= *first);
            assert!(is_supported, "{path:?}: {action}@v{version}");
            unused.retain(|(name, _)| *name != action);
        }
    }
    assert_eq!(unused, []);
}

/// The exceptions keep a build or a screenshot for later, and the README's command does not run them.
#[test]
fn tests_of_the_command_line_get_their_folders_in_one_place() {
    let knows_folder = |path: &std::path::PathBuf| std::fs::read_to_string(path).unwrap().contains("TARGET_TMPDIR");
    let found = files("tests/cli", "rs").into_iter().filter(knows_folder);
    let names: Vec<String> = found.map(|path| path.file_stem().unwrap().to_string_lossy().into_owned()).collect();
    assert_eq!(names, ["assertions_of_servers", "browser", "play_in_browser", "scratch"]);
}
