//! `bugs`: hunts every planted bug, to measure how many seeds the default hunt needs.

use crate::args::{BugsArgs, Changes, ScenarioArgs};
use crate::shared::catalog::Catalog;
use crate::shared::doing::doing;
use crate::shared::open::candidates;
use crate::shared::output::{Failure, print, print_data, print_json};
use crate::shared::progress::Progress;
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::smallest::shrink;
use crate::shared::workers::workers;
use serde_json::json;
use splitbrain_core::node::{Feature, PlantedBug};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::run::interrupt;
use splitbrain_explain::smallest::Failing;
use splitbrain_registry::Entry;
use splitbrain_report::text::bugs::{Row, csv, head, line};
use splitbrain_scenario::SeedRange;
use splitbrain_search::hunt::{Method, hunt};

/// The first seeds of two hunts for the same bug differ by this number.
const APART: u64 = 1_000_000;

/// The check that finds many bugs as soon as they act, because a message claims something that is not on the disk yet.
const ON_DISK: &str = "durable-before-send";

pub(crate) fn run(catalog: &Catalog, args: &BugsArgs, quiet: bool) -> Result<u8, Failure> {
    let all = chosen(catalog, args)?;
    let pool = workers(args.jobs)?;
    let listening = listen();
    if !args.json {
        print(&if args.csv { csv(None) } else { joined([head()]) })?;
    }

    let (mut rows, mut progress) = (Vec::new(), Progress::new(quiet));
    for (entry, bug) in &all {
        doing(format!("splitbrain bugs {} --bug {}", entry.name, bug.name));
        progress.count(&format!("{}: {}", entry.name, bug.name), rows.len() as u64, all.len() as u64, "bugs");
        let row = pool.install(|| measure(catalog, entry, bug, args))?;
        if interrupt::is_set() {
            break;
        }
        if args.csv {
            progress.hidden(|| print_data(&csv(Some(&row))))?;
        } else if !args.json {
            progress.hidden(|| print(&joined([line(&row)])))?;
        }
        rows.push(row);
    }
    progress.clear();
    drop(listening);

    let missed = rows.iter().filter(|row| row.median().is_none()).count();
    if args.json {
        print_json(&rows.iter().map(as_json).collect())?;
    } else if !args.csv && !interrupt::is_set() {
        print(&joined([String::new(), format!("{missed} of {} bugs need more than {} seeds", all.len(), args.most)]))?;
    }
    Ok(if interrupt::is_set() { EXIT_CODE } else { u8::from(missed > 0) })
}

fn as_json(row: &Row) -> serde_json::Value {
    json!({
        "protocol": row.protocol,
        "bug": row.bug,
        "expected": row.expected,
        "found_by": row.found_by,
        "seeds": row.seeds,
        "median_seeds": row.median(),
        "seeds_without": row.seeds_without,
        "steps": row.steps,
    })
}

/// Returns the bugs to hunt.
fn chosen<'e>(catalog: &Catalog<'e>, args: &BugsArgs) -> Result<Vec<(&'e Entry, &'static PlantedBug)>, Failure> {
    let names: Vec<&str> = catalog.entries.iter().map(|entry| entry.name).collect();
    if let Some(name) =
        args.protocol.as_ref().filter(|name| splitbrain_registry::named(catalog.entries, name).is_none())
    {
        return Err(Failure::Bad(unknown("protocol", name, &names)));
    }
    let entries = catalog.entries.iter().filter(|entry| args.protocol.as_ref().is_none_or(|name| entry.has_name(name)));
    let all: Vec<_> = entries.flat_map(|entry| entry.bugs.iter().map(move |bug| (entry, bug))).collect();
    match &args.bug {
        None => Ok(all),
        Some(name) => {
            let names: Vec<&str> = all.iter().map(|(_, bug)| bug.name).collect();
            let found: Vec<_> = all.iter().copied().filter(|(_, bug)| bug.name.eq_ignore_ascii_case(name)).collect();
            if found.is_empty() { Err(Failure::Bad(unknown("planted bug", name, &names))) } else { Ok(found) }
        }
    }
}

/// Returns the settings of a feature as overrides.
fn settings(feature: &Feature) -> Vec<String> {
    let config = feature.scenario["config"].as_object().into_iter().flatten();
    config.map(|(key, value)| format!("config.{key}={value}")).collect()
}

/// Hunts a bug several times. If a check of the disk finds it first, also hunts it without this check.
fn measure(catalog: &Catalog, entry: &Entry, bug: &PlantedBug, args: &BugsArgs) -> Result<Row, Failure> {
    // Some checks count only if the scenario names them.
    let is_check = entry.invariants().any(|invariant| invariant.name == bug.caught_by);
    let expected = is_check.then(|| format!("expect.violates={}", bug.caught_by));
    let plant = [format!("config.bugs=[\"{}\"]", bug.name)].into_iter().chain(expected);
    let mut set: Vec<String> = plant.collect();
    let mut row = Row {
        protocol: entry.name,
        bug: bug.name,
        expected: bug.caught_by,
        found_by: Vec::new(),
        seeds: Vec::new(),
        seeds_without: None,
        steps: None,
    };
    let hunts = |set: &[String], row: &mut Row, shrinks: bool| -> Result<Vec<Option<u64>>, Failure> {
        let open = |needed: Vec<String>| {
            let set = needed.into_iter().chain(set.iter().chain(&args.set).cloned()).collect();
            let changes = Changes { only_plan: args.only_plan.clone(), swarm: true, ..Changes::of(set) };
            candidates(catalog, &ScenarioArgs { scenario: entry.name.into(), changes })
        };
        // Some bugs exist only in a variant of the protocol.
        let with_feature = || {
            (entry.features)()
                .iter()
                .filter(|feature| feature.fits(None))
                .find_map(|feature| open(settings(feature)).ok())
        };
        let (_, candidates) = open(Vec::new()).or_else(|error| with_feature().ok_or(error))?;
        let mut seeds = Vec::new();
        for start in 0..args.starts {
            let range = SeedRange { first: start * APART, last: start * APART + args.most - 1 };
            let hunted = hunt(&candidates, range, Method { first: true }, |_| {});
            seeds.push(hunted.found.first().map(|found| found.after));
            let Some(found) = hunted.found.first() else { continue };
            if !row.found_by.contains(&found.reason.check) {
                row.found_by.push(found.reason.check.clone());
            }
            if shrinks && row.steps.is_none() {
                let shrunk = Failing::of(entry, found.drawn.scenario(), found.seed).map(|it| shrink(it, true, true));
                row.steps = shrunk.map(|shrunk| shrunk.steps());
            }
        }
        Ok(seeds)
    };
    row.seeds = hunts(&set, &mut row, !args.no_shrink)?;
    if row.found_by.iter().any(|check| check == ON_DISK) && bug.caught_by != ON_DISK {
        set.push(format!("expect.except=[\"{ON_DISK}\"]"));
        row.seeds_without = Some(hunts(&set, &mut row, false)?);
    }
    Ok(row)
}
