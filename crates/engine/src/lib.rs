//! The simulation: nodes, network, disks, clients, faults and checks.
//!
//! A run uses one thread and one event queue. Every decision depends only on the scenario and the seed.
//!
//! A message takes this path: a handler calls `send`, which creates an effect. `typed/effects.rs` carries out the
//! effects in order and holds them back until earlier writes are durable. `typed/checks.rs` verifies that the sender's
//! disk supports the message. `network/links.rs` determines its fate. `run/event_loop.rs` delivers it in a later step.
//!
//! Only `typed/` is compiled for each protocol. Everything else reaches it through the traits in `cluster/nodes.rs` and
//! `clients/operations.rs`, and refers to messages, timers, operations and replies by number.

pub mod clients;
pub mod cluster;
pub mod config;
pub mod erased;
pub mod faults;
pub mod network;
pub mod observe;
pub mod overrides;
pub mod per_second;
pub mod run;
mod schema;
pub mod transcript;
mod typed;
pub mod units;
