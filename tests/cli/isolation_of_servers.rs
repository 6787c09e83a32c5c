//! A program gets only what it needs, and only the command line can give it more.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::inspection_of_servers::shell;
use crate::servers::Project;
use crate::supervised::NODE;
use crate::{Ran, program};
use serde_json::{Value, json};
use std::os::unix::fs::PermissionsExt;

const SECRET: &str = "made-up-4711";
const NO_NAMESPACES: &str = "--set config.isolate=false";
const NO_SUPERVISOR: &str = "--set config.supervise=false";

fn scenario() -> Value {
    json!({
        "protocol": "maelstrom", "nodes": 1, "config": { "bin": "./node", "workload": "echo" },
        "workload": { "clients": 1, "think": "200ms" }, "run": { "for": "1s" },
    })
}

/// Returns a project with a Maelstrom program that runs these lines of shell first.
fn echo(name: &str, first: &str, changes: Value) -> Project {
    Project::of(name, scenario(), changes).with("node", &format!("{first}\n{NODE}"))
}

/// Returns a project whose program leaves the file `started` in it, if it can. It then fails.
fn escaping(name: &str, changes: Value) -> Project {
    Project::of(name, scenario(), changes).with("node", r#"touch "${0%/*}/started"; read -r line; echo wrong"#)
}

fn has_started(project: &Project) -> bool {
    std::fs::remove_file(project.0.join("started")).is_ok()
}

fn with_secret(project: &Project, command: &str) -> Ran {
    let mut program = program();
    program.env("MY_TOKEN", SECRET).env("JAVA_HOME", "/inherited");
    program.current_dir(&project.0).args(command.split(' ')).output().unwrap().into()
}

/// Runs a command that splitbrain has printed.
fn printed(project: &Project, line: &str) -> Ran {
    let words = line.split_whitespace().skip_while(|word| !word.ends_with("splitbrain")).skip(1);
    program().current_dir(&project.0).args(words).output().unwrap().into()
}

#[test]
#[ignore = "needs namespaces"]
fn every_program_inherits_the_same_few_variables() {
    const TELL: &str = r#"echo "sees [$MY_TOKEN] [$JAVA_HOME] [$GIVEN]" >&2"#;
    let project = echo("variables", TELL, json!({ "config": { "env": { "GIVEN": "yes" } } })).with("tell", TELL);
    let server = json!({
        "protocol": "servers", "nodes": 1, "run": { "for": "100ms" },
        "config": { "command": "./tell", "environment": { "GIVEN": "yes" } },
    });
    std::fs::write(project.0.join("server.json"), server.to_string()).unwrap();

    let unsupervised = [NO_SUPERVISOR, NO_NAMESPACES].map(|option| format!("trace s.json {option}"));
    let supervised = ["trace s.json", "run server.json", "exec env GIVEN=yes ./tell", "inspect s.json -- ./tell"];
    for command in supervised.into_iter().chain(unsupervised.iter().map(String::as_str)) {
        let Ran { out, err, .. } = with_secret(&project, command);
        assert!(format!("{out}{err}").contains("sees [] [/inherited] [yes]"), "{command}:\n{out}{err}");
    }
}

#[test]
#[ignore = "needs namespaces"]
fn a_core_file_is_private_and_has_no_secret() {
    let project = echo("core", "", json!({}));
    assert_eq!(with_secret(&project, "inspect s.json --out inside").code, 0);

    let core = project.0.join("inside/n1/core.1000");
    assert_eq!(core.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    let memory = String::from_utf8_lossy(&std::fs::read(core).unwrap()).into_owned();
    assert!(memory.contains("JAVA_HOME=/inherited") && !memory.contains(SECRET));
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_server_reaches_no_pipe_and_no_device_of_the_host() {
    // The test makes both itself, and holds their other ends.
    const HOST: &str = r#"
import json, os, select, subprocess, sys
os.mkfifo("my.fifo")
pipe, (terminal, device) = os.open("my.fifo", os.O_RDWR), os.openpty()
mounts = json.dumps({"/mnt/pipe": "my.fifo", "/mnt/terminal": os.ttyname(device)})
trace = subprocess.run([sys.argv[1], "trace", "s.json", "--set", "config.mounts=" + mounts], capture_output=True)
print(trace.stdout.count(b"Permission denied"), select.select([pipe, terminal], [], [], 0)[0])
"#;
    let script = "for path in '${here}/my.fifo' /mnt/pipe /mnt/terminal; do echo from inside 1<>\"$path\"; done";
    let config =
        json!({ "command": ["sh", "-c", format!("{script}; echo ready; sleep 1000")], "ready": { "log": "ready" } });
    let scenario = json!({ "protocol": "servers", "nodes": 1, "config": config, "run": { "for": "100ms" } });
    let project = Project::of("pipe", scenario, json!({}));
    let project = project.with("host", &format!("python3 -c '{HOST}' '{}'", env!("CARGO_BIN_EXE_splitbrain")));
    assert_eq!(shell(&project, "./host"), "3 []\n");
}

#[test]
fn no_command_runs_a_file_that_weakens_the_isolation() {
    let project = escaping("commands", json!({ "config": { "isolate": false } }));
    for command in [
        "run",
        "sweep",
        "hunt",
        "shrink",
        "trace",
        "view",
        "cause",
        "lint",
        "play",
        "inspect",
        "pack",
        "replay",
        "profile",
        "nines --mtbf 30d --mttr 1h",
        "chart --vary loss=0,0.1 --measure availability",
    ] {
        project.expect(&format!("{command} s.json"), 2, NO_NAMESPACES);
    }

    // Without the supervisor, a program still has no network.
    project.expect(&format!("run s.json {NO_SUPERVISOR}"), 2, NO_NAMESPACES);
    project.expect("replay s.json --set nodes=2", 2, "changes no scenario");
    assert!(project.expect("validate s.json", 0, "valid").contains(NO_NAMESPACES));
    assert!(!has_started(&project));

    project.expect(&format!("run s.json {NO_NAMESPACES}"), 1, "not a JSON object");
    assert!(has_started(&project));
}

#[test]
#[ignore = "needs namespaces"]
fn no_part_of_a_file_can_weaken_the_isolation() {
    let weak = json!({ "supervise": false });
    let restart = json!({ "crash": { "at": "10ms", "for": "10ms", "target": "n1", "config": weak } });
    for changes in [
        json!({ "config": weak }),
        weak.clone(),
        json!({ "node_config": { "n1": weak } }),
        json!({ "faults": [restart] }),
    ] {
        let project = escaping("parts", changes);
        project.expect("run s.json", 2, NO_SUPERVISOR);
        assert!(!has_started(&project));
    }

    let project = escaping("experiments", json!({}));
    let save = |name: &str, file: Value| std::fs::write(project.0.join(name), file.to_string()).unwrap();
    for (key, value) in [
        ("x", json!({ "name": "x", "points": [{ "at": 0, "set": { "config.supervise": false } }] })),
        ("series", json!([{ "name": "weak", "set": { "config.supervise": false } }])),
    ] {
        let mut experiment = json!({
            "question": "x", "scenario": scenario(), "metric": "availability", "seeds": "0..2",
            "x": { "name": "loss", "path": "network.loss", "values": [0] },
        });
        experiment[key] = value;
        save("e.json", experiment);
        project.expect("chart e.json", 2, NO_SUPERVISOR);
        project.expect("validate e.json", 0, "valid");
        assert!(!has_started(&project));
    }

    let mut weakened = scenario();
    weakened["config"]["supervise"] = json!(false);
    weakened["expect"] = json!({ "violates": "follows-protocol" });
    save("weak.json", weakened);
    let claim = json!({
        "sentence": "x", "gloss": "x", "origin": "x", "implies": "x", "explanation": "x", "chinese": "x", "source": "x",
        "verdict": "false", "counterexamples": [{ "scenario": "weak.json" }],
    });
    save("claim.json", claim);
    project.expect("claims claim.json --json", 2, NO_SUPERVISOR);
    assert!(!has_started(&project));
    project.expect(&format!("claims claim.json --json {NO_SUPERVISOR}"), 0, "");
    assert!(has_started(&project));
}

#[test]
#[ignore = "needs namespaces"]
fn a_stored_run_needs_the_option_again_and_printed_commands_have_it() {
    let project = escaping("stored", json!({}));
    let shard = project.expect(&format!("sweep s.json --seeds 0..1 --shard 1/1 --results r {NO_NAMESPACES}"), 1, "");
    let shrunk = project.expect(&format!("shrink s.json --out small.json {NO_NAMESPACES}"), 0, "written");
    project.expect(&format!("sweep s.json --seeds 0..1 --failures f {NO_NAMESPACES}"), 1, "");
    shell(&project, "cp f/*.json found.json");
    assert!(has_started(&project));

    for command in ["merge r", "run small.json", "run found.json", "replay f"] {
        project.expect(command, 2, NO_NAMESPACES);
        assert!(!has_started(&project), "{command}");
    }
    project.expect(&format!("replay f {NO_NAMESPACES}"), 1, "still fails");

    let merge = shard.split('`').find(|part| part.contains(" merge ")).unwrap();
    let repeat = shrunk.lines().find(|line| line.starts_with("repeat")).unwrap();
    for line in [merge, repeat] {
        let ran = printed(&project, line);
        assert_eq!(ran.code, i32::from(line == merge), "{line}\n{}{}", ran.out, ran.err);
    }

    for kind in ["slurm", "github", "kubernetes"] {
        let job = project.expect(&format!("sweep s.json --shards 2 --emit {kind} {NO_NAMESPACES}"), 0, "");
        let merges = Vec::from_iter(job.lines().filter(|line| line.contains("splitbrain merge ")));
        assert!(!merges.is_empty() && merges.iter().all(|line| line.contains(NO_NAMESPACES)), "{job}");
    }
}
