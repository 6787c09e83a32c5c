//! The verdict on a run, in the same words for every command.

use super::outages::Outages;
use crate::text::account::Account;
use crate::text::steps::RowNumbers;
use crate::text::table::count;
use crate::text::told::in_a_row;
use crate::text::vocabulary::{Vocabulary, check_in_words};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::losses::LOST_WRITES;
use splitbrain_core::spec::pattern::times;
use splitbrain_core::text::sheet::{Sheet, capitalised, sentence};
use splitbrain_engine::observe::requests::{Outcome, Request, Requests};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Finished, Verdict, VerdictKind};

/// Begins a report with the verdict, its sentence and its further reasons.
pub(super) fn verdict(finished: &Finished, account: &Account, is_verbose: bool) -> Sheet {
    let Finished { verdict, summary, observations, .. } = finished;
    let outages = Outages::of(&observations.requests, summary);
    let expected = verdict.reasons.first().and_then(|reason| expected_failure(verdict, reason));
    let word = expected.clone().unwrap_or_else(|| verdict.kind.to_string());

    if verdict.kind == VerdictKind::Pass && summary.ending == Ending::Completed {
        let is_whole = verdict.record.waivers().is_empty();
        let held = if is_whole { "Every guarantee held" } else { "Every guarantee that was checked held" };
        let answer = match &caveats(finished, &outages, account)[..] {
            [] if summary.clients.begun == 0 => held.to_owned(),
            [] => format!("{held}, and the clients saw no outage"),
            caveats => format!("{held}, but {}", in_a_row(caveats)),
        };
        return Sheet::answering(word, &answer, is_verbose);
    }

    let (answer, further) = failure(finished, &account.vocabulary, account.rows.as_ref());
    let mut sheet = Sheet::answering(account.vocabulary.spell(&word), &answer, is_verbose);
    sheet.add("", further);
    sheet.add("", outages.clause().map(|clause| sentence(&capitalised(&clause))));
    sheet
}

/// Returns a sentence about a run that has not simply passed, and the reasons that it leaves out. With `rows`, steps
/// have the numbers of those.
pub fn failure(finished: &Finished, vocabulary: &Vocabulary, rows: Option<&RowNumbers>) -> (String, Vec<String>) {
    let Finished { verdict, summary, .. } = finished;
    let written = |evidence: &Evidence| rows.map_or_else(|| evidence.to_string(), |rows| rows.renumbered(evidence));
    let is_told = |reason: &&String| match &summary.ending {
        Ending::Violated(violation) if **reason == format!("{} was violated", violation.invariant) => true,
        _ => expected_failure(verdict, reason).is_some(),
    };
    let reasons = Vec::from_iter(verdict.reasons.iter().filter(|reason| !is_told(reason)).cloned());
    let (opening, reasons) = match (&summary.ending, verdict.kind) {
        (_, VerdictKind::Nondeterministic) => ("The run does not repeat".to_owned(), reasons),
        (Ending::Violated(violation), _) => {
            let check = check_in_words(violation.invariant);
            let opening = match violation.time {
                Nanos::ZERO => format!("The run violated {check}"),
                time => format!("At {}, the run violated {check}", time.rounded()),
            };
            (opening, [written(&violation.evidence)].into_iter().chain(reasons).collect())
        }
        (Ending::Stalled(own), VerdictKind::Stalled | VerdictKind::Pass) => {
            ("Nothing unsafe happened, but the cluster never recovered".to_owned(), own.iter().map(written).collect())
        }
        (Ending::Undecided(_), _) => ("The run has no verdict".to_owned(), reasons),
        (Ending::Unplayable(_), _) => ("The schedule cannot be played".to_owned(), reasons),
        (_, VerdictKind::Vacuous) => ("Nothing unsafe happened, but the run proves nothing".to_owned(), reasons),
        (Ending::Completed | Ending::Stalled(_), _) => {
            // A shrunk scenario expects to miss it.
            let reasons = if reasons.is_empty() { verdict.reasons.clone() } else { reasons };
            ("Nothing unsafe happened, but the run missed an expectation".to_owned(), reasons)
        }
    };

    let mut reasons = reasons.into_iter().map(|reason| vocabulary.spell(&reason.replacen(AS_EXPECTED, "", 1)));
    (reasons.next().map_or(opening.clone(), |first| format!("{opening}: {first}")), reasons.collect())
}

/// Returns what changes the meaning of a pass, with the gravest first.
fn caveats(Finished { summary, observations, .. }: &Finished, outages: &Outages, account: &Account) -> Vec<String> {
    let mut caveats = Vec::new();
    if let Some((_, lost @ 1..)) = summary.counted.iter().find(|(name, _)| *name == LOST_WRITES) {
        caveats.push(format!("the cluster lost {}", count(*lost, "acknowledged write")));
    }
    if let Some((model, Some(_))) = &summary.stronger {
        caveats.push(format!("the history is not {model}, which the protocol does not promise"));
    }

    let (outage, served) = (outages.clause(), observations.requests.availability());
    if outage.is_none() && served.part < served.whole {
        caveats.extend(unserved(&observations.requests));
    } else {
        caveats.extend(outage);
        caveats.extend(outages.long_wait().map(|wait| format!("a request waited for {}", wait.rounded())));
    }

    if let Some(time) = account.ran_out {
        caveats.push(format!("the clients ran out of operations at {}, before the faults ended", time.rounded()));
    }
    if summary.skipped > 0 {
        caveats.push(format!("the run skipped {} of the schedule", count(summary.skipped, "impossible line")));
    }
    let bugs = summary.bugs.iter().filter(|bug| bug.acted > 0);
    caveats.extend(bugs.map(|bug| format!("the planted bug {} took effect {}", bug.bug, times(bug.acted))));
    caveats
}

/// Says how many requests have missed their deadline, and when they began.
fn unserved(requests: &Requests) -> Option<String> {
    let is_late = |request: &&Request| request.latency().is_none_or(|latency| latency > requests.deadline);
    let late = Vec::from_iter(requests.measured().filter(is_late));
    let arrivals = || late.iter().map(|request| request.arrival);
    let (first, last) = (arrivals().min()?.rounded(), arrivals().max()?.rounded());

    let when = if first == last { format!("at {first}") } else { format!("between {first} and {last}") };
    let what = match late.iter().all(|request| request.outcome == Outcome::Failed) {
        true => "failed".to_owned(),
        false => format!("did not succeed within {}", requests.deadline),
    };
    Some(format!("{when}, {} {what}", count(late.len() as u64, "request")))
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
