//! What all nodes share that run an external program: Maelstrom programs, servers and their drivers.
//!
//! | module | content |
//! |---|---|
//! | `config` | checks the keys that programs and servers share |
//! | `machine` | describes a machine to the supervisor |
//! | `process` | a running program, and how it ends |
//! | `disk` | the data folder with its page cache, as records of the engine |
//! | `syncs` | turns the requests of a process into these records, and answers them |
//! | `clock` | the monotonic clock of a machine |
//! | `exec` | one program on one machine, without the engine |
//! | `inspection` | the files of a node at a moment, and a command that runs there |
//! | `log` | the lines that a program prints |
//! | `assertions` | the lines that the SDKs of Antithesis write |
//! | `history` | passes what clients saw to the checkers of `splitbrain check` |
#![expect(missing_docs, reason = "only other parts of splitbrain use this crate")]

pub mod assertions;
pub mod clock;
pub mod config;
pub mod disk;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub mod exec;
pub mod history;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub mod inspection;
pub mod log;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub mod machine;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub mod process;
pub mod syncs;

pub use splitbrain_kernel::network::pcap;
