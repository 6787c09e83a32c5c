//! Runs the controls of an experiment. A chart that looks the same without its fault does not measure that fault.

use crate::estimate::{estimate, value_of};
use crate::file::{Control, ExperimentFile};
use crate::interval::is_lopsided;
use crate::judge::amount;
use crate::load::{Experiment, Point};
use crate::measure::{Measured, Reading, Samples, at_point};
use crate::unmeasured::Unmeasured;
use crate::workers::workers;
use splitbrain_core::spec::measure::Sample;
use splitbrain_scenario::Problem;

/// The smallest difference that counts as a change, as a share of the larger value.
const CHANGE_MIN: f64 = 0.05;

/// The result of a control.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ControlFinding {
    /// The name of the control.
    pub control: String,
    /// Whether it has changed the result of each of its series.
    pub changed: bool,
    /// An example of the change, or the series that have not changed.
    pub evidence: String,
}

/// Returns the errors in the controls of an experiment.
pub(super) fn problems(experiment: &Experiment) -> Vec<Problem> {
    let mut found = Vec::new();
    for (place, control) in experiment.file.controls.iter().enumerate() {
        let mut points =
            experiment.points.iter().filter(|point| control.is_about(&experiment.file.series[point.series].name));
        let why = if control.set.is_empty() {
            Some("found no change, expected at least one path with its value".to_owned())
        } else {
            points.find_map(|point| experiment.changed_points(point, &control.set).err())
        };
        found.extend(why.map(|why| Problem::at(format!("controls[{place}].set"), why)));
    }
    found
}

/// Runs each control with the seeds of the experiment, and compares its samples with `measured`.
///
/// # Errors
/// Returns an error for the same reasons as [`measure()`](crate::measure()).
pub fn controls(experiment: &Experiment, measured: &Measured, jobs: usize) -> Result<Vec<ControlFinding>, Unmeasured> {
    let pool = workers(jobs)?;
    controls_with(experiment, measured, &mut |points, _| pool.install(|| at_point(experiment, points)))
}

/// Returns the samples of a point that a control has changed; `None` after an interrupt. Also learns whether the point
/// is the next one of [`first_points`].
pub(crate) type Sampler<'s> = dyn FnMut(&[&Point], bool) -> Result<Option<Samples>, Unmeasured> + 's;

/// Returns the points that the controls need in any case: the last one of each of their series.
pub(crate) fn first_points(experiment: &Experiment) -> Vec<(&Control, &Point)> {
    let mut points = Vec::new();
    for control in &experiment.file.controls {
        for series in series_of(experiment, control) {
            points.extend(experiment.points.iter().rfind(|point| point.series == series).map(|point| (control, point)));
        }
    }
    points
}

fn series_of(experiment: &Experiment, control: &Control) -> impl Iterator<Item = usize> {
    let series = &experiment.file.series;
    (0..series.len()).filter(move |place| control.is_about(&series[*place].name))
}

/// Runs each control with the samples of `sampler`, and compares them with the measured ones.
pub(crate) fn controls_with(
    experiment: &Experiment,
    measured: &Measured,
    sampler: &mut Sampler,
) -> Result<Vec<ControlFinding>, Unmeasured> {
    let mut findings = Vec::new();
    for control in &experiment.file.controls {
        let (mut example, mut unchanged) = (None, Vec::new());
        for series in series_of(experiment, control) {
            match first_change(experiment, measured, control, series, sampler)? {
                Some(change) => example = example.or(Some(change)),
                None => unchanged.push(experiment.file.series[series].name.as_str()),
            }
        }

        let changed = unchanged.is_empty();
        let evidence =
            example.filter(|_| changed).unwrap_or_else(|| format!("no clear difference for {}", unchanged.join(", ")));
        findings.push(ControlFinding { control: control.name.clone(), changed, evidence });
    }
    Ok(findings)
}

/// Describes a point of a series that the control changes. It tries the last point first, where faults are harshest.
fn first_change(
    experiment: &Experiment,
    measured: &Measured,
    control: &Control,
    series: usize,
    sampler: &mut Sampler,
) -> Result<Option<String>, Unmeasured> {
    let count = experiment.points.len();
    let points = experiment.points.iter().enumerate().rev().filter(|(_, point)| point.series == series);
    for (tried, (place, point)) in points.enumerate() {
        let changed = experiment.changed_points(point, &control.set).map_err(Unmeasured::Failed)?;
        let found = sampler(&Vec::from_iter(&changed), tried == 0).map_err(|error| match error.of_run() {
            Some((verdict, why)) => Unmeasured::stopped_by(verdict, format!("control `{}`, {why}", control.name)),
            None => error,
        });
        let found = found?.ok_or(Unmeasured::Interrupted(count, count));

        for ((plot, before), after) in experiment.plots().zip(measured.plots()).zip(found?) {
            if let Some(change) =
                change(&plot.file, &before.samples[place], &Vec::from_iter(after.iter().map(Reading::sample)))
            {
                let (name, x) = (&experiment.file.series[series].name, &experiment.xs[point.x].1);
                let at = if x.is_empty() { String::new() } else { format!(" at {x}") };
                return Ok(Some(format!("{change} for {name}{at}")));
            }
        }
    }
    Ok(None)
}

/// Describes the difference between two sets of samples from the same seeds, if it is both large and systematic.
fn change(file: &ExperimentFile, before: &[Sample], after: &[Sample]) -> Option<String> {
    let [old, new] =
        [before, after].map(|samples| estimate(samples, file.statistic()).map(|found| file.shown(found.value)));
    let (old, new) = (old?, new?);

    // The sign test: if the control had no effect, a run would rise as often as fall.
    let (mut rises, mut falls) = (0, 0);
    for (one, other) in before.iter().zip(after) {
        let Some((one, other)) = value_of(*one).zip(value_of(*other)) else { continue };
        rises += usize::from(other > one);
        falls += usize::from(other < one);
    }
    let is_systematic = rises.max(falls) == before.len() || is_lopsided(rises.min(falls), rises + falls);

    let is_large = (new - old).abs() > CHANGE_MIN * old.max(new);
    if !is_systematic || !is_large {
        None
    } else if file.metric.finds_maximum() {
        // These samples are outcomes at one height of the y axis, and not the value that the chart shows.
        Some(format!("{:.0} % instead of {:.0} % of the runs complete in the worst case", new * 100.0, old * 100.0))
    } else {
        Some(format!("{} instead of {}", amount(file, new), amount(file, old)))
    }
}
