//! The phases after the faults, and the ways in which a run ends.

mod finish;
mod inspect;
pub mod losses;
mod read_back;
mod settle;
