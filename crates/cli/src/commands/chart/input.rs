//! The experiments that `chart` draws: from files, or from scenarios and options.

use super::options::{self, repeat};
use crate::args::ChartArgs;
use crate::shared::campaign::input;
use crate::shared::catalog::{CHARTS, Catalog};
use crate::shared::open::named_scenarios;
use crate::shared::output::{Failure, instead, warn_once};
use crate::shared::read::{self, Kind};
use crate::shared::{set_aside, vary};
use serde_json::{Value, json};
use splitbrain_core::text::escape::QUOTE;
use splitbrain_core::text::names::nearest;
use splitbrain_experiment::{CRASHES, Experiment, Question, USUAL_SEEDS, second_meaning_at, short_text};
use splitbrain_report::text::run::{program, quoted};
use splitbrain_scenario::{
    Problem, Scenario, ScenarioError, ScenarioFile, SeedRange, Strict, apply_override, full_path, value_of_text,
};
use std::path::{Path, PathBuf};

/// An experiment to draw.
pub(crate) struct Input {
    pub experiment: Experiment,
    /// The name of its files.
    pub stem: String,
    /// The command that draws it alone.
    pub command: String,
    /// The experiment as a file.
    pub text: String,
    /// The files that it comes from.
    pub sources: Vec<splitbrain_results::Input>,
}

/// Reads all experiments.
pub(crate) fn inputs(catalog: &Catalog, args: &ChartArgs) -> Result<Vec<Input>, Failure> {
    let paths = match catalog.stored_names() {
        Some(names) => names,
        None if args.all => all(catalog)?,
        None => args.experiments.clone(),
    };
    let groups: Vec<&[PathBuf]> = if args.compare { vec![&paths] } else { paths.chunks(1).collect() };
    for (option, is_given) in
        [("--save", args.save.is_some()), ("--name", args.name.is_some()), ("--runs", args.runs.is_some())]
    {
        if is_given && groups.len() > 1 {
            return Err(Failure::Bad(format!(
                "{option} needs one chart, but there are {}: add --compare, or draw one at a time",
                groups.len()
            )));
        }
    }

    let needs_scenarios = args.compare || !args.vary.is_empty() || !args.measure.is_empty();
    let allows_scenarios = args.chart().is_some() || args.at_most.is_some() || args.at_least.is_some();
    let mut inputs = Vec::new();
    for paths in groups {
        let has_scenarios = needs_scenarios || allows_scenarios && !is_experiment(catalog, &paths[0]);
        let mut input =
            if has_scenarios { of_scenarios(catalog, paths, args)? } else { of_file(catalog, &paths[0], args)? };
        input.stem = args.name.clone().unwrap_or(input.stem);
        check_short_names(&input.experiment, args)?;
        warn_of_missing_points(&input.experiment);
        warn_of_replaced_clients(&input.experiment, args);
        inputs.push(input);
    }
    Ok(inputs)
}

/// The experiment has only the whole paths, so it cannot tell that an option had a name with two meanings.
fn check_short_names(experiment: &Experiment, args: &ChartArgs) -> Result<(), Failure> {
    let set = options::overrides(args);
    for (name, values) in set.iter().chain(&args.vary).filter_map(|change| change.split_once('=')) {
        let first = value_of_text(name, values.split([',', ':']).next().unwrap_or_default());
        second_meaning_at(&experiment.points, name, &first).map(Failure::Bad).map_or(Ok(()), Err)?;
    }
    Ok(())
}

/// Returns the experiments that `--all` draws, ordered by name.
fn all(catalog: &Catalog) -> Result<Vec<PathBuf>, Failure> {
    let folder = Path::new(CHARTS);
    let mut paths = catalog.files_below(folder)?;
    paths.retain(|path| path.parent() == Some(folder));
    if paths.is_empty() {
        return Err(Failure::Bad(format!("./{CHARTS} contains no experiment: --all ignores its subfolders")));
    }
    Ok(paths)
}

fn of_file(catalog: &Catalog, path: &Path, args: &ChartArgs) -> Result<Input, Failure> {
    let wrong = |error: ScenarioError| match catalog.protocol(path) {
        Some(entry) => Failure::Bad(format!(
            "{0} is a protocol: add --vary or --measure, or try `{1} profile {0}`",
            entry.name,
            program()
        )),
        None => instead(&error, ("protocol", "scenario"), "a scenario", "run").unwrap_or(Failure::Scenario(error)),
    };
    let mut strict = read::experiment_file(catalog, path).map_err(wrong)?;
    let sources = vec![input(path, &strict.origin, &strict.text)];

    let mut scenario = Value::Object(std::mem::take(&mut strict.file.scenario));
    for change in &crate::commands::chart::options::overrides(args) {
        apply_override(&mut scenario, change).map_err(|problem| Failure::Bad(format!("--set: {}", problem.message)))?;
    }
    strict.file.scenario = scenario.as_object().cloned().unwrap_or_default();
    options::apply(args, &mut strict.file);
    strict.file.has_one_reading = catalog.has_one_reading;
    let is_built_in = catalog.is_built_in(&strict.text);

    let seeds = in_block(args.chosen_seeds().unwrap_or(strict.file.seeds), args.block)?;
    let experiment = Experiment::of(catalog.entries, strict, Some(seeds)).map_err(|error| {
        let problem = &error.problems[0];
        match options::given_for(args, &problem.key) {
            Some(option) => Failure::Bad(format!("{option}: {}", problem.message)),
            None => Failure::Scenario(error),
        }
    })?;
    for point in experiment.points.iter().filter(|_| !is_built_in) {
        set_aside::refuse_in_measurement(catalog, point.ready.scenario())?;
    }
    let (command, text) = (repeat(&[&experiment.origin], args), format!("{:#}\n", json!(experiment.file)));
    Ok(Input { stem: last_part(&experiment.id).to_owned(), command, text, experiment, sources })
}

fn of_scenarios(catalog: &Catalog, paths: &[PathBuf], args: &ChartArgs) -> Result<Input, Failure> {
    if let Some(path) = paths.iter().find(|path| is_experiment(catalog, path)) {
        let why =
            "is an experiment, but --vary, --measure and --compare need scenarios: copy it with `new` and edit it";
        return Err(Failure::Bad(format!("{} {why}", path.display())));
    }

    let mut set = options::overrides(args);
    let crash = |change: &str| {
        let (path, text) = change.split_once('=').filter(|(path, _)| CRASHES.contains(path))?;
        Some((path.to_owned(), value_of_text(path, text)))
    };
    let crashes = set.iter().filter_map(|change| crash(change)).collect();
    set.retain(|change| crash(change).is_none());

    let metrics = args.measure.iter().map(|text| text.parse().map_err(|why| Failure::Bad(format!("--measure: {why}"))));
    let question = Question {
        scenarios: named_scenarios(catalog, paths, &set)?,
        varied: vary::varied(&args.vary)?,
        metrics: metrics.collect::<Result<_, _>>()?,
        laws: args.law.clone(),
        crashes,
        chart: args.chart(),
    };
    let scenarios = &question.scenarios;
    scenarios.iter().try_for_each(|(_, scenario)| set_aside::refuse_in_measurement(catalog, scenario))?;
    let origins: Vec<&str> = scenarios.iter().map(|(_, scenario)| scenario.origin.as_str()).collect();
    let command = repeat(&origins, args);

    let mut file = question.to_file().map_err(Failure::Bad)?;
    options::apply(args, &mut file);
    file.has_one_reading = catalog.has_one_reading;
    let seed_of_run = scenarios[0].1.file.seeds_to_run().first;
    let usual_seeds = if args.timeline { SeedRange::only(seed_of_run) } else { USUAL_SEEDS };
    file.seeds = in_block(args.chosen_seeds().unwrap_or(usual_seeds), args.block)?;
    let text = short_text(&file);

    // There is no file, so errors name the option instead of a line.
    let strict = Strict { origin: origins[0].to_owned(), text: String::new(), file };
    let mut experiment = Experiment::of(catalog.entries, strict, None).map_err(|error| {
        let problem = &error.problems[0];
        // The examples that follow are lines of a file, and no options.
        let message = problem.message.split(QUOTE).next().unwrap_or_default();
        if let Some(option) = options::given_for(args, &problem.key) {
            return Failure::Bad(format!("{option}: {message}"));
        }
        Failure::Bad(match problem.key.split(['.', '[']).next() {
            Some("metric" | "below") => format!("--measure: {message}"),
            Some("laws") => format!("--law: {message}"),
            Some("seeds") => format!("--seeds: {message}"),
            _ if args.vary.is_empty() => format!("--set: {message}"),
            _ => format!("--vary: `{}`: {message}{}", args.vary.join("`, `"), advice_on_paths(args, problem)),
        })
    })?;

    // A varied value can deserve a warning that the scenario itself does not. One point of each series is enough.
    for series in experiment.by_series() {
        let mut warnings = series.iter().map(|point| point.ready.warnings());
        warnings.find(|found| !found.is_empty()).into_iter().flatten().for_each(warn_once);
    }

    let stems: Vec<&str> = scenarios.iter().map(|(_, scenario)| last_part(&scenario.id)).collect();
    let stem = if stems.len() > 4 { "comparison".to_owned() } else { stems.join("-vs-") };
    if stems.len() > 1 {
        experiment.id.clone_from(&stem);
    }
    let source = |(path, (_, scenario)): (&PathBuf, &(String, Scenario))| input(path, &scenario.origin, &scenario.text);
    Ok(Input { experiment, stem, command, text, sources: paths.iter().zip(scenarios).map(source).collect() })
}

/// Says where to find the right path, if one begins with no key of a scenario.
fn advice_on_paths(args: &ChartArgs, problem: &Problem) -> String {
    let mut keys = args.vary.iter().filter_map(|text| text.split(['.', '[', '=']).next());
    let is_unknown = |key: &&str| problem.message.contains(&format!("unknown key `{key}`"));
    let unknown = keys.find(|key| !ScenarioFile::KEYS.contains(key) && is_unknown(key));
    unknown.map_or(String::new(), |key| {
        if let Some(path) = nearest(key, &CRASHES) {
            return format!("; for nodes that crash, vary `{path}`; for the length of a fault, vary `faults[0].for`");
        }
        format!(
            "; `{0} explain {1}` gives the path of a key, and `{0} list scenarios` has ready charts",
            program(),
            quoted(key)
        )
    })
}

fn is_experiment(catalog: &Catalog, name: &Path) -> bool {
    if let Some(stored) = catalog.stored(name) {
        return Kind::of_text(&stored.text) == Kind::Experiment;
    }
    catalog.protocol(name).is_none()
        && catalog.file(name).is_some_and(|path| Kind::of(catalog, &path) == Kind::Experiment)
}

/// Warns if --set changes clients that an open load replaces.
fn warn_of_replaced_clients(experiment: &Experiment, args: &ChartArgs) {
    if experiment.points.iter().all(|point| point.ready.scenario().file.workload.rate.is_none()) {
        return;
    }
    for change in args.settings.overrides() {
        let path = full_path(change.split('=').next().unwrap_or_default());
        if ["workload.clients", "workload.think", "workload.operations"].contains(&path.as_str()) {
            warn_once(format!("an open load replaces the clients, so `{path}` does not set the load: see --rate"));
        }
    }
}

/// Returns the same number of seeds, `block` times that number later.
fn in_block(seeds: SeedRange, block: u32) -> Result<SeedRange, Failure> {
    let moved = |seed: u64| u64::try_from(u128::from(seed) + seeds.count() * u128::from(block)).ok();
    let range = moved(seeds.first).zip(moved(seeds.last)).map(|(first, last)| SeedRange { first, last });
    range.ok_or_else(|| Failure::Bad(format!("--block: block {block} after {seeds} ends beyond the largest seed")))
}

fn last_part(id: &str) -> &str {
    id.rsplit('/').next().unwrap_or(id)
}

/// Warns if a line ends early because its cluster has too few nodes to crash.
fn warn_of_missing_points(experiment: &Experiment) {
    let file = &experiment.file;
    if file.x.as_ref().is_none_or(|axis| axis.path.as_deref() != Some("crashed")) {
        return;
    }
    for (place, series) in file.series.iter().enumerate() {
        let points: Vec<_> = experiment.points.iter().filter(|point| point.series == place).collect();
        if let Some(point) = points.first().filter(|_| points.len() < experiment.xs.len()) {
            let (name, nodes) = (&series.name, experiment.nodes(point));
            warn_once(format!(
                "{name} has {nodes} nodes, so it has no points with more crashes: set `nodes` for a larger cluster"
            ));
        }
    }
}
