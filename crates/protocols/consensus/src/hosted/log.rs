//! The durable state and the messages of a log whose entries refer to the commands of a host.

use super::Consensus;
use crate::raft::{Disk, Raft};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Node, NodeId, NotDurable, Record, RequestId, SortedSet, Stable};
use splitbrain_families::replicated_log::{Command, Index};
use splitbrain_families::store::{Key, Op};
use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

/// The durable state of a log: that of the protocol `P`, and the commands that its entries refer to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Log<C, P: Node = Raft> {
    pub(super) entries: P::Stable,
    pub(super) commands: Lookup<RequestId, Arc<C>>,
}

/// A record of the disk: one change of a log.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum LogChange<C, R = Record<Raft>> {
    /// Stores a command that an entry or a snapshot will refer to.
    Command(RequestId, Arc<C>),
    /// Changes the protocol's own state.
    Entries(R),
    /// Deletes the commands that nothing refers to.
    Prune,
}

/// A message between replicas.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct LogMessage<C, P: Node = Raft> {
    /// The message of the protocol.
    pub message: P::Message,
    /// The commands of its entries, or of its snapshot.
    pub commands: Vec<(RequestId, Arc<C>)>,
}

/// The operation on the protocol's own store in every entry that refers to a command.
pub(super) const PLACEHOLDER: Op = Op::Delete(Key(0));

/// Returns the name of the host's command in an entry, or `None` if the entry is the protocol's own.
fn name_of(command: Command) -> Option<RequestId> {
    if let Command::Apply(name, _) = command { Some(name) } else { None }
}

/// Returns the name of the command that restores the host's state at an index. Other names have numbers from 1.
pub(super) fn snapshot_name(index: Index) -> RequestId {
    RequestId::of_host(index.0 as u32, 0)
}

/// Visits the names of the commands that must travel with a message.
pub(super) fn names_in<P: Consensus>(message: &P::Message, mut visit: impl FnMut(RequestId)) {
    let snapshot = P::content(message, &mut |command| name_of(command).into_iter().for_each(&mut visit));
    snapshot.map(snapshot_name).into_iter().for_each(visit);
}

impl<C, P: Node> Default for Log<C, P> {
    fn default() -> Self {
        Log { entries: P::Stable::default(), commands: Lookup::new() }
    }
}

impl<C: Clone + fmt::Debug + Hash, P: Consensus + Clone> Stable for Log<C, P> {
    type Record = LogChange<C, Record<P>>;

    fn apply(&mut self, change: Self::Record) {
        match change {
            LogChange::Command(name, command) => drop(self.commands.insert(name, command)),
            LogChange::Entries(change) => self.entries.apply(change),
            LogChange::Prune => {
                let (snapshot, last) = P::extent(&self.entries);
                let in_log = (snapshot.0 + 1..=last.0).filter_map(|index| self.name_at(Index(index)));
                let needed: SortedSet<RequestId> = in_log.chain([snapshot_name(snapshot)]).collect();
                self.commands.retain(|name, _| needed.contains(name));
            }
        }
    }
}

impl<C> Log<C> {
    /// Returns Raft's own state.
    pub fn raft(&self) -> &Disk {
        &self.entries
    }
}

impl<C, P: Consensus> Log<C, P> {
    pub(super) fn name_at(&self, index: Index) -> Option<RequestId> {
        P::command(&self.entries, index).and_then(name_of)
    }

    /// Checks that the sender's disk contains what a message claims. These are the rules of the protocol, and every
    /// entry must come with its command. `from` and `to` are positions in the group.
    ///
    /// # Errors
    /// Returns what is missing.
    pub fn check_durable(&self, message: &LogMessage<C, P>, from: NodeId, to: NodeId) -> Result<(), NotDurable> {
        let LogMessage { message, commands } = message;
        P::check_durable(message, from, to, &self.entries)?;
        let acknowledged = P::acknowledges(message).and_then(|index| self.name_at(index));
        let mut complete = acknowledged.is_none_or(|name| self.commands.contains_key(&name));

        // The commands usually have the order of their entries.
        let mut in_order = commands.iter();
        names_in::<P>(message, |name| {
            complete &= in_order.next().into_iter().chain(commands).any(|(other, _)| *other == name);
        });
        if complete { Ok(()) } else { Err("a command of an entry is not on its disk") }
    }
}

// Traces name messages and records by their first word, which comes from the protocol. They show each command instead
// of the entry that refers to it.
impl<C: fmt::Debug, P: Node> fmt::Debug for LogMessage<C, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format!("{:?}", self.message);
        let insert = |text: String, (name, command): &(RequestId, Arc<C>)| {
            text.replace(&format!("{name} {PLACEHOLDER}"), &format!("{command:?}"))
        };
        f.write_str(&self.commands.iter().fold(text, insert))
    }
}

impl<C: fmt::Debug, R: fmt::Debug> fmt::Debug for LogChange<C, R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LogChange::Command(name, _) if name.sequence == 0 => f.write_str("SnapshotOfHost"),
            LogChange::Command(name, command) => write!(f, "Command({name}, {command:?})"),
            LogChange::Entries(change) => f.write_str(&format!("{change:?}").replace(&format!(" {PLACEHOLDER}"), "")),
            LogChange::Prune => f.write_str("Prune"),
        }
    }
}
