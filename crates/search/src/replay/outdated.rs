//! Searches for the failure of a schedule whose protocol has changed: first at its end, and then anywhere.

use super::Hypothesis;
use crate::hunt::{ForServers, Search, Stop, candidates};
use crate::shrink::Reason;
use serde_json::{Value, json};
use splitbrain_engine::run::schedule;
use splitbrain_explore::{Limits, Options};
use splitbrain_registry::Entry;
use splitbrain_results::Journal;
use splitbrain_scenario::{Prepared, RunOptions, Scenario, ScenarioError, ScenarioFile, SeedRange, WrittenBy};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

/// The limits of the search from the end of a schedule. They are the same on every machine, so that the result is.
const LIMITS: Limits =
    Limits { depth: None, states: 10_000, memory: 200 << 20, crashes: 1, requests: 1, constraint: None, bag: false };

/// The keys of a schedule that also apply to a hunt.
const KEYS_FOR_HUNT: [&str; 5] = ["protocol", "nodes", "config", "node_config", "expect"];

/// The part of the search that has found a failure.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FoundBy {
    /// The lines that still fit.
    Lines,
    /// An exhaustive search from the end of these lines.
    Continuation,
    /// A hunt with the settings of the schedule.
    Hunt,
}

/// A run of today's protocol that fails.
pub struct NewFailure {
    /// Its scenario.
    pub ready: Arc<Prepared>,
    /// Its seed.
    pub seed: u64,
    /// The check that has failed, or `stalled`.
    pub check: String,
    /// What was observed.
    pub evidence: String,
    /// How it was found.
    pub found_by: FoundBy,
}

/// The search for the failure of an outdated schedule.
pub struct Recovery<'a> {
    entry: &'a Entry,
    stored: &'a Scenario,
    /// The lines that still fit, as a schedule of this version.
    pub fitting: Arc<Prepared>,
    /// The failure of the stored check, or else the first one of another check.
    pub failure: Option<NewFailure>,
    /// The number of seeds that a hunt has needed.
    pub seeds: u64,
}

impl<'a> Recovery<'a> {
    /// Plays the lines that fit.
    ///
    /// # Errors
    /// If these lines are not a valid schedule.
    pub fn new(entry: &'a Entry, ready: &'a Prepared) -> Result<Self, ScenarioError> {
        let stored = ready.scenario();
        let recording = ready.run(0, RunOptions::recording(true)).recording.expect("the run was recorded");
        let fitting = with_lines(entry, stored, schedule::of_recording(&recording, stored.file.nodes))?;
        let failure = failure_of(&fitting, FoundBy::Lines);
        Ok(Recovery { entry, stored, fitting, failure, seeds: 0 })
    }

    /// Searches until `check` fails, with this many seeds or else with as many as a scenario gets.
    ///
    /// # Errors
    /// If the settings of the schedule are not valid without it.
    pub fn search(
        &mut self,
        check: &str,
        seeds: Option<u64>,
        progress: &mut dyn FnMut(u64),
    ) -> Result<(), ScenarioError> {
        // No step follows a failure.
        if self.failure.is_none() {
            self.failure = self.continuation();
        }
        if self.failure.as_ref().is_some_and(|failure| failure.check == check) {
            return Ok(());
        }

        let usual = Hypothesis::Assumed(self.fitting.kind().replay.assumed_one_in).seeds_needed();
        match seeds.or(usual) {
            Some(seeds @ 1..) => self.hunt(check, SeedRange { first: 0, last: seeds - 1 }, progress),
            Some(0) | None => Ok(()),
        }
    }

    /// Tries every order of a few further steps, if the protocol allows that.
    fn continuation(&self) -> Option<NewFailure> {
        let mut options = Options::default();
        options.jobs = 1;
        options.after_schedule = true;
        options.timers = Some(1);
        options.skips_review = true;

        let explored = self.entry.explore_with(self.fitting.scenario().clone(), &LIMITS, &options)?.ok()?;
        // No real clock stands still while timers fire.
        if explored.findings.reads_clock {
            return None;
        }
        let lines = explored.exploration.report.violation?.schedule;
        failure_of(&with_lines(self.entry, self.stored, lines).ok()?, FoundBy::Continuation)
    }

    fn hunt(&mut self, check: &str, seeds: SeedRange, progress: &mut dyn FnMut(u64)) -> Result<(), ScenarioError> {
        let mut document = json!(self.stored.file);
        let keys = document.as_object_mut().expect("a scenario is an object");
        keys.retain(|key, _| KEYS_FOR_HUNT.contains(&key.as_str()));
        let mut candidates = candidates(self.entry, self.entry.swarm(read(&document, self.stored)?)?)?;
        let servers = ForServers::add_to(&mut candidates, self.entry, true);

        // One mistake can break several checks, so only the stored one ends the hunt.
        let is_found = AtomicBool::new(false);
        let is_late = &|| is_found.load(Relaxed);
        let stop = Stop { at_first_failure: false, known: &[], is_late };
        let search = Search { candidates: &candidates, servers, earlier: None, aim: None, stop };
        let hunt = search.run(seeds, &mut Journal::none(), &mut |hunt| {
            is_found.store(hunt.found.iter().any(|found| found.reason.check == check), Relaxed);
            progress(hunt.count);
        });

        let same = hunt.found.iter().find(|found| found.reason.check == check);
        self.seeds = same.map_or(hunt.count, |found| found.after);
        if same.is_none() && self.failure.is_some() {
            return Ok(());
        }
        self.failure = same.or(hunt.found.first()).map(|found| NewFailure {
            ready: found.drawn.clone(),
            seed: found.seed,
            check: found.reason.check.clone(),
            evidence: found.evidence.clone(),
            found_by: FoundBy::Hunt,
        });
        Ok(())
    }
}

fn with_lines(entry: &Entry, stored: &Scenario, lines: Vec<String>) -> Result<Arc<Prepared>, ScenarioError> {
    let written_by = Some(WrittenBy { version: WrittenBy::own_version().to_owned(), command: None });
    let file = ScenarioFile { schedule: Some(lines), written_by, ..stored.file.clone() };
    Ok(entry.load(read(&json!(file), stored)?)?.into())
}

fn read(document: &Value, stored: &Scenario) -> Result<Scenario, ScenarioError> {
    Scenario::parse_with_recovery(&document.to_string(), &stored.origin, &[])
}

fn failure_of(ready: &Arc<Prepared>, found_by: FoundBy) -> Option<NewFailure> {
    let (reason, evidence) = Reason::of(&ready.run(0, RunOptions::default()).summary, &ready.scenario().file.expect)?;
    Some(NewFailure { ready: ready.clone(), seed: 0, check: reason.check, evidence: evidence.to_string(), found_by })
}
