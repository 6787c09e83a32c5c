//! The experiments that `chart` draws: from files, or from scenarios and options.

use crate::args::{Changes, ChartArgs, ScenarioArgs};
use crate::campaign::input;
use crate::catalog::{CHARTS, Catalog};
use crate::experiment::{CRASHES, Sketch, is_cost};
use crate::open::open;
use crate::output::{Failure, instead, warn_once};
use crate::read::{self, Kind};
use crate::set_aside;
use serde_json::{Map, Value, json};
use splitbrain_core::spec::names::nearest;
use splitbrain_experiment::{Experiment, ExperimentFile};
use splitbrain_registry::find;
use splitbrain_report::run::{program, quoted, quoted_path};
use splitbrain_scenario::{Scenario, ScenarioError, ScenarioFile, SeedRange, Strict, apply_override, full_path};
use std::path::{Path, PathBuf};

/// An experiment to draw.
pub(crate) struct Input {
    pub experiment: Experiment<'static>,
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
    for (option, is_given) in [("--save", args.save.is_some()), ("--name", args.name.is_some())] {
        if is_given && groups.len() > 1 {
            return Err(Failure::Bad(format!(
                "{option} needs one chart, but there are {}: add --compare, or draw one at a time",
                groups.len()
            )));
        }
    }

    let has_scenarios = args.compare || !args.vary.is_empty() || !args.measure.is_empty();
    let mut inputs = Vec::new();
    for paths in groups {
        let mut input =
            if has_scenarios { of_scenarios(catalog, paths, args)? } else { of_file(catalog, &paths[0], args)? };
        input.stem = args.name.clone().unwrap_or(input.stem);
        warn_of_missing_points(&input.experiment);
        for point in &input.experiment.points {
            set_aside::in_measurement(&input.experiment.origin, point.ready.scenario());
        }
        inputs.push(input);
    }
    Ok(inputs)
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
        None => instead(&error, ("protocol", "question"), "a scenario", "run").unwrap_or(Failure::Scenario(error)),
    };
    let mut strict = read::experiment_file(catalog, path).map_err(wrong)?;
    let sources = vec![input(path, &strict.origin, &strict.text)];

    let mut scenario = Value::Object(std::mem::take(&mut strict.file.scenario));
    for change in &args.settings.overrides() {
        apply_override(&mut scenario, change).map_err(|problem| Failure::Bad(format!("--set: {}", problem.message)))?;
    }
    strict.file.scenario = scenario.as_object().cloned().unwrap_or_default();
    strict.file.rate = args.load.rate.or(strict.file.rate);
    strict.file.deadline = args.load.deadline.or(strict.file.deadline);
    strict.file.operation = args.operation.clone().or(strict.file.operation);
    if let Some(name) = &args.statistic {
        strict.file.statistic = serde_json::from_value(json!(name)).ok();
    }

    let seeds = in_block(args.seeds.unwrap_or(strict.file.seeds), args.block)?;
    let experiment =
        Experiment::of(catalog.entries, strict, Some(seeds)).map_err(|error| match &error.problems[0] {
            problem if problem.key == "seeds" && args.seeds.is_some() => {
                Failure::Bad(format!("--seeds: {}", problem.message))
            }
            _ => Failure::Scenario(error),
        })?;
    let (command, text) = (repeat(&[&experiment.origin], args), format!("{:#}\n", json!(experiment.file)));
    Ok(Input { stem: last_part(&experiment.id).to_owned(), command, text, experiment, sources })
}

/// Returns the keys of an experiment that options of the same name set.
fn keys_of_options(args: &ChartArgs) -> Map<String, Value> {
    let keys = [
        ("rate", json!(args.load.rate)),
        ("deadline", json!(args.load.deadline)),
        ("operation", json!(args.operation)),
        ("statistic", json!(args.statistic)),
    ];
    keys.into_iter().filter(|(_, value)| !value.is_null()).map(|(key, value)| (key.to_owned(), value)).collect()
}

/// Returns the workload for which textbooks count the messages of a commit: one transaction at a time, at all sites.
/// It applies only if the user has given none.
fn textbook_workload(
    catalog: &Catalog,
    paths: &[PathBuf],
    args: &ChartArgs,
    set: &[String],
) -> &'static [&'static str] {
    let commits = |path: &PathBuf| catalog.protocol(path).is_some_and(|entry| entry.family.name == "atomic-commit");
    let mut changed = set.iter().chain(&args.vary).filter_map(|change| change.split('=').next()).map(full_path);
    let is_open = !changed.any(|path| path.starts_with("workload") || path == "protocol");

    if is_open && args.measure == ["messages"] && paths.iter().all(commits) {
        &["workload.clients=1", "workload.mix.audit=1"]
    } else {
        &[]
    }
}

fn of_scenarios(catalog: &Catalog, paths: &[PathBuf], args: &ChartArgs) -> Result<Input, Failure> {
    if let Some(path) = paths.iter().find(|path| is_experiment(catalog, path)) {
        let why =
            "is an experiment, but --vary, --measure and --compare need scenarios: copy it with `new` and edit it";
        return Err(Failure::Bad(format!("{} {why}", path.display())));
    }

    let is_crash = |change: &String| change.split('=').next().is_some_and(|path| CRASHES.contains(&path));
    let (crashes, mut set): (Vec<String>, Vec<String>) = args.settings.overrides().into_iter().partition(is_crash);
    set.extend(textbook_workload(catalog, paths, args, &set).iter().map(|change| (*change).to_owned()));
    let mut scenarios = named_scenarios(catalog, paths, &set)?;
    if paths.iter().all(|path| catalog.protocol(path).is_some()) && args.measure.iter().any(|name| is_cost(name)) {
        compare_like_with_like(catalog, &mut scenarios)?;
    }
    let origins: Vec<&str> = scenarios.iter().map(|(_, scenario)| scenario.origin.as_str()).collect();

    let with_section =
        |text: &String| text.split_once('=').map_or(text.clone(), |(path, list)| format!("{}={list}", full_path(path)));
    let vary: Vec<String> = args.vary.iter().map(with_section).collect();
    let named: Vec<String> = vary.iter().cloned().chain(set.iter().map(with_section)).collect();
    let written = |(name, scenario): &(String, Scenario)| {
        let name = if scenarios.len() == 1 { &scenario.file.protocol } else { name };
        (name.clone(), without_defaults(scenario.to_json(), &named))
    };
    let command = repeat(&origins, args);
    let seeds = in_block(args.seeds.unwrap_or(Sketch::SEEDS), args.block)?;
    let sketch = Sketch {
        scenarios: scenarios.iter().map(written).collect(),
        source: &command,
        vary: &vary,
        measure: &args.measure,
        laws: &args.law,
        set: &crashes,
        applied: &set,
        seeds,
        keys: keys_of_options(args),
    };
    let text = sketch.text()?;

    // The user never sees this text, so errors name the option instead of a line.
    let parsed = Strict::<ExperimentFile>::parse(&text, origins[0]);
    let mut experiment = parsed.and_then(|file| Experiment::of(catalog.entries, file, None)).map_err(|error| {
        let problem = &error.problems[0];
        Failure::Bad(match problem.key.split(['.', '[']).next() {
            Some("metric" | "below") => format!("--measure: {}", problem.message),
            Some("laws") => format!("--law: {}", problem.message),
            Some("seeds") => format!("--seeds: {}", problem.message),
            _ if args.vary.is_empty() => format!("--set: {}", problem.message),
            _ => format!("--vary: `{}`: {}{}", args.vary.join("`, `"), problem.message, advice_on_paths(&vary)),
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
    Ok(Input { experiment, stem, command, text, sources: paths.iter().zip(&scenarios).map(source).collect() })
}

/// Gives protocols of different families only the operations that need their cluster. Half of the default operations
/// of Paxos are local reads, so it would look faster than Multi-Paxos.
fn compare_like_with_like(catalog: &Catalog, scenarios: &mut [(String, Scenario)]) -> Result<(), Failure> {
    let entries =
        scenarios.iter().map(|(_, scenario)| find(catalog.entries, scenario)).collect::<Result<Vec<_>, _>>()?;
    if entries.iter().all(|entry| entry.family.name == entries[0].family.name) {
        return Ok(());
    }

    for (entry, (_, scenario)) in entries.iter().zip(scenarios) {
        if scenario.file.workload.mix.is_empty() {
            let operations = entry.load(scenario.clone())?.probing_operations();
            scenario.file.workload.mix = operations.iter().map(|name| ((*name).to_owned(), 1)).collect();
        }
    }
    Ok(())
}

/// Says where to find the right path, if one begins with no key of a scenario.
fn advice_on_paths(vary: &[String]) -> String {
    let mut keys = vary.iter().filter_map(|text| text.split(['.', '[', '=']).next());
    let unknown = keys.find(|key| ![ScenarioFile::KEYS, &CRASHES, &["loss"]].concat().contains(key));
    unknown.map_or(String::new(), |key| {
        if let Some(path) = nearest(key, &CRASHES) {
            return format!("; for nodes that crash, vary `{path}`");
        }
        format!(
            "; `{0} explain {1}` gives the path of a key, and `{0} list scenarios` has ready charts",
            program(),
            quoted(key)
        )
    })
}

fn is_experiment(catalog: &Catalog, name: &Path) -> bool {
    catalog.stored.is_empty()
        && catalog.protocol(name).is_none()
        && catalog.file(name).is_some_and(|path| Kind::of(catalog, &path) == Kind::Experiment)
}

/// Reads and checks scenarios, and gives each a name that no other has. Their plans are not yet turned into faults.
pub(crate) fn named_scenarios(
    catalog: &Catalog,
    paths: &[PathBuf],
    set: &[String],
) -> Result<Vec<(String, Scenario)>, Failure> {
    let mut scenarios: Vec<Scenario> = Vec::new();
    for path in paths {
        open(catalog, &ScenarioArgs { scenario: path.clone(), changes: Changes::of(set.to_vec()) })?;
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

/// Returns a scenario as JSON without the sections that only have default values, unless the user has named a path in
/// them.
fn without_defaults(mut scenario: Value, named: &[String]) -> Value {
    let least = json!({ "about": "", "protocol": "", "nodes": 0 });
    let defaults = serde_json::from_value::<ScenarioFile>(least).map(|defaults| json!(defaults)).unwrap_or_default();
    if let Some(keys) = scenario.as_object_mut() {
        keys.retain(|key, value| {
            key == "about" || defaults[key] != *value || named.iter().any(|text| text.starts_with(key))
        });
    }

    // An experiment that names its clients keeps them, so the default must not look like a choice.
    let names_clients = named.iter().any(|text| text.starts_with("workload.clients="));
    if let Some(workload) = scenario.get_mut("workload").and_then(Value::as_object_mut) {
        if !names_clients && workload.get("clients") == defaults["workload"].get("clients") {
            workload.remove("clients");
        }
    }
    scenario
}

/// Returns the same number of seeds, `block` times that number later.
fn in_block(seeds: SeedRange, block: u32) -> Result<SeedRange, Failure> {
    let moved = |seed: u64| u64::try_from(u128::from(seed) + seeds.count() * u128::from(block)).ok();
    let range = moved(seeds.first).zip(moved(seeds.last)).map(|(first, last)| SeedRange { first, last });
    range.ok_or_else(|| Failure::Bad(format!("--block: block {block} after {seeds} ends beyond the largest seed")))
}

/// Returns the command that draws one chart.
fn repeat(origins: &[&str], args: &ChartArgs) -> String {
    let mut words = vec![program(), "chart".to_owned()];
    words.extend(origins.iter().map(|origin| quoted_path(origin)));
    words.extend(args.compare.then(|| "--compare".to_owned()));
    words.extend(args.seeds.map(|seeds| format!("--seeds {seeds}")));
    words.extend((args.block > 0).then(|| format!("--block {}", args.block)));
    for (option, values) in [
        ("--set", &args.settings.overrides()),
        ("--vary", &args.vary),
        ("--measure", &args.measure),
        ("--law", &args.law),
    ] {
        words.extend(values.iter().map(|value| format!("{option} {}", quoted(value))));
    }
    words.extend(args.load.rate.map(|rate| format!("--rate {rate}")));
    words.extend(args.load.deadline.map(|deadline| format!("--deadline {deadline}")));
    words.extend(args.operation.as_ref().map(|kind| format!("--operation {}", quoted(kind))));
    words.extend(args.statistic.as_ref().map(|name| format!("--statistic {name}")));
    words.join(" ")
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
