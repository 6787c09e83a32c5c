//! Results that were the same in all runs, and how often further runs could still differ.

use crate::estimate::are_equal;
use crate::interval::of_share;
use crate::load::Experiment;
use crate::measure::Measured;
use splitbrain_core::spec::measure::Sample;

/// Points of a series at which all runs gave the same result.
#[derive(Clone, Debug, PartialEq)]
pub struct Bound {
    /// The name of the series in the legend.
    pub series: String,
    /// The result of all runs.
    pub sample: Sample,
    /// The number of runs at each point.
    pub runs: usize,
    /// The number of points.
    pub points: usize,
    /// The largest share of runs that may give another result, at the confidence level of all intervals, 99.9 %.
    pub most: f64,
}

/// Returns the bounds of an experiment. Points of a series share a bound if they have the same number of runs and the
/// same type of result: nothing, everything, or another constant value.
pub fn bounds(experiment: &Experiment, measured: &Measured) -> Vec<Bound> {
    let mut bounds: Vec<Bound> = Vec::new();
    for (point, samples) in experiment.points.iter().zip(&measured.samples) {
        let found: Vec<Sample> = samples.iter().copied().filter(|sample| *sample != Sample::Nothing).collect();
        let Some(first) = found.first().map(|sample| plain(*sample)).filter(|_| are_equal(&found)) else { continue };
        let (series, runs) = (&experiment.file.series[point.series].name, found.len());
        let same =
            |bound: &&mut Bound| bound.series == *series && bound.runs == runs && kind(bound.sample) == kind(first);
        match bounds.iter_mut().find(same) {
            Some(bound) => bound.points += 1,
            None => {
                let (_, most) = of_share(0, runs);
                bounds.push(Bound { series: series.clone(), sample: first, runs, points: 1, most });
            }
        }
    }
    bounds
}

/// Replaces 0 of any number by 0 of 1, and all of any number by 1 of 1.
fn plain(sample: Sample) -> Sample {
    match sample {
        Sample::Share(0, _) => Sample::Share(0, 1),
        Sample::Share(of, all) if of == all => Sample::Share(1, 1),
        other => other,
    }
}

/// Returns the same number for samples that one sentence can describe.
fn kind(sample: Sample) -> u8 {
    match sample {
        Sample::Outcome(false) => 0,
        Sample::Outcome(true) => 1,
        Sample::Share(0, 1) => 2,
        Sample::Share(1, 1) => 3,
        Sample::Share(..) | Sample::Ratio(..) | Sample::Amount(_) | Sample::AtLeast(_) | Sample::Nothing => 4,
    }
}
