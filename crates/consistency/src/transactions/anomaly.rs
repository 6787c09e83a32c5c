//! Anomalies in histories of transactions, named as in Adya (1999) and Elle.

use super::model::Model;
use std::fmt;

/// A type of anomaly. A transaction has a *dependency* on another if it overwrites (ww) or reads (wr) a write of the
/// other. It has an *anti-dependency* (rw) if the other overwrites a version that it has read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A cycle of writes that overwrite each other (Adya: G0).
    G0,
    /// A read returns an element twice that was appended once.
    DuplicateElements,
    /// A read returns a value that was never written.
    ThinAirRead,
    /// The appends of one transaction to a list appear in a different order than the transaction made them.
    ScrambledAppends,
    /// The versions of a register form a cycle, if each key has the property that the caller assumes.
    CyclicVersions,
    /// A committed transaction read a write of an aborted one (Adya: G1a).
    G1a,
    /// A committed write is based on a write of an aborted transaction.
    DirtyUpdate,
    /// A transaction read a value that its writer overwrote before the commit (Adya: G1b).
    G1b,
    /// Two reads of a list, neither of which is a prefix of the other. One of them was never committed.
    IncompatibleOrder,
    /// A transaction read its own later write.
    FutureRead,
    /// A cycle of dependencies that contains a read of a write (Adya: G1c).
    G1c,
    /// A transaction does not see its own writes, or reads a key twice with different results (Cerone et al. 2015:
    /// INT).
    Internal,
    /// A transaction saw one write of another transaction and missed a second one (Bailis et al. 2014).
    FracturedRead,
    /// Two transactions read the same version of a key, and both overwrote it.
    LostUpdate,
    /// A cycle of dependencies and exactly one anti-dependency (Adya: G-single).
    GSingle,
    /// A cycle with several anti-dependencies, no two of them adjacent (Cerone & Gotsman 2018).
    GNonadjacent,
    /// A cycle with two adjacent anti-dependencies, such as write skew (Adya: G2-item).
    G2Item,
    /// Every order of the versions has an anomaly that this model forbids.
    NoOrder(Model),
}

impl Kind {
    /// Returns the name of the anomaly.
    pub fn name(self) -> &'static str {
        match self {
            Kind::G0 => "G0",
            Kind::DuplicateElements => "duplicate-elements",
            Kind::ThinAirRead => "thin-air-read",
            Kind::ScrambledAppends => "scrambled-appends",
            Kind::CyclicVersions => "cyclic-versions",
            Kind::G1a => "G1a",
            Kind::DirtyUpdate => "dirty-update",
            Kind::G1b => "G1b",
            Kind::IncompatibleOrder => "incompatible-order",
            Kind::FutureRead => "future-read",
            Kind::G1c => "G1c",
            Kind::Internal => "internal",
            Kind::FracturedRead => "fractured-read",
            Kind::LostUpdate => "lost-update",
            Kind::GSingle => "G-single",
            Kind::GNonadjacent => "G-nonadjacent",
            Kind::G2Item => "G2-item",
            Kind::NoOrder(_) => "no-order",
        }
    }

    /// Returns an explanation for readers who do not know the name.
    pub fn meaning(self) -> &'static str {
        match self {
            Kind::G0 => "transactions wrote over each other in a circle",
            Kind::DuplicateElements => "an element stands twice in a list to which it was appended once",
            Kind::ThinAirRead => "a value was read that nobody wrote",
            Kind::ScrambledAppends => "the appends of one transaction appear in a different order than it made them",
            Kind::CyclicVersions => "the versions of a key come before each other",
            Kind::G1a => "the write of an aborted transaction was read",
            Kind::DirtyUpdate => "a committed write stands on that of an aborted transaction",
            Kind::G1b => "a value was read that its own transaction wrote over before it committed",
            Kind::IncompatibleOrder => "two reads of one list cannot both be true",
            Kind::FutureRead => "a transaction read what it wrote only later",
            Kind::G1c => "transactions saw each other's writes in a circle",
            Kind::Internal => "a transaction contradicts itself",
            Kind::FracturedRead => "a transaction saw one write of another, and missed one",
            Kind::LostUpdate => "two transactions read the same version and both wrote over it: one update is lost",
            Kind::GSingle => "a cycle in which one transaction missed a write that it should have seen",
            Kind::GNonadjacent => "a cycle in which transactions missed writes, never two in a row",
            Kind::G2Item => "a cycle in which transactions missed each other's writes (write skew)",
            Kind::NoOrder(_) => "no order of the writes explains the reads",
        }
    }
}

/// The order that a cycle uses in addition to reads and writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scope {
    /// No additional order.
    Data,
    /// The order of transactions within one process, its session.
    Process,
    /// Real time: one transaction ended before the other began.
    Realtime,
}

/// All scopes, from the narrowest to the widest.
pub const SCOPES: [Scope; 3] = [Scope::Data, Scope::Process, Scope::Realtime];

/// An anomaly, such as `G-single` or `G-single-realtime`. An anomaly in a narrow scope is also one in every wider
/// scope.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Anomaly {
    /// The order that the cycle needs in addition to reads and writes. Without a cycle, it is always [`Scope::Data`].
    pub scope: Scope,
    /// The type of the anomaly.
    pub kind: Kind,
}

impl fmt::Display for Anomaly {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Kind::NoOrder(model) = self.kind {
            return write!(f, "not-{model}");
        }
        let suffix = match self.scope {
            Scope::Data => "",
            Scope::Process => "-process",
            Scope::Realtime => "-realtime",
        };
        write!(f, "{}{suffix}", self.kind.name())
    }
}
