//! `shrink`: reduces a failing run to the steps that it needs.

use crate::args::ShrinkArgs;
use crate::shared::catalog::Catalog;
use crate::shared::doing::doing;
use crate::shared::open::{Opened, check_schedule, failing_seed, no_seed_for_a_schedule, open};
use crate::shared::output::{Failure, print_json, say};
use crate::shared::set_aside;
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::smallest::{as_json, claim_out, show, shrink, write};
use crate::shared::workers::workers;
use splitbrain_engine::run::interrupt;
use splitbrain_explain::smallest::Failing;
use splitbrain_report::text::run::command;
use splitbrain_report::text::smallest;
use splitbrain_scenario::{Prepared, RunOptions, VerdictKind};

fn nothing_to_shrink(ready: &Prepared, seed: u64) -> Failure {
    let origin = &ready.scenario().origin;
    let verdict = ready.run(seed, RunOptions::default()).verdict;
    if verdict.kind == VerdictKind::Unmet {
        let reasons = verdict.reasons.join("; ");
        let why = format!("seed {seed} misses an expectation ({reasons}), but violates no check");
        return Failure::Bad(format!("{origin}: {why}, so there is nothing to shrink"));
    }
    Failure::Bad(format!("{origin}: seed {seed} does not fail, so there is nothing to shrink"))
}

pub(crate) fn run(catalog: &Catalog, args: &ShrinkArgs, quiet: bool) -> Result<u8, Failure> {
    let opened = open(catalog, &args.run.scenario)?;
    no_seed_for_a_schedule(&opened.scenario, args.run.seed.is_some())?;
    let out = claim_out(args.out.as_deref())?;
    check_schedule(&opened)?;
    let pool = workers(args.jobs)?;
    let listening = listen();
    let Some(seed) = failing_seed(&opened, args.run.seed) else { return Ok(EXIT_CODE) };
    let Opened { entry, scenario, ready, .. } = opened.drawn(seed);

    doing(command("shrink", &scenario, seed));
    let shrunk = pool.install(|| Some(shrink(Failing::of(entry, &scenario, seed)?, !args.no_schedule, quiet)));
    drop(listening);
    if shrunk.is_none() && interrupt::is_set() {
        say("interrupted before the run has failed");
        return Ok(EXIT_CODE);
    }
    let shrunk = shrunk.ok_or_else(|| nothing_to_shrink(&ready, seed))?;
    set_aside::warn(&scenario.origin, &scenario.file.expect, &shrunk.file().expect, "only the failure is kept");
    if args.json {
        print_json(&as_json(&scenario, &shrunk))?;
        out.iter().try_for_each(|file| write(&scenario, &shrunk, file))?;
    } else {
        show(&scenario, &shrunk, &smallest::text(&shrunk, args.verbose), out.as_ref())?;
    }
    Ok(if interrupt::is_set() { EXIT_CODE } else { 0 })
}
