//! Real servers as a family. Clients use the operations of a store, and never repeat a request. All nodes heal after
//! the faults.

mod facts;
mod load;
mod oracle;
mod story;
mod writes;

pub use facts::{Fact, Servers};
