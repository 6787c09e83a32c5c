//! Tests `new --crate`. The test of its code is in `tests/simulation/actors`, and `.ci/install` builds such a crate.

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
        ("fine --bug x", "cannot be used with"),
        ("fine --set nodes=3", "cannot be used with"),
    ] {
        let ran = run(&place, &format!("new --crate {words}"));
        assert!(ran.code == 2 && ran.err.contains(cause), "{words}: {}", ran.err);
    }
    assert_eq!(std::fs::read_dir(&place).unwrap().count(), 1);
}
