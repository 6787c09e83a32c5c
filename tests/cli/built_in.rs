//! The scenarios, experiments and claims that are built into the program. The commands run outside of the repository.

use super::{HAPPY_PATH, LEADER_CRASH, Ran, folder, program, splitbrain};
use std::fs;
use std::path::Path;

const OWN: &str = r#"{ "about": "A file on disk", "protocol": "echo", "nodes": 2 }"#;

/// Runs a command in a folder, and requires this exit code. Spaces separate the arguments.
#[track_caller]
fn exits(code: i32, folder: &Path, command: &str) -> Ran {
    let ran: Ran = program().current_dir(folder).args(command.split(' ')).output().unwrap().into();
    assert_eq!(ran.code, code, "{command}: {}{}", ran.out, ran.err);
    ran
}

fn write(folder: &Path, name: &str, content: &str) {
    let path = folder.join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, content).unwrap();
}

#[test]
fn every_form_of_a_name_runs_like_the_file() {
    let here = folder("built-in-forms");
    let of_file = splitbrain(&["run", LEADER_CRASH, "--seed", "42"]);

    // The first run creates the folder `raft/leader-crash`, which must not hide the scenario.
    for name in
        ["raft/leader-crash --out .", "raft/leader-crash.json", "scenarios/raft/leader-crash", "raft/leader-crash"]
    {
        assert_eq!(exits(0, &here, &format!("run {name} --seed 42")).out, of_file.out);
    }
    assert!(here.join("raft/leader-crash/42/verdict.json").is_file());

    let repeat = of_file.value("repeat").strip_prefix("splitbrain ").unwrap();
    assert_eq!(exits(0, &here, repeat).out, of_file.out);
}

#[test]
fn every_command_takes_a_name() {
    let here = folder("built-in-commands");
    for command in [
        "sweep echo/happy-path --seeds 0..2",
        "view echo/happy-path",
        "lint echo/happy-path --seeds 0..1",
        "hunt echo/happy-path --seeds 0..2",
        "shrink paxos/bugs/third-is-quorum-two-values",
        "cause paxos/bugs/no-prepare-phase --futures 2",
        "validate raft/bugs scenarios/echo charts/cap cap claims/58 a-third-is-a-quorum",
        "explain raft/leader-crash",
        "chart echo/happy-path --vary nodes=2,3 --measure throughput --seeds 0..1 --scale 1",
        "chart leader-crash-timeline --scale 1",
        "claims 2",
        "claims claims/60-empty-code",
        "claims scenarios/claims/60-empty-code.json",
    ] {
        exits(0, &here, command);
    }
    exits(1, &here, "trace echo/happy-path --diff paxos/happy-path");
    exits(4, &here, "explore paxos/happy-path --requests 2 --states 10");

    assert!(here.join("output/charts/leader-crash-timeline.svg").is_file());
    assert!(here.join("output/claims/02-paxos-in-five-steps.html").is_file());
}

#[test]
fn a_recorded_failure_replays() {
    let here = folder("built-in-replay");
    exits(1, &here, "sweep raft/happy-path --seeds 0..1 --set expect.leader-within=1ms --failures found");
    assert!(exits(1, &here, "replay found").out.contains("still fails"));
}

#[test]
fn lists_and_folders_equal_those_of_the_repository() {
    let here = folder("built-in-lists");
    let repository = Path::new(env!("CARGO_MANIFEST_DIR"));
    for command in ["list scenarios", "list scenarios paxos --json", "validate echo/", "validate raft"] {
        assert_eq!(exits(0, &here, command).out, exits(0, repository, command).out);
    }
}

#[test]
fn a_file_on_disk_wins_even_if_it_is_broken() {
    for path in ["raft/leader-crash", "raft/leader-crash.json", LEADER_CRASH] {
        let here = folder("built-in-hidden");
        write(&here, path, OWN);
        assert_eq!(exits(0, &here, "validate raft/leader-crash").out, format!("{path}: valid: echo, 2 nodes\n"));
        exits(0, &here, "validate raft/happy-path");

        write(&here, path, "{");
        assert!(exits(2, &here, "run raft/leader-crash").err.contains(path));

        #[cfg(unix)]
        {
            fs::remove_file(here.join(path)).unwrap();
            std::os::unix::fs::symlink("missing", here.join(path)).unwrap();
            assert!(exits(2, &here, "run raft/leader-crash").err.contains("cannot be read"));
        }
    }
}

#[test]
fn a_folder_on_disk_gains_no_built_in_files() {
    let here = folder("built-in-folders");
    write(&here, LEADER_CRASH, OWN);
    assert_eq!(exits(0, &here, "validate scenarios").out.lines().count(), 1);

    let list = exits(0, &here, "list scenarios").out;
    assert!(list.contains("A file on disk") && list.contains(HAPPY_PATH), "{list}");
    assert_eq!(list.matches(LEADER_CRASH).count(), 1);

    exits(0, &here, "new empty-code --out scenarios/claims/60-own.json");
    assert_eq!(exits(0, &here, "claims --json").json()["name"], "60-own");
    assert_eq!(exits(0, &here, "claims 60 --json").json()["name"], "60-own");
    exits(0, &here, "claims 64");
}

#[test]
fn hidden_claims_are_mentioned() {
    let here = folder("built-in-hidden");
    exits(0, &here, "new claims/60 --out scenarios/claims/own.json");
    let ran = exits(0, &here, "claims");
    assert!(ran.err.contains("./scenarios/claims exists, so the built-in files"), "{}", ran.err);
}

#[test]
fn new_copies_a_file_and_never_overwrites() {
    for (name, file, command) in [
        ("raft/leader-crash", LEADER_CRASH, "run"),
        ("cap", "scenarios/charts/cap.json", "chart"),
        ("claims/58", "scenarios/claims/58-a-third-is-a-quorum.json", "claims"),
    ] {
        let here = folder("built-in-copies");
        let original = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(file)).unwrap();
        assert_eq!(exits(0, &here, &format!("new {name}")).out, original);

        let copied = exits(0, &here, &format!("new {name} --out copy.json"));
        assert_eq!(copied.value("splitbrain"), format!("{command} copy.json"));
        exits(0, &here, "validate copy.json");

        assert!(exits(2, &here, "new echo/happy-path --out copy.json").err.contains("not overwriting"));
        assert_eq!(fs::read_to_string(here.join("copy.json")).unwrap(), original);
    }
}

#[test]
fn a_wrong_name_gets_advice() {
    let here = folder("built-in-mistakes");
    for (command, advice) in [
        ("run raft/leader-crsh", "did you mean `raft/leader-crash`?"),
        ("run scenarios/raft/leader-crsh.json", "did you mean `raft/leader-crash`?"),
        ("run ./scenarios/raft/leader-crash.json", "did you mean `raft/leader-crash`?"),
        ("run leader-crash", "`FOLDER/leader-crash`, with one of the folders compare-and-swap-lock, "),
        ("run bit-rot", "did you mean `file-system/bit-rot`?"),
        ("new raft/leader-crsh", "did you mean `raft/leader-crash`?"),
        ("explain raft/leader-crsh", "did you mean `raft/leader-crash`?"),
        ("sweep raft/bgus", "did you mean `raft/bugs`?"),
        ("chart failover-tim", "did you mean `charts/failover-time`?"),
        ("claims casandra", "did you mean `cassandra`?"),
        ("run rafft", "did you mean the protocol `raft`?"),
        ("run raft/bugs", "is a folder"),
        ("run charts/cap", "this is an experiment"),
        ("new raft/leader-crash --experiment", "omit --experiment"),
    ] {
        let ran = exits(2, &here, command);
        assert!(ran.err.contains(advice), "{command}: {}", ran.err);
    }
}
