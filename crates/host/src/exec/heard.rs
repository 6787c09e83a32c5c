//! The assertions of a program under `exec`.

use crate::assertions::{self, Assertion, Report};
use crate::log::{Lines, short};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_supervisor::Crash;

/// What a run has reported through the SDKs.
#[derive(Default)]
pub struct Heard {
    /// The lines about the latest process that a signal has killed.
    pub stack: Vec<String>,
    lines: Lines,
    /// The first assertion that has failed, as the end of a sentence about the program.
    pub failure: Option<String>,
    /// The same for the first report that cannot be read. It may have been a failure.
    pub damaged: Option<String>,
    pub sometimes: Sometimes,
}

impl Heard {
    pub(super) fn add(&mut self, bytes: &[u8]) {
        for line in self.lines.add(bytes) {
            match assertions::read(&line) {
                Ok(reports) => reports.into_iter().for_each(|report| self.note(report)),
                Err(why) => _ = self.damaged.get_or_insert(format!("reports `{}`: {why}", short(&line))),
            }
        }
    }

    pub(super) fn note_crash(&mut self, Crash { what, frames }: Crash) {
        self.stack = [what].into_iter().chain(frames.iter().map(|frame| format!("  {frame}"))).collect();
    }

    fn note(&mut self, report: Report) {
        let Report::Assertion(Assertion { name, kind, is_true, failure, .. }) = report else { return };
        self.sometimes.note_property(&name, kind, is_true.then_some(true));
        if let Some(details) = failure {
            self.failure.get_or_insert(format!("fails the assertion `{name}`{details}"));
        }
    }
}
