//! MapReduce: a master divides a job into tasks, and repeats those whose workers fail or are slow.
//!
//! **The paper.** Dean & Ghemawat 2004, sections 3.1 to 3.6, 4.3 (combiners) and 4.6 (bad records).
//!
//! **Roles.** n1 is the `master`, and all other nodes are `worker`s. Every node also runs the
//! [file system](super::file_system), which has the input and the output. Each job first writes its
//! own input, which follows from a seed that the master draws.
//!
//! **Messages.**
//!
//! - The master gives out tasks (`Assign`, `Cancel`). Workers answer with `Ended`, and send a `Heartbeat`.
//! - A map task keeps its output at its worker. Reduce tasks ask for their partition (`Fetch`, `Fetched`). If a worker
//!   is lost, the master runs its map tasks again and tells the reduce tasks (`Sources`).
//! - A reduce task writes a temporary file and renames it. The rename fails if another attempt was faster.
//!
//! **What is durable.** The files, and the master's checkpoint of its job. A worker loses its map output in a crash.
//!
//! **What is left out.** Jobs run one at a time, and clients that want the same program share a job. Reduce tasks start
//! after the last map task. Nobody deletes the input, the output, or the temporary files of failed attempts.

mod bugs;
mod config;
mod limits;
mod master;
mod message;
mod node;
mod programs;
mod reader;
mod scheduler;
mod worker;

pub use bugs::Bug;
pub use config::Config;
pub use node::MapReduce;
