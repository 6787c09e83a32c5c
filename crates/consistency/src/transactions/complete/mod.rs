//! Decides a model where the known dependencies do not: searches for a *commit order* that satisfies its axioms.
//!
//! The commit order determines the order of every key's versions. Each model says which transactions a read must see
//! (Cerone, Bernardi & Gotsman 2015; Biswas & Enea 2019, "On the Complexity of Checking Transactional Consistency").
//! The read must return the version of the last one that has written its key.
//!
//! `problem` reduces a history to its reads and writes. `axioms` describes the models, and `search` runs the solver.
//! `snapshots` and `visibility` find the axioms that an order violates. `refutation` explains why no order exists.
//! `replay` is a shortcut for long histories.

mod axioms;
mod problem;
mod refutation;
mod replay;
mod search;
mod snapshots;
mod visibility;

pub(super) use problem::Problem;
pub(super) use refutation::refutation;
pub(super) use replay::decide_long;
pub(super) use search::{Outcome, decide};
