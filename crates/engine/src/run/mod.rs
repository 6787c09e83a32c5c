//! The execution of a run from its first event to its result, on simulated time or by a schedule.

pub(crate) mod blockade;
pub(crate) mod client_actions;
pub(crate) mod damage;
pub(crate) mod disturbance;
pub(crate) mod event;
pub(crate) mod event_loop;
pub(crate) mod failpoints;
mod finish;
mod guests;
pub(crate) mod inbox;
pub(crate) mod inject;
pub mod interrupt;
pub(crate) mod lasting;
mod link_faults;
pub(crate) mod livelock;
mod machines;
#[doc(hidden)]
pub mod probes;
pub(crate) mod queue;
pub(crate) mod read_back;
pub(crate) mod recorded;
pub(crate) mod refit;
mod repairs;
pub mod schedule;
pub mod scripted;
pub(crate) mod scripted_transport;
pub(crate) mod settle;
pub mod setup;
pub mod subset;
pub(crate) mod syncs;
pub(crate) mod targets;
pub mod timed;
pub(crate) mod transport;
