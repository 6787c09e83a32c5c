//! The verdict on a run: how it ended, compared with the expectations of its scenario.

use crate::file::expect::Expect;
use crate::judge::ending::note_ending;
use crate::judge::record::{Judgement, Record, Subject};
use serde::{Deserialize, Serialize};
use splitbrain_engine::observe::summary::Ending;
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
    /// What has become of each check, limit, fault and planted bug.
    #[serde(skip)]
    pub record: Record,
}

impl Verdict {
    /// Returns the verdict on a run that has turned out not to be worth judging.
    pub(crate) fn of_spoiled_run(ending: &Ending, expect: &Expect) -> Self {
        let mut record = Record::default();
        note_ending(&mut record, ending, expect);
        record.verdict()
    }

    /// Adds the slips of a script. A slip can hide a violation, but takes nothing from one that has happened.
    pub fn note_slips(&mut self, ending: &Ending, slips: &[String]) {
        if *ending == Ending::Completed && !slips.is_empty() {
            self.amend("script", VerdictKind::Vacuous, slips.to_vec());
        }
    }

    /// Adds an obligation of the whole run, and makes the verdict again.
    pub(crate) fn amend(&mut self, name: &'static str, kind: VerdictKind, reasons: Vec<String>) {
        let mut record = std::mem::take(&mut self.record);
        record.add(Subject::Run, name, Judgement::giving(kind), reasons);
        *self = record.verdict();
    }
}
