//! Loads a scenario in three steps, and in one direction:
//!
//! 1. A text becomes a document, whose keys get their usual names (`aliases`).
//! 2. The overrides edit that document (`overlay`), and its sections get their types (`values`, `sections`, `check`).
//! 3. The protocol completes it, and reads each fault once (`resolve`, `fault`).

pub(crate) mod aliases;
pub(crate) mod builder;
pub(crate) mod check;
pub(crate) mod compose;
pub mod design;
pub(crate) mod examples;
pub(crate) mod failure_file;
pub(crate) mod fault;
pub mod isolation;
mod migration;
pub(crate) mod names;
pub(crate) mod overlay;
pub(crate) mod resolve;
pub(crate) mod scenario;
pub mod schema;
pub(crate) mod sections;
pub(crate) mod values;
