//! The reports on runs and searches, each in a module with the name of its public one.

use super::convert::{Released, all_to_inner, convert_struct};
use super::finished::{Difference, Finished, Twice};
use super::hunt::{Candidate, Hunt};
use super::recording::Recording;
use super::registry::Entry;
use super::scenario::Scenario;
use super::search::SweepReport;
use super::workload::Workload;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use splitbrain_consistency::history::History;
use splitbrain_explore::Options;
use splitbrain_explore::{Exploration, Explored};
use splitbrain_report as inner;
use splitbrain_scenario::{Seed, SeedRange, VerdictKind};
use splitbrain_search::crash_points::{CrashPoint, Crashed};
use splitbrain_search::shrink::Reason;
use std::collections::BTreeMap;

fn named_sweeps(sweeps: &[(String, SweepReport)]) -> Vec<(String, splitbrain_search::sweep::SweepReport)> {
    sweeps.iter().map(|(name, report)| (name.clone(), report.to_inner())).collect()
}

pub mod run {
    use super::*;

    /// Returns a command for the same scenario and seed: `splitbrain run FILE --seed 7 --set k=v`.
    pub fn command(verb: &str, scenario: &Scenario, seed: u64) -> String {
        inner::text::run::command(verb, &scenario.to_inner(), seed)
    }

    /// Returns the same command with further options, such as ` --twice`.
    pub fn command_with(verb: &str, scenario: &Scenario, seed: u64, more: &str) -> String {
        inner::text::run::command_with(verb, &scenario.to_inner(), seed, more)
    }

    /// Returns a command for a scenario, with `options` before the overrides.
    pub fn command_on(verb: &str, scenario: &Scenario, options: &str) -> String {
        inner::text::run::command_on(verb, &scenario.to_inner(), options)
    }

    /// Returns the command that repeats a run. It includes `--twice` if the seed ran twice.
    pub fn repeat(scenario: &Scenario, seed: u64, finished: &Finished) -> String {
        inner::text::run::repeat(&scenario.to_inner(), seed, &finished.to_inner())
    }

    /// Formats the report on a run: the verdict first, then the length, faults, clients, checks and digest.
    ///
    /// If the command tried several seeds, `seeds` contains their range and the last one that ran. `verbose` also shows
    /// the counters that are 0.
    pub fn text(
        entry: &Entry,
        scenario: &Scenario,
        seed: u64,
        finished: &Finished,
        seeds: Option<(SeedRange, u64)>,
        verbose: bool,
    ) -> String {
        let run = (&finished.to_inner(), &Default::default());
        inner::text::run::text_with(&entry.to_inner(), &scenario.to_inner(), seed, run, seeds, verbose)
    }
}

pub mod json {
    use super::*;

    /// Returns the report on one run.
    pub fn run(scenario: &Scenario, seed: u64, finished: &Finished) -> Value {
        inner::files::json::run(&scenario.to_inner(), seed, &finished.to_inner())
    }
}

pub mod twice {
    use super::*;

    /// Returns the result as JSON. It is null if no two runs were compared.
    pub fn json(twice: Option<&Twice>) -> Value {
        inner::text::twice::json(twice.map(Twice::to_inner).as_ref())
    }

    /// Returns a difference as JSON.
    pub fn difference_json(difference: &Difference) -> Value {
        inner::text::twice::difference_json(&difference.to_inner())
    }
}

pub mod claims {
    use super::*;

    /// Describes a run in one line.
    pub fn of_run(scenario: &Scenario, run: &Finished) -> String {
        inner::text::claims::of_run(&scenario.to_inner(), &run.to_inner())
    }
}

pub mod sweep {
    use super::*;

    /// Formats the report on a sweep: the number of seeds, and each kind of failure with its shortest run and the
    /// command to repeat it.
    pub fn text(entry: &Entry, scenario: &Scenario, report: &SweepReport) -> String {
        inner::text::sweep::text(
            &entry.to_inner(),
            &scenario.to_inner(),
            (&report.to_inner(), &Default::default()),
            true,
        )
    }

    /// Formats a table with one line for each scenario.
    pub fn summary(reports: &[(String, SweepReport)]) -> Vec<String> {
        inner::text::sweep::summary(&named_sweeps(reports))
    }
}

pub mod junit {
    use super::*;

    /// Formats one test case for each sweep.
    pub fn text(sweeps: &[(String, SweepReport)]) -> String {
        let finished = named_sweeps(sweeps).into_iter().map(|(name, report)| (name, Some(report)));
        inner::files::junit::text(&Vec::from_iter(finished))
    }
}

pub mod hunt {
    use super::*;

    /// Returns the command that repeats a hunt.
    pub fn command(scenario: &Scenario, seeds: SeedRange, all: bool, _guided: bool) -> String {
        inner::text::hunt::command(&scenario.to_inner(), seeds, all)
    }

    /// Returns the verdict on a hunt. If the scenario expects a violation, finding one is a success.
    pub fn verdict(scenario: &Scenario, hunt: &Hunt) -> VerdictKind {
        inner::text::hunt::verdict(&scenario.to_inner(), &hunt.to_inner())
    }

    /// Formats the report: what was found and how, and what each plan has shown.
    pub fn text(entry: &Entry, scenario: &Scenario, candidates: &[Candidate], hunt: &Hunt, all: bool) -> String {
        inner::text::hunt::text(
            &entry.to_inner(),
            &scenario.to_inner(),
            &all_to_inner(candidates),
            (&hunt.to_inner(), &[]),
            (all, true),
            None,
        )
    }

    /// Returns the content of [`text`] as JSON.
    pub fn json(entry: &Entry, scenario: &Scenario, candidates: &[Candidate], hunt: &Hunt) -> Value {
        inner::text::hunt::json(
            &entry.to_inner(),
            &scenario.to_inner(),
            &all_to_inner(candidates),
            (&hunt.to_inner(), &[]),
        )
    }
}

pub mod crash_points {
    use super::*;

    /// Formats the results for one seed: each kind of step, and each kind of failure with a command that repeats it.
    /// Returns the verdict too. After an interrupt, `crashed` is shorter than `points`.
    pub fn text(scenario: &Scenario, seed: u64, points: &[CrashPoint], crashed: &[Crashed]) -> (VerdictKind, String) {
        inner::text::crash_points::text(&scenario.to_inner(), seed, points, crashed)
    }
}

pub mod explored {
    use super::*;

    /// Formats the result: the size of the search, the reason why it ended, and the shortest schedule that leads to a
    /// violation.
    pub fn text(scenario: &Scenario, exploration: &Exploration) -> String {
        inner::text::explored::text(&scenario.to_inner(), exploration)
    }

    /// Formats the result like [`text`], with what the options assume and what they have found.
    pub fn text_with(scenario: &Scenario, explored: &Explored, options: &Options) -> String {
        inner::text::explored::text_with(&scenario.to_inner(), explored, options)
    }

    /// Returns the content of [`text`] as JSON.
    pub fn json(scenario: &Scenario, exploration: &Exploration) -> serde_json::Value {
        inner::text::explored::json(&scenario.to_inner(), exploration)
    }

    /// Returns the content of [`text_with`] as JSON. Each option adds its own keys.
    pub fn json_with(scenario: &Scenario, explored: &Explored, options: &Options) -> serde_json::Value {
        inner::text::explored::json_with(&scenario.to_inner(), explored, options)
    }

    /// Returns a scenario that replays the violation. Returns `None` if the search found none.
    pub fn counterexample(scenario: &Scenario, exploration: &Exploration) -> Option<serde_json::Value> {
        inner::text::explored::counterexample(&scenario.to_inner(), exploration)
    }
}

pub mod check {
    use super::*;
    use inner::history::linearizability::Checked;
    use splitbrain_consistency::workloads::Report;

    /// Reports the check of a workload.
    pub fn workload(history: &History, workload: Workload, report: &Report) -> Checked {
        inner::history::linearizability::findings(history, workload.word(), report)
    }
}

pub mod failure {
    use super::*;

    /// The content of a failure file.
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct FailureFile {
        /// The name and version of the program that found the failure.
        pub engine: String,
        /// The id of the scenario.
        pub id: String,
        /// The check that failed, or `stalled`.
        pub check: String,
        /// What was observed.
        pub evidence: String,
        /// The seed of the run.
        pub seed: Seed,
        /// The number of steps until the failure.
        pub steps: u64,
        /// The digest of the run.
        pub digest: String,
        /// Fingerprints of the trace up to some steps. They show where a later run differs.
        pub milestones: Vec<(u64, String)>,
        /// The version with which the run no longer failed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub fixed: Option<String>,
        /// A hash of each file with code that the nodes have run, by the name of the file.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub executables: BTreeMap<String, String>,
        /// The scenario, with every default filled in.
        pub scenario: Value,
    }

    convert_struct!(FailureFile = inner::files::failure::FailureFile {
        engine, id, check, evidence, seed, steps, digest, milestones, fixed, executables, scenario;
        ; kind, struck, host, cause, control, hunted, accepted
    });

    impl FailureFile {
        /// Describes the failure of a recorded run.
        pub fn new(
            scenario: Value,
            (id, seed, digest): (&str, u64, &str),
            (reason, evidence): (&Reason, &str),
            recording: &Recording,
        ) -> Self {
            Released::from_inner(inner::files::failure::FailureFile::new(
                scenario,
                (id, seed, digest),
                (reason, evidence),
                &recording.to_inner(),
            ))
        }

        /// Returns the name of the file: the scenario, the check and the seed.
        pub fn name(&self) -> String {
            self.to_inner().name()
        }

        /// Returns the steps between which another run of the same scenario differs for the first time. Returns `None`
        /// if all milestones agree.
        pub fn differs(&self, recording: &Recording) -> Option<(u64, u64)> {
            self.to_inner().differs(&recording.to_inner())
        }
    }
}
