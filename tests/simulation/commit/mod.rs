//! Tests atomic commitment: crashes of the coordinator at every point of a transaction, and exhaustive search.

mod crash_points;
mod disk_budget;
mod search;
mod via_raft;
