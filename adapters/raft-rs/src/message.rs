//! The messages of raft-rs, what must be on disk before each is sent, and the timers of the application.

use crate::convert::{entry, peer};
use crate::disk::Disk;
use protobuf::Message as _;
use raft::eraftpb::{Message, MessageType};
use splitbrain::node::{Foreign, NodeId, NotDurable, Requires, Wrapped};
use splitbrain::spec::replicated_log::{LogFact, Term};

/// A timer of the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Calls `tick`.
    Tick,
    /// A snapshot was sent to this node, and no answer has arrived.
    Snapshot(NodeId),
    /// This follower has been silent for `unreachable_after`.
    Unreachable(NodeId),
    /// Changes the members.
    Administrator,
    /// Transfers the leadership.
    Transfer,
}

/// A message of the library.
#[derive(Clone)]
pub struct Sent(pub Message);

impl Foreign for Sent {
    /// `MsgAppend` becomes `Append`.
    fn kind(&self) -> String {
        let kind = format!("{:?}", self.0.get_msg_type());
        kind.strip_prefix("Msg").map_or(kind.clone(), str::to_owned)
    }

    fn bytes(&self) -> Vec<u8> {
        self.0.write_to_bytes().expect("a message can be encoded")
    }

    fn text(&self) -> String {
        let Message { term, index, log_term, commit, reject, .. } = &self.0;
        let entries = || self.0.entries.iter().map(|logged| entry(logged).to_string()).collect::<Vec<_>>().join(", ");
        match self.0.get_msg_type() {
            MessageType::MsgAppend => {
                format!("term: t{term}, after: i{index} of t{log_term}, entries: [{}], commit: i{commit}", entries())
            }
            MessageType::MsgAppendResponse if *reject => {
                format!("term: t{term}, rejected: i{index}, log ends: i{}", self.0.reject_hint)
            }
            MessageType::MsgAppendResponse => format!("term: t{term}, index: i{index}"),
            MessageType::MsgRequestVote | MessageType::MsgRequestPreVote => {
                format!("term: t{term}, last: i{index} of t{log_term}")
            }
            MessageType::MsgRequestVoteResponse | MessageType::MsgRequestPreVoteResponse => {
                format!("term: t{term}, granted: {}", !reject)
            }
            MessageType::MsgHeartbeat => format!("term: t{term}, commit: i{commit}"),
            MessageType::MsgSnapshot => {
                let metadata = self.0.get_snapshot().get_metadata();
                format!("term: t{term}, up to: i{} of t{}", metadata.index, metadata.term)
            }
            _ => format!("term: t{term}, index: i{index}"),
        }
    }
}

/// Checks that the sender's disk contains what a message claims. A message of an earlier term may leave late, because
/// the disk is asynchronous; it is compared with what the disk contained in that term.
pub(crate) fn check_durable(
    message: &Wrapped<Sent>,
    from: NodeId,
    to: NodeId,
    disk: &Disk,
) -> Result<Requires<LogFact>, NotDurable> {
    let message = &message.0.0;
    let (term, index) = (message.term, message.index);
    let ends = (disk.last_term(), disk.last_index());
    match message.get_msg_type() {
        // A pre-vote binds nobody, and a request for a read index has no term.
        MessageType::MsgRequestPreVote | MessageType::MsgReadIndex => return Ok(Requires::Nothing),
        MessageType::MsgRequestPreVoteResponse if !message.reject => return Ok(Requires::Nothing),
        _ => {}
    }
    if disk.term < term {
        return Err("its term is not on its disk");
    }
    let (vote, last) = if disk.term == term {
        (disk.vote, disk.last_index())
    } else {
        disk.history.get(&term).copied().unwrap_or_default()
    };
    match message.get_msg_type() {
        MessageType::MsgRequestVote if vote != peer(from) => Err("its vote for itself is not on its disk"),
        MessageType::MsgRequestVote if disk.term == term && ends < (message.log_term, index) => {
            Err("its log on disk ends before the place in the message")
        }
        MessageType::MsgRequestVoteResponse if !message.reject && vote != peer(to) => {
            Err("the vote is not on its disk")
        }
        MessageType::MsgAppendResponse if !message.reject && last < index => {
            Err("the entries that it acknowledges are not on its disk")
        }
        MessageType::MsgAppend
        | MessageType::MsgHeartbeat
        | MessageType::MsgSnapshot
        | MessageType::MsgTimeoutNow
        | MessageType::MsgReadIndexResp => Ok(Requires::FactOfSender(LogFact::Elected { term: Term(term) })),
        _ => Ok(Requires::Nothing),
    }
}
