//! `hunt`: searches for a failure with many plans of faults, and shrinks it.

use crate::args::HuntArgs;
use crate::catalog::Catalog;
use crate::doing::doing;
use crate::failures::record_run;
use crate::open::candidates;
use crate::output::{Failure, Progress, print, print_report, say};
use crate::signals::{EXIT_CODE, listen};
use crate::smallest::{show, shrink_seed};
use crate::workers::workers;
use splitbrain_core::spec::escape::joined;
use splitbrain_engine::run::interrupt;
use splitbrain_report::hunt as text;
use splitbrain_report::table::number;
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
    print(&joined([&command, ""]))?;
    let mut progress = Progress::new(quiet);
    let listening = listen();
    let total = u64::try_from(seeds.count()).unwrap_or(u64::MAX);
    let hunted = pool.install(|| {
        let method = Method { first: !args.all, guided: args.guide };
        hunt(&candidates, seeds, method, interrupt::flag(), |hunt| {
            progress.say(&format!("{}: {} of {} seeds", scenario.id, number(hunt.count), number(total)));
        })
    });
    progress.clear();
    print_report(&text::text(entry, scenario, &candidates, &hunted, args.all))?;
    for found in hunted.found.iter().filter(|_| !interrupt::is_set()) {
        if let Some(line) = args.failures.as_ref().map(|folder| record_run(folder, found.drawn.as_ref(), found.seed)) {
            print(&joined(line?))?;
        }
    }
    let found = hunted.found.first().filter(|_| !args.all && !args.no_shrink && !interrupt::is_set());
    if let Some(found) = found.filter(|found| found.reason != Reason::nondeterminism()) {
        print(&joined(["", "shrunk", ""]))?;
        let drawn = found.drawn.scenario();
        match pool.install(|| shrink_seed(entry, drawn, found.seed, true, quiet)) {
            Some(shrunk) => show(drawn, &shrunk, args.out.as_deref())?,
            None => return Err(Failure::Internal(format!("seed {} failed only once", found.seed))),
        }
    }
    drop(listening);
    if interrupt::is_set() {
        say("interrupted: the hunt is not complete");
        return Ok(EXIT_CODE);
    }
    Ok(text::verdict(scenario, &hunted).exit_code())
}
