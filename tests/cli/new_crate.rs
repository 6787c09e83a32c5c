//! Tests `new --crate`. The test of its code is in `tests/simulation/actors`. The stages `install` and `clean` build
//! such crates.

use crate::folder;
use crate::shards::run;

#[test]
fn a_new_crate_depends_on_this_repository() {
    let place = folder("new-crate");
    let ran = run(&place, "new --crate deep/my-lock");
    assert!(ran.code == 0 && ran.out.ends_with("cd deep/my-lock && cargo test\n"), "{}{}", ran.out, ran.err);

    let read = |name: &str| std::fs::read_to_string(place.join("deep/my-lock").join(name)).unwrap();
    let base = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).canonicalize().unwrap().join("crates/base");
    let manifest = read("Cargo.toml");
    assert!(manifest.contains("name = \"my-lock\"") && manifest.contains(&format!("path = {base:?}")), "{manifest}");
    assert_eq!(read("src/lib.rs"), include_str!("../../crates/cli/templates/lib.rs"));
}

#[test]
fn a_copy_of_a_protocol_has_the_name_of_its_crate_and_no_marks() {
    let place = folder("new-crate-from");
    let ran = run(&place, "new --crate mine --from 2pc");
    assert!(ran.code == 0 && ran.out.ends_with("cd mine && cargo run -- hunt mine\n"), "{}{}", ran.out, ran.err);

    let read = |name: &str| std::fs::read_to_string(place.join("mine").join(name)).unwrap();
    assert!(read("src/main.rs").contains(r#"<protocol::two_phase_commit::TwoPhaseCommit>("mine")"#));
    assert!(read("scenarios/mine/bank.json").contains(r#""protocol": "mine""#));

    let original = include_str!("../../crates/protocols/commit/src/two_phase_commit/decision.rs");
    let code = |text: &str| -> Vec<String> {
        text.lines().filter(|line| !line.is_empty() && !line.starts_with("use ")).map(str::to_owned).collect()
    };
    let (marks, correct): (Vec<_>, Vec<_>) = code(original).into_iter().partition(|line| line.contains("planted!"));
    assert_eq!((marks.len(), correct), (3, code(&read("src/two_phase_commit/decision.rs"))));
}

#[test]
fn a_wrong_name_or_place_writes_nothing() {
    let place = folder("new-crate-wrong");
    std::fs::write(place.join("mine"), "keep").unwrap();
    for (words, cause) in [
        ("mine", "already exists"),
        ("2pc", "expected a letter"),
        ("a\"b", "is not the name of a crate"),
        ("splitbrain", "choose another name"),
        ("fine --source .", "expected the splitbrain repository"),
        ("fine raft", "cannot be used with"),
        ("fine --from rafft", "did you mean `raft`"),
        ("fine --from dynamo", "`dynamo` cannot be copied: expected one of raft, paxos"),
        ("paxos --from raft", "the name `paxos` is taken"),
        ("serde-json --from raft", "is taken"),
        ("fine --bug x", "cannot be used with"),
        ("fine --set nodes=3", "cannot be used with"),
    ] {
        let ran = run(&place, &format!("new --crate {words}"));
        assert!(ran.code == 2 && ran.err.contains(cause), "{words}: {}", ran.err);
    }
    assert_eq!(std::fs::read_dir(&place).unwrap().count(), 1);
}
