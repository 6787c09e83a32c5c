//! Tests the laws of charts: each of them must be able to fail. A result that is the same in all runs must come with a
//! confidence bound.

use crate::charts::{experiment, findings, measured, path};
use splitbrain::node::Nanos;
use splitbrain::registry::built_in;
use splitbrain_experiment::{
    Direction, Drawn, Estimate, Expectation, Experiment, ExperimentFile, Law, LawLine, Metric, Multiple, Sample,
    bounds, compare,
};
use splitbrain_report::text::experiment::Results;
use splitbrain_scenario::Strict;

/// A law that cannot fail proves nothing, so it is rejected before the first run.
#[test]
fn a_law_that_cannot_fail_is_refused() {
    let cliff = |place, direction| Law::Cliff { place, direction };
    let falls = Some(Direction::Falls);
    let third = || Law::Third {};
    let cases: Vec<(Law, Expectation, &str, &str)> = vec![
        (cliff(3.0, None), Expectation::Exactly, "laws[0].holds", "a cliff says where something begins or ends"),
        (cliff(3.0, None), Expectation::Agrees, "laws[0].holds", "expected `falls`, `rises`, `refuted` or `reference`"),
        (cliff(3.0, None), Expectation::Within(0.1), "laws[0].holds", "a cliff says where"),
        (cliff(100.0, None), Expectation::Refuted, "laws[0].law", "where the value is 0"),
        (cliff(100.0, None), Expectation::Falls, "laws[0].law", "where the value is 0"),
        (cliff(0.5, None), Expectation::Rises, "laws[0].law", "where the value is 0"),
        (cliff(100.0, falls), Expectation::Refuted, "laws[0].law", "where the value is 0"),
        (cliff(0.5, None), Expectation::Falls, "laws[0].law", "where the value is above 0"),
        (third(), Expectation::Falls, "laws[0].holds", "only a cliff falls or rises"),
        (third(), Expectation::Rises, "laws[0].holds", "only a cliff falls or rises"),
        (third(), Expectation::Within(1.0), "laws[0].holds", "the law always holds or never does"),
        (third(), Expectation::Within(0.0), "laws[0].holds", "expected a share between 0 and 1"),
    ];
    let with = |law: &Law, holds| {
        let mut strict: Strict<ExperimentFile> = Strict::read(&path("accept-quorum")).unwrap();
        strict.file.laws[0].law = law.clone();
        strict.file.laws[0].holds = holds;
        Experiment::of(&built_in(), strict, None)
    };
    for (law, promise, key, why) in &cases {
        let error = with(law, *promise).err().unwrap_or_else(|| panic!("{law:?} {promise:?} is accepted"));
        let said = error.to_string();
        assert!(said.contains(&format!("`{key}`")) && said.contains(why), "{law:?} {promise:?}: {said}");
        assert!(error.problems[0].at.is_some(), "{said}");
        assert!(with(law, Expectation::Reference).is_ok(), "{law:?} may be shown for reference");
    }
    let mut strict: Strict<ExperimentFile> = Strict::read(&path("leader-crash-timeline")).unwrap();
    strict.file.laws =
        vec![LawLine { name: "x".to_owned(), law: third(), series: vec![], holds: Expectation::Exactly }];
    let error = Experiment::of(&built_in(), strict, None).err().expect("a timeline tests nothing").to_string();
    assert!(error.contains("a timeline shows one run"), "{error}");
}

/// To refute a cliff, there must be a nonzero value on the side where it predicts 0. The direction of the cliff decides
/// which side that is.
#[test]
fn a_cliff_is_refuted_in_its_own_direction() {
    let kept = |place, direction, holds| {
        let one = experiment("accept-quorum", "0..30", |file| {
            file.laws.truncate(1);
            file.laws[0].law = Law::Cliff { place, direction };
            file.laws[0].holds = holds;
        });
        findings(&one)[0].kept
    };
    // The values are above 0 up to 2, and 0 from 3 upwards.
    assert!(kept(3.0, None, Expectation::Falls) && !kept(2.0, None, Expectation::Falls));
    assert!(
        kept(2.0, Some(Direction::Falls), Expectation::Refuted)
            && !kept(3.0, Some(Direction::Falls), Expectation::Refuted)
    );
    assert!(kept(2.0, Some(Direction::Rises), Expectation::Refuted) && !kept(3.0, None, Expectation::Rises));
}

#[test]
fn exactly_none_of_some_runs_is_told_with_its_bound() {
    let one = experiment("accept-quorum", "0..20", |_| ());
    let measured = measured(&one);
    let bounds = bounds(&one, &measured);
    let none = bounds.iter().find(|bound| bound.sample == Sample::Outcome(false)).expect("nothing from 3 on");
    // With a higher share, 0 of 20 would be less likely than one tail of a 99.9 % interval.
    assert!(((1.0 - none.most).powi(20) - 0.0005).abs() < 1e-8 && none.runs == 20, "{none:?}");
    let results = Results { findings: splitbrain_experiment::findings(&one, &measured), bounds, ..Results::default() };
    let text = results.text(&one, &[], true);
    assert!(text.contains("all 20 runs gave 0 at each of ") && text.contains("up to 31.62 % of other runs"), "{text}");
    assert!(text.contains("claim: ⌈n/3⌉ = 2: REFUTED (as expected): ") && text.contains("it predicts 0"), "{text}");
    let reference = experiment("two-decisions", "0..1", |_| ());
    let text = Results { findings: findings(&reference), ..Results::default() }.text(&reference, &[], true);
    assert!(text.contains("shortest timeout (100 ms): shown for reference, not tested\n"), "{text}");
    // Any result of ten runs is compatible with 0.5, so this does not count as agreement.
    let few = experiment("accept-quorum", "0..10", |file| {
        file.laws.truncate(1);
        file.laws[0].law = Law::Constant { value: 0.5 };
        file.laws[0].holds = Expectation::Agrees;
    });
    let finding = findings(&few).remove(0);
    assert!(!finding.kept && !finding.tested && finding.evidence.contains("too few seeds to disagree"), "{finding:?}");
}

/// A metric that measures nothing, or always the same, is rejected before the first run.
#[test]
fn a_metric_that_can_measure_nothing_is_refused() {
    let refused = |key: &str, why: &str, change: &dyn Fn(&mut ExperimentFile)| {
        let mut strict: Strict<ExperimentFile> = Strict::read(&path("accept-quorum")).unwrap();
        change(&mut strict.file);
        let error = Experiment::of(&built_in(), strict, None).err().unwrap_or_else(|| panic!("{key} is accepted"));
        let found = error.problems.iter().find(|problem| problem.key == key);
        assert!(found.is_some_and(|problem| problem.message.contains(why)), "{key}: {error}");
    };
    let violations = |name: &str| Metric::Violations { invariant: Some(name.to_owned()) };
    let late = Nanos::from_secs(1_000_000);
    let metrics = [
        ("metric.violations.invariant", "did you mean `agreement`?", violations("agreemnt")),
        ("metric.facts.fact", "did you mean `Learned`?", Metric::Facts { fact: "Learnd".to_owned() }),
        ("metric.latency.percentile", "expected 1 to 100", Metric::Latency { percentile: 0 }),
        ("metric.windows.length", "expected more than 0s", Metric::Windows { length: Nanos::ZERO }),
        ("metric.all-done", "is after the end of the runs", Metric::AllDone { from: late, grace: Nanos::ZERO }),
        ("metric.leaderless", "is after the end of the runs", Metric::Leaderless { from: late }),
    ];
    for (key, why, metric) in &metrics {
        refused(key, why, &|file| file.metric = metric.clone());
    }
    refused("metric.violations.invariant", "`agreement` is excluded in the series", &|file| {
        file.scenario.insert("expect".to_owned(), serde_json::json!({ "except": ["agreement"] }));
    });
    refused("times.of", "0s is not allowed", &|file| {
        file.times = Some(Multiple { of: Nanos::ZERO, name: "nothing".to_owned() });
    });
    // No share can be 200 %.
    refused("laws[0].law", "what cannot be measured at any point", &|file| {
        file.laws[0].law = Law::Constant { value: 2.0 };
        file.laws[0].holds = Expectation::Refuted;
    });
}

/// Points without any sample agree with no law.
#[test]
fn points_without_samples_agree_with_nothing() {
    let one = experiment("accept-quorum", "0..1", |file| {
        file.laws.truncate(1);
        file.laws[0].law = Law::Cliff { place: 3.0, direction: None };
        file.laws[0].holds = Expectation::Falls;
    });
    let something = Estimate { value: 1.0, interval: (1.0, 1.0), samples: 1, sure: true };
    let numbers = |beyond: Option<Estimate>| -> Vec<Drawn> {
        let series = one.file.series.iter().position(|series| one.file.laws[0].is_about(&series.name)).unwrap();
        let places = one.xs.iter().enumerate();
        let number = |(x, (at, _)): (usize, &(f64, String))| {
            let estimate = if *at < 3.0 { Some(something) } else { beyond };
            Drawn { series, x, y: 0, nodes: 5, estimate }
        };
        places.map(number).collect()
    };
    let nothing = Estimate { value: 0.0, interval: (0.0, 0.0), ..something };
    let (measured, unmeasured) = (compare(&one, &numbers(Some(nothing)), &[]), compare(&one, &numbers(None), &[]));
    assert!(measured[0].kept && measured[0].tested, "{measured:?}");
    assert!(!unmeasured[0].kept && !unmeasured[0].tested, "{unmeasured:?}");
}
