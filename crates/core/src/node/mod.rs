//! The interface for authors of protocols.
//!
//! `splitbrain::node` exports the part that other crates need, with an introduction.

#[doc(hidden)]
pub mod actor;
mod amount;
mod choices;
mod context;
#[doc(hidden)]
pub mod correction;
mod digest;
#[doc(hidden)]
pub mod external;
#[doc(hidden)]
pub mod failpoints;
mod feature;
mod foreign;
mod harness;
#[doc(hidden)]
pub mod host;
mod hosting;
mod id;
#[doc(hidden)]
pub mod input;
#[doc(hidden)]
pub mod inspection;
mod leaders;
mod membership;
#[doc(hidden)]
pub mod monitor;
#[doc(hidden)]
pub mod order;
mod part;
#[doc(hidden)]
pub mod places;
mod planted;
mod protocol;
mod random;
mod replayed;
mod rng;
mod role;
mod schema;
mod shadow;
mod sorted;
mod step_env;
mod time;
mod traits;
#[doc(hidden)]
pub mod workload;

#[doc(hidden)]
pub use amount::{BadAmount, scaled, split_amount};
pub use choices::Choices;
pub use context::{Context, Effect};
pub use digest::Digest;
pub use feature::Feature;
pub use foreign::{Foreign, Wrapped};
pub use harness::Harness;
#[doc(hidden)]
pub use hosting::Hosting;
#[doc(hidden)]
pub use id::parse_numbered;
pub use id::{
    ClientId, NodeId, RequestId, debug_is_display, debug_is_inner, deserialised_from_text, serialised_as_text,
};
pub use leaders::Leaders;
pub use membership::MemberKeys;
pub use part::{Answers, EffectBuffer, Hosts};
pub use planted::{BugCount, Bugs, PlantedBug, planted_bugs};
#[doc(hidden)]
pub mod sign;
pub use protocol::{Deadline, Delays, FinalReads, Need, Protocol, StateConstraint, schema_of};
pub use random::{Chance, Purpose, Stream, below, exponential, mix, within};
#[doc(hidden)]
pub use replayed::{Replayed, Seen};
pub use rng::NodeRng;
pub use role::NodeRole;
pub use shadow::DurableShadow;
pub use sorted::{Entry, SortedMap, SortedSet};
pub use step_env::StepEnv;
pub use time::{LONGEST, Nanos, Span};
#[doc(hidden)]
pub use time::{YEAR, duration_pattern, parse_duration};
pub use traits::{Fact, Family, Node, NotDurable, Op, Outcome, Record, Reply, Requires, Stable};
