//! The interface for authors of protocols.
//!
//! `splitbrain::node` exports the part that other crates need, with an introduction.

mod choices;
mod context;
pub mod correction;
mod feature;
mod foreign;
mod harness;
mod hosting;
pub mod input;
mod leaders;
mod membership;
pub mod order;
mod part;
mod planted;
mod protocol;
mod replayed;
mod rng;
mod role;
mod shadow;
pub mod sign;
mod step_env;
mod traits;
pub mod workload;

pub use crate::compact::sorted::{Entry, SortedMap, SortedSet};
pub use crate::values::amount::{BadAmount, scaled, split_amount};
pub use crate::values::digest::Digest;
pub use crate::values::id::{
    ClientId, NodeId, RequestId, debug_is_display, debug_is_inner, deserialised_from_text, parse_numbered,
    serialised_as_text,
};
pub use crate::values::random::{Chance, Purpose, Stream, below, exponential, mix, within};
pub use crate::values::time::{LONGEST, Nanos, Span, YEAR, duration_pattern, parse_duration};
pub use choices::Choices;
pub use context::{Context, Effect};
pub use feature::Feature;
pub use foreign::{Foreign, Wrapped};
pub use harness::Harness;
pub use hosting::Hosting;
pub use leaders::Leaders;
pub use membership::MemberKeys;
pub use part::{Answers, EffectBuffer, Hosts};
pub use planted::{BugCount, Bugs, PlantedBug, planted_bugs};
pub use protocol::{Deadline, Delays, FinalReads, Need, Protocol, StateConstraint, schema_of};
pub use replayed::{Replayed, Seen};
pub use rng::NodeRng;
pub use role::NodeRole;
pub use shadow::DurableShadow;
pub use step_env::StepEnv;
pub use traits::{Fact, Family, Node, NotDurable, Op, Outcome, Record, Reply, Requires, Stable};
