//! The `config` of a scenario. `file` has its types, and `plan` turns them into what one node runs.

mod file;
mod placeholders;
mod plan;
mod text;

pub use file::Config;
pub use placeholders::address;
pub use plan::{Invalid, Plan};
