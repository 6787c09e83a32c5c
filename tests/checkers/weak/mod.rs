//! Tests the consistency models weaker than linearizability: histories that separate them, bad patterns, unknown
//! outcomes, and comparison with brute force.

mod brute;
mod causality;
mod formats;
mod hierarchy;
mod patterns;
mod random;
mod small;
mod unknown;
