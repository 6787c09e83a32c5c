//! A scenario under an open load, which runs with any failures and repairs of its parts.

use crate::causes::Causes;
use crate::process::{Change, Process, Rates};
use crate::recovery::Recovery;
use splitbrain_core::node::{LONGEST, Nanos, Need, NodeId, SortedMap};
use splitbrain_core::spec::losses::LOST_WRITES;
use splitbrain_engine::faults::declared::Fault;
use splitbrain_engine::faults::survivors::Survivors;
use splitbrain_engine::observe::liveness::LIVENESS;
use splitbrain_engine::observe::requests::{Request, Requests};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::per_second::PerSecond;
use splitbrain_engine::run::interrupt;
use splitbrain_registry::Entry;
use splitbrain_results::parallel;
use splitbrain_scenario::failures::{Part, PartKind};
use splitbrain_scenario::{
    BugTally, Problem, RunConfig, RunOptions, Scenario, ScenarioError, ScenarioFile, Seed, forbidden_fact,
};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

/// Why a measurement has no result.
#[derive(Debug)]
pub enum Stop {
    /// The user has interrupted it.
    Interrupted,
    /// The scenario cannot run like this.
    Invalid(ScenarioError),
    /// This run violates a check, although all its disks keep their data.
    Violated(String, Box<ScenarioFile>),
    /// This run has ended before its requests, or the cluster does not recover from it.
    Undecided(String, Box<ScenarioFile>),
    /// This run proves a slip of its script.
    Vacuous(String, Box<ScenarioFile>),
}

/// The input of a run.
#[derive(Clone)]
pub struct Timeline {
    /// In the order of their times. At the start, all parts are up.
    pub changes: Vec<Change>,
    /// The time at which the last request arrives.
    pub end: f64,
    pub seed: u64,
}

pub struct Run {
    pub requests: Requests,
    /// `None` if the family counts no lost writes.
    pub loses: Option<bool>,
    /// The check that it violates after the loss of a disk.
    pub violates: Option<&'static str>,
    pub recovery: Recovery,
    pub replica_sets: Vec<Vec<NodeId>>,
    pub steps: u64,
}

impl Run {
    /// Returns when each request is due, and whether it fails. Nothing that happens later can change that.
    pub fn results(&self) -> impl Iterator<Item = (f64, bool)> + Clone {
        let deadline = self.requests.deadline;
        let fails = move |request: &Request| request.latency().is_none_or(|latency| latency > deadline);
        self.requests.counted().map(move |request| (seconds(request.arrival + deadline), fails(request)))
    }
}

pub fn seconds(time: Nanos) -> f64 {
    time.0 as f64 / 1e9
}

/// Rounds to microseconds, so that files stay readable.
pub fn nanos(seconds: f64) -> Nanos {
    (Nanos(1000) * (seconds * 1e6).round() as u64).min(LONGEST)
}

/// A scenario with failure rates, ready to be measured.
pub struct Cluster {
    entry: Entry,
    /// The scenario with its load, and without faults.
    pub scenario: Scenario,
    /// What can fail.
    pub parts: Vec<Part>,
    /// The names of the operations in the load.
    pub operations: Vec<String>,
    /// The nodes of the cluster, without the helpers of its protocol.
    pub(crate) members: u32,
    pub(crate) process: Process,
    pub(crate) causes: Causes,
    pub(crate) quorums: Vec<Need>,
    pub(crate) base_timeout: f64,
    pub(crate) rate: f64,
    bugs: Mutex<BugTally>,
    runs: AtomicU64,
    steps: AtomicU64,
}

impl Cluster {
    /// Replaces the clients, the faults and the expectations of a scenario.
    ///
    /// # Errors
    /// If the scenario is invalid, takes no open load, or has no failure rates.
    pub fn new(entry: Entry, scenario: Scenario, rate: PerSecond, deadline: Nanos) -> Result<Self, ScenarioError> {
        let ready = entry.load(scenario.clone())?;
        let wrong = |key: &str, why: &str| Err(scenario.error(vec![Problem::at(key, why)]));
        if ready.harness().has_no_clients {
            return wrong("protocol", "these nodes take no requests, so they have no availability");
        }
        if !ready.takes_open_load() {
            return wrong(
                "workload",
                "takes no open load: expected clients without a schedule, a script or `arrivals`",
            );
        }
        if scenario.file.failures.is_empty() {
            return wrong(
                "failures",
                "the scenario has no rates of failure: add this section, or options such as `--mtbf 30d --mttr 4h`",
            );
        }

        let mut file = ready.declared().clone().file;
        file.open_load(rate, deadline);
        let members = file.nodes - ready.harness().helpers;
        let parts = file.failing_parts(members);
        let parts = parts.map_err(|problem| scenario.error(vec![problem]))?;
        let process = Process { rates: parts.iter().map(Rates::of).collect() };

        (file.faults, file.failures, file.plan) = Default::default();
        (file.seeds, file.swarm, file.workload.warm_up) = Default::default();
        let RunConfig { events, memory, .. } = file.run;
        file.run = RunConfig { events, memory, survivors: Survivors::All, ..RunConfig::default() };
        file.expect = file.expect.of_measurements();
        // A rate holds for every disk, however many have failed.
        file.disk.budget = None;

        let mut roles = ready.roles();
        roles.retain(|role| !file.network.zones.contains_key(&role.name));
        let operations = match file.workload.mix.is_empty() {
            true => ready.probing_operations().iter().map(|name| name.to_string()).collect(),
            false => {
                file.workload.mix.iter().filter(|(_, weight)| **weight > 0).map(|(name, _)| name.clone()).collect()
            }
        };
        Ok(Cluster {
            scenario: entry.load(ready.declared().with_file(file)?)?.declared().clone(),
            causes: Causes::new(&parts, &process, &roles),
            quorums: ready.quorums(),
            base_timeout: seconds(ready.base_timeout()),
            rate: 1000.0 / seconds(rate.time_of(1000)),
            bugs: Mutex::default(),
            runs: AtomicU64::new(0),
            steps: AtomicU64::new(0),
            entry,
            parts,
            operations,
            members,
            process,
        })
    }

    pub(crate) fn deadline(&self) -> f64 {
        seconds(self.scenario.file.workload.deadline)
    }

    pub(crate) fn timeout(&self) -> f64 {
        seconds(self.scenario.file.workload.timeout)
    }

    pub(crate) fn is_disk(&self, part: usize) -> bool {
        matches!(self.parts[part].kind, PartKind::Disk(_))
    }

    /// Returns whether any disk has a failure rate.
    pub fn has_failing_disks(&self) -> bool {
        (0..self.parts.len()).any(|part| self.is_disk(part))
    }

    /// Returns the nodes that no failure can stop.
    pub fn infallible_nodes(&self) -> Vec<NodeId> {
        let stops = |part: &Part, node: NodeId| match &part.kind {
            PartKind::Node(own) | PartKind::Disk(own) => *own == node,
            PartKind::Zone(zone) => self.scenario.file.network.zones[zone].contains(&node),
            PartKind::Link(_) => false,
        };
        NodeId::all(self.members).filter(|node| !self.parts.iter().any(|part| stops(part, *node))).collect()
    }

    /// Returns a sentence about a planted bug that has acted in no run so far.
    pub fn idle_bug(&self) -> Option<String> {
        self.bugs.lock().unwrap_or_else(PoisonError::into_inner).idle_bug()
    }

    /// Returns the number of runs so far.
    pub fn runs(&self) -> u64 {
        self.runs.load(Ordering::Relaxed)
    }

    /// Returns the number of their steps.
    pub fn steps(&self) -> u64 {
        self.steps.load(Ordering::Relaxed)
    }

    /// Returns an ordinary scenario, which any command can repeat.
    pub(crate) fn file(&self, timeline: &Timeline) -> ScenarioFile {
        let mut file = self.scenario.file.clone();
        let mut down: SortedMap<usize, (usize, Nanos)> = SortedMap::new();
        for Change { time, part } in &timeline.changes {
            match down.remove(part) {
                Some((fault, since)) => {
                    file.faults[fault] = file.faults[fault].clone().lasting((nanos(*time) - since).max(Nanos(1)));
                }
                None => {
                    down.insert(*part, (file.faults.len(), nanos(*time)));
                    file.faults.push(self.parts[*part].fault.clone().at(nanos(*time)));
                }
            }
        }

        file.run.length = nanos(timeline.end);
        file.run.read_back = file.faults.iter().any(Fault::damages_named_disks);
        file.seed = Some(Seed(timeline.seed));
        file
    }

    pub(crate) fn run(&self, timeline: &Timeline) -> Result<Run, Stop> {
        self.run_file(self.file(timeline))
    }

    pub(crate) fn run_file(&self, file: ScenarioFile) -> Result<Run, Stop> {
        let ready =
            self.scenario.with_file(file).and_then(|scenario| self.entry.load(scenario)).map_err(Stop::Invalid)?;
        let file = &ready.scenario().file;
        let options = RunOptions { counts_losses: true, operations: true, ..RunOptions::default() };
        let finished = ready.run(file.seeds_to_run().first, options);
        if interrupt::is_set() {
            return Err(Stop::Interrupted);
        }

        if let Some(slip) = finished.proven_slip() {
            return Err(Stop::Vacuous(slip.to_owned(), Box::new(file.clone())));
        }

        let (summary, mut observations) = (finished.summary, finished.observations);
        let steps = summary.steps + observations.requests.rows.len() as u64;
        self.bugs.lock().unwrap_or_else(PoisonError::into_inner).add(&summary.bugs);
        self.runs.fetch_add(1, Ordering::Relaxed);
        self.steps.fetch_add(steps, Ordering::Relaxed);

        let copy = || Box::new(file.clone());
        if let Some(fact) = forbidden_fact(&summary, &file.expect) {
            return Err(Stop::Violated(format!("{fact} has occurred, which `expect.at-most` rules out"), copy()));
        }
        let is_whole = summary.time >= file.faults_end();
        let recovery = Recovery::of(&summary.ending);
        let violates = match summary.ending {
            // A slow cluster shows in its requests.
            Ending::Violated(found) if is_whole && LIVENESS.iter().any(|check| check.name == found.invariant) => None,
            // Few protocols promise anything about a node that has forgotten its votes.
            Ending::Violated(found) if is_whole && file.faults.iter().any(Fault::damages_named_disks) => {
                Some(found.invariant)
            }
            Ending::Violated(found) => {
                return Err(Stop::Violated(format!("{} is violated: {}", found.invariant, found.evidence), copy()));
            }
            Ending::Undecided(why) if !is_whole => return Err(Stop::Undecided(why, copy())),
            Ending::Completed | Ending::Stalled(_) | Ending::Undecided(_) | Ending::Unplayable(_) => None,
        };
        if observations.requests.window.end < file.run.length {
            let why = "a run has more than a million requests: lower the rate";
            return Err(Stop::Undecided(why.to_owned(), copy()));
        }

        observations.requests.rows.retain(|request| request.arrival < file.run.length);
        observations.replica_sets.retain(|set| !set.is_empty());
        let loses = summary.counted.iter().find(|(name, _)| *name == LOST_WRITES).map(|(_, lost)| *lost > 0);
        Ok(Run {
            requests: observations.requests,
            loses,
            violates,
            recovery,
            replica_sets: observations.replica_sets,
            steps,
        })
    }
}

/// Does some work for each number on all cores. Of several errors, returns the first.
pub fn in_parallel<T: Send>(
    numbers: std::ops::Range<usize>,
    work: &(dyn Fn(usize) -> Result<T, Stop> + Sync),
) -> Result<Vec<T>, Stop> {
    let unless_interrupted = |number| if interrupt::is_set() { Err(Stop::Interrupted) } else { work(number) };
    parallel::map(numbers.len(), |place| unless_interrupted(numbers.start + place)).into_iter().collect()
}
