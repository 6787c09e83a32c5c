//! Turns the interventions of `run --what-if` into overrides, so that one command repeats the changed run.

use super::Intervention;
use super::trunk::reason;
use super::words::parse;
use serde_json::json;
use splitbrain_core::node::Nanos;
use splitbrain_engine::faults::declared::Kind;
use splitbrain_engine::overrides::Draw;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Finished, Prepared, RunOptions, Scenario, ScenarioError};

/// A run with interventions. Unlike a branch, it keeps all expectations, and all interventions in any order.
pub struct WhatIf<'a> {
    entry: &'a Entry,
    scenario: &'a Scenario,
    seed: u64,
    /// One override for each fault.
    faults: Vec<String>,
    /// The words that plant a bug, with their times, and their overrides.
    plants: Vec<(Nanos, String)>,
    planted: Vec<String>,
    draws: Vec<Draw>,
}

impl<'a> WhatIf<'a> {
    /// Starts from the run of `seed`.
    pub fn new(entry: &'a Entry, scenario: &'a Scenario, seed: u64) -> Self {
        WhatIf {
            entry,
            scenario,
            seed,
            faults: Vec::new(),
            plants: Vec::new(),
            planted: Vec::new(),
            draws: scenario.file.run.draws.clone(),
        }
    }

    /// Adds an intervention in words, or a draw as JSON. `original` is the recorded run without any.
    pub fn add(&mut self, words: &str, original: &Finished) -> Result<(), String> {
        let so_far = self.load().map_err(reason)?;
        if words.trim_start().starts_with('{') {
            self.draws.push(serde_json::from_str(words).map_err(|why| why.to_string())?);
        } else {
            match parse(words, None, &so_far)?.intervention {
                Intervention::Fault(fault) if matches!(fault.kind, Kind::Plant(_)) => {
                    self.plants.push((fault.timing.at.expect("the words have a time").min, words.to_owned()));
                    self.plant_in_order()?;
                }
                Intervention::Fault(fault) => self.faults.push(format!("faults+={}", json!(fault))),
                Intervention::Message(change) => {
                    // After a fault, the nodes send other messages.
                    let run = if self.faults.is_empty() && self.planted.is_empty() {
                        original
                    } else {
                        &so_far.run(self.seed, RunOptions::recording(true))
                    };
                    self.draws.push(change.find_in(run)?.draw);
                }
            }
        }
        self.load().map(drop).map_err(reason)
    }

    /// A `plant` lists all bugs from its time on, so it must know the earlier ones.
    fn plant_in_order(&mut self) -> Result<(), String> {
        self.plants.sort_by_key(|(at, _)| *at);
        self.planted.clear();
        for (_, words) in self.plants.clone() {
            let so_far = self.load().map_err(reason)?;
            let Intervention::Fault(fault) = parse(&words, None, &so_far)?.intervention else { continue };
            self.planted.push(format!("faults+={}", json!(fault)));
        }
        Ok(())
    }

    /// Returns the overrides that follow those of the scenario.
    pub fn overrides(&self) -> Vec<String> {
        let mut overrides = [&self.faults[..], &self.planted].concat();
        if self.draws != self.scenario.file.run.draws {
            overrides.push(format!("run.draws={}", json!(self.draws)));
        }
        overrides
    }

    fn load(&self) -> Result<Box<Prepared>, ScenarioError> {
        let changed = self.scenario.with_overrides(&[self.scenario.overrides.clone(), self.overrides()].concat())?;
        if self.scenario.drawn.is_some() {
            return Ok(self.entry.swarm(changed)?.draw(self.seed));
        }
        self.entry.load(changed)
    }
}
