//! Pictures of the distribution of samples: cumulative curves and histograms.

use crate::chart::compose::around;
use crate::chart::picture::{Entry, Layer, Look, Panel, Picture, Ruler, Stroke};
use crate::chart::scale::{linear, logarithm, percent, short};
use crate::chart::series::look_of;
use splitbrain_core::compact::CompactSort;
use splitbrain_core::spec::measure::Sample;
use splitbrain_experiment::{ChartKind, Experiment, Measured, value_of};

/// The number of bars in a histogram.
const BARS: usize = 24;

/// Returns the samples of a series in ascending order, in the unit of the chart. Leaves out unfinished runs.
pub fn sorted(experiment: &Experiment, measured: &Measured, series: usize) -> Vec<f64> {
    let mine = experiment.points.iter().zip(&measured.samples).filter(|(point, _)| point.series == series);
    let mut values: Vec<f64> = mine
        .flat_map(|(_, samples)| samples)
        .filter(|sample| !matches!(sample, Sample::AtLeast(_)))
        .filter_map(|sample| Some(experiment.file.shown(value_of(*sample)?)))
        .collect();
    values.compact_sort_by(f64::total_cmp);
    values
}

/// Returns the number of runs in a series, including those without a sample.
pub fn runs(experiment: &Experiment, measured: &Measured, series: usize) -> usize {
    let mine = experiment.points.iter().zip(&measured.samples).filter(|(point, _)| point.series == series);
    mine.map(|(_, samples)| samples.len()).sum()
}

/// Returns the picture of a histogram or of cumulative curves.
pub fn distribution(experiment: &Experiment, measured: &Measured) -> Picture {
    let by_series: Vec<Vec<f64>> =
        (0..experiment.file.series.len()).map(|series| sorted(experiment, measured, series)).collect();
    match experiment.file.chart {
        ChartKind::Histogram => histogram(experiment, &by_series),
        _ => cumulative(experiment, measured, &by_series),
    }
}

fn cumulative(experiment: &Experiment, measured: &Measured, by_series: &[Vec<f64>]) -> Picture {
    let all = || by_series.iter().flatten().copied();
    let (lowest, highest) = (all().fold(f64::MAX, f64::min), all().fold(0.0, f64::max));
    // Times that span more than an order of magnitude need a logarithmic axis.
    let log = lowest > 0.0 && lowest < f64::MAX && highest > 10.0 * lowest;
    let on_axis = |value: f64| if log { logarithm(value) } else { value };
    let x = if log {
        around(experiment.file.measured_title(), lowest, highest, short)
    } else {
        linear(experiment.file.measured_title(), highest, short)
    };
    let mut layers = Vec::new();
    let mut legend = Vec::new();
    for (series, values) in by_series.iter().enumerate() {
        let (colour, mark) = look_of(series);
        // Runs without a sample count too, so the line may end below 100 %.
        let count = runs(experiment, measured, series) as f64;
        let mut line = Vec::new();
        let mut share = 0.0;
        for (place, value) in values.iter().enumerate() {
            // Steps that are smaller than the line is wide would only fray it.
            let is_wide = line.last().is_none_or(|(before, _)| on_axis(*value) - before > 0.01 * (x.high - x.low));
            line.extend(is_wide.then_some((on_axis(*value), share)));
            share = (place + 1) as f64 / count;
            if is_wide || place + 1 == values.len() || line.last().is_some_and(|(_, below)| share - below >= 0.01) {
                line.push((on_axis(*value), share));
            }
        }
        line.push((x.high, share));
        if values.is_empty() {
            line.insert(0, (x.low, share));
        }
        // Marks at 25, 50 and 75 % distinguish the lines without colours.
        let at = |percent: usize| {
            let rank = (count as usize * percent).div_ceil(100).max(1) - 1;
            values.get(rank).map(|value| (on_axis(*value), (rank + 1) as f64 / count))
        };
        layers.push(Layer::Line(line, colour, Stroke::Solid));
        layers.push(Layer::Marks([25, 50, 75].into_iter().filter_map(at).collect(), colour, mark));
        let mut name = experiment.file.series[series].name.clone();
        if let Some(median) = values.get((count as usize).saturating_sub(1) / 2) {
            name += &format!(": median {}", short(*median));
        }
        if share < 1.0 {
            let mine = experiment.points.iter().zip(&measured.samples).filter(|(point, _)| point.series == series);
            let is_unfinished =
                mine.flat_map(|(_, samples)| samples).any(|sample| matches!(sample, Sample::AtLeast(_)));
            name += &format!(
                " ({} in {} of the runs)",
                if is_unfinished { "no end" } else { "no value" },
                percent(1.0 - share)
            );
        }
        legend.push(Entry { name, colour, sample: Look::Line(Stroke::Solid, Some(mark)) });
    }
    let y = linear("share of the runs".to_owned(), 1.0, percent);
    Picture::stacked(&experiment.file.question, x, vec![Panel { y, layers }], legend)
}

fn histogram(experiment: &Experiment, by_series: &[Vec<f64>]) -> Picture {
    let highest = by_series.iter().flatten().copied().fold(0.0, f64::max);
    let x = linear(experiment.file.measured_title(), highest, short);
    let width = (x.high - x.low) / BARS as f64;
    let mut layers = Vec::new();
    let mut legend = Vec::new();
    let mut most = 0.0;
    for (series, values) in by_series.iter().enumerate() {
        let (colour, _) = look_of(series);
        let mut counts = [0u32; BARS];
        for value in values {
            counts[((value / width) as usize).min(BARS - 1)] += 1;
        }
        for (place, count) in counts.iter().enumerate().filter(|(_, count)| **count > 0) {
            let left = place as f64 * width;
            layers.push(Layer::Field((left, 0.0), (left + width, f64::from(*count)), colour, 50));
            most = f64::max(most, f64::from(*count));
        }
        let name = experiment.file.series[series].name.clone();
        legend.push(Entry { name, colour, sample: Look::Field(50) });
    }
    let y: Ruler = linear("runs".to_owned(), most, short);
    Picture::stacked(&experiment.file.question, x, vec![Panel { y, layers }], legend)
}
