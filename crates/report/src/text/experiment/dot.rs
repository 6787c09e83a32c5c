//! The values that pictures and tables show.

use crate::text::experiment::amounts::bare;
use splitbrain_experiment::{
    ChartKind, Drawn, Estimate, Experiment, Measured, Sample, Statistic, Unit, Vacuity, are_equal, drawn,
    labels_of_series,
};

/// A measured value as a picture shows it.
#[derive(Clone, Copy, Debug)]
pub struct Dot {
    /// The value.
    pub value: f64,
    /// The confidence interval, unless there is nothing to draw.
    pub interval: Option<(f64, f64)>,
    /// Whether the true value may be higher, because some runs ended before it was known or it is a maximum.
    pub is_lower_bound: bool,
}

impl Dot {
    /// If all runs had the same value, their interval only says how few they were. Drawn, it would suggest a spread
    /// that nobody has seen, so the report states it instead.
    pub fn of(found: Estimate, samples: &[Sample], is_lower_bound: bool) -> Dot {
        let interval = (found.sure && !are_equal(samples)).then_some(found.interval);
        Dot { value: found.value, interval, is_lower_bound }
    }

    /// Converts the numbers, for example to positions on an axis.
    pub fn map(self, convert: impl Fn(f64) -> f64) -> Dot {
        let interval = self.interval.map(|(low, high)| (convert(low), convert(high)));
        Dot { value: convert(self.value), interval, ..self }
    }

    /// Formats the value, with a sign if it is a lower bound.
    pub fn text(self, show: impl Fn(f64) -> String) -> String {
        format!("{}{}", if self.is_lower_bound { "≥ " } else { "" }, show(self.value))
    }

    /// Returns the lowest and the highest number that must be visible.
    pub fn ends(self) -> (f64, f64) {
        self.interval.unwrap_or((self.value, self.value))
    }
}

/// A position of a plot with its value.
#[derive(Clone, Copy, Debug)]
pub struct Shown {
    /// The position and the estimate.
    pub number: Drawn,
    /// The value; `None` if nothing was measured, or if the series is vacuous.
    pub dot: Option<Dot>,
    /// Whether there are several runs, and all gave the same result.
    pub is_unanimous: bool,
}

/// A plot with everything that it shows.
pub struct Plot<'a> {
    /// The experiment of this plot.
    pub experiment: &'a Experiment,
    /// Its samples.
    pub measured: &'a Measured,
    /// Its values, sorted by series, then by x, then by y.
    pub shown: Vec<Shown>,
    /// The name of each series, in words.
    pub labels: Vec<String>,
    /// For each series, whether it says nothing about the question.
    pub is_vacuous: Vec<bool>,
}

impl Plot<'_> {
    /// Returns whether it is a heat map with an interval in one of its fields.
    pub fn has_wide_intervals(&self) -> bool {
        self.experiment.file.chart == ChartKind::Heat && self.shown.iter().any(|it| self.wide_interval(it).is_some())
    }

    /// Formats the interval of a field in a heat map, if that is wider than a tenth of its value.
    pub fn wide_interval(&self, shown: &Shown) -> Option<String> {
        let (dot, file) = (shown.dot?, &self.experiment.file);
        let (low, high) = dot.interval.filter(|(low, high)| high - low > dot.value / 10.0)?;
        Some(match file.metric.unit() {
            Unit::Share => format!("({:.0}–{:.0} %)", low * 100.0, (high * 100.0).max(1.0)),
            _ => format!("({}–{})", bare(file, low), bare(file, high)),
        })
    }
}

/// Returns the plots from top to bottom. `numbers` are those of the first, and `hidden` has the indices of the series
/// that say nothing.
pub fn plots<'a>(
    experiment: &'a Experiment,
    measured: &'a Measured,
    numbers: &[Drawn],
    vacuities: &[Vacuity],
) -> Vec<Plot<'a>> {
    let labels = labels_of_series(experiment);
    let mut plots = Vec::new();
    for (experiment, measured) in experiment.plots().zip(measured.plots()) {
        let hides = |why: &Vacuity, series| why.series == series && why.plot.is_none_or(|plot| plot == plots.len());
        let is_hidden = |series| vacuities.iter().any(|why| hides(why, series));
        let is_vacuous = Vec::from_iter((0..experiment.file.series.len()).map(is_hidden));
        let numbers = if plots.is_empty() { numbers.to_vec() } else { drawn(experiment, measured) };
        let mut shown = Vec::new();
        for (place, number) in numbers.into_iter().enumerate() {
            // The values of `tolerated` come from several points.
            let samples = if experiment.file.metric.finds_maximum() { &[] } else { &measured.samples[place][..] };
            // Where runs differ, the worst of a few is not the worst that can happen.
            let are_amounts = samples.iter().any(|sample| matches!(sample, Sample::Amount(_)));
            let is_worst = experiment.file.statistic() == Statistic::Max && are_amounts && !are_equal(samples);
            let is_lower_bound = is_worst || !samples.is_empty() && measured.is_lower_bound(&experiment.file, place);
            let found = number.estimate.filter(|_| !is_vacuous[number.series]);
            let dot = found.map(|found| Dot::of(found, samples, is_lower_bound));
            shown.push(Shown { number, dot, is_unanimous: samples.len() > 1 && are_equal(samples) });
        }
        plots.push(Plot { experiment, measured, shown, labels: labels.clone(), is_vacuous: is_vacuous.clone() });
    }
    plots
}
