//! Former names, for code that was written against an earlier release.

#[deprecated = "use `PlacementOracle`"]
#[doc(hidden)]
pub type PlacementLedger = super::PlacementOracle;

#[deprecated = "use `OwnershipSnapshot`"]
#[doc(hidden)]
pub type Census = super::OwnershipSnapshot;

#[doc(hidden)]
pub use super::ownership_snapshots as censuses;
