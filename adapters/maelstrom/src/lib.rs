//! Programs in any language as nodes of splitbrain.
//!
//! A program speaks [Maelstrom's protocol](https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md): one JSON
//! message per line on standard input and output. If it is compiled to WASI, its clock, random numbers and files
//! are simulated, and every run is deterministic. A native process is deterministic only if it just reacts to messages.
//!
//! | module | content |
//! |---|---|
//! | `options` | the command `maelstrom`, which translates Maelstrom's options into a scenario |
//! | `node` | connects a process to the simulated network, timers and disk; Maelstrom's services |
//! | `family` | workloads, facts and checks |
//! | `program` | loads a program, and starts a process of it |
//! | `wasi`, `native` | the two kinds of processes |
//! | `process`, `files`, `config` | what all of them share |

mod config;
mod family;
mod files;
#[cfg(target_os = "linux")]
mod native;
mod node;
mod options;
mod process;
mod program;
mod wasi;

pub use node::{Host, entries};
pub use options::main;
