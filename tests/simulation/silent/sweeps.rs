//! A sweep must include every seed, wherever it fails, and report the outcome of each.

use crate::silent::{cluster, ready};
use splitbrain::scenario::{SeedRange, VerdictKind};
use splitbrain_results::Journal;
use splitbrain_scenario::{Divergence, Expect, Finished, Prepared, RunOptions, Seeded};
use splitbrain_search::outcomes::Shown;
use splitbrain_search::sweep::{SweepReport, Work, sweep};

/// A scenario with a bug that exists only with some seeds.
struct FailsAt {
    good: Box<Prepared>,
    bad: Box<Prepared>,
    seeds: Vec<u64>,
}

impl FailsAt {
    fn new(seeds: &[u64]) -> Self {
        let text = |bugs: &str| {
            cluster(
                "echo",
                2,
                &format!(
                    r#""disk": {{ "sync": "1ms" }}, "config": {{ "bugs": {bugs} }}, "run": {{ "for": "100ms" }},
                       "workload": {{ "clients": 1, "operations": 3 }}"#
                ),
            )
        };
        let bad = ready(&text(r#"["heard-not-noted"]"#)).unwrap();
        FailsAt { good: ready(&text("[]")).unwrap(), bad, seeds: seeds.to_vec() }
    }
}

impl Seeded for FailsAt {
    fn run(&self, seed: u64, options: RunOptions) -> Finished {
        if self.seeds.contains(&seed) { &self.bad } else { &self.good }.run(seed, options)
    }
    fn chosen_faults(&self) -> std::ops::Range<usize> {
        0..0
    }
    fn waivers(&self) -> splitbrain_scenario::Record {
        self.good.waivers()
    }
    fn find_divergence(&self, seed: u64) -> Option<Divergence> {
        self.good.find_divergence(seed)
    }
}

fn swept(fails: &FailsAt, seeds: std::ops::Range<u64>, jobs: usize) -> SweepReport {
    sweep_of(fails, &Expect::default(), seeds, jobs)
}

fn swept_scenario(ready: &Prepared, seeds: std::ops::Range<u64>, jobs: usize) -> SweepReport {
    sweep_of(ready, &ready.scenario().file.expect, seeds, jobs)
}

fn sweep_of(ready: &dyn Seeded, expect: &Expect, seeds: std::ops::Range<u64>, jobs: usize) -> SweepReport {
    let seeds = SeedRange { first: seeds.start, last: seeds.end - 1 };
    let work = Work { ready, expect, seeds, repeats_all: false, jobs, is_slow: false };
    sweep(&work, &mut Journal::none(), &mut |_, _| true).unwrap()
}

/// Tests the first and the last seed of a chunk of 256, their neighbours, and the very last seed.
#[test]
fn a_failing_seed_is_found_wherever_it_stands() {
    for place in [0, 1, 254, 255, 256, 257, 511, 512, 599] {
        for jobs in [1, 2] {
            let report = swept(&FailsAt::new(&[place]), 0..600, jobs);
            assert_eq!(
                (report.count, report.passed, report.verdict),
                (600, 599, VerdictKind::Violated),
                "seed {place}"
            );
            assert_eq!(report.failures.len(), 1);
            assert_eq!((report.failures[0].count, &report.failures[0].shortest), (1, &place.to_string()));
        }
    }
    let report = swept(&FailsAt::new(&[3, 255, 256, 700]), 3..701, 2);
    assert_eq!((report.count, report.passed, report.failures[0].count), (698, 694, 4));
    assert_eq!(report.failures[0].seeds, ["3", "255", "256", "700"]);
    // The failing seeds are just outside this range.
    assert_eq!(swept(&FailsAt::new(&[3, 300]), 4..300, 1).verdict, VerdictKind::Pass);
}

/// The report must have the same bytes for any number of threads.
#[test]
fn a_sweep_of_several_chunks_is_the_same_with_any_number_of_workers() {
    let fails = FailsAt::new(&[17, 255, 400]);
    let reports = [1, 2, 5].map(|jobs| serde_json::to_string(&swept(&fails, 0..520, jobs)).unwrap());
    assert!(reports.iter().all(|report| *report == reports[0]));
}

/// If the scenario expects a violation, the sweep counts every seed and names an example of each outcome.
#[test]
fn a_sweep_that_expects_a_violation_says_what_its_seeds_showed() {
    let mut files = crate::common::scenario_files().into_iter();
    let path = files.find(|path| path.ends_with("raft/bugs/stale-votes-counted.json")).unwrap();
    let (_, ready) = crate::common::load(&splitbrain::registry::built_in(), &path);
    let report = swept_scenario(ready.as_ref(), 0..200, 2);
    assert_eq!(report.outcomes.iter().map(|outcome| outcome.count).sum::<u64>(), 200);
    assert!(report.outcomes.iter().any(|outcome| outcome.shown == Shown::AsExpected), "{:?}", report.outcomes);
    for outcome in &report.outcomes {
        let finished = ready.run(outcome.seed.parse().unwrap(), RunOptions::default());
        assert_eq!(Shown::of(&finished.verdict, &finished.summary), outcome.shown);
        assert_eq!(finished.summary.steps, outcome.steps);
    }
    assert!(swept(&FailsAt::new(&[]), 0..3, 1).outcomes.is_empty(), "nothing is expected there");
}

/// A fact that occurs at the start of every run proves nothing.
#[test]
fn a_fact_that_every_run_begins_with_is_vacuous() {
    for protocol in ["paxos", "two-phase-commit", "hash-ring", "hash-table"] {
        let text = |reaches: &str| {
            cluster(protocol, 3, &format!(r#""run": {{ "for": "1s" }}, "expect": {{ "reaches": ["{reaches}"] }}"#))
        };
        let ready = ready(&text("Configured x3")).unwrap();
        let verdict = ready.run(1, RunOptions::default()).verdict;
        assert_eq!(verdict.kind, VerdictKind::Vacuous, "{protocol}: {:?}", verdict.reasons);
        assert!(verdict.reasons[0].contains("is always reached when the nodes start"), "{:?}", verdict.reasons);
        assert_eq!(swept_scenario(ready.as_ref(), 0..3, 1).verdict, VerdictKind::Vacuous, "{protocol}");
    }
    // The fourth start is a restart.
    let crash = r#""faults": [ { "crash": { "at": "500ms", "target": "n1", "for": "100ms" } } ]"#;
    let reaches = r#""run": { "for": "1s" }, "expect": { "reaches": ["Configured x4"] }"#;
    let verdict =
        ready(&cluster("paxos", 3, &format!("{crash}, {reaches}"))).unwrap().run(1, RunOptions::default()).verdict;
    assert_eq!(verdict.kind, VerdictKind::Pass, "{:?}", verdict.reasons);
}

/// Each run elects a single leader. So no run contains both facts, although each of them occurs with some seeds.
#[test]
fn a_sweep_of_which_no_seed_shows_everything_is_vacuous() {
    let reaches =
        r#""run": { "for": "1s" }, "expect": { "reaches": ["Voted{candidate: n1} x2", "Voted{candidate: n2} x2"] }"#;
    let report = swept_scenario(ready(&cluster("raft", 3, reaches)).unwrap().as_ref(), 0..10, 1);
    assert!(report.reached.values().all(|seeds| *seeds > 0), "{:?}", report.reached);
    assert_eq!((report.vacuous, report.verdict), (10, VerdictKind::Vacuous));
    assert!(report.reasons[0].contains("every seed alone is vacuous; seed 0: "), "{:?}", report.reasons);
}

/// A violation counts only if the expected facts occur too.
#[test]
fn a_vacuous_violation_is_not_counted_as_found() {
    let path =
        crate::common::scenario_files().into_iter().find(|path| path.ends_with("raft/bugs/vote-not-persisted.json"));
    let (scenario, _) = crate::common::load(&splitbrain::registry::built_in(), &path.unwrap());
    let mut scenario = scenario;
    scenario.file.expect.reaches = vec!["HandedOver".parse().unwrap()];
    let ready =
        splitbrain::registry::find(&splitbrain::registry::built_in(), &scenario).unwrap().load(scenario.clone());
    let report = swept_scenario(ready.unwrap().as_ref(), 0..3, 1);
    assert_eq!((report.found, report.verdict), (Some(0), VerdictKind::Vacuous), "{:?}", report.reasons);
    assert!(report.outcomes.iter().all(|outcome| outcome.shown == Shown::Vacuous), "{:?}", report.outcomes);
}

/// A fact that occurs with only some seeds is enough for a sweep, but their number is reported.
#[test]
fn a_fact_in_few_seeds_is_counted() {
    let text = cluster(
        "raft",
        3,
        r#""faults": [ { "crash": { "at": "1s", "target": "random", "for": "1s", "seeds": 0.5 } } ],
           "run": { "for": "3s" }, "expect": { "reaches": ["Elected x2"] }"#,
    );
    let ready = ready(&text).unwrap();
    let report = swept_scenario(ready.as_ref(), 0..60, 2);
    let alone =
        (0..60).filter(|seed| ready.run(*seed, RunOptions::default()).verdict.kind == VerdictKind::Pass).count() as u64;
    assert_eq!((report.verdict, report.passed), (VerdictKind::Pass, 60));
    assert_eq!((report.reached["Elected x2"], report.vacuous), (alone, 60 - alone));
    assert!(alone > 0 && alone < 60, "{alone}");
}
