//! A load balancer with nine policies, health checks, retries and hedged requests.
//!
//! **The papers.** Mitzenmacher 2001 (two choices), Lu et al. 2011 (join-idle-queue), Mirrokni, Thorup & Zadimoghaddam
//! 2018 (bounded loads), Dean & Barroso 2013 (hedging), Bronson et al. 2021 (metastable failures). The weighted
//! policies, outlier ejection and slow start follow nginx and Envoy.
//!
//! **Roles.** The first nodes are `balancer`s, which share nothing. Each other node is a `backend` with one queue.
//!
//! **Messages.**
//!
//! - A balancer picks a backend (`policies`) and sends `Request`. The backend answers with `Response` after its work,
//!   or at once with `Rejected` if its queue is full. It works even on requests whose balancer has given up.
//! - `Probe` and `Alive` are the health checks (`health`). They bypass the queue.
//! - With join-idle-queue, a backend that runs out of work sends `Idle` to a random balancer.
//!
//! **What is durable.** Nothing.
//!
//! **What is left out.** Cancellation of hedged requests. A retry is an ordinary choice and can meet the same backend.

mod backend;
mod balancer;
mod bugs;
mod config;
mod features;
mod health;
mod limits;
mod node;
mod policies;
mod weights;

pub use bugs::Bug;
pub use config::{Config, Service};
pub use node::LoadBalancer;
