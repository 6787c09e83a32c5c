//! Makes a failing run small, so that a person can understand it.
//!
//! There are two phases. The first changes the scenario: fewer faults, nodes, clients and operations, a shorter run,
//! default settings. The second repeats the smallest run as a schedule and removes one group of steps after another
//! (delta debugging, Zeller & Hildebrandt 2002). A change is kept only if the same check still fails for the same
//! reason.
//!
//! The steps of real servers are too many and too slow for that. Their runs become a list of faults and operations at
//! fixed times instead, which is reduced in the same way.
//!
//! In the end, no single step can be removed. The result does not depend on the number of worker threads.

mod in_place;
mod needed;
mod reason;
mod requests;
mod settings;
mod steps;
mod timed;

pub use in_place::{Needed, needed_steps};
pub use needed::{Part, parts};
pub use reason::Reason;
pub use settings::{Failure, Load, alternatives, first_failure, freeze_faults, shrink_settings};
pub use steps::{Fails, Remaining, shrink_steps};
pub use timed::shrink_timed;
