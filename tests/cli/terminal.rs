//! Tests closed pipes, full outputs and interrupts.
#![cfg(unix)]

use crate::{LEADER_CRASH, Ran, TWO_LEADERS, VOTE_NOT_PERSISTED, file, folder, program, raft, splitbrain};
use std::fs::{File, OpenOptions};
use std::io::{BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

const CHART: &str = "scenarios/charts/keys-moved.json";
const LEGAL: &str = "tests/histories/etcd/etcd_018.log";

fn start(args: &[&str]) -> Child {
    program().args(args).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
}

/// Every command with its exit code.
const COMMANDS: &[(&[&str], i32)] = &[
    (&["run", LEADER_CRASH, "--seed", "1"], 0),
    (&["run", LEADER_CRASH, "--seed", "1", "--json"], 0),
    (&["run", LEADER_CRASH, "--seed", "1", "--set", "expect.done-at-least=1000000"], 1),
    (&["sweep", LEADER_CRASH, "--seeds", "0..2"], 0),
    (&["trace", LEADER_CRASH, "--seed", "1"], 0),
    (&["trace", LEADER_CRASH, "--seed", "1", "--format", "schedule"], 0),
    (&["check", LEGAL], 0),
    (&["check", LEGAL, "--json"], 0),
    (&["explore", VOTE_NOT_PERSISTED, "--set", "nodes=3"], 0),
    (&["validate", LEADER_CRASH], 0),
    (&["validate", "--resolved", LEADER_CRASH], 0),
    (&["new", "raft"], 0),
    (&["list"], 0),
    (&["list", "scenarios"], 0),
    (&["explain", "crash"], 0),
    (&["schema"], 0),
    (&["schema", "experiments"], 0),
    (&["completions", "bash"], 0),
    (&["completions", "zsh"], 0),
    (&["--help"], 0),
    (&["run", "--help"], 0),
    (&["--version"], 0),
];

/// A closed pipe is not an error: the command prints no message, and its exit code shows the verdict.
#[test]
fn a_closed_pipe_ends_every_command_quietly() {
    for (args, code) in COMMANDS {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let ran = program().args(*args).stdout(writer).stderr(Stdio::piped()).output().unwrap();
        let err = String::from_utf8(ran.stderr).unwrap();
        assert_eq!((ran.status.code(), err.as_str()), (Some(*code), ""), "{args:?}");
    }
    let out = folder("closed-pipe");
    let (reader, writer) = std::io::pipe().unwrap();
    drop(reader);
    let args = ["chart", "-q", CHART, "--seeds", "0..2", "--out", out.to_str().unwrap()];
    let ran = program().args(args).stdout(writer).stderr(Stdio::piped()).output().unwrap();
    assert!(ran.status.code() == Some(5) && ran.stderr.is_empty() && out.join("keys-moved.csv").exists());
    for args in [&["new", "echo"][..], &["explore", VOTE_NOT_PERSISTED, "--set", "nodes=3"]] {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let ran = program().args(args).args(["--out", "/dev/stdout"]).stdout(writer).output().unwrap();
        assert_eq!((ran.status.code(), ran.stderr.as_slice()), (Some(0), &b""[..]), "{args:?}");
    }
}

#[test]
fn a_reader_that_leaves_early_is_no_error() {
    let mut child = start(&["trace", LEADER_CRASH]);
    let mut some = [0; 100];
    child.stdout.take().unwrap().read_exact(&mut some).unwrap();
    // The reader is gone, but the output is much longer than the buffer of a pipe.
    let ran: Ran = child.wait_with_output().unwrap().into();
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
}

/// If a command cannot write its results, it prints an error. If it cannot print that either, the exit code is the
/// same.
#[cfg(target_os = "linux")]
#[test]
fn a_full_output_is_an_error_of_every_command() {
    let full = || OpenOptions::new().write(true).open("/dev/full").unwrap();
    for (args, _) in COMMANDS {
        let ran = program().args(*args).stdout(full()).stderr(Stdio::piped()).output().unwrap();
        let err = String::from_utf8(ran.stderr).unwrap();
        let expected = "error: standard output cannot be written: No space left on device\n";
        assert_eq!((ran.status.code(), err.as_str()), (Some(2), expected), "{args:?}");
        let mute = program().args(*args).stdout(full()).stderr(full()).status().unwrap();
        assert_eq!(mute.code(), Some(2), "{args:?}");
    }
    for args in [&["run", "nowhere.json"][..], &["run", "--sed"], &["check", "nowhere"]] {
        assert_eq!(program().args(args).stderr(full()).status().unwrap().code(), Some(2), "{args:?}");
    }
}

/// Sends signals to a process, one after the other.
fn signal(child: &Child, names: &[&str]) {
    let script = r#"for name; do kill -"$name" "$0" || exit; done"#;
    let killed = Command::new("sh").args(["-c", script, &child.id().to_string()]).args(names).status().unwrap();
    assert!(killed.success(), "the program has ended before it was interrupted");
}

#[expect(clippy::disallowed_methods, reason = "the test waits for another process")]
fn sleep(milliseconds: u64) {
    std::thread::sleep(Duration::from_millis(milliseconds));
}

/// Waits for a condition while a process runs. The limit of ten minutes only guards against a hang.
pub fn wait_until(child: &mut Child, condition: impl Fn() -> bool) {
    for _ in 0..60_000 {
        if condition() {
            return;
        }
        assert_eq!(child.try_wait().unwrap(), None, "the program has ended before it was interrupted");
        sleep(10);
    }
    child.kill().unwrap();
    panic!("the program has not reached the state in which the test interrupts it");
}

/// Waits for a condition on the folder of a process in `/proc`. Other systems than Linux wait for one second instead.
fn wait_for_process(child: &mut Child, condition: impl Fn(&Path) -> bool) {
    let process = PathBuf::from(format!("/proc/{}", child.id()));
    if cfg!(target_os = "linux") { wait_until(child, || condition(&process)) } else { sleep(1000) }
}

/// Returns the fields of the file `stat` that follow the name of a process.
fn status(process: &Path) -> Vec<String> {
    let text = std::fs::read_to_string(process.join("stat")).unwrap();
    text.rsplit_once(") ").unwrap().1.split(' ').map(str::to_owned).collect()
}

/// Waits until a command has computed for 300 ms. Most commands print nothing between their start and their report,
/// but the start takes less than a tenth of that time.
fn wait_for_work(child: &mut Child) {
    wait_for_time(child, 30);
}

/// Waits until a command has computed for this many hundredths of a second.
pub fn wait_for_time(child: &mut Child, time: u64) {
    let hundredths = |field: &String| field.parse::<u64>().unwrap();
    wait_for_process(child, |process| status(process)[11..13].iter().map(hundredths).sum::<u64>() >= time);
}

/// Waits until a command handles signals, and its main thread sleeps.
fn wait_until_blocked(child: &mut Child) {
    wait_for_process(child, |process| {
        let threads = std::fs::read_dir(process.join("task")).unwrap().flatten();
        let mut names = threads.filter_map(|thread| std::fs::read_to_string(thread.path().join("comm")).ok());
        names.any(|name| name == "signals\n") && status(process)[0] == "S"
    });
}

pub fn signal_and_wait(child: Child, names: &[&str]) -> Ran {
    signal(&child, names);
    child.wait_with_output().unwrap().into()
}

/// Interrupts a command in the middle of its work.
fn interrupt(mut child: Child, name: &str) -> Ran {
    wait_for_work(&mut child);
    signal_and_wait(child, &[name])
}

#[test]
fn an_interrupted_sweep_reports_the_seeds_that_are_done() {
    for name in ["INT", "TERM"] {
        let ran = interrupt(start(&["sweep", VOTE_NOT_PERSISTED, "--seeds", "0..1000000000", "--jobs", "2"]), name);
        assert_eq!((ran.code, ran.err.as_str()), (130, ""), "{}", ran.out);
        assert_eq!(ran.value("verdict"), "undecided", "{}", ran.out);
        let command = ran.value("repeat");
        let done: u64 = command.rsplit_once("--seeds 0..").unwrap().1.parse().unwrap();
        assert!((1..1_000_000_000).contains(&done), "{command}");
        assert!(ran.out.contains(&format!("interrupted: {done} of 1000000000 seeds were run")), "{}", ran.out);
    }
    // If no seed is complete, the report contains no results, and the suggested command repeats the whole sweep.
    let long = file("long-sweep", raft(r#""run": { "for": "100000000s" }"#));
    let args = ["sweep", &long, "--seeds", "0..4", "--jobs", "1", "--set", "run.events=100000000000"];
    let ran = interrupt(start(&args), "TERM");
    assert_eq!((ran.code, ran.value("verdict")), (130, "undecided"), "{}", ran.out);
    assert!(ran.out.contains("interrupted: 0 of 4 seeds were run") && !ran.out.contains("pass"), "{}", ran.out);
    assert!(ran.value("repeat").contains("--seeds 0..4 "), "{}", ran.out);
    let ran = interrupt(start(&[&args[..], &["--json"]].concat()), "INT");
    let json = ran.json();
    assert_eq!(
        (ran.code, &json["sweep"]["interrupted"], &json["sweep"]["verdict"]),
        (130, &true.into(), &"undecided".into())
    );
}

#[test]
fn an_interrupted_hunt_does_not_pass() {
    let ran = interrupt(start(&["hunt", "raft", "--seeds", "0..1000000000", "--jobs", "1"]), "INT");
    assert_eq!((ran.code, ran.value("verdict")), (130, "undecided"), "{}", ran.out);
    assert!(!ran.out.contains("pass") && ran.out.contains("interrupted"), "{}", ran.out);
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn an_interrupted_search_for_the_cause_draws_no_conclusion() {
    let ran = interrupt(start(&["cause", TWO_LEADERS, "--futures", "5000", "--jobs", "1", "--json"]), "INT");
    assert_eq!((ran.code, &ran.json()["interrupted"]), (130, &true.into()), "{}", ran.err);
    assert!(ran.json()["conclusion"].as_str().unwrap().contains("interrupted"), "{}", ran.out);
}

/// Two signals in quick succession, as terminals and supervisors send them, count as one. A later signal ends the
/// command immediately.
#[test]
fn the_first_interrupt_reports_and_a_second_ends_at_once() {
    let mut child = start(&["sweep", VOTE_NOT_PERSISTED, "--seeds", "0..1000000000", "--jobs", "1"]);
    wait_for_work(&mut child);
    // A stopped process gets both signals when it continues, however long the shell takes to send them.
    let ran = signal_and_wait(child, &["STOP", "INT", "TERM", "CONT"]);
    assert!(ran.code == 130 && ran.value("verdict") == "undecided", "{}", ran.out);
    // A command that waits for a reader of its pipe does not notice the first signal.
    let root = folder("second-signal");
    let pipe = root.join("pipe");
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let mut child = start(&["new", "echo", "--out", pipe.to_str().unwrap()]);
    wait_until_blocked(&mut child);
    let ran = signal_and_wait(child, &["TERM"]);
    assert_eq!((ran.code, ran.out.as_str()), (130, ""));
}

#[test]
fn one_run_that_is_interrupted_says_how_far_it_came() {
    let long = file("long", raft(r#""run": { "for": "100000000s", "events": 100000000000 }"#));
    let ran = interrupt(start(&["run", &long]), "INT");
    assert_eq!((ran.code, ran.value("verdict")), (130, "undecided"), "{}", ran.out);
    assert_eq!(ran.value("repeat"), format!("splitbrain run {long} --seed 0"));
    assert!(ran.out.contains("interrupted at ") && ran.value("clients").contains("succeeded"), "{}", ran.out);
    // An incomplete run has no result, so no file is written.
    let out = folder("interrupted-out");
    let ran = interrupt(start(&["run", &long, "--json", "--out", out.to_str().unwrap()]), "TERM");
    assert_eq!((ran.code, &ran.json()["verdict"]["kind"]), (130, &"undecided".into()));
    assert_eq!(std::fs::read_dir(&out).unwrap().count(), 0);
    let ran = interrupt(start(&["run", &long, "--set", "run.for=1ms", "--seeds", "0..1000000000"]), "INT");
    assert!(ran.code == 130 && ran.err.starts_with("interrupted: none of the seeds 0.."), "{}", ran.err);
}

/// An interrupted run is not compared, neither with its repetition nor with a run without faults.
#[test]
fn what_was_interrupted_is_not_compared() {
    let crash = r#""faults": [ { "crash": { "at": "0s", "target": "n1", "for": "100us" } } ]"#;
    let long =
        file("long-twice", raft(&format!(r#"{crash}, "run": {{ "for": "100000000s", "events": 100000000000 }}"#)));
    for more in ["--twice", "--compare-without-faults"] {
        let ran = interrupt(start(&["run", &long, more]), "INT");
        assert_eq!((ran.code, ran.value("verdict")), (130, "undecided"), "{more}: {}", ran.out);
        let compares = ["nondeterministic", "\ntwice ", "\ncompared "].iter().any(|word| ran.out.contains(word));
        assert!(!compares, "{more}: {}", ran.out);
    }
    let args = ["sweep", &long, "--set", "run.for=1ms", "--seeds", "0..1000000000", "--compare-without-faults"];
    let ran = interrupt(start(&args), "INT");
    assert_eq!((ran.code, ran.value("verdict")), (130, "undecided"), "{}", ran.out);
    assert!(!ran.out.contains("\ncompared "), "{}", ran.out);
}

/// Interrupts an endless trace. Its report is much longer than the buffer of a pipe.
fn interrupted_trace(name: &str) -> Child {
    let long = file(name, raft(r#""run": { "for": "100000000s", "events": 100000000000 }"#));
    let mut child = start(&["trace", &long]);
    wait_for_work(&mut child);
    signal(&child, &["TERM"]);
    child
}

#[test]
fn an_interrupted_trace_shows_what_happened_so_far() {
    let mut child = interrupted_trace("long-trace");
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap);
    assert!(lines.next().unwrap().contains("time      step  node"));
    let last = lines.last().unwrap();
    assert!(last.starts_with("undecided: interrupted at ") || last.contains("too much to record"), "{last}");
    assert_eq!(child.wait().unwrap().code(), Some(130));
}

/// A stopped process gets no processor, as on a very busy machine.
#[test]
fn time_without_a_processor_does_not_cut_a_report_short() {
    let mut child = interrupted_trace("stopped-trace");
    child.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();
    signal(&child, &["STOP"]);
    // This is longer than the time that a command has for its report.
    sleep(2000);
    let ran = signal_and_wait(child, &["CONT"]);
    assert_eq!((ran.code, ran.err.as_str()), (130, ""));
    let last = ran.out.lines().last().unwrap();
    assert!(last.starts_with("undecided: interrupted at "), "{last}");
}

#[test]
fn an_interrupted_trace_that_is_not_read_ends_with_a_whole_line() {
    let mut child = interrupted_trace("unread-trace");
    child.wait().unwrap();
    let ran: Ran = child.wait_with_output().unwrap().into();
    let expected = "interrupted, and standard output is not being read, so the report is incomplete\n";
    assert_eq!((ran.code, ran.err.as_str()), (130, expected));
    assert!(ran.out.ends_with('\n'), "{:?}", ran.out.lines().last());
}

#[test]
fn an_interrupted_search_says_so() {
    let child =
        start(&["explore", LEADER_CRASH, "--requests", "2", "--constraint", "replication", "--states", "100000000"]);
    let ran = interrupt(child, "TERM");
    assert_eq!(ran.code, 130, "{}{}", ran.out, ran.err);
    assert_eq!(ran.value("verdict"), "undecided: interrupted; no violation was found before");
    assert_eq!(ran.value("ended"), "interrupted; the rest is unexplored");
}

#[test]
fn an_interrupted_check_reports_the_files_that_are_done() {
    // The history never ends, because the pipe stays open.
    let root = folder("interrupted-check");
    let pipe = root.join("pipe");
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    for json in [false, true] {
        let more: &[&str] = if json { &["--json"] } else { &[] };
        let child = start(&[&["check", LEGAL, pipe.to_str().unwrap()], more].concat());
        // This returns when the command opens the pipe, so it has checked the first file.
        let mut writer = File::create(&pipe).unwrap();
        writer.write_all(b"{:process 0").unwrap();
        let ran = signal_and_wait(child, &["INT"]);
        assert_eq!(ran.code, 130, "{}", ran.err);
        assert!(ran.err.starts_with("interrupted: ") && ran.err.ends_with("pipe is undecided\n"), "{}", ran.err);
        match json {
            true => assert_eq!(ran.json().as_array().unwrap().len(), 1),
            false => assert!(ran.out.contains("holds"), "{}", ran.out),
        }
    }
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn an_interrupted_chart_says_what_is_kept() {
    let out = folder("interrupted-chart");
    let args = ["chart", "-q", CHART, "--seeds", "0..100000", "--jobs", "1", "--out", out.to_str().unwrap()];
    let ran = interrupt(start(&args), "TERM");
    assert_eq!((ran.code, ran.out.as_str()), (130, ""));
    assert_eq!(ran.err, "interrupted: charts/keys-moved: 0 of 20 points are measured; nothing is kept\n");
    let args = ["chart", "-q", CHART, "--seeds", "0..12", "--jobs", "1", "--out", out.to_str().unwrap()];
    let mut child = start(&args);
    let partial = out.join(".keys-moved.partial");
    wait_until(&mut child, || partial.exists());
    let ran = signal_and_wait(child, &["INT"]);
    if ran.code == 130 {
        let says = " of 20 points are measured and kept in ";
        assert!(ran.err.contains(says) && ran.err.contains("keys-moved.partial; the same command"), "{}", ran.err);
    }
    let whole = splitbrain(&args);
    assert!(whole.code < 2 && !partial.exists(), "{}", whole.err);
}
