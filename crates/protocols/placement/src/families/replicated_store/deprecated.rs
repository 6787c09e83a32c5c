//! Former names, for code that was written against an earlier release.

#[deprecated = "use `StoreOracle`"]
#[doc(hidden)]
pub type StoreLedger = super::StoreOracle;
