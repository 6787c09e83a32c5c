//! Reports the verdicts on recorded histories.

pub mod consistency;
pub mod linearizability;
pub mod transactions;
