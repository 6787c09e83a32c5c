//! Measures what recording results costs, and the time and the memory of large merges. Runs the program itself, on
//! Linux: `cargo bench --bench shards`. It needs 3 GB of disk for some minutes.

#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "a benchmark reads the wall clock")]

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

/// The shortest useful run: two nodes answer one request.
const SHORT: &str = "sweep echo --set nodes=2 --set workload.clients=1 --set workload.operations=1";
const ROUNDS: usize = 7;

/// Runs a command in a folder. Returns its time in seconds, and its peak memory in MiB.
fn run(folder: &Path, words: &str) -> (f64, u64) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_splitbrain"));
    let began = Instant::now();
    let mut child = command.args(words.split(' ')).current_dir(folder).stdout(Stdio::null()).spawn().unwrap();
    let mut peak = 0;
    loop {
        let status = std::fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap_or_default();
        let kibibytes =
            status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.split_whitespace().next()?.parse().ok());
        peak = peak.max(kibibytes.unwrap_or(0));
        if let Some(status) = child.try_wait().unwrap() {
            assert!(status.success(), "{words}: {status}");
            return (began.elapsed().as_secs_f64(), peak / 1024);
        }
        std::thread::sleep(Duration::from_millis(5));
    }
}

/// Compares a command with and without `--results`, alternately. Other work only adds time, so the best rounds count.
fn recording(name: &str, words: &str) {
    let (mut plain, mut recorded) = (f64::MAX, f64::MAX);
    for _ in 0..ROUNDS {
        let folder = tempfile::tempdir().unwrap();
        plain = plain.min(run(folder.path(), &format!("{words} --jobs 1")).0);
        recorded = recorded.min(run(folder.path(), &format!("{words} --jobs 1 --results results")).0);
    }
    println!("recording {name}: {recorded:.2} s instead of {plain:.2} s, {:+.1} %", (recorded / plain - 1.0) * 100.0);
}

fn merging(seeds: u64, shards: u32) {
    let folder = tempfile::tempdir().unwrap();
    let (mut time, mut memory) = (0.0, 0);
    for shard in 1..=shards {
        let (took, peak) =
            run(folder.path(), &format!("{SHORT} --seeds 0..{seeds} --shard {shard}/{shards} --results results"));
        (time, memory) = (time + took, memory.max(peak));
    }
    let (took, peak) = run(folder.path(), "merge results");
    println!(
        "{seeds} seeds in {shards} shards: run in {time:.1} s and {memory} MiB, merged in {took:.1} s and {peak} MiB"
    );
}

fn main() {
    recording("a sweep of raft/leader-crash", "sweep raft/leader-crash --seeds 0..200");
    recording("a hunt of raft", "hunt raft --all --seeds 0..200");
    recording("the shortest seeds", &format!("{SHORT} --seeds 0..200000"));
    merging(10_000_000, 1);
    merging(1_000_000, 1000);
}
