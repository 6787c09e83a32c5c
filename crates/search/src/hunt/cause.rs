//! Tells failures of one check apart by what they need, so that a shallow bug hides no deeper one.

use super::unnamed::{UNNAMED, form};
use crate::shrink::Reason;
use serde::{Deserialize, Serialize};
use splitbrain_core::programs::failpoints::FailpointAction;
use splitbrain_engine::faults::declared::{Fault, Kind};
use std::fmt;

/// The checks that report a lost write. Which of them sees it depends on whether a client reads before the end.
const OF_LOST_WRITES: [&str; 8] = [
    "writes-survive",
    "commits-survive",
    "linearizable",
    "replicas-agree",
    "set",
    "queue",
    "counter",
    "eventual-counter",
];

/// Returns whether failures of two checks can be one lost write.
pub fn are_losses(one: &str, other: &str) -> bool {
    OF_LOST_WRITES.contains(&one) && OF_LOST_WRITES.contains(&other)
}

/// What a failure of servers needs, as far as a hunt can tell without shrinking.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    /// The harshest fault that it needs.
    pub(super) fault: Severity,
    /// The function or the file of its failpoint, if the same fault at another place has passed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) site: Option<String>,
    /// The files whose unsynced changes it must lose, with `*` for the parts of their names that vary.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) files: Vec<String>,
    /// Whether several nodes, and all that there are, restart at once. A team may accept a loss that needs that.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) restarts_all: bool,
}

/// Each of these can do all that the ones before it can.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Severity {
    Delay,
    Kill,
    PowerFailure,
    DiskError,
}

impl Severity {
    pub fn of(fault: &Fault) -> Severity {
        match &fault.kind {
            Kind::Failpoint(failpoint) => match failpoint.does {
                FailpointAction::Kill => Severity::Kill,
                FailpointAction::Crash | FailpointAction::CrashAll => Severity::PowerFailure,
                FailpointAction::Error => Severity::DiskError,
                _ => Severity::Delay,
            },
            Kind::Kill(_) | Kind::Stop(_) => Severity::Kill,
            Kind::Crash(_) => Severity::PowerFailure,
            Kind::DiskStall(_) | Kind::DiskSlow(_) => Severity::Delay,
            kind if kind.is_on_disks() => Severity::DiskError,
            _ => Severity::Delay,
        }
    }
}

impl Cause {
    /// Returns whether a bug with this cause could have made the other failure too.
    pub(super) fn explains(&self, other: &Cause) -> bool {
        // A power failure at many places loses the same file. An error is a bug of the code that has got it.
        let is_same_bug = match self.files.is_empty() {
            true => self.site == other.site,
            false if self.fault == Severity::DiskError && self.site != other.site => false,
            false => self.files.iter().any(|file| other.files.contains(file)),
        };
        is_same_bug && self.fault <= other.fault && self.restarts_all <= other.restarts_all
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.fault {
            Severity::Delay => "the run has no restart",
            Severity::Kill => "a restart without a power failure is enough",
            Severity::PowerFailure => "the run has a power failure",
            Severity::DiskError => "the run has a failing call or disk",
        })?;
        if self.restarts_all {
            f.write_str("; all nodes restart at once")?;
        }
        if !self.files.is_empty() {
            write!(f, "; it needs the loss of `{}`", self.files.join("` and `"))?;
        }
        self.site.iter().try_for_each(|site| write!(f, "; it needs the fault at {site}"))
    }
}

/// A kind of failure.
#[derive(Clone, Debug)]
pub struct FailureKind {
    /// The check, and the kind of its evidence.
    pub reason: Reason,
    /// `None` if the reason says all that is known.
    pub cause: Option<Cause>,
    /// The evidence of one such failure. It only serves to compare it with a file that has no kind.
    pub sentence: String,
}

impl FailureKind {
    /// Returns the kind of the failure in a file.
    pub fn stored(check: &str, kind: Option<&str>, sentence: &str, cause: Option<Cause>) -> Self {
        FailureKind { reason: Reason::new(check, kind.unwrap_or(UNNAMED)), cause, sentence: sentence.to_owned() }
    }

    /// Returns whether another failure violates the same check in the same way.
    pub fn has_reason_of(&self, other: &FailureKind) -> bool {
        if self.reason.kind != UNNAMED && other.reason.kind != UNNAMED {
            return self.reason == other.reason;
        }
        let check = &self.reason.check;
        *check == other.reason.check && form(check, &self.sentence) == form(check, &other.sentence)
    }

    /// Returns whether another failure has the same reason and the same cause.
    pub fn is_same_as(&self, other: &FailureKind) -> bool {
        self.has_reason_of(other) && self.cause == other.cause
    }

    /// Returns whether another failure is of this kind.
    pub fn covers(&self, other: &FailureKind) -> bool {
        let causes = self.cause.as_ref().zip(other.cause.as_ref());
        self.has_reason_of(other) && causes.is_none_or(|(own, other)| own.explains(other))
    }

    /// Returns whether another failure is of this kind, or the same loss as seen by another check.
    pub fn accounts_for(&self, other: &FailureKind) -> bool {
        // Without a restart, these checks report stale reads and the like.
        let is_same_loss = |(own, other): (&Cause, &Cause)| own.fault > Severity::Delay && own.explains(other);
        self.covers(other)
            || are_losses(&self.reason.check, &other.reason.check)
                && self.cause.as_ref().zip(other.cause.as_ref()).is_some_and(is_same_loss)
    }

    /// Returns whether the faults of another failure can cause this one too, with evidence that looks the same.
    pub fn can_pass_for(&self, other: &FailureKind) -> bool {
        let anywhere = other.cause.clone().map(|cause| Cause { site: None, ..cause });
        self.covers(&FailureKind { cause: anywhere, ..other.clone() })
    }

    /// Returns the index of another failure whose bug could explain this one too. Only a fix can tell, so both stay.
    pub fn explanation_of(index: usize, all: &[FailureKind]) -> Option<usize> {
        let cause = all[index].cause.as_ref()?;
        let milder = (index + 1..all.len()).rfind(|later| all[*later].covers(&all[index]));
        milder.or_else(|| all[..index].iter().position(|earlier| earlier.cause.as_ref() == Some(cause)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_failure_points_to_a_later_one_with_a_milder_fault_or_to_an_earlier_one_with_its_cause() {
        let kind = |(check, fault, site): (&str, _, Option<&str>)| FailureKind {
            reason: Reason::new(check, ""),
            sentence: String::new(),
            cause: Some(Cause { fault, site: site.map(str::to_owned), files: Vec::new(), restarts_all: false }),
        };
        let all = [
            ("a", Severity::PowerFailure, None),
            ("a", Severity::Kill, Some("save")),
            ("a", Severity::Kill, None),
            ("b", Severity::Kill, None),
            ("b", Severity::Kill, Some("save")),
        ]
        .map(kind);
        let explanations = [0, 1, 2, 3, 4].map(|index| FailureKind::explanation_of(index, &all));
        assert_eq!(explanations, [Some(2), None, None, Some(2), Some(1)]);
    }

    #[test]
    fn a_known_loss_accounts_for_other_checks_but_for_no_milder_fault() {
        let kind = |check: &str, fault, restarts_all| FailureKind {
            reason: Reason::new(check, ""),
            sentence: String::new(),
            cause: Some(Cause { fault, site: None, files: Vec::new(), restarts_all }),
        };
        let on_all = kind("writes-survive", Severity::PowerFailure, true);
        let on_one = kind("linearizable", Severity::PowerFailure, false);
        assert!(
            on_all.accounts_for(&kind("linearizable", Severity::PowerFailure, true)) && on_one.accounts_for(&on_all)
        );

        assert!(!on_all.accounts_for(&on_one));
        assert!(!on_all.accounts_for(&kind("writes-survive", Severity::Kill, true)));
        assert!(!on_all.accounts_for(&kind("values-intact", Severity::PowerFailure, true)));
        assert!(!kind("linearizable", Severity::Delay, false).accounts_for(&on_all));
    }

    #[test]
    fn a_slow_disk_is_no_failing_one() {
        let severity = |fault| Severity::of(&serde_json::from_value(fault).unwrap());
        assert_eq!(severity(json!({ "disk-slow": { "at": "1s", "target": "n1", "sync": "40ms" } })), Severity::Delay);
        assert_eq!(severity(json!({ "disk-full": { "at": "1s", "target": "n1" } })), Severity::DiskError);
    }
}
