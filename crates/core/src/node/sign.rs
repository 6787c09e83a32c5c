//! How the exhaustive search sees that an option has acted. A pass says nothing about an option that has not.

use crate::node::{Fact, Node};

/// An option that a configuration turns on.
pub struct Sign<N: Node> {
    /// Its key.
    pub option: &'static str,
    /// What a search lacks without the sign, such as `no node took a snapshot`.
    pub missing: &'static str,
    /// Returns whether a step shows that it has acted.
    pub is_in: fn(&AfterStep<N>) -> bool,
}

/// A node that is up after a step, and what it has done in it.
pub struct AfterStep<'a, N: Node> {
    /// The volatile state.
    pub node: &'a N,
    /// The durable state.
    pub disk: &'a N::Stable,
    /// The messages that it has sent.
    pub sent: Vec<&'a N::Message>,
    /// The facts that it has emitted.
    pub facts: Vec<&'a Fact<N>>,
    /// Whether it has answered a request that only reads.
    pub has_answered_read: bool,
}

impl<N: Node> Sign<N> {
    /// Returns the sign of an option if that `is_on`.
    pub fn of(
        option: &'static str,
        is_on: bool,
        missing: &'static str,
        is_in: fn(&AfterStep<N>) -> bool,
    ) -> Option<Self> {
        is_on.then_some(Sign { option, missing, is_in })
    }

    /// Returns the sign of an option that changes how reads are answered.
    pub fn of_reads(option: &'static str, is_on: bool) -> Option<Self> {
        Sign::of(option, is_on, "no read was answered", |step| step.has_answered_read)
    }
}
