//! Tests a protocol without a family, a scenario file or clients.
//!
//! Implement [`Actor`] for the state of a node. Give a [`Cluster`] the properties as closures over all [`Nodes`]. Then
//! sweep, hunt or explore it, or pass it to `actor_entry` for all commands.
//!
//! ```
//! # mod splitbrain { pub mod prelude { pub use {splitbrain_core::node::NodeId, splitbrain_simple::*}; } }
//! use splitbrain::prelude::*;
//!
//! #[derive(Clone, Debug, PartialEq, Eq, Hash)]
//! struct Highest(usize);
//!
//! impl Actor for Highest {
//!     type Message = usize;
//!
//!     fn start(cx: &mut Cx<Self>) -> Self {
//!         cx.broadcast(cx.id().index());
//!         Highest(cx.id().index())
//!     }
//!
//!     fn on_message(&mut self, _: NodeId, number: usize, _: &mut Cx<Self>) {
//!         self.0 = self.0.max(number);
//!     }
//! }
//!
//! let cluster = Cluster::<Highest>::new(3).eventually("agreed", |nodes| nodes.all(|node| node.0 == 2));
//! cluster.clone().no_faults().sweep();
//!
//! // Nobody repeats a message that is lost.
//! assert_eq!(cluster.try_sweep().unwrap_err().check.as_deref(), Some("agreed"));
//! ```
//!
//! An actor runs inside an ordinary [`Node`](splitbrain_core::node::Node), which passes a copy of the actor to the
//! oracle of a ready-made family after each change. The oracle calls the closures.

mod actor;
mod cluster;
mod entry;
mod evidence;
mod exhaustive;
mod explain;
mod family;
mod history;
mod host;
mod nodes;
mod oracle;
mod outcome;
#[cfg(feature = "pages")]
mod page;
mod properties;
mod requests;
mod seeded;
mod setup;
mod shape;
mod show;
mod story;
mod view;

pub use actor::{Actor, Cx};
pub use cluster::Cluster;
#[doc(hidden)]
pub use entry::{Mistake, entry_of};
#[doc(hidden)]
pub use evidence::{Origin, Reading};
#[doc(hidden)]
pub use family::LEADING_ROLES;
#[doc(hidden)]
pub use history::{Call, Status};
#[doc(hidden)]
pub use host::Written;
pub use nodes::Nodes;
pub use outcome::{Failure, FailureKind, Passed};
#[doc(hidden)]
pub use requests::Request;
