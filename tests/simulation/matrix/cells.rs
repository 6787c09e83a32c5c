//! Creates and runs the cells of the matrix.

use super::table::Table;
use serde_json::{Map, Value, json};
use splitbrain::faults::Kind;
use splitbrain::registry::{Entry, find};
use splitbrain::scenario::{Scenario, VerdictKind};
use splitbrain_engine::faults::declared::Fault;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Prepared, RunOptions};
use std::collections::BTreeMap;
use std::ops::Range;

/// The number of runs in which a fault or feature must have an effect. Later runs are ignored here, so that the list of
/// exceptions does not depend on the number of seeds. The rarest faults of the plans occur in one seed of eight, and
/// all cells of a plan draw them alike.
pub const ENOUGH: u64 = 40;

/// Additional crashes, and what they leave of unsynced records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Crashes {
    /// No crashes except those of the plan.
    OfThePlan,
    /// The first records reach the disk.
    Partly,
    /// The first records reach the disk, and half of the next one.
    Torn,
}

impl Crashes {
    pub const ALL: [Crashes; 3] = [Crashes::OfThePlan, Crashes::Partly, Crashes::Torn];

    pub fn name(self) -> &'static str {
        match self {
            Crashes::OfThePlan => "as-planned",
            Crashes::Partly => "partly",
            Crashes::Torn => "torn",
        }
    }

    fn fault(self, pace_ms: u64) -> Option<Value> {
        if self == Crashes::OfThePlan {
            return None;
        }
        let times = |from: u64, to: u64| json!([format!("{from}ms"), format!("{to}ms")]);
        let every = times(pace_ms * 4, pace_ms * 12);
        let down = times(0, pace_ms * 2);
        Some(json!({ "crash": { "every": every, "target": "random", "unsynced": self.name(), "for": down } }))
    }
}

/// A scenario of the matrix.
pub struct Cell {
    pub table: &'static str,
    pub plan: &'static str,
    pub features: Vec<String>,
    pub crashes: Crashes,
    pub nodes: u32,
    /// The scenario in JSON.
    pub text: String,
    ready: Box<Prepared>,
}

/// The results of all runs of a cell.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// The failed runs, each with its seed and the reason.
    pub failed: Vec<(u64, String)>,
    /// The number of runs.
    pub runs: u64,
    /// The number of completed operations in all runs.
    pub done: u64,
    /// How often each fault had an effect in the first [`ENOUGH`] runs.
    pub effective: BTreeMap<String, u64>,
    /// The digests of these runs, by seed.
    pub digests: BTreeMap<u64, String>,
}

impl Cell {
    /// Returns the name of the cell, for example `raft/swarm/lazy-append+snapshots/torn/5`.
    pub fn name(&self) -> String {
        let features = if self.features.is_empty() { "plain".to_owned() } else { self.features.join("+") };
        format!("{}/{}/{features}/{}/{}", self.table, self.plan, self.crashes.name(), self.nodes)
    }

    /// Runs the scenario with each seed, and adds the results to `outcome`.
    pub fn run(&self, seeds: Range<u64>, outcome: &mut Outcome) {
        for seed in seeds {
            let finished = self.ready.run(seed, RunOptions::default());
            outcome.runs += 1;
            outcome.done += finished.summary.clients.done;
            if outcome.runs <= ENOUGH {
                for fault in &finished.summary.faults {
                    *outcome.effective.entry(without_amounts(&fault.fault)).or_default() += fault.effective;
                }
                outcome.digests.insert(seed, finished.summary.digest);
            }
            // A fault without effect is not a failure here, because it can have one with another seed. The effects of
            // all seeds are checked together.
            if !matches!(finished.verdict.kind, VerdictKind::Pass | VerdictKind::Vacuous) {
                let why = format!("{}: {}", finished.verdict.kind, finished.verdict.reasons.join("; "));
                let evidence = match &finished.summary.ending {
                    Ending::Violated(violation) => format!(": {}", violation.evidence),
                    Ending::Completed | Ending::Stalled(_) | Ending::Undecided(_) | Ending::Unplayable(_) => {
                        String::new()
                    }
                };
                outcome.failed.push((seed, why + &evidence));
            }
        }
    }
}

/// Creates a cell. The error says why the plan or another part of the scenario does not fit.
pub fn cell(
    entries: &[Entry],
    table: &Table,
    plan: &'static str,
    features: &[&str],
    crashes: Crashes,
    nodes: u32,
) -> Result<Cell, String> {
    let mut file = table.merged(features).expect("sets of features fit together");
    let name = format!("{plan} with {features:?}");
    file.insert("about".into(), json!(name));
    file.insert("protocol".into(), json!(table.protocol()));
    file.entry("nodes").or_insert(json!(nodes));
    file.entry("network").or_insert(json!({ "latency": { "uniform": ["1ms", "8ms"] } }));
    file.entry("disk").or_insert(json!({ "sync": ["0s", "4ms"] }));
    file.insert("plan".into(), json!(plan));
    let crash = crashes.fault(table.pace_ms);
    let file_faults = usize::from(crash.is_some());
    file.insert("faults".into(), json!(crash.into_iter().collect::<Vec<_>>()));
    let run = file.entry("run").or_insert(json!({})).as_object_mut().expect("`run` is an object");
    run.insert("for".into(), json!(format!("{}ms", table.pace_ms * PACES)));
    let nodes = file["nodes"].as_u64().expect("a number of nodes") as u32;
    let text = serde_json::to_string_pretty(&Value::Object(Map::clone(&file))).expect("plain data");
    let scenario = Scenario::parse(&text, &name, &[]).map_err(|error| error.to_string())?;
    let ready = find(entries, &scenario).and_then(|entry| entry.load(scenario.clone()));
    let ready = ready.map_err(|error| error.to_string())?;
    if nodes == 1 && ready.scenario().file.faults.iter().skip(file_faults).all(is_on_links) {
        return Err(format!("{plan} is about links, and one node has none"));
    }
    let features = features.iter().map(|name| (*name).to_owned()).collect();
    Ok(Cell { table: table.name, plan, features, crashes, nodes, text, ready })
}

fn is_on_links(fault: &Fault) -> bool {
    matches!(fault.kind, Kind::Degrade(_) | Kind::Partition(_) | Kind::Hold(_))
}

/// The length of the fault phase, as a multiple of the protocol's base timeout. The rarest fault of a plan occurs every
/// forty base timeouts.
const PACES: u64 = 45;

/// Returns all cells of a table for a plan, or the reason why there are none.
pub fn cells(entries: &[Entry], table: &Table, plan: &'static str, place: usize) -> Result<Vec<Cell>, String> {
    let mut cells = Vec::new();
    for (number, features) in table.sets(plan).iter().enumerate() {
        let is_pair = features.len() == 2 && table.features.len() > 2;
        for crashes in Crashes::ALL {
            let turn = number + place + crashes as usize;
            // A pair of features runs with one kind of crash, other sets run with all three.
            if is_pair && !turn.is_multiple_of(3) {
                continue;
            }
            if features.is_empty() {
                cells.extend(plain(entries, table, plan, crashes)?);
            } else {
                cells.push(first_that_fits(entries, table, plan, features, (crashes, turn))?);
            }
        }
    }
    Ok(cells)
}

/// Returns the cells without features. There is one for each cluster size in use, so that every other cell can be
/// compared with it.
fn plain(entries: &[Entry], table: &Table, plan: &'static str, crashes: Crashes) -> Result<Vec<Cell>, String> {
    let of_features = table.features.values().filter_map(|feature| feature.get("nodes")?.as_u64());
    let mut sizes: Vec<u32> = table.nodes.iter().copied().chain(of_features.map(|nodes| nodes as u32)).collect();
    sizes.sort_unstable();
    sizes.dedup();
    let tried: Vec<Result<Cell, String>> =
        sizes.iter().map(|nodes| cell(entries, table, plan, &[], crashes, *nodes)).collect();
    if tried.iter().all(Result::is_err) {
        // The error for the largest cluster says the most about the plan.
        return Err(tried.into_iter().rev().find_map(Result::err).expect("there is a size"));
    }
    Ok(tried.into_iter().filter_map(Result::ok).collect())
}

/// Creates a cell with the next cluster size that the plan supports.
fn first_that_fits(
    entries: &[Entry],
    table: &Table,
    plan: &'static str,
    features: &[&str],
    (crashes, turn): (Crashes, usize),
) -> Result<Cell, String> {
    let sizes = (0..table.nodes.len()).map(|step| table.nodes[(turn + step) % table.nodes.len()]);
    let mut why = String::new();
    for nodes in sizes {
        match cell(entries, table, plan, features, crashes, nodes) {
            Ok(cell) => return Ok(cell),
            Err(problem) => why = problem,
        }
    }
    Err(why)
}

/// The times of a plan depend on the features, so they must not tell its faults apart.
fn without_amounts(title: &str) -> String {
    let words = title.split([' ', '{', '}', ':', ',']).filter(|word| word.starts_with(char::is_alphabetic));
    Vec::from_iter(words.filter(|word| !["at", "every", "for", "seeds"].contains(word))).join(" ")
}
