//! `list --json`: the same lists as data.

use crate::args::Listed;
use crate::shared::catalog::Catalog;
use crate::shared::described::{claims, described};
use crate::shared::output::Failure;
use serde_json::{Value, json};
use splitbrain_core::spec::family::{FactShape, Invariant};
use splitbrain_engine::faults::declared::KINDS;
use splitbrain_engine::observe::checks::of_every_family;
use splitbrain_experiment::{MetricInfo, general_metrics};
use splitbrain_registry::Entry;
use splitbrain_scenario::plans;
use std::path::PathBuf;

/// Returns a list for these protocols.
pub(crate) fn of(catalog: &Catalog, entries: &[Entry], what: Listed, names: Option<&[&str]>) -> Result<Value, Failure> {
    Ok(match what {
        Listed::Protocols => entries.iter().map(protocol).collect(),
        Listed::Faults => KINDS
            .iter()
            .map(|kind| json!({ "name": kind.word, "about": kind.about.trim(), "keys": kind.keys }))
            .collect(),
        Listed::Plans => {
            let plans = plans();
            plans.iter().map(|plan| json!({ "name": plan.name, "about": plan.about, "source": plan.source })).collect()
        }
        Listed::Facts => {
            by_family(entries, |entry| entry.family.facts.iter().map(|shape| fact(entry.family.name, shape)).collect())
        }
        Listed::Checks => {
            let own = by_family(entries, |entry| {
                entry.family.checks().map(|check| invariant(check, Some(entry.family.name))).collect()
            });
            let general = of_every_family().map(|check| invariant(check, None));
            own.as_array().into_iter().flatten().cloned().chain(general).collect()
        }
        Listed::Bugs => entries.iter().flat_map(bugs).collect(),
        Listed::Metrics => metrics(entries),
        Listed::Claims => claims(catalog)?.iter().map(|(name, says)| json!({ "name": name, "about": says })).collect(),
        Listed::Scenarios => {
            let file = |(path, about): &(PathBuf, String)| json!({ "file": path, "about": about });
            let [scenarios, experiments] = described(catalog, names)?;
            let experiments = experiments.iter().map(file).map(|mut experiment| {
                experiment["experiment"] = json!(true);
                experiment
            });
            scenarios.iter().map(file).chain(experiments).collect()
        }
    })
}

/// Joins the lists of all families, each of which several protocols may share.
fn by_family(entries: &[Entry], list: impl Fn(&Entry) -> Vec<Value>) -> Value {
    let mut families: Vec<&str> = Vec::new();
    let mut joined = Vec::new();
    for entry in entries {
        if !families.contains(&entry.family.name) {
            families.push(entry.family.name);
            joined.extend(list(entry));
        }
    }
    Value::Array(joined)
}

fn metrics(entries: &[Entry]) -> Value {
    let general = general_metrics().into_iter().map(|MetricInfo { name, about, arguments }| {
        json!({ "family": null, "name": name, "about": about, "arguments": arguments })
    });
    let own = by_family(entries, |entry| {
        let family = entry.family.name;
        let measures = entry.family.measures.iter();
        measures
            .map(|one| json!({ "family": family, "name": one.name, "about": one.about, "arguments": one.times }))
            .collect()
    });
    general.chain(own.as_array().into_iter().flatten().cloned()).collect()
}

fn protocol(entry: &Entry) -> Value {
    json!({
        "name": entry.name,
        "family": entry.family.name,
        "about": entry.about,
        "source": entry.source,
        "explorable": entry.is_explorable(),
    })
}

fn fact(family: &str, fact: &FactShape) -> Value {
    json!({
        "family": family,
        "name": fact.name,
        "fields": fact.fields,
        "about": fact.about.trim(),
    })
}

fn invariant(invariant: &Invariant, family: Option<&str>) -> Value {
    json!({ "family": family, "name": invariant.name, "about": invariant.meaning, "source": invariant.source })
}

fn bugs(entry: &Entry) -> Vec<Value> {
    let bug = |bug: &splitbrain_core::node::PlantedBug| {
        json!({
            "protocol": entry.name,
            "name": bug.name,
            "about": bug.about,
            "caught_by": bug.caught_by,
            "source": bug.source,
        })
    };
    entry.bugs.iter().map(bug).collect()
}
