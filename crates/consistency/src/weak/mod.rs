//! Consistency models below linearizability, for registers with reads and writes.
//!
//! A history contains the operations of each process, in their order, and the results of its reads ([`Registers`]).
//! Each checker returns one of three results ([`Verdict`]): the model allows the history, it does not (with the
//! operations that show this), or the checker cannot decide.
//!
//! # Common rules
//!
//! - **Every value is written once** (a *differentiated* history, Bouajjani et al. 2017), so a read shows which write
//!   it saw. If a value that was read may come from two writes, the result is *undecided*. Values that nobody read may
//!   repeat.
//! - **Failed operations** had no effect. A read that returns the value of a failed write is a violation.
//! - **Open reads** (of unknown outcome) observed nothing and are left out.
//! - **Open writes** may or may not have happened. If the value was read, the write happened. If nobody read the value,
//!   the write is left out. This is exact. Removing a write that nobody read makes no read wrong, so a history that is
//!   allowed with the write is also allowed without it. And the history without the write is one of the two possible
//!   ones.
//! - **A session** is one process, with at most one open operation at a time. If a process continues after an open
//!   write that happened, its session has no order, and models that need this order are *undecided*.
//!
//! # Checkers
//!
//! [`Model`] contains the models with their meanings, sources and implications. `order` stores an order of operations
//! as edges, with the position of each session before each operation. `saturate` adds everything that any explanation
//! of the history must satisfy. Both are used to check causal consistency, causal convergence, causal memory and PRAM
//! (`causal`), the session guarantees (`sessions`) and sequential consistency (`sequential`). `staleness` decides
//! linearizability and staleness in time with zones, and `eventual` compares the reads after the last write. [`check`]
//! checks one model, and [`strongest()`] checks all of them.

mod causal;
mod eventual;
mod judge;
mod model;
mod order;
mod registers;
mod saturate;
mod sequential;
mod sessions;
mod staleness;
mod story;
mod translate;

pub use judge::{Budget, Judgement, Pattern, Verdict, Violation, check, strongest, strongest_of, survey};
pub use model::{Bound, Model};
pub use registers::{Action, Ending, Record, Registers, Timestamp};
pub use staleness::{smallest_delay, smallest_lag};
pub use translate::registers;
