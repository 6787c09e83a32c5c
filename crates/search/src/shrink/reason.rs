//! Decides whether two runs fail for the same reason.

use splitbrain_core::programs::machines::NOT_READY;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_engine::observe::checks::Violation;
use splitbrain_engine::observe::summary::{Ending, Summary, TOO_FEW};
use splitbrain_scenario::{Expect, broken_bounds};

pub(crate) const STALLED: &str = "stalled";
pub(crate) const DETERMINISM: &str = "determinism";
pub(crate) const KEEPS_RUNNING: &str = "keeps-running";

/// The reason of a failure: the check that failed, and the kind of its evidence.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reason {
    /// The name of the check or of the broken limit, or `stalled`.
    pub check: String,
    /// The way in which it failed, such as `two-votes`.
    pub kind: String,
}

impl Reason {
    /// Creates a reason.
    pub fn new(check: &str, kind: &str) -> Self {
        Reason { check: check.to_owned(), kind: kind.to_owned() }
    }

    /// Returns the reason why a run failed, with the evidence. Returns `None` if it did not fail, or if no planted bug
    /// took effect, because the failure has another cause then.
    pub fn of(summary: &Summary, expect: &Expect) -> Option<(Self, Evidence)> {
        if !summary.bugs.is_empty() && summary.bugs.iter().all(|bug| bug.acted == 0) {
            return None;
        }
        match &summary.ending {
            Ending::Violated(found) => Some((Reason::of_violation(found), found.evidence.clone())),
            Ending::Stalled(reasons) => {
                // A scenario quotes the stall that it expects.
                if let Some(expected) = &expect.stalls
                    && !reasons.iter().any(|reason| reason.contains(expected))
                {
                    return None;
                }
                Some((Reason::of_stall(reasons), Evidence::join(reasons, "; ")))
            }
            Ending::Completed => {
                let broken = broken_bounds(summary, expect);
                let expected = broken.iter().find(|(key, _)| expect.violates.as_deref() == Some(key));
                let (key, evidence) = expected.or(broken.first())?;
                Some((Reason::new(key, evidence.kind()), evidence.clone()))
            }
            Ending::Undecided(_) | Ending::Unplayable(_) => None,
        }
    }

    pub(crate) fn of_violation(violation: &Violation) -> Self {
        Reason::new(violation.invariant, violation.evidence.kind())
    }

    /// What each node waits for differs from run to run, so only two things matter: whether any protocol would stall,
    /// and whether a server has failed to come up.
    fn of_stall(reasons: &[Evidence]) -> Self {
        let applies = |kind: &&str| reasons.iter().any(|reason| reason.kind() == *kind);
        Reason::new(STALLED, [TOO_FEW, NOT_READY].into_iter().find(applies).unwrap_or_default())
    }

    /// Returns the reason for two different runs from the same seed. They can begin to differ anywhere.
    pub fn nondeterminism() -> Self {
        Reason::new(DETERMINISM, "")
    }

    /// Returns whether a run without this check could show something else. A server that cannot start would only stall.
    pub(crate) fn lets_run_go_on(&self) -> bool {
        ![STALLED, KEEPS_RUNNING, DETERMINISM].contains(&self.check.as_str())
    }

    /// Returns whether the cluster stalled.
    pub fn is_stall(&self) -> bool {
        self.check == STALLED
    }
}
