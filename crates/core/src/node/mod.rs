//! The interface for authors of protocols.
//!
//! `splitbrain::node` exports the part that other crates need, with an introduction.

pub mod actor;
mod amount;
mod choices;
mod context;
pub mod correction;
mod digest;
pub mod external;
pub mod failpoints;
mod feature;
mod foreign;
mod harness;
pub mod host;
mod hosting;
mod id;
pub mod input;
pub mod inspection;
mod leaders;
mod membership;
pub mod monitor;
pub mod order;
mod part;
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
pub mod workload;

pub use amount::{BadAmount, scaled, split_amount};
pub use choices::Choices;
pub use context::{Context, Effect};
pub use digest::Digest;
pub use feature::Feature;
pub use foreign::{Foreign, Wrapped};
pub use harness::Harness;
pub use hosting::Hosting;
pub use id::parse_numbered;
pub use id::{
    ClientId, NodeId, RequestId, debug_is_display, debug_is_inner, deserialised_from_text, serialised_as_text,
};
pub use leaders::Leaders;
pub use membership::MemberKeys;
pub use part::{Answers, EffectBuffer, Hosts};
pub use planted::{BugCount, Bugs, PlantedBug, planted_bugs};
pub mod sign;
pub use protocol::{Deadline, Delays, FinalReads, Need, Protocol, StateConstraint, schema_of};
pub use random::{Chance, Purpose, Stream, below, exponential, mix, within};
pub use replayed::{Replayed, Seen};
pub use rng::NodeRng;
pub use role::NodeRole;
pub use shadow::DurableShadow;
pub use sorted::{Entry, SortedMap, SortedSet};
pub use step_env::StepEnv;
pub use time::{LONGEST, Nanos, Span};
pub use time::{YEAR, duration_pattern, parse_duration};
pub use traits::{Fact, Family, Node, NotDurable, Op, Outcome, Record, Reply, Requires, Stable};
