//! The execution of a run from its first event to its result, on simulated time or by a schedule.
//!
//! | module | job |
//! |---|---|
//! | `timed`, `event_loop` | the parts of a timed run; the loop that hands each event to one of them |
//! | `world` | the simulated system, with `client_actions`, `inbox`, `stability` and `transport` |
//! | `faults` | the agenda of the faults, and their effects on the world |
//! | `nemesis` | the faults that a search adds while a run goes on |
//! | `phases` | recovery, read-back and the outcome |
//! | `limits`, `memory`, `livelock`, `interrupt` | the reasons to give up a run |
//! | `schedule`, `scripted`, `subset` | the format of schedules; playing one; playing a part of one |

mod client_actions;
mod event;
mod event_loop;
mod faults;
mod inbox;
pub mod interrupt;
mod limits;
mod livelock;
pub mod memory;
pub mod nemesis;
mod phases;
pub(crate) mod queue;
mod reachability;
pub mod schedule;
pub mod scripted;
pub mod setup;
mod stability;
pub mod subset;
pub mod timed;
mod transport;
mod world;

pub(crate) use event::{Event, FaultEvent, PendingCrash};
pub use faults::walk::Mark;
pub(crate) use {queue::Key, setup::Setup, timed::TimedRun, transport::TimedTransport, world::World};
