//! Load balancing: balancers pass requests to backends, by a policy that the scenario names.
//!
//! The checks have two layers.
//!
//! - `oracle` and `choices` compare the decisions of a balancer with each other: its choices, counters and retries.
//! - `conduct` follows the inputs of each node, and works out what the node must do: which backends are healthy
//!   (`health`), which attempts and answers are due (`requests`), which backend the policy selects (`policies`,
//!   `windows`), what a backend serves (`queues`), and when (`timers`). This layer applies to protocols that report
//!   their inputs; see [`BalancerFact::Began`].
//!
//! After the faults, every surviving backend must get its full weight back.
//!
//! Two checks are statistical. A correct protocol fails `uniform-choice` in fewer than one of 10^9 runs of any length,
//! and `no-herd` less than once in 10^12 choices.

mod checks;
mod choices;
mod conduct;
mod facts;
mod health;
mod oracle;
mod policies;
mod queues;
mod requests;
mod rules;
mod story;
mod timers;
mod uniform;
mod windows;

pub use facts::{BalancerFact, EJECTED_FOR, FULL_SHARE, LoadBalancing, Op, Policy, RING_POINTS, SPARE_RETRIES};
