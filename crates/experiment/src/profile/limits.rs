//! The levels of a stress at which a protocol stops serving, and at which it stops being safe.

use super::{Gauge, Profile, ProfilePoint, ProfiledRun, Stress};

/// The lowest availability of a cluster that still serves.
pub const SERVING_MIN: f64 = 0.5;

/// The first points of a curve at which something goes wrong.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Limits<'p> {
    /// The availability over all runs is below [`SERVING_MIN`].
    pub stops_serving: Option<&'p ProfilePoint>,
    /// The availability of at least one run is.
    pub some_run_stops: Option<&'p ProfilePoint>,
    /// A run violates a check of safety, or else loses an acknowledged write.
    pub stops_being_safe: Option<(&'p ProfilePoint, &'p ProfiledRun)>,
    /// A run is undecided, so the other limits may be lower.
    pub undecided: Option<(&'p ProfilePoint, &'p ProfiledRun)>,
    /// No run has an availability, for example because all are unsafe. This is not a sign that the cluster serves.
    pub unmeasured: Option<&'p ProfilePoint>,
    /// Whether a fault has changed anything in any run. A protocol without disks does not notice slow ones.
    pub is_affected: bool,
    /// The highest level.
    pub highest: u64,
}

impl Profile {
    /// Returns the limits of a subject under a stress.
    pub fn limits(&self, subject: usize, stress: Stress) -> Limits<'_> {
        Limits::of(&Vec::from_iter(self.curve(subject, stress)))
    }
}

impl<'p> Limits<'p> {
    /// Finds the limits on a curve of points.
    pub fn of(points: &[&'p ProfilePoint]) -> Self {
        let curve = || points.iter().copied();
        let is_low = |availability: Option<f64>| availability.is_some_and(|share| share < SERVING_MIN);
        Limits {
            stops_serving: curve().find(|point| is_low(point.estimate(Gauge::Availability).map(|found| found.value))),
            some_run_stops: curve().find(|point| is_low(point.worst(Gauge::Availability).map(|(_, value)| value))),
            stops_being_safe: curve().find_map(|point| Some((point, unsafe_run(point)?))),
            undecided: curve().find_map(|point| Some((point, point.runs.iter().find(|run| run.is_undecided)?))),
            unmeasured: curve().find(|point| point.estimate(Gauge::Availability).is_none()),
            is_affected: curve().flat_map(|point| &point.runs).any(|run| run.is_affected),
            highest: curve().map(|point| point.level).max().unwrap_or(0),
        }
    }
}

fn unsafe_run(point: &ProfilePoint) -> Option<&ProfiledRun> {
    let mut worst = [Gauge::Violations, Gauge::LostWrites].into_iter().filter_map(|gauge| point.worst(gauge));
    worst.find(|(_, value)| *value > 0.0).map(|(run, _)| run)
}
