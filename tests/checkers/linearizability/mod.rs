//! Tests the linearizability checker: file formats, recorded histories of real systems, and a comparison with a
//! brute-force checker on random and mutated histories.

mod brute;
mod formats;
mod plain;
mod random;
mod recorded;
mod separating;
mod smallest;
mod windows;
