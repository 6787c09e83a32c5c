//! A command that needs too much memory is undecided, and does not abort.

use crate::{Ran, expect_in, folder};

#[test]
fn a_run_ends_at_its_limit_whatever_else_runs() {
    let root = folder("limit");
    let scenario = "raft --set duration=1h --set run.memory=4MB";
    expect_in(&root, &format!("run {scenario}"), 4, "the run needs more than 4MB: see `run.memory`");
    expect_in(&root, "run raft --set duration=1s --set run.memory=4MB", 0, "pass");

    let sweep = |jobs| expect_in(&root, &format!("sweep {scenario} --seeds 0..4 --jobs {jobs}"), 4, "`run.memory`");
    assert_eq!(sweep(1), sweep(4));
}

/// Runs a command with this many kilobytes of address space.
#[cfg(target_os = "linux")]
fn within(kilobytes: u64, command: &str) -> Ran {
    let line = format!("ulimit -v {kilobytes}; exec \"$0\" {command}");
    let mut shell = crate::as_of_user("sh");
    shell.current_dir(folder("within")).args(["-c", &line, env!("CARGO_BIN_EXE_splitbrain")]).output().unwrap().into()
}

#[test]
#[cfg(target_os = "linux")]
fn a_refusal_of_the_system_is_undecided() {
    let ran = within(300_000, "run raft --set nodes=10000 --set transport=tcp");
    assert!(ran.code == 4 && ran.err.starts_with("undecided: the operating system gives"), "{}", ran.err);
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "core: it fills gigabytes"]
fn large_clusters_end_within_the_default_limit() {
    let command = "run raft --set nodes=10000 --set duration=1s --set transport=tcp";
    // The allocator reserves more addresses than it uses, so here the system can refuse first.
    assert_eq!(within(4_000_000, command).code, 4);

    let ran = within(8_000_000, command);
    assert!(ran.code == 4 && ran.out.contains("the run needs more than 2GB"), "{}{}", ran.out, ran.err);
}
