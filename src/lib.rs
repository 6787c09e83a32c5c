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
//! The modules form layers, with the highest one first. A layer uses only the layers below it. `docs/architecture.md`
//! describes the details.
//!
//! | module | content |
//! |---|---|
//! | [`cli`] | the command line |
//! | [`simple`] | tests of a protocol with one trait, and closures as its checks |
//! | [`report`] | reports as text and JSON, traces, charts |
//! | [`search`], [`experiment`] | sweeps, hunts and shrinking; measurements for charts |
//! | [`protocols`] | the built-in protocols, which cannot import the engine |
//! | [`registry`] | a protocol by name; it uses the exhaustive search, which [`search`] re-exports |
//! | [`scenario`] | scenario files and verdicts |
//! | [`faults`] | all kinds of faults, as types |
//! | [`engine`] | the simulator, which knows no protocol |
//! | [`spec`], [`parts`], [`consistency`] | the problems that protocols solve, building blocks, consistency models |
//! | [`node`] | the interface for authors of protocols |
//!
//! # Modules for authors
//!
//! [`prelude`], [`simple`], [`node`], [`scenario`] and [`spec::family`] are meant for other crates. So are
//! [`spec::replicated_log`], [`spec::store`], [`parts::connections`], [`parts::machine`], [`parts::snapshot`],
//! [`parts::membership`] and [`parts::leader_timeouts`], which you need to [wrap a consensus library][wrap]. The other
//! modules are public for tests and tools. [Compatibility][policy] states what a release may change.
//!
//! [policy]: https://docs.rs/crate/splitbrain/latest/source/docs/compatibility.md
//! [wrap]: https://docs.rs/crate/splitbrain/latest/source/docs/library-under-test.md
//!
//! To write your own protocol, start with [`simple`]. Then read [`node`] and the example in [`protocols::echo`].
//! [`main`] provides all commands for such a node.

#[cfg(feature = "cli")]
pub mod cli;
pub mod parts;
pub mod protocols;
pub mod registry;
pub mod spec;

#[cfg(feature = "cli")]
pub use cli::main;
#[doc(hidden)]
pub use splitbrain_base::{compact, kinds_of};
#[doc(inline)]
pub use splitbrain_base::{
    consistency, engine, experiment, faults, node, planted_bugs, prelude, scenario, search, simple,
};
#[cfg(feature = "cli")]
#[doc(inline)]
pub use splitbrain_base::{jobs, report};
