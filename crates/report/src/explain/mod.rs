//! Analyses a failure: shrinks it, repeats it, and chooses the steps that explain it.

pub mod account;
pub(crate) mod correction;
pub(crate) mod earlier;
pub mod examined;
pub mod explanation;
pub mod happened_before;
pub mod lost_bytes;
pub(crate) mod power_failures;
pub(crate) mod repeats;
pub mod selection;
pub mod smallest;
