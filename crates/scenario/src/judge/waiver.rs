//! The reasons for which a check does not count. The manual publishes all of them.

use crate::judge::record::Subject;
use serde::{Deserialize, Serialize};

/// Stands for the names of all liveness checks.
pub const TIME_LIMITS: &str = "the time limits";

/// A reason for which something does not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Waiver {
    /// `expect.except` names it.
    Excepted,
    /// `expect.holds` names only other checks.
    NotSelected,
    /// The protocol does not promise it with its settings.
    NotPromised,
    /// `config.may_lose` allows servers to lose their latest writes.
    MayLose,
    /// The nodes have different settings.
    MixedSettings,
    /// A timeout is shorter than the usual delays.
    ShortTimeout,
    /// `workload.script` has all operations of the run.
    Scripted,
    /// A walk delays messages at will, and is too short for time limits.
    Walk,
    /// The scenario expects another failure, which may slow the cluster down.
    ExpectsFailure,
    /// A fault or a queue has outlasted the run.
    Disturbed,
    /// A clock has differed from the true time.
    WrongClock,
    /// The plan has chosen only faults that could not act.
    IdlePlan,
}

impl Waiver {
    pub(crate) fn subject(self) -> Subject {
        if self == Waiver::IdlePlan { Subject::Fault } else { Subject::Check }
    }

    /// Returns whether it applies to some seeds of a scenario, and not to others.
    pub fn depends_on_seed(self) -> bool {
        use Waiver::{Disturbed, ExpectsFailure, IdlePlan, Scripted, Walk, WrongClock};
        matches!(self, Scripted | Walk | ExpectsFailure | Disturbed | WrongClock | IdlePlan)
    }

    /// Returns the line of a report, with the `names` of what it covers.
    pub fn line(self, names: &str) -> String {
        match self {
            Waiver::Excepted => format!("the scenario excepts {names}"),
            Waiver::NotSelected => format!("`expect.holds` leaves out {names}"),
            Waiver::NotPromised => format!("with these settings, the protocol does not promise {names}"),
            Waiver::MayLose => format!("`config.may_lose` excuses the last writes before a power failure from {names}"),
            Waiver::MixedSettings => format!("the nodes have different settings, which switches off {names}"),
            Waiver::ShortTimeout => format!("a timeout is shorter than the usual delays, which switches off {names}"),
            Waiver::Scripted => format!("`workload.script` has too few operations for {names}"),
            Waiver::Walk => format!("a walk is too short for {names}"),
            Waiver::ExpectsFailure => format!("the scenario expects a failure, which switches off {names}"),
            Waiver::Disturbed => format!("a fault or a long queue lasted to the end, which suspends {names}"),
            Waiver::WrongClock => {
                "a clock was wrong, which ends the checks of timers that need the true time".to_owned()
            }
            Waiver::IdlePlan => "no fault of the plan could act".to_owned(),
        }
    }
}
