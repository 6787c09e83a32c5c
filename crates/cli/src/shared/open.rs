//! Opens the scenario of a command.

use crate::args::{Changes, ScenarioArgs};
use crate::shared::catalog::Catalog;
use crate::shared::output::{Failure, instead, say, warn_once};
use crate::shared::stored_run::warn_of_other_run;
use crate::shared::{host, read, scripts, set_aside, travel};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_explain::smallest::as_if_read;
use splitbrain_registry::{Entry, find};
use splitbrain_report::text::run::command;
use splitbrain_scenario::swarm::Swarm;
use splitbrain_scenario::{Finished, Prepared, Problem, RunOptions, Scenario, ScenarioFile, Seed, Seeded};
use splitbrain_search::first::first;
use splitbrain_search::hunt::{self, Candidate};

/// A scenario that is ready to run.
pub(crate) struct Opened<'e> {
    pub entry: &'e Entry,
    pub scenario: Scenario,
    pub ready: Box<Prepared>,
    /// Draws a different scenario for each seed, if the user wants that.
    pub swarm: Option<Swarm>,
}

impl Opened<'_> {
    /// Returns what runs from each seed: the scenario, or the one that is drawn for the seed.
    pub fn seeded(&self) -> &dyn Seeded {
        match &self.swarm {
            Some(swarm) => swarm,
            None => self.ready.as_ref(),
        }
    }

    /// Replaces the scenario with the one that is drawn for this seed, if any is.
    pub fn drawn(mut self, seed: u64) -> Self {
        if let Some(swarm) = self.swarm.take() {
            self.ready = swarm.draw(seed);
            self.scenario = self.ready.scenario().clone();
        }
        self
    }
}

/// Reads a scenario and prepares it for its protocol. If it has real servers, checks that they start, except in
/// a merge and for an archive.
pub(crate) fn open<'e>(catalog: &Catalog<'e>, args: &ScenarioArgs) -> Result<Opened<'e>, Failure> {
    let opened = open_without_start(catalog, args)?;
    if catalog.tries_start {
        opened.ready.try_start(catalog.progress)?;
    }
    Ok(opened)
}

/// Reads a scenario and prepares it for its protocol, but starts no server.
pub(crate) fn open_without_start<'e>(catalog: &Catalog<'e>, args: &ScenarioArgs) -> Result<Opened<'e>, Failure> {
    if catalog.stored.is_empty() && travel::is_archive(&args.scenario) {
        return Err(Failure::Bad(format!("{}: {}", args.scenario.display(), travel::OTHER_COMMANDS)));
    }

    let open = || {
        let mut scenario = read::scenario(catalog, &args.scenario, &args.changes.overrides())?;
        scenario.needs_programs = catalog.needs_programs;
        let entry = find(catalog.entries, &scenario)?;
        let ready = entry.load(scenario.clone())?;
        let swarm = args.changes.swarm.then(|| entry.swarm(scenario)).transpose()?;
        let mut scenario = ready.scenario().clone();
        if swarm.is_some() {
            scenario.drawn = Some(Vec::new());
            let kept = scenario.file.expect.of_swarm(&scenario.overrides);
            set_aside::refuse(catalog, &scenario, &kept, set_aside::DRAWN)?;
            set_aside::refuse_availability(&ready)?;
            scenario.file.expect = kept;
        }
        Ok(Opened { entry, scenario, ready, swarm })
    };
    let opened = open().map_err(|error| {
        let with = |key| instead(&error, (key, "protocol"), "an experiment", "chart");
        crate::shared::read::Kind::KEYS_OF_EXPERIMENTS.into_iter().find_map(with).unwrap_or(Failure::Scenario(error))
    })?;
    scripts::warn_if_edited(&opened.scenario);
    // The variants of a swarm may use an option that the scenario itself does not. Programs keep their options.
    if opened.swarm.is_none() || !opened.entry.kind().varies_config {
        opened.ready.warnings().into_iter().for_each(warn_once);
    }
    let is_ruled_out = |plan: &&String| opened.entry.not_under.iter().any(|it| it.eq_ignore_ascii_case(plan));
    let plan = opened.swarm.as_ref().and_then(|swarm| swarm.declared().file.plan.as_ref());
    if let Some(plan) = plan.filter(is_ruled_out) {
        let protocol = opened.entry.name;
        warn_once(format!("the plan `{plan}` breaks an assumption of `{protocol}`, so a failure need not be a bug"));
    }
    if let Some(restored) = host::restored(&opened.ready).filter(|_| catalog.progress.is_some()) {
        say(&format!("note: {restored}"));
    }
    match (&opened.swarm, &opened.scenario.file.schedule) {
        (Some(_), Some(_)) => Err(nothing_to_draw(&opened.scenario)),
        _ => Ok(opened),
    }
}

pub(crate) fn nothing_to_draw(scenario: &Scenario) -> Failure {
    Failure::Bad(format!("{} is a schedule, which leaves nothing to draw", scenario.origin))
}

/// Opens a scenario for a hunt.
pub(crate) fn candidates<'e>(
    catalog: &Catalog<'e>,
    args: &ScenarioArgs,
) -> Result<(Opened<'e>, Vec<Candidate>), Failure> {
    let changes = Changes { swarm: true, ..args.changes.clone() };
    let mut opened = open(catalog, &ScenarioArgs { scenario: args.scenario.clone(), changes })?;
    let candidates = hunt::candidates(opened.entry, opened.swarm.take().expect("it was opened as a swarm"))?;
    Ok((opened, candidates))
}

/// Returns the seed that `run` would choose, and warns if it has lost its stored run. Returns `None` after an
/// interrupt.
pub(crate) fn failing_seed(opened: &Opened, given: Option<Seed>) -> Option<u64> {
    let seed = chosen_seed(opened, given)?;
    let digest =
        || opened.ready.kind().is_cheap_to_repeat.then(|| opened.ready.run(seed, RunOptions::default()).summary.digest);
    warn_of_other_run(&opened.scenario, seed, digest);
    Some(seed)
}

/// Returns the same seed without a warning.
pub(crate) fn chosen_seed(opened: &Opened, given: Option<Seed>) -> Option<u64> {
    match given {
        Some(Seed(seed)) => Some(seed),
        None => {
            let (run, file) = (|seed| opened.seeded().run(seed, RunOptions::default()), &opened.scenario.file);
            first(&file.expect, file.seeds_to_run(), run, |_| {}).ok().map(|(seed, _)| seed)
        }
    }
}

/// Checks a changed scenario like one from a file, and prepares it.
pub(crate) fn load(entry: &Entry, scenario: &Scenario, file: &ScenarioFile) -> Option<Box<Prepared>> {
    entry.load(as_if_read(scenario, file)?).ok()
}

/// Rejects a seed for a schedule, because a schedule leaves nothing to chance.
pub(crate) fn no_seed_for_a_schedule(scenario: &Scenario, given: bool) -> Result<(), Failure> {
    if given && scenario.file.schedule.is_some() {
        return Err(Failure::Bad(format!("{} is a schedule: it takes no seed", scenario.origin)));
    }
    Ok(())
}

/// Rejects the run of a schedule that has an impossible line, with advice.
pub(crate) fn playable(scenario: &Scenario, finished: &Finished) -> Result<(), Failure> {
    let Ending::Unplayable(line) = &finished.summary.ending else { return Ok(()) };
    let advice = format!("`{}` says what to do", command("run", scenario, 0));
    let problem = Problem::at(format!("schedule[{}]", line.place), format!("unplayable: {}; {advice}", line.why));
    Err(Failure::Scenario(scenario.error(vec![problem])))
}

/// Plays a schedule if that is cheap, and rejects it with advice if it has an impossible line.
pub(crate) fn check_schedule(opened: &Opened) -> Result<(), Failure> {
    if opened.scenario.file.schedule.is_none() || !opened.ready.kind().is_cheap_to_repeat {
        return Ok(());
    }
    playable(&opened.scenario, &opened.ready.run(0, RunOptions::default()))
}

/// Reads and checks scenarios, and gives each a name that no other has. Their plans are not yet turned into faults.
pub(crate) fn named_scenarios(
    catalog: &Catalog,
    paths: &[std::path::PathBuf],
    set: &[String],
) -> Result<Vec<(String, Scenario)>, Failure> {
    let mut scenarios: Vec<Scenario> = Vec::new();
    for path in paths {
        open(catalog, &ScenarioArgs { scenario: path.clone(), changes: crate::args::Changes::of(set.to_vec()) })?;
        let scenario = read::scenario(catalog, path, set).map_err(Failure::Scenario)?;
        if scenarios.iter().any(|other| other.origin == scenario.origin) {
            return Err(Failure::Bad(format!("{} is listed twice", scenario.origin)));
        }
        scenarios.push(scenario);
    }

    let is_unique = |id: &str| scenarios.iter().filter(|other| other.id == id).count() == 1;
    let name =
        |scenario: &Scenario| if is_unique(&scenario.id) { scenario.id.clone() } else { scenario.origin.clone() };
    Ok(scenarios.iter().map(|scenario| (name(scenario), scenario.clone())).collect())
}
