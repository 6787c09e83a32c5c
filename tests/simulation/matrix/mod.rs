//! Runs every plan with every protocol in every useful configuration: each feature alone, all pairs, and all features
//! together. Crashes leave nothing, a part or a half-written record of the unsynced data. There are no planted bugs, so
//! every run must pass.
//!
//! Run the whole matrix with `cargo test --release --test simulation matrix -- --include-ignored`.
//! `SPLITBRAIN_MATRIX_SEEDS` sets the number of seeds per cell, or a range (`1000..1200`). `SPLITBRAIN_MATRIX_ONLY`
//! selects the cells whose name contains a text (`raft/swarm/`). The scenario of each failed cell is written to a file.

mod cells;
mod idle;
mod table;

use cells::{Cell, Outcome, cells};
use idle::{Effects, Idle};
use rayon::prelude::*;
use serde::Deserialize;
use splitbrain::registry::{Entry, built_in};
use splitbrain_scenario::plans;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::Path;
use table::{Table, tables};

/// The known combinations that prove nothing, with reasons.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Vacuous {
    /// Plans that a protocol does not support.
    unfit: Vec<Unfit>,
    /// Faults of a plan that never have an effect on a protocol.
    idle_faults: Vec<Idle>,
    /// Features that change nothing under a plan.
    idle_features: Vec<Idle>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Unfit {
    tables: Vec<String>,
    plans: Vec<String>,
    /// A part of the message that rejects the scenario.
    why: String,
}

fn vacuous() -> Vacuous {
    serde_json::from_str(include_str!("vacuous.json")).unwrap_or_else(|error| panic!("vacuous.json: {error}"))
}

fn plan_names() -> Vec<&'static str> {
    plans().iter().map(|plan| plan.name).collect()
}

/// Returns all cells. Also returns the plans that a table does not support, with the reason.
fn all_cells(entries: &[Entry]) -> (Vec<Cell>, BTreeMap<(&'static str, &'static str), String>) {
    let (mut all, mut unfit) = (Vec::new(), BTreeMap::new());
    for table in tables() {
        let entry = entries.iter().find(|entry| entry.name == table.protocol()).expect("a protocol");
        let wanted = plans().into_iter().filter(|plan| plan.is_wanted_by(&(entry.features)()));
        for (place, plan) in wanted.map(|plan| plan.name).enumerate() {
            match cells(entries, &table, plan, place) {
                Ok(cells) => all.extend(cells),
                Err(why) => drop(unfit.insert((table.name, plan), why)),
            }
        }
    }
    (all, unfit)
}

/// Returns the seeds for each cell.
fn seeds() -> Range<u64> {
    let Ok(text) = std::env::var("SPLITBRAIN_MATRIX_SEEDS") else { return 0..1 };
    let number =
        |text: &str| text.parse().unwrap_or_else(|_| panic!("SPLITBRAIN_MATRIX_SEEDS: `{text}` is not a number"));
    match text.split_once("..") {
        Some((from, to)) => number(from)..number(to),
        None => 0..number(&text),
    }
}

/// A configuration key that is missing in the table would never be combined with the other features.
#[test]
fn every_key_of_a_configuration_is_in_a_table() {
    let keys_of = |entries: &[Entry], protocol: &str| -> BTreeSet<String> {
        let entry = entries.iter().find(|entry| entry.name == protocol).expect("a protocol");
        let schema = (entry.config_schema)().expect("a schema");
        schema["properties"].as_object().expect("properties").keys().cloned().collect()
    };
    let entries = built_in();
    let mut known: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for table in tables() {
        assert!(!table.nodes.is_empty(), "{} names no size of a cluster", table.name);
        known.entry(table.protocol().to_owned()).or_default().extend(table.known_keys());
    }
    for entry in &entries {
        let known = known.get(entry.name).unwrap_or_else(|| panic!("{} is not in the matrix", entry.name));
        let mut keys = keys_of(&entries, entry.name);
        keys.remove("bugs");
        if keys.remove("raft") {
            let inner = keys_of(&entries, "raft");
            keys.extend(inner.iter().filter(|key| *key != "bugs").map(|key| format!("raft.{key}")));
        }
        assert_eq!(*known, keys, "{}: the keys that its table knows, and those of its configuration", entry.name);
    }
}

#[test]
fn tables_name_only_what_there_is() {
    let (plans, tables) = (plan_names(), tables());
    let check = |table: &Table| {
        for (feature, outside) in &table.outside {
            assert!(feature == "plain" || table.features.contains_key(feature), "{}: {feature}", table.name);
            assert!(outside.why.len() > 20, "{}: {feature} needs a reason", table.name);
            for plan in &outside.plans {
                assert!(plans.contains(&plan.as_str()), "{}: there is no plan {plan}", table.name);
            }
        }
        assert!(table.numbers.values().all(|why| why.len() > 10), "{}: each key needs a reason", table.name);
    };
    tables.iter().for_each(check);
}

/// Every possible pair of features must occur, and every feature must be in one of the largest sets.
#[test]
fn features_are_combined_in_pairs_and_all_together() {
    let tables = tables();
    let raft = tables.iter().find(|table| table.name == "raft").unwrap();
    let sets = raft.sets("calm");
    for pair in [vec!["lazy-append", "pre-vote"], vec!["joint-changes", "lazy-append"], vec!["lease", "transfer"]] {
        assert!(sets.contains(&pair), "{pair:?}");
    }
    assert!(!sets.contains(&vec!["lease", "read-index"]), "reads are answered in one way");
    let largest: BTreeSet<&str> = sets.iter().filter(|set| set.len() > 2).flatten().copied().collect();
    assert_eq!(largest.len(), raft.features.len(), "{largest:?}");
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn nothing_is_accused_and_nothing_is_vacuous() {
    let (seeds, entries) = (seeds(), built_in());
    let only = std::env::var("SPLITBRAIN_MATRIX_ONLY").unwrap_or_default();
    let (all, unfit) = all_cells(&entries);
    let all: Vec<Cell> = all.into_iter().filter(|cell| cell.name().contains(&only)).collect();
    assert!(!all.is_empty(), "no cell's name contains `{only}`");

    let mut outcomes = vec![Outcome::default(); all.len()];
    all.par_iter().zip(&mut outcomes).for_each(|(cell, outcome)| cell.run(seeds.clone(), outcome));

    // The lists of exceptions are about whole tables and the seeds from 0.
    let mut wrong = Vec::new();
    let listed = vacuous();
    if seeds.start == 0 && (only.is_empty() || tables().iter().any(|table| only == format!("{}/", table.name))) {
        let effects = Effects::search(&all, &mut outcomes, seeds.end);
        wrong.extend(idle::compare("fault", &effects.faults, &listed.idle_faults, &only));
        wrong.extend(idle::compare("feature", &effects.features, &listed.idle_features, &only));
    }
    if only.is_empty() {
        wrong.extend(unlisted(&listed, &unfit));
    }
    wrong.extend(failures(&all, &outcomes));

    let runs: u64 = outcomes.iter().map(|outcome| outcome.runs).sum();
    println!("{} cells, {runs} runs", all.len());
    assert!(wrong.is_empty(), "{} findings in {runs} runs:\n{}", wrong.len(), wrong.join("\n"));
}

/// Returns the cells with a failed run, and those in which no run completed any operation. Writes their scenarios to
/// files.
fn failures(all: &[Cell], outcomes: &[Outcome]) -> Vec<String> {
    let mut wrong = Vec::new();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("matrix");
    for (cell, outcome) in all.iter().zip(outcomes) {
        let name = cell.name();
        if outcome.done == 0 && outcome.failed.is_empty() {
            wrong.push(format!("{name}: no operation is done in {} runs", outcome.runs));
        }
        let Some((seed, why)) = outcome.failed.first() else { continue };
        std::fs::create_dir_all(&folder).expect("a folder for scenarios");
        let file = folder.join(format!("{}.json", name.replace('/', "~")));
        std::fs::write(&file, &cell.text).expect("a scenario is written");
        let (failed, runs) = (outcome.failed.len(), outcome.runs);
        wrong.push(format!("{name}: {failed} of {runs}: splitbrain run {} --seed {seed}: {why}", file.display()));
    }
    wrong
}

/// Returns unsupported plans that are not listed, and listed plans that are supported.
fn unlisted(listed: &Vacuous, unfit: &BTreeMap<(&'static str, &'static str), String>) -> Vec<String> {
    let mut wrong = Vec::new();
    let entry_of = |table: &str, plan: &str| {
        listed
            .unfit
            .iter()
            .find(|entry| entry.tables.iter().any(|name| name == table) && entry.plans.iter().any(|name| name == plan))
    };
    for ((table, plan), why) in unfit {
        if entry_of(table, plan).is_none_or(|entry| !why.contains(&entry.why)) {
            wrong.push(format!("{table}/{plan} is refused, and not listed as such: {why}"));
        }
    }
    for entry in &listed.unfit {
        for (table, plan) in entry.tables.iter().flat_map(|table| entry.plans.iter().map(move |plan| (table, plan))) {
            if !unfit.keys().any(|(name, other)| name == table && other == plan) {
                wrong.push(format!("{table}/{plan} is listed as refused, and is not"));
            }
        }
    }
    wrong
}
