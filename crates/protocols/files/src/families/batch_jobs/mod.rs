//! Jobs that many workers execute in map and reduce tasks. Their output must equal that of a sequential program.
//!
//! The oracle computes this output directly from the input, without map and reduce functions. It contains the oracle of
//! the file system, so it knows what each output file holds when it gets its name. It compares each such file, and the
//! whole output when a client receives it. It also follows the state of each task, and checks the master's choices.

mod attempts;
mod checkpoints;
mod checks;
mod facts;
mod load;
mod names;
mod oracle;
mod outputs;
mod reference;
mod rules;
mod story;
mod tasks;

pub use facts::{BatchJobs, JobFact, Output, Program, Task};
pub(crate) use names::{input_file, output_file, temporary_file};
pub(crate) use reference::Input;
pub use reference::input_line;
