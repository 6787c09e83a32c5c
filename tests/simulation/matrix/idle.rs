//! Finds the faults and features that have no effect under a plan.

use super::cells::{Cell, ENOUGH, Outcome};
use rayon::prelude::*;
use serde::Deserialize;
use std::collections::BTreeMap;

/// A known exception.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Idle {
    table: String,
    /// The title of the fault without its amounts, or the name of the feature.
    what: String,
    plans: Vec<String>,
    #[expect(dead_code, reason = "for the reader")]
    why: String,
}

/// A fault or a feature of a table under a plan.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Subject {
    table: String,
    plan: String,
    name: String,
}

impl Subject {
    fn of(cell: &Cell, name: &str) -> Self {
        Subject { table: cell.table.to_owned(), plan: cell.plan.to_owned(), name: name.to_owned() }
    }

    fn is_in(&self, cell: &Cell) -> bool {
        self.table == cell.table && self.plan == cell.plan
    }
}

/// Whether each fault and each feature has had an effect.
#[derive(Default)]
pub struct Effects {
    pub faults: BTreeMap<Subject, bool>,
    pub features: BTreeMap<Subject, bool>,
}

impl Effects {
    /// Runs further seeds, up to [`ENOUGH`], but only in the cells that can still show a missing effect.
    pub fn search(all: &[Cell], outcomes: &mut [Outcome], next_seed: u64) -> Self {
        for seed in next_seed..ENOUGH {
            let effects = Effects::of(all, outcomes);
            let faults = without_effect(&effects.faults);
            let features = without_effect(&effects.features);

            // A feature runs alone, and is compared with the cell that has none.
            let can_show = |cell: &Cell| {
                let compares = |feature: &Subject| cell.features.iter().all(|name| *name == feature.name);
                faults.iter().any(|fault| fault.is_in(cell))
                    || features.iter().any(|feature| feature.is_in(cell) && compares(feature))
            };
            let open = all.par_iter().zip(&mut *outcomes).filter(|(cell, _)| can_show(cell));
            open.for_each(|(cell, outcome)| cell.run(seed..seed + 1, outcome));
        }
        Effects::of(all, outcomes)
    }

    fn of(all: &[Cell], outcomes: &[Outcome]) -> Self {
        let setting = |cell: &Cell| (cell.table, cell.plan, cell.crashes, cell.nodes);
        let plain = all.iter().zip(outcomes).filter(|(cell, _)| cell.features.is_empty());
        let plain: BTreeMap<_, &Outcome> = plain.map(|(cell, outcome)| (setting(cell), outcome)).collect();

        let mut effects = Effects::default();
        for (cell, outcome) in all.iter().zip(outcomes) {
            for (fault, effective) in &outcome.effective {
                *effects.faults.entry(Subject::of(cell, fault)).or_default() |= *effective > 0;
            }

            if let [feature] = &cell.features[..] {
                let differs = plain.get(&setting(cell)).is_none_or(|without| {
                    outcome.digests.iter().any(|(seed, digest)| without.digests[seed] != *digest)
                });
                *effects.features.entry(Subject::of(cell, feature)).or_default() |= differs;
            }
        }
        effects
    }
}

fn without_effect(found: &BTreeMap<Subject, bool>) -> Vec<&Subject> {
    found.iter().filter(|(_, has_effect)| !**has_effect).map(|(subject, _)| subject).collect()
}

/// Returns the subjects without effect that are not listed, and the wrong entries for the tables that `only` selects.
pub fn compare(what: &str, found: &BTreeMap<Subject, bool>, listed: &[Idle], only: &str) -> Vec<String> {
    let mut unlisted = without_effect(found);
    let mut wrong = Vec::new();

    for Idle { table, what: name, plans, .. } in listed.iter().filter(|idle| format!("{}/", idle.table).contains(only))
    {
        for plan in plans {
            let subject = Subject { table: table.clone(), plan: plan.clone(), name: name.clone() };
            match found.get(&subject) {
                Some(false) => unlisted.retain(|other| **other != subject),
                Some(true) => wrong.push(format!("{table}/{plan}: the {what} `{name}` is listed, and has an effect")),
                None => wrong.push(format!("{table}/{plan}: the {what} `{name}` is listed, and does not exist")),
            }
        }
    }

    for Subject { table, plan, name } in unlisted {
        wrong.push(format!("{table}/{plan}: the {what} `{name}` has no effect"));
    }
    wrong
}
