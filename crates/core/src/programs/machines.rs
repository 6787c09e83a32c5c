//! The part of a family that only real servers need.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::node::{Family, Nanos};
use crate::spec::evidence::Evidence;
use crate::spec::family::ReadBack;
use crate::spec::history::History;
use serde_json::Value;

pub struct Machines<F: Family> {
    /// Returns the length of the time without faults that a fact asks for.
    pub quiet_period: fn(&F::Fact) -> Option<Nanos>,
    /// Decides about the next round of final reads. These rounds replace the read-back of the generator.
    pub next_round: fn(&History<F>, &Rounds) -> Round<F::Op>,
}

/// The kind of the reason for a stall in which a server has not come up.
pub const NOT_READY: &str = "not-ready";

/// The state of the final reads.
pub struct Rounds<'a> {
    /// The start of each round so far, as a time and as a place in the history.
    pub starts: &'a [RoundStart],
    pub now: Nanos,
    /// Indexed by node.
    pub survivors: &'a [bool],
    /// The checks that do not count.
    pub except: &'a [String],
    /// The result of `Node::configuration`.
    pub config: &'a Value,
}

#[derive(Clone, Copy)]
pub struct RoundStart {
    pub time: Nanos,
    pub event: usize,
}

pub enum Round<O> {
    /// After the pause, clients try each of these reads once.
    Read { pause: Nanos, reads: Vec<ReadBack<O>> },
    /// The checks can decide.
    Done,
    /// The run has stalled for this reason.
    Stalled(Evidence),
}
