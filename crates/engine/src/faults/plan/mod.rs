//! The plan of a run: all occurrences of the declared faults.
//!
//! Most occurrences are drawn before the run. An occurrence that reacts to a fact is drawn when the fact is emitted,
//! from the stream of the same fault.

mod action;
mod draw;
mod occurrence;
mod shapes;

pub use action::{Action, NodeFault};
pub use draw::Draws;
pub(crate) use occurrence::links_without;
pub use occurrence::{Ends, Links, Planned, Remains, Whom, Window, links_around};
