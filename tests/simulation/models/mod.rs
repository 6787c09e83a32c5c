//! Simple nodes for tests of the exhaustive search and of the interface for nodes. Some have a published number of
//! states, others show a single feature.

// Each test binary uses only some of the models.
#![allow(dead_code)]

pub mod commit;
pub mod puppet;
pub mod register;
pub mod sharded;
pub mod toys;
pub mod two_phase;
