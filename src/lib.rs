//! A deterministic simulator for distributed systems.
//!
//! A whole cluster runs in one process and on one thread. Its nodes exchange messages over a simulated network, write
//! to simulated disks and crash, and splitbrain checks them after every step. With the same build, a scenario and a
//! seed always give the same run, so every failure can be reproduced.
//!
//! A scenario is a JSON file. It describes the protocol, the nodes, the network, the faults, the operations of the
//! clients, and the expected result.
//!
//! ```
//! use splitbrain::protocols::raft::Raft;
//! use splitbrain::scenario::{Simulation, VerdictKind};
//!
//! let simulation = Simulation::<Raft>::from_text(
//!     r#"{
//!         "about": "Five nodes lose their leader",
//!         "protocol": "raft",
//!         "nodes": 5,
//!         "network": { "latency": { "uniform": ["1ms", "10ms"] }, "loss": 0.01 },
//!         "faults": [ { "crash": { "at": "2s", "target": "leader", "for": "1s" } } ],
//!         "workload": { "clients": 4, "operations": 200, "mix": { "put": 1, "get": 1 } },
//!         "run": { "for": "5s" },
//!         "expect": { "reaches": ["Elected x2"] }
//!     }"#,
//! )?
//! .seed(7);
//!
//! let run = simulation.run();
//! assert_eq!(run.verdict.kind, VerdictKind::Pass, "{:?}", run.verdict.reasons);
//! assert_eq!(run.summary.digest, simulation.run().summary.digest);
//! # Ok::<(), splitbrain::scenario::ScenarioError>(())
//! ```
//!
//! # Modules
//!
//! | module | content |
//! |---|---|
//! | [`prelude`] | what most crates import |
//! | [`simple`] | tests of a protocol with one trait, and closures as its checks |
//! | [`node`] | nodes with a disk, planted bugs and the checks of a family |
//! | [`spec`] | the problems that protocols solve, and the interface for your own |
//! | [`parts`] | building blocks of protocols |
//! | [`scenario`], [`faults`] | scenarios, runs and verdicts |
//! | [`protocols`], [`registry`] | the built-in protocols, by type and by name |
//! | [`search`] | branches of a run |
//!
//! To write your own protocol, start with [`simple`]. Then read [`node`] and `examples/mirror.rs`. [`main`] provides
//! all commands for such a node. [Compatibility][policy] states what a release may change.
//!
//! [policy]: https://docs.rs/crate/splitbrain/latest/source/docs/compatibility.md

#[cfg(feature = "cli")]
mod cli;
pub mod protocols;
pub mod registry;
pub mod spec;

#[cfg(feature = "cli")]
pub use cli::main;
#[doc(inline)]
pub use splitbrain_base::{compact, faults, kinds_of, node, parts, planted_bugs, prelude, scenario, search, simple};
