//! Reports for people, as they appear in a terminal. Most modules belong to one command.

pub mod account;
pub mod bugs;
pub mod claims;
pub mod compare;
pub mod crash_points;
mod earlier;
pub mod experiment;
pub mod explored;
pub mod hunt;
pub mod likelihood;
pub mod machines;
mod mistakes;
#[cfg(feature = "charts")]
pub mod nines;
pub mod places;
pub mod problems;
pub mod profiled;
pub mod properties;
pub mod requests;
pub mod run;
pub mod schedule;
pub mod selection;
pub mod smallest;
pub mod steps;
pub mod sweep;
pub mod table;
pub(crate) mod told;
pub mod trace;
pub mod twice;
pub(crate) mod unplayable;
pub mod vocabulary;
