//! Formats that programs read: JSON, CSV, JUnit, scenarios, failure files, and traces for other viewers.

pub mod csv;
pub mod export;
pub mod failure;
pub mod json;
pub mod junit;
#[cfg(feature = "charts")]
pub(crate) mod markup;
pub mod measured;
pub mod scenario;
pub mod smallest;
