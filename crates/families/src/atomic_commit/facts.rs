//! The facts and checks of the family.

use crate::atomic_commit::invariants::INVARIANTS;
use crate::atomic_commit::load::{ALL_OPERATIONS, OPERATIONS};
use crate::atomic_commit::strict_serializable::STRICT_SERIALIZABLE;
use crate::atomic_commit::words::parse_op;
use crate::atomic_commit::{CommitOracle, Decision, Op, Reply, Site, Step, Transactions, Txn, Value};
use crate::consensus::Ballot;
use crate::replicated_log::{LogFact, ReplicatedLog};
use serde::Serialize;
use splitbrain_core::node::{Family, NodeId, RequestId, Stream, debug_is_display, serialised_as_text};
use splitbrain_core::spec::family::{Doubt, FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts};
use splitbrain_core::spec::field::field_values;
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::picture::Illustrator;
use splitbrain_core::spec::story::{Narrator, Setting};
use std::fmt;

/// The role of a node. A node can have several.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Part {
    /// Coordinates transactions and receives the requests of clients.
    Coordinator,
    /// Belongs to a site.
    Site(Site),
    /// Belongs to a group of nodes that coordinates. The decisions are in the log of the group, not with acceptors.
    CoordinatorGroup,
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Part::Coordinator => f.write_str("coordinator"),
            Part::CoordinatorGroup => f.write_str("coordinator group"),
            Part::Site(site) => fmt::Display::fmt(site, f),
        }
    }
}

debug_is_display!(Part);
serialised_as_text!(Part);
field_values! {
    Part: ["coordinator", "coordinator group", "s1"];
}

/// The reason in [`CommitFact::VotedNo`] if a step cannot be executed on the site's data. The oracle verifies it.
pub const IMPOSSIBLE: &str = "its part cannot be done";

facts! {
    /// An event at a node. A fact about a site concerns the site as a whole: if the site is a group, the fact is
    /// durable for the group. Each node of the group can emit it, when it learns of it.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum CommitFact {
        /// The node has started and states its role. Handlers emit this fact directly, at every start.
        Configured {
            /// The role of the node.
            part: Part,
            /// The number of sites.
            sites: u32,
        },
        /// A transaction begins. Handlers emit this fact directly, before any site learns of the transaction.
        Began {
            /// The transaction.
            txn: Txn,
            /// The request that the transaction serves.
            request: RequestId,
            /// The steps of the transaction.
            op: Op,
        },
        /// The site has prepared its part durably. This is its vote for a commit: it can execute its part, and will if
        /// the decision is to commit.
        Prepared {
            /// The site.
            site: Site,
            /// The transaction.
            txn: Txn,
            /// The site's part of the transaction.
            steps: Vec<Step>,
            /// The results of the reads in this part, in order.
            reads: Vec<Value>,
        },
        /// The site votes against a commit and will not execute its part.
        VotedNo {
            /// The site.
            site: Site,
            /// The transaction.
            txn: Txn,
            /// The reason.
            why: &'static str,
        },
        /// The site has prepared, and it knows that all other sites have prepared too. Both are durable. This fact
        /// exists only in protocols with a third phase.
        Precommitted {
            /// The site.
            site: Site,
            /// The transaction.
            txn: Txn,
        },
        /// The coordinator has given up waiting for a site. Handlers emit this fact directly.
        TimedOut {
            /// The transaction.
            txn: Txn,
        },
        /// The site has given up waiting for the decision and starts to ask other nodes. Handlers emit this fact
        /// directly.
        InDoubt {
            /// The site.
            site: Site,
            /// The transaction.
            txn: Txn,
        },
        /// The transaction was decided. A decision to commit is durable.
        Decided {
            /// The transaction.
            txn: Txn,
            /// The decision.
            decision: Decision,
        },
        /// The site has executed the decision durably and released its locks.
        Finished {
            /// The site.
            site: Site,
            /// The transaction.
            txn: Txn,
            /// The decision.
            decision: Decision,
        },
        /// The coordinator has durably forgotten the transaction.
        Forgotten {
            /// The transaction.
            txn: Txn,
        },
        /// An acceptor has durably promised to ignore lower ballots for a transaction. This fact exists only if
        /// acceptors store the votes.
        Promised {
            /// The transaction.
            txn: Txn,
            /// The promised ballot.
            ballot: Ballot,
        },
        /// An acceptor has durably accepted the vote of a site. This fact exists only if acceptors store the votes.
        Accepted {
            /// The transaction.
            txn: Txn,
            /// The site that votes.
            site: Site,
            /// The ballot. The lowest ballot belongs to the site itself.
            ballot: Ballot,
            /// `Commit` if the site has prepared, and `Abort` if it has aborted.
            vote: Decision,
        },
        /// Something has happened in the log of a group that has a replica on every node.
        Logged {
            /// The role of the group.
            part: Part,
            /// The fact of the log.
            fact: LogFact,
        },
    }
}

/// The family of atomic commitment.
#[derive(Clone, Copy, Debug)]
pub struct AtomicCommit;

impl Family for AtomicCommit {
    type Op = Op;
    type Reply = Reply;
    type Fact = CommitFact;
}

impl FamilySpec for AtomicCommit {
    const NAME: &'static str = "atomic-commit";
    const ABOUT: &'static str = "all sites of a transaction commit it, or none does";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = CommitFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = OPERATIONS;
    const ALL_OPERATIONS: &'static [&'static str] = ALL_OPERATIONS;
    const PROVING: &'static [&'static str] = ALL_OPERATIONS;
    /// The others read every key for the sake of a check, so more keys would make conflicts no rarer.
    const PROBING: &'static [&'static str] = &["update", "read", "transfer"];
    const HAS_LEADERS: bool = false;
    const HAS_DOUBTS: bool = true;
    const FACT_ROLES: FactRoles = FactRoles {
        append: Some("Prepared"),
        promise: Some("Prepared"),
        lead: Some("Decided"),
        suspect: Some("InDoubt"),
    };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[STRICT_SERIALIZABLE];

    type Oracle = CommitOracle;
    type Generator = Transactions;

    fn write_tracker(_: Option<&serde_json::Value>) -> Option<Box<dyn WriteTracker<Self>>> {
        Some(Box::new(super::losses::Sites::default()))
    }

    fn fact_kind(fact: &CommitFact) -> usize {
        fact.kind()
    }

    fn can_be_required(fact: &CommitFact) -> bool {
        matches!(fact, CommitFact::Decided { .. })
    }

    fn is_annotation(fact: &CommitFact) -> bool {
        matches!(fact, CommitFact::Logged { .. })
    }

    fn leads(_: &CommitFact) -> Option<Leadership> {
        None
    }

    fn leads_group(fact: &CommitFact) -> Option<(u32, Leadership)> {
        let CommitFact::Logged { part, fact } = fact else { return None };
        let group = if let Part::Site(site) = part { site.0 + 1 } else { 0 };
        Some((group, ReplicatedLog::leads(fact)?))
    }

    fn doubt(fact: &CommitFact) -> Option<Doubt> {
        let key = |site: Site, txn: Txn| [u64::from(site.0), u64::from(txn.epoch) << 32 | u64::from(txn.number)];
        match fact {
            CommitFact::Prepared { site, txn, .. } => Some(Doubt::Begins(key(*site, *txn))),
            CommitFact::Finished { site, txn, .. } => Some(Doubt::Ends(key(*site, *txn))),
            CommitFact::Configured { .. }
            | CommitFact::Began { .. }
            | CommitFact::VotedNo { .. }
            | CommitFact::Precommitted { .. }
            | CommitFact::TimedOut { .. }
            | CommitFact::InDoubt { .. }
            | CommitFact::Decided { .. }
            | CommitFact::Forgotten { .. }
            | CommitFact::Promised { .. }
            | CommitFact::Accepted { .. }
            | CommitFact::Logged { .. } => None,
        }
    }

    /// A majority of the coordinator's nodes and of each site's nodes.
    fn suffice(oracle: &CommitOracle, nodes: &[bool]) -> bool {
        oracle.suffice(nodes)
    }

    /// Clients use all keys, so every site is needed, and the coordinator too. Draws a majority or more of the nodes of
    /// each.
    fn survivors(oracle: &CommitOracle, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        oracle.survivors(nodes, lost, draws)
    }

    /// A coordinator can abort alone, but a commit needs every site of the transaction.
    fn serves(reply: &Reply) -> bool {
        matches!(reply, Reply::Committed(_))
    }

    /// An abort is final only if the data demands it. Conflicts and timeouts are refusals, and the client tries again.
    fn is_success(_: &Reply) -> bool {
        true
    }

    fn reads_only(op: &Op) -> bool {
        op.steps.iter().all(|step| step.only_reads())
    }

    fn illustrator(_: &Setting) -> Option<Box<dyn Illustrator<Self>>> {
        Some(Box::<super::picture::Sites>::default())
    }

    fn fact_in_words(node: NodeId, fact: &CommitFact) -> Option<String> {
        super::in_words::fact_in_words(node, fact)
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Box::new(super::story::Outcomes::default())
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::ClientId;

    /// Patterns rely on this table, so it must agree with the serialised facts.
    #[test]
    fn the_table_of_facts_is_right() {
        let (txn, site, decision) = (Txn { epoch: 1, number: 1 }, Site(0), Decision::Commit);
        let request = RequestId { client: ClientId::new(0), sequence: 1 };
        let one_of_each = [
            CommitFact::Configured { part: Part::Coordinator, sites: 2 },
            CommitFact::Began { txn, request, op: Op { steps: Vec::new() } },
            CommitFact::Prepared { site, txn, steps: Vec::new(), reads: Vec::new() },
            CommitFact::VotedNo { site, txn, why: "" },
            CommitFact::Precommitted { site, txn },
            CommitFact::TimedOut { txn },
            CommitFact::InDoubt { site, txn },
            CommitFact::Decided { txn, decision },
            CommitFact::Finished { site, txn, decision },
            CommitFact::Forgotten { txn },
            CommitFact::Promised { txn, ballot: Ballot::default() },
            CommitFact::Accepted { txn, site, ballot: Ballot::default(), vote: decision },
            CommitFact::Logged { part: Part::Site(site), fact: LogFact::Elected { term: Default::default() } },
        ];
        assert_eq!(one_of_each.len(), AtomicCommit::FACTS.len());
        for fact in one_of_each {
            let shape = &AtomicCommit::FACTS[AtomicCommit::fact_kind(&fact)];
            let written = serde_json::to_value(fact).unwrap();
            let fields: Vec<&str> = written[shape.name].as_object().unwrap().keys().map(String::as_str).collect();
            let mut listed = shape.fields.to_vec();
            listed.sort_unstable();
            assert_eq!(fields, listed, "{}", shape.name);
        }
    }
}
