//! Pictures of the distribution of samples: cumulative curves and histograms.

use crate::chart::compose::around;
use crate::chart::picture::{Entry, Layer, Look, Panel, Picture, Ruler, Stroke};
use crate::chart::scale::{linear, logarithm, percent, short};
use crate::chart::series::look_of;
use crate::text::experiment::amounts::{bare, with_unit};
use crate::text::experiment::dot::Plot;
use crate::text::experiment::population::Population;
use splitbrain_core::values::percentile;
use splitbrain_experiment::ChartKind;

/// The number of bars in a histogram.
const BARS: usize = 24;
const BAND_STEPS: u32 = 200;

/// Returns the picture of a histogram or of cumulative curves.
pub fn distribution(plot: &Plot<'_>) -> Picture {
    let populations = Population::all(plot);
    match plot.experiment.file.chart {
        ChartKind::Histogram => histogram(plot, &populations),
        _ => cumulative(plot, &populations),
    }
}

/// Returns what the values are values of.
fn members(populations: &[(usize, Population)]) -> &'static str {
    populations.first().map_or("runs", |(_, population)| population.members)
}

fn cumulative(plot: &Plot<'_>, populations: &[(usize, Population)]) -> Picture {
    let experiment = plot.experiment;
    let show = |value: f64| bare(&experiment.file, value);
    let all = || populations.iter().flat_map(|(_, population)| &population.values).copied();
    let (lowest, highest) = (all().fold(f64::MAX, f64::min), all().fold(0.0, f64::max));
    // Times that span more than an order of magnitude need a logarithmic axis.
    let log = lowest > 0.0 && lowest < f64::MAX && highest > 10.0 * lowest;
    let on_axis = |value: f64| if log { logarithm(value) } else { value };
    let x = if log {
        around(experiment.file.measured_title(), lowest, highest, show)
    } else {
        linear(experiment.file.measured_title(), highest, show)
    };
    let mut layers = Vec::new();
    let mut legend = Vec::new();
    for (series, population) in populations {
        let ((colour, mark), values) = (look_of(*series), &population.values);
        // Members without a value count too, so the line may end below 100 %.
        let count = population.size as f64;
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
        let at = |percent: u64| {
            let rank = percentile::rank(count as u64, percent);
            values.get(rank as usize - 1).map(|value| (on_axis(*value), rank as f64 / count))
        };
        layers.splice(0..0, band(population, &x, log).map(|band| Layer::Band(band, colour)));
        layers.push(Layer::Line(line, colour, Stroke::Solid));
        layers.push(Layer::Marks([25, 50, 75].into_iter().filter_map(at).collect(), colour, mark));
        let mut name = plot.labels[*series].clone();
        if let Some(median) = population.percentile(50) {
            name += &format!(", median {}", with_unit(&experiment.file, median));
        }
        if population.missing() > 0.0 {
            name +=
                &format!(" ({}: {} of the {})", population.instead, percent(population.missing()), population.members);
        }
        legend.push(Entry { name, colour, sample: Look::Line(Stroke::Solid, Some(mark)) });
    }
    let y = linear(format!("{} at or below the value", members(populations)), 1.0, percent);
    Picture::stacked(&experiment.file.question, x, vec![Panel { y, layers }], legend)
}

/// Returns the confidence band of a cumulative curve, if it has enough runs.
fn band(population: &Population, x: &Ruler, is_logarithmic: bool) -> Option<Vec<(f64, f64, f64)>> {
    let at_step = |step: u32| {
        let place = x.low + (x.high - x.low) * f64::from(step) / f64::from(BAND_STEPS);
        let (low, high) = population.interval(if is_logarithmic { libm::pow(10.0, place) } else { place })?;
        Some((place, low, high))
    };
    (0..=BAND_STEPS).map(at_step).collect()
}

fn histogram(plot: &Plot<'_>, populations: &[(usize, Population)]) -> Picture {
    let experiment = plot.experiment;
    let highest = populations.iter().flat_map(|(_, population)| &population.values).copied().fold(0.0, f64::max);
    let x = linear(experiment.file.measured_title(), highest, |value| bare(&experiment.file, value));
    let width = (x.high - x.low) / BARS as f64;
    let mut layers = Vec::new();
    let mut legend = Vec::new();
    let mut most = 0.0;
    for (series, Population { values, .. }) in populations {
        let (colour, _) = look_of(*series);
        let mut counts = [0u32; BARS];
        for value in values {
            counts[((value / width) as usize).min(BARS - 1)] += 1;
        }
        for (place, count) in counts.iter().enumerate().filter(|(_, count)| **count > 0) {
            let left = place as f64 * width;
            layers.push(Layer::Field((left, 0.0), (left + width, f64::from(*count)), colour, 50));
            most = f64::max(most, f64::from(*count));
        }
        let name = plot.labels[*series].clone();
        legend.push(Entry { name, colour, sample: Look::Field(50) });
    }
    let y: Ruler = linear(members(populations).to_owned(), most, short);
    Picture::stacked(&experiment.file.question, x, vec![Panel { y, layers }], legend)
}
