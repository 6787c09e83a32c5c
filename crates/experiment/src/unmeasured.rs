//! The reasons why an experiment can end without a result.

use crate::Metric;
use crate::load::{Experiment, Point};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Finished, VerdictKind, forbidden_fact};

/// The reason why an experiment ended without a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unmeasured {
    /// The user interrupted it after some of all points. Contains both numbers.
    Interrupted(usize, usize),
    /// A run failed although the protocol should be correct. Of all failures at its point, this is the one with the
    /// lowest seed.
    Wrong(String),
    /// The same for a run that has violated nothing, but has no result.
    Undecided(String),
    /// The same for a run whose script has a slip.
    Vacuous(String),
    /// A file could not be written, or another operation of the system failed.
    Failed(String),
}

impl Unmeasured {
    /// Returns the verdict and the reason of the run that has stopped the experiment, if one has.
    pub fn of_run(&self) -> Option<(VerdictKind, &str)> {
        match self {
            Unmeasured::Wrong(why) => Some((VerdictKind::Violated, why)),
            Unmeasured::Undecided(why) => Some((VerdictKind::Undecided, why)),
            Unmeasured::Vacuous(why) => Some((VerdictKind::Vacuous, why)),
            Unmeasured::Interrupted(..) | Unmeasured::Failed(_) => None,
        }
    }

    pub(crate) fn stopped_by(verdict: VerdictKind, why: String) -> Self {
        if verdict == VerdictKind::Vacuous {
            return Unmeasured::Vacuous(why);
        }
        if verdict == VerdictKind::Undecided { Unmeasured::Undecided(why) } else { Unmeasured::Wrong(why) }
    }
}

/// Returns an error if a run cannot be measured.
pub(crate) fn check(experiment: &Experiment, point: &Point, finished: &Finished, spot: &str) -> Result<(), Unmeasured> {
    let wrong = |why: String| Err(Unmeasured::Wrong(format!("{spot}: {why}")));
    let undecided = |why: &str| Err(Unmeasured::Undecided(format!("{spot}: {why}")));

    if let Some(fact) = forbidden_fact(&finished.summary, &point.ready.scenario().file.expect) {
        return wrong(format!("{fact} has occurred, which `expect.at-most` rules out"));
    }

    if let Some(slip) = finished.proven_slip() {
        return Err(Unmeasured::Vacuous(slip.to_owned()));
    }

    let metrics = || experiment.plots().map(|plot| &plot.file.metric);
    match &finished.summary.ending {
        // The run is whole, so the chart can show it. Its violation is reported with it.
        Ending::Violated(_) if finished.has_failed_at_end() => Ok(()),
        Ending::Violated(violation)
            if !metrics().any(|metric| metric.counts_violations() || metric.counts_losses()) =>
        {
            let (invariant, evidence) = (violation.invariant, &violation.evidence);
            let hint = "to chart how often this happens, measure `violations`";
            wrong(format!("{invariant} is violated: {evidence}; {hint}"))
        }
        // The run ended before the violation to measure could occur.
        Ending::Violated(violation) if metrics().any(|metric| is_another(metric, violation.invariant)) => {
            let (invariant, evidence) = (violation.invariant, &violation.evidence);
            let why = "is violated first, which ends the run: leave it out with `except`";
            wrong(format!("{invariant} {why}: {evidence}"))
        }
        Ending::Completed | Ending::Stalled(_) if finished.summary.clients.dropped > 0 => {
            let why =
                "arrivals were dropped, so the load was lower than stated: raise `workload.clients`, or use a `rate`";
            undecided(why)
        }
        Ending::Undecided(why) if finished.summary.settled.is_some() => {
            undecided(&format!("{why}; to measure without that check, name it in `expect.except`"))
        }
        // Like a stall, an endless recovery changes nothing for the requests in the window.
        Ending::Undecided(_)
            if finished.summary.time > point.ready.scenario().file.faults_end()
                && metrics().all(Metric::has_window) =>
        {
            Ok(())
        }
        Ending::Undecided(why) => undecided(why),
        Ending::Unplayable(why) => wrong(why.to_string()),
        Ending::Violated(_) | Ending::Completed | Ending::Stalled(_) => Ok(()),
    }
}

/// Returns whether the metric measures violations of one invariant, and this is a different one.
fn is_another(metric: &Metric, violated: &str) -> bool {
    matches!(metric, Metric::Violations { invariant: Some(name) } if name != violated)
}
