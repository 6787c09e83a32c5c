//! Servers that have misled the hunt or `replay`: races, wrong fixes, a new loss behind a known one, and failed starts.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::hunts_of_servers::{json_of, records};
use super::inspection_of_servers::shell;
use super::servers::Project;
use super::{Ran, program};
use serde_json::{Value, json};
use std::process::Stdio;

const CACHE: &str = include_str!("servers/subtle/cache.c");
const CHECKPOINTS: &str = include_str!("servers/subtle/checkpoints.c");
const RECORD: &str = "hunt s.json --no-shrink --seeds 100..200 --failures found";

fn store(name: &str, source: &str, flags: &str) -> Project {
    let scenario = json!({
        "protocol": "servers", "nodes": 1,
        "config": { "command": "./store", "driver": "./store driver", "operations": ["get", "put"] },
        "disk": { "sync": "1ms" }, "workload": { "clients": 3, "keys": 3, "think": ["0s", "200ms"] },
    });
    let project = Project::of(&format!("subtle {name}"), scenario, json!({}));
    std::fs::write(project.0.join("net.h"), include_str!("servers/subtle/net.h")).unwrap();
    std::fs::write(project.0.join("store.c"), source).unwrap();
    build(&project, flags);
    project
}

fn build(project: &Project, flags: &str) {
    shell(project, &format!("cc -g -o store store.c -pthread {flags}"));
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn the_hunt_finds_a_race_in_memory_with_one_node() {
    let project = store("race", CACHE, "");
    for first in (0..5).map(|block| block * 1000) {
        let report =
            project.expect(&format!("hunt s.json --no-shrink --seeds {first}..{}", first + 60), 1, "threads  ");
        assert!(report.contains(r#"log "cache miss for key" in get < serve"#), "{report}");
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_race_is_fixed_only_by_its_right_fix_and_never_excluded() {
    let project = store("race fixes", CACHE, "");
    project.expect(RECORD, 1, "new        found/");
    for flags in ["-DLOG", "-DWRONG"] {
        build(&project, flags);
        project.expect("replay found", 1, "still fails");
    }
    build(&project, "-DRIGHT");
    project.expect("replay found", 0, "makes races likelier, but excludes none");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_fix_that_moves_the_window_or_makes_the_code_rarer_is_none() {
    let project = store("checkpoints", CHECKPOINTS, "");
    project.expect(RECORD, 1, "it needs the loss of `state`");

    build(&project, "-DLATE");
    let report = project.expect("replay found", 1, "sync state in checkpoint");
    let repeat = report.lines().find_map(|line| line.strip_prefix("  repeat   splitbrain ")).unwrap();
    let repeated = program().current_dir(&project.0).args(shlex::split(repeat).unwrap()).output().unwrap();
    assert_eq!(Ran::from(repeated).code, 1, "{repeat}");

    build(&project, "-DEVERY=1000");
    project.expect("replay found", 1, "still fails");
    build(&project, "-DEVERY=1000000");
    project.expect("replay found --search 20", 4, " in checkpoint < main` again");

    build(&project, "-DRIGHT -DOMITS=40");
    project.expect("replay found", 1, "still fails");

    build(&project, "-DRIGHT");
    let report = project.expect("replay found --search 20 --verbose", 0, "sync state.tmp in checkpoint < main");
    assert!(report.contains("  tried    ") && !report.contains('%'), "{report}");
    project.expect("replay found --search 2", 4, "may decide");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn an_interrupted_replay_says_how_far_it_has_come() {
    let project = store("interrupt", CHECKPOINTS, "");
    project.expect(RECORD, 1, "new        found/");
    build(&project, "-DRIGHT");

    let mut replay = program();
    replay.current_dir(&project.0).args(["replay", "found", "--search", "100000"]);
    let mut child = replay.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let progress = std::io::BufRead::lines(std::io::BufReader::new(child.stderr.as_mut().unwrap()));
    assert!(progress.map(Result::unwrap).any(|line| line.contains(" pairs near the failure tried, in ")));

    shell(&project, &format!("kill -INT {}", child.id()));
    let Ran { code, out, .. } = child.wait_with_output().unwrap().into();
    assert!(code == 130 && out.contains("cannot tell") && out.contains(" places near the failure"), "{out}");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_known_loss_hides_no_loss_of_another_file() {
    let project = store("known", CHECKPOINTS, "");
    project.expect(RECORD, 1, "new        found/");
    let night = "hunt s.json --all --no-shrink --seeds 200..220 --failures found --allow-known";
    assert!(!project.expect(night, 0, "\nongoing    ").contains("\nnew        "));

    build(&project, "-DSKIPS_SYNCS");
    // Standard error follows, with the state of each file.
    let output = project.expect(&format!("{night} --json"), 1, "\nnew        found/");
    let report: Value = serde_json::Deserializer::from_str(&output).into_iter().next().unwrap().unwrap();
    for failure in report["failures"].as_array().unwrap() {
        let is_old = failure["cause"]["files"].as_array().is_some_and(|files| files.contains(&json!("state")));
        assert_eq!(failure["state"], if is_old { "ongoing" } else { "new" }, "{failure}");
        assert!(is_old || failure["cause"]["files"] == json!(["wal"]), "{failure}");
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_run_with_many_strikes_is_the_run_of_a_scenario_that_declares_them() {
    let project = store("declared", CHECKPOINTS, "-DRIGHT");
    let report = json_of(&project, "hunt s.json --seeds 0..12 --results stored", 0);
    assert!(report["places"]["strikes"].as_u64().unwrap() > 5 * 12, "{report}");

    let records = records(&project);
    let short = Vec::from_iter(records.iter().filter(|record| record["result"]["plan"] == "short runs"));
    assert!(short.len() > 6);
    for record in short {
        let job = &record["result"]["job"];
        let fixed = ["run.after_faults=0s", "run.survivors=all", "config.reads_from=0s"].map(str::to_owned);
        let own = [format!("run.for={}", job["edit"]["length"]), format!("faults={}", job["edit"]["faults"])];

        let mut run = program();
        run.current_dir(&project.0).args(["run", "s.json", "--json", "--swarm", "--only-plan", "calm"]);
        run.arg(format!("--seed={}", job["seed"])).args(fixed.iter().chain(&own).map(|it| format!("--set={it}")));
        assert_eq!(Ran::from(run.output().unwrap()).json()["digest"], record["digest"], "{job}");
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_service_that_may_exit_waits_for_its_database() {
    let project = Project::of("order", json!({}), json!({}));
    std::fs::write(project.0.join("order.yaml"), include_str!("servers/subtle/order.yaml")).unwrap();
    project.expect("run order.yaml", 0, "the server on n2 ends by itself");
    project.expect(r#"hunt order.yaml --seeds 0..6 --set config.cluster_setup="true""#, 0, "6 ran");
    project.expect("run order.yaml --set expect.except=[]", 2, "ConnectionRefusedError");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_failed_start_names_the_calls_that_were_refused() {
    let source = "#include <sys/syscall.h>\n#include <unistd.h>\n\
        int main(void) { long context = 0; syscall(SYS_io_setup, 1, &context);\n\
        for (int calls = 0; calls < LATER; calls++) sleep(0), usleep(1);\n\
        return 3; }";
    let project = store("refused", source, "-DLATER=0");
    project.expect("run s.json", 4, "refused its calls of `io_setup`");

    // This program has done without the call, so the exit is its own.
    build(&project, "-DLATER=200");
    project.expect("run s.json", 2, "refused its calls of `io_setup`");
}
