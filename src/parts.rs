//! Building blocks that several protocols share. They know neither the protocols nor the engine.

pub use splitbrain_base::parts::*;
pub use splitbrain_commit::parts::{attempts, locks, participant, resource, transaction_requests};
pub use splitbrain_locks::parts::critical_section;
pub use splitbrain_placement::parts::{placement, register};
pub use splitbrain_stores::parts::dotted;
