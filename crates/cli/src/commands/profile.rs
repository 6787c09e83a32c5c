//! `profile`: measures how much failure protocols tolerate.

use crate::args::ProfileArgs;
use crate::shared::catalog::Catalog;
use crate::shared::open::named_scenarios;
use crate::shared::output::{Failure, print, print_data, say};
use crate::shared::progress::Progress;
use crate::shared::scripts::review_measurement;
use crate::shared::set_aside;
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::write::{Destination, Format, Kind, claim, write_files};
use splitbrain_core::text::sheet::Sheet;
use splitbrain_experiment::Unmeasured;
use splitbrain_experiment::profile::{Gauge, Profile, Stress, Subject};
use splitbrain_registry::find;
use splitbrain_report::chart::{Style, profile_files};
use splitbrain_report::text::profiled;
use splitbrain_scenario::VerdictKind;
use std::path::Path;

pub(crate) fn run(catalog: &Catalog, args: &ProfileArgs, quiet: bool) -> Result<u8, Failure> {
    let mut overrides = args.settings.overrides();
    let deadline = args.load.take_deadline(&mut overrides);
    let scenarios = named_scenarios(catalog, &args.scenarios, &overrides)?;
    let mut as_written = Vec::new();
    for (_, scenario) in &scenarios {
        let ready = find(catalog.entries, scenario)?.load(scenario.clone())?;
        ready.try_start(catalog.progress)?;
        set_aside::refuse_in_measurement(catalog, scenario)?;
        set_aside::warn_of_faults(scenario, "`profile` tries one kind of fault at a time");
        as_written.push(ready);
    }
    let subjects = scenarios.into_iter().map(|(name, scenario)| Subject { name, scenario, is_twin: false }).collect();
    let rate = args.load.rate.map(|rate| rate.to_string().parse()).transpose();
    let rate = rate.map_err(|why| Failure::Bad(format!("--rate: {why}")))?;
    let mut profile = Profile::plan(catalog.entries, subjects, args.seeds, rate, deadline).map_err(Failure::Bad)?;
    let destinations = claim_files(&args.out)?;

    let _listening = listen();
    let jobs = args.jobs.map_or_else(|| std::thread::available_parallelism().map_or(1, usize::from), |n| n as usize);
    let mut progress = Progress::new(quiet);
    let measured = profile.measure(jobs, &mut |done, all| {
        progress.count("", done, all, "runs");
    });
    progress.clear();
    match measured {
        Ok(()) => {}
        Err(Unmeasured::Interrupted(done, all)) => {
            say(&format!("interrupted: {done} of {all} points are measured; nothing is written"));
            return Ok(EXIT_CODE);
        }
        Err(
            Unmeasured::Failed(why) | Unmeasured::Wrong(why) | Unmeasured::Undecided(why) | Unmeasured::Vacuous(why),
        ) => {
            return Err(Failure::Bad(why));
        }
    }

    let files = profile_files(&profile, Style { scale: args.scale, dark: args.dark }).map_err(Failure::Bad)?;
    let (mut written, mut new) = (Vec::new(), Vec::new());
    for (name, bytes) in &files {
        let file = destinations.iter().find(|file| file.path().ends_with(name)).expect("all files are claimed");
        written.push(file.path().to_owned());
        new.push(file.bytes(bytes));
    }
    write_files(&new)?;
    if args.json {
        print_data(&profiled::json(&profile, &written))?;
    } else {
        print(&profiled::text(&profile, &written[..1]))?;
        print(&Sheet::line("", "next to it are its pictures as SVG and PNG, and its numbers as CSV\n"))?;
    }
    if let Some(why) = profile.vacuity() {
        say(&format!("vacuous: {why}"));
    }
    Ok(review_measurement(verdict(&profile), as_written.iter().map(Box::as_ref)).exit_code())
}

fn claim_files(folder: &Path) -> Result<Vec<Destination>, Failure> {
    claim(folder, Kind::Folder)?;
    let mut files =
        vec![claim(folder.join("profile.html"), Format::Profile)?, claim(folder.join("profile.csv"), Format::Table)?];
    for name in ["overview"].into_iter().chain(Stress::ALL.map(Stress::name)) {
        files.push(claim(folder.join(format!("{name}.svg")), Format::Svg)?);
        files.push(claim(folder.join(format!("{name}.png")), Format::Png)?);
    }
    Ok(files)
}

/// Returns the verdict. A cluster may stop serving under a fault, but no run may violate a check.
fn verdict(profile: &Profile) -> VerdictKind {
    let runs = || profile.points.iter().flat_map(|point| &point.runs);
    let mut healthy = profile.points.iter().filter(|point| point.level == 0);
    if runs().any(|run| run.violates.or(run.misses).is_some()) {
        VerdictKind::Violated
    } else if runs().any(|run| run.is_undecided) {
        VerdictKind::Undecided
    } else if profile.vacuity().is_some() || healthy.any(|point| point.estimate(Gauge::Availability).is_none()) {
        VerdictKind::Vacuous
    } else {
        VerdictKind::Pass
    }
}
