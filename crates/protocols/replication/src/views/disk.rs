//! The durable state.

use crate::views::{End, View};
use splitbrain_consensus::hosted::{Log, LogChange};
use splitbrain_core::node::Stable;
use splitbrain_families::replicated_log::{Entry, Index, LogFact, Term};
use splitbrain_parts::log::EntryLog;
use splitbrain_parts::snapshot::Snapshot;
use std::sync::Arc;

/// The durable state of a node. View servers use only `views` and `life`, and the other servers use the rest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// How many times the node has started.
    pub life: u32,
    /// The replicated log of the view service.
    pub views: Log<View>,
    /// The latest view that the server has entered.
    pub view: View,
    /// The log of the store's operations.
    pub log: EntryLog,
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// The node has started.
    Life(u32),
    /// Changes the log of the view service.
    Views(LogChange<View>),
    /// Enters a view.
    Enter(View),
    /// Writes an entry at the end of the log.
    Append {
        /// The index of the entry.
        index: Index,
        /// The entry.
        entry: Entry,
    },
    /// Deletes the end of the log.
    Truncate {
        /// The last entry to keep.
        last: Index,
    },
    /// Replaces the start of the log by a snapshot of the server's own state.
    Compact(Arc<Snapshot>),
    /// Replaces the whole log by a snapshot of the primary.
    Install(Arc<Snapshot>),
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Life(life) => self.life = life,
            Change::Views(change) => self.views.apply(change),
            Change::Enter(view) => self.view = view,
            Change::Append { index, entry } => self.log.put(index, entry),
            Change::Truncate { last } => self.log.truncate(last),
            Change::Compact(snapshot) => self.log.replace_start(snapshot, true),
            Change::Install(snapshot) => self.log.replace_start(snapshot, false),
        }
    }
}

impl Disk {
    /// Returns the end of the log.
    pub fn end(&self) -> End {
        (self.log.last_term(), self.log.last_index())
    }

    /// Whether the exhaustive search continues with this state.
    pub(super) fn is_small(&self) -> bool {
        let views = self.views.raft();
        let service = views.term <= Term(1) && views.last_index() <= Index(3);
        service && self.view.number <= Term(2) && self.log.last_index() <= Index(3)
    }
}

/// Returns the fact of a record.
pub(super) fn fact_of(change: &Change) -> Option<LogFact> {
    match change {
        Change::Life(_) | Change::Views(_) => None,
        Change::Enter(view) => Some(LogFact::TermAdopted { term: view.number }),
        Change::Append { index, entry } => Some(LogFact::Appended { index: *index, entry: *entry }),
        Change::Truncate { last } => Some(LogFact::Truncated { last: *last }),
        Change::Compact(snapshot) => {
            let Snapshot { index, term: entry_term, configuration: members, machine } = &**snapshot;
            let state = machine.hash();
            Some(LogFact::Compacted { index: *index, entry_term: *entry_term, state, members: *members })
        }
        Change::Install(snapshot) => {
            let Snapshot { index, term: entry_term, configuration: members, machine } = &**snapshot;
            let state = machine.hash();
            Some(LogFact::Installed { index: *index, entry_term: *entry_term, state, members: *members, kept: false })
        }
    }
}
