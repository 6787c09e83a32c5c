//! Locks, owners, sessions, fencing tokens and operations, with their text forms.

use splitbrain_core::node::{NodeId, debug_is_display, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use std::fmt;

/// A lock, printed as `l1`, `l2`, … It protects the counter with the same number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lock(pub u32);

/// One attempt of a client to enter a critical section, printed as `o4.1.7`: the seventh attempt of n4 since its
/// first start. No other attempt in the run has the same name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Owner {
    /// The node on which the client runs.
    pub node: NodeId,
    /// How many times the node has started.
    pub life: u32,
    /// The number of the attempt since then, from 1.
    pub number: u32,
}

/// A session, printed as `s4.1.2`: the second session of n4 since its first start.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Session {
    /// The node on which the client runs.
    pub node: NodeId,
    /// How many times the node has started.
    pub life: u32,
    /// The number of the session since then, from 1.
    pub number: u32,
}

/// What has a lease: an attempt, or a session whose lease covers the attempts that use it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Lessee {
    /// The lease is that of one lock.
    Attempt(Owner),
    /// The lease is that of a session.
    Session(Session),
}

/// A fencing token, printed as `f1`, `f2`, … If a new master continues the count, its epoch takes the upper 32 bits,
/// and the token is printed as `f1.2`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Fence(pub u64);

/// An operation: adds 1 to the counter that a lock protects, in the critical section.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Op(pub Lock);

impl Owner {
    /// Returns the attempt that the checks forget when this one begins, so that their memory has a limit.
    pub(super) fn displaces(self) -> Owner {
        const REMEMBERED: u32 = 4096;
        Owner { number: self.number.saturating_sub(REMEMBERED), ..self }
    }
}

impl Fence {
    /// Returns the token before the first one of an epoch. It is higher than all tokens of earlier epochs.
    pub fn before(epoch: u64) -> Fence {
        Fence(epoch << 32)
    }

    /// Returns the next token.
    pub fn next(self) -> Fence {
        Fence(self.0 + 1)
    }

    /// Returns the number of the token in its epoch.
    pub fn number(self) -> u64 {
        self.0 & u64::from(u32::MAX)
    }
}

impl fmt::Display for Lock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "l{}", u64::from(self.0) + 1)
    }
}

impl fmt::Display for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "o{}.{}.{}", self.node.index() + 1, self.life, self.number)
    }
}

impl fmt::Display for Session {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "s{}.{}.{}", self.node.index() + 1, self.life, self.number)
    }
}

impl fmt::Display for Lessee {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Lessee::Attempt(owner) => write!(f, "{owner}"),
            Lessee::Session(session) => write!(f, "{session}"),
        }
    }
}

impl fmt::Display for Fence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 >> 32 {
            0 => write!(f, "f{}", self.0),
            epoch => write!(f, "f{epoch}.{}", self.number()),
        }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "increment {}", self.0)
    }
}

debug_is_display!(Lock, Owner, Session, Lessee, Fence, Op);
serialised_as_text!(Lock, Owner, Session, Lessee, Fence, Op);

field_values! {
    Lock: ["l1"];
    Owner: ["o4.1.7"];
    Session: ["s4.1.2"];
    Lessee: ["o4.1.7", "s4.1.2"];
    Fence: ["f3", "f1.3"];
}

/// Parses an operation such as `increment l2`.
pub(super) fn parse_op(text: &str) -> Result<Op, String> {
    let lock = text.strip_prefix("increment l").and_then(|number| number.parse::<u32>().ok());
    let lock = lock.and_then(|number| number.checked_sub(1));
    lock.map(|lock| Op(Lock(lock))).ok_or_else(|| format!("`{text}` is no operation: expected `increment l1`"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_operation_is_read_from_its_own_text() {
        for lock in [0, 8, u32::MAX - 1] {
            assert_eq!(parse_op(&Op(Lock(lock)).to_string()), Ok(Op(Lock(lock))));
        }
        for wrong in ["increment", "increment l0", "increment k1", "increment l-1", "increment l99999999999", ""] {
            assert!(parse_op(wrong).unwrap_err().contains("expected `increment l1`"), "{wrong}");
        }
    }
}
