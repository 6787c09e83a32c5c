//! Jobs that many workers execute in map and reduce tasks. Their output must equal that of a sequential program.
//!
//! The oracle computes this output directly from the input, without map and reduce functions. It compares each output
//! file when it is committed, and the whole output when a client receives it. It also follows the state of each task.

mod facts;
mod oracle;
mod reference;

pub use facts::{BatchJobs, JobFact, Output, Program, Task};
pub use reference::input_line;
