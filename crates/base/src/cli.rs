//! The command line. One file per command; they only handle arguments and output.
//!
//! [`splitbrain_cli`](mod@splitbrain_cli) has the details.

pub use crate::v1::cli::{main, main_with, write_scenario};
