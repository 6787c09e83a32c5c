//! The values behind a distribution.

use crate::text::experiment::dot::Plot;
use splitbrain_core::values::percentile;
use splitbrain_engine::observe::requests::Latencies;
use splitbrain_experiment::{Sample, interval_of_ratio, value_of};

/// The values of one series.
#[derive(Clone, Debug)]
pub struct Population {
    /// The known values in ascending order, in the unit of the chart.
    pub values: Vec<f64>,
    /// The number of members, including those without a value.
    pub size: usize,
    /// What the members are, in the plural.
    pub members: &'static str,
    /// What a member without a value has instead.
    pub instead: &'static str,
    /// The sorted values and the number of members of each run.
    runs: Vec<(Vec<f64>, usize)>,
}

impl Population {
    /// Reads the values of a series. Nothing else in a distribution looks at the samples.
    pub fn of(plot: &Plot<'_>, series: usize) -> Population {
        let points = plot.experiment.points.iter().zip(&plot.measured.latencies);
        let runs: Vec<Latencies> =
            points.filter(|(point, _)| point.series == series).flat_map(|(_, runs)| runs.clone()).collect();
        if !runs.is_empty() {
            let all = Latencies::pooled(&runs);
            let shown =
                |some: &Latencies| some.sorted.iter().map(|time| plot.experiment.file.shown(*time as f64)).collect();
            let (values, runs) = (shown(&all), runs.iter().map(|run| (shown(run), run.count() as usize)).collect());
            return Population { values, size: all.count() as usize, members: "requests", instead: "no success", runs };
        }

        let points = plot.experiment.points.iter().zip(&plot.measured.samples);
        let of_series = points.filter(|(point, _)| point.series == series);
        let samples: Vec<Sample> = of_series.flat_map(|(_, samples)| samples).copied().collect();

        let is_unfinished = |sample: &Sample| matches!(sample, Sample::AtLeast(_));
        let finished = samples.iter().filter(|sample| !is_unfinished(sample));
        let mut values: Vec<f64> =
            finished.filter_map(|sample| Some(plot.experiment.file.shown(value_of(*sample)?))).collect();
        values.sort_by(f64::total_cmp);

        let instead = if samples.iter().any(is_unfinished) { "no end" } else { "no value" };
        let runs = (0..samples.len()).map(|run| (Vec::from_iter(values.get(run).copied()), 1)).collect();
        Population { values, size: samples.len(), members: "runs", instead, runs }
    }

    /// Returns the series that are not vacuous, each with its index.
    pub fn all(plot: &Plot<'_>) -> Vec<(usize, Population)> {
        let shown = (0..plot.is_vacuous.len()).filter(|series| !plot.is_vacuous[*series]);
        shown.map(|series| (series, Population::of(plot, series))).collect()
    }

    /// Returns the lowest value that a percentage of the members do not exceed; `None` if too many have no value.
    pub fn percentile(&self, percent: u64) -> Option<f64> {
        let rank = percentile::rank(self.size as u64, percent);
        self.values.get(rank as usize - 1).copied()
    }

    /// Returns the interval of the share of the members up to a value. It counts runs, because their requests share a
    /// leader or a coordinator.
    pub fn interval(&self, value: f64) -> Option<(f64, f64)> {
        let share =
            |(values, size): &(Vec<f64>, usize)| (values.partition_point(|one| *one <= value) as f64, *size as f64);
        interval_of_ratio(&Vec::from_iter(self.runs.iter().filter(|(_, size)| *size > 0).map(share)), 1.0)
    }

    /// Returns the share of the members that have no value.
    pub fn missing(&self) -> f64 {
        (self.size - self.values.len()) as f64 / self.size.max(1) as f64
    }
}
