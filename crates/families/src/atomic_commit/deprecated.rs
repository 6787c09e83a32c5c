//! Former names, for code that was written against an earlier release.

#[deprecated = "use `CommitOracle`"]
#[doc(hidden)]
pub type CommitLedger = super::CommitOracle;
