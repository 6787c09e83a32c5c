//! `list`: lists protocols, faults, plans, facts, invariants, bugs, metrics and scenarios.

mod json;

use crate::args::{ListArgs, Listed};
use crate::shared::article::first_sentence;
use crate::shared::catalog::Catalog;
use crate::shared::described::{claims, described};
use crate::shared::output::{Failure, print, print_data};
use splitbrain_core::node::PlantedBug;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::faults::declared::{KINDS, KindInfo, Shape, Target};
use splitbrain_engine::observe::checks::of_every_family;
use splitbrain_experiment::general_metrics;
use splitbrain_registry::{Entry, FamilyInfo};
use splitbrain_scenario::{OTHER_VERBS, plans};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::PathBuf;

pub(crate) fn run(catalog: &Catalog, args: &ListArgs) -> Result<u8, Failure> {
    let entries = catalog.entries;
    if args.what.is_none() && !args.json {
        print(&joined(overview(entries)))?;
        return Ok(0);
    }

    let listed = match args.what {
        Some(what) => vec![what],
        None => vec![
            Listed::Protocols,
            Listed::Faults,
            Listed::Plans,
            Listed::Facts,
            Listed::Checks,
            Listed::Bugs,
            Listed::Metrics,
        ],
    };
    let chosen = match (&args.of, args.what) {
        (None, _) => entries.to_vec(),
        (Some(_), Some(what @ (Listed::Faults | Listed::Plans | Listed::Claims))) => {
            let what = format!("{what:?}").to_lowercase();
            return Err(Failure::Bad(format!("{what} are the same for every protocol: `list {what}` takes no name")));
        }
        (Some(name), _) => of(entries, name)?,
    };
    let names = args.of.as_ref().map(|_| chosen.iter().map(|entry| entry.name).collect::<Vec<_>>());
    if args.json {
        let mut lists = serde_json::Map::new();
        for what in listed {
            lists.insert(format!("{what:?}").to_lowercase(), json::of(catalog, &chosen, what, names.as_deref())?);
        }
        print_data(&format!("{:#}\n", serde_json::Value::Object(lists)))?;
        return Ok(0);
    }
    for (place, what) in listed.iter().enumerate() {
        let lines = match what {
            Listed::Protocols => protocols(&chosen),
            Listed::Faults => faults(),
            Listed::Plans => all_plans(),
            Listed::Facts => facts(&chosen),
            Listed::Checks => invariants(&chosen),
            Listed::Bugs => bugs(&chosen),
            Listed::Metrics => metrics(&chosen),
            Listed::Scenarios => scenarios(catalog, names.as_deref())?,
            Listed::Claims => {
                let lines = claims(catalog)?.into_iter().map(|(name, says)| format!("  {name:<40} {says}"));
                ["CLAIMS".to_owned()].into_iter().chain(lines).collect()
            }
        };
        let gap = if place > 0 { "\n" } else { "" };
        print(&format!("{gap}{}", joined(lines)))?;
    }
    Ok(0)
}

/// Says what each protocol and each fault is, and names the commands that list the rest.
fn overview(entries: &[Entry]) -> Vec<String> {
    let row = |name: &str, about: &str| format!("  {name:<22} {about}");
    let mut lines = vec!["PROTOCOLS".to_owned()];
    lines.extend(entries.iter().map(|entry| row(entry.name, entry.about)));
    lines.push("FAULTS".to_owned());
    lines.extend(KINDS.iter().map(|kind| row(kind.word, first_sentence(kind.about))));
    let others = OTHER_VERBS.iter().filter(|verb| KINDS.iter().all(|kind| kind.word != verb.word));
    lines.extend(others.map(|verb| row(verb.word, first_sentence(verb.about))));
    lines.push("DETAILS".to_owned());
    let more = [
        ("list scenarios [PROTOCOL]", "ready scenarios and charts"),
        ("list bugs [PROTOCOL]", "planted bugs"),
        ("list checks|facts [PROTOCOL]", "what must hold, and the events of nodes"),
        ("list protocols|faults|plans", "each with its source or its keys"),
        ("list metrics|claims", "what charts measure; tested statements"),
        ("explain NAME", "one name, key or term, with its defaults"),
    ];
    lines.extend(more.map(|(command, about)| format!("  {command:<30} {about}")));
    lines
}

/// Returns the protocol with this name, or all protocols of the family with this name.
fn of(entries: &[Entry], name: &str) -> Result<Vec<Entry>, Failure> {
    let chosen: Vec<Entry> =
        entries.iter().filter(|entry| entry.has_name(name) || entry.family.name == name).cloned().collect();
    if chosen.is_empty() {
        let mut names: Vec<&str> = entries.iter().flat_map(|entry| [entry.name, entry.family.name]).collect();
        names.sort_unstable();
        names.dedup();
        return Err(Failure::Bad(unknown("protocol or family", name, &names)));
    }
    Ok(chosen)
}

/// Formats names with their descriptions, and the source of each below it.
fn with_sources<'a>(rows: impl Iterator<Item = (&'a str, impl Display, String)>) -> Vec<String> {
    let rows: Vec<_> = rows.collect();
    let width = rows.iter().map(|(name, ..)| name.len()).max().unwrap_or(0);
    let lines = |(name, about, source)| [format!("  {name:<width$}  {about}"), format!("  {:<width$}  {source}", "")];
    rows.into_iter().flat_map(lines).collect()
}

fn families(entries: &[Entry]) -> BTreeMap<&'static str, FamilyInfo> {
    entries.iter().map(|entry| (entry.family.name, entry.family.clone())).collect()
}

fn protocols(entries: &[Entry]) -> Vec<String> {
    let mut lines = vec!["PROTOCOLS, by family".to_owned()];
    for (name, family) in families(entries) {
        lines.push(format!("{name}: {}", family.about));
        let own = entries.iter().filter(|entry| entry.family.name == name);
        lines.extend(with_sources(own.map(|entry| (entry.name, entry.about, entry.source.to_owned()))));
    }
    lines
}

fn faults() -> Vec<String> {
    let mut lines = vec!["FAULTS that a scenario can declare, each with its specific keys".to_owned()];
    for KindInfo { word, about, keys } in KINDS {
        lines.push(format!("  {word:<17} {}", first_sentence(about)));
        lines.push(format!("  {:<17} {}", "", keys.join(", ")));
    }
    lines.push("KEYS of every fault".to_owned());
    let keys = [
        ("at", "the time at which the fault happens once"),
        ("every", "the interval at which the fault repeats"),
        ("when", "the fact after which the fault happens once: `Elected x2` is the second election"),
        ("whenever", "the fact after which the fault happens every time; with `x3`, every third time"),
        ("after", "the delay between the fact and the fault"),
        ("cooldown", "the time after a fact of `whenever` in which further facts cause nothing"),
        ("chance", "the probability of each occurrence"),
        ("seeds", "the share of the seeds that have this fault"),
        ("for", "the duration, or `forever` for a permanent fault; by default, until the fault phase ends"),
        ("name", "a name, so that expectations can refer to the fault"),
    ];
    lines.extend(keys.map(|(key, about)| format!("  {key:<17} {about}")));
    lines.push("TARGETS of faults on nodes, besides n1, n2, …".to_owned());
    lines.extend(Target::words().map(|(word, about)| format!("  {word:<17} {about}")));
    lines.push("SHAPES of faults on links".to_owned());
    lines.extend(Shape::words().iter().map(|(word, about)| format!("  {word:<17} {about}")));
    lines
}

fn all_plans() -> Vec<String> {
    let mut lines = vec!["PLANS: ready-made sets of faults, scaled to the protocol (\"plan\": \"default\")".to_owned()];
    lines.extend(with_sources(plans().iter().map(|plan| (plan.name, plan.about.clone(), plan.source.clone()))));
    lines
}

fn facts(entries: &[Entry]) -> Vec<String> {
    let mut lines = vec!["FACTS, by family".to_owned()];
    for (name, family) in families(entries) {
        lines.push(format!("{name}:"));
        lines.extend(family.facts.iter().map(|fact| format!("  {}{{{}}}", fact.name, fact.fields.join(", "))));
    }
    lines
}

fn invariants(entries: &[Entry]) -> Vec<String> {
    let mut lines = vec!["CHECKS, by family".to_owned()];
    let own = families(entries).into_iter().map(|(name, family)| (name, family.checks().collect::<Vec<_>>()));
    for (name, invariants) in own.chain([("every family", of_every_family().collect())]) {
        lines.push(format!("{name}:"));
        let each = invariants.into_iter().map(|check| (check.name, check.meaning, check.source.to_owned()));
        lines.extend(with_sources(each));
    }
    lines
}

fn bugs(entries: &[Entry]) -> Vec<String> {
    let mut lines = vec!["PLANTED BUGS, by protocol (config.bugs)".to_owned()];
    for entry in entries.iter().filter(|entry| !entry.bugs.is_empty()) {
        lines.push(format!("{}:", entry.name));
        let source = |bug: &PlantedBug| format!("caught by {}; {}", bug.caught_by, bug.source);
        lines.extend(with_sources(entry.bugs.iter().map(|bug| (bug.name, bug.about, source(bug)))));
    }
    lines.extend((lines.len() == 1).then(|| "none".to_owned()));
    lines
}

fn metrics(entries: &[Entry]) -> Vec<String> {
    let rows = |name: &str, about: &str, arguments: String| {
        let arguments = (!arguments.is_empty()).then(|| format!("  {:<17} arguments: {arguments}", ""));
        [format!("  {name:<17} {about}")].into_iter().chain(arguments)
    };
    let mut lines =
        vec!["METRICS for `chart --measure` and experiments, by family".to_owned(), "every family:".to_owned()];
    lines.extend(
        general_metrics().iter().flat_map(|metric| rows(&metric.name, &metric.about, metric.arguments.join(", "))),
    );
    for (name, family) in families(entries).into_iter().filter(|(_, family)| !family.measures.is_empty()) {
        lines.push(format!("{name}:"));
        lines.extend(
            family.measures.iter().flat_map(|measure| rows(measure.name, measure.about, measure.times.join(", "))),
        );
    }
    lines
}

fn scenarios(catalog: &Catalog, of: Option<&[&str]>) -> Result<Vec<String>, Failure> {
    let [scenarios, experiments] = described(catalog, of)?;
    let line = |(file, about): &(PathBuf, String)| format!("  {:<60} {about}", file.display());
    let mut lines = vec!["SCENARIOS".to_owned()];
    lines.extend(scenarios.iter().map(line));
    if !experiments.is_empty() {
        lines.push("EXPERIMENTS, for `chart`".to_owned());
        lines.extend(experiments.iter().map(line));
    }
    Ok(lines)
}
