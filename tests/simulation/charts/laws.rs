//! Tests that laws and controls fail when they should.

use super::{experiment, findings, measured, path};
use serde_json::json;
use splitbrain::registry::built_in;
use splitbrain_experiment::{
    Control, Expectation, Experiment, ExperimentFile, Law, Measured, Sample, Statistic, caveats, controls,
};
use splitbrain_scenario::Strict;

fn made_up(samples: Vec<Vec<Sample>>) -> Measured {
    let points = samples.len();
    Measured { samples, latencies: vec![Vec::new(); points], violated: vec![Vec::new(); points], below: None }
}

/// Returns the asynchronous series of `replication-lag`, with the partition in only some of the seeds.
fn seldom_lost(law: Law, holds: Expectation) -> Experiment {
    experiment("replication-lag", "0..12", |file| {
        file.scenario["faults"][0]["partition"]["seeds"] = json!(0.3);
        file.statistic = Some(Statistic::Median);
        file.series.truncate(1);
        file.laws.truncate(1);
        (file.laws[0].law, file.laws[0].holds) = (law, holds);
    })
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn one_run_contradicts_exactly_and_never() {
    let cliff = Law::Cliff { place: 150.0, direction: None };
    let never = || Law::Constant { value: 0.0 };
    for (law, holds) in [(never(), Expectation::Exactly), (never(), Expectation::Agrees), (cliff, Expectation::Rises)] {
        let one = seldom_lost(law, holds);
        let found = measured(&one);
        let spared = found.samples[0].iter().filter(|sample| **sample == Sample::Amount(0)).count();
        assert!(spared > 6 && spared < 12, "the median must be 0, but not every run: {spared}");
        let finding = splitbrain_experiment::findings(&one, &found).remove(0);
        assert!(finding.tested && !finding.kept && finding.evidence.contains(" in seed "), "{finding:?}");
    }
}

/// Judges a threshold against made-up runs, of which one fails at each drift from `first` on.
fn threshold(place: f64, first: f64) -> (bool, bool) {
    let one = experiment("lease-and-drift", "0..3", |file| {
        file.series.truncate(1);
        file.laws.truncate(1);
        file.laws[0].law = Law::Cliff { place, direction: None };
    });
    let runs = |(at, _): &(f64, String)| [*at >= first, false, false].map(Sample::Outcome).to_vec();
    let found = made_up(one.xs.iter().map(runs).collect());
    let finding = splitbrain_experiment::findings(&one, &found).remove(0);
    (finding.tested, finding.kept)
}

/// The points are at 0.5, 1, 5, 9, 10, 11, 12 and 15.
#[test]
fn a_threshold_must_be_where_the_law_says() {
    assert_eq!(threshold(10.0, 11.0), (true, true));
    assert_eq!(threshold(10.0, 15.0), (true, false), "nothing happens close to it");
    assert_eq!(threshold(10.0, 9.0), (true, false), "something happens before it");
    assert_eq!(threshold(7.0, 9.0), (false, false), "no point is close to it");
}

#[test]
#[cfg_attr(debug_assertions, ignore = "takes minutes in a debug build")]
fn a_lease_fails_just_above_its_margin_and_at_once_without_one() {
    let close = |series: &'static str| {
        experiment("lease-and-drift", "0..30", |file| {
            file.x.as_mut().unwrap().points.retain(|point| [10.0, 11.0].contains(&point.at));
            file.series.retain(|each| each.name == series);
            file.laws.truncate(1);
            file.laws[0].series.clear();
        })
    };
    assert!(findings(&close("lease for up to 10 % drift"))[0].kept);
    assert!(!findings(&close("lease for no drift"))[0].kept);
}

#[test]
fn few_seeds_confirm_no_law_and_the_chart_says_so() {
    let one = experiment("anti-entropy-period", "0..6", |_| ());
    let found = measured(&one);
    let finding = splitbrain_experiment::findings(&one, &found).remove(0);
    assert!(!finding.tested && finding.evidence.contains("too few seeds"), "{finding:?}");
    assert_eq!(caveats(&one, &found), ["too few seeds for a confidence interval: it needs 30"]);
}

#[test]
fn equal_runs_allow_for_a_rare_other_one_but_no_more() {
    let agrees = |law: f64| {
        let one = experiment("balls-into-bins", "0..100", |file| {
            file.x.as_mut().unwrap().points.truncate(1);
            file.laws[0].law = Law::Constant { value: law };
        });
        let found = made_up(vec![vec![Sample::Amount(3); 100]; 2]);
        splitbrain_experiment::findings(&one, &found)[0].kept
    };
    assert_eq!([3.0, 3.012, 3.5].map(agrees), [true, true, false]);
}

fn control(set: serde_json::Value) -> Control {
    serde_json::from_value(json!({ "name": "x", "set": set })).unwrap()
}

#[test]
fn a_control_must_change_the_result() {
    let one = experiment("failover-time", "0..12", |file| {
        file.controls = vec![control(json!({ "faults": [] })), control(json!({ "workload.keys": 5 }))];
    });
    let found = controls(&one, &measured(&one), 2).unwrap();
    assert_eq!(found.iter().map(|finding| finding.changed).collect::<Vec<_>>(), [true, false], "{found:?}");
    assert_eq!(found[1].evidence, "no clear difference for primary-backup, chain replication");
}

#[test]
fn mistakes_in_controls_and_tolerances_are_named() {
    let error = |change: &dyn Fn(&mut ExperimentFile)| {
        let mut strict: Strict<ExperimentFile> = Strict::read(&path("failover-time")).unwrap();
        change(&mut strict.file);
        Experiment::of(&built_in(), strict, None).err().expect("it is wrong").to_string()
    };
    for (found, expected) in [
        (error(&|file| file.controls[0] = control(json!({ "falts": [] }))), "unknown key `falts`"),
        (error(&|file| file.controls[0] = control(json!({}))), "found no change"),
        (error(&|file| file.controls[0].series = vec!["primary-backap".to_owned()]), "did you mean `primary-backup`?"),
        (error(&|file| file.laws[0].holds = Expectation::Agrees), "`tolerances`"),
    ] {
        assert!(found.contains(expected), "{found}");
    }
}
