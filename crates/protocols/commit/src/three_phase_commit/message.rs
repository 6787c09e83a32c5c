//! The messages of three-phase commit, and the states of a site.

use crate::parts::participant::Vote;
use splitbrain_core::kinds_of;
use splitbrain_core::node::RequestId;
use splitbrain_families::atomic_commit::{Decision, Site, Step, Txn};

/// The messages between nodes. Each concerns one transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// Phase 1, coordinator to site: asks the site to prepare its part.
    Prepare {
        /// The transaction.
        txn: Txn,
        /// The client's request.
        request: RequestId,
        /// The first transaction for the same request. It determines the age for wait-die.
        age: Txn,
        /// All sites that take part.
        sites: Vec<Site>,
        /// The steps at the receiving site.
        steps: Vec<Step>,
    },
    /// Phase 1, site to coordinator: the site's vote.
    Vote {
        /// The transaction.
        txn: Txn,
        /// The client's request.
        request: RequestId,
        /// Yes with the values read, or no with the reason.
        vote: Vote,
    },
    /// Phase 2, coordinator or elected site to site: all sites have voted yes.
    PreCommit {
        /// The transaction.
        txn: Txn,
    },
    /// Phase 2, the answer to `PreCommit`: the site is committable.
    Ack {
        /// The transaction.
        txn: Txn,
    },
    /// Phase 3, coordinator or elected site to site; also the answer to `Inquire`.
    Decision {
        /// The transaction.
        txn: Txn,
        /// Commit or abort.
        decision: Decision,
    },
    /// Phase 3, site to coordinator: the site has carried out the commit.
    Done {
        /// The transaction.
        txn: Txn,
    },
    /// Site to site: the coordinator has crashed, and the receiver should take over. (UR-ELECTED in Bernstein et al.)
    Nominate {
        /// The transaction.
        txn: Txn,
    },
    /// Elected site to the other sites: asks for their states. (STATE-REQ in Bernstein et al.)
    StateRequest {
        /// The transaction.
        txn: Txn,
    },
    /// The answer to `StateRequest`.
    StateReport {
        /// The transaction.
        txn: Txn,
        /// The sender's state.
        state: State,
    },
    /// Restarted node to all other nodes of the transaction: asks for the decision.
    Inquire {
        /// The transaction.
        txn: Txn,
    },
    /// Site to a restarted coordinator: the sender has restarted too and does not know the decision either.
    Recovered {
        /// The transaction.
        txn: Txn,
    },
}

/// The state of a site in a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum State {
    /// The site has aborted. A site that had not voted yet aborts when it is asked for its state.
    Aborted,
    /// The site has voted yes and knows nothing more.
    Uncertain,
    /// The site knows that all sites have voted yes.
    Committable,
    /// The site has committed.
    Committed,
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of! {
        Message: Prepare Vote PreCommit Ack Decision Done Nominate StateRequest StateReport Inquire Recovered
    }
}
