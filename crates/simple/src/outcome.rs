//! The result of a sweep, a hunt or an exhaustive search.

use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use std::fmt;
use std::path::PathBuf;

/// The variable that selects one seed.
pub(crate) const SEED_VARIABLE: &str = "SPLITBRAIN_SEED";

/// The amount of work behind a pass.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Passed {
    /// The number of seeds. 0 for the exhaustive search.
    pub seeds: u64,
    /// The number of steps in all seeds, or between all states.
    pub steps: u64,
    /// The number of distinct states. 0 for seeded runs.
    pub states: u64,
    /// The lines about the requests and the limits of the exhaustive search.
    pub(crate) bounds: &'static str,
}

impl fmt::Display for Passed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let tried = if self.seeds > 0 { count(self.seeds, "seed") } else { count(self.states, "state") };
        f.write_str(&Sheet::line("passed", format!("{tried}, {}{}", count(self.steps, "step"), self.bounds)))
    }
}

fn count(number: u64, what: &str) -> String {
    format!("{number} {what}{}", if number == 1 { "" } else { "s" })
}

/// The ways in which a test can fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FailureKind {
    /// The test itself is wrong, so nothing has run.
    Invalid,
    /// An `always` property was false, a history was not linearizable, or the code panicked.
    Violated,
    /// An `eventually` property did not become true, or clients were not served after the faults.
    Stalled,
    /// Two runs from the same seed differ.
    Nondeterministic,
    /// A run or a search reached a limit.
    Undecided,
    /// Nothing went wrong, but the test shows nothing. For example, a `sometimes` property was never true.
    Vacuous,
}

/// The reason why a test did not pass. `Display` and `Debug` both print the whole report.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Failure {
    /// The way in which the test failed.
    pub kind: FailureKind,
    /// The name of the property, or of a built-in check such as `linearizable` or `no-panic`.
    pub check: Option<String>,
    /// What was observed, followed by the state of each node where that matters.
    pub evidence: Vec<String>,
    /// The first seed that failed. `None` for the exhaustive search.
    pub seed: Option<u64>,
    /// The lines that describe the steps, after shrinking.
    pub steps: Vec<String>,
    /// The web page with these steps. `None` without the feature `pages`.
    pub page: Option<PathBuf>,
    /// The reason why the page could not be written.
    pub(crate) page_error: Option<String>,
    /// The events of the run in a few lines.
    pub(crate) story: Vec<String>,
}

impl Failure {
    pub(crate) fn new(kind: FailureKind, evidence: Vec<String>) -> Box<Self> {
        Box::new(Failure {
            kind,
            check: None,
            evidence,
            seed: None,
            steps: Vec::new(),
            page: None,
            page_error: None,
            story: Vec::new(),
        })
    }

    pub(crate) fn because(kind: FailureKind, why: impl Into<String>) -> Box<Self> {
        Failure::new(kind, vec![why.into()])
    }
}

impl fmt::Display for FailureKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            FailureKind::Invalid => "invalid",
            FailureKind::Violated => "violated",
            FailureKind::Stalled => "stalled",
            FailureKind::Nondeterministic => "nondeterministic",
            FailureKind::Undecided => "undecided",
            FailureKind::Vacuous => "vacuous",
        })
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut lines = Vec::new();
        for (place, evidence) in self.evidence.iter().enumerate() {
            let label = if place == 0 { self.kind.to_string() } else { String::new() };
            lines.push(Sheet::line(&label, evidence));
        }
        for (place, line) in self.story.iter().enumerate() {
            lines.push(Sheet::line(if place == 0 { "story" } else { "" }, line));
        }

        if !self.steps.is_empty() {
            lines.push("steps".to_owned());
            lines.extend(self.steps.iter().cloned());
        }
        lines.extend(self.seed.map(|seed| Sheet::line("seed", format!("{seed}: {SEED_VARIABLE}={seed} repeats it"))));
        lines.extend(self.page.iter().map(|page| Sheet::line("page", page.display())));
        lines.extend(self.page_error.iter().map(|why| Sheet::line("page", why)));
        f.write_str(joined(lines).trim_end())
    }
}

impl fmt::Debug for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\n{self}")
    }
}

impl std::error::Error for Failure {}
