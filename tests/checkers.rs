//! Tests the linearizability checker: file formats, recorded histories of real systems, and a comparison with a
//! brute-force checker on random and mutated histories.

#[path = "checkers/brute.rs"]
mod brute;
#[path = "checkers/formats.rs"]
mod formats;
#[path = "checkers/plain.rs"]
mod plain;
#[path = "checkers/random.rs"]
mod random;
#[path = "checkers/recorded.rs"]
mod recorded;
#[path = "checkers/separating.rs"]
mod separating;
#[path = "checkers/smallest.rs"]
mod smallest;
#[path = "checkers/windows.rs"]
mod windows;
