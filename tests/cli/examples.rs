//! Runs the examples as separate programs. Every command must work for a protocol that is not part of splitbrain.

// The tests in the examples run here too.
#[expect(dead_code, reason = "a program's main")]
#[path = "../../examples/echo.rs"]
mod echo;
#[expect(dead_code, reason = "a program's main")]
#[path = "../../examples/mirror.rs"]
mod mirror;
#[expect(dead_code, reason = "a program's main")]
#[path = "../../examples/own_family.rs"]
mod own_family;

use std::path::Path;
use std::process::{Command, Output};

pub fn example(name: &str, args: &[&str]) -> (i32, String, String) {
    example_with_seed(name, args, "")
}

/// Runs an example. `cargo test` has built it in a folder next to the program.
fn example_with_seed(name: &str, args: &[&str], seed: &str) -> (i32, String, String) {
    let folder = Path::new(env!("CARGO_BIN_EXE_splitbrain")).parent().expect("programs lie in a folder");
    let path = folder.join("examples").join(name).with_extension(std::env::consts::EXE_EXTENSION);
    let Output { status, stdout, stderr } = Command::new(&path)
        .args(args)
        .env("SPLITBRAIN_SEED", seed)
        .output()
        .unwrap_or_else(|error| panic!("{}: {error}; `cargo test` builds it", path.display()));
    let text = |bytes| String::from_utf8(bytes).expect("output is UTF-8");
    (status.code().unwrap_or(-1), text(stdout), text(stderr))
}

fn scenario(name: &str, protocol: &str) -> String {
    let folder = crate::folder(name);
    let path = folder.join("scenario.json").to_string_lossy().into_owned();
    let (code, _, err) = example(name, &["new", protocol, "--out", &path]);
    assert_eq!((code, err.as_str()), (0, ""));
    path
}

#[test]
fn a_protocol_for_a_known_family_has_every_command() {
    let path = scenario("echo", "relay");
    for args in
        [&["run"][..], &["sweep", "--seeds", "0..20", "--set", "plan=rolling-restart"], &["trace"], &["validate"]]
    {
        let (code, out, err) = example("echo", &[args, &[&path]].concat());
        assert_eq!(code, 0, "{args:?}: {out}{err}");
    }
    let (_, listed, _) = example("echo", &["list", "protocols"]);
    assert!(listed.contains("relay") && listed.contains("raft"), "{listed}");
    let (code, _, err) = example("echo", &["run", &path, "--set", "config.repeat=0s"]);
    assert!(code == 2 && err.contains("0s would repeat without end"), "{err}");
    let (code, _, err) = example("echo", &["explore", &path]);
    assert!(code == 2 && err.contains("explore does not support relay"), "{err}");
}

#[test]
fn the_planted_bug_of_the_documentation_is_found() {
    let path = scenario("mirror", "mirror");
    let (code, out, _) = example("mirror", &["sweep", &path, "--seeds", "0..100"]);
    assert_eq!(code, 0, "{out}");
    let bug = r#"config.bugs=["answers-the-latest"]"#;
    let (code, out, _) = example("mirror", &["sweep", &path, "--seeds", "0..100", "--set", bug]);
    assert!(code == 1 && out.contains("faithful-echo"), "{out}");

    // The trace names the step in which `makes` has returned true. That step gives the wrong answer.
    let (_, out, _) = example("mirror", &["trace", &path, "--set", bug]);
    let last: Vec<&str> = out.lines().rev().take(8).collect();
    assert!(last.iter().any(|line| line.ends_with("planted bug answers-the-latest takes effect")), "{last:#?}");
}

#[test]
fn a_mistake_in_a_family_of_ones_own_is_found() {
    let path = scenario("own_family", "tickets");
    let (code, out, _) = example("own_family", &["sweep", &path, "--seeds", "0..50"]);
    assert_eq!(code, 0, "{out}");
    let bug = r#"config.bugs=["not-awaited"]"#;
    let (code, out, _) =
        example("own_family", &["run", &path, "--seeds", "0..50", "--set", bug, "--set", "disk.sync=10ms"]);
    assert!(code == 1 && out.contains("unique-tickets"), "{out}");
    let (_, explained, _) = example("own_family", &["explain", "unique-tickets"]);
    assert!(explained.contains("no ticket is handed out for two requests"), "{explained}");
}

#[test]
fn a_profile_works_for_a_protocol_and_a_family_of_the_user() {
    for (name, protocol) in [("mirror", "mirror"), ("own_family", "tickets")] {
        let out = crate::scratch::of_test().join(format!("profile-of-{name}"));
        let args = ["profile", protocol, "--seeds", "0..2", "--scale", "1", "--out", out.to_str().unwrap()];
        let (code, printed, err) = example(name, &args);
        assert!(code == 0 && printed.contains("crashed nodes     at "), "{printed}{err}");
        let csv = std::fs::read_to_string(out.join("profile.csv")).unwrap();
        assert!(csv.contains(",crashes,0,availability,2,1,") && csv.contains(&format!("{name} run {protocol} --seed")));
    }
}

#[test]
fn nines_works_for_a_protocol_and_a_family_of_the_user() {
    // Each node is down for 1 % of the time. A mirror needs any two of three, and all tickets come from one.
    for (name, protocol, law) in [("mirror", "mirror", 2.98e-4), ("own_family", "tickets", 0.01)] {
        let out = crate::scratch::of_test().join(format!("nines-of-{name}"));
        let args = ["nines", protocol, "--mtbf", "99h", "--mttr", "1h", "--precision", "50%", "--json", "--out"];
        let (code, printed, err) = example(name, &[&args[..], &[out.to_str().unwrap()]].concat());
        assert!(code == 0 && printed.contains(&format!("{name} view ")), "{printed}{err}");

        let report: serde_json::Value = serde_json::from_str(&printed).unwrap();
        let [low, high] = ["low", "high"].map(|key| report[key].as_f64().unwrap());
        assert!(low < law && law < high, "{printed}");
    }
}

#[test]
fn the_first_program_of_the_guide_finds_its_mistake() {
    let program = include_str!("../../examples/election.rs");
    assert!(program.lines().count() <= 40);

    let (code, _, report) = example("election", &[]);
    assert!(code == 101 && report.contains("`one leader` is false"), "{report}");
    let seed = report.split("SPLITBRAIN_SEED=").nth(1).unwrap().split(' ').next().unwrap();
    let from_verdict = |text: &str| text[text.find("violated").unwrap()..].to_owned();
    assert_eq!(from_verdict(&example_with_seed("election", &[], seed).2), from_verdict(&report));

    // The variable also selects a seed beyond those of the test.
    let others: Vec<_> = (5000..5020).map(|seed| example_with_seed("election", &[], &seed.to_string())).collect();
    assert!(others.iter().any(|(_, _, report)| report.contains("SPLITBRAIN_SEED=50")), "{others:?}");
    assert!(example_with_seed("election", &[], "x").2.contains("must be a whole number"));
}

#[test]
fn the_other_actors_pass() {
    for name in ["gossip", "register"] {
        let (code, out, err) = example(name, &[]);
        assert!(code == 0 && out.starts_with("100 seeds"), "{name}: {out}{err}");
    }
}
