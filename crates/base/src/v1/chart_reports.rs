//! The reports on experiments and profiles, each in a module with the name of its public one.

use super::convert::{Released, convert_struct};
use super::experiment::{Experiment, Measured};
use super::profile::Profile;
use splitbrain_experiment::profile::{ProfilePoint, ProfiledRun};
use splitbrain_experiment::{Bound, ControlFinding, Finding};
use splitbrain_report as inner;
use std::path::PathBuf;

pub mod charted {
    use super::*;

    /// Formats the question, the test of each law, the bounds and the files written.
    pub fn text(experiment: &Experiment, findings: &[Finding], bounds: &[Bound], written: &[PathBuf]) -> String {
        Results::of_laws(findings, bounds).text(experiment, written)
    }

    /// Formats the same as one line of JSON.
    pub fn json(experiment: &Experiment, findings: &[Finding], bounds: &[Bound], written: &[PathBuf]) -> String {
        Results::of_laws(findings, bounds).json(experiment, written)
    }

    /// Everything that an experiment has shown, apart from its numbers.
    #[derive(Clone, Debug, Default)]
    #[non_exhaustive]
    pub struct Results {
        /// The tests of the laws.
        pub findings: Vec<Finding>,
        /// The results that were the same in every run.
        pub bounds: Vec<Bound>,
        /// The limits of the samples.
        pub caveats: Vec<String>,
        /// The results of the controls.
        pub controls: Vec<ControlFinding>,
        /// The reasons why the chart shows nothing.
        pub vacuous: Vec<String>,
    }

    convert_struct!(Results = inner::text::experiment::Results {
        findings, bounds, caveats, controls, vacuous; ; hidden, summary, numbers, answers, set_up, command
    });

    impl Results {
        fn of_laws(findings: &[Finding], bounds: &[Bound]) -> Self {
            Results { findings: findings.to_vec(), bounds: bounds.to_vec(), ..Results::default() }
        }

        /// Evaluates the samples of an experiment.
        pub fn of(experiment: &Experiment, measured: &Measured, controls: Vec<ControlFinding>) -> Self {
            Released::from_inner(inner::text::experiment::Results::of(
                &experiment.to_inner(),
                &measured.to_inner(),
                controls,
            ))
        }

        /// Formats the question, the results and the files written.
        pub fn text(&self, experiment: &Experiment, written: &[PathBuf]) -> String {
            self.to_inner().text(&experiment.to_inner(), written, true)
        }

        /// Formats the same as one line of JSON.
        pub fn json(&self, experiment: &Experiment, written: &[PathBuf]) -> String {
            self.to_inner().json(&experiment.to_inner(), written)
        }
    }
}

pub mod profiled {
    use super::*;

    /// Returns the command that repeats a run of a profile.
    pub fn repeat(profile: &Profile, point: &ProfilePoint, run: &ProfiledRun) -> String {
        inner::text::profiled::repeat(&profile.to_inner(), point, run)
    }

    /// Formats the table of limits, the commands that repeat unsafe and undecided runs, and the files written.
    pub fn text(profile: &Profile, written: &[PathBuf]) -> String {
        inner::text::profiled::text(&profile.to_inner(), written)
    }

    /// Formats the limits as one line of JSON.
    pub fn json(profile: &Profile, written: &[PathBuf]) -> String {
        inner::text::profiled::json(&profile.to_inner(), written)
    }
}

#[cfg(feature = "charts")]
pub mod chart {
    use super::charted::Results;
    use super::*;
    use crate::v1::finished::Finished;
    use inner::chart::{Files, Style};
    use splitbrain_experiment::Drawn;

    /// Creates the same chart with a warning for each control that has failed.
    ///
    /// # Errors
    /// If the picture cannot be drawn.
    pub fn of_results(
        experiment: &Experiment,
        measured: &Measured,
        numbers: &[Drawn],
        results: &Results,
        style: Style,
    ) -> Result<Files, String> {
        inner::chart::of_results(&experiment.to_inner(), &measured.to_inner(), numbers, &results.to_inner(), style)
    }

    /// Creates the chart of a single run.
    ///
    /// # Errors
    /// If the picture cannot be drawn.
    pub fn of_run(experiment: &Experiment, run: &Finished, style: Style) -> Result<Files, String> {
        inner::chart::of_run(
            &experiment.to_inner(),
            &run.to_inner(),
            &inner::text::experiment::Results::default(),
            style,
        )
    }

    /// Creates the chart of an experiment from its samples and from the numbers estimated from them.
    ///
    /// # Errors
    /// If the picture cannot be drawn.
    pub fn of_measured(
        experiment: &Experiment,
        measured: &Measured,
        numbers: &[Drawn],
        style: Style,
    ) -> Result<Files, String> {
        of_results(experiment, measured, numbers, &Results::of(experiment, measured, Vec::new()), style)
    }

    /// Returns the names and contents of all files of a profile. The first is its page, which contains all others.
    ///
    /// # Errors
    /// If a picture cannot be drawn.
    pub fn profile_files(profile: &Profile, style: Style) -> Result<Vec<(String, Vec<u8>)>, String> {
        inner::chart::profile_files(&profile.to_inner(), style)
    }

    /// The charts of a page.
    #[derive(Debug, Default)]
    pub struct Gallery(inner::chart::Gallery);

    impl Gallery {
        /// Adds a chart whose files are called `stem`, with the command that draws it.
        pub fn add(&mut self, experiment: &Experiment, stem: &str, command: &str, findings: &[Finding]) {
            let results = inner::text::experiment::Results { findings: findings.to_vec(), ..Default::default() };
            self.0.add(&experiment.to_inner(), stem, command, &results)
        }

        /// Returns the page.
        pub fn html(&self) -> String {
            self.0.html()
        }
    }
}
