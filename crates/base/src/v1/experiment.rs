//! Experiments, their measurement and their laws.

use super::adapter::Adapter;
use super::convert::{Released, all_to_inner, convert_struct};
use super::experiment_file::ExperimentFile;
use super::finished::Finished;
use super::registry::Entry;
use super::runnable::{Runnable, released};
use splitbrain_core::spec::measure::Sample;
use splitbrain_experiment::{self as inner, Bound, ControlFinding, Drawn, Finding, Identity, LawLine};
use splitbrain_scenario::{ScenarioError, SeedRange, Strict};
use std::path::Path;
use std::sync::atomic::AtomicBool;

/// An experiment that is ready to run.
pub struct Experiment {
    /// The path under `scenarios/`, without `.json`.
    pub id: String,
    /// The path as the user gave it, for the command that repeats the experiment.
    pub origin: String,
    /// The content of the file.
    pub file: ExperimentFile,
    /// The positions on the x axis, with their labels.
    pub xs: Vec<(f64, String)>,
    /// The positions on the y axis, with their labels.
    pub ys: Vec<(f64, String)>,
    /// All points, sorted by series, then by x, then by y.
    pub points: Vec<Point>,
    /// The experiment of the second plot.
    pub below: Option<Box<Experiment>>,
    entries: Vec<splitbrain_registry::Entry>,
    /// The file with the keys that were added after the release.
    whole_file: inner::ExperimentFile,
    additions: Vec<String>,
}

/// A point of the chart: a scenario that is run from every seed.
pub struct Point {
    /// The index of the series.
    pub series: usize,
    /// The index of the position on the x axis.
    pub x: usize,
    /// The index of the position on the y axis.
    pub y: usize,
    /// The scenario, ready to run.
    pub ready: Box<dyn Runnable>,
    /// The scenario as JSON. Two points with the same text are equal.
    pub text: String,
}

impl Point {
    fn from_inner(inner::Point { series, x, y, ready, text }: inner::Point<'static>) -> Self {
        Point { series, x, y, ready: released(ready), text }
    }

    fn to_inner(&self) -> inner::Point<'_> {
        let Point { series, x, y, .. } = *self;
        inner::Point { series, x, y, ready: Box::new(Adapter::new(&*self.ready)), text: self.text.clone() }
    }
}

impl Experiment {
    fn from_inner(inner: inner::Experiment<'static>) -> Self {
        Experiment {
            id: inner.id,
            origin: inner.origin,
            file: Released::from_inner(inner.file.clone()),
            whole_file: inner.file,
            xs: inner.xs,
            ys: inner.ys,
            points: inner.points.into_iter().map(Point::from_inner).collect(),
            below: inner.below.map(|below| Box::new(Experiment::from_inner(*below))),
            entries: inner.entries,
            additions: inner.additions,
        }
    }

    pub(super) fn to_inner(&self) -> inner::Experiment<'_> {
        inner::Experiment {
            id: self.id.clone(),
            origin: self.origin.clone(),
            file: self.file.to_inner_with(&self.whole_file),
            xs: self.xs.clone(),
            ys: self.ys.clone(),
            points: self.points.iter().map(Point::to_inner).collect(),
            below: self.below.as_ref().map(|below| Box::new(Experiment::to_inner(below))),
            entries: self.entries.clone(),
            additions: self.additions.clone(),
        }
    }

    /// Reads an experiment file. `seeds` replaces the seeds in the file.
    ///
    /// # Errors
    /// Returns an error if the file or the scenario of one of its points is invalid.
    pub fn read(entries: &[Entry], path: &Path, seeds: Option<SeedRange>) -> Result<Self, ScenarioError> {
        inner::Experiment::of(&all_to_inner(entries), Strict::read(path)?, seeds).map(Experiment::from_inner)
    }

    /// Creates an experiment from a file that was already parsed.
    ///
    /// # Errors
    /// Returns an error if the file or the scenario of one of its points is invalid.
    pub fn of(
        entries: &[Entry],
        strict: Strict<ExperimentFile>,
        seeds: Option<SeedRange>,
    ) -> Result<Self, ScenarioError> {
        let strict = Strict { file: strict.file.to_inner(), origin: strict.origin, text: strict.text };
        inner::Experiment::of(&all_to_inner(entries), strict, seeds).map(Experiment::from_inner)
    }

    /// Returns the experiments of all plots, from top to bottom.
    pub fn plots(&self) -> impl Iterator<Item = &Experiment> {
        std::iter::successors(Some(self), |plot| plot.below.as_deref())
    }

    /// Returns the number of nodes in the scenario of a point.
    pub fn nodes(&self, point: &Point) -> u32 {
        point.ready.scenario().file.nodes
    }

    /// Returns the scenario of a point with the nodes that a seed chooses; `None` if the seed chooses none.
    ///
    /// # Errors
    /// Returns an error if the scenario is invalid with these nodes, although it was valid with those of the first
    /// seed.
    pub fn with_drawn(&self, point: &Point, seed: u64) -> Result<Option<Box<dyn Runnable>>, String> {
        Ok(self.to_inner().with_drawn(&point.to_inner(), seed)?.map(released))
    }
}

/// The measurements of an experiment.
#[derive(Clone, Debug, PartialEq)]
pub struct Measured {
    /// For each point, one sample per seed.
    pub samples: Vec<Vec<Sample>>,
    /// The measurements of the second plot.
    pub below: Option<Box<Measured>>,
}

convert_struct!(Measured = inner::Measured { samples; below; latencies, violated });

impl Measured {
    /// Returns the measurements of all plots, from top to bottom.
    pub fn plots(&self) -> impl Iterator<Item = &Measured> {
        std::iter::successors(Some(self), |plot| plot.below.as_deref())
    }
}

/// The samples of finished points. They are kept in a file until the experiment is complete.
#[derive(Debug)]
pub struct Checkpoint(inner::Checkpoint);

impl Checkpoint {
    /// Reads the samples in a file, if the file exists. Without the identity of the program, no samples are found or
    /// saved.
    ///
    /// # Errors
    /// Returns an error if the path is not a regular file, or if the file cannot be read.
    pub fn in_file(path: &Path, program: Option<Identity>) -> Result<Self, String> {
        inner::Checkpoint::in_file(path, program).map(Checkpoint)
    }

    /// Creates a checkpoint that saves nothing.
    pub fn disabled() -> Self {
        Checkpoint(inner::Checkpoint::disabled())
    }

    /// Returns the path of the file, if it contains samples and exists. Another process may have finished the same
    /// experiment and removed it.
    pub fn path(&self) -> Option<&Path> {
        self.0.path()
    }

    /// Returns the samples of a point, if the same program has already measured all of them.
    pub fn get(&self, experiment: &Experiment, point: &Point) -> Option<Vec<Sample>> {
        self.0.get(&experiment.to_inner(), &point.to_inner())
    }

    /// Saves the samples of a point.
    ///
    /// # Errors
    /// Returns a message with the path and the reason if the file cannot be written.
    pub fn keep(&mut self, experiment: &Experiment, point: &Point, samples: &[Sample]) -> Result<(), String> {
        self.0.keep(&experiment.to_inner(), &point.to_inner(), samples)
    }

    /// Removes the file after the experiment is complete and its results are written.
    pub fn done(self) {
        self.0.done()
    }

    #[deprecated = "use `disabled`"]
    #[doc(hidden)]
    pub fn nowhere() -> Self {
        Self::disabled()
    }
}

/// The reason why an experiment ended without a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unmeasured {
    /// The user interrupted it after some of all points. Contains both numbers.
    Interrupted(usize, usize),
    /// A run failed although the protocol should be correct, or was undecided. Of all failures at its point, this is
    /// the one with the lowest seed.
    Wrong(String),
    /// A file could not be written, or another operation of the system failed.
    Failed(String),
}

impl Unmeasured {
    pub(super) fn from_inner(inner: inner::Unmeasured) -> Self {
        match inner {
            inner::Unmeasured::Interrupted(done, all) => Unmeasured::Interrupted(done, all),
            inner::Unmeasured::Wrong(why) | inner::Unmeasured::Undecided(why) => Unmeasured::Wrong(why),
            inner::Unmeasured::Failed(why) => Unmeasured::Failed(why),
        }
    }
}

/// Runs every point from every seed on `jobs` workers. Calls `progress` with the numbers of finished and of all runs.
///
/// # Errors
/// Returns an error after an interrupt. Also returns an error if a run violates an invariant, unless the metric
/// measures violations.
pub fn measure(
    experiment: &Experiment,
    kept: &mut Checkpoint,
    jobs: usize,
    interrupted: &AtomicBool,
    progress: impl FnMut(u64, u64),
) -> Result<Measured, Unmeasured> {
    inner::measure(&experiment.to_inner(), &mut kept.0, jobs, interrupted, progress)
        .map(Released::from_inner)
        .map_err(Unmeasured::from_inner)
}

/// Returns the scenario and the seed of the run that has stopped [`measure`]; `None` if no run has.
pub fn failed_run(experiment: &Experiment, kept: &Checkpoint) -> Option<(String, u64)> {
    inner::failed_run(&experiment.to_inner(), &kept.0)
}

/// Runs the first seed for a timeline.
///
/// # Errors
/// Returns an error after an interrupt, or if the run violates an invariant.
pub fn timeline(experiment: &Experiment) -> Result<Finished, Unmeasured> {
    inner::timeline(&experiment.to_inner()).map(Released::from_inner).map_err(Unmeasured::from_inner)
}

/// Returns the bounds of an experiment. Points of a series share a bound if they have the same number of runs and the
/// same type of result: nothing, everything, or another constant value.
pub fn bounds(experiment: &Experiment, measured: &Measured) -> Vec<Bound> {
    inner::bounds(&experiment.to_inner(), &measured.to_inner())
}

/// Returns a sentence for each limit of the samples, for all plots.
pub fn caveats(experiment: &Experiment, measured: &Measured) -> Vec<String> {
    inner::caveats(&experiment.to_inner(), &measured.to_inner())
}

/// Runs each control with the seeds of the experiment, and compares its samples with `measured`.
///
/// # Errors
/// Returns an error for the same reasons as [`measure()`].
pub fn controls(
    experiment: &Experiment,
    measured: &Measured,
    jobs: usize,
    interrupted: &AtomicBool,
) -> Result<Vec<ControlFinding>, Unmeasured> {
    inner::controls(&experiment.to_inner(), &measured.to_inner(), jobs, interrupted).map_err(Unmeasured::from_inner)
}

/// Returns the values to draw, sorted by series, then by x, then by y.
pub fn drawn(experiment: &Experiment, measured: &Measured) -> Vec<Drawn> {
    inner::drawn(&experiment.to_inner(), &measured.to_inner())
}

/// Returns the prediction of a law at the position of a value.
pub fn law_at(experiment: &Experiment, line: &LawLine, drawn: &Drawn) -> Option<f64> {
    inner::law_at(&experiment.to_inner(), line, drawn)
}

/// Compares the laws of all plots with the samples.
pub fn findings(experiment: &Experiment, measured: &Measured) -> Vec<Finding> {
    inner::findings(&experiment.to_inner(), &measured.to_inner())
}

/// Compares the laws of the uppermost plot with the samples.
pub fn findings_of_plot(experiment: &Experiment, measured: &Measured) -> Vec<Finding> {
    inner::findings_of_plot(&experiment.to_inner(), &measured.to_inner())
}

/// Compares all laws with the values alone.
#[deprecated = "use `findings`, which also sees single runs that contradict `exactly` or a cliff"]
pub fn judge(experiment: &Experiment, numbers: &[Drawn]) -> Vec<Finding> {
    inner::compare(&experiment.to_inner(), numbers, &[])
}
