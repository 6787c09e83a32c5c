//! Looks for the same failure in other runs, which are a better start for shrinking.
//!
//! Removing steps takes quadratic time, so a short run is worth a search. And a change of members or a further round of
//! votes shapes all later steps, so shrinking cannot take it out of a run. But it is seldom a part of the mistake.

use super::plans::quiet_pause;
use super::{Candidate, Found};
use crate::shrink::{Reason, SHORT};
use serde_json::Value;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_engine::run::interrupt;
use splitbrain_results::parallel;
use splitbrain_scenario::exercised::quiet_clients;
use splitbrain_scenario::{Prepared, RunOptions, ScenarioFile};

/// The number of runs of a round.
const ROUND: u64 = 16;

/// The first runs end after so many events.
const FIRST_EVENTS: u64 = 1_500;

/// A later run gets one more event for so many steps that the search has spent.
const GROWTH: u64 = 32;

/// What the set-up of a run costs, in steps.
const SET_UP: u64 = 300;

/// The search for a plainer run spends about so many steps.
const PLAINER_STEPS: u64 = 1_000_000;

/// That for another check is often in vain, because the first one always fails earlier.
const OTHER_CHECK_STEPS: u64 = 200_000;

/// That for a shorter run may cost as much as so many runs of the failure. Shrinking it would take several times more.
const SHORTER_RUNS: u64 = 100;
const SHORTER_STEPS_MAX: u64 = 3_000_000;

/// A failure with fewer steps shrinks faster than a search finds another.
const LONG: u64 = 3_000;

/// A scenario with a seed from which it fails.
pub struct Similar {
    /// The scenario.
    pub drawn: Box<Prepared>,
    /// The seed.
    pub seed: u64,
}

/// Returns a run that fails for the same reason as `found`, within half of its `steps`.
pub fn shorter_failure(candidates: &[Candidate], found: &Found, steps: u64) -> Option<Similar> {
    if steps <= LONG || !found.drawn.kind().is_cheap_to_repeat {
        return None;
    }
    let is_same = |reason: &Reason| *reason == found.reason;
    Search {
        candidates,
        found,
        plain: None,
        events_max: steps / 2,
        budget: (SHORTER_RUNS * steps).min(SHORTER_STEPS_MAX),
        is_same: &is_same,
    }
    .run()
}

/// Returns whether a setting is an administrator, who asks for other sets of members.
fn is_administrator(value: &Value) -> bool {
    value.get("sets").is_some()
}

/// Returns a run without optional features that fails the same check as `found`, if its `shrunk` form is a schedule
/// with many `steps` that has such a feature.
pub fn plainer_failure(candidates: &[Candidate], found: &Found, shrunk: &ScenarioFile, steps: u64) -> Option<Similar> {
    let plain = candidates.first().filter(|_| shrunk.schedule.is_some() && steps > SHORT)?.swarm.plain().config();
    let off: Vec<&String> =
        plain.as_object()?.iter().filter(|(_, value)| **value == false).map(|(key, _)| key).collect();
    let has_switch = off.iter().any(|key| shrunk.config.get(*key).is_some_and(|value| *value == true));
    if !(shrunk.config.values().any(is_administrator) || has_switch && steps > 2 * SHORT) {
        return None;
    }

    // The numbers that the schedule needs make the failure more likely.
    let numbers = shrunk.config.iter().filter_map(|(key, value)| Some(format!("config.{key}={}", value.as_u64()?)));
    // The schedule may come from a shorter run, with other settings.
    let administrators =
        found.drawn.scenario().file.config.iter().chain(&shrunk.config).filter(|(_, value)| is_administrator(value));
    let administrators = administrators.map(|(key, _)| format!("config.{key}=null"));
    let switches = off.iter().map(|key| format!("config.{key}=false"));
    let overrides: Vec<String> = numbers.chain(administrators).chain(switches).collect();

    let is_same = |reason: &Reason| reason.check == found.reason.check;
    Search { candidates, found, plain: Some(overrides), events_max: u64::MAX, budget: PLAINER_STEPS, is_same: &is_same }
        .run()
}

/// Returns a run that fails `check` instead of that of `found`.
pub fn failure_of_check(candidates: &[Candidate], found: &Found, check: &str) -> Option<Similar> {
    let is_same = |reason: &Reason| reason.check == check;
    Search { candidates, found, plain: None, events_max: LONG, budget: OTHER_CHECK_STEPS, is_same: &is_same }.run()
}

/// Draws runs, and cuts them off ever later.
struct Search<'a> {
    candidates: &'a [Candidate],
    found: &'a Found,
    /// The overrides that make a run plain, if that is wanted.
    plain: Option<Vec<String>>,
    events_max: u64,
    /// The number of steps after which no further round begins.
    budget: u64,
    is_same: &'a (dyn Fn(&Reason) -> bool + Sync),
}

struct Run {
    turn: u64,
    summary: Summary,
    is_same: bool,
}

impl Search<'_> {
    fn run(&self) -> Option<Similar> {
        let (mut spent, mut gives_bugs_a_chance) = (0, self.plain.is_none());
        for first in (0..).step_by(ROUND as usize) {
            let events = (FIRST_EVENTS + spent / GROWTH).min(self.events_max);
            let is_hopeless = first >= 2 * self.candidates.len() as u64 && !gives_bugs_a_chance;
            if is_hopeless || spent >= self.budget || interrupt::is_set() {
                break;
            }

            let runs = parallel::map(ROUND as usize, |place| self.try_turn(first + place as u64, events));
            let runs: Vec<Run> = runs.into_iter().flatten().collect();
            spent += ROUND * SET_UP + runs.iter().map(|run| run.summary.last_step()).sum::<u64>();
            gives_bugs_a_chance |= runs.iter().any(Run::gives_bugs_a_chance);

            if let Some(&Run { turn, .. }) = runs.iter().filter(|run| run.is_same).min_by_key(|run| run.summary.steps) {
                return Some(Similar { drawn: self.draw(turn, None)?, seed: self.seed(turn) });
            }
        }
        None
    }

    fn seed(&self, turn: u64) -> u64 {
        self.found.seed.wrapping_add(1 + turn)
    }

    fn try_turn(&self, turn: u64, events: u64) -> Option<Run> {
        let drawn = self.draw(turn, Some(events))?;
        let summary = drawn.run(self.seed(turn), RunOptions::default()).summary;
        let reason = Reason::of(&summary, &drawn.scenario().file.expect);
        Some(Run { turn, is_same: reason.is_some_and(|(reason, _)| (self.is_same)(&reason)), summary })
    }

    /// Every second run has the plan that has found the failure, and the others take turns.
    fn draw(&self, turn: u64, events: Option<u64>) -> Option<Box<Prepared>> {
        let own = self.found.by_plan.iter().position(|seeds| *seeds > 0).filter(|_| turn.is_multiple_of(2));
        let swarm = &self.candidates[own.unwrap_or((turn / 2) as usize % self.candidates.len())].swarm;

        let cut_off = events.map(|events| format!("run.events={}", events.min(swarm.declared().file.run.events)));
        let further = quiet_pause(swarm).map(quiet_clients).into_iter().chain(cut_off);
        let drawn =
            swarm.draw_with(self.seed(turn), &Vec::from_iter(self.plain.iter().flatten().cloned().chain(further)))?;

        let is_plain = !drawn.scenario().file.config.values().any(is_administrator);
        (is_plain || self.plain.is_none()).then_some(drawn)
    }
}

impl Run {
    /// A planted bug in a feature never acts without it.
    fn gives_bugs_a_chance(&self) -> bool {
        self.summary.bugs.is_empty() || self.summary.bugs.iter().any(|bug| bug.acted > 0)
    }
}
