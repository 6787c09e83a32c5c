//! Former names, for code that was written against an earlier release.

#[deprecated = "use `LogOracle`"]
#[doc(hidden)]
pub type LogLedger = super::LogOracle;
