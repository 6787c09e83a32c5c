//! The scenarios of this crate, a hunt with every plan, and the planted bugs.

use std::process::Command;

/// Runs the program in the folder of this crate. Returns its exit code and its output.
fn ran(args: &[&str]) -> (i32, String) {
    let program = Command::new(env!("CARGO_BIN_EXE_splitbrain-omnipaxos")).args(args).output().expect("it can run");
    let text = [program.stdout, program.stderr].map(|text| String::from_utf8(text).expect("UTF-8")).concat();
    (program.status.code().expect("it ends on its own"), text)
}

/// A shrunk failure has a schedule or a seed of its own. The other scenarios must hold for many seeds.
#[test]
fn every_scenario_is_as_expected() {
    for file in std::fs::read_dir("scenarios").expect("the folder exists") {
        let path = file.expect("it is readable").path().display().to_string();
        let scenario = std::fs::read_to_string(&path).expect("it is readable");
        let is_shrunk = scenario.contains("\"schedule\":") || scenario.contains("\"seed\":");
        let (code, text) = if is_shrunk { ran(&["run", &path]) } else { ran(&["sweep", "--seeds", "0..50", &path]) };
        assert_eq!(code, 0, "{text}");
    }
}

#[test]
fn no_handler_has_hidden_state() {
    let (code, text) = ran(&["lint", "omnipaxos", "--swarm", "--only-plan", "default"]);
    assert_eq!(code, 0, "{text}");
}

#[test]
fn the_search_by_replay_finds_a_misuse() {
    let config = r#"config={ "tick": "50ms", "bugs": ["promise-not-saved"] }"#;
    let (code, text) =
        ran(&["explore", "scenarios/leader-crash.json", "--set", "nodes=2", "--set", config, "--depth", "8"]);
    assert!(code == 1 && text.contains("durable-before-send"), "{text}");
}

/// Each seed has other features, faults and sizes. The sweeps above also run some seeds twice and compare them.
#[test]
fn a_hunt_finds_nothing() {
    let (code, text) = ran(&["hunt", "omnipaxos", "--all", "--no-shrink", "--seeds", "0..500"]);
    assert_eq!(code, 0, "{text}");
}

#[test]
fn every_misuse_is_found() {
    let (_, text) = ran(&["bugs", "omnipaxos", "--starts", "1", "--most", "30", "--no-shrink"]);
    assert!(text.contains("\n1 of 8 bugs need more than 30 seeds"), "{text}");
    // The eighth shows in one of some thousand seeds, because any later entry repairs the gap.
    let run = ["run", "omnipaxos", "--swarm", "--only-plan", "cut-off-leaders", "--seed", "3052"];
    let run = [&run[..], &["--set", "workload.quiet=100ms"]].concat();
    assert_eq!(ran(&run).0, 0);
    let (code, text) = ran(&[&run[..], &["--set", r#"config.bugs=["reconnected-not-called"]"#]].concat());
    assert!(code == 3 && text.contains("stalled"), "{text}");
}
