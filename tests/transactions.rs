//! Tests the checker for transactions: named anomalies, comparison with brute force, simulated stores, mutated
//! histories, and long histories.

#[path = "transactions/brute.rs"]
mod brute;
#[path = "transactions/every_model.rs"]
mod every_model;
#[path = "transactions/formats.rs"]
mod formats;
#[path = "transactions/mutations.rs"]
mod mutations;
#[path = "transactions/named.rs"]
mod named;
#[path = "transactions/pace.rs"]
mod pace;
#[path = "transactions/stores.rs"]
mod stores;
#[path = "transactions/text.rs"]
mod text;
