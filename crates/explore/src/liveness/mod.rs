//! Checks `eventually`: under weak fairness, the running nodes never wait forever.
//!
//! A violation is a fair cycle of waiting states, or a waiting state in which nothing can happen. A state from which a
//! fair step leads beyond the state constraint is neither.
//!
//! The absence of such a cycle is not enough. A protocol that is blocked but keeps raising a ballot has none, because
//! it always reaches the constraint. So the wait must also be able to end from every state, within the constraint or
//! beyond it. Otherwise the result is undecided.

mod calm;
mod check;
mod components;
mod cycle;
mod graph;

pub(super) use check::{BYTES_PER_STATE, check};
