//! The interface for authors of protocols.
//!
//! A protocol is a type that implements [`Node`]: a state machine that reacts to messages, timers and client requests.
//! The problem that it solves is its [`Family`]. Protocols of one family share clients and checks. [`Protocol`] adds
//! what splitbrain needs to run the node from a scenario file.
//!
//! | item | purpose |
//! |---|---|
//! | [`Context`] | everything a handler can do: read the disk and the clock, write, send, reply, set timers |
//! | [`Stable`] | the data on disk, the only state that survives a crash |
//! | [`Family::Fact`] | an event that the checks need to know about, such as an election |
//! | [`Bugs`] | planted bugs, which show that the checks work |
//! | [`Hosts`] | nodes that contain other nodes |
//!
//! The smallest complete protocol is `examples/mirror.rs`.

pub use splitbrain_core::node::{
    Answers, BugCount, Bugs, Chance, ClientId, Context, Deadline, Delays, Digest, EffectBuffer, Fact, Family, Feature,
    FinalReads, Foreign, Harness, Hosts, LONGEST, Leaders, MemberKeys, Nanos, Need, Node, NodeId, NodeRng, NodeRole,
    NotDurable, Op, Outcome, PlantedBug, Protocol, Record, Reply, RequestId, Requires, SortedMap, SortedSet, Span,
    Stable, StateConstraint, Stream, Wrapped, debug_is_display, debug_is_inner, deserialised_from_text, mix,
    planted_bugs, schema_of, serialised_as_text,
};

/// Events that reach a node from outside the cluster.
pub mod external {
    pub use splitbrain_core::programs::external::Event;
}

/// What an operator can tell a node to do.
pub mod order {
    pub use splitbrain_core::node::order::Order;
}

/// How the exhaustive search sees that an option has acted.
pub mod sign {
    pub use splitbrain_core::node::sign::Sign;
}

/// The default workload of a protocol.
pub mod workload {
    pub use splitbrain_core::node::workload::{MeasureNeeds, PlainWorkload};
}
