//! The availability of a cluster as a share of the time.

use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::observe::requests::Requests;

/// The requests of one run under an open load. Each stands for an equal part of the time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Availability(pub(super) Requests);

impl Availability {
    /// Returns the time within which a request had to succeed.
    pub fn deadline(&self) -> Nanos {
        self.0.deadline
    }

    /// Returns the time that was measured from `from` on.
    pub fn measured(&self, from: Nanos) -> Nanos {
        self.0.window.end.saturating_sub(from.max(self.0.window.start))
    }

    /// Returns the part of this time in which requests did not succeed.
    pub fn downtime(&self, from: Nanos) -> Nanos {
        let good = self.0.clone().since(from).availability();
        let down = u128::from(self.measured(from).0) * u128::from(good.whole - good.part);
        Nanos(down.checked_div(good.whole.into()).unwrap_or(0) as u64)
    }

    /// Returns the available share of the time from `from` on.
    pub fn sample(&self, from: Nanos) -> Sample {
        match self.measured(from) {
            Nanos::ZERO => Sample::Nothing,
            all => Sample::Share((all - self.downtime(from)).0, all.0),
        }
    }
}
