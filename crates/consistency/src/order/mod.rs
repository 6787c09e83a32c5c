//! Searches for a total order of nodes that satisfies clauses such as "a is before b, or c is before d".
//!
//! This is conflict-driven clause learning (Marques-Silva & Sakallah 1999) modulo the acyclicity of a graph (Gebser,
//! Janhunen & Rintanen 2014). The solver keeps a topological order of the edges that it has assumed so far. The caller
//! looks at this order and supplies only the clauses that it violates, so most clauses are never written down. An order
//! that violates none is the solution. Otherwise the result is a proof that no order exists.

mod dag;
mod proof;
mod solver;

pub use dag::Before;
pub use proof::Step;
pub use solver::{Budget, Clause, Solver, Stop};
