//! The messages of both variants, and the votes of sites.

use crate::parts::participant::Refusal;
use crate::parts::resource::Work;
use crate::replicated_commit::via_raft::{Command, Group};
use splitbrain_consensus::hosted::LogMessage;
use splitbrain_core::kinds_of;
use splitbrain_core::node::RequestId;
use splitbrain_families::atomic_commit::{Decision, Site, Step, Txn, Value};
use splitbrain_families::consensus::Ballot;

/// A site's vote, which is the value of its Paxos instance.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Vote {
    /// The site has prepared its part.
    Prepared {
        /// The values read, in the order of the steps.
        reads: Vec<Value>,
    },
    /// The site has aborted, or it has not voted in time.
    Aborted {
        /// The reason for the abort.
        why: Why,
    },
}

/// The reason for a vote to abort.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Why {
    /// The site has refused to prepare.
    Refused(Refusal),
    /// The site has prepared or committed another transaction for the same request.
    Repeated {
        /// The other transaction.
        other: Txn,
    },
    /// The client has moved on to a later request.
    Stale,
    /// A new leader has found no vote of the site.
    NoVote,
}

impl Vote {
    /// Returns the decision that the vote supports.
    pub fn decision(&self) -> Decision {
        match self {
            Vote::Prepared { .. } => Decision::Commit,
            Vote::Aborted { .. } => Decision::Abort,
        }
    }
}

impl Why {
    /// Returns the reason in words.
    pub fn words(self) -> &'static str {
        match self {
            Why::Refused(why) => why.words(),
            Why::Repeated { .. } => "another transaction runs for the same request",
            Why::Stale => "its client has gone on",
            Why::NoVote => "there was no vote in time",
        }
    }
}

/// The messages between nodes. Each concerns one transaction, except `Log`.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Message {
    /// Leader to site: asks the site to prepare its part.
    Prepare {
        /// The transaction.
        txn: Txn,
        /// The client's request.
        request: RequestId,
        /// The sites that the transaction touches.
        sites: Vec<Site>,
        /// The leader's first transaction for the same request. It determines the age for wait-die.
        age: Txn,
        /// The steps at the receiving site.
        steps: Vec<Step>,
    },
    /// Proposes votes to an acceptor. In ballot 0, a site proposes its own vote. In higher ballots, the leader proposes
    /// the votes of all sites.
    Phase2a {
        /// The transaction.
        txn: Txn,
        /// The sites that the transaction touches.
        sites: Vec<Site>,
        /// The ballot.
        ballot: Ballot,
        /// The proposed vote of each site.
        votes: Vec<(Site, Vote)>,
    },
    /// Acceptor to leader: the acceptor has accepted these votes.
    Phase2b {
        /// The transaction.
        txn: Txn,
        /// The ballot.
        ballot: Ballot,
        /// The accepted vote of each site.
        votes: Vec<(Site, Vote)>,
    },
    /// Leader to acceptor: asks for a promise to ignore lower ballots.
    Phase1a {
        /// The transaction.
        txn: Txn,
        /// The leader's new ballot.
        ballot: Ballot,
    },
    /// Acceptor to leader: the promise, with all votes that the acceptor has accepted.
    Phase1b {
        /// The transaction.
        txn: Txn,
        /// The promised ballot.
        ballot: Ballot,
        /// For each site, its last accepted vote and the ballot of that vote.
        accepted: Vec<(Site, Ballot, Vote)>,
    },
    /// Acceptor to leader: the acceptor has promised a higher ballot.
    Preempted {
        /// The transaction.
        txn: Txn,
        /// The rejected ballot.
        ballot: Ballot,
        /// The ballot that the acceptor has promised.
        promised: Ballot,
    },
    /// Leader to site: the decision.
    Decision {
        /// The transaction.
        txn: Txn,
        /// Commit or abort.
        decision: Decision,
    },
    /// Site in doubt to an acceptor: asks for the decision.
    Inquire {
        /// The transaction.
        txn: Txn,
        /// The sites that the transaction touches.
        sites: Vec<Site>,
    },
    /// Via Raft: a message between members of a group.
    Log {
        /// The group.
        group: Group,
        /// The message of Raft.
        message: LogMessage<Command>,
    },
    /// Via Raft, coordinator's leader to site's leader: asks the site to prepare its part.
    AskSite {
        /// The site.
        site: Site,
        /// The transaction.
        txn: Txn,
        /// The client's request.
        request: RequestId,
        /// The site's part of the transaction.
        work: Work,
    },
    /// Via Raft, site to coordinator: the site's vote, which is committed in its log.
    SiteVote {
        /// The site.
        site: Site,
        /// The transaction.
        txn: Txn,
        /// The vote.
        vote: Vote,
    },
    /// Via Raft, coordinator to site: the decision, which is committed in the coordinator's log.
    SiteDecision {
        /// The site.
        site: Site,
        /// The transaction.
        txn: Txn,
        /// Commit or abort.
        decision: Decision,
    },
    /// Via Raft, site in doubt to coordinator: asks for the decision.
    SiteInquiry {
        /// The site.
        site: Site,
        /// The transaction.
        txn: Txn,
    },
}

/// Prints what the derived implementation would. But a message of Raft has its own kind, such as `g1:AppendEntries`.
impl std::fmt::Debug for Message {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        macro_rules! with_fields {
            ($($kind:ident { $($field:ident),+ })+) => {
                match self {
                    Message::Log { group, message } => write!(f, "g{group}:{message:?}"),
                    $(Message::$kind { $($field),+ } => {
                        f.debug_struct(stringify!($kind))$(.field(stringify!($field), $field))+.finish()
                    })+
                }
            };
        }
        with_fields! {
            Prepare { txn, request, sites, age, steps }
            Phase2a { txn, sites, ballot, votes }
            Phase2b { txn, ballot, votes }
            Phase1a { txn, ballot }
            Phase1b { txn, ballot, accepted }
            Preempted { txn, ballot, promised }
            Decision { txn, decision }
            Inquire { txn, sites }
            AskSite { site, txn, request, work }
            SiteVote { site, txn, vote }
            SiteDecision { site, txn, decision }
            SiteInquiry { site, txn }
        }
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    let own = kinds_of! {
        Message: Prepare Phase2a Phase2b Phase1a Phase1b Preempted Decision Inquire Log AskSite SiteVote
        SiteDecision SiteInquiry
    };
    [own, splitbrain_consensus::kinds_of_raft()].concat()
}
