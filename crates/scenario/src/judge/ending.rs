//! Compares the ending of a run, and the limits that it has broken, with the expectations of its scenario.

use crate::file::expect::Expect;
use crate::judge::bounds::broken_bounds;
use crate::judge::record::{Judgement, Record, Subject};
use crate::judge::vacuous;
use crate::judge::verdict::VerdictKind;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_engine::observe::summary::{Ending, Summary};

/// The name of the obligation that the cluster settles after the faults.
const SETTLES: &str = "settles";

const UNMET: Judgement = Judgement::Violated(VerdictKind::Unmet);

/// Notes the ending and the limits. Returns whether the run has ended as expected.
pub(crate) fn note_expectations(record: &mut Record, summary: &Summary, expect: &Expect) -> bool {
    let broken = broken_bounds(summary, expect);
    let is_expected = |key: &str| expect.violates.as_deref() == Some(key);

    // If the scenario expects a broken limit, no invariant has to be violated.
    let has_expected = broken.iter().any(|(key, _)| is_expected(key));
    let is_as_expected = match &summary.ending {
        Ending::Completed | Ending::Stalled(_) if has_expected => {
            note_ending(record, &summary.ending, &Expect::default())
        }
        ending => note_ending(record, ending, expect),
    };
    if !is_as_expected {
        // The usual reason why a failure has not shown.
        if record.kind() == VerdictKind::Unmet {
            vacuous::idle_bugs(summary).for_each(|(bug, why)| _ = record.add(Subject::Bug, bug, UNMET, [why]));
        }
        return false;
    }

    for key in expect.bounds() {
        let mut found = broken.iter().filter(|(broken, _)| *broken == key).map(|(_, why)| why.to_string()).peekable();
        if is_expected(key) {
            let met = found.next().map(|why| format!("{key} was broken, as expected: {why}"));
            record.add(Subject::Limit, key, Judgement::Held, met);
        } else if found.peek().is_some() {
            record.add(Subject::Limit, key, UNMET, found).key = Some(key);
        } else {
            vacuous::note_kept_bound(record, key, summary, expect);
        }
    }
    true
}

/// Notes the ending. Returns whether it is the expected one.
pub(crate) fn note_ending(record: &mut Record, ending: &Ending, expect: &Expect) -> bool {
    let mut unmet = |key, what: String, reasons: &[Evidence]| {
        let reasons = [what].into_iter().chain(reasons.iter().map(Evidence::to_string));
        record.add(Subject::Limit, key, UNMET, reasons).key = Some(key);
    };
    match (ending, &expect.violates, &expect.stalls) {
        (Ending::Unplayable(why), ..) => {
            record.add(Subject::Run, "schedule", Judgement::giving(VerdictKind::Unplayable), [why.to_string()]);
        }
        (Ending::Undecided(why), ..) => {
            record.add(Subject::Run, "end", Judgement::giving(VerdictKind::Undecided), [why.to_string()]);
        }
        (Ending::Violated(violation), Some(expected), _) if violation.invariant == expected => {
            record.add(Subject::Limit, "violates", Judgement::Held, [format!("{expected} was violated, as expected")]);
            return true;
        }
        (Ending::Violated(violation), expected, _) => {
            let instead = expected.as_ref().map_or(String::new(), |name| format!(", expected a violation of {name}"));
            let found = format!("{} was violated{instead}", violation.invariant);
            record.add(Subject::Check, violation.invariant, Judgement::giving(VerdictKind::Violated), [found]);
        }
        (Ending::Stalled(reasons), None, Some(expected)) => {
            if let Some(reason) = reasons.iter().find(|reason| reason.contains(expected)) {
                record.add(Subject::Limit, "stalls", Judgement::Held, [format!("stalled, as expected: {reason}")]);
                return true;
            }
            unmet("stalls", format!("stalled, but no reason contains `{expected}`:"), reasons);
        }
        // Has the same key as a run without a violation, because neither shows the expected one.
        (Ending::Stalled(reasons), Some(expected), _) => {
            unmet("violates", format!("expected a violation of {expected}, but the run stalled:"), reasons);
        }
        (Ending::Stalled(reasons), None, None) => {
            let reasons = reasons.iter().map(Evidence::to_string);
            record.add(Subject::Run, SETTLES, Judgement::giving(VerdictKind::Stalled), reasons);
        }
        (Ending::Completed, Some(expected), _) => {
            unmet("violates", format!("expected a violation of {expected}, found none"), &[]);
        }
        (Ending::Completed, None, Some(expected)) => {
            let missing = format!("expected a stall for a reason that contains `{expected}`, but the cluster settled");
            unmet("stalls", missing, &[]);
        }
        (Ending::Completed, None, None) => {
            record.add(Subject::Run, SETTLES, Judgement::Held, []);
            return true;
        }
    }
    false
}
