//! Experiments: one question about a system, answered by many runs.
//!
//! An experiment file (`scenarios/charts/*.json`) contains a scenario, the values to vary in it (the axes and the
//! series), the seeds of each point, the metric, and the laws that theory predicts. [`Experiment::read`] creates the
//! scenarios of all points and checks them before the first run. [`measure()`] runs them, [`estimate()`] computes a
//! value with confidence intervals from the samples of a point, and [`judge()`] compares the values with the laws.
//!
//! Laws (`law.rs`) are computed from the position of a point alone and cannot see the measurement. All results depend
//! only on the file and the version. The samples are integers, and computations with them use only additions,
//! multiplications, divisions and square roots, which give the same bits on every platform.

mod bounds;
mod claim;
mod deprecated;
mod estimate;
mod file;
mod judge;
mod law;
mod load;
mod measurable;
mod measure;
mod metric;
mod resume;
mod schema;
mod testable;
mod vary;

pub use bounds::{Bound, bounds};
pub use claim::{Claim, Evidence, Truth};
#[doc(hidden)]
pub use deprecated::*;
pub use estimate::{Estimate, estimate, may_differ, quantile};
pub use file::{Axis, ChartKind, DrawnNodes, ExperimentFile, LawLine, Multiple, PointAt, Series, Statistic};
pub use judge::{Drawn, Finding, drawn, findings, judge, law_at};
pub use law::{ChartPoint, Direction, Expectation, Law};
pub use load::{Experiment, Point};
pub use measure::{Measured, Unmeasured, measure, timeline};
pub use metric::Metric;
pub use resume::{Checkpoint, Identity};
pub use schema::schema;
pub use splitbrain_core::spec::measure::{Sample, Unit};
