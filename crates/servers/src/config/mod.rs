//! The `config` of a scenario. `file` has its types, `check` rejects mistakes, and `plan` turns it into what one node
//! runs.

mod check;
mod file;
mod pattern;
mod placeholders;
mod plan;
mod roles;
mod templates;
mod text;
mod workload;

pub use file::Config;
pub use placeholders::address;
pub use plan::Plan;
pub use splitbrain_host::config::Invalid;
pub use templates::{Prefix, TestCommand};
pub use workload::Workload;
