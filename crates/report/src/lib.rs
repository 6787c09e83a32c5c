//! Reports on runs for people and programs. Reports only format: `splitbrain-explain` analyses a failure.

#[cfg(feature = "charts")]
pub mod chart;
pub mod files;
pub mod history;
pub mod page;
pub mod text;
