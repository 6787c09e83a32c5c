//! `play`: serves the page of a run, and computes the branches that its user asks for.

mod guard;
mod server;

use crate::args::PlayArgs;
use crate::shared::catalog::Catalog;
use crate::shared::open::{failing_seed, open};
use crate::shared::output::{Failure, print};
use crate::shared::provenance::stamped;
use crate::shared::set_aside;
use crate::shared::signals::EXIT_CODE;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_report::page::Session;
use splitbrain_report::text::run::command;

pub(crate) fn run(catalog: &Catalog, args: &PlayArgs) -> Result<u8, Failure> {
    let opened = open(catalog, &args.run.scenario)?;
    if opened.scenario.file.schedule.is_some() {
        return Err(Failure::Bad(format!(
            "{} is a schedule, whose steps are all fixed: expected a scenario with faults, such as that of `shrink \
             --no-schedule`; `view` plays a schedule",
            opened.scenario.origin
        )));
    }
    let Some(seed) = failing_seed(&opened, args.run.seed) else { return Ok(EXIT_CODE) };
    let opened = opened.drawn(seed);
    let scenario = opened.ready.declared();
    let mut session = Session::new(opened.entry, scenario, seed)?;
    session.stamp = stamped;
    let kept = session.branches.expectations();
    set_aside::warn(&scenario.origin, &scenario.file.expect, kept, "a branch has other faults");

    let server = server::start(args.port)?;
    print(&joined([
        &command("play", &opened.scenario, seed),
        "",
        &Sheet::line("open", &server.url),
        &Sheet::line("", "only this machine can reach it; Ctrl-C ends it, and forgets the branches that are not saved"),
    ]))?;

    // Runs stay on this thread, one after another.
    for job in server.jobs {
        // The page may have been closed meanwhile.
        let _ = job.reply.send(session.handle(job.request));
        session.branches.tidy_up();
    }
    Err(Failure::Internal("the server has ended".to_owned()))
}
