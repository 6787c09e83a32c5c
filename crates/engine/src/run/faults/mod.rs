//! Carries out the faults that [`crate::faults`] declares and plans.

pub mod blockade;
pub mod crashes;
mod damage;
pub mod degrades;
mod guests;
mod inject;
pub mod lasting;
mod link_faults;
pub mod machines;
pub mod members;
mod refit;
mod repairs;
pub mod targets;
