//! Published designs as scripts: the hunt finds their mistakes, and its steps show them.

use crate::{expect_in, folder};
use std::fs::{read_to_string, write};
use std::path::{Path, PathBuf};

/// Returns a design of `tests/cli/scripts`, with or without its mistake.
pub fn design(name: &str, is_fixed: bool) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/cli/scripts/{name}.js"));
    let script = read_to_string(path).unwrap().replace("const FIXED = true;", "const FIXED = false;");
    script.replace("const FIXED = false;", &format!("const FIXED = {is_fixed};"))
}

fn with_script(name: &str, script: &str) -> PathBuf {
    let folder = folder(&format!("design-{name}"));
    write(folder.join("s.js"), script).unwrap();
    folder
}

/// Returns the number of the last step.
pub fn steps_in(report: &str) -> u32 {
    report.lines().rev().find_map(|line| line.get(..6)?.strip_suffix("  ")?.trim().parse().ok()).expect(report)
}

#[test]
fn the_evidence_has_what_the_property_has_read_and_when_that_has_changed() {
    let script = "protocol({
      nodes: 2,
      start(cx) { cx.setTimer('decide', 10 + cx.index); return { busy: false }; },
      timers: {
        decide(node, _, cx) { node.busy = true; cx.save({ decision: cx.index ? 'abort' : 'commit', at: 1 }); },
      },
      always: { agreement: (_, { saved }) => new Set(saved.map((disk) => disk.decision)).size <= 1 },
    });";
    let evidence =
        r#"false with n1: saved.decision = "commit" (since step 1); n2: saved.decision = "abort" (since step 2)"#;
    let folder = with_script("evidence", script);
    let report = expect_in(&folder, "hunt s.js --out small.json", 1, &format!("{evidence}.\n"));
    expect_in(&folder, "run small.json", 0, &format!("{evidence}.\n\nstory      step 2  agreement is violated"));
    assert!(report.contains(r#"has saved node { decision: "abort", at: 1 }"#), "{report}");
}

#[test]
fn a_design_that_assumes_timing_shrinks_to_an_excerpt() {
    let folder = with_script("chord", &design("chord", false));
    let report = expect_in(&folder, "hunt s.js --out small.json -v", 1, "an excerpt");
    assert!(
        steps_in(&report) < 30
            && report.contains(r#"n1 receives Find (id "n2") from n2"#)
            && report.contains(r#"succ: [] -> ["n3"]"#)
    );
    expect_in(&folder, "run small.json", 0, r#"n3: role = "failed""#);
}

#[test]
fn a_stall_shrinks_to_the_steps_from_which_the_nodes_do_not_recover() {
    let folder = with_script("outbox", &design("outbox", false));
    let report = expect_in(&folder, "hunt s.js --out small.json -v", 3, "the nodes do not recover");
    let steps = &report[report.find("\nsteps").unwrap()..];
    let commits = ["rows: [] -> [{id: 2,", "receives Poll (after 0)", "rows: adds {id: 1,", "cursor: 0 -> 2"]
        .map(|step| steps.find(step).expect(steps));
    assert!(steps_in(&report) < 30 && commits[..3].is_sorted(), "{report}");
    expect_in(&folder, "run small.json", 0, "every order is published");
}

/// The file, the exit code of its hunt, and the check that fails.
const DESIGNS: [(&str, i32, &str); 5] = [
    ("vr", 1, "violated `committed operations"),
    ("percolator", 1, "violated `a committed transaction is whole`"),
    ("snapshot", 1, "violated `the snapshot has all the money`"),
    ("chord", 1, "violated `every member has a live successor`"),
    ("outbox", 3, "`every order is published` does not become true"),
];

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn the_hunt_finds_each_mistake_soon_and_passes_its_repair() {
    DESIGNS.iter().for_each(|(name, code, check)| {
        let folder = with_script(&format!("wrong-{name}"), &design(name, false));
        for first in [0, 1000, 2000] {
            let report = expect_in(&folder, &format!("hunt s.js --seeds {first}..{}", first + 110), *code, check);
            assert!(steps_in(&report) < 30, "{report}");
        }
        let report =
            expect_in(&with_script(&format!("right-{name}"), &design(name, true)), "hunt s.js --seeds 0..110", 0, "");
        assert!(!report.contains("warning"), "{report}");
    });
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn the_default_hunt_finds_the_mistakes_of_further_designs() {
    ["paxos-accept", "raft-figure8", "chain-middle", "lease-fencing", "safra"].iter().for_each(|name| {
        let report = expect_in(&with_script(&format!("wrong-{name}"), &design(name, false)), "hunt s.js", 1, "");
        assert!(!report.contains("no-panic"), "{report}");
        expect_in(&with_script(&format!("right-{name}"), &design(name, true)), "hunt s.js --seeds 0..50", 0, "");
    });
}

#[test]
fn the_evidence_has_the_entry_that_decides() {
    let numbers = "Array.from({ length: 300 }, (_, i) => i)";
    for (name, value, holds, evidence) in [
        ("array", "N", "a.every((x) => x !== 150)", "a = […, 143, 144, 145, 146, 147, 148, 149, 150, …]"),
        ("set", "new Set(N)", "!a.has(200)", "a = {200, …}"),
        ("map", "new Map(N.entries())", "a.get(200) !== 200 || a.has(-1)", "a = {200: 200, no -1, …}"),
        ("filter", "N.map((i) => ({ i, v: 1 }))", "!a.filter((x) => x.i === 7).some((x) => x.v)", "{i: 7, v: 1}"),
        ("text", "{ b: 1 }", "JSON.stringify(a) === ''", "a = {b: 1}"),
    ] {
        let script = format!(
            "const N = {numbers};
             protocol({{ nodes: 1, start: () => ({{ a: {value} }}),
               always: {{ it: (nodes) => nodes.every(({{ a }}) => {holds}) }} }});"
        );
        expect_in(&with_script(&format!("entry-{name}"), &script), "run s.js", 1, evidence);
    }
}
