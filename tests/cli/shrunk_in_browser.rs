//! Opens the pages of shrunk failures in Chromium.

use crate::browser::{evaluate, page, splitbrain};
use rayon::prelude::*;
use std::panic::catch_unwind;

/// A shrunk schedule has requests that no client begins.
#[test]
#[ignore = "needs Chromium"]
fn the_page_of_a_shrunk_stale_read_has_its_operations() {
    let shrunk = crate::scratch::of_test().join("stale-read.json");
    splitbrain(&["shrink", "raft/bugs/reads-locally", "--out", shrunk.to_str().unwrap()]);
    assert!(!std::fs::read_to_string(&shrunk).unwrap().contains("begin c"));

    let script = "return [...app.run.operations.values()].map((each) => each.outcome);";
    let outcomes = evaluate(&page(shrunk.to_str().unwrap(), "stale-read.html"), script);
    assert_eq!(outcomes, serde_json::json!(["answer", "answer"]));
}

/// Shrinks the failure of a planted bug, and steps through its page.
fn step_through(protocol: &str, bug: &str) {
    let name = format!("shrunk-{protocol}-{bug}");
    let shrunk = crate::scratch::of_test().join(format!("{name}.json"));
    let (own, hunt) = (format!("{protocol}/bugs/{bug}"), ["hunt", protocol, "--bug", bug, "--seeds", "0..3000"]);
    let is_missed = include_str!("../known-misses.txt").lines().any(|line| line == format!("{protocol} {bug}"));
    let search = if is_missed { &["shrink", &own][..] } else { &hunt };
    crate::program().args(search).args(["-j1", "--out"]).arg(&shrunk).output().unwrap();
    splitbrain(&["run", shrunk.to_str().unwrap()]);

    let found = evaluate(
        &page(shrunk.to_str().unwrap(), &format!("{name}.html")),
        r##"const stride = Math.ceil(app.run.steps.length / 200);
        for (let at = 0; at < app.run.steps.length; at += stride) {
            app.select(at);
            app.redraw();
            if (texts("#step li").length === 0) return { empty: at };
        }
        return { mistakes: texts("#story .mistake"), bugs: texts("#failure-bugs")[0] };"##,
    );
    let first = found["mistakes"][0].as_str().unwrap_or_default();
    assert!(first.starts_with("Mistake: ") && !first.contains(bug), "{name}: {found}");
    assert!(found["bugs"].as_str().unwrap().starts_with(&format!("{bug}: ")), "{name}: {found}");
}

#[test]
#[ignore = "needs Chromium"]
fn the_page_of_every_shrunk_failure_opens_and_marks_its_mistake() {
    const MAIN: [&str; 6] = ["raft", "paxos", "multi-paxos", "two-phase-commit", "hash-ring", "hash-table"];
    let entries = splitbrain::registry::built_in();
    let bugs = entries.iter().flat_map(|entry| {
        let count = if MAIN.contains(&entry.name) { usize::MAX } else { 1 };
        entry.bugs.iter().take(count).map(|bug| (entry.name, bug.name))
    });

    let bugs: Vec<(&str, &str)> = bugs.collect();
    assert!(bugs.len() > 120, "{bugs:?}");
    let here = crate::scratch::of_test();
    let fails = |(protocol, bug): &&(&str, &str)| {
        crate::scratch::adopt(&here);
        catch_unwind(|| step_through(protocol, bug)).is_err()
    };
    let failed: Vec<_> = bugs.par_iter().filter(fails).collect();
    assert!(failed.is_empty(), "{failed:?}");
}
