//! Converts the scenarios of earlier releases while they are read.

use crate::file::scenario_file::ScenarioFile;
use crate::file::stamp::WrittenBy;
use crate::load::scenario::Scenario;
use splitbrain_engine::config::WorkloadConfig;

/// The version of the schedules that do not name one.
const UNNAMED_VERSION: &str = "0.1.0 (47a0bbad or earlier)";

/// The beginnings of `about` in those schedules.
const OPENINGS: [&str; 5] = [
    "The run of ",
    "The smallest schedule found that ",
    "The shortest schedule that violates ",
    "A shortest way to violate ",
    "A prefix and one round of a cycle that violate ",
];

/// Fills in `written_by`. Up to 077ffa20, it was the end of `source`.
pub(super) fn convert_writer(file: &mut ScenarioFile) {
    if file.written_by.is_some() {
        return;
    }

    if let Some((rest, writer)) = file.source.as_deref().and_then(split_source) {
        file.source = if rest.is_empty() { None } else { Some(rest.to_owned()) };
        file.written_by = Some(writer);
    } else if file.schedule.is_some() && OPENINGS.iter().any(|opening| file.about.starts_with(opening)) {
        file.written_by = Some(WrittenBy { version: UNNAMED_VERSION.to_owned(), command: None });
    }
}

/// Up to 077ffa20, a schedule could state the default workload, which had a limit on its operations.
pub(super) fn convert_workload(file: &mut ScenarioFile) {
    let former = WorkloadConfig { operations: 1_000_000, ..WorkloadConfig::default() };
    if file.schedule.is_some() && file.workload == former {
        file.workload = WorkloadConfig::default();
    }
}

/// Up to 077ffa20, two time limits applied only if they were named, so every variant of a swarm named them.
pub(super) fn convert_checks(file: &mut ScenarioFile) {
    const FORMERLY_NAMED: [&str; 2] = ["in-due-time", "leader-kept"];
    let holds = &mut file.expect.holds;
    if FORMERLY_NAMED.iter().chain(&["all"]).all(|name| holds.iter().any(|held| held == name)) {
        holds.retain(|held| !FORMERLY_NAMED.contains(&held.as_str()));
    }
}

/// Splits "a paper; written by version 0.1.0 (cb24a9e2) with `splitbrain …`" into the user's text and the writer.
fn split_source(source: &str) -> Option<(&str, WrittenBy)> {
    let (rest, stamp) = source.rsplit_once("written by version ")?;
    let (version, command) = stamp.split_once(" with `")?;
    let command = command.strip_suffix('`')?;
    if !version.starts_with(|first: char| first.is_ascii_digit()) {
        return None;
    }

    let writer = WrittenBy { version: version.to_owned(), command: Some(command.to_owned()) };
    Some((rest.trim_end_matches("; "), writer))
}

impl Scenario {
    /// Writes out the default of 39550568 in a resolved scenario: that release had no plain workloads.
    pub fn use_demanding_workload(&mut self) {
        // Random joins and leaves would undo those of the faults.
        if !self.changes_members()
            && let Some(workload) = self.before_plain.take()
        {
            self.file.workload = *workload;
        }
    }
}
