//! Makes a failing run small, so that a person can understand it.
//!
//! The run becomes a schedule, which loses one group of steps after another (delta debugging, Zeller & Hildebrandt
//! 2002). The settings, nodes and clients then follow from the steps that remain. A change is kept only if the same
//! check still fails for the same reason.
//!
//! No schedule repeats a failure that depends on time. Its scenario is simplified instead: fewer faults, nodes, clients
//! and operations, a shorter run, default settings.
//!
//! The steps of real servers are too many and too slow for that. Their runs become a list of faults and operations at
//! fixed times instead, which is reduced in the same way.
//!
//! In the end, no single step can be removed. The result does not depend on the number of worker threads.

mod changes;
mod derived;
mod in_place;
mod needed;
mod reason;
mod schedule;
mod settings;
mod smallest;
mod stall;
mod steps;
mod timed;
mod words;

pub use in_place::{Needed, needed_steps};
pub use needed::{Part, parts};
pub use reason::Reason;
pub(crate) use reason::{DETERMINISM, KEEPS_RUNNING, STALLED};
pub use schedule::{Phase, SHORT, Schedule, smallest_schedule};
pub use settings::{Failure, Load, alternatives, first_failure, freeze_faults, shrink_settings};
pub use smallest::{Form, Stage, smallest_form};
pub use steps::{Fails, Remaining, shrink_steps};
pub use timed::shrink_timed;
pub use words::{Words, plain_words};
