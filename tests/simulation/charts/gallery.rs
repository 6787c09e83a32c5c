//! The laws that are formulas, and the pages of the gallery.

use super::{experiment, measured, path};
use splitbrain::registry::built_in;
use splitbrain_experiment::{Expectation, Experiment, Law, findings};
use splitbrain_scenario::Strict;

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn formulas_agree_and_other_formulas_do_not() {
    for (name, seeds) in [
        ("commit-cost", "0..2"),
        ("first-head", "0..100"),
        ("all-acceptors", "0..60"),
        ("moves-and-balance", "0..1"),
        ("stragglers", "0..2"),
        ("lease-and-outage", "0..10"),
        ("coordinator-downtime", "0..2"),
        ("paxos-proposers", "0..200"),
        ("keys-moved-on-leave", "0..40"),
    ] {
        let mut one = experiment(name, seeds, |_| ());
        let samples = measured(&one);
        let right = findings(&one, &samples);
        assert!(right.iter().all(|finding| finding.kept), "{name}: {right:?}");
        let Law::Formula { is, .. } = &mut one.file.laws[0].law else { panic!("{name} has another kind of law") };
        *is = format!("({is}) / 2");
        assert!(!findings(&one, &samples)[0].kept, "{name}: half as much agrees too");
    }
}

#[test]
fn the_gallery_shows_every_experiment_with_its_current_caption() {
    let read = |file: &str| std::fs::read_to_string(format!("{}/{file}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let index = read("output/gallery/index.html");
    for entry in std::fs::read_dir(path("x").parent().unwrap()).unwrap() {
        let name = entry.unwrap().file_name().to_str().unwrap().replace(".json", "");
        let file: serde_json::Value = serde_json::from_str(&read(&format!("scenarios/charts/{name}.json"))).unwrap();
        let [question, about] = ["question", "about"].map(|key| file[key].as_str().unwrap());
        let svg = read(&format!("output/gallery/{name}.svg")).replace("&gt;", ">").replace("&lt;", "<");
        assert!(index.contains(question), "{name} is missing");
        assert!(
            svg.contains(about) && !svg.contains("NOT ") && !svg.contains("too few"),
            "{name}: run `chart --all --html`"
        );
    }
}

#[test]
fn every_experiment_has_a_control_and_a_reason_for_each_tolerance() {
    for entry in std::fs::read_dir(path("x").parent().unwrap()).unwrap() {
        let one = Experiment::of(&built_in(), Strict::read(&entry.unwrap().path()).unwrap(), None).unwrap();
        assert!(!one.file.controls.is_empty(), "{} has no control", one.id);
        for line in one.plots().flat_map(|plot| &plot.file.laws) {
            let is_tolerant = matches!(line.holds, Expectation::Within(_));
            assert!(!is_tolerant || one.file.tolerances.contains_key(&line.name), "{}: {}", one.id, line.name);
        }
    }
}
