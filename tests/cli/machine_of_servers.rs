//! The machine model from the command line: `exec`, threads that spin, the set-up, clocks and the page cache.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::folder;
use crate::shards::run;
use serde_json::{Value, json};
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

/// Prints one line for each question to the kernel.
const QUESTIONS: &str = r#"
import fcntl, os, struct, threading, time
from socket import *
def ask(call, *arguments):
    try: print(call.__name__, call(*arguments))
    except OSError as error: print(call.__name__, error.strerror)
def soon(call, *arguments):
    threading.Timer(0.05, call, arguments).start()

door, guest = socket(), socket()
door.bind(("127.0.0.1", 0))
address = door.getsockname()
ask(guest.connect, address)
door.listen()
ask(guest.connect, address)
host = door.accept()[0]
ask(guest.getsockopt, IPPROTO_TCP, TCP_INFO, 1)
soon(door.shutdown, SHUT_RD)
ask(door.accept)

file = os.open("file", os.O_RDWR | os.O_CREAT)
ask(os.pwritev, file, [b"01234", b"56789"], 0, os.RWF_DSYNC)
ask(os.sendfile, host.fileno(), file, 2, 3)
soon(host.send, b"late")
ask(guest.recv, 7, MSG_PEEK | MSG_WAITALL)
ask(guest.recv, 7)
[end.close() for end in (host, guest, door)]
ask(socket().bind, address)

os.utime(file, (5, 7))
ask(os.path.getmtime, "file")
fcntl.flock(file, fcntl.LOCK_SH)
soon(os.close, file)
ask(fcntl.flock, open("file"), fcntl.LOCK_EX)

left, right = socketpair()
left.setsockopt(SOL_SOCKET, SO_RCVTIMEO, struct.pack("ll", 0, 50000))
right.send(b"part")
ask(left.recv, 9, MSG_WAITALL)
ask(left.recv, 9)
ask(os.read, os.pipe()[1], 1)
"#;

const SPINNER: &str = r#"
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
volatile long done, rounds;
void *poll_flag(void *none) { while (!done) rounds += STEP; return none; }
int main(int count, char **words) {
    pthread_t thread;
    dprintf(1, "once\n");
    pthread_create(&thread, 0, poll_flag, 0);
    usleep(5000);
    done = count == 1;
    pthread_join(thread, 0);
    printf("%ld\n", rounds);
}
"#;

#[test]
#[ignore = "needs Python and user namespaces"]
fn calls_have_the_results_of_linux() {
    let here = folder("machine-questions");
    std::fs::write(here.join("questions.py"), QUESTIONS).unwrap();
    let ours = run(&here, "exec python3 questions.py");
    assert!(ours.code == 0 && !here.join("file").exists(), "{}", ours.err);

    let linux = Command::new("python3").arg("questions.py").current_dir(&here).output().unwrap();
    assert_eq!(ours.out, String::from_utf8(linux.stdout).unwrap());
}

#[test]
#[ignore = "needs a C compiler and user namespaces"]
fn a_thread_that_spins_lets_the_others_run_and_the_run_repeats() {
    let here = folder("machine-spin");
    std::fs::write(here.join("spin.c"), SPINNER).unwrap();
    for step in ["-DSTEP=0", "-DSTEP=1"] {
        assert!(Command::new("cc").args(["-pthread", step, "spin.c"]).current_dir(&here).status().unwrap().success());
        let [first, second] = [(); 2].map(|()| run(&here, "exec --patience 1s ./a.out"));
        assert_eq!((first.code, first.out.lines().count(), &first.out), (0, 2, &second.out), "{}", first.err);

        let stuck = run(&here, "exec --patience 1s ./a.out forever");
        assert!(
            stuck.code == 4 && stuck.err.contains("thread 2") && stuck.err.contains("`poll_flag`"),
            "{}",
            stuck.err
        );
    }
}

#[test]
#[ignore = "needs user namespaces"]
fn exec_finds_a_failing_order_and_repeats_it() {
    let here = folder("machine-race");
    std::fs::write(here.join("race"), "echo 0 >code & echo 9 >code; wait; exit $(cat code)").unwrap();
    let found = run(&here, "exec --seeds 0..200 -- sh race");
    let repeat = found.err.split("repeat: splitbrain ").nth(1).expect(&found.err);
    assert_eq!((found.code, run(&here, repeat.trim()).code), (9, 9));
}

/// Runs a shell script as a server, and returns the exit code and the logs.
fn logs(name: &str, script: &str, mut config: Value, faults: Value) -> (i32, String) {
    config["command"] = json!(["sh", "-c", format!("echo up; {script}; sleep 999")]);
    config["ready"] = json!({ "log": "^up" });
    config["driver"] = json!(["sh", "-c", r#"while read line; do echo '{"type":"ok","value":null}'; done"#]);
    let scenario = json!({
        "about": name, "protocol": "servers", "nodes": 1, "config": config, "faults": faults,
        "workload": { "clients": 1, "operations": 1 }, "run": { "for": "50s", "read_back": false },
    });

    let here = folder(name);
    std::fs::write(here.join("it.json"), scenario.to_string()).unwrap();
    let ran = run(&here, "run it.json --show logs");
    (ran.code, ran.err)
}

#[test]
#[ignore = "needs user namespaces"]
fn no_fault_hits_the_set_up_and_its_files_are_durable() {
    let config = json!({ "setup": "sh -c 'sleep 20; echo prepared >state'", "cluster_setup": "echo initiated" });
    let crash = json!([{ "crash": { "at": "1s", "target": "n1", "for": "1s" } }]);
    let (_, log) = logs("machine-setup", "cat state", config, crash);
    assert_eq!([log.matches("logs: prepared").count(), log.matches("initiated").count()], [2, 1], "{log}");

    let (code, log) = logs("machine-bad-setup", "true", json!({ "setup": "sh -c 'echo broken; exit 3'" }), json!([]));
    assert!(code == 2 && log.contains("`setup` exits with code 3") && log.contains("| broken"), "{log}");
}

#[test]
#[ignore = "needs user namespaces"]
fn a_jump_of_the_clock_does_not_shorten_a_sleep() {
    let jump = json!([{ "clock": { "at": "2s", "target": "n1", "change": { "jump": "40s" } } }]);
    let (_, log) = logs("machine-jump", "sleep 7; date +second=%S", json!({}), jump);
    assert!(log.contains("second=47"), "{log}");
}

#[test]
#[ignore = "needs user namespaces"]
fn a_crash_spares_what_is_old_enough() {
    let script = "echo found $(ls | wc -l) files; touch $(seq 30)";
    for (age, survives) in [("30s", true), ("60s", false)] {
        let crash = json!([{ "crash": { "at": "40s", "target": "n1", "for": "1s" } }]);
        let (_, log) = logs("machine-write-back", script, json!({ "write_back": age }), crash);
        assert_eq!((log.matches("found").count(), log.contains("found 30 files")), (2, survives), "{log}");
    }
}

#[test]
#[ignore = "needs user namespaces"]
fn the_page_cache_of_a_program_survives_a_kill_but_not_a_crash() {
    let here = folder("machine-page-cache");
    for (fault, sync, survives) in [("kill", "", true), ("crash", "", false), ("crash", "sync .", true)] {
        let script = format!("#!/bin/sh\necho found $(ls | wc -l) files >&2; touch $(seq 30); {sync}\n");
        std::fs::write(here.join("node"), script + crate::supervised::NODE).unwrap();
        std::fs::set_permissions(here.join("node"), PermissionsExt::from_mode(0o755)).unwrap();

        let faults = json!([{ fault: { "at": "1s", "target": "n1", "for": "100ms" } }]);
        let options = "-w echo --bin ./node --node-count 1 --time-limit 2 --log-stderr --set config.page_cache=true";
        let ran = run(&here, &format!("maelstrom {options} --set faults={faults}"));
        assert_eq!((ran.code, ran.err.contains("found 30 files")), (0, survives), "{fault}: {}{}", ran.out, ran.err);
    }
}
