//! Tests the checker for transactions: named anomalies, comparison with brute force, simulated stores, mutated
//! histories, and long histories.

mod brute;
mod every_model;
mod formats;
mod mutations;
mod named;
mod pace;
mod stores;
mod text;
