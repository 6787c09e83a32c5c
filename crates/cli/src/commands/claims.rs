//! `claims`: tests what textbooks and blog posts say.

use crate::args::{ClaimsArgs, ScenarioArgs};
use crate::commands::{chart, view};
use crate::shared::catalog::{CLAIMS, Catalog, stem};
use crate::shared::open::{Opened, open};
use crate::shared::output::{Failure, print, print_data, say};
use crate::shared::progress::Progress;
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::write::{self, Format, Kind};
use crate::shared::{claim_file, read};
use serde_json::json;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::names::nearest;
use splitbrain_engine::run::interrupt;
use splitbrain_experiment::{Checkpoint, Claim, Evidence, Finding, Unmeasured, findings, measure};
use splitbrain_report::text::claims::{Tested, of_run, rows, totals};
use splitbrain_report::text::experiment::of_law;
use splitbrain_report::text::run::command;
use splitbrain_scenario::{RunOptions, VerdictKind};
use splitbrain_search::first::first;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The findings of experiments by their commands, because many claims share an experiment.
type Known = BTreeMap<String, Result<Vec<Finding>, Unmeasured>>;

pub(crate) fn run(catalog: &Catalog, args: &ClaimsArgs, quiet: bool) -> Result<u8, Failure> {
    let paths = chosen(catalog, args.claim.as_deref())?;
    let claims = paths.iter().map(|path| claim_file::read(catalog, path)).collect::<Result<Vec<_>, _>>()?;
    if args.claim.is_some() && !args.json {
        check_picture(catalog, &claims[0], stem(&paths[0]), &args.out)?;
    }
    let listening = listen();
    let (mut known, mut confirmed) = (Known::new(), Vec::new());
    // With 0 workers, a pool has one per core.
    let (jobs, mut progress) = (args.jobs.unwrap_or(0) as usize, Progress::new(quiet));
    for ((path, claim), done) in paths.iter().zip(&claims).zip(0..) {
        progress.count(stem(path), done, claims.len() as u64, "claims");
        let tested = claim.evidence().map(|(side, evidence)| test(catalog, side, evidence, jobs, &mut known));
        let (name, tested) = (stem(path), tested.collect::<Result<Vec<_>, _>>()?);
        if interrupt::is_set() {
            progress.clear();
            say(&format!("interrupted at {name}"));
            return Ok(EXIT_CODE);
        }
        let holds = tested.iter().all(|one| one.confirmed);
        confirmed.extend(holds.then_some(&claim.verdict));
        if args.json {
            let has_runs = claim.verdict.is_tested();
            let line = json!({ "name": name, "claim": claim, "tested": has_runs, "confirmed": holds, "runs": tested });
            progress.hidden(|| print_data(&format!("{line}\n")))?;
        } else {
            progress.hidden(|| print(&joined(rows(name, claim, &tested, args.claim.is_some()))))?;
        }
    }
    progress.clear();
    drop(listening);
    match (args.json, &args.claim) {
        (true, _) => {}
        (false, None) => print(&joined([totals(&confirmed, claims.len())]))?,
        (false, Some(_)) => picture(catalog, &claims[0], stem(&paths[0]), args, quiet)?,
    }
    Ok(if interrupt::is_set() { EXIT_CODE } else { u8::from(confirmed.len() < claims.len()) })
}

/// Returns all files of claims, or the one with this path, name or number.
fn chosen(catalog: &Catalog, wanted: Option<&str>) -> Result<Vec<PathBuf>, Failure> {
    let Some(wanted) = wanted else { return catalog.files_below(Path::new(CLAIMS)) };
    if let Some(path) = catalog.claim(Path::new(wanted)) {
        return Ok(vec![path]);
    }
    if wanted.ends_with(".json") {
        // The reader reports why the file is missing.
        return Ok(vec![wanted.into()]);
    }

    let all = catalog.known_in(CLAIMS)?;
    let mut names = Vec::new();
    for path in &all {
        names.push(stem(path));
        names.extend(stem(path).split_once('-').map(|(_, words)| words));
    }

    let hint = match nearest(stem(Path::new(wanted)), &names) {
        Some(name) => format!("did you mean `{name}`?"),
        None if all.is_empty() => "this program has no built-in files; name a JSON file".to_owned(),
        None => "expected the name or number of a claim, or a JSON file".to_owned(),
    };
    Err(Failure::Bad(format!("unknown claim `{wanted}`: {hint}")))
}

fn test(
    catalog: &Catalog,
    side: &'static str,
    evidence: &Evidence,
    jobs: usize,
    known: &mut Known,
) -> Result<Tested, Failure> {
    let unconfirmed =
        |evidence: &str, command| Tested { side, confirmed: false, evidence: evidence.to_owned(), command };
    Ok(match evidence {
        Evidence::Scenario(path) => {
            let Opened { scenario, ready, .. } = open(catalog, &ScenarioArgs::unchanged(path))?;
            let (file, run) = (&scenario.file, |seed| ready.run(seed, RunOptions::default()));
            match first(&file.expect, file.seeds_to_run(), run, |_| {}) {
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
            let experiment = read::experiment(catalog, file, *seeds).map_err(Failure::Scenario)?;
            let command = chart::command(&experiment, *seeds);
            let found = known.entry(command.clone()).or_insert_with(|| {
                let measured = measure(&experiment, &mut Checkpoint::disabled(), jobs, |_, _| {})?;
                Ok(findings(&experiment, &measured))
            });
            match found {
                Ok(all) => {
                    let holds = |finding: &&Finding| finding.kept && finding.tested;
                    let worst = all.iter().filter(|one| one.law == *law).min_by_key(holds);
                    let evidence = worst.map(of_law).unwrap_or_default();
                    Tested { side, confirmed: worst.as_ref().is_some_and(holds), evidence, command }
                }
                Err(
                    Unmeasured::Wrong(why)
                    | Unmeasured::Undecided(why)
                    | Unmeasured::Vacuous(why)
                    | Unmeasured::Failed(why),
                ) => unconfirmed(why, command),
                Err(Unmeasured::Interrupted(..)) => unconfirmed("interrupted", command),
            }
        }
    })
}

/// Checks that [`picture`] may write its files.
fn check_picture(catalog: &Catalog, claim: &Claim, name: &str, out: &Path) -> Result<(), Failure> {
    let Some((_, evidence)) = claim.evidence().next() else { return Ok(()) };
    write::claim(out, Kind::Folder)?;
    match evidence {
        Evidence::Scenario(_) => write::claim(out.join(format!("{name}.html")), Format::Page).map(drop),
        Evidence::Experiment { file, .. } => chart::claim_files(catalog, file, out),
    }
}

/// Draws the first piece of evidence: the chart of an experiment, or the web page of a run.
fn picture(catalog: &Catalog, claim: &Claim, name: &str, args: &ClaimsArgs, quiet: bool) -> Result<(), Failure> {
    let Some((_, evidence)) = claim.evidence().next() else { return Ok(()) };
    let out = &args.out;
    match evidence {
        Evidence::Scenario(file) => view::draw(catalog, file, &out.join(format!("{name}.html"))),
        Evidence::Experiment { file, .. } => chart::draw(catalog, file, out, args.jobs, quiet),
    }
}
