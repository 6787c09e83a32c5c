//! The arithmetic behind samples, and the samples that need the scenario.

use super::Metric;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::history::Operation;
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::faults::declared::Kind;
use splitbrain_engine::observe::service::{Answer, Measurement, Service};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_scenario::{Finished, Runnable, ScenarioFile};

impl Metric {
    /// Returns the sample of a run of this scenario. Metrics that cover a period ignore the time before `from`.
    pub fn sample_from(&self, run: &Finished, scenario: &ScenarioFile, from: Nanos) -> Sample {
        if self.counts_losses() {
            return self.sample_of_losses(&run.summary, &scenario.expect);
        }
        self.sample_between(run, from, scenario.run.length)
    }

    /// Returns the sample of the run of `ready` from `seed`. Some metrics run the seed again.
    pub(crate) fn sample_of_seed(&self, ready: &dyn Runnable, seed: u64, run: &Finished, start: Nanos) -> Sample {
        let scenario = &ready.scenario().file;
        let sample = || self.sample_from(run, scenario, start);
        // The summary counts a leader until it crashes or steps down, even if nobody hears from it.
        let has_silent_faults = scenario.faults.iter().any(|fault| !matches!(fault.kind, Kind::Crash(_)));

        match self {
            Metric::Availability { from, grace } if ready.has_probes() => {
                let probed = ready.availability(seed, Some(*grace).filter(|grace| *grace > Nanos::ZERO));
                probed.map_or(Sample::Nothing, |probed| probed.sample(start.max(*from)))
            }
            Metric::Leaderless { from } if run.summary.leader_changes > Some(0) && has_silent_faults => {
                match sample() {
                    Sample::Amount(longest) => {
                        let (_, story) = ready.run_with_story(seed, false);
                        Sample::Amount(longest.max(story.longest_failover(start.max(*from)).0))
                    }
                    other => other,
                }
            }
            _ => sample(),
        }
    }
}

pub(super) fn share(part: u64, whole: u64) -> Sample {
    if whole == 0 { Sample::Nothing } else { Sample::Share(part, whole) }
}

pub(super) fn time(found: Option<Measurement>) -> Sample {
    match found {
        Some(Measurement { time, is_lower_bound: true }) => Sample::AtLeast(time.0),
        Some(Measurement { time, is_lower_bound: false }) => Sample::Amount(time.0),
        None => Sample::Nothing,
    }
}

pub(super) fn success_rate(operations: &[Operation], from: Nanos, grace: Nanos, end: Nanos) -> Sample {
    let (mut done, mut all) = (0, 0);
    for operation in operations.iter().filter(|operation| operation.begun >= from && operation.begun + grace < end) {
        done += u64::from(operation.done.is_some_and(|done| done < end));
        all += 1;
    }
    share(done, all)
}

pub(super) fn all_done(service: &Service, from: Nanos, grace: Nanos, end: Nanos) -> Sample {
    // A client that has been stuck since before `from` begins nothing later, so its open operation must count.
    let calls = service.calls.iter().filter(|call| call.ended >= from && call.begun + grace < end);
    let done = calls.map(|call| call.answer != Answer::Failed && call.ended < end).reduce(|all, one| all && one);
    done.map_or(Sample::Nothing, Sample::Outcome)
}

pub(super) fn longest_gap(service: &Service, from: Nanos) -> Sample {
    if service.calls.is_empty() {
        return Sample::Nothing;
    }
    let (length, begun) = service.longest_gap(from.max(service.start));
    let is_served_later = service.calls.iter().any(|call| call.answer == Answer::Served && call.ended > begun);
    time(Some(Measurement { time: length, is_lower_bound: length > Nanos::ZERO && !is_served_later }))
}

pub(super) fn leaderless(summary: &Summary, from: Nanos, end: Nanos) -> Sample {
    if summary.leaderless.is_none() {
        return Sample::Nothing;
    }

    // The first election is part of the start-up, unless a fault came first.
    let is_start_up =
        |(begun, ended): &&(Nanos, Nanos)| *begun == Nanos::ZERO && *ended <= summary.clients.service.start;
    let spells = summary.leaderless_spells.iter().filter(|spell| !is_start_up(spell));
    let longest = spells.map(|(begun, ended)| ended.saturating_sub(from.max(*begun))).max().unwrap_or_default();

    match summary.leaderless_since.map(|begun| end.min(summary.time).saturating_sub(from.max(begun))) {
        Some(lasting) if lasting > longest => Sample::AtLeast(lasting.0),
        Some(_) | None => Sample::Amount(longest.0),
    }
}

pub(super) fn recovery(summary: &Summary, end: Nanos) -> Sample {
    match (&summary.ending, summary.settled) {
        (Ending::Stalled(_), _) => Sample::AtLeast(summary.time.saturating_sub(end).0),
        (_, Some((took, _))) => Sample::Amount(took.0),
        (_, None) => Sample::Nothing,
    }
}

pub(super) fn counted(summary: &Summary, name: &str, of: Option<&str>) -> Option<Sample> {
    let count = |name: &str| summary.counted.iter().find(|(other, _)| *other == name).map(|(_, count)| *count);
    let Some(of) = of else { return count(name).map(Sample::Amount) };
    let (part, whole) = (count(name)?, count(of)?);
    (whole > 0 && part <= whole).then_some(Sample::Share(part, whole))
}

pub(super) fn facts(summary: &Summary, fact: &str) -> Sample {
    let found = summary.reached.iter().find(|(name, _)| *name == fact);
    found.map_or(Sample::Nothing, |(_, count)| Sample::Amount(*count))
}

/// Returns whether a run violated this invariant; without a name, any invariant.
pub(super) fn violates(summary: &Summary, invariant: Option<&str>) -> bool {
    match &summary.ending {
        Ending::Violated(violation) => invariant.is_none_or(|name| name == violation.invariant),
        Ending::Completed | Ending::Stalled(_) | Ending::Undecided(_) | Ending::Unplayable(_) => false,
    }
}
