//! Reports on runs for people and programs. Reports only format what traces and summaries contain.

pub mod account;
pub mod bugs;
pub mod cause;
pub mod causes;
#[cfg(feature = "charts")]
pub mod chart;
pub mod charted;
pub mod check;
pub mod checker;
pub mod claims;
pub mod compare;
pub mod consistency;
pub mod correction;
pub mod crash_points;
mod earlier;
pub mod examined;
pub mod explored;
pub mod export;
pub mod failure;
pub mod hunt;
pub mod json;
pub mod junit;
pub mod lost_bytes;
pub mod measured;
#[cfg(feature = "charts")]
pub mod nines;
pub mod page;
pub mod places;
mod power_failures;
pub mod problems;
pub mod profiled;
pub mod properties;
mod repeats;
pub mod requests;
pub mod run;
pub mod scenario;
pub mod selection;
pub mod shrunk;
pub mod story;
pub mod sweep;
pub mod table;
pub mod told;
pub mod trace;
pub mod transactions;
pub mod twice;
mod unplayable;
pub mod why;
