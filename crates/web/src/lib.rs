//! The simulator as WebAssembly. `site/worker.js` calls it for the page of `play`.
//!
//! Each error is a text for the user, in the words of the command line.

mod check;

use serde_json::{Value, json};
use splitbrain_engine::cluster::panics::quiet_panics;
use splitbrain_experiment::{Checkpoint, Experiment, ExperimentFile, Unmeasured, drawn, measure};
use splitbrain_registry::{Entry, find, scenario_text};
use splitbrain_report::chart::{Style, of_results};
use splitbrain_report::page::{Session, for_site};
use splitbrain_report::text::experiment::Results;
use splitbrain_report::text::problems;
use splitbrain_scenario::design::{SCRIPT, ScriptFile};
use splitbrain_scenario::{Problem, RunOptions, Scenario, ScenarioError, Seed, Strict, json_of};
use wasm_bindgen::prelude::wasm_bindgen;

/// A page with more would no longer respond to its user.
const NODES_MAX: u32 = 100;
const EVENTS_MAX: usize = 500_000;

#[wasm_bindgen]
extern "C" {
    /// Receives the text of a panic. The instance is unusable afterwards.
    #[wasm_bindgen(js_name = onPanic)]
    fn on_panic(text: &str);
    /// Receives the numbers of finished and of all runs of a chart or a check.
    #[wasm_bindgen(js_name = onProgress)]
    fn on_progress(done: f64, all: f64);
    /// Receives a line about what a check is doing.
    #[wasm_bindgen(js_name = onStatus)]
    fn on_status(text: &str);
}

#[wasm_bindgen(start)]
fn start() {
    // The engine's hook would keep the text for a `catch_unwind` that never returns here.
    quiet_panics();
    std::panic::set_hook(Box::new(|panic| on_panic(&panic.to_string())));

    // A shared schedule names the version that wrote it, as the program of the same commit does.
    let commit = option_env!("SPLITBRAIN_COMMIT").unwrap_or("unknown commit");
    splitbrain_scenario::WrittenBy::set_own_version(format!("{} ({commit})", env!("CARGO_PKG_VERSION")).leak());
}

fn entries() -> Vec<Entry> {
    [built_in(), vec![splitbrain_script::entry()]].concat()
}

fn built_in() -> Vec<Entry> {
    [splitbrain_consensus::entries(), splitbrain_commit::entries(), splitbrain_placement::entries()].concat()
}

/// Reads a scenario, or a script if `origin` is the name of one.
fn read(text: &str, origin: &str) -> Result<Scenario, String> {
    let text = scenario_text(&entries(), text, origin).map_err(in_words)?;
    Scenario::parse_with_recovery(&text, origin, &[]).map_err(|error| in_words(without_files(error, &text)))
}

/// Explains the error of a scenario that names the file of a script, which only the program can read.
fn without_files(mut error: ScenarioError, text: &str) -> ScenarioError {
    let document: Value = json_of(text).unwrap_or_default();
    let Some(name) = document["protocol"].as_str() else { return error };
    if !ScriptFile::is_named_by(name) || !document["config"][SCRIPT].is_null() {
        return error;
    }

    for problem in error.problems.iter_mut().filter(|problem| problem.key == "protocol") {
        problem.message = format!(
            "found `{name}`, but the site cannot read files: paste the script, and put these keys under its `scenario`"
        );
    }
    error
}

/// Returns the names of the built-in protocols.
#[wasm_bindgen]
pub fn protocols() -> Vec<String> {
    built_in().iter().map(|entry| entry.name.to_owned()).collect()
}

/// Returns the page of the site.
#[wasm_bindgen]
pub fn page() -> String {
    for_site()
}

fn in_words(error: ScenarioError) -> String {
    problems::text(&error, false)
}

fn check_size(scenario: &Scenario) -> Result<(), String> {
    if scenario.file.nodes > NODES_MAX {
        let why = format!("found {}, expected at most {NODES_MAX} in a browser", scenario.file.nodes);
        return Err(in_words(scenario.error(vec![Problem::at("nodes", why)])));
    }
    Ok(())
}

fn seed_of(text: &str) -> Result<u64, String> {
    serde_json::from_value(json!(text)).map(|Seed(seed)| seed).map_err(|error| error.to_string())
}

/// Returns the digest of a run.
///
/// # Errors
/// If the scenario or the seed is invalid.
#[wasm_bindgen]
pub fn digest(text: &str, origin: &str, seed: &str) -> Result<String, String> {
    let scenario = read(text, origin)?;
    let ready = find(&entries(), &scenario).and_then(|entry| entry.load(scenario)).map_err(in_words)?;
    Ok(ready.run(seed_of(seed)?, RunOptions::default()).summary.digest)
}

/// A scenario with its branches.
#[wasm_bindgen]
pub struct Playground {
    session: Session,
    /// The branch that has all interventions of the link.
    #[wasm_bindgen(readonly)]
    pub branch: u32,
    /// Whether the seed is that of the scenario.
    #[wasm_bindgen(readonly, js_name = hasOwnSeed)]
    pub has_own_seed: bool,
}

#[wasm_bindgen]
impl Playground {
    /// Opens a scenario. An empty `seed` is that of the file, and `interventions` are those of a link.
    ///
    /// # Errors
    /// If any of them is invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(text: &str, origin: &str, seed: &str, interventions: &str) -> Result<Playground, String> {
        let (entries, scenario) = (entries(), read(text, origin)?);
        let entry = find(&entries, &scenario).map_err(in_words)?;
        check_size(&scenario)?;

        let own_seed = scenario.file.seeds_to_run().first;
        let seed = if seed.is_empty() { own_seed } else { seed_of(seed)? };
        let mut session = Session::showing(entry, &scenario, seed).map_err(in_words)?;
        session.events_max = EVENTS_MAX;
        let branch = session.branches.restore(interventions)?;
        Ok(Playground { session, branch, has_own_seed: seed == own_seed })
    }

    /// Answers a request of the page, as the server of `play` does.
    ///
    /// # Errors
    /// If the request cannot be carried out.
    pub fn ask(&mut self, request: &str) -> Result<Vec<u8>, String> {
        let answer = self.session.handle(json_of(request)?);
        self.session.branches.tidy_up();
        answer
    }
}

/// Measures an experiment, whose keys are `keys` and a scenario. Returns JSON with `svg`, `csv` and the `experiment`.
///
/// # Errors
/// If the experiment is invalid or vacuous, or if a run stops it.
#[wasm_bindgen]
pub fn chart(scenario: &str, origin: &str, keys: &str) -> Result<String, String> {
    const ORIGIN: &str = "experiment.json";

    // Only here do the errors of the scenario have the lines that the user has written.
    let written = read(scenario, origin)?;
    check_size(&written)?;
    find(&entries(), &written).and_then(|entry| entry.load(written)).map_err(in_words)?;

    let mut file: Value = json_of(keys)?;
    let scenario = scenario_text(&entries(), scenario, origin).map_err(in_words)?;
    file["scenario"] = json_of(&scenario)?;
    let text = format!("{file:#}\n");

    let strict = Strict::<ExperimentFile>::parse(&text, ORIGIN);
    let experiment = strict.and_then(|strict| Experiment::of(&entries(), strict, None));
    // The user has never seen the text of the experiment.
    let without_lines = |error| in_words(ScenarioError { origin: "the chart".to_owned(), text: None, ..error });
    let experiment = experiment.map_err(without_lines)?;
    let progress = |done, all| on_progress(done as f64, all as f64);
    let measured = match measure(&experiment, &mut Checkpoint::disabled(), 1, progress) {
        Ok(measured) => measured,
        Err(
            Unmeasured::Wrong(why) | Unmeasured::Undecided(why) | Unmeasured::Vacuous(why) | Unmeasured::Failed(why),
        ) => return Err(why),
        Err(Unmeasured::Interrupted(..)) => unreachable!("nothing sets the flag"),
    };

    let mut results = Results::of(&experiment, &measured, Vec::new());
    if let Some(reason) = results.vacuous.first() {
        return Err(format!("vacuous: {reason}"));
    }

    results.command = Some(format!("splitbrain chart {ORIGIN}"));
    let style = Style { scale: 1, dark: false };
    let files = of_results(&experiment, &measured, &drawn(&experiment, &measured), &results, style)?;
    Ok(json!({ "svg": files.svg, "csv": files.csv, "experiment": text }).to_string())
}
