//! The limits in `expect` that a run can break without violating an invariant.

use crate::file::expect::Expect;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::pattern::times;
use splitbrain_engine::observe::summary::Summary;

/// Returns the first fact that has occurred although the scenario rules it out.
pub fn forbidden_fact(summary: &Summary, expect: &Expect) -> Option<String> {
    let mut limits = expect.at_most.iter().zip(summary.watched.iter().skip(expect.reaches.len()));
    limits.find(|(pattern, seen)| pattern.times == 0 && **seen > 0).map(|(pattern, _)| pattern.one().to_string())
}

/// Returns the limits that the run broke. Each has its key and a sentence about what was found.
pub fn broken_bounds(summary: &Summary, expect: &Expect) -> Vec<(&'static str, Evidence)> {
    let mut broken = Vec::new();
    let limits = expect.at_most.iter().zip(summary.watched.iter().skip(expect.reaches.len()));
    for (pattern, seen) in limits.filter(|(pattern, seen)| **seen > pattern.times) {
        let most = times(pattern.times);
        broken.push((
            "at-most",
            evidence!(pattern.one().to_string(), "expected {} at most {most}, found {seen}", pattern.one()),
        ));
    }
    if let Some(blocked) = summary.blocked.filter(|blocked| blocked.done > 0) {
        let (begun, done) = (blocked.begun, blocked.done);
        broken.push((
            "blocks",
            phrase!("{done} of {begun} operations completed, although the fault should have blocked them"),
        ));
    }
    let mut time = |key, bound: Option<Nanos>, found: Option<(Nanos, Evidence)>| {
        if let (Some(bound), Some((found, what))) = (bound, found)
            && found > bound
        {
            broken.push((key, phrase!("{what} {}; the limit is {bound}", found.rounded())));
        }
    };
    // A slow start is another failure than an outage, so shrinking must not turn one into the other.
    let period = |what: &str, (length, from): (Nanos, Nanos)| {
        let kind = if from == Nanos::ZERO { "from-the-start" } else { "" };
        (length, evidence!(kind, "{what} from {} on, for", from.rounded()))
    };
    time("leader-within", expect.leader_within, summary.leaderless.map(|found| period("without a leader", found)));
    let gap = period("no operation completed", summary.clients.longest_gap);
    time("unavailable-at-most", expect.unavailable_at_most, Some(gap));
    let longest = summary.doubts.as_ref().and_then(|doubts| doubts.longest()).unwrap_or(Nanos::ZERO);
    time("in-doubt-at-most", expect.in_doubt_at_most, Some((longest, phrase!("the longest doubt:"))));
    let settled = summary.settled.map(|(took, _)| (took, phrase!("time until the cluster had settled:")));
    time("settles-within", expect.settles_within, settled);
    if let Some(bound) = expect.in_doubt_at_least.filter(|bound| longest < *bound) {
        let longest = longest.rounded();
        broken.push((
            "in-doubt-at-least",
            phrase!("expected a node in doubt for at least {bound}; the longest was {longest}"),
        ));
    }
    if let (Some(bound), Some(bumps)) = (expect.term_bumps_at_most, summary.term_bumps)
        && bumps > bound
    {
        let why = phrase!("the highest term rose {bumps} times after the first election; the limit is {bound}");
        broken.push(("term-bumps-at-most", why));
    }
    // What clients do beyond the workload, after the faults, says nothing about the time before.
    let done = summary.clients.done - summary.clients.after_faults;
    if let Some(bound) = expect.done_at_least.filter(|bound| done < *bound) {
        broken.push(("done-at-least", phrase!("expected at least {bound} completed operations, found {done}")));
    }
    broken
}
