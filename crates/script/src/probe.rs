//! Decides about the suspects of a search with a *probe*. That is a short hunt without assumptions, in which a property
//! ends a run only by exceeding a limit.

use crate::script::Program;
use crate::source::Word;
use serde_json::json;
use splitbrain_core::design::Usage;
use splitbrain_results::Journal;
use splitbrain_scenario::{Scenario, SeedRange};
use splitbrain_search::hunt::{EXPLORE, Hunt, Search, Stop, candidates};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The numbers of seeds in a probe without faults, and in one with all faults.
const CALM_SEEDS: u64 = 10;
const FAULTY_SEEDS: u64 = 100;
/// Without its assumptions, a design may multiply its messages. A run of a probe ends after so many events.
const EVENTS_MAX: u64 = 20_000;

impl Program {
    /// Adds the usage of runs without faults to that of a search, and then that of runs with faults. Returns both
    /// results. Stops as soon as no suspect is left.
    pub fn probe(&self, usage: &Usage, nodes: u32, is_clear: &(dyn Fn(&Usage) -> bool + Sync)) -> (Usage, Usage) {
        let misses = self.script.misses(usage, usage, nodes);
        let watched: Arc<[Word]> = misses.iter().filter_map(|miss| self.script.source.word(miss.field)).collect();
        let with_seeds = |known: &Usage, plan: Option<&str>, seeds: u64| {
            let mut all = known.clone();
            if !is_clear(known) {
                self.hunt(&watched, (nodes, plan, seeds), &mut |more| {
                    all.extend(more.iter().cloned());
                    is_clear(&all)
                });
            }
            all
        };
        let calm = with_seeds(usage, Some("calm"), CALM_SEEDS);
        let all = with_seeds(&calm, None, FAULTY_SEEDS);

        // How far the runs have got before a limit has ended them depends on the threads, so they clear no suspect.
        if self.has_exceeded.load(Ordering::Relaxed) {
            return (usage.clone(), usage.clone());
        }
        (calm, all)
    }

    /// Passes the usage so far to `is_enough` after each round.
    fn hunt(
        &self,
        watched: &Arc<[Word]>,
        (nodes, plan, seeds): (u32, Option<&str>, u64),
        is_enough: &mut dyn FnMut(&Usage) -> bool,
    ) -> Option<()> {
        let program = Program { watched: Some(watched.clone()), ..self.clone() };
        let entry = splitbrain_simple::entry_of("script", move |_| Ok(program.with_new_usage().cluster()));
        let mut file = json!({ "protocol": entry.name, "nodes": nodes });
        if let Some(length) = self.script.usual_scenario().ok()?.get("run") {
            file["run"] = length.clone();
        }
        let overrides = plan.map(|plan| format!("plan={plan}"));
        let overrides = Vec::from_iter(overrides.into_iter().chain([format!("run.events={EVENTS_MAX}")]));
        let scenario = Scenario::parse(&file.to_string(), "probe", &overrides).ok()?;
        let mut candidates = candidates(&entry, entry.swarm(scenario).ok()?).ok()?;
        candidates.retain(|candidate| candidate.plan != EXPLORE);

        let is_done = AtomicBool::new(false);
        let stop = Stop { at_first_failure: false, known: &[], is_late: &|| is_done.load(Ordering::Relaxed) };
        let search = Search { candidates: &candidates, servers: None, earlier: None, aim: None, stop };
        let mut pass_on = |hunt: &Hunt| {
            // The number of runs that were under way at the end depends on the threads, so they must not count.
            if !is_done.load(Ordering::Relaxed) && is_enough(&hunt.usage) {
                is_done.store(true, Ordering::Relaxed);
            }
        };
        let hunt = search.run_plans(SeedRange { first: 0, last: seeds - 1 }, &mut Journal::none(), &mut pass_on);
        pass_on(&hunt);
        Some(())
    }
}
