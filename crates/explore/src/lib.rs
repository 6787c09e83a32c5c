//! Exhaustive search: visits every interleaving, breadth first, with the same node code as seeded runs.
//!
//! A seeded run samples a long execution with time, faults and load. This search visits *all* short executions and
//! ignores time: an active timer may fire at any moment, and a message may arrive at any moment or never. Both are
//! necessary. Some bugs stay hidden for a million random seeds but appear within ten steps. Others need thousands of
//! steps but appear with the first seed.
//!
//! **States.** A state describes the cluster between two steps. It contains the local state of each node (volatile
//! part, stable image, active timers), the items in flight, the number of remaining crashes, and the memory of the
//! invariants. The result of an event depends only on the local state of the node. Each distinct pair (local state,
//! event) is therefore executed once for every combination of choices, and then remembered. Local states, messages,
//! oracles and observations are replaced by numbers. A state is then only a few small numbers, and a step to a known
//! state copies nothing. For example, two-phase commit with seven resource managers needs about two thousand runs of a
//! handler for four million steps.
//!
//! **Visited states** are stored as fingerprints of 128 bits. A fingerprint is the sum of the digests of the state's
//! parts. It depends neither on the order of the parts nor on the order of discovery, and a step only updates what it
//! changed. If two states had the same fingerprint, they would be treated as one. Among a billion states, the
//! probability of this is about 10^-21.
//!
//! **Simplifications.** The disk is immediate: a record is durable as soon as it is written. `now()` is always 0.
//! The first start of a node is not a restart: all nodes have been started, in order, before the first step of a
//! schedule.
//!
//! **Memory** is computed, not measured. It consists of the search's own lists and tables, including their next growth,
//! and an estimate of the data behind pointers (`room`). The same limit therefore ends the same search at the same
//! state on every machine.
//!
//! **Modules.** [`Search`] and [`Options`] configure a search, and [`Report`] and [`Findings`] contain its result.
//!
//! | modules | job |
//! |---|---|
//! | `step`, `typed`, `history` | run a handler or an oracle; compiled for each protocol, behind `model` |
//! | `learner`, `memory`, `judge` | do so once for each step, on the calling thread, and remember the result |
//! | `breadth`, `batch`, `chunk`, `successors` | the search itself, which shares the known steps among threads |
//! | `symmetry`, `mirror`, `canonical` | find, verify and use the groups of interchangeable nodes |
//! | `liveness` | looks for fair cycles after the search |
//! | `start` | plays the schedule from whose end a search begins |
//! | `path` | writes a counterexample as a schedule |

mod batch;
mod bounds;
mod breadth;
mod canonical;
mod chunk;
mod design;
mod excess;
mod history;
mod intern;
mod judge;
mod learner;
mod liveness;
mod memory;
mod mirror;
mod model;
mod options;
mod pairs;
mod path;
mod plan;
mod report;
mod requests;
mod room;
mod scenario;
mod seen;
mod start;
mod states;
mod step;
mod successors;
mod symmetry;
mod table;
mod threads;
mod typed;

pub use bounds::Bounds;
pub use options::{EVENTUALLY, Findings, Options};
pub use plan::{Explorable, Messages, Search};
pub use report::{Ended, Report, Violation};
pub use requests::Clients;
pub use scenario::{Exploration, Explored, Limits, explore_scenario_of, explore_scenario_with};
pub use typed::{explore, explore_with};
