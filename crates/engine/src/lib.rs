//! The simulation: nodes, network, disks, clients, faults and checks.
//!
//! A run uses one thread and one event queue. Every decision depends only on the scenario and the seed.
//!
//! A message takes this path: a handler calls `send`, which creates an effect. `cluster/effects.rs` carries out the
//! effects in order and holds them back until earlier writes are durable. `observe/checks.rs` verifies that the
//! sender's disk supports the message. `network/links.rs` determines its fate. `run/timed.rs` delivers it in a later
//! step.

pub mod clients;
pub mod cluster;
pub mod config;
pub mod faults;
pub mod network;
pub mod observe;
pub mod overrides;
pub mod run;
mod schema;
pub mod units;
