//! The workloads of coordination services. [`Workload`](super::Workload) is released, and cannot get new variants.

use super::report::{Report, by_key, require_operations};
use super::{FINAL_READ, lease, watch};
use crate::history::{BadLine, History};

/// A further workload with a checker of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Service {
    /// Locks that expire, with fencing tokens.
    Lease,
    /// Streams of the changes of keys.
    Watch,
}

impl Service {
    /// All of them.
    pub const ALL: [Service; 2] = [Service::Lease, Service::Watch];

    /// Returns the name on the command line.
    pub const fn word(self) -> &'static str {
        match self {
            Service::Lease => "lease",
            Service::Watch => "watch",
        }
    }

    /// Returns the names of the operations. No other model has the first one.
    pub fn operations(self) -> &'static [&'static str] {
        match self {
            Service::Lease => &["renew", "acquire", "release"],
            Service::Watch => &["watch", "change", FINAL_READ],
        }
    }

    /// Returns the one that the operations suggest.
    pub fn of(history: &History) -> Option<Service> {
        Service::ALL.into_iter().find(|service| history.operations.iter().any(|one| one.f == service.operations()[0]))
    }

    /// Checks a history.
    ///
    /// # Errors
    /// Returns the first operation that the workload does not have, or whose value has the wrong form.
    pub fn check(self, history: &History) -> Result<Report, BadLine> {
        require_operations(history, self.word(), self.operations())?;
        let mut report = Report::default();
        match self {
            Service::Lease => {
                by_key(history).sorted().into_iter().try_for_each(|(_, all)| lease::check(all, &mut report))?
            }
            Service::Watch => watch::check(&history.operations.iter().enumerate().collect::<Vec<_>>(), &mut report)?,
        }
        Ok(report)
    }
}
