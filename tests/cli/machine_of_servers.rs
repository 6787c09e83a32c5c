//! The machine model from the command line: `exec`, threads that spin, the set-up, clocks and the page cache.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::folder;
use crate::shards::run;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

const PROBES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/linux");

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
    std::fs::copy(format!("{PROBES}/calls.py"), here.join("calls.py")).unwrap();
    let ours = [0, 1, 2].map(|seed| run(&here, &format!("exec --seed {seed} python3 calls.py")));
    assert!(!here.join("locked").exists());

    let linux = Command::new("python3").arg("calls.py").current_dir(&here).output().unwrap();
    for ours in ours {
        assert_eq!((ours.code, &*ours.out), (0, &*String::from_utf8_lossy(&linux.stdout)), "{}", ours.err);
    }
}

#[test]
#[ignore = "needs a C compiler and user namespaces"]
fn a_thread_that_spins_lets_the_others_run_and_the_run_repeats() {
    let here = folder("machine-spin");
    std::fs::write(here.join("spin.c"), SPINNER).unwrap();
    for step in ["-DSTEP=0", "-DSTEP=1", "-DSTEP=getppid()"] {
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

#[test]
#[ignore = "needs user namespaces"]
fn exec_takes_only_the_input_that_its_program_wants() {
    let pipeline = |text: &str| {
        let output = Command::new("sh").args(["-c", text, env!("CARGO_BIN_EXE_splitbrain")]).output().unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    assert_eq!(pipeline(r#"yes | "$0" exec -- sh -c 'read word; sleep 5; echo $word'"#), "y\n");
    assert_eq!(pipeline(r#"seq 100000 | "$0" exec -- cksum"#), pipeline("seq 100000 | cksum"));
}

/// Runs a shell script as a server, and returns the exit code and the logs.
fn logs(name: &str, script: &str, mut config: Value, faults: Value) -> (i32, String) {
    config["command"] = json!(["sh", "-c", format!("echo up; {script}; sleep 999")]);
    logs_of_seed(name, config, &faults, 0)
}

fn logs_of_seed(name: &str, mut config: Value, faults: &Value, seed: u64) -> (i32, String) {
    config["ready"] = json!({ "log": "^up" });
    config["driver"] = json!(["sh", "-c", r#"while read line; do echo '{"type":"ok","value":null}'; done"#]);
    let scenario = json!({
        "about": name, "protocol": "servers", "nodes": 1, "config": config, "faults": faults,
        "workload": { "clients": 1, "operations": 1, "mix": { "get": 1 } },
        "run": { "for": "50s", "read_back": false },
    });

    let here = folder(name);
    std::fs::write(here.join("it.json"), scenario.to_string()).unwrap();
    let ran = run(&here, &format!("run it.json --show logs --seed {seed}"));
    (ran.code, ran.err)
}

/// Runs two functions of `disks.py`, at the first start and at the second. Returns what any of the seeds has found.
fn findings(functions: [&str; 2], mut config: Value, faults: Value, seeds: u64) -> String {
    let [first, second] = functions.map(|function| json!(["python3", "-S", format!("{PROBES}/disks.py"), function]));
    (config["command"], config["restart"]) = (first, json!({ "command": second }));

    let mut all = BTreeSet::new();
    for seed in 0..seeds {
        let (_, log) = logs_of_seed(&format!("machine-{}", functions[0]), config.clone(), &faults, seed);
        all.extend(log.lines().filter_map(|line| Some(line.split_once("found ")?.1.to_owned())));
    }
    Vec::from_iter(all).join(" ")
}

/// The letters are the old and the new content of each page.
#[test]
#[ignore = "needs Python and user namespaces"]
fn a_power_failure_can_leave_all_that_linux_can_and_nothing_else() {
    let crash = json!([{ "crash": { "at": "12s", "target": "n1", "for": "1s" } }]);
    assert_eq!(
        findings(["change", "inspect"], json!({}), crash, 24),
        "attribute=set dsync=nn dsync=on exchange=lr exchange=rl fifo=f msync=nn msync=on same-boot=False \
         socket=EADDRINUSE tmpfile=t torn=nn torn=no torn=on torn=oo"
    );

    // ext4 commits its journal after five seconds.
    let on_ext4 = |time: &str, seeds| {
        let crash = json!([{ "crash": { "at": time, "target": "n1", "for": "1s" } }]);
        findings(["change_on_ext4", "inspect_on_ext4"], json!({ "file_system": "ext4" }), crash, seeds)
    };
    assert_eq!(on_ext4("3s", 16), "moved=ENOENT moved=m replaced=\\x00 replaced=n replaced=o");
    assert_eq!(on_ext4("7s", 4), "moved=m replaced=n");
}

#[test]
#[ignore = "needs Python and user namespaces"]
fn a_full_disk_has_only_the_reserved_room() {
    let full = json!([{ "disk-full": { "at": "2s", "target": "n1", "for": "10s" } }]);
    assert_eq!(findings(["fill_the_disk"; 2], json!({}), full, 1), "free=0 other=ENOSPC reserved=1");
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
fn a_crash_keeps_what_its_keys_say() {
    let script = "echo found $(ls | wc -l) $(cat * | wc -c); echo x >a; echo x >b";
    for file_system in ["journaled", "posix"] {
        let states = |mut crash: Value| {
            (crash["at"], crash["target"], crash["for"]) = (json!("1s"), json!("n1"), json!("0s"));
            let command = json!(["sh", "-c", format!("echo up; {script}; sleep 999")]);
            let config = json!({ "command": command, "file_system": file_system });
            BTreeSet::from_iter((0..8).map(|seed| {
                let (_, log) = logs_of_seed("machine-choice", config.clone(), &json!([{ "crash": crash }]), seed);
                log.split("logs: found ").nth(2).expect(&log)[..3].to_owned()
            }))
        };

        assert_eq!(Vec::from_iter(states(json!({ "unsynced": "lost" }))), ["0 0"]);
        assert!(states(json!({ "choice": "metadata" })).iter().all(|state| state.starts_with('2')));
        assert!(states(json!({})).len() > 1);
    }
}

#[test]
#[ignore = "needs user namespaces"]
fn a_crash_during_a_sync_can_keep_a_part_unless_the_disk_stalls() {
    let script = "echo up; echo found $(wc -c <f); sleep 1; echo later >f; sync f; sleep 999";
    let config = json!({ "command": ["sh", "-c", script], "files": { "f": "old" } });
    let sizes = |fault_of_disk: Value| {
        let faults = json!([fault_of_disk, { "crash": { "at": "1500ms", "target": "n1", "for": "1s" } }]);
        String::from_iter(BTreeSet::from_iter((0..24).filter_map(|seed| {
            let (_, log) = logs_of_seed("machine-slow-sync", config.clone(), &faults, seed);
            log.split("logs: found ").nth(2).expect(&log).chars().next()
        })))
    };

    assert_eq!(sizes(json!({ "disk-slow": { "at": "500ms", "for": "2s", "target": "n1", "sync": "1s" } })), "036");
    assert_eq!(sizes(json!({ "disk-stall": { "at": "500ms", "for": "2s", "target": "n1" } })), "3");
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
