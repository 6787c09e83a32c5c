//! Programs in any language as nodes of splitbrain.
//!
//! A program speaks [Maelstrom's protocol](https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md): one JSON
//! message per line on standard input and output.
//!
//! | module | content |
//! |---|---|
//! | `options` | the command `maelstrom`, which translates Maelstrom's options into a scenario |
//! | `node` | connects a process to the simulated network, timers and disk; Maelstrom's services |
//! | `family` | workloads, facts and checks |
//! | `program` | loads a program, and starts a process of it |
//! | `native` | native processes; the crate `splitbrain-maelstrom` adds WASI modules |
//! | `process`, `files`, `config` | what all kinds of processes share |

#[doc(hidden)]
pub mod config;
mod family;
#[doc(hidden)]
pub mod files;
#[cfg(target_os = "linux")]
mod native;
mod node;
mod options;
#[doc(hidden)]
pub mod process;
mod program;

pub use node::{Host, entries};
pub use options::{Translation, translate};
pub use program::{Module, NativeOnly, Runtime};
