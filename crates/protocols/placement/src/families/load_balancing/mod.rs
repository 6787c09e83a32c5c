//! Load balancing: balancers pass requests to backends, by a policy that the scenario names.
//!
//! For each balancer, the oracle counts the open attempts at every backend and follows which backends are considered
//! healthy. From this it knows which choices the policy allows. Two checks are statistical, and a correct balancer
//! fails them less than once in 10^12 choices.

mod choices;
mod facts;
mod oracle;

pub use facts::{BalancerFact, FULL_SHARE, LoadBalancing, Op, Policy, SPARE_RETRIES};
