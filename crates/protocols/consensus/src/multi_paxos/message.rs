//! The messages: P1a, P1b, P2a and P2b of PMMC, and messages for preemption, catching up and reads.

use crate::multi_paxos::Snapshot;
use splitbrain_core::kinds_of;
use splitbrain_families::replicated_log::{Command, Entry, Index, Term};

/// The messages between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// P1a, candidate to all members: asks for a promise for all slots.
    Prepare {
        /// The candidate's term.
        term: Term,
        /// The first slot that the candidate does not know to be chosen. Answers contain this slot and later ones.
        first: Index,
    },
    /// P1b, acceptor to candidate: the acceptor will accept nothing in lower terms.
    Promise {
        /// The term of the `Prepare`.
        term: Term,
        /// The entries that the acceptor has accepted, starting at slot `first`.
        accepted: Vec<(Index, Entry)>,
        /// The last slot that the acceptor has replaced by a snapshot.
        compacted: Index,
    },
    /// P2a, leader to all members: asks them to accept commands; without slots it is only a heartbeat.
    Accept {
        /// The leader's term.
        term: Term,
        /// The slots and their commands.
        slots: Vec<(Index, Command)>,
        /// The leader's commit index.
        commit: Index,
    },
    /// P2b, acceptor to leader: the acceptor has accepted the commands.
    Accepted {
        /// The leader's term.
        term: Term,
        /// The accepted slots.
        slots: Vec<Index>,
    },
    /// Acceptor to candidate or leader: the acceptor has promised a higher term.
    Preempted {
        /// The higher term.
        term: Term,
    },
    /// Asks another node, usually the leader, for chosen slots.
    CatchUp {
        /// The first slot that the sender does not know to be chosen.
        first: Index,
    },
    /// The answer to `CatchUp`: chosen slots.
    Decision {
        /// The slots with their chosen entries, in ascending order.
        slots: Vec<(Index, Entry)>,
        /// The sender's commit index.
        commit: Index,
    },
    /// The answer to `CatchUp` if the sender has compacted the slots.
    Snapshot {
        /// The sender's latest snapshot.
        snapshot: Snapshot,
    },
    /// Leader to all nodes: asks them to confirm its leadership, for reads that do not go through the log.
    Confirm {
        /// The leader's term.
        term: Term,
        /// The number of the round.
        round: u64,
    },
    /// Acceptor to leader: the acceptor has promised no higher term.
    Confirmed {
        /// The leader's term.
        term: Term,
        /// The round of the `Confirm`.
        round: u64,
    },
}

/// Returns the kinds of messages as a trace names them.
pub fn message_kinds() -> Vec<&'static str> {
    kinds_of! {
        Message: Prepare Promise Accept Accepted Preempted CatchUp Decision Snapshot Confirm Confirmed
    }
}
