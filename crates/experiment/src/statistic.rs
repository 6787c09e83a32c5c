//! Chooses how the runs of a point are combined, if the experiment does not say.

use crate::Metric;
use crate::file::{ChartKind, ExperimentFile, Statistic};
use crate::law::Expectation;
use splitbrain_core::spec::measure::Unit;

impl ExperimentFile {
    /// Returns what an axis must add to the name of the metric, because a reader expects a typical run.
    pub fn suffix_of_statistic(&self) -> &'static str {
        let is_distribution = matches!(self.chart, ChartKind::Cumulative | ChartKind::Histogram);
        let is_worst = self.statistic() == Statistic::Max && self.metric.unit() != Unit::Share && !is_distribution;
        if is_worst && self.measured.is_none() { ", worst run" } else { "" }
    }

    /// Returns how the amounts of many runs are combined into one number. A median would hide whatever happens in less
    /// than half of the runs, such as the crash of the leader.
    pub fn statistic(&self) -> Statistic {
        match self.statistic {
            Some(statistic) => statistic,
            None if self.tests_theory() || self.pools().is_some() => Statistic::Median,
            None if self.metric.is_about_harm() => Statistic::Max,
            None => Statistic::Mean,
        }
    }

    /// Returns the percentile of the latency, if it is taken over all requests of all runs. [`Self::statistic`] then
    /// applies only where those requests are not at hand.
    pub fn pools(&self) -> Option<u64> {
        match self.metric {
            Metric::Latency { percentile } if self.statistic.is_none() && !self.tests_theory() => Some(percentile),
            _ => None,
        }
    }

    /// Returns whether the experiment has a control or a law that is tested. These are about the clients and the
    /// statistic that their author has chosen, and the median is the default of their format.
    pub(crate) fn tests_theory(&self) -> bool {
        let below = std::iter::successors(self.below.as_ref(), |plot| plot.below.as_deref());
        let mut laws = self.laws.iter().chain(below.flat_map(|plot| &plot.laws));
        self.is_below_theory || !self.controls.is_empty() || laws.any(|line| line.holds != Expectation::Reference)
    }
}
