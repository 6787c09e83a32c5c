//! The messages of two-phase commit.

use crate::parts::participant::Vote;
use splitbrain_core::kinds_of;
use splitbrain_core::node::RequestId;
use splitbrain_families::atomic_commit::{Decision, Site, Step, Txn};

/// The messages between nodes. Each concerns one transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// Phase 1, coordinator to site: asks the site to prepare its part. (VOTE-REQ in Bernstein et al.)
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
    /// Phase 2, coordinator to site; also the answer to `Inquire`.
    Decision {
        /// The transaction.
        txn: Txn,
        /// Commit or abort.
        decision: Decision,
    },
    /// Phase 2, site to coordinator: the site has carried out the commit.
    Ack {
        /// The transaction.
        txn: Txn,
    },
    /// Site in doubt to the coordinator and the other sites: asks for the decision. (DECISION-REQ in Bernstein et al.)
    Inquire {
        /// The transaction.
        txn: Txn,
    },
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: Prepare Vote Decision Ack Inquire)
}
