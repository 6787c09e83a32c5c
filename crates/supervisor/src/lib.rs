//! Runs an unmodified Linux program in simulated time.
//!
//! A [`Machine`] is a set of namespaces with a few private folders and no real network. A [`Supervisor`] starts the
//! program on it and traces all its threads and children. Only one thread runs at a time, from one system call to the
//! next, and a random stream picks it. The supervisor answers the calls that involve time, chance or waiting. What the
//! program does therefore depends only on this stream, on its input and the times of that input, and on the files that
//! it reads.
//!
//! | module | content |
//! |---|---|
//! | `table` | what happens with each system call |
//! | `machine` | the namespaces, their mounts and their first process |
//! | `supervisor` | the interface, and the loop of turns |
//! | `scheduler` | which thread runs next, and how time passes; read this first |
//! | `wake` | finds the threads whose wait is over |
//! | `tracer`, `lifecycle`, `inject` | run a thread to its next call; follow `clone`, `exec` and `exit`; add a call |
//! | `program`, `guests` | the parts of a program's state; further commands next to it |
//! | `spin`, `instructions`, `cpu` | threads that make no call; instructions that would read the host |
//! | `paths`, `times`, `mappings` | the files that a program names, their times, and those in its memory |
//! | `failpoints`, `places` | stop a program at a call; name that call |
//! | `stack`, `binary` | the callers of a call, and the functions in their files |
//! | `autopsy`, `backtrace`, `core_file` | the stacks and the memory of a process that crashes or is inspected |
//! | `snapshot` | saves a program with its machine, and rebuilds both |
//! | `calls` | the simulated calls |
//! | `socket`, `sockets`, `journal` | connect real descriptors and files to the models of `splitbrain-kernel` |
//! | `stdin`, `output`, `volatile` | what the caller gives and learns; the unsteady files of `/proc` |
//! | `clock`, `vdso` | the time, and how a program reads it without a call |
//! | `tasks`, `thread`, `descriptor`, `interest`, `memory` | threads and processes, their open files and their memory |
//! | `pin`, `watchdog` | the real processor and the real time, which never affect a result |
//! | `sys` | all unsafe code |
//!
//! On other platforms than Linux on x86-64, this crate is empty.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

mod autopsy;
mod backtrace;
mod binary;
mod calls;
mod clock;
mod copies;
mod core_file;
mod cpu;
mod descriptor;
mod failpoints;
mod guests;
mod inject;
mod instructions;
mod interest;
mod journal;
mod lifecycle;
mod machine;
mod mappings;
mod memory;
mod output;
mod paths;
mod pin;
mod places;
mod program;
mod refusals;
mod report;
mod scheduler;
mod snapshot;
mod socket;
mod sockets;
mod spin;
mod stack;
mod stdin;
mod supervisor;
mod sys;
mod table;
mod tasks;
mod thread;
mod times;
mod tracer;
mod unwind;
mod vdso;
mod volatile;
mod wake;
mod watchdog;

pub use cpu::Cpu;
pub use guests::GuestId;
pub use machine::{
    Command, Limits, Machine, Mount, Options, REPORT_FILE, SDK_FOLDER, STOP_FAULTS_FILE, StartError, WORKING_DIRECTORY,
    await_machines, write_files,
};
pub use output::{Channel, Crash, Exit, Output, Status};
pub use pin::unsupervised;
pub use snapshot::Snapshot;
pub use socket::SharedNetwork;
pub use supervisor::Supervisor;
pub use table::{SYSTEM_CALLS, Treatment};
