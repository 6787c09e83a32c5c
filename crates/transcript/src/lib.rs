//! What reports do for every event of a run. Unlike the other reports, this crate is optimised.
#![doc(hidden)]

pub mod packed;
pub mod row;
pub mod still;
pub mod words;
