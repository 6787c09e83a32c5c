//! Reports for people, as they appear in a terminal. Most modules belong to one command.

pub mod bugs;
pub mod claims;
pub mod compare;
pub mod crash_points;
pub mod experiment;
pub mod explored;
pub mod hunt;
pub mod likelihood;
#[cfg(feature = "charts")]
pub mod nines;
pub mod places;
pub mod problems;
pub mod profiled;
pub mod properties;
pub mod requests;
pub mod run;
pub mod schedule;
pub mod steps;
pub mod sweep;
pub mod table;
pub(crate) mod told;
pub mod trace;
pub mod twice;
pub(crate) mod unplayable;
pub mod vocabulary;
