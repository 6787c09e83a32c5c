//! Tests experiments and charts: every file loads, a chart always has the same bytes, and its statement is true. Runs
//! provide the measurements, and laws depend only on the position on the axis. So a wrong law must fail here.

mod coverage;
mod gallery;
mod laws;
mod metrics;
mod promises;
mod redis;

use splitbrain::registry::built_in;
use splitbrain::scenario::SeedRange;
use splitbrain::spec::measure::Sample;
use splitbrain_experiment::{
    Checkpoint, Direction, Expectation, Experiment, ExperimentFile, Finding, Identity, Law, Measured, Unmeasured,
    drawn, measure,
};
use splitbrain_report::chart::{Files, Style, of_results, of_run};
use splitbrain_report::text::experiment::Results;
use splitbrain_scenario::{RunOptions, Strict};
use std::path::{Path, PathBuf};

fn path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("scenarios/charts/{name}.json"))
}

/// Loads an experiment with these seeds and applies `change`.
fn experiment(name: &str, seeds: &str, change: impl FnOnce(&mut ExperimentFile)) -> Experiment {
    let mut strict: Strict<ExperimentFile> = Strict::read(&path(name)).unwrap_or_else(|error| panic!("{error}"));
    // Tests change series and laws, to which these two refer.
    strict.file.controls.clear();
    strict.file.tolerances.clear();
    change(&mut strict.file);
    let seeds: SeedRange = seeds.parse().unwrap();
    Experiment::of(&built_in(), strict, Some(seeds)).unwrap_or_else(|error| panic!("{error}"))
}

fn measured(experiment: &Experiment) -> Measured {
    measure(experiment, &mut Checkpoint::disabled(), 2, |_, _| ()).expect("it is measured")
}

fn findings(experiment: &Experiment) -> Vec<Finding> {
    splitbrain_experiment::findings(experiment, &measured(experiment))
}

fn files(experiment: &Experiment) -> Files {
    let measured = measured(experiment);
    let results = Results::of(experiment, &measured, Vec::new());
    of_results(experiment, &measured, &drawn(experiment, &measured), &results, Style::default()).expect("it is drawn")
}

#[test]
fn every_experiment_is_in_order() {
    let mut count = 0;
    for entry in std::fs::read_dir(path("x").parent().unwrap()).unwrap() {
        let path = entry.unwrap().path();
        let found = Experiment::of(&built_in(), Strict::read(&path).unwrap(), None);
        let experiment = found.unwrap_or_else(|error| panic!("{error}"));
        assert!(experiment.file.question.ends_with('?'), "{}: a title asks a question", experiment.id);
        assert!(experiment.file.about.len() > 60 && experiment.file.source.len() > 15, "{}", experiment.id);
        assert!(!experiment.points.is_empty(), "{}", experiment.id);
        count += 1;
    }
    assert_eq!(count, 54, "an experiment is missing, or new: tell its statement in a test");
}

#[test]
fn the_schema_accepts_every_experiment_and_refuses_what_is_refused() {
    let schema = splitbrain_experiment::schema(splitbrain_registry::scenario_schema(&built_in()));
    let validator = jsonschema::validator_for(&schema).expect("it is a schema");
    for entry in std::fs::read_dir(path("x").parent().unwrap()).unwrap() {
        let text = std::fs::read_to_string(entry.unwrap().path()).unwrap();
        let value: serde_json::Value = serde_json::from_str(&text).unwrap();
        let wrong: Vec<String> = validator.iter_errors(&value).map(|error| error.to_string()).collect();
        assert!(wrong.is_empty(), "{}: {wrong:?}", value["question"]);
        for (key, is_needed) in [("metric", false), ("scenario", true), ("seeds", false)] {
            let mut less = value.clone();
            less.as_object_mut().unwrap().remove(key);
            assert_eq!(!validator.is_valid(&less), is_needed, "{}: {key}", value["question"]);
        }
        let mut odd = value.clone();
        odd["scenario"]["netwrok"] = serde_json::json!({});
        assert!(!validator.is_valid(&odd), "the scenario in it is not looked at");
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_chart_is_the_same_bytes_twice() {
    let one = experiment("tolerated-crashes", "0..2", |_| ());
    let (first, second) = (files(&one), files(&one));
    assert!(first == second, "the bytes differ");
    assert!(first.png.starts_with(b"\x89PNG") && first.svg.contains("How many crashed nodes"));
    assert!(first.csv.starts_with("kind,name,x,y,samples,value,low,high,series\nmeasured,Raft,1,"), "{}", first.csv);
    let other = files(&experiment("tolerated-crashes", "0..2", |file| file.question = "How many then?".to_owned()));
    assert!(other.svg != first.svg && other.png != first.png, "another title draws the same");
    assert_eq!(other.csv, first.csv);
}

#[test]
fn a_timeline_shows_what_is_at_fault_and_who_leads() {
    let one = experiment("leader-crash-timeline", "42..43", |_| ());
    let files = of_run(
        &one,
        &one.points[0].ready.run(42, RunOptions { operations: true, ..RunOptions::recording(true) }),
        &Results::default(),
        Style::default(),
    )
    .unwrap();
    let rows = |kind: &str| files.csv.lines().filter(|line| line.starts_with(kind)).count();
    assert_eq!((rows("interval"), rows("fault"), rows("elected")), (100, 2, 3), "{}", files.csv);
    assert!(files.svg.contains("elected") && files.svg.contains("simulated time"));
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn the_cliff_is_at_the_majority_and_a_wrong_law_fails() {
    let kept = |findings: &[Finding]| findings.iter().map(|finding| finding.kept).collect::<Vec<_>>();
    let right = findings(&experiment("tolerated-crashes", "0..3", |_| ()));
    assert_eq!(kept(&right), [true; 4], "{right:?}");
    let wrong = experiment("tolerated-crashes", "0..3", |file| file.laws[0].law = Law::Third {});
    let wrong = findings(&wrong);
    assert_eq!(kept(&wrong), [false, true, true, true], "{wrong:?}");
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn the_binomial_law_lies_within_the_intervals_and_another_does_not() {
    let right = findings(&experiment("availability", "0..150", |_| ()));
    assert!(right.iter().all(|finding| finding.kept), "{right:?}");
    let wrong = experiment("availability", "0..150", |file| file.laws[0].law = Law::TwoThirdsUp {});
    assert!(!findings(&wrong)[0].kept, "the law of two thirds lies within all intervals");
}

/// The toy protocol needs exactly one head, Paxos needs at least one.
#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_leader_by_coin_toss_is_as_rare_as_the_law_says() {
    let few = |file: &mut ExperimentFile| {
        let nodes = file.x.as_mut().expect("it has an axis");
        nodes.points.retain(|point| [2.0, 3.0, 6.0].contains(&point.at));
    };
    let kept = |one: &Experiment| findings(one).iter().map(|finding| finding.kept).collect::<Vec<_>>();
    assert_eq!(kept(&experiment("coin-toss-leaders", "0..60", few)), [true, true]);
    assert_eq!(kept(&experiment("coin-toss-decisions", "0..60", few)), [true, true]);
    let wrong = experiment("coin-toss-leaders", "0..60", |file| {
        few(file);
        file.laws[0].law = Law::AnyHead {};
        file.laws[1].law = Law::OneHead {};
    });
    assert_eq!(kept(&wrong), [false, false]);
}

/// A primary that answers early loses everything since its backups heard from it. The others lose nothing.
#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_failover_loses_what_was_answered_early() {
    let kept = |one: &Experiment| findings(one).iter().map(|finding| finding.kept).collect::<Vec<_>>();
    assert_eq!(kept(&experiment("replication-lag", "0..30", |_| ())), [true, true]);
    let swapped = experiment("replication-lag", "0..30", |file| {
        let early = std::mem::take(&mut file.laws[0].series);
        file.laws[0].series = std::mem::replace(&mut file.laws[1].series, early);
    });
    assert_eq!(kept(&swapped), [false, false]);
}

#[test]
#[cfg_attr(debug_assertions, ignore = "takes minutes in a debug build")]
fn clients_wait_until_the_view_service_misses_the_primary() {
    assert!(findings(&experiment("failover-time", "0..10", |_| ()))[0].kept);
    let wrong = experiment("failover-time", "0..10", |file| file.laws[0].law = Law::Proportional { factor: 1.5 });
    assert!(!findings(&wrong)[0].kept, "half as long again is also right");
}

/// The renewals of a lock are spread evenly over the pauses, so the share of expired locks rises in a straight line.
/// This needs pauses after which a node sees its timers in the right order.
#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_lock_without_fencing_does_not_survive_a_pause() {
    let right = experiment("pause-and-lock", "0..40", |_| ());
    let found = measured(&right);
    let kept =
        |one: &Experiment| splitbrain_experiment::findings(one, &found).iter().map(|law| law.kept).collect::<Vec<_>>();
    assert_eq!(kept(&right), [true; 4]);
    let wrong = experiment("pause-and-lock", "0..40", |file| file.laws[1].law = Law::Ramp { from: 1.0, to: 1.5 });
    assert_eq!(kept(&wrong), [true, false, true, true]);
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn other_locks_are_as_their_laws_say() {
    // A single clock does harm in only one run of fourteen.
    for (name, seeds) in [("lock-hand-off", "0..20"), ("clock-jump-and-redlock", "0..60")] {
        let right = findings(&experiment(name, seeds, |_| ()));
        assert!(right.iter().all(|finding| finding.kept), "{name}: {right:?}");
    }
}

#[test]
fn a_claim_that_holds_is_not_refuted() {
    let one = experiment("accept-quorum", "0..20", |file| {
        file.laws[0].holds = Expectation::Refuted;
        file.laws[0].law = Law::Cliff { place: 3.0, direction: Some(Direction::Falls) };
        file.laws[1].holds = Expectation::Falls;
    });
    let kept: Vec<bool> = findings(&one).iter().map(|finding| finding.kept).collect();
    assert_eq!(kept, [false, false, true], "the majority is said to be wrong, and a third to be right");
}

#[test]
fn an_interrupted_experiment_goes_on_where_it_was() {
    let one = experiment("tolerated-crashes", "0..2", |_| ());
    let file = std::env::temp_dir().join(format!("splitbrain-resume-{}", std::process::id()));
    let this = Identity::of_this_program();
    assert!(this.is_some(), "the test knows its own program");
    let mut kept = Checkpoint::in_file(&file, this).unwrap();
    // Saved samples are used as they are. These values cannot come from a run, so they show that the samples were read.
    let odd = vec![Sample::Share(7, 9); 2];
    kept.keep(&one, &one.points[0], &odd).unwrap();
    // A point with a missing sample is incomplete. A line that was cut off is ignored.
    kept.keep(&one, &one.points[1], &odd[..1]).unwrap();
    std::fs::write(&file, std::fs::read_to_string(&file).unwrap() + "[\"cut off in the mid").unwrap();
    let mut kept = Checkpoint::in_file(&file, this).unwrap();
    let found = measure(&one, &mut kept, 1, |_, _| ()).unwrap();
    assert_eq!(found.samples[0], odd);
    assert_eq!(found.samples[1..], measured(&one).samples[1..]);
    // Lines written after the incomplete one are readable.
    let again = Checkpoint::in_file(&file, this).unwrap();
    assert!(one.points.iter().all(|point| again.get(&one, point).is_some()), "{again:?}");
    // Samples are valid only for the same seeds and the same program.
    let other = experiment("tolerated-crashes", "0..1", |_| ());
    assert!(again.get(&other, &other.points[0]).is_none());
    let rebuilt = Checkpoint::in_file(&file, Some(Identity::of(&b"another program"[..]).unwrap())).unwrap();
    assert!(rebuilt.get(&one, &one.points[0]).is_none());
    assert!(Checkpoint::in_file(&file, None).unwrap().get(&one, &one.points[0]).is_none());
    // A line with a changed digit is ignored. Bytes that are not UTF-8 do not affect other lines.
    let damaged =
        [&b"\xff\n"[..], std::fs::read_to_string(&file).unwrap().replace("[7,9]", "[7,8]").as_bytes()].concat();
    std::fs::write(&file, damaged).unwrap();
    let damaged = Checkpoint::in_file(&file, this).unwrap();
    assert!(damaged.get(&one, &one.points[0]).is_none() && damaged.get(&one, &one.points[1]).is_some());
    kept.done();
    assert!(!file.exists());
}

/// The error names the lowest failing seed, whichever thread finishes first.
#[test]
fn of_several_failing_seeds_the_lowest_is_told() {
    let text = r#"{
        "question": "Which?", "about": "x", "source": "x", "seeds": "0..40", "chart": "line",
        "scenario": {
            "about": "x", "protocol": "raft", "nodes": 3, "run": { "for": "2s" },
            "config": { "bugs": ["vote-not-persisted"] }, "workload": { "clients": 1, "operations": 5 }
        },
        "series": [ { "name": "Raft" } ], "metric": { "latency": { "percentile": 50 } },
        "x": { "name": "nodes", "path": "nodes", "values": [3] }
    }"#;
    let strict = Strict::<ExperimentFile>::parse(text, "it.json").unwrap();
    let one = Experiment::of(&built_in(), strict, None).unwrap_or_else(|error| panic!("{error}"));
    for _ in 0..5 {
        let found = measure(&one, &mut Checkpoint::disabled(), 4, |_, _| ());
        let Err(Unmeasured::Wrong(why)) = found else { panic!("{found:?}") };
        assert!(why.contains("seed 0: durable-before-send is violated"), "{why}");
    }
}

/// Every error has a position in the file.
#[test]
fn what_is_wrong_with_an_experiment_is_said() {
    let text = std::fs::read_to_string(path("tolerated-crashes")).unwrap();
    let cases: &[(&str, &str, &str, &str)] = &[
        (r#""metric""#, r#""metrik""#, "metrik", "unknown key `metrik`"),
        (r#""tolerated": {"#, r#""tolerates": {"#, "metric", "did you mean `tolerated`?"),
        (r#""set": { "nodes": 1 }"#, r#""set": { "nods": 1 }"#, "scenario.nods", "unknown key `nods`"),
        (r#""protocol": "raft", "nodes": 3"#, r#""protocol": "rafd", "nodes": 3"#, "scenario", "did you mean"),
        (r#""chart": "step""#, r#""chart": "cumulative""#, "x", "has no x axis"),
        (r#""crashes": "1s","#, r#""crashes": "1s", "path": "nodes","#, "y", "exactly one of"),
        (r#""seeds": "0..10""#, r#""seeds": "10..0""#, "seeds", "contains no seeds"),
        (r#"[0, 1, 2, 3, 4, 5]"#, r#"[0, 1, "two"]"#, "y.values[2]", "expected a whole number"),
        (r#""minority": {}"#, r#""minorty": {}"#, "law", "unknown name `minorty`"),
        (r#"["Raft", "Multi"#, r#"["Raff", "Multi"#, "laws[0].series[0]", "did you mean `Raft`?"),
    ];
    for (from, to, key, message) in cases {
        let changed = text.replace(from, to);
        assert_ne!(changed, text, "{from} stands in the file");
        let strict = Strict::<ExperimentFile>::parse(&changed, "it.json");
        let error = match strict.and_then(|strict| Experiment::of(&built_in(), strict, None)) {
            Ok(_) => panic!("{to} is accepted"),
            Err(error) => error,
        };
        let said = error.to_string();
        assert!(said.contains(key) && said.contains(message), "{to}: {said}");
        assert!(error.problems.iter().all(|problem| problem.at.is_some()), "{to}: no place: {said}");
    }
}

/// Returns the largest relative difference between the measurements and the law.
fn farthest(experiment: &Experiment, law: impl Fn(f64) -> f64) -> f64 {
    let numbers = drawn(experiment, &measured(experiment));
    let off = |number: &splitbrain_experiment::Drawn| {
        let (x, found) = (experiment.xs[number.x].0, number.estimate.expect("something is measured").value);
        (found / law(x) - 1.0).abs()
    };
    assert!(!numbers.is_empty());
    numbers.iter().map(off).fold(0.0, f64::max)
}

fn only(file: &mut ExperimentFile, series: &str) {
    file.series.retain(|each| each.name == series);
    file.laws.retain(|law| law.series.iter().any(|name| name == series));
    let points = file.x.iter_mut().flat_map(|axis| &mut axis.points);
    points.for_each(|point| point.only.retain(|name, _| name == series));
    file.laws.iter_mut().for_each(|law| law.series.retain(|name| name == series));
    assert!(file.series.len() == 1 && !file.laws.is_empty());
}

/// Computes the law independently, as in textbooks: n members with v points each, and k keys.
#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn load_on_a_ring_is_as_uneven_as_its_points() {
    let ring = |change: fn(&mut ExperimentFile)| {
        experiment("load-imbalance", "0..40", |file| {
            only(file, "ring");
            change(file);
        })
    };
    let one = ring(|_| ());
    let law = |points: f64| (9.0 / (10.0 * points + 1.0) + 9.0 / 4000.0).sqrt();
    assert!(farthest(&one, law) < 0.15, "{}", farthest(&one, law));
    assert!(farthest(&one, |points| law(2.0 * points)) > 0.3, "a ring of twice the points is as uneven");
    assert!(findings(&one)[0].kept);
    let wrong = ring(|file| file.laws[0].law = Law::EvenDeviation { members: 10, keys: 4000 });
    assert!(!findings(&wrong)[0].kept, "a ring is as even as rendezvous");
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn placements_without_points_are_even_and_the_ring_of_tutorials_is_not() {
    for (series, right) in [("rendezvous", true), ("jump", true), ("modulo", true), ("ring as in tutorials", false)] {
        let one = experiment("load-imbalance", "0..30", |file| only(file, series));
        let even = (9.0f64 / 4000.0).sqrt();
        assert_eq!(farthest(&one, |_| even) < 0.2, right, "{series}");
        assert!(findings(&one)[0].kept, "{series}");
    }
    let toy = experiment("load-imbalance", "0..5", |file| only(file, "ring as in tutorials"));
    assert!(farthest(&toy, |_| 3.0) < 1e-9, "it leaves keys to more than one node");
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_newcomer_takes_its_share_and_modulo_moves_the_rest_too() {
    // A law that must agree needs 30 runs that measure something.
    for (series, seeds) in [("ring", "0..60"), ("rendezvous", "0..60"), ("jump", "0..5")] {
        let mut one = experiment("keys-moved", seeds, |file| only(file, series));
        assert!(farthest(&one, |n| 1.0 / (n + 1.0)) < 0.15, "{series}");
        let found = measured(&one);
        let is_kept = |one: &Experiment| splitbrain_experiment::findings(one, &found)[0].kept;
        assert!(is_kept(&one), "{series}");
        one.file.laws[0].law = Law::Rehashed { members: 10 };
        assert!(!is_kept(&one), "{series} moves ten of eleven");
    }
    let modulo = experiment("keys-moved", "0..10", |file| only(file, "modulo"));
    assert!(farthest(&modulo, |n| n / (n + 1.0)) < 0.03 && findings(&modulo)[0].kept);
}

/// To save time, this test uses only one point.
#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn reads_miss_writes_as_often_as_copies_drawn_at_random() {
    let small = |file: &mut ExperimentFile| {
        file.x.as_mut().expect("it has an axis").values = vec![2.into()];
    };
    let right = findings(&experiment("stale-reads", "0..30", small));
    assert!(right.len() == 4 && right.iter().all(|finding| finding.kept), "{right:?}");
    // With the law for a different W, no series agrees. W = 4 is excluded: no read misses a write then, and with so few
    // runs the small share predicted for W = 3 is also possible.
    let wrong = experiment("stale-reads", "0..30", |file| {
        small(file);
        file.laws.retain(|line| !matches!(line.law, Law::MissedByReads { writes: 4, .. }));
        for line in &mut file.laws {
            let Law::MissedByReads { writes, .. } = &mut line.law else { panic!("another law") };
            *writes = if *writes == 1 { 2 } else { *writes - 1 };
        }
    });
    assert!(findings(&wrong).iter().all(|finding| !finding.kept), "{:?}", findings(&wrong));
}

/// The same seed draws the same nodes, and a different seed draws different ones.
#[test]
fn each_seed_draws_nodes_of_its_own() {
    let one = experiment("load-imbalance", "0..3", |file| only(file, "ring"));
    let members = |seed| {
        let ready = one.with_drawn(&one.points[0], seed).unwrap().expect("nodes are drawn");
        ready.config()["members"].as_array().unwrap().clone()
    };
    assert_eq!(members(1).len(), 10);
    assert_eq!(members(1), members(1));
    assert_ne!(members(1), members(2));
    let mut many: Strict<ExperimentFile> = Strict::read(&path("load-imbalance")).unwrap();
    many.file.series[0].draw.as_mut().unwrap().nodes = 1001;
    let error = Experiment::of(&built_in(), many, None).err().expect("there are 200").to_string();
    assert!(error.contains("found 1001, expected at most 200"), "{error}");
}
