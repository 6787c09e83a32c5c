//! `claims`: tests what textbooks and blog posts say.

use crate::args::{ClaimsArgs, ScenarioArgs};
use crate::claim_file::read;
use crate::files::in_folder;
use crate::open::{Opened, open};
use crate::output::{Failure, print, print_data, say};
use crate::signals::{EXIT_CODE, listen};
use crate::write::make_folder;
use crate::{chart, view};
use serde_json::json;
use splitbrain_core::spec::escape::joined;
use splitbrain_core::spec::names::nearest;
use splitbrain_engine::run::interrupt;
use splitbrain_experiment::{Checkpoint, Claim, Evidence, Experiment, Finding, Unmeasured, findings, measure};
use splitbrain_registry::Entry;
use splitbrain_report::charted::of_law;
use splitbrain_report::claims::{Tested, of_run, rows, totals};
use splitbrain_report::run::command;
use splitbrain_scenario::VerdictKind;
use splitbrain_search::first::first;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

const FOLDER: &str = "scenarios/claims";

/// The findings of experiments by their commands, because many claims share an experiment.
type Known = BTreeMap<String, Result<Vec<Finding>, Unmeasured>>;

pub(crate) fn run(entries: &[Entry], args: &ClaimsArgs, quiet: bool) -> Result<u8, Failure> {
    let paths = chosen(args.claim.as_deref())?;
    let claims = paths.iter().map(|path| read(entries, path)).collect::<Result<Vec<_>, _>>()?;
    let listening = listen();
    let (mut known, mut confirmed) = (Known::new(), Vec::new());
    for (path, claim) in paths.iter().zip(&claims) {
        let tested = claim.evidence().map(|(side, evidence)| test(entries, side, evidence, &mut known));
        let (name, tested) = (name_of(path), tested.collect::<Result<Vec<_>, _>>()?);
        if interrupt::is_set() {
            say(&format!("interrupted at {name}"));
            return Ok(EXIT_CODE);
        }
        let holds = tested.iter().all(|one| one.confirmed);
        confirmed.extend(holds.then_some(&claim.verdict));
        if args.json {
            print_data(&format!("{}\n", json!({ "name": name, "claim": claim, "confirmed": holds, "runs": tested })))?;
        } else {
            print(&joined(rows(name, claim, &tested, args.claim.is_some())))?;
        }
    }
    drop(listening);
    match (args.json, &args.claim) {
        (true, _) => {}
        (false, None) => print(&joined([totals(&confirmed, claims.len())]))?,
        (false, Some(_)) => picture(entries, &claims[0], name_of(&paths[0]), &args.out, quiet)?,
    }
    Ok(if interrupt::is_set() { EXIT_CODE } else { u8::from(confirmed.len() < claims.len()) })
}

fn name_of(path: &Path) -> &str {
    path.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default()
}

/// Returns all files of claims, or the one with this path, name or number.
fn chosen(wanted: Option<&str>) -> Result<Vec<PathBuf>, Failure> {
    if let Some(path) = wanted.filter(|path| path.ends_with(".json") || *path == "-") {
        return Ok(vec![path.into()]);
    }
    let none = || Failure::Bad(format!("there is no claim in ./{FOLDER}: run this in the repository, or name a file"));
    let all = in_folder(Path::new(FOLDER)).ok().filter(|all| !all.is_empty()).ok_or_else(none)?;
    let Some(wanted) = wanted else { return Ok(all) };
    let names: Vec<(&str, &str)> = all.iter().map(|path| name_of(path).split_once('-').unwrap_or_default()).collect();
    for (path, (number, words)) in all.iter().zip(&names) {
        if [name_of(path), number, number.trim_start_matches('0'), words].contains(&wanted) {
            return Ok(vec![path.clone()]);
        }
    }
    let hint = match nearest(wanted, &names.iter().map(|(_, words)| *words).collect::<Vec<_>>()) {
        Some(name) => format!("did you mean `{name}`?"),
        None => format!("expected a name or number from ./{FOLDER}, or a JSON file"),
    };
    Err(Failure::Bad(format!("unknown claim `{wanted}`: {hint}")))
}

fn test(entries: &[Entry], side: &'static str, evidence: &Evidence, known: &mut Known) -> Result<Tested, Failure> {
    let unconfirmed =
        |evidence: &str, command| Tested { side, confirmed: false, evidence: evidence.to_owned(), command };
    Ok(match evidence {
        Evidence::Scenario(path) => {
            let Opened { scenario, ready, .. } = open(entries, &ScenarioArgs::unchanged(path))?;
            let (file, run) = (&scenario.file, |seed| ready.run(seed, false));
            match first(&file.expect, file.seeds_to_run(), run, interrupt::flag(), |_| {}) {
                Ok((seed, run)) => Tested {
                    side,
                    confirmed: run.verdict.kind == VerdictKind::Pass,
                    evidence: of_run(&scenario, &run),
                    command: command("run", &scenario, seed),
                },
                Err(seed) => unconfirmed("interrupted", command("run", &scenario, seed)),
            }
        }
        Evidence::Experiment { file, law, seeds } => {
            let experiment = Experiment::read(entries, file, *seeds).map_err(Failure::Scenario)?;
            let command = chart::command(&experiment, *seeds);
            let found = known.entry(command.clone()).or_insert_with(|| {
                // With 0 workers, the pool has one per core.
                let measured = measure(&experiment, &mut Checkpoint::disabled(), 0, interrupt::flag(), |_, _| {})?;
                Ok(findings(&experiment, &measured))
            });
            match found {
                Ok(all) => {
                    let holds = |finding: &&Finding| finding.kept && finding.tested;
                    let worst = all.iter().filter(|one| one.law == *law).min_by_key(holds);
                    let evidence = worst.map(of_law).unwrap_or_default();
                    Tested { side, confirmed: worst.as_ref().is_some_and(holds), evidence, command }
                }
                Err(Unmeasured::Wrong(why) | Unmeasured::Failed(why)) => unconfirmed(why, command),
                Err(Unmeasured::Interrupted(..)) => unconfirmed("interrupted", command),
            }
        }
    })
}

/// Draws the first piece of evidence: the chart of an experiment, or the web page of a run.
fn picture(entries: &[Entry], claim: &Claim, name: &str, out: &Path, quiet: bool) -> Result<(), Failure> {
    let Some((_, evidence)) = claim.evidence().next() else { return Ok(()) };
    make_folder(out)?;

    match evidence {
        Evidence::Scenario(file) => view::draw(entries, file, &out.join(format!("{name}.html"))),
        Evidence::Experiment { file, .. } => chart::draw(entries, file, out, quiet),
    }
}
