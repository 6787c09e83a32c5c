//! Checks recorded histories, and reports the verdicts.

pub mod checker;
pub mod consistency;
pub mod linearizability;
pub mod transactions;
