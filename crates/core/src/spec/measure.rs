//! Numbers that charts can measure in a run. Samples consist of integers, so they are the same on every platform.

use crate::node::{Family, Nanos};
use crate::spec::history::History;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The unit of a measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// A fraction from 0 to 1.
    Share,
    /// A time in nanoseconds. Charts show it in milliseconds.
    Time,
    /// A plain number.
    Number,
}

/// The result of measuring one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Sample {
    /// Whether something happened in the run.
    Outcome(bool),
    /// A part and the whole. The part is never larger than the whole.
    Share(u64, u64),
    /// A numerator and a denominator; the ratio may exceed 1.
    Ratio(u64, u64),
    /// A number, or a time in nanoseconds.
    Amount(u64),
    /// The run contains nothing to measure. For example, no operation was completed.
    Nothing,
    /// A lower bound of a time in nanoseconds, because the run ended first. For example, the cluster never recovered.
    AtLeast(u64),
}

/// The arguments of a measure.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Arguments {
    /// The number of nodes in the cluster.
    pub nodes: u32,
    /// The times that the experiment sets, by name.
    pub times: BTreeMap<String, Nanos>,
}

impl Arguments {
    /// Returns the time called `name`, or `None` if the experiment does not set it.
    pub fn time(&self, name: &str) -> Option<Nanos> {
        self.times.get(name).copied()
    }
}

/// The description of a measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MeasureInfo {
    /// The name in experiment files, in kebab-case.
    pub name: &'static str,
    /// A sentence that says what is measured.
    pub about: &'static str,
    /// The title of the axis in charts.
    pub title: &'static str,
    /// The unit of the result.
    pub unit: Unit,
    /// Whether charts show the square root of the mean of the samples. A standard deviation, for example, is the root
    /// of a variance.
    pub is_root: bool,
    /// The names of the times that an experiment may set.
    pub times: &'static [&'static str],
}

/// A measure that a family offers to charts. An experiment selects it by name, as in `"metric": { "stale-reads": {} }`.
#[derive(Clone, Copy)]
pub struct Measure<F: Family> {
    /// What it measures.
    pub info: MeasureInfo,
    /// Measures one run.
    pub sample: fn(&History<F>, &Arguments) -> Sample,
}
