//! The released types that cannot grow, and every released item whose signature names one of them.
//!
//! The inside computes with its own types. An item in here converts its arguments, calls the inside, and converts the
//! result. No signature, field or variant in this folder may change. `tests/api` checks that.

mod adapter;
pub mod availability;
pub mod builder;
#[cfg(feature = "cli")]
pub mod chart_reports;
#[cfg(feature = "cli")]
pub mod cli;
pub mod clients;
pub mod convert;
pub mod event;
pub mod experiment;
pub mod experiment_file;
pub mod fault;
pub mod finished;
pub mod former_names;
pub mod hunt;
pub mod metric;
pub mod network;
pub mod overrides;
pub mod plan;
pub mod profile;
pub mod recording;
pub mod registry;
pub mod run;
#[cfg(feature = "cli")]
pub mod run_reports;
pub mod runnable;
pub mod scenario;
pub mod schedule;
pub mod search;
pub mod shrink;
pub mod simulation;
pub mod swarm;
#[cfg(feature = "cli")]
pub mod trace_reports;
pub mod workload;
