//! Tests a protocol without a family, a scenario file or clients.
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
pub use entry::{Mistake, actor_entry, entry_of};
pub use evidence::{Origin, Reading};
pub use family::LEADING_ROLES;
pub use history::{Call, Status};
pub use host::Written;
pub use nodes::Nodes;
pub use outcome::{Failure, FailureKind, Passed};
pub use requests::Request;
