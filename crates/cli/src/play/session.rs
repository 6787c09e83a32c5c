//! Keeps the list of branches, and answers the page.

use super::branches::{Change, Trunk};
use super::futures::{Attempt, Futures};
use crate::intervention::Intervention;
use crate::open::Opened;
use crate::view;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use splitbrain_core::node::{Nanos, SortedMap};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Finished, Runnable};
use splitbrain_transcript::packed::Packer;
use splitbrain_transcript::still::still;

/// The number of futures of a model in one request. The page asks again unless its user stops the hunt.
const FUTURES_AT_ONCE: u64 = 10;

/// All that the page can ask for. Branches count from 0, which is the scenario itself. `now` is in nanoseconds.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum PageRequest {
    Show { branch: u32, only_at: Option<u64> },
    Explain { branch: u32 },
    Intervene { branch: u32, now: u64, words: String },
    Hunt { branch: u32, now: u64, first: u32 },
    Undo { branch: u32 },
    Save { branch: u32 },
}

struct Branch {
    parent: u32,
    changes: Vec<Change>,
    /// `None` before its first run.
    outcome: Option<Outcome>,
}

#[derive(Serialize)]
struct Outcome {
    verdict: String,
    done: u64,
    longest_gap: String,
    digest: String,
    #[serde(skip)]
    violated_at: Option<Nanos>,
}

struct Recorded {
    branch: u32,
    ready: Box<dyn Runnable>,
    finished: Finished,
}

pub(super) struct Session<'e> {
    trunk: Trunk<'e>,
    branches: SortedMap<u32, Branch>,
    last_branch: u32,
    /// The latest runs, with the newest one last.
    recorded: Vec<Recorded>,
}

impl<'e> Session<'e> {
    pub fn new(opened: &'e Opened, seed: u64) -> Self {
        let branches = [(0, Branch { parent: 0, changes: Vec::new(), outcome: None })].into_iter().collect();
        Session { trunk: Trunk::new(opened, seed), branches, last_branch: 0, recorded: Vec::new() }
    }

    /// Returns the body of the answer, or a sentence for the user.
    pub fn handle(&mut self, request: PageRequest) -> Result<Vec<u8>, String> {
        let seed = self.trunk.seed;
        let answer = match request {
            PageRequest::Show { branch, only_at } => return self.show(branch, only_at.map(Nanos)),
            PageRequest::Save { branch } => return Ok(self.trunk.saved(&self.branch(branch)?.changes)?.into_bytes()),
            PageRequest::Explain { branch } => {
                let Recorded { ready, finished, .. } = self.record(branch)?;
                view::explained(&**ready, seed, finished)
            }
            PageRequest::Intervene { branch, now, words } => self.intervene(branch, Nanos(now), &words)?,
            PageRequest::Hunt { branch, now, first } => self.hunt(branch, Nanos(now), first.into())?,
            PageRequest::Undo { branch } => self.undo(branch)?,
        };
        Ok(answer.to_string().into_bytes())
    }

    /// Frees older recordings. That takes a while, so it comes after the answer.
    pub fn tidy_up(&mut self) {
        self.recorded.drain(..self.recorded.len().saturating_sub(1));
    }

    fn branch(&self, id: u32) -> Result<&Branch, String> {
        self.branches.get(&id).ok_or_else(|| format!("there is no branch {id}: load the page again"))
    }

    fn record(&mut self, id: u32) -> Result<&Recorded, String> {
        let changes = &self.branch(id)?.changes;
        if self.recorded.last().is_none_or(|last| last.branch != id) {
            let ready = self.trunk.load(changes)?;
            let finished = ready.run(self.trunk.seed, true);

            self.branches.get_mut(&id).expect("it was just loaded").outcome = Some(Outcome::of(&finished));
            self.recorded.push(Recorded { branch: id, ready, finished });
        }
        Ok(self.recorded.last().expect("it was just recorded"))
    }

    fn show(&mut self, id: u32, only_at: Option<Nanos>) -> Result<Vec<u8>, String> {
        self.record(id)?;
        let Recorded { ready, finished, .. } = self.recorded.last().expect("it was just recorded");

        let mut about = view::about(&**ready, self.trunk.seed, finished);
        let name = (id > 0).then(|| format!("branch {id}"));
        let swarm = self.trunk.scenario.drawn.is_some().then(|| "--swarm".to_owned());
        about["changes"] = self.trunk.scenario.overrides.iter().cloned().chain(swarm).chain(name).collect();
        let mut header = json!({ "run": about, "branches": self.list(), "offer": self.offer(&**ready) });

        let whole = finished.recording.as_ref().expect("the run was recorded");
        let still = only_at.map(|now| still(whole, now));
        header["lines_before"] = json!(still.as_ref().map(|still| still.lines_before));

        let (mut packed, recording) = (Vec::new(), still.as_ref().map_or(whole, |still| &still.recording));
        Packer::default().finish(&header, recording, &mut packed).map_err(|error| error.to_string())?;
        Ok(packed)
    }

    fn list(&self) -> Value {
        let listed = |(id, Branch { parent, changes, outcome }): (&u32, &Branch)| {
            let words: Vec<&str> = changes.iter().map(|change| change.words.as_str()).collect();
            json!({ "id": id, "parent": parent, "words": words, "outcome": outcome })
        };
        self.branches.iter().map(listed).collect()
    }

    /// Returns what the menus of the page can offer.
    fn offer(&self, ready: &dyn Runnable) -> Value {
        let (entry, harness) = (self.trunk.entry, ready.harness());
        let operations = harness.abilities.operations.map_or(entry.family.operations, |chosen| chosen.mixed);
        let bugs: Value = entry.bugs.iter().map(|bug| json!({ "name": bug.name, "about": bug.about })).collect();
        json!({
            "operations": if harness.has_no_clients { &[] } else { operations },
            "bugs": bugs,
            "has_processes": harness.runs_servers || harness.has_processes,
        })
    }

    fn intervene(&mut self, parent: u32, now: Nanos, words: &str) -> Result<Value, String> {
        let ready = self.trunk.load(&self.branch(parent)?.changes)?;
        match Intervention::parse(words, Some(now), &ready.scenario().file)? {
            Intervention::Fault { at, fault, words } => {
                self.grow(parent, at, Change { at, words, overrides: vec![format!("faults+={fault}")] })
            }
            Intervention::Message(change) => {
                let message = change.find_in(&self.record(parent)?.finished)?;
                let (at, overrides) = (message.sent_at, vec![format!("run.draws+={}", message.draw)]);
                self.grow(parent, now.max(at), Change { at, words: words.trim().to_owned(), overrides })
            }
        }
    }

    fn hunt(&mut self, parent: u32, now: Nanos, first: u64) -> Result<Value, String> {
        let futures = Futures::of(&self.trunk, self.past_of(parent, now)?, now)?;
        let next = first + if self.trunk.entry.is_external() { 1 } else { FUTURES_AT_ONCE };

        let (mut passed, mut undecided, mut found) = (0, 0, None);
        for number in first..next {
            match futures.attempt(number) {
                Attempt::Skipped => {}
                Attempt::Passed => passed += 1,
                Attempt::Undecided => undecided += 1,
                Attempt::Failed(change) => {
                    found = Some(self.grow(parent, now, change)?);
                    break;
                }
            }
        }
        Ok(json!({ "next": next, "passed": passed, "undecided": undecided, "found": found }))
    }

    /// Returns the interventions of a branch up to a time. Later ones were meant for a future that will not come.
    fn past_of(&self, id: u32, now: Nanos) -> Result<Vec<Change>, String> {
        let Branch { changes, outcome, .. } = self.branch(id)?;
        if let Some(time) = outcome.as_ref().and_then(|outcome| outcome.violated_at).filter(|time| *time < now) {
            return Err(format!("this run has already failed at {}: choose an earlier moment", time.rounded()));
        }
        Ok(changes.iter().filter(|change| change.at <= now).cloned().collect())
    }

    /// Adds a branch that leaves its parent now.
    fn grow(&mut self, parent: u32, now: Nanos, change: Change) -> Result<Value, String> {
        let mut changes = self.past_of(parent, now)?;
        let (left_out, same_until) = (self.branch(parent)?.changes.len() - changes.len(), change.at);
        changes.push(change);
        self.trunk.load(&changes)?;

        self.last_branch += 1;
        self.branches.insert(self.last_branch, Branch { parent, changes, outcome: None });
        Ok(json!({ "branch": self.last_branch, "now": now.0, "same_until": same_until.0, "left_out": left_out }))
    }

    fn undo(&mut self, id: u32) -> Result<Value, String> {
        let parent = self.branch(id)?.parent;
        if id == 0 {
            return Err("the scenario itself has no intervention to undo".to_owned());
        }

        self.branches.remove(&id);
        self.branches.values_mut().filter(|child| child.parent == id).for_each(|child| child.parent = parent);
        Ok(json!({ "branch": parent }))
    }
}

impl Outcome {
    fn of(Finished { verdict, summary, .. }: &Finished) -> Self {
        Outcome {
            verdict: if verdict.kind.exit_code() == 0 && !verdict.reasons.is_empty() {
                "as expected".to_owned()
            } else {
                verdict.kind.to_string()
            },
            done: summary.clients.done,
            longest_gap: summary.clients.longest_gap.0.rounded(),
            violated_at: if let Ending::Violated(violation) = &summary.ending { Some(violation.time) } else { None },
            digest: summary.digest.clone(),
        }
    }
}
