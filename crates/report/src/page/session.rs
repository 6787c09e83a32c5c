//! Answers the requests of the page of `play`, for its server and for the worker of the site.

use super::{explanation, heading};
use crate::files::scenario;
use serde::Deserialize;
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_engine::transcript::packed::Packer;
use splitbrain_engine::transcript::still::still;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Prepared, Scenario, ScenarioError, SeedRange};
use splitbrain_search::branches::{Branches, Fork, FutureHunt, Outcome, Recorded, branches, shown};

/// All that the page can ask for. Branches count from 0, which is the scenario itself. `now` is in nanoseconds.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[expect(missing_docs, reason = "only the page sends them")]
pub enum PageRequest {
    Show { branch: u32, only_at: Option<u64> },
    Explain { branch: u32 },
    Intervene { branch: u32, now: u64, words: String },
    Hunt { branch: u32, now: u64, first: u32 },
    Undo { branch: u32 },
    Save { branch: u32 },
}

/// The branches of one scenario.
pub struct Session {
    entry: Entry,
    seed: u64,
    /// What the command has changed in the scenario, for the heading.
    changes: Vec<String>,
    /// The runs.
    pub branches: Branches,
    /// Adds its origin to a saved scenario.
    pub stamp: fn(Value) -> Value,
    /// The page refuses a run with more events.
    pub events_max: usize,
}

impl Session {
    /// Starts with the run of `seed`.
    ///
    /// # Errors
    /// If the scenario is invalid, or a schedule.
    pub fn new(entry: &Entry, scenario: &Scenario, seed: u64) -> Result<Self, ScenarioError> {
        Ok(Session::of(entry, scenario, seed, branches(entry, scenario.clone(), seed)?))
    }

    /// Does the same, but also shows a schedule.
    ///
    /// # Errors
    /// If the scenario is invalid.
    pub fn showing(entry: &Entry, scenario: &Scenario, seed: u64) -> Result<Self, ScenarioError> {
        Ok(Session::of(entry, scenario, seed, shown(entry, scenario.clone(), seed)?))
    }

    fn of(entry: &Entry, scenario: &Scenario, seed: u64, branches: Branches) -> Self {
        let swarm = scenario.drawn.is_some().then(|| "--swarm".to_owned());
        let changes = scenario.overrides.iter().cloned().chain(swarm).collect();
        Session { entry: entry.clone(), seed, changes, branches, stamp: |saved| saved, events_max: usize::MAX }
    }

    /// Returns the body of the answer.
    ///
    /// # Errors
    /// A sentence for the user.
    pub fn handle(&mut self, request: PageRequest) -> Result<Vec<u8>, String> {
        let branches = &mut self.branches;
        let answer = match request {
            PageRequest::Show { branch, only_at } => return self.show(branch, only_at.map(Nanos)),
            PageRequest::Save { branch } => {
                return Ok(scenario::text(&(self.stamp)(branches.to_json(branch)?)).into_bytes());
            }
            PageRequest::Explain { branch } => {
                let Recorded { ready, finished, .. } = branches.record(branch)?;
                explanation(ready, self.seed, finished, Some(&self.entry))
            }
            PageRequest::Intervene { branch, now, words } => {
                fork(branches.intervene_in_words(branch, Nanos(now), &words)?)
            }
            PageRequest::Hunt { branch, now, first } => {
                let next = u64::from(first) + self.entry.kind().futures_at_once;
                let seeds = SeedRange { first: first.into(), last: next - 1 };
                let FutureHunt { passed, undecided, found, .. } = branches.hunt(branch, Nanos(now), seeds)?;
                json!({ "next": next, "passed": passed, "undecided": undecided, "found": found.map(fork) })
            }
            PageRequest::Undo { branch } => json!({ "branch": branches.remove(branch)? }),
        };
        Ok(answer.to_string().into_bytes())
    }

    fn show(&mut self, id: u32, only_at: Option<Nanos>) -> Result<Vec<u8>, String> {
        // The list has the outcome of this branch only after its run.
        self.branches.run(id)?;
        let (list, interventions) = (list(&self.branches), self.branches.interventions(id)?);
        let Recorded { ready, finished, .. } = self.branches.record(id)?;

        let name = (id != Branches::TRUNK).then(|| format!("branch {id}"));
        let mut about = heading(ready, self.seed, finished);
        about["changes"] = self.changes.iter().cloned().chain(name).collect();
        let mut header = json!({ "run": about, "branches": list, "offer": offer(&self.entry, ready) });

        let whole = finished.recording.as_ref().expect("the run was recorded");
        if whole.lines.len() > self.events_max {
            let (found, most) = (whole.lines.len(), self.events_max);
            return Err(format!("found a run with {found} events, expected at most {most}: shorten `run.for`"));
        }

        header["interventions"] = json!(interventions);
        let still = only_at.map(|now| still(whole, now));
        header["lines_before"] = json!(still.as_ref().map(|still| still.lines_before));

        let recording = still.as_ref().map_or(whole, |still| &still.recording);
        let mut packed = Vec::new();
        Packer::default().finish(&header, recording, &mut packed).map_err(|error| error.to_string())?;
        Ok(packed)
    }
}

fn fork(Fork { branch, now, same_until, left_out, .. }: Fork) -> Value {
    json!({ "branch": branch, "now": now.0, "same_until": same_until.0, "left_out": left_out })
}

fn list(branches: &Branches) -> Vec<Value> {
    let mut list = Vec::new();
    for (id, branch) in branches.all().iter() {
        let outcome = branch.outcome.as_ref().map(outcome);
        list.push(json!({ "id": id, "parent": branch.parent, "words": branch.words(), "outcome": outcome }));
    }
    list
}

fn outcome(Outcome { verdict, done, longest_gap, digest, violated, .. }: &Outcome) -> Value {
    let is_expected_failure = verdict.kind.exit_code() == 0 && !verdict.reasons.is_empty();
    let verdict = if is_expected_failure { "as expected".to_owned() } else { verdict.kind.to_string() };
    let longest_gap = longest_gap.rounded();
    json!({ "verdict": verdict, "done": done, "longest_gap": longest_gap, "digest": digest, "violated": violated })
}

/// Returns what the menus of the page can offer.
fn offer(entry: &Entry, ready: &Prepared) -> Value {
    let harness = ready.harness();
    let operations = harness.abilities.operations.map_or(entry.family.operations, |chosen| chosen.mixed);
    let bugs: Value = entry.bugs.iter().map(|bug| json!({ "name": bug.name, "about": bug.about })).collect();
    json!({
        "operations": if harness.has_no_clients { &[] } else { operations },
        "bugs": bugs,
        "has_processes": ready.kind().has_processes,
        "has_leaders": entry.protocol().family.with_leaders(harness.leaders.as_ref()).has_leaders,
        "is_fixed": ready.scenario().file.schedule.is_some(),
    })
}
