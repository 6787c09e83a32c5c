//! Building blocks that several protocols share. They know neither the protocols nor the engine.

pub use splitbrain_base::parts::*;
pub use splitbrain_commit::parts::{attempts, locks, participant, resource, transaction_requests};
pub use splitbrain_locks::parts::critical_section;
pub use splitbrain_placement::parts::{placement, register};
pub use splitbrain_stores::parts::dotted;

#[deprecated = "use `transaction_requests`"]
#[doc(hidden)]
pub mod intake {
    use crate::spec::atomic_commit::{Op, Site, Value};
    use std::collections::BTreeMap;

    pub use super::transaction_requests::TransactionRequests as Intake;

    pub fn gather(op: &Op, sites: u32, read: &BTreeMap<Site, Vec<Value>>) -> Vec<Value> {
        super::transaction_requests::gather(op, sites, &read.clone().into_iter().collect())
    }
}
