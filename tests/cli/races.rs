//! A race between the compaction of a store in Go and its requests. These tests take minutes.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::inspection_of_servers::shell;
use super::servers::Project;
use serde_json::json;

fn store(nodes: u32) -> Project {
    let scenario = json!({
        "protocol": "servers", "nodes": nodes,
        "config": { "command": "./quorum ${nodes}", "driver": "python3 ./driver.py", "operations": ["get", "put"] },
        "disk": { "sync": "1ms" }, "workload": { "clients": 3, "keys": 3, "think": "100ms" },
    });
    let project = Project::of(&format!("race {nodes}"), scenario, json!({}));
    std::fs::write(project.0.join("driver.py"), include_str!("servers/race/driver.py")).unwrap();
    build(&project, &[]);
    project
}

/// Builds the store with code in place of some of its comments.
fn build(project: &Project, edits: &[(&str, &str)]) {
    let edited = |source: String, (comment, code): &(&str, &str)| source.replace(comment, code);
    let source = edits.iter().fold(include_str!("servers/race/main.go").to_owned(), edited);
    std::fs::write(project.0.join("main.go"), source).unwrap();
    shell(project, "CGO_ENABLED=0 go build -o quorum main.go");
}

#[test]
#[ignore = "needs Go, Python and namespaces"]
fn the_hunt_finds_it_with_three_nodes() {
    let project = store(3);
    for first in (0..5).map(|block| block * 1000) {
        project.expect(&format!("hunt s.json --no-shrink --seeds {first}..{}", first + 60), 1, "main.main.func1");
    }
}

#[test]
#[ignore = "needs Go, Python and namespaces"]
fn only_the_right_fix_is_one() {
    let project = store(1);
    // In 3 % of its runs, that plan shows the race by luck. Such a control is too weak to confirm a fix.
    project.expect("hunt s.json --no-shrink --skip-plan default --failures found", 1, "new        found/");

    let copied = ("// COPIED", "seen := s.appends");
    let early_check = ("// RENAMED", "s.Lock(); stale := s.appends != seen; s.Unlock(); if stale { return }");
    for edits in [&[("// IN A REQUEST", r#"log.Println("stored", e.Key)"#)][..], &[copied, early_check]] {
        build(&project, edits);
        project.expect("replay found", 1, "still fails");
    }
    build(&project, &[copied, ("// LOCKED", "if s.appends != seen { return }")]);
    project.expect("replay found", 0, " is fixed: ");
}
