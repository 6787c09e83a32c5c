//! Epochs, replication IDs, positions and writes, with their text forms.

use splitbrain_core::node::{Nanos, RequestId, debug_is_display, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use splitbrain_families::store::{Element, Key, Op};
use std::fmt;

/// A configuration epoch, printed as `e1`, `e2`, … Each epoch has one master.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Epoch(pub u64);

/// The ID of one history of the data, printed as `r2.1`: the history that the master of e2 began at its first start.
///
/// Redis uses random IDs. Here, a later history has a higher ID.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ReplicationId {
    /// The epoch of the master.
    pub epoch: Epoch,
    /// How many times the master had started when it began the history.
    pub start: u32,
}

/// A point in a history, printed as `r2.1:35`. More recent data has a higher position.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position {
    /// The history.
    pub id: ReplicationId,
    /// The number of writes since the data was empty, including those of earlier histories that this one continues.
    pub offset: u64,
}

/// A write that the master sends to its replicas.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Write {
    /// Executes the command of a client.
    Execute {
        /// The request.
        request: RequestId,
        /// The command.
        op: Op,
        /// The time on the clock of the master at which the key expires.
        expires: Option<Nanos>,
    },
    /// Removes a key that has expired.
    Expire {
        /// The key.
        key: Key,
        /// The time on the clock of the master.
        now: Nanos,
    },
    /// Removes a key because there are too many.
    Evict(Key),
    /// Cache: stores a value from the database.
    Fill {
        /// The key.
        key: Key,
        /// The value.
        value: Vec<Element>,
        /// The number of writes that the database had executed when it returned the value.
        version: u64,
        /// The time on the clock of the master at which the key expires.
        expires: Option<Nanos>,
    },
    /// Cache: removes a key whose value in the database has changed.
    Invalidate {
        /// The key.
        key: Key,
        /// The number of writes that the database had executed, including the change.
        version: u64,
    },
}

impl Epoch {
    /// Returns the next epoch.
    #[must_use]
    pub fn next(self) -> Epoch {
        Epoch(self.0 + 1)
    }
}

impl Write {
    /// Returns the key that the write changes.
    pub fn key(&self) -> Key {
        match self {
            Write::Execute { op, .. } => op.key(),
            Write::Evict(key) | Write::Expire { key, .. } | Write::Fill { key, .. } | Write::Invalidate { key, .. } => {
                *key
            }
        }
    }
}

impl Position {
    /// Returns the position after the next write.
    #[must_use]
    pub fn next(self) -> Position {
        Position { offset: self.offset + 1, ..self }
    }
}

impl fmt::Display for Epoch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "e{}", self.0)
    }
}

impl fmt::Display for ReplicationId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "r{}.{}", self.epoch.0, self.start)
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.id, self.offset)
    }
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let expires = match self {
            Write::Execute { request, op, expires } => {
                write!(f, "{op} by {request}")?;
                *expires
            }
            Write::Expire { key, now } => return write!(f, "expire {key} at {now}"),
            Write::Evict(key) => return write!(f, "evict {key}"),
            Write::Fill { key, value, version, expires } => {
                write!(f, "fill {key} {value:?} v{version}")?;
                *expires
            }
            Write::Invalidate { key, version } => return write!(f, "invalidate {key} v{version}"),
        };
        expires.map_or(Ok(()), |time| write!(f, " until {time}"))
    }
}

debug_is_display!(Epoch, ReplicationId, Position, Write);
serialised_as_text!(Epoch, ReplicationId, Position, Write);

field_values! {
    Epoch: ["e2"];
    ReplicationId: ["r2.1"];
    Position: ["r2.1:35"];
    Write: [];
}
