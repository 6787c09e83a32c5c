//! Checks that the named check catches every planted bug, with seeds from three separate blocks. Also checks that the
//! protocol passes without the bug.

use crate::common::{load, scenario_files};
use rayon::prelude::*;
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::{Scenario, VerdictKind};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Expect, RunOptions};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The first seeds of the blocks that the long campaign adds to the one from 0, and the number of seeds in each.
const FURTHER_BLOCKS: [u64; 2] = [1_000_000, 2_000_000_000];
const BLOCK: u64 = 400;

/// The number of seeds for runs in which nothing may be found, besides the one that shows the bug.
const QUIET: u64 = if cfg!(debug_assertions) { 1 } else { 4 };

fn bug_scenarios() -> Vec<PathBuf> {
    scenario_files().into_iter().filter(|path| path.components().any(|part| part.as_os_str() == "bugs")).collect()
}

/// Returns what must catch the bug according to its scenario: an invariant, a limit or a stall.
fn catcher(expect: &Expect) -> Option<String> {
    expect.violates.clone().or(expect.stalls.as_ref().map(|_| "stalls".to_owned()))
}

/// Returns the first seed of a block that shows the bug. Fails if a different check catches the bug first, because then
/// a check is wrong.
fn showing_seed(path: &Path, start: u64) -> u64 {
    let (scenario, ready) = load(&built_in(), path);
    let found = (start..start + BLOCK).find(|seed| {
        let verdict = ready.run(*seed, RunOptions::default()).verdict;
        let missing = verdict.unmet == Some("violates") || verdict.unmet == Some("stalls");
        let fine = matches!(verdict.kind, VerdictKind::Pass | VerdictKind::Vacuous) || missing;
        assert!(fine, "{} seed {seed}: {:?}", scenario.id, verdict.reasons);
        verdict.kind == VerdictKind::Pass
    });
    found.unwrap_or_else(|| panic!("{}: not found in {start}..{}", scenario.id, start + BLOCK))
}

/// Requires that the expected violation or stall does not happen without the bug.
fn assert_quiet_without_bug(path: &Path, seeds: impl IntoIterator<Item = u64>) {
    let scenario = Scenario::read(path, &["config.bugs=[]".to_owned()]).unwrap();
    let ready = find(&built_in(), &scenario).unwrap().load(scenario.clone()).unwrap();
    for seed in seeds {
        let finished = ready.run(seed, RunOptions::default());
        assert_eq!(finished.verdict.kind, VerdictKind::Unmet, "{} seed {seed}", scenario.id);
        assert_eq!(finished.summary.ending, Ending::Completed, "{} seed {seed}", scenario.id);
    }
}

/// The control has the seed that showed the bug. Another one might be quiet even with it.
#[test]
fn every_bug_is_found_by_its_check_and_the_same_seed_is_quiet_without_it() {
    bug_scenarios().par_iter().for_each(|path| assert_quiet_without_bug(path, [showing_seed(path, 0)]));
}

#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn that_holds_for_further_blocks_of_seeds() {
    bug_scenarios().par_iter().for_each(|path| {
        let showing = FURTHER_BLOCKS.map(|start| showing_seed(path, start));
        assert_quiet_without_bug(path, (0..QUIET).chain(showing));
    });
}

#[test]
fn every_bug_has_a_scenario_that_expects_its_check() {
    let mut caught = BTreeSet::new();
    for path in bug_scenarios() {
        let scenario = Scenario::read(&path, &[]).unwrap();
        let catcher = catcher(&scenario.file.expect).expect("a bug's scenario says what catches it");
        for bug in scenario.file.config["bugs"].as_array().expect("a bug's scenario switches it on") {
            let bug = bug.as_str().unwrap().to_owned();
            caught.insert((scenario.file.protocol.clone(), bug, catcher.clone()));
        }
    }
    for entry in built_in() {
        for bug in entry.bugs {
            let (name, catcher) = (bug.name, bug.caught_by);
            let key = (entry.name.to_owned(), name.to_owned(), catcher.to_owned());
            assert!(caught.contains(&key), "no scenario expects {name} to be caught by {catcher}");
        }
    }
}

/// The scenarios whose bug shows without any fault: in the normal case, or because the network is slow anyway.
const NEEDS_NO_FAULT: &[&str] = &[
    // Voters that were removed learn nothing of it. They elect one of themselves, based on the configuration that they
    // know.
    "raft/bugs/direct-switch",
    // New members lack the log, whether or not a node is down.
    "raft/bugs/newcomers-not-awaited",
    // This network resends, reorders and replays snapshots even without a partition.
    "raft/bugs/old-snapshot-accepted",
    // Messages take as long as an election timeout, so several nodes campaign in the same term anyway.
    "raft/bugs/vote-cleared-on-step-down",
    // A client that gives up leaves its lock to expire, like one that has crashed.
    "redis-lock/bugs/expiry-set-separately-lock-kept",
    // An acceptor can store a vote before the site that sent it has stored it. The site does not have to crash for
    // that.
    "replicated-commit/bugs/vote-sent-first-not-prepared",
];

/// If the bug showed without faults, the faults in its scenario would be pointless.
#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn a_bug_that_needs_faults_survives_without_them() {
    bug_scenarios().par_iter().for_each(|path| {
        let plain = Scenario::read(path, &[]).unwrap();
        if plain.file.faults.is_empty() || NEEDS_NO_FAULT.contains(&plain.id.as_str()) {
            return;
        }
        let scenario = Scenario::read(path, &["faults=[]".to_owned()]).unwrap();
        let ready = find(&built_in(), &scenario).unwrap().load(scenario.clone()).unwrap();
        for seed in (0..QUIET).chain([showing_seed(path, 0)]).collect::<BTreeSet<u64>>() {
            let finished = ready.run(seed, RunOptions::default());
            // Without its faults a scenario may break its limit anyway, as by a slow first election.
            let has_acted = finished.summary.bugs.iter().any(|bug| bug.acted > 0);
            let is_other_cause = finished.verdict.kind == VerdictKind::Vacuous && !has_acted;
            assert!(finished.verdict.kind == VerdictKind::Unmet || is_other_cause, "{} seed {seed}", plain.id);
        }
    });
}
