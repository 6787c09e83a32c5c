//! The execution of a run from its first event to its result, on simulated time or by a schedule.

mod client_actions;
mod event;
mod event_loop;
mod faults;
mod inbox;
pub mod interrupt;
mod livelock;
mod phases;
pub(crate) mod queue;
pub mod schedule;
pub mod scripted;
pub mod setup;
mod stability;
pub mod subset;
pub mod timed;
mod transport;
