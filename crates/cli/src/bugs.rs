//! `bugs`: hunts every planted bug, to measure how many seeds the default hunt needs.

use crate::args::{BugsArgs, Changes, ScenarioArgs};
use crate::catalog::Catalog;
use crate::doing::doing;
use crate::open::candidates;
use crate::output::{Failure, Progress, print, print_data};
use crate::signals::{EXIT_CODE, listen};
use crate::smallest::shrink_seed;
use crate::workers::workers;
use splitbrain_core::node::{Feature, PlantedBug};
use splitbrain_core::spec::escape::joined;
use splitbrain_core::spec::names::unknown;
use splitbrain_engine::run::interrupt;
use splitbrain_registry::Entry;
use splitbrain_report::bugs::{Row, csv, head, line};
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
    print(&joined([if args.csv { csv(None) } else { head() }]))?;
    let (mut missed, mut progress) = (0, Progress::new(quiet));
    for (entry, bug) in &all {
        doing(format!("splitbrain bugs {} --bug {}", entry.name, bug.name));
        progress.say(&format!("{}: {}", entry.name, bug.name));
        let row = pool.install(|| measure(catalog, entry, bug, args))?;
        progress.clear();
        if interrupt::is_set() {
            return Ok(EXIT_CODE);
        }
        missed += u64::from(row.median().is_none());
        if args.csv { print_data(&format!("{}\n", csv(Some(&row))))? } else { print(&joined([line(&row)]))? }
    }
    drop(listening);
    let (count, most) = (all.len(), args.most);
    if !args.csv {
        print(&joined([String::new(), format!("{missed} of {count} bugs need more than {most} seeds")]))?;
    }
    Ok(u8::from(missed > 0))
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
            let found: Vec<_> = all.iter().copied().filter(|(_, bug)| bug.name == name).collect();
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
            let set = needed.into_iter().chain(set.iter().cloned()).collect();
            let changes = Changes { set, only_plan: args.only_plan.clone(), swarm: true };
            candidates(catalog, &ScenarioArgs { scenario: entry.name.into(), changes })
        };
        // Some bugs exist only in a variant of the protocol.
        let with_feature = || (entry.features)().iter().find_map(|feature| open(settings(feature)).ok());
        let (_, candidates) = open(Vec::new()).or_else(|error| with_feature().ok_or(error))?;
        let mut seeds = Vec::new();
        for start in 0..args.starts {
            let range = SeedRange { first: start * APART, last: start * APART + args.most - 1 };
            let hunted =
                hunt(&candidates, range, Method { first: true, guided: args.guide }, interrupt::flag(), |_| {});
            seeds.push(hunted.found.first().map(|found| found.after));
            let Some(found) = hunted.found.first() else { continue };
            if !row.found_by.contains(&found.reason.check) {
                row.found_by.push(found.reason.check.clone());
            }
            if shrinks && row.steps.is_none() {
                let shrunk = shrink_seed(entry, found.drawn.scenario(), found.seed, true, true);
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
