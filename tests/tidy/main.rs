//! Checks the rules for the source code: forbidden names, sizes, and the parts that every protocol needs.

mod dependencies;
mod documents;
mod facade;
mod folders;
mod output;
mod stages;

use splitbrain::registry::built_in;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn files(folder: &str, extension: &str) -> Vec<PathBuf> {
    fn collect(folder: &Path, extension: &str, files: &mut Vec<PathBuf>) {
        let Ok(entries) = std::fs::read_dir(folder) else { return };
        for entry in entries {
            let path = entry.unwrap().path();
            if path.is_dir() {
                collect(&path, extension, files);
            } else if path.extension().is_some_and(|found| found == extension) {
                files.push(path);
            }
        }
    }
    let mut found = Vec::new();
    collect(&root().join(folder), extension, &mut found);
    found.sort();
    found
}

/// Returns the folders of the crates below `crates/`.
fn crates() -> Vec<PathBuf> {
    files("crates", "toml").iter().map(|manifest| manifest.parent().unwrap().to_owned()).collect()
}

/// Returns the path and the text of each source file of the product, in all crates.
fn source() -> Vec<(String, String)> {
    let name = |path: &Path| path.strip_prefix(root()).unwrap().to_string_lossy().into_owned();
    let all = [files("src", "rs"), files("crates", "rs")].concat();
    let is_test = |path: &Path| path.ends_with("tests.rs") || path.starts_with(root().join("crates/supervisor/tests"));
    let product = all.into_iter().filter(|path| !is_test(path) && !path.ends_with("build.rs"));
    product.map(|path| (name(&path), std::fs::read_to_string(&path).unwrap())).collect()
}

/// Returns the source files in these folders of `crates/`. A folder without any fails, so that no rule passes unseen.
fn source_of(folders: &[&str]) -> Vec<(String, String)> {
    let (all, mut found) = (source(), Vec::new());
    for folder in folders {
        let before = found.len();
        found.extend(all.iter().filter(|(file, _)| file.starts_with(&format!("crates/{folder}/"))).cloned());
        assert!(found.len() > before, "crates/{folder} has no source files");
    }
    found
}

/// Returns the source files of the protocols, without the families and building blocks next to them.
fn source_of_protocols() -> Vec<(String, String)> {
    let mut found = source_of(&["protocols"]);
    found.retain(|(file, _)| !file.contains("/families/") && !file.contains("/parts/"));
    found
}

/// Returns the lines of code with their numbers. Skips comments and the module of tests at the end.
fn code(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let product = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or(text);
    let numbered = product.lines().enumerate().map(|(place, line)| (place + 1, line));
    numbered.filter(|(_, line)| !line.trim_start().starts_with("//"))
}

/// The engine must not name any protocol, in any spelling. Both know only `node/`.
#[test]
fn the_engine_knows_no_protocol() {
    let source = source_of(&["engine"]);
    for entry in built_in() {
        let module = entry.name.replace('-', "_");
        let written = [entry.name.to_owned(), module, entry.name.replace('-', "")];
        for (file, text) in &source {
            for (number, line) in code(text) {
                let line = line.to_lowercase();
                assert!(!written.iter().any(|name| line.contains(name)), "{file}:{number}: names {}", entry.name);
            }
        }
    }
}

/// Cargo keeps all families but `echo` away from the code that serves all families. That one is in `core`.
#[test]
fn shared_code_does_not_use_the_echo_family() {
    for (file, text) in source_of(&["core", "engine", "scenario", "explore", "search", "registry", "experiment"]) {
        for (number, line) in code(&text) {
            assert!(!line.contains("spec::echo"), "{file}:{number}: names a family: {line}");
        }
    }
}

/// The engine handles clients, retries and histories, and `parts/quorum` counts quorums. A planted bug on the same line
/// may count differently.
#[test]
fn protocols_have_no_clients_and_count_no_quorums() {
    const OTHERS: [&str; 5] = ["ClientId", "Generator", "spec::history", "/ 2", "div_ceil(2)"];
    for (file, text) in source_of_protocols() {
        for (number, line) in code(&text).filter(|(_, line)| !line.contains("Bug::")) {
            for name in OTHERS {
                assert!(!line.contains(name), "{file}:{number}: `{name}` belongs to the engine or to parts/");
            }
        }
    }
}

/// Names that are forbidden in code that affects a run, with the reason.
const BANNED: &[(&str, &str)] = &[
    ("HashMap", "its order is random: use BTreeMap"),
    ("HashSet", "its order is random: use BTreeSet"),
    ("std::time", "simulated time only"),
    ("Instant::", "simulated time only"),
    ("SystemTime", "simulated time only"),
    ("std::thread::", "one thread a run"),
    ("rayon", "one thread a run"),
    ("f32", "integers decide"),
    ("f64", "integers decide"),
];

/// The crates whose code affects a run.
const DECIDING: [&str; 6] = ["core", "consistency", "families", "parts", "engine", "protocols"];

/// The types whose hash cannot be derived. Each one hashes exactly what its `eq` compares.
const OWN_HASHES: [&str; 8] = [
    "Bugs",         // How often a bug has acted is a statistic.
    "Cached",       // Its value follows from the rest of its owner.
    "EffectBuffer", // It is empty between steps.
    "Evidence",     // Its sentence follows from its data.
    "Lookup",       // The order of insertion does not count.
    "Replayed",     // The node cannot be hashed, so the digest of its inputs replaces it.
    "Tally",        // Digests contain the hash of its list of nodes, however it stores them.
    "Wrapped",      // The type of another library has only an encoding.
];

/// A check also accepts a plain sentence, for the families of users. Its words would then decide what a failure is.
#[test]
fn built_in_checks_give_evidence_and_no_sentences() {
    let families = source().into_iter().filter(|(file, _)| file.contains("/families/"));
    for (file, text) in families {
        for (number, line) in code(&text) {
            let is_sentence = line.contains("Err(format!(") || line.contains("|| format!(");
            // The errors about an invalid operation begin with that operation.
            assert!(!is_sentence || line.contains("format!(\"`{"), "{file}:{number}: use `evidence!`: {line}");
        }
    }
}

#[test]
fn hashes_are_derived() {
    let mut found = Vec::new();
    for (_, text) in source_of(&DECIDING) {
        // The header of an implementation can have generic parameters, a path and several lines.
        let words: Vec<&str> = code(&text).flat_map(|(_, line)| line.split_whitespace()).collect();
        let headers =
            words.windows(3).filter(|three| three[0].rsplit("::").next() == Some("Hash") && three[1] == "for");
        found.extend(headers.map(|three| three[2].split('<').next().unwrap().to_owned()));
    }

    found.sort();
    assert_eq!(found, OWN_HASHES, "derive `Hash`: a field that is left out makes different states equal");
}

#[test]
fn decisions_are_made_without_chance_clock_thread_or_float() {
    for (file, text) in source_of(&DECIDING) {
        for (number, line) in code(&text) {
            for (name, why) in BANNED {
                // A probability in JSON is read as a float. It does not affect the run itself.
                let written = file.ends_with("random.rs") && line.contains("parse::<f64>");
                // A page gets the times of a finished run as the numbers of JavaScript.
                let is_for_page = file.ends_with("transcript/packed.rs") && *name == "f64";
                // `Lookup` has a fixed hash function, and shows no order.
                let is_lookup = file.ends_with("compact/lookup.rs") && *name == "HashMap";
                assert!(!line.contains(name) || written || is_for_page || is_lookup, "{file}:{number}: {name}: {why}");
            }
        }
    }
}

/// The options and the results of a run are values. These files keep something else per thread.
const THREAD_LOCALS: [&str; 8] = [
    // The step from which planted bugs rest, in a run that only explains another one. The engine cannot reach them.
    "crates/core/src/node/correction.rs",
    // A panic hook has no arguments of ours.
    "crates/engine/src/cluster/panics.rs",
    // Nor has an allocator.
    "crates/engine/src/run/memory.rs",
    // Two caches of pure functions.
    "crates/protocols/placement/src/hash_ring/surveys.rs",
    "crates/protocols/stores/src/dynamo/membership.rs",
    // The interpreters, which are expensive to create. Each run gets a new instance of its script.
    "crates/script/src/interpreter.rs",
    // What a run has used of its script. Properties get nothing of their run that could carry it. Each run clears it.
    "crates/script/src/review.rs",
    // The core to which the thread is bound.
    "crates/supervisor/src/pin.rs",
];

#[test]
fn no_value_of_a_run_travels_in_a_thread_local() {
    let found = source().into_iter().filter(|(_, text)| code(text).any(|(_, line)| line.contains("thread_local!")));
    assert_eq!(Vec::from_iter(found.map(|(file, _)| file)), THREAD_LOCALS);
}

#[test]
fn nothing_unfinished_is_left() {
    for (file, text) in source() {
        for (number, line) in text.lines().enumerate() {
            for word in ["TODO", "FIXME", "XXX", "todo!", "unimplemented!", "dbg!", "#[allow("] {
                assert!(!line.contains(word), "{file}:{}: {word}", number + 1);
            }
        }
    }
}

const LINES_MAX: usize = 420;
const COLUMNS_MAX: usize = 120;
const FUNCTION_LINES_MAX: usize = 70;

#[test]
fn files_lines_and_functions_are_short() {
    let tests = files("tests", "rs").into_iter().map(|path| {
        (path.strip_prefix(root()).unwrap().to_string_lossy().into_owned(), std::fs::read_to_string(&path).unwrap())
    });
    let mut long = Vec::new();
    for (file, text) in source().into_iter().chain(tests) {
        let lines = text.lines().count();
        if lines > LINES_MAX {
            long.push(format!("{file} has {lines} lines"));
        }
        let wide = text.lines().enumerate().filter(|(_, line)| line.chars().count() > COLUMNS_MAX);
        let wide: Vec<usize> = wide.map(|(place, _)| place + 1).collect();
        if !wide.is_empty() {
            long.push(format!("{file} is too wide in lines {wide:?}"));
        }
        let functions = functions(&text).into_iter().filter(|(_, lines)| *lines > FUNCTION_LINES_MAX);
        long.extend(functions.map(|(name, lines)| format!("{file}: {name} has {lines} lines")));
    }
    assert!(long.is_empty(), "{long:#?}");
}

/// Returns the first line and the length of each function. Uses the indentation, because rustfmt aligns the closing
/// brace.
fn functions(text: &str) -> Vec<(String, usize)> {
    let lines: Vec<&str> = text.lines().collect();
    let mut found = Vec::new();
    for (place, line) in lines.iter().enumerate() {
        let trimmed = line.trim_start();
        let starts = ["fn ", "const fn ", "pub fn ", "pub const fn ", "pub(crate) fn ", "pub(super) fn ", "pub(in "];
        if !starts.iter().any(|start| trimmed.starts_with(start)) || !trimmed.contains("fn ") || line.ends_with(';') {
            continue;
        }
        let close = format!("{}}}", " ".repeat(line.len() - trimmed.len()));
        if let Some(length) = lines[place..].iter().position(|line| *line == close) {
            found.push((trimmed.to_owned(), length + 1));
        }
    }
    found
}

#[test]
fn modules_say_what_they_are_and_hold_no_logic() {
    for (file, text) in source() {
        assert!(text.starts_with("//! "), "{file} does not say what it is");
        if !file.ends_with("/mod.rs") || file == "crates/protocols/echo/src/echo/mod.rs" {
            continue;
        }
        for (number, line) in code(&text) {
            let plain = line.is_empty()
                || ["mod ", "pub mod ", "pub(crate) ", "pub(super) use ", "pub use ", "#[", "}", "    "]
                    .iter()
                    .any(|start| line.starts_with(start));
            assert!(plain, "{file}:{number}: a mod.rs only names its modules: {line}");
        }
    }
}

#[test]
fn handlers_name_every_message() {
    for (file, text) in source_of_protocols() {
        for (number, line) in code(&text) {
            assert!(!line.trim_start().starts_with("_ =>"), "{file}:{number}: name what you ignore");
        }
    }
}

#[test]
fn every_protocol_has_prose_a_source_scenarios_goldens_and_bugs() {
    let source: BTreeMap<String, String> = source().into_iter().collect();
    for entry in built_in() {
        let name = entry.name;
        let prose = &source[&format!("{}mod.rs", folder_of(name))];
        let lines = prose.lines().filter(|line| line.starts_with("//!")).count();
        assert!(lines >= 10, "{name}: {lines} lines of prose are not enough");
        assert!(entry.source.len() > 10 && entry.about.len() > 20, "{name} says too little about itself");
        let count = |folder: &str, extension: &str| files(&format!("{folder}/{name}"), extension).len();
        assert!(count("scenarios", "json") >= 2, "{name} has too few scenarios");
        assert!(count("tests/golden", "txt") >= 2, "{name} has too few goldens");
        assert!(root().join(format!("scenarios/{name}/happy-path.json")).exists(), "{name} has no happy path");
        assert!(name == "echo" || !entry.bugs.is_empty(), "{name} has no planted bug");
        for bug in entry.bugs {
            one_line_per_bug(name, bug.name, &source);
            let invariant = entry.invariants().any(|known| known.name == bug.caught_by);
            assert!(invariant || SLOWNESS.contains(&bug.caught_by), "{} is caught by nothing", bug.name);
        }
    }
}

/// Without a limit, a scenario passes even if the cluster has become ten times slower.
#[test]
fn every_main_scenario_limits_its_progress() {
    const LIMITS: [&str; 4] = ["done-at-least", "unavailable-at-most", "settles-within", "leader-within"];
    let mut unlimited = Vec::new();
    for entry in built_in() {
        let folder = format!("scenarios/{}", entry.name);
        for path in files(&folder, "json").into_iter().filter(|path| path.parent().unwrap().ends_with(&folder)) {
            let scenario: serde_json::Value = serde_json::from_str(&std::fs::read_to_string(&path).unwrap()).unwrap();
            let expects = |key: &str| scenario["expect"].get(key).is_some();

            // A run that must fail is not meant to make progress, and a schedule has no time.
            let is_exempt = expects("violates") || expects("stalls") || scenario.get("schedule").is_some();
            if !is_exempt && !LIMITS.into_iter().any(expects) {
                unlimited.push(path);
            }
        }
    }
    assert!(unlimited.is_empty(), "{unlimited:#?}");
}

/// The folder of a protocol has underscores instead of dashes.
fn folder_of(protocol: &str) -> String {
    let mut folders = crates().into_iter().map(|group| group.join("src").join(protocol.replace('-', "_")));
    let folder = folders.find(|folder| folder.is_dir()).unwrap_or_else(|| panic!("{protocol} has no folder"));
    format!("{}/", folder.strip_prefix(root()).unwrap().display())
}

/// Expectations that can catch bugs which only slow down or stop a protocol.
const SLOWNESS: &[&str] = &[
    "stalls",
    "at-most",
    "leader-within",
    "unavailable-at-most",
    "term-bumps-at-most",
    "settles-within",
    "done-at-least",
];

/// Exactly one line of the protocol must activate a planted bug.
fn one_line_per_bug(protocol: &str, bug: &str, source: &BTreeMap<String, String>) {
    let camel = |word: &str| word[..1].to_uppercase() + &word[1..];
    let variant = format!("Bug::{}", bug.split('-').map(camel).collect::<String>());
    let folder = folder_of(protocol);
    let own = source.iter().filter(|(file, _)| file.starts_with(&folder));
    let switches = own.flat_map(|(_, text)| code(text)).filter(|(_, line)| line.contains(&variant)).count();
    assert_eq!(switches, 1, "{protocol}: {variant} should be switched in one line");
}
