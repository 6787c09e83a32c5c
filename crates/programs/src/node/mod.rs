//! The node that hosts a program.
//!
//! A step passes a message to the program or wakes it, and lets it run until it waits again. Its lines become messages,
//! replies and facts, and its changes of files become records. They keep their order, so a crash within the step is a
//! crash between two calls of the program.
//!
//! `host` dispatches events, `running` drives the process, and `output` interprets its lines. `protocol` checks the
//! configuration.

mod disk;
mod host;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod inspection;
mod launch;
mod message;
mod names;
mod output;
mod protocol;
mod running;
mod services;

pub use host::Host;
pub use protocol::entries;
