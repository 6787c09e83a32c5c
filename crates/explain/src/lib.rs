//! Analyses a failure: shrinks it, repeats it with changes, and chooses the steps that explain it. All results are
//! data, which `splitbrain-report` formats.
//!
//! This code runs once per command, so unlike the searches that it calls, it is compiled without optimisation.

pub mod correction;
pub mod earlier;
pub mod examined;
pub mod explanation;
pub mod happened_before;
pub mod lost_bytes;
pub mod power_failures;
pub mod repeats;
pub mod smallest;
#[cfg(test)]
mod tests;
