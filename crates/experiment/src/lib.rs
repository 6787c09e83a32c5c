//! Experiments: one question about a system, answered by many runs.
//!
//! An experiment file (`scenarios/charts/*.json`) contains a scenario, the values to vary in it (the axes and the
//! series), the seeds of each point, the metric, and the laws that theory predicts. [`Experiment::of`] creates the
//! scenarios of all points and checks them before the first run. [`measure()`] runs them, [`estimate()`] computes a
//! value with confidence intervals from the samples of a point, and [`findings()`] compares them with the laws.
//! A [`profile`] needs no such file.
//!
//! Laws (`law.rs`) are computed from the position of a point alone and cannot see the measurement. All results depend
//! only on the file and the version. The samples are integers, and computations with them use only basic operations and
//! the functions of `libm`, which give the same bits on every platform.

mod bounds;
mod caveat;
mod check;
mod chosen;
mod claim;
mod control;
mod defaults;
mod estimate;
mod file;
mod healthy;
mod interval;
mod judge;
mod law;
mod load;
mod load_in_words;
mod measurable;
mod measure;
mod needs;
mod pooled;
pub mod profile;
mod question;
mod readings;
mod recorded;
mod resume;
mod schema;
mod short;
mod statistic;
mod target;
mod testable;
mod unmeasured;
mod vacuous;
mod values;
mod vary;
mod wording;
mod workers;

pub use bounds::{Bound, bounds};
pub use caveat::{caveats, caveats_of};
pub use claim::{Claim, Evidence, Truth};
pub use control::{ControlFinding, controls};
pub use defaults::{USUAL_SEEDS, has_order};
pub use estimate::{Estimate, are_equal, estimate, is_lower_bound, may_differ, value_of};
pub use file::{
    Axis, ChartKind, Control, DrawnNodes, ExperimentFile, LawLine, Multiple, Plot, PointAt, Series, Statistic,
};
pub use interval::{RUNS_FOR_A_MEAN, of_ratio as interval_of_ratio, of_share as interval_of_share};
pub use judge::{Drawn, Finding, compare, drawn, findings, findings_of_plot, law_at};
pub use law::{ChartPoint, Direction, Expectation, Law};
pub use load::{Experiment, POINTS_MAX, Point};
pub use load_in_words::LoadInWords;
pub use measure::{Measured, counted_requests, failed_run, measure, timeline};
pub use question::{CRASHES, Question, Varied, short_text};
pub use recorded::Recorded;
pub use resume::{Checkpoint, Identity};
pub use schema::schema;
pub use short::{listed_values, text_of_value};
pub use splitbrain_core::spec::measure::{Sample, Unit};
pub use splitbrain_scenario::metric::{FamilyMetric, Metric, MetricInfo, general_metrics, read_metric};
pub use target::Target;
pub use unmeasured::Unmeasured;
pub use vacuous::{Vacuity, vacuities};
pub use values::{ValueKind, positions, range_in_millis};
pub use vary::second_meaning_at;
pub use wording::{labels_of_series, setting};
