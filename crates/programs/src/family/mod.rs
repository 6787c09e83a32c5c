//! Maelstrom's workloads as a family: the requests of clients, the facts of programs, and the checks of both.
//!
//! As in Maelstrom, clients never repeat a request. All nodes heal after the faults.

mod facts;
mod generator;
mod history;
mod oracle;
mod request;
mod schema;
mod spec;
mod story;

pub use facts::Fact;
pub use request::{Body, Request};
pub use spec::Maelstrom;
pub use splitbrain_host::history::short;
