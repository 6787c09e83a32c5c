//! Runs a hunt from `cargo test`. Copy this file into the folder `tests` of a crate that has a `scenario.json`.

#[test]
fn survives_faults() {
    let arguments = ["hunt", "scenario.json", "--seeds", "0..8", "--no-shrink"];
    assert!(std::process::Command::new("splitbrain").args(arguments).status().unwrap().success());
}
