//! The verdict on a run, in the same words for every command.

use crate::earlier;
use crate::table::number;
use crate::trace::seconds;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Finished, Verdict, VerdictKind};

pub(super) fn verdict(finished: &Finished) -> Vec<String> {
    let Finished { verdict, summary, .. } = finished;
    let violated = match &summary.ending {
        Ending::Violated(violation) => format!("{} was violated", violation.invariant),
        Ending::Completed | Ending::Stalled(_) | Ending::Undecided(_) | Ending::Unplayable(_) => String::new(),
    };
    let expected = verdict.reasons.first().and_then(|reason| expected_failure(verdict, reason));
    let mut lines = vec![format!("verdict    {}", expected.clone().unwrap_or_else(|| verdict.kind.to_string()))];
    // The next line contains the violation too, together with the evidence.
    let rest = verdict.reasons.iter().skip(usize::from(expected.is_some()));
    lines.extend(rest.filter(|reason| **reason != violated).map(|reason| format!("           {reason}")));
    if let Ending::Violated(violation) = &summary.ending {
        lines.push(format!("           {}: {}", violation.invariant, violation.evidence));
        let at = violation.node.map_or(String::new(), |node| format!(", at {node}"));
        let time = seconds(violation.time);
        lines.push(format!("           in step {}, at {time}s{at}", number(violation.step)));
        let earlier = finished.recording.as_ref().map(|recording| earlier::steps(recording, violation));
        lines.extend(earlier.into_iter().flatten().map(|step| format!("           {step}")));
    }
    lines
}

/// Returns the last lines of a trace, one for each reason of the verdict.
pub fn conclusions(verdict: &Verdict) -> Vec<String> {
    let plain = |reason: &str| format!("{}: {}", verdict.kind, reason.trim_end_matches(" was violated"));
    verdict.reasons.iter().map(|reason| expected_failure(verdict, reason).unwrap_or_else(|| plain(reason))).collect()
}

/// A run with a violation is not called a `pass`, even if the scenario expects the violation.
fn expected_failure(verdict: &Verdict, reason: &str) -> Option<String> {
    let is_one = verdict.kind == VerdictKind::Pass && reason.contains(AS_EXPECTED);
    is_one.then(|| format!("as expected: {}", reason.replacen(AS_EXPECTED, "", 1)))
}

/// Part of the sentences about results that a scenario expects.
const AS_EXPECTED: &str = ", as expected";
