//! The arithmetic behind samples.

use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::observe::requests::{Measurement, Request, Requests, Share};
use splitbrain_engine::observe::summary::{Ending, Summary};

pub(super) fn share(Share { part, whole }: Share) -> Sample {
    if whole == 0 { Sample::Nothing } else { Sample::Share(part, whole) }
}

pub(super) fn time(found: Option<Measurement>) -> Sample {
    match found {
        Some(Measurement { time, is_lower_bound: true }) => Sample::AtLeast(time.0),
        Some(Measurement { time, is_lower_bound: false }) => Sample::Amount(time.0),
        None => Sample::Nothing,
    }
}

/// Returns the share that succeeds before `end`, among the requests that `counts` selects and that arrive at least
/// `grace` before it.
pub(super) fn done_before(requests: &Requests, end: Nanos, grace: Nanos, counts: &dyn Fn(&Request) -> bool) -> Share {
    let mut done = Share::default();
    for request in requests.counted().filter(|request| counts(request) && request.arrival + grace < end) {
        done.part += u64::from(request.outcome.is_success() && request.end < end);
        done.whole += 1;
    }
    done
}

pub(super) fn longest_outage(requests: &Requests) -> Sample {
    if requests.rows.is_empty() {
        return Sample::Nothing;
    }
    let outage = requests.longest_outage();
    let ends = requests.counted().any(|request| request.outcome.is_success() && request.end > outage.start);

    // The faults end with the window, so a later success does not show how long the outage would have lasted.
    let length = outage.end - outage.start;
    let is_cut_short = outage.end == requests.window.end && length > requests.timeout;
    time(Some(Measurement { time: length, is_lower_bound: !outage.is_empty() && !ends || is_cut_short }))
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
