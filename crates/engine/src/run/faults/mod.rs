//! Carries out the faults that [`crate::faults`] declares and plans.
//!
//! `agenda` knows when each fault occurs. `inject` begins and ends it, with the help of the module for its kind.

mod agenda;
mod blockade;
mod crashes;
mod degrades;
mod disks;
mod epoch;
mod guests;
mod inject;
mod lasting;
pub mod link_faults;
pub mod machines;
mod members;
pub mod node_faults;
mod repairs;
mod targets;
mod transfers;
pub mod walk;

pub(super) use {agenda::Agenda, crashes::Outage, inject::Injector};
pub(super) use {blockade::Blockade, degrades::Degrades, disks::Disks, lasting::Lasting};
pub(super) use {machines::Machines, members::Membership, targets::Targets};
