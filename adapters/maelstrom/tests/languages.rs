//! Native programs with their own threads, timers and random numbers, in five languages.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

mod common;

use common::{Folder, source};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;
use std::process::Command;

/// The program in the folder passes under faults and repeats exactly. It fails if it stops gossiping.
fn gossips(folder: &Folder) {
    let test = "--bin node -w broadcast --node-count 3 --time-limit 5 --nemesis partition,pause --nemesis-interval 1";
    folder.expect(&format!("new --maelstrom test {test} --out s.json"), 0, "written");

    let sweep = |jobs| folder.expect(&format!("sweep s.json --seeds 0..2 -j {jobs}"), 0, "held in 2 seeds");
    assert_eq!(sweep(1), sweep(2));
    folder.expect(r#"run s.json --set config.args=["gives-up"] --set config.processors=4"#, 1, "a final read lacks it");
}

fn compile(folder: &Folder, compiler: &str, options: &[&str], file: &str) {
    let built = Command::new(compiler).args(options).arg(source(file)).current_dir(&folder.0).status();
    assert!(built.is_ok_and(|status| status.success()), "this test needs {compiler}");
}

fn example(name: &str) -> Folder {
    let (folder, program) = (Folder::empty(), Path::new(env!("CARGO_BIN_EXE_splitbrain-maelstrom")));
    let example = program.with_file_name("examples").join(name);
    assert!(example.exists(), "build the examples first, as a plain `cargo test` does");
    symlink(example, folder.0.path().join("node")).unwrap();
    folder
}

#[test]
fn go_with_all_commands() {
    let folder = Folder::empty();
    compile(&folder, "go", &["build", "-o", "node"], "timers/gossip.go");
    gossips(&folder);

    let jump = r#"faults+={"clock":{"at":"1s","target":"n1","change":{"jump":"60m"}}}"#;
    folder.expect(&format!("run s.json --set {jump}"), 0, "pass");
    folder.expect("hunt s.json --seeds 0..8", 0, "pass");

    // A crash kills the process, which has everything in memory.
    let crashes = r#"--set faults=[{"crash":{"at":"3s","target":"all","for":"1s"}}]"#;
    folder.expect(&format!("shrink s.json {crashes} --out small.json"), 0, "a final read lacks it");
    folder.expect("trace small.json --set config.trace_calls=true", 0, "calls futex(");
    folder.expect("view small.json --out page.html", 0, "written");

    // A schedule has no seed, and still repeats the threads and random numbers.
    let digest = |text: String| text.lines().find(|line| line.starts_with("digest")).unwrap().to_owned();
    let timed = digest(folder.expect("run s.json --out .", 0, "pass"));
    assert_eq!(digest(folder.expect("run s/0/schedule.json", 0, "pass")), timed);
}

#[test]
fn rust_with_threads() {
    gossips(&example("gossip_threads"));
}

#[test]
fn rust_with_tokio() {
    gossips(&example("gossip_tokio"));
}

#[test]
fn python_with_threads() {
    gossips(&Folder::with("timers/gossip_threads.py"));
}

#[test]
fn python_with_asyncio() {
    gossips(&Folder::with("timers/gossip_asyncio.py"));
}

#[test]
fn node_js() {
    gossips(&Folder::with("timers/gossip.js"));
}

#[test]
fn java_behind_a_shell_and_a_pipe() {
    let folder = Folder::empty();
    compile(&folder, "javac", &["-Xlint:all", "-Werror", "-d", "."], "timers/Gossip.java");
    let script = folder.0.path().join("node");
    std::fs::write(&script, "#!/bin/sh\njava -cp \"$(dirname \"$0\")\" Gossip \"$@\" | cat\n").unwrap();
    std::fs::set_permissions(script, std::fs::Permissions::from_mode(0o755)).unwrap();
    gossips(&folder);
}
