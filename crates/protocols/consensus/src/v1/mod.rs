//! The released types of the protocols that have outgrown them. No field or variant in this folder may change.
//!
//! Each node here wraps the protocol of the same name, and converts its messages, timers and records. Scenarios run the
//! protocol itself. Only a node that contains one of these, or code that calls a handler, goes through the wrapper.

pub mod multi_paxos;
pub mod raft;
