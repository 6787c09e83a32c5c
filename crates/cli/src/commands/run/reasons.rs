//! Adds the reasons to a report that only further runs can give.

use crate::shared::open::load;
use splitbrain_engine::run::interrupt;
use splitbrain_explain::explanation::{BUDGET, Explanation, SCHEDULE_MAX};
use splitbrain_registry::Entry;
use splitbrain_report::text::account::Account;
use splitbrain_report::text::steps::Steps;
use splitbrain_scenario::{Finished, Prepared, RunOptions};

/// The maximum number of steps that the search for a remedy may run.
const REMEDY_STEPS: u64 = 2_000_000;

/// A remedy leaves at most one in so many rises of the term. Another course of the same run does not do that by chance.
const REMEDY_FACTOR: u64 = 5;

pub(super) fn add_reasons(entry: &Entry, ready: &Prepared, seed: u64, finished: &Finished, account: &mut Account) {
    let is_short = ready.scenario().file.schedule.as_ref().is_some_and(|lines| lines.len() <= SCHEDULE_MAX);
    if (is_short || finished.summary.bugs.iter().any(|bug| bug.acted > 0))
        && let Some(recording) = &finished.recording
        && let Some(explanation) = Explanation::of(ready, (seed, finished), BUDGET / 10, &mut |_| {})
    {
        let steps = Steps::of_failure(ready, seed, finished, &explanation);
        account.add_mistake(&steps, entry.bugs);
        if is_short {
            account.number_by(steps.numbers(recording));
        }
    }

    if account.has_disruption() && ready.kind().varies_config && ready.scenario().file.schedule.is_none() {
        remedy(entry, ready, seed, finished)
            .into_iter()
            .for_each(|(options, rises)| account.add_remedy(options, rises));
    }
}

/// Turns on each switch of the protocol that is off, and then any two, until the term stops rising. Returns their
/// options, and the number of rises that remain.
fn remedy(entry: &Entry, ready: &Prepared, seed: u64, finished: &Finished) -> Option<(String, u64)> {
    let (config, rises) = (ready.config(), finished.summary.term_bumps?);
    let off: Vec<&String> =
        config.as_object()?.iter().filter(|(_, value)| **value == false).map(|(key, _)| key).collect();
    let pairs = (0..off.len()).flat_map(|late| (0..late).map(move |early| vec![early, late]));
    let choices = (0..off.len()).map(|one| vec![one]).chain(pairs);

    let runs = REMEDY_STEPS / finished.summary.steps.max(1);
    choices.take(runs as usize).take_while(|_| !interrupt::is_set()).find_map(|chosen| {
        let mut file = ready.scenario().file.clone();
        file.config.extend(chosen.iter().map(|switch| (off[*switch].clone(), true.into())));
        let summary = load(entry, ready.scenario(), &file)?.run(seed, RunOptions::default()).summary;

        let is_whole = summary.ending == finished.summary.ending && !interrupt::is_set();
        let left = summary.term_bumps.filter(|left| is_whole && left * REMEDY_FACTOR <= rises)?;
        let options: Vec<String> = chosen.iter().map(|switch| format!("--set config.{}=true", off[*switch])).collect();
        Some((options.join(" "), left))
    })
}
