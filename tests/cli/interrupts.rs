//! An interrupt keeps what is known. `terminal.rs` has the reports of unfinished work.
#![cfg(unix)]

use crate::terminal::{signal_and_wait, wait_until};
use crate::{folder, program};
use serde_json::Value;
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Stdio};

fn start(folder: &Path, command: &str) -> Child {
    let mut program = program();
    program.current_dir(folder).args(command.split(' ')).stdout(Stdio::piped()).stderr(Stdio::piped());
    program.spawn().unwrap()
}

/// Its run takes a small part of the time that the search for its mistake takes.
const LATE_FAILURE: &str = "protocol: raft
nodes: 3
duration: 33s
config: { bugs: [no-up-to-date-check] }
faults:
  - isolate follower at 30s for 1s
  - crash leader at 31s for 1s
";

#[test]
fn an_interrupt_during_the_explanation_keeps_the_verdict() {
    let root = folder("late failure");
    // The warning about this version appears as soon as the run has its verdict.
    let stamp = "seed: 0\nsource: written by version 0.0.1 with `splitbrain play`\n";
    fs::write(root.join("late.yaml"), format!("{LATE_FAILURE}{stamp}")).unwrap();
    // The files of `--out` go to a pipe without a reader, so the command cannot end before its interrupt.
    fs::create_dir_all(root.join("out/late/0")).unwrap();
    assert!(std::process::Command::new("mkfifo").arg(root.join("out/late/0/verdict.json")).status().unwrap().success());

    let mut child = start(&root, "run late.yaml --seed 0 --out out");
    let mut warnings = BufReader::new(child.stderr.take().unwrap()).lines().map(Result::unwrap);
    assert!(warnings.any(|line| line.contains("another version has stored this seed")));

    let ran = signal_and_wait(child, &["INT"]);
    assert_eq!((ran.code, ran.value("verdict")), (130, "violated"), "{}", ran.out);
}

#[test]
fn an_interrupted_sweep_writes_its_junit_file_and_keeps_its_failures() {
    let root = folder("junit");
    for (name, rest) in [
        ("a", "seeds: 0..1"),
        ("b", "seeds: 0..1000000000\ndisk: { sync: 5ms }\nconfig: { bugs: [vote-not-persisted] }"),
        ("c", ""),
    ] {
        fs::write(root.join(format!("{name}.yaml")), format!("protocol: raft\nnodes: 3\nduration: 1s\n{rest}\n"))
            .unwrap();
    }

    let mut child = start(&root, "sweep a.yaml b.yaml c.yaml --junit report.xml --failures known --jobs 1");
    let recorded = root.join("known/b-durable-before-send-0.json");
    wait_until(&mut child, || recorded.exists());
    let ran = signal_and_wait(child, &["TERM"]);
    assert!(ran.code == 130 && recorded.exists(), "{}{}", ran.out, ran.err);

    let report = fs::read_to_string(root.join("report.xml")).unwrap();
    for part in
        [r#"tests="3" failures="1" errors="1""#, "name=\"a\"/>", "durable-before-send", "name=\"c\">\n    <error "]
    {
        assert!(report.contains(part), "{part}? {report}");
    }
}

/// A sweep looks at its results only after every 256 seeds, and these take far longer than the test.
#[test]
fn an_interrupt_among_the_first_seeds_records_their_failure() {
    let root = folder("first seeds");
    fs::write(root.join("late.yaml"), LATE_FAILURE.replace("30s", "60s").replace("31s", "61s").replace("33s", "63s"))
        .unwrap();

    let mut child = start(&root, "sweep late.yaml --failures known --jobs 1");
    crate::terminal::wait_for_time(&mut child, 100);
    let ran = signal_and_wait(child, &["INT"]);
    assert!(ran.code == 130 && ran.out.contains("new        known/late-leader-completeness-"), "{}", ran.out);
    crate::expect_in(&root, "replay known", 1, "still fails: leader-completeness");
}

#[test]
fn a_sweep_stops_when_nobody_reads_its_seeds() {
    let mut child = start(&folder("head"), "sweep raft --seeds 0..1000000000 --set duration=400ms --per-seed csv");
    BufReader::new(child.stdout.take().unwrap()).read_line(&mut String::new()).unwrap();
    assert_ne!(child.wait().unwrap().code(), None);
}

#[test]
#[ignore = "core: it measures a layout"]
fn an_interrupted_comparison_keeps_the_finished_layouts() {
    let root = folder("nines");
    // Three nodes take a moment, and 101 take far longer than the test.
    let mut child = start(&root, "nines raft --vary nodes=3,101 --mtbf 30d --mttr 1h --precision 50% -j 1 --json");
    wait_until(&mut child, || root.join("output/nines/nines.csv").exists());
    let ran = signal_and_wait(child, &["INT"]);

    assert!(ran.code == 130 && ran.err.contains("1 of 2 layouts finished"), "{}", ran.err);
    assert_eq!(ran.json()["layouts"].as_array().unwrap().len(), 1, "{}", ran.out);
    assert!(fs::read_to_string(root.join("output/nines/nines.csv")).unwrap().contains("nodes=3"));
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[ignore = "needs Python and namespaces"]
fn an_interrupted_hunt_of_servers_leaves_a_failure_with_its_places() {
    let project =
        crate::servers::Project::new("interrupted places", "no-sync", serde_json::json!({ "run": { "for": "1s" } }));
    let recorded = || {
        let paths = fs::read_dir(project.0.join("found")).into_iter().flatten().map(|entry| entry.unwrap().path());
        let path = paths.into_iter().find(|path| path.extension().is_some_and(|extension| extension == "json"))?;
        serde_json::from_slice::<Value>(&fs::read(path).ok()?).ok()
    };

    // The hunt names a failure when it has recorded it.
    let mut child = start(&project.0, "hunt s.json --all --time 1h --failures found --jobs 1");
    let mut progress = BufReader::new(child.stderr.take().unwrap()).lines().map(Result::unwrap);
    assert!(progress.any(|line| line.starts_with("found after")));
    assert_eq!(signal_and_wait(child, &["INT"]).code, 130);

    let control = recorded().unwrap()["control"].take();
    assert_eq!(control["rate"]["seeds"], 0);
    assert!(!control["places"].as_array().unwrap().is_empty() && control["written"].is_object(), "{control}");

    project.expect("replay found --update --search 3", 1, "its control now fails in");
}
