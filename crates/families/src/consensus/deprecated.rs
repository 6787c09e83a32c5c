//! Former names, for code that was written against an earlier release.

#[deprecated = "use `ConsensusOracle`"]
#[doc(hidden)]
pub type ConsensusLedger = super::ConsensusOracle;
