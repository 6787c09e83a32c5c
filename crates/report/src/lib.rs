//! Reports on runs for people and programs.

#[cfg(feature = "charts")]
pub mod chart;
pub mod explain;
pub mod files;
pub mod history;
pub mod page;
pub mod text;
