//! The events of a trace in words, and packed for web pages.

pub mod packed;
pub mod row;
pub mod still;
pub mod words;
