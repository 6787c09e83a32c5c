//! `hunt`: searches for a failure with many plans of faults, and shrinks it.

use crate::args::HuntArgs;
use crate::catalog::Catalog;
use crate::doing::doing;
use crate::failures::record_run;
use crate::open::candidates;
use crate::output::{Failure, print, print_json, print_report, say};
use crate::progress::Progress;
use crate::signals::{EXIT_CODE, listen};
use crate::smallest::{as_json, show, shrink_seed, write};
use crate::workers::workers;
use splitbrain_core::spec::escape::joined;
use splitbrain_engine::run::interrupt;
use splitbrain_report::hunt as text;
use splitbrain_scenario::SeedRange;
use splitbrain_search::hunt::{Method, hunt};
use splitbrain_search::shrink::Reason;

pub(crate) fn run(catalog: &Catalog, args: &HuntArgs, quiet: bool) -> Result<u8, Failure> {
    let (opened, candidates) = candidates(catalog, &args.scenario)?;
    let (entry, scenario) = (opened.entry, &opened.scenario);
    let last = if opened.ready.harness().runs_servers { 299 } else { 999 };
    let seeds = args.seeds.unwrap_or(SeedRange { first: 0, last });
    let pool = workers(args.jobs)?;
    let command = text::command(scenario, seeds, args.all, args.guide);
    doing(command.clone());
    if !args.json {
        print(&joined([&command, ""]))?;
    }

    let mut progress = Progress::new(quiet);
    let listening = listen();
    let total = u64::try_from(seeds.count()).unwrap_or(u64::MAX);
    progress.count(&scenario.id, 0, total, "seeds");
    let hunted = pool.install(|| {
        let method = Method { first: !args.all, guided: args.guide };
        hunt(&candidates, seeds, method, interrupt::flag(), |hunt| {
            progress.count(&scenario.id, hunt.count, total, "seeds");
        })
    });
    progress.clear();

    let mut json = args.json.then(|| text::json(entry, scenario, &candidates, &hunted));
    if !args.json {
        print_report(&text::text(entry, scenario, &candidates, &hunted, args.all))?;
    }
    for found in hunted.found.iter().filter(|_| !interrupt::is_set()) {
        if let Some(folder) = &args.failures {
            let line = record_run(folder, found.drawn.as_ref(), found.seed)?;
            if args.json { line.iter().for_each(|line| say(line)) } else { print(&joined(line))? }
        }
    }

    let found = hunted.found.first().filter(|_| !args.all && !args.no_shrink && !interrupt::is_set());
    let mut written = Ok(());
    if let Some(found) = found.filter(|found| found.reason != Reason::nondeterminism()) {
        if !args.json {
            print(&joined(["", "shrunk", ""]))?;
        }
        let drawn = found.drawn.scenario();
        let shrunk = pool.install(|| shrink_seed(entry, drawn, found.seed, true, quiet));
        let shrunk = shrunk.ok_or_else(|| Failure::Internal(format!("seed {} failed only once", found.seed)))?;
        match &mut json {
            Some(json) => {
                json["shrunk"] = as_json(drawn, &shrunk);
                written = args.out.iter().try_for_each(|path| write(drawn, &shrunk, path));
            }
            None => show(drawn, &shrunk, args.out.as_deref())?,
        }
    }
    // The report must not be lost if the disk is full.
    json.iter().try_for_each(print_json).and(written)?;
    drop(listening);
    if interrupt::is_set() {
        say("interrupted: the hunt is not complete");
        return Ok(EXIT_CODE);
    }
    Ok(text::verdict(scenario, &hunted).exit_code())
}
