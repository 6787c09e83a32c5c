//! Records a small facade over a second crate, changes both, and checks the report.
//!
//! Each paragraph of a fixture becomes a module. It has a name, the released code after `-`, the changed code after
//! `+`, and a part of the expected report after `!`.
#![cfg(unix)]

use splitbrain_api::{Crates, Record, additions, check, record};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const RELEASED_PART: &str = "mod inner { pub struct Changed(pub u8); } pub use inner::*;";
const CHANGED_PART: &str =
    "mod inner { pub struct Changed(pub u16); pub struct Moved { pub a: u8 } } pub use inner::*;";

struct Case {
    name: &'static str,
    released: &'static str,
    changed: &'static str,
    report: Option<&'static str>,
}

fn cases(fixture: &'static str) -> Vec<Case> {
    let parse = |text: &'static str| {
        let line = |mark| text.lines().find_map(|line| line.strip_prefix(mark));
        Case { name: line("").unwrap(), released: line("-").unwrap(), changed: line("+").unwrap(), report: line("! ") }
    };
    fixture.split("\n\n").map(parse).collect()
}

/// Writes the JSON of both crates, and returns its folder.
fn document(name: &str, facade: &str, part: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("api").join(name);
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("facade.rs"), facade).unwrap();
    fs::write(folder.join("facade_part.rs"), part).unwrap();

    let run = |program: &str, arguments: &str| {
        let common = "--edition 2024 --crate-type lib --out-dir . -L .".split(' ');
        let output =
            Command::new(program).args(common).args(arguments.split(' ')).current_dir(&folder).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    };

    let rustdoc = concat!(env!("CARGO_MANIFEST_DIR"), "/rustdoc-json");
    run("rustc", "facade_part.rs --emit metadata");
    run(rustdoc, "facade_part.rs --document-private-items");
    run(rustdoc, "facade.rs --document-private-items --extern facade_part");
    folder
}

fn breaks(name: &str, cases: &[Case]) -> Vec<String> {
    let version = |version: &str, code: fn(&Case) -> &str, part| {
        let modules: Vec<_> = cases.iter().map(|case| format!("pub mod {} {{{}}}", case.name, code(case))).collect();
        Crates::read(&document(&format!("{name}-{version}"), &modules.join("\n"), part)).unwrap()
    };

    let released = version("released", |case| case.released, RELEASED_PART);
    let stored = Record::parse(&record(&released, &["facade"]).unwrap().to_string()).unwrap();
    assert_eq!(check(&released, &stored), Ok(Vec::new()), "a release must match its own record");

    check(&version("changed", |case| case.changed, CHANGED_PART), &stored).unwrap()
}

#[test]
fn each_breaking_change_is_reported() {
    let cases = cases(include_str!("fixtures/breaking.txt"));
    let breaks = breaks("breaking", &cases);

    for Case { name, report, .. } in cases {
        let is_own = |text: &&String| text.contains(&format!("facade::{name}::")) || text.contains(&format!("?{name}"));
        let own: Vec<&String> = breaks.iter().filter(is_own).collect();
        assert!(own.iter().any(|text| text.contains(report.unwrap())), "{name}: {own:#?}");
    }
}

#[test]
fn compatible_changes_pass() {
    let breaks = breaks("compatible", &cases(include_str!("fixtures/compatible.txt")));
    assert!(breaks.is_empty(), "{}", breaks.join("\n"));
}

#[test]
fn additions_are_listed() {
    let version =
        |name, code| record(&Crates::read(&document(name, code, RELEASED_PART)).unwrap(), &["facade"]).unwrap();
    let released = version("few", "pub mod deep { pub struct Old; impl Old { pub fn kept() {} } pub fn same() {} }");
    let current = version(
        "more",
        "pub mod deep { pub struct Old; impl Old { pub fn kept() {} pub fn added() {} } pub fn same() {} }
         pub use deep::same;
         pub enum Closed { A }
         #[non_exhaustive] pub struct Open { pub a: u8 }
         #[doc(hidden)] pub fn hidden() {}",
    );

    let expected = ["enum facade::Closed (exhaustive): A", "struct facade::Open: a", "struct facade::deep::Old: added"];
    assert_eq!(additions(&current, &[released]), expected);
}

#[test]
fn incomplete_input_is_an_error() {
    let folder = document("incomplete", "pub use facade_part::Changed;", RELEASED_PART);
    let problem = || Crates::read(&folder).and_then(|crates| record(&crates, &["facade"])).err().unwrap();

    fs::remove_file(folder.join("facade_part.json")).unwrap();
    assert!(problem().contains("`facade_part.json` is missing"));

    let file = folder.join("facade.json");
    let json = fs::read_to_string(&file).unwrap();
    fs::write(&file, json.replace(r#""format_version":"#, r#""format_version":1"#)).unwrap();
    assert!(problem().contains("must match the toolchain"));

    fs::write(&file, json.replace(r#""includes_private":true"#, r#""includes_private":false"#)).unwrap();
    assert!(problem().contains("private items are missing"));

    assert!(Record::parse("").is_err());
}
