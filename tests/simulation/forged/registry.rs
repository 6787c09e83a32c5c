//! Walks the registry, and demands a forged run or a planted bug that violates each check.

#[path = "../../sabotage/limits.rs"]
mod limits;

use super::case::judged;
use crate::golden_file::Golden;
use splitbrain::registry::{Entry, built_in};
use splitbrain_engine::observe::summary::Ending;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// Plays the forged runs of a family, and returns the checks that they violate.
fn forged(family: &str) -> BTreeSet<&'static str> {
    match family {
        "asynchronous-replication" => super::asynchronous_replication::covered(),
        "atomic-commit" => super::atomic_commit::covered(),
        "batch-jobs" => super::batch_jobs::covered(),
        "chunked-files" => super::chunked_files::covered(),
        "consensus" => super::consensus::covered(),
        "echo" => judged(super::echoes),
        "load-balancing" => super::load_balancing::covered(),
        "mutual-exclusion" => super::mutual_exclusion::covered(),
        "placement" => super::placement::covered(),
        "replicated-log" => super::replicated_log(),
        "replicated-store" => super::store::covered(),
        "sharded-store" => super::sharded_store::covered(),
        "shared-objects" => super::shared_objects::covered(),
        "versioned-store" => super::versioned_store::covered(),
        other => panic!("the family {other} has no forged runs"),
    }
}

/// Returns the checks that catch the planted bugs of a protocol. The tests in `bugs.rs` see each of them do so.
fn planted(entry: &Entry) -> impl Iterator<Item = &'static str> {
    entry.bugs.iter().map(|bug| bug.caught_by)
}

/// Plays a failover that loses a write, and returns the check that it violates.
fn violated_by_lost_write() -> &'static str {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden/redis-cache/lost-write.txt");
    match Golden::read(&path).run(&[]).summary.ending {
        Ending::Violated(violation) => violation.invariant,
        other => panic!("the lost write ends as {other:?}"),
    }
}

#[test]
fn every_check_is_seen_to_fail() {
    let entries = built_in();

    // The engine makes the same checks for all families, so a failure in any of them is enough.
    let mut anywhere = judged(super::generic);
    anywhere.extend(limits::SABOTAGED);
    anywhere.insert(violated_by_lost_write());
    anywhere.extend(entries.iter().flat_map(planted));

    // Two families can have different checks with the same name.
    let mut in_family: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for entry in &entries {
        in_family.entry(entry.family.name).or_insert_with(|| forged(entry.family.name)).extend(planted(entry));
    }

    let mut unproven = BTreeSet::new();
    for entry in &entries {
        for check in entry.invariants() {
            let is_own = entry.family.checks().any(|own| own.name == check.name);
            let (scope, failed) =
                if is_own { (entry.family.name, &in_family[entry.family.name]) } else { ("engine", &anywhere) };

            // A log inside another protocol brings the whole table of its family, but no client reads from it.
            // `hunts.rs` shows that a check which a protocol lists as inapplicable is never made there.
            // Its oracle also makes the stricter checks, if a scenario names them.
            let is_unread = check.name == "replies-match-model" && entry.inapplicable_checks.contains(&check.name);
            let is_stricter = check.name.starts_with("no-deposed-") || check.name == "some-node-electable";
            let is_of_inner_log = (is_unread || is_stricter) && in_family["replicated-log"].contains(check.name);

            if !failed.contains(check.name) && !is_of_inner_log {
                unproven.insert(format!("{scope}: {}", check.name));
            }
        }
    }
    assert!(unproven.is_empty(), "nothing violates {unproven:#?}");
}
