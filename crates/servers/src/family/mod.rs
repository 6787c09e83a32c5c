//! Real servers as a family. Clients use the operations of one workload, and never repeat a request. All nodes heal
//! after the faults.

mod export;
mod facts;
mod history;
mod load;
mod operations;
mod oracle;
mod rounds;
mod settings;
mod store;
mod story;
mod substance;
mod writes;

pub use facts::{Fact, Servers};
pub use operations::{ACCOUNTS, Batch, Call, Change, Lease, Op, Reply, Step};
pub use settings::Settings;
