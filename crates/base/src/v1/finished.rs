//! The results of a run, and of its repetition.

use super::convert::{Released, all_to_inner, convert_enum, convert_struct};
use super::event::Line;
use super::recording::Recording;
use splitbrain_core::spec::history::Operation;
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_scenario::{self as inner, Verdict, VerdictKind};

/// A completed run, without a type parameter for the protocol.
#[derive(Debug)]
pub struct Finished {
    /// How the run ended, compared with the expectations of the scenario.
    pub verdict: Verdict,
    /// Counters, times and the ending of the run.
    pub summary: Summary,
    /// The operations of the clients, one JSON object per line. Empty unless the run was recorded.
    pub history: Vec<String>,
    /// The trace of the run. `None` unless the run was recorded.
    pub recording: Option<Recording>,
    /// The start and the end of each operation. Empty unless the run was measured.
    pub operations: Vec<Operation>,
    /// The sample of a measure of the family. `None` unless the caller named one.
    pub measured: Option<Sample>,
    /// The result of running the seed twice. `None` if it ran once.
    pub twice: Option<Twice>,
}

impl Released for Finished {
    type Inner = inner::Finished;

    fn from_inner(inner: inner::Finished) -> Self {
        let inner::Finished { verdict, summary, history, recording, operations, measured, twice, .. } = inner;
        let (recording, twice) = (Released::from_inner(recording), Released::from_inner(twice));
        Finished { verdict, summary, history, recording, operations, measured, twice }
    }

    fn to_inner(&self) -> inner::Finished {
        inner::Finished {
            verdict: self.verdict.clone(),
            summary: self.summary.clone(),
            history: self.history.clone(),
            recording: self.recording.to_inner(),
            operations: self.operations.clone(),
            measured: self.measured,
            twice: self.twice.to_inner(),
            observations: inner::Observations {
                requests: self.summary.clients.service.requests(),
                ..Default::default()
            },
        }
    }
}

impl Finished {
    /// Returns whether the run ended without a violation of any invariant.
    pub fn shows_no_violation(&self) -> bool {
        !matches!(self.summary.ending, Ending::Violated(_))
    }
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

convert_enum!(Twice = inner::Twice {
    Same, Interrupted,
} from_inner {
    Inner::Differs(difference) => Self::Differs(Released::from_inner(difference)),
} to_inner {
    Self::Differs(difference) => Inner::Differs(difference.to_inner()),
});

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
    pub parting: Option<Parting>,
}

convert_struct!(Difference = inner::Difference { parts, digests, verdicts; parting });

impl Difference {
    /// Returns a sentence that names the parts that differ.
    pub fn sentence(&self) -> String {
        self.to_inner().sentence()
    }
}

/// The first difference between two traces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parting {
    /// The number of the first entry that differs, starting at 1.
    pub entry: usize,
    /// This entry in each trace. `None` if the trace has ended before.
    pub lines: [Option<Line>; 2],
}

convert_struct!(Parting = inner::Divergence { entry; lines });

impl Parting {
    /// Returns the first difference between two traces, or `None` if they are equal.
    pub fn of(first: &[Line], second: &[Line]) -> Option<Self> {
        Released::from_inner(inner::Divergence::of(&all_to_inner(first), &all_to_inner(second)))
    }

    /// Returns the step of the first difference.
    pub fn step(&self) -> u64 {
        self.to_inner().step()
    }
}

/// The result of playing a part of a run.
#[derive(Debug)]
pub struct Replayed {
    /// Counters and the ending of the run.
    pub summary: Summary,
    /// The indexes of the steps that took place.
    pub steps: Vec<usize>,
    /// The trace, if it was recorded.
    pub recording: Option<Recording>,
}

convert_struct!(Replayed = inner::Replayed { summary, steps; recording });
