//! The results of a run.

use crate::judge::observations::Observations;
use crate::judge::verdict::{Verdict, VerdictKind};
use splitbrain_core::spec::history::Operation;
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::erased::AnyHistory;
use splitbrain_engine::observe::checks::WRITES_SURVIVE;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::observe::trace::{Line, Recording};

/// A completed run, without a type parameter for the protocol.
#[derive(Debug)]
pub struct Finished {
    /// How the run ended, compared with the expectations of the scenario.
    pub verdict: Verdict,
    /// Counters, times and the ending of the run.
    pub summary: Summary,
    /// The operations of the clients, one JSON object per line. Empty unless the options ask for it or for a trace.
    pub history: Vec<String>,
    /// The trace of the run. `None` unless the run was recorded.
    pub recording: Option<Recording>,
    /// The start and the end of each operation. Empty without [`RunOptions::operations`](crate::RunOptions).
    pub operations: Vec<Operation>,
    /// The sample of a measure of the family. `None` unless the caller named one.
    pub measured: Option<Sample>,
    /// The result of running the seed twice. `None` if it ran once.
    pub twice: Option<Twice>,
    /// All further results.
    pub observations: Observations,
}

impl Finished {
    /// Returns whether the run ended without a violation of any invariant.
    pub fn shows_no_violation(&self) -> bool {
        !matches!(self.summary.ending, Ending::Violated(_))
    }

    /// Returns a slip of its script, unless the run has violated a check in spite of it.
    pub fn proven_slip(&self) -> Option<&str> {
        let is_unsafe = matches!(self.summary.ending, Ending::Violated(_)) && !self.has_failed_at_end();
        self.observations.slips.first().filter(|_| !is_unsafe).map(String::as_str)
    }

    /// Returns whether the run has reached its end, although it has missed a time limit or lost writes. Its
    /// measurements are then as good as those of a pass.
    pub fn has_failed_at_end(&self) -> bool {
        let Ending::Violated(violation) = &self.summary.ending else { return false };
        self.summary.late.contains(violation) || violation.invariant == WRITES_SURVIVE.name && violation.node.is_none()
    }
}

/// A run that is judged, while its history still has the types of its family.
pub(crate) struct AnyRun {
    /// How the run ended, compared with the expectations of the scenario.
    pub verdict: Verdict,
    /// Counters, times and the ending of the run.
    pub summary: Summary,
    /// The operations of the clients.
    pub history: AnyHistory,
    /// The trace, if the run was recorded.
    pub recording: Option<Recording>,
    /// All further results.
    pub observations: Observations,
}

/// The result of running a seed twice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Twice {
    /// Both runs were identical.
    Same,
    /// The runs were different.
    Differs(Box<Difference>),
    /// An interrupt may have ended one of the runs early, so they cannot be compared.
    Interrupted,
}

/// The differences between two runs from the same seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The parts that differ: `digest`, `verdict`, `history`, `trace` or `counts`.
    pub parts: Vec<&'static str>,
    /// The digests of both runs.
    pub digests: [String; 2],
    /// The verdicts on both runs.
    pub verdicts: [VerdictKind; 2],
    /// The first difference between two traces. `None` if no two different traces were recorded.
    pub parting: Option<Divergence>,
}

/// The first difference between two traces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The number of the first entry that differs, starting at 1.
    pub entry: usize,
    /// This entry in each trace. `None` if the trace has ended before.
    pub lines: [Option<Line>; 2],
}
