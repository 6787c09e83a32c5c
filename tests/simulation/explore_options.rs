//! Tests the options of the exhaustive search through the library: threads, symmetry, and Stateright's Paxos.

use crate::common::scenario_files;
use crate::models::register;
use crate::models::two_phase::{Config, TwoPhase};
use rayon::prelude::*;
use splitbrain::node::NodeId;
use splitbrain::registry;
use splitbrain::registry::Entry;
use splitbrain::scenario::Scenario;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_explore::{Ended, Explored, Limits, Options, Search, explore_with};
use splitbrain_report::text::explored::counterexample;
use splitbrain_scenario::RunOptions;
use std::collections::BTreeSet;
use std::path::Path;

fn options(change: impl FnOnce(&mut Options)) -> Options {
    let mut options = Options::default();
    options.jobs = 1;
    change(&mut options);
    options
}

#[test]
fn the_register_has_the_states_of_the_paxos_example_of_stateright() {
    let (search, options) = register::search(2);
    let report = explore_with(&search, &options).report;
    assert_eq!((report.ended, report.distinct), (Ended::Exhausted, 16_668));
    assert!(report.checked[0].1 > 0, "no history was checked");
}

#[test]
fn the_number_of_threads_changes_nothing() {
    let correct = || Search::<TwoPhase>::new(7, Config::default());
    let searches = [
        (correct(), Ended::Exhausted),
        (Search { states: 20_011, ..correct() }, Ended::States),
        (Search { depth: 9, ..correct() }, Ended::Depth),
        (Search { memory: 2_000_000, ..correct() }, Ended::Memory),
        (Search { config: Config { commits_on_majority: true, ..Config::default() }, ..correct() }, Ended::Violation),
    ];
    for (search, ended) in searches {
        let alone = explore_with(&search, &options(|_| {}));
        assert!(alone.report.ended == ended && alone.report.distinct > 5_000, "{alone:?}");
        for jobs in [2, 3, 8] {
            assert_eq!(explore_with(&search, &options(|options| options.jobs = jobs)), alone);
        }
    }
}

#[test]
fn symmetry_leaves_one_state_of_each_class() {
    let findings = explore_with(&Search::<TwoPhase>::new(6, Config::default()), &options(|it| it.symmetry = true));
    assert_eq!(findings.interchangeable, [(1..6).map(NodeId::new).collect::<Vec<_>>()]);
    assert_eq!((findings.report.ended, findings.report.distinct), (Ended::Exhausted, classes(5)));
}

/// Counts the classes of states of TwoPhase.tla. A resource manager is its state, whether it has sent `Prepared`, and
/// whether the transaction manager has received that.
fn classes(managers: usize) -> usize {
    let (mut seen, mut open) = (BTreeSet::new(), vec![('i', vec![('w', false, false); managers])]);
    while let Some((decision, mut all)) = open.pop() {
        all.sort_unstable();
        if !seen.insert((decision, all.clone())) {
            continue;
        }
        open.extend((decision == 'i').then(|| ('a', all.clone())));
        open.extend((decision == 'i' && all.iter().all(|one| one.2)).then(|| ('c', all.clone())));
        for (place, (state, sent, received)) in all.iter().copied().enumerate() {
            let next = [
                (state == 'w', ('p', true, false)),
                (state == 'w', ('a', false, false)),
                (decision == 'i' && sent, (state, true, true)),
                (decision != 'i', (decision, sent, received)),
            ];
            for (_, one) in next.into_iter().filter(|(is_possible, _)| *is_possible) {
                let mut changed = all.clone();
                changed[place] = one;
                open.push((decision, changed));
            }
        }
    }
    seen.len()
}

/// The result of comparing the searches for one planted bug.
struct Compared {
    protocol: &'static str,
    is_found: bool,
    is_reduced: bool,
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn symmetry_changes_the_verdict_of_no_planted_bug() {
    let entries = registry::built_in();
    let files = scenario_files().into_iter().filter(|path| path.parent().unwrap().ends_with("bugs"));
    let cases: Vec<_> = files.flat_map(|path| [(path.clone(), 0), (path, 2)]).collect();
    let all: Vec<Compared> =
        cases.par_iter().filter_map(|(path, requests)| compare(&entries, path, *requests)).collect();

    for protocol in ["paxos", "raft", "two-phase-commit"] {
        let telling = all.iter().filter(|one| one.protocol == protocol && one.is_found && one.is_reduced).count();
        assert!(telling > 0, "{protocol}: no bug was found with interchangeable nodes");
    }
}

/// Searches with and without symmetry, up to the same depth. Returns `None` if the protocol has no search.
fn compare(entries: &[Entry], path: &Path, requests: u32) -> Option<Compared> {
    let of_size = |size: &[&str]| {
        let changes =
            [&["expect={}", "faults=[]", "plan=null", "schedule=null", "lenient=false", "node_config={}"], size]
                .concat();
        let scenario = Scenario::read(path, &changes.into_iter().map(str::to_owned).collect::<Vec<_>>()).ok()?;
        registry::find(entries, &scenario).unwrap().load(scenario.clone()).ok().map(|_| scenario)
    };
    let scenario = of_size(&["nodes=3"]).or_else(|| of_size(&[])).unwrap_or_else(|| panic!("{}", path.display()));
    let entry = registry::find(entries, &scenario).unwrap();
    let search = |symmetry, depth, states| {
        let limits = Limits { depth, states, memory: 1 << 30, crashes: 1, requests, constraint: None, bag: false };
        let options = options(|it| (it.symmetry, it.requests_at) = (symmetry, vec![NodeId::new(0)]));
        entry.explore_with(scenario.clone(), &limits, &options).map(Result::unwrap)
    };

    let plain = search(false, None, 5_000)?;
    let whole_depth = (plain.findings.report.ended == Ended::States).then_some(plain.findings.report.depth - 1);
    let reduced = search(true, whole_depth, usize::MAX)?;

    let verdict = |explored: &Explored| {
        let steps = |lines: &[String]| lines.iter().filter(|line| !line.starts_with("choose")).count();
        explored.findings.report.violation.as_ref().map(|found| (found.invariant.clone(), steps(&found.schedule)))
    };
    assert_eq!(verdict(&reduced), verdict(&plain), "{}", path.display());
    if plain.findings.report.complete() {
        assert!(reduced.findings.report.complete(), "{}", path.display());
        assert_eq!(reduced.findings.report.reached, plain.findings.report.reached, "{}", path.display());
    }
    if let Some(file) = counterexample(&scenario, &reduced.exploration) {
        let replay = entry
            .load(Scenario::parse(&file.to_string(), "found", &[]).unwrap())
            .unwrap()
            .run(0, RunOptions::default());
        let Ending::Violated(played) = replay.summary.ending else { panic!("{}: {file}", path.display()) };
        assert_eq!(played.invariant, file["expect"]["violates"], "{}", path.display());
    }
    let is_reduced = !reduced.findings.interchangeable.is_empty();
    Some(Compared { protocol: entry.name, is_found: verdict(&plain).is_some(), is_reduced })
}
