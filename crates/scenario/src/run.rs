//! Runs a prepared scenario: once, twice, or step by step.

pub(crate) mod determinism;
pub(crate) mod limits;
pub(crate) mod outdated;
pub(crate) mod questions;
pub(crate) mod record;
pub(crate) mod replay;
pub(crate) mod seeded;
pub(crate) mod setup;
pub(crate) mod simulation;
pub(crate) mod single;
pub(crate) mod trial_start;
