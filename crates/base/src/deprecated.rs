//! Former modules of `consistency`. Their items have moved to a higher layer.

#[deprecated = "use `spec::atomic_commit::strict_serializable`"]
#[doc(hidden)]
pub mod committed {
    pub use crate::spec::atomic_commit::strict_serializable::{OfTransactions, strict_serializable};
}

#[deprecated = "use `spec::store::regular`"]
#[doc(hidden)]
pub mod regular {
    pub use crate::spec::store::regular::{Regularity, regular};
}

#[deprecated = "use `spec::store::linearizable`"]
#[doc(hidden)]
pub mod stores {
    pub use crate::spec::history_check::Failure as Broken;
    pub use crate::spec::store::linearizable::{OnStore, linearizable};
}
