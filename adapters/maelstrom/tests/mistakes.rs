//! Real programs in four languages: each is correct and deterministic, and the default hunt finds its planted mistakes.
#![cfg(target_os = "linux")]

mod common;

use common::Folder;

/// Writes the scenario `s.json`, and checks that seeds pass with the same digests for any number of threads.
fn correct(program: &str, options: &str, plan: &str, seeds: u32) -> Folder {
    let folder = Folder::with(program);
    folder.expect(&format!("new --maelstrom --bin node {options} --out s.json"), 0, "written");
    let sweep =
        |jobs| folder.expect(&format!("sweep s.json --only-plan {plan} --seeds 1..={seeds} -j {jobs}"), 0, "digest");
    assert_eq!(sweep(1), sweep(3));
    folder
}

fn hunt(folder: &Folder, bug: &str, options: &str, finds: &str) {
    folder.expect(&format!(r#"hunt s.json --seeds 0..200 --set config.args=["{bug}"] {options}"#), 1, finds);
}

/// Checks that the shrunk scenario shows the cause in its trace.
fn shrunk(folder: &Folder, bug: &str, finds: &str, cause: &str) {
    hunt(folder, bug, "--out small.json", finds);
    folder.expect("trace small.json", 0, cause);
    folder.expect("view small.json --out page.html", 0, "written");
}

#[test]
fn raft_in_go() {
    let folder = correct("raft.go", "", "default", 4);
    folder.expect("hunt s.json --seeds 0..35 --verbose", 0, "program-with-log");
    shrunk(&folder, "vote-not-synced", "has forgotten its vote", "Recovered");
    shrunk(&folder, "directory-not-synced", "violated", "the crash lost the renaming of raft.new to raft.log");
    hunt(&folder, "reads-locally", "--no-shrink --failures failures", "violated linearizable");
    folder.expect("replay failures", 1, "still fails");
}

#[test]
fn write_ahead_log_in_c() {
    let folder = correct("wal.c", "--node-count 1", "rolling-restart", 20);
    folder.expect("hunt s.json --seeds 0..200 --set config.sync_failures=0.01", 0, "pass");
    shrunk(&folder, "no-checksum", "violated linearizable", "but the file has its full length");
    shrunk(&folder, "acknowledged-before-fsync", "violated linearizable", "fsync begins");
    shrunk(&folder, "torn-tail-kept", "violated linearizable", "the crash kept only");
    hunt(&folder, "fsync-retried", "--set config.sync_failures=0.02", "lost the data of a failed sync");
    let points = "sweep s.json --crash-points --set run.for=2s";
    folder.expect(points, 0, "start timer");
    folder.expect(&format!(r#"{points} --set config.args=["acknowledged-before-fsync"]"#), 1, "linearizable");
}

#[test]
fn broadcast_in_python() {
    let folder = correct("broadcast.py", "--workload broadcast", "default", 2);
    shrunk(&folder, "no-retry", "a final read lacks it", "logs: starting with 0 messages");
    for bug in ["gossip-lost-on-restart", "gossip-not-saved"] {
        hunt(&folder, bug, "--no-shrink -j 1", "a final read lacks it");
    }
}

#[test]
fn counter_in_javascript() {
    let folder = correct("counter.js", "--workload pn-counter", "default", 2);
    for bug in ["not-saved", "version-not-saved", "merged-by-maximum"] {
        hunt(&folder, bug, "--no-shrink -j 1", "violated eventual-counter");
    }
}
