//! Programs in any language as nodes of splitbrain.
//!
//! A program speaks [Maelstrom's protocol](https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md): one JSON
//! message per line on standard input and output.
//!
//! | module | content |
//! |---|---|
//! | `node` | connects a process to the simulated network, timers and disk; Maelstrom's services |
//! | `family` | workloads, facts and checks |
//! | `program` | loads a program, and starts a process of it |
//! | `supervised`, `native` | native processes with and without the supervisor; `splitbrain-maelstrom` adds WASI |
//! | `settings` | builds a scenario for the command `maelstrom` |
//! | `process`, `config` | what all kinds of processes share |

pub mod config;
#[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
mod elsewhere;
mod family;
#[cfg(target_os = "linux")]
mod native;
mod node;
pub mod process;
mod program;
mod settings;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod supervised;

#[cfg(not(target_os = "linux"))]
use elsewhere::native;
#[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
use elsewhere::supervised;

pub use node::{Host, entries};
pub use program::is_module;
pub use program::{Module, NativeOnly, Runtime};
pub use settings::{Needs, Settings};
pub use splitbrain_kernel::files;

/// Returns the protocols for native programs. They are compiled here, because the root crate is built again after every
/// edit to a protocol.
#[inline(never)]
pub fn native_entries() -> Vec<splitbrain_registry::Entry> {
    entries::<NativeOnly>().into()
}
