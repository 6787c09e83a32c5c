//! Tests the checkers of recorded histories against known verdicts and brute force.

mod linearizability;
mod transactions;
mod weak;
