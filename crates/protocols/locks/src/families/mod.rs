//! The problems that the protocols of this crate solve, with their operations, facts and checks.

pub mod mutual_exclusion;
