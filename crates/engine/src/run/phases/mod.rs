//! The phases after the faults, and the ways in which a run ends.

mod finish;
mod inspect;
mod losses;
mod overtime;
mod read_back;
mod recovery;
mod settle;

pub(super) use {losses::Losses, overtime::RegularTime, read_back::WorkloadEnd, recovery::Recovery, settle::Settled};
