//! Snapshots of the replicated state machine, which replace the log entries that led to them.
//!
//! Ongaro & Ousterhout 2014, section 7: "the entire current system state is written to a snapshot on stable storage,
//! then the entire log up to that point is discarded." A snapshot contains "the index of the last entry in the log that
//! the snapshot replaces …, and the term of this entry", and the latest configuration "as of last included index". It
//! also contains the session table, which is a part of the state machine (Ongaro's thesis, section 6.3).

use crate::machine::Machine;
use splitbrain_families::replicated_log::{Configuration, Index, Term};
use std::fmt;

/// A snapshot of the state machine. The protocol chooses the type `C` that describes the members.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Snapshot<C = Configuration> {
    /// The last entry in the snapshot.
    pub index: Index,
    /// The term of that entry.
    pub term: Term,
    /// The members at that entry. `None` if all nodes are members.
    pub configuration: Option<C>,
    /// The store with its sessions.
    pub machine: Machine,
}

impl<C: fmt::Display> fmt::Display for Snapshot<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[up to {} of {}, state {}", self.index, self.term, self.machine.hash())?;
        if let Some(configuration) = &self.configuration {
            write!(f, ", members {configuration}")?;
        }
        f.write_str("]")
    }
}

impl<C: fmt::Display> fmt::Debug for Snapshot<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
