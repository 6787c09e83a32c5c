//! The folders of the crate `scenario` import in one direction.

use crate::{code, source_of};

const ORDER: [&str; 8] = ["text", "file", "protocol", "judge", "load", "prepare", "run", "swarm"];

#[test]
fn the_folders_of_scenario_import_only_from_earlier_ones() {
    let rank = |path: &str| ORDER.iter().position(|folder| path.split(['/', '.', ':']).next() == Some(folder));
    for (file, text) in source_of(&["scenario"]).into_iter().filter(|(file, _)| !file.ends_with("src/lib.rs")) {
        let own = rank(file.split("src/").nth(1).unwrap()).unwrap_or_else(|| panic!("{file} is in no known folder"));
        for (number, line) in code(&text).filter(|(_, line)| !line.trim_start().starts_with("//")) {
            for path in line.split("crate::").skip(1) {
                assert!(rank(path).is_some_and(|other| other <= own), "{file}:{number}: {line}");
            }
        }
    }
}
