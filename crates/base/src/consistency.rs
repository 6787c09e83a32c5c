//! Consistency models and the histories that are checked against them. These checks use only what clients
//! observed, so a protocol cannot deceive them.
//!
//! [`splitbrain_consistency`](mod@splitbrain_consistency) has the details.

#[doc(hidden)]
pub use crate::v1::former_names::consistency::*;
#[cfg(feature = "formats")]
pub use splitbrain_consistency::format;
pub use splitbrain_consistency::{answers, counts, history, linearizable, order, pairing, transactions, weak};

/// Workloads of Jepsen and Maelstrom whose histories can be checked without a search for an order.
///
/// [`splitbrain_consistency::workloads`](mod@splitbrain_consistency::workloads) has the details.
pub mod workloads {
    pub use crate::v1::workload::Workload;
    pub use splitbrain_consistency::workloads::{FINAL_READ, Finding, Options, Report};
}
