//! The messages 1a, 1b, 2a and 2b of the paper, rejections, and messages between learners.

use splitbrain_core::kinds_of;
use splitbrain_families::consensus::{Ballot, Decree, Value, Vote};

/// The messages between nodes. Each concerns one decree, except `CatchUp` and `Toss`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// 1a, proposer to acceptors: asks for a promise.
    Prepare {
        /// The decree.
        decree: Decree,
        /// The proposer's new ballot.
        ballot: Ballot,
    },
    /// 1b, acceptor to proposer: the acceptor will not vote in lower ballots.
    Promise {
        /// The decree.
        decree: Decree,
        /// The ballot of the `Prepare`.
        ballot: Ballot,
        /// The acceptor's vote in the highest ballot so far, if it has voted.
        accepted: Option<Vote>,
    },
    /// 2a, proposer to acceptors: asks for their votes.
    Accept {
        /// The decree.
        decree: Decree,
        /// The proposer's ballot.
        ballot: Ballot,
        /// The proposed value.
        value: Value,
    },
    /// 2b, acceptor to learners: the acceptor has voted.
    Accepted {
        /// The decree.
        decree: Decree,
        /// The ballot and the value of the vote.
        vote: Vote,
    },
    /// Acceptor to proposer: the acceptor has promised a higher ballot. (2.2: "it is probably a good idea to abandon a
    /// proposal if some proposer has begun trying to issue a higher-numbered one", and to inform its proposer.)
    Nack {
        /// The decree.
        decree: Decree,
        /// The rejected ballot.
        ballot: Ballot,
        /// The ballot that the acceptor has promised.
        promised: Ballot,
    },
    /// Contains a chosen value. Sent to nodes that do not know it yet.
    Decided {
        /// The decree.
        decree: Decree,
        /// The chosen value.
        value: Value,
    },
    /// Learner to learner: asks for chosen values that the sender has missed.
    CatchUp {
        /// The first decree whose value the sender does not know.
        first: Decree,
        /// The later decrees whose value the sender knows, in ascending order.
        beyond: Vec<Decree>,
    },
    /// Only with `leader_by_first_head`: all earlier nodes have tossed tails.
    Toss,
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: Prepare Promise Accept Accepted Nack Decided CatchUp Toss)
}
