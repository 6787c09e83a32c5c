//! The messages.

use crate::views::View;
use splitbrain_consensus::hosted::LogMessage;
use splitbrain_core::kinds_of;
use splitbrain_core::node::RequestId;
use splitbrain_families::replicated_log::{Entry, Index, Term};
use splitbrain_families::store::Op;
use splitbrain_parts::snapshot::Snapshot;
use std::fmt;
use std::sync::Arc;

/// The end of a log: the term and the index of the last entry. The higher value is the more recent log.
pub type End = (Term, Index);

/// A message of the protocol.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Message {
    /// Between the view servers: replicates the views.
    Log(LogMessage<View>),
    /// Server to view server: the sender is alive. The answer is a `NewView` if the sender's view is outdated.
    Ping {
        /// The sender's view.
        view: Term,
        /// The end of its log.
        end: End,
    },
    /// Announces the current view. View servers send it, and so does each server to the servers that copy its log.
    NewView(View),
    /// Server to view server: proposes the next view.
    Propose(View),
    /// Between servers: passes on the request of a client.
    Request(RequestId, Op),
    /// A server to the one that it copies: asks up to where their logs agree.
    Follow {
        /// The sender's view.
        view: Term,
        /// How many times the sender has started. It ignores answers to earlier questions.
        start: u32,
        /// The end of its log.
        end: End,
    },
    /// The answer to `Follow`.
    Agreement {
        /// The sender's view.
        view: Term,
        /// The number of starts from the question.
        start: u32,
        /// The end of the log that the receiver has asked about.
        asked: End,
        /// The last entry in the sender's log whose term is not higher than that of the receiver's last entry.
        last: End,
    },
    /// Entries to append, or none as a heartbeat.
    Append {
        /// The sender's view.
        view: Term,
        /// The index before the first of these entries.
        after: Index,
        /// The entries.
        entries: Vec<Entry>,
        /// The sender's commit index.
        commit: Index,
    },
    /// The answer to `Append`: the sender's log on disk is the same as the receiver's up to this index.
    Appended {
        /// The sender's view.
        view: Term,
        /// The index.
        index: Index,
        /// The sender's commit index.
        commit: Index,
    },
    /// The state of the store, instead of entries that the sender no longer has.
    Transfer {
        /// The sender's view.
        view: Term,
        /// The state with its sessions.
        snapshot: Arc<Snapshot>,
    },
    /// To the other servers in sync: asks whether the view is still the same, for reads.
    Confirm {
        /// The sender's view.
        view: Term,
        /// How many times the sender has started.
        start: u32,
        /// The number of the round.
        round: u64,
    },
    /// The answer to `Confirm`.
    Confirmed {
        /// The sender's view.
        view: Term,
        /// The number of starts from the question.
        start: u32,
        /// The number of the round.
        round: u64,
        /// The sender's commit index.
        commit: Index,
    },
}

impl Message {
    /// Returns the view of a message between the servers of a view.
    pub fn view(&self) -> Option<Term> {
        match self {
            Message::Follow { view, .. }
            | Message::Agreement { view, .. }
            | Message::Append { view, .. }
            | Message::Appended { view, .. }
            | Message::Transfer { view, .. }
            | Message::Confirm { view, .. }
            | Message::Confirmed { view, .. } => Some(*view),
            Message::Log(_)
            | Message::Ping { .. }
            | Message::NewView(_)
            | Message::Propose(_)
            | Message::Request(..) => None,
        }
    }
}

// Traces name messages by their first word. In a message between the view servers, it comes from Raft.
impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Log(message) => message.fmt(f),
            Message::Ping { view, end: (term, index) } => write!(f, "Ping {{ view: {view}, end: {index} of {term} }}"),
            Message::NewView(view) => write!(f, "NewView {view}"),
            Message::Propose(view) => write!(f, "Propose {view}"),
            Message::Follow { view, start, end: (term, index) } => {
                write!(f, "Follow {{ view: {view}, start: {start}, end: {index} of {term} }}")
            }
            Message::Agreement { view, start, asked: (term, index), last: (last_term, last) } => {
                write!(f, "Agreement {{ view: {view}, start: {start}, asked: {index} of {term}, ")?;
                write!(f, "last: {last} of {last_term} }}")
            }
            Message::Append { view, after, entries, commit } => {
                write!(f, "Append {{ view: {view}, after: {after}, entries: {entries:?}, commit: {commit} }}")
            }
            Message::Appended { view, index, commit } => {
                write!(f, "Appended {{ view: {view}, index: {index}, commit: {commit} }}")
            }
            Message::Request(request, op) => write!(f, "Request {{ {request} {op} }}"),
            Message::Confirm { view, start, round } => {
                write!(f, "Confirm {{ view: {view}, start: {start}, round: {round} }}")
            }
            Message::Confirmed { view, start, round, commit } => {
                write!(f, "Confirmed {{ view: {view}, start: {start}, round: {round}, commit: {commit} }}")
            }
            Message::Transfer { view, snapshot } => write!(f, "Transfer {{ view: {view}, snapshot: {snapshot} }}"),
        }
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    let own = kinds_of! {
        Message: Ping NewView Propose Request Follow Agreement Append Appended Transfer Confirm Confirmed; Log
    };
    [own, splitbrain_consensus::kinds_of_raft()].concat()
}
