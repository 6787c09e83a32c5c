//! The verdict on a run: how it ended, compared with the expectations of its scenario.

use crate::file::expect::Expect;
use crate::judge::vacuous;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::pattern::times;
use splitbrain_engine::observe::summary::{Ending, Summary};
use std::fmt;

/// The kinds of verdicts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum VerdictKind {
    /// The run ended as expected.
    Pass,
    /// The run violated an invariant.
    Violated,
    /// The run did not meet an expectation: a violation, a stall or a limit.
    Unmet,
    /// Two runs from the same seed differ.
    Nondeterministic,
    /// The run did not recover within its time limit.
    Stalled,
    /// The run was stopped before its end.
    Undecided,
    /// The run proves nothing, because something necessary did not happen.
    Vacuous,
    /// The schedule contains a step that cannot happen.
    Unplayable,
}

impl VerdictKind {
    /// Returns the exit code for a command that ends with this verdict.
    pub fn exit_code(self) -> u8 {
        match self {
            VerdictKind::Pass => 0,
            VerdictKind::Violated | VerdictKind::Unmet => 1,
            VerdictKind::Unplayable => 2,
            VerdictKind::Stalled => 3,
            VerdictKind::Undecided => 4,
            VerdictKind::Vacuous => 5,
            VerdictKind::Nondeterministic => 6,
        }
    }

    /// Returns the rank of the verdict, from 0 for a pass to 6. The verdict on several runs is the one with the highest
    /// rank.
    pub fn badness(self) -> u8 {
        match self {
            VerdictKind::Pass => 0,
            VerdictKind::Vacuous => 1,
            VerdictKind::Undecided => 2,
            VerdictKind::Stalled => 3,
            VerdictKind::Nondeterministic => 4,
            VerdictKind::Violated | VerdictKind::Unmet => 5,
            VerdictKind::Unplayable => 6,
        }
    }
}

impl fmt::Display for VerdictKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            VerdictKind::Pass => "pass",
            VerdictKind::Violated => "violated",
            VerdictKind::Unmet => "expectation not met",
            VerdictKind::Nondeterministic => "nondeterministic",
            VerdictKind::Stalled => "stalled",
            VerdictKind::Undecided => "undecided",
            VerdictKind::Vacuous => "vacuous",
            VerdictKind::Unplayable => "unplayable",
        })
    }
}

/// The verdict on a run, with its reasons.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Verdict {
    /// The kind of verdict.
    pub kind: VerdictKind,
    /// The reasons, in sentences. Empty for an ordinary pass.
    pub reasons: Vec<String>,
    /// The key of the expectation that was not met. Reports use it to group runs.
    #[serde(skip)]
    pub unmet: Option<&'static str>,
}

impl Verdict {
    fn new(kind: VerdictKind, reasons: impl IntoIterator<Item = String>) -> Self {
        Verdict { kind, reasons: reasons.into_iter().collect(), unmet: None }
    }

    fn unmet(key: &'static str, reasons: impl IntoIterator<Item = String>) -> Self {
        Verdict { unmet: Some(key), ..Verdict::new(VerdictKind::Unmet, reasons) }
    }

    /// Compares a run with the expectations.
    pub fn on(summary: &Summary, expect: &Expect) -> Self {
        let broken = broken_bounds(summary, expect);
        let expected = broken.iter().find(|(key, _)| expect.violates.as_deref() == Some(key));
        let met = match (Self::on_ending(&summary.ending, expect), expected) {
            (Ok(met), _) => met,
            // The scenario expects a broken limit, so no invariant has to be violated.
            (Err(_), Some(_)) if let Ending::Stalled(reasons) = &summary.ending => {
                return Verdict::new(VerdictKind::Stalled, reasons.iter().map(Evidence::to_string));
            }
            (Err(verdict), Some((key, why))) if verdict.unmet == Some("violates") => {
                Some(format!("{key} was broken, as expected: {why}"))
            }
            (Err(mut verdict), _) => {
                if verdict.kind == VerdictKind::Unmet {
                    verdict.reasons.extend(vacuous::idle_bugs(summary));
                }
                return verdict;
            }
        };
        if let Some((key, why)) = broken.iter().find(|(key, _)| expect.violates.as_deref() != Some(key)) {
            return Verdict::unmet(key, [why.to_string()]);
        }
        let unreached = vacuous::unreached(summary, expect);
        let unmet = (!unreached.is_empty()).then_some("reaches");
        let missing: Vec<String> = unreached.into_iter().chain(vacuous::reasons(summary, expect)).collect();
        if missing.is_empty() {
            Verdict::new(VerdictKind::Pass, met)
        } else {
            Verdict { unmet, ..Verdict::new(VerdictKind::Vacuous, missing) }
        }
    }

    /// Compares the ending with the expectations. If it is as expected, returns a sentence about it where one is
    /// useful.
    fn on_ending(ending: &Ending, expect: &Expect) -> Result<Option<String>, Verdict> {
        Err(match (ending, &expect.violates, &expect.stalls) {
            (Ending::Unplayable(why), ..) => Verdict::new(VerdictKind::Unplayable, [why.to_string()]),
            (Ending::Undecided(why), ..) => Verdict::new(VerdictKind::Undecided, [why.to_string()]),
            (Ending::Violated(violation), Some(expected), _) if violation.invariant == expected => {
                return Ok(Some(format!("{expected} was violated, as expected")));
            }
            (Ending::Violated(violation), Some(expected), _) => {
                let found = format!("{} was violated, expected a violation of {expected}", violation.invariant);
                Verdict::new(VerdictKind::Violated, [found])
            }
            (Ending::Violated(violation), None, _) => {
                Verdict::new(VerdictKind::Violated, [format!("{} was violated", violation.invariant)])
            }
            (Ending::Stalled(reasons), None, Some(expected)) => {
                if let Some(reason) = reasons.iter().find(|reason| reason.contains(expected)) {
                    return Ok(Some(format!("stalled, as expected: {reason}")));
                }
                let missing = format!("stalled, but no reason contains `{expected}`:");
                Verdict::unmet("stalls", [missing].into_iter().chain(reasons.iter().map(Evidence::to_string)))
            }
            // Has the same key as a run without a violation, because neither shows the expected one.
            (Ending::Stalled(reasons), Some(expected), _) => {
                let missing = format!("expected a violation of {expected}, but the run stalled:");
                Verdict::unmet("violates", [missing].into_iter().chain(reasons.iter().map(Evidence::to_string)))
            }
            (Ending::Stalled(reasons), None, None) => {
                Verdict::new(VerdictKind::Stalled, reasons.iter().map(Evidence::to_string))
            }
            (Ending::Completed, Some(expected), _) => {
                let missing = format!("expected a violation of {expected}, found none");
                Verdict::unmet("violates", [missing])
            }
            (Ending::Completed, None, Some(expected)) => {
                let missing =
                    format!("expected a stall for a reason that contains `{expected}`, but the cluster settled");
                Verdict::unmet("stalls", [missing])
            }
            (Ending::Completed, None, None) => return Ok(None),
        })
    }
}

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
