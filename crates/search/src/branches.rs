//! Branches of a run: each keeps the past of its parent, and has one more intervention. `play` is a page for this.

mod intervention;
pub(crate) mod trunk;
mod what_if;
mod words;

use crate::hunt::futures::Futures;
use serde_json::json;
use splitbrain_core::node::{Nanos, SortedMap};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_registry::Entry;
use splitbrain_scenario::{
    Expect, Finished, Prepared, Problem, RunOptions, Scenario, ScenarioError, SeedRange, Verdict, json_of,
};
use trunk::{Change, Link, Trunk, keeps_past};
use words::{Described, parse};

pub use intervention::{Intervention, MessageChange};
pub use what_if::WhatIf;

const FIXED: &str = "the steps of a schedule are all fixed: expected a scenario with faults";

/// A run and its branches, which have numbers. Each error is a sentence for the user.
pub struct Branches {
    trunk: Trunk,
    branches: SortedMap<u32, Branch>,
    last_branch: u32,
    /// The latest runs, with the newest one last.
    recorded: Vec<Recorded>,
}

/// A run that has the interventions of its parent, and its own.
#[derive(Default)]
pub struct Branch {
    /// The number of the branch that it continues.
    pub parent: u32,
    changes: Vec<Change>,
    /// `None` before its first run.
    pub outcome: Option<Outcome>,
}

/// The run of a branch, with its trace.
pub struct Recorded {
    branch: u32,
    /// The scenario with all interventions of the branch.
    pub ready: Box<Prepared>,
    /// The result of the run.
    pub finished: Finished,
}

/// How the run of a branch has ended.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Outcome {
    /// The verdict. A branch keeps the checks of its scenario, but no limits and no expected failure.
    pub verdict: Verdict,
    /// The number of completed operations.
    pub done: u64,
    /// The longest time in which no operation completed.
    pub longest_gap: Nanos,
    /// The digest of the run.
    pub digest: String,
    /// The name of the check that is violated.
    pub violated: Option<&'static str>,
    violated_at: Option<Nanos>,
}

/// A new branch.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Fork {
    /// Its number.
    pub branch: u32,
    /// The time up to which it has the interventions of its parent.
    pub now: Nanos,
    /// The number of the later ones, which it lacks.
    pub left_out: usize,
    /// The time before which its run equals that of its parent.
    pub same_until: Nanos,
}

/// The result of [`Branches::hunt`].
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct FutureHunt {
    /// The number of futures without a failure.
    pub passed: u64,
    /// The number of futures without a result.
    pub undecided: u64,
    /// The first future that has failed, without the faults that it does not need.
    pub found: Option<Fork>,
}

/// Prepares the run of a scenario for interventions. It becomes [`Branches::TRUNK`].
///
/// # Errors
/// If the scenario is invalid, or a schedule.
pub fn branches(entry: &Entry, scenario: Scenario, seed: u64) -> Result<Branches, ScenarioError> {
    if scenario.file.schedule.is_some() {
        return Err(scenario.error(vec![Problem::at("schedule", FIXED)]));
    }
    shown(entry, scenario, seed)
}

/// Does the same, but also takes a schedule, which then allows no branch.
pub fn shown(entry: &Entry, scenario: Scenario, seed: u64) -> Result<Branches, ScenarioError> {
    let trunk = Trunk::new(entry, entry.load(scenario)?.declared().clone(), seed);
    let branches = [(Branches::TRUNK, Branch::default())].into_iter().collect();
    Ok(Branches { trunk, branches, last_branch: Branches::TRUNK, recorded: Vec::new() })
}

impl Branches {
    /// The number of the run without interventions.
    pub const TRUNK: u32 = 0;

    /// Adds a branch that leaves its parent at the time of the intervention.
    ///
    /// # Errors
    /// If the parent does not exist or is known to fail earlier, or if the intervention does not fit its run.
    pub fn intervene(&mut self, parent: u32, intervention: impl Into<Intervention>) -> Result<Fork, String> {
        let intervention = intervention.into();
        self.apply(parent, Nanos::ZERO, Described { words: intervention.describe(), intervention })
    }

    /// Adds a branch for the words of `play`, such as `crash n1 for 1s`. Their time is `now`, unless they name one.
    ///
    /// # Errors
    /// If [`Branches::intervene`] would fail, or if the words are not an intervention.
    pub fn intervene_in_words(&mut self, parent: u32, now: Nanos, words: &str) -> Result<Fork, String> {
        self.apply(parent, now, parse(words, Some(now), &*self.load(parent)?)?)
    }

    /// Searches for a failure after `now`. Each seed gives a future with new random numbers and the faults of one plan.
    ///
    /// # Errors
    /// If the parent does not exist or is known to fail earlier, or if its faults have ended by then.
    pub fn hunt(&mut self, parent: u32, now: Nanos, seeds: SeedRange) -> Result<FutureHunt, String> {
        let mut futures = Futures::of(&self.trunk, self.past_of(parent, now)?, now)?;
        let hunt = futures.hunt(seeds);
        let failing = hunt.found.first().map(|found| futures.shrink(&found.reason));

        let undecided = hunt.tallies.iter().map(|tally| tally.undecided).sum();
        let passed = hunt.count - undecided - hunt.found.len() as u64;
        Ok(FutureHunt { passed, undecided, found: failing.map(|change| self.grow(parent, now, change)).transpose()? })
    }

    /// Runs a branch, unless it has just run.
    ///
    /// # Errors
    /// If the branch does not exist.
    pub fn run(&mut self, branch: u32) -> Result<Outcome, String> {
        Ok(Outcome::of(&self.record(branch)?.finished))
    }

    /// Returns a scenario with a seed, whose run is this branch.
    ///
    /// # Errors
    /// If the branch does not exist.
    pub fn to_json(&self, branch: u32) -> Result<serde_json::Value, String> {
        let mut file = self.load(branch)?.declared().file.clone();
        if branch != Self::TRUNK {
            file.about = format!("A branch of {}: {}", self.trunk.scenario.id, self.get(branch)?.words().join("; "));
        }
        Ok(file.to_json().expect("a scenario is plain data"))
    }

    /// Removes a branch, and returns its parent. Its children keep their runs.
    ///
    /// # Errors
    /// If the branch does not exist, or is the trunk.
    pub fn remove(&mut self, branch: u32) -> Result<u32, String> {
        let parent = self.get(branch)?.parent;
        if branch == Self::TRUNK {
            return Err("the scenario itself has no intervention to undo".to_owned());
        }

        self.branches.remove(&branch);
        for child in self.branches.values_mut().filter(|child| child.parent == branch) {
            child.parent = parent;
        }
        Ok(parent)
    }

    /// Returns the interventions of a branch as JSON, for [`Branches::restore`].
    pub fn interventions(&self, branch: u32) -> Result<String, String> {
        let changes = self.get(branch)?.changes.clone();
        let demanding = self.trunk.is_demanding;
        Ok(if changes.is_empty() && !demanding { json!([]) } else { json!(Link { changes, demanding }) }.to_string())
    }

    /// Adds one branch for each intervention, and returns the last.
    pub fn restore(&mut self, interventions: &str) -> Result<u32, String> {
        let link = if interventions.trim_start().starts_with('[') {
            json_of(interventions).map(Link::of_former)
        } else {
            json_of(interventions)
        };
        let Link { changes, demanding } = link?;
        if demanding {
            self.trunk.scenario.use_demanding_workload();
            self.trunk.is_demanding = true;
        }

        let (mut branch, mut now) = (Self::TRUNK, Nanos::ZERO);
        for change in changes {
            now = now.max(change.at);
            branch = self.grow(branch, now, change)?.branch;
        }
        Ok(branch)
    }

    /// Returns all branches, by number.
    pub fn all(&self) -> &SortedMap<u32, Branch> {
        &self.branches
    }

    /// Returns the expectations of all branches but the trunk.
    pub fn expectations(&self) -> &Expect {
        &self.trunk.of_branches
    }

    /// Runs a branch and records its trace.
    pub fn record(&mut self, branch: u32) -> Result<&Recorded, String> {
        // The latest run can be that of a removed branch.
        self.get(branch)?;
        if self.recorded.last().is_none_or(|last| last.branch != branch) {
            self.tidy_up();
            let ready = self.load(branch)?;
            let finished = ready.run(self.trunk.seed, RunOptions::recording(true));

            self.branches.get_mut(&branch).expect("it was just loaded").outcome = Some(Outcome::of(&finished));
            self.recorded.push(Recorded { branch, ready, finished });
        }
        Ok(self.recorded.last().expect("it was just recorded"))
    }

    /// Frees older recordings. That takes a while, so an interactive caller does it between two requests.
    pub fn tidy_up(&mut self) {
        self.recorded.drain(..self.recorded.len().saturating_sub(1));
    }

    fn get(&self, branch: u32) -> Result<&Branch, String> {
        self.branches.get(&branch).ok_or_else(|| format!("branch {branch} does not exist, or has been removed"))
    }

    fn load(&self, branch: u32) -> Result<Box<Prepared>, String> {
        self.trunk.load(&self.get(branch)?.changes)
    }

    fn apply(&mut self, parent: u32, now: Nanos, Described { intervention, words }: Described) -> Result<Fork, String> {
        match intervention {
            Intervention::Fault(fault) => {
                keeps_past(&fault, &self.load(parent)?.scenario().file)?;
                let at = fault.timing.at.ok_or("the fault does not say when: expected `at`")?.min;
                self.grow(parent, at, Change { at, words, faults: vec![*fault], ..Change::default() })
            }
            // A message in transit was sent before now. The interventions since then stay.
            Intervention::Message(change) => {
                let message = change.find_in(&self.record(parent)?.finished)?;
                let change = Change { at: message.sent_at, words, draw: Some(message.draw), ..Change::default() };
                self.grow(parent, now.max(change.at), change)
            }
        }
    }

    /// Returns the interventions of a branch up to a time. Later ones were meant for a future that will not come.
    fn past_of(&self, branch: u32, now: Nanos) -> Result<Vec<Change>, String> {
        if self.trunk.scenario.file.schedule.is_some() {
            return Err(FIXED.to_owned());
        }
        let Branch { changes, outcome, .. } = self.get(branch)?;
        if let Some(time) = outcome.as_ref().and_then(|outcome| outcome.violated_at).filter(|time| *time < now) {
            return Err(format!("this run has already failed at {}: choose an earlier moment", time.rounded()));
        }
        Ok(changes.iter().filter(|change| change.at <= now).cloned().collect())
    }

    /// Adds a branch that leaves its parent now, if its scenario is valid.
    fn grow(&mut self, parent: u32, now: Nanos, change: Change) -> Result<Fork, String> {
        assert!(change.at <= now, "a branch leaves its parent no earlier than its change begins");
        let mut changes = self.past_of(parent, now)?;
        let left_out = self.get(parent)?.changes.len() - changes.len();
        let fork = Fork { branch: self.last_branch + 1, now, left_out, same_until: change.at };

        changes.push(change);
        self.trunk.load(&changes)?;

        self.last_branch = fork.branch;
        self.branches.insert(fork.branch, Branch { parent, changes, outcome: None });
        Ok(fork)
    }
}

impl Branch {
    /// Describes each of its interventions.
    pub fn words(&self) -> Vec<&str> {
        self.changes.iter().map(|change| change.words.as_str()).collect()
    }
}

impl Outcome {
    fn of(Finished { verdict, summary, .. }: &Finished) -> Self {
        let violation = if let Ending::Violated(violation) = &summary.ending { Some(violation) } else { None };
        Outcome {
            verdict: verdict.clone(),
            done: summary.clients.done,
            longest_gap: summary.clients.longest_gap.0,
            digest: summary.digest.clone(),
            violated: violation.map(|violation| violation.invariant),
            violated_at: violation.map(|violation| violation.time),
        }
    }
}
