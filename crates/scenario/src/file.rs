//! The sections of a scenario as types, and what follows from each alone.

pub(crate) mod delays;
pub(crate) mod expect;
pub mod failures;
pub(crate) mod network;
pub(crate) mod open_load;
pub(crate) mod regions;
pub(crate) mod scenario_file;
pub(crate) mod stamp;
