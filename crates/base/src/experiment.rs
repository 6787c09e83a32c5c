//! Experiments: one question about a system, answered by many runs.
//!
//! [`splitbrain_experiment`](mod@splitbrain_experiment) has the details.

#[expect(deprecated, reason = "earlier releases export it")]
pub use crate::v1::experiment::judge;
pub use crate::v1::experiment::{
    Checkpoint, Experiment, Measured, Point, Unmeasured, bounds, caveats, controls, drawn, failed_run, findings,
    findings_of_plot, law_at, measure, timeline,
};
pub use crate::v1::experiment_file::ExperimentFile;
#[doc(hidden)]
pub use crate::v1::former_names::experiment::*;
pub use crate::v1::metric::Metric;
pub use splitbrain_experiment::{
    Axis, Bound, ChartKind, ChartPoint, Claim, Control, ControlFinding, Direction, Drawn, DrawnNodes, Estimate,
    Evidence, Expectation, Finding, Identity, Law, LawLine, MetricInfo, Multiple, POINTS_MAX, PointAt, Sample, Series,
    Statistic, Truth, Unit, are_equal, caveats_of, estimate, general_metrics, is_lower_bound, may_differ, schema,
    value_of,
};

/// Profiles: how much of each kind of fault a protocol tolerates, measured without an experiment file.
///
/// [`splitbrain_experiment::profile`](mod@splitbrain_experiment::profile) has the details.
pub mod profile {
    pub use crate::v1::profile::{Profile, Subject};
    pub use splitbrain_experiment::profile::{Gauge, Limits, ProfilePoint, ProfiledRun, SERVING_MIN, Stress};
}
