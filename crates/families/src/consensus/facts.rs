//! The facts and checks of the family.

use crate::consensus::load::OPERATIONS;
use crate::consensus::words::parse_op;
use crate::consensus::{Ballot, ConsensusOracle, Decided, Decree, Op, Proposals, Value};
use crate::quorum_core::majority_and_rest;
use serde::Serialize;
use splitbrain_core::node::{Family, NodeId, RequestId, Stream};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts, invariant};
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::picture::Illustrator;
use splitbrain_core::spec::story::{Narrator, Setting};

facts! {
    /// An event at a node.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum ConsensusFact {
        /// The node has started and states its role and the sizes of the quorums. Handlers emit this fact directly, at
        /// every start.
        Configured {
            /// Whether the node promises and votes.
            acceptor: bool,
            /// Whether the node learns which values are chosen.
            learner: bool,
            /// The number of promises that a ballot needs.
            phase1: u32,
            /// The number of votes that choose a value.
            phase2: u32,
        },
        /// A client has sent a request to the node. Handlers emit this fact directly.
        Asked {
            /// The request.
            request: RequestId,
            /// The operation.
            op: Op,
        },
        /// The node has durably started a ballot. It never starts the same one again.
        Began {
            /// The decree.
            decree: Decree,
            /// The ballot.
            ballot: Ballot,
        },
        /// The node has durably promised to ignore lower ballots.
        Promised {
            /// The decree.
            decree: Decree,
            /// The lowest ballot that the node still accepts.
            ballot: Ballot,
        },
        /// The node asks for votes for a value in its ballot, so phase 2 begins. Handlers emit this fact directly.
        Issued {
            /// The decree.
            decree: Decree,
            /// The ballot.
            ballot: Ballot,
            /// The value.
            value: Value,
        },
        /// The node has voted durably.
        Accepted {
            /// The decree.
            decree: Decree,
            /// The ballot.
            ballot: Ballot,
            /// The value.
            value: Value,
        },
        /// The node has durably learned which value is chosen.
        Learned {
            /// The decree.
            decree: Decree,
            /// The chosen value.
            value: Value,
        },
    }
}

/// The family of consensus on one value per decree.
#[derive(Clone, Copy, Debug)]
pub struct Consensus;

impl Family for Consensus {
    type Op = Op;
    type Reply = Decided;
    type Fact = ConsensusFact;
}

/// Indexes into [`FamilySpec::INVARIANTS`].
pub(super) mod place {
    pub const AGREEMENT: usize = 0;
    pub const VALIDITY: usize = 1;
    pub const INTEGRITY: usize = 2;
    pub const ONE_VALUE_PER_BALLOT: usize = 3;
    pub const ONE_VOTE_PER_BALLOT: usize = 4;
    pub const PROMISE_MONOTONE: usize = 5;
    pub const VOTES_SAFE: usize = 6;
    pub const LEARNED_IS_CHOSEN: usize = 7;
}

impl FamilySpec for Consensus {
    const NAME: &'static str = "consensus";
    const ABOUT: &'static str = "nodes agree on one value for each decree";
    const INVARIANTS: &'static [Invariant] = &[
        invariant(
            "agreement",
            "at most one value is chosen for each decree, and nodes learn only that value",
            "Lamport 2001, section 2.1: only a single value is chosen",
        ),
        invariant(
            "validity",
            "nodes propose and learn only values that clients have proposed",
            "Lamport 2001, section 2.1: only a value that has been proposed may be chosen",
        ),
        invariant(
            "integrity",
            "a node learns each decree once, even across restarts, and returns the learned value to clients",
            "Cachin, Guerraoui & Rodrigues 2011, section 5.1.1 (C3: no process decides twice)",
        ),
        invariant(
            "one-value-per-ballot",
            "all votes in a ballot, and all requests for votes, are for the same value",
            "Lamport, Voting.tla (OneValuePerBallot); Paxos Made Simple 2001, section 2.2",
        ),
        invariant(
            "one-vote-per-ballot",
            "an acceptor votes for at most one value in each ballot, even across restarts",
            "Lamport, Voting.tla (OneVote)",
        ),
        invariant(
            "promise-monotone",
            "an acceptor's promise never decreases, and it never votes in a lower ballot, even across restarts",
            "Lamport 2001, section 2.2, P1a",
        ),
        invariant(
            "votes-safe",
            "when an acceptor votes, no other value is or can be chosen in a lower ballot",
            "Lamport, Voting.tla (VotesSafe, ShowsSafeAt); Paxos Made Simple 2001, section 2.2, P2c",
        ),
        invariant(
            "learned-is-chosen",
            "a learned value has the votes of a quorum in one ballot",
            "Lamport 2001, section 2.3",
        ),
    ];
    const FACTS: &'static [FactShape] = ConsensusFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = OPERATIONS;
    const PROVING: &'static [&'static str] = &["propose"];
    const MEASURES: &'static [Measure<Self>] = &[super::story::ROUNDS];
    const HAS_LEADERS: bool = false;
    const FACT_ROLES: FactRoles = FactRoles {
        append: Some("Accepted"),
        promise: Some("Promised"),
        lead: Some("Issued"),
        suspect: Some("Issued"),
    };

    type Oracle = ConsensusOracle;
    type Generator = Proposals;

    fn write_tracker(_: Option<&serde_json::Value>) -> Option<Box<dyn WriteTracker<Self>>> {
        Some(Box::new(super::losses::Choices::default()))
    }

    fn fact_kind(fact: &ConsensusFact) -> usize {
        fact.kind()
    }

    fn can_be_required(fact: &ConsensusFact) -> bool {
        matches!(fact, ConsensusFact::Issued { .. })
    }

    fn leads(_: &ConsensusFact) -> Option<Leadership> {
        None
    }

    /// Enough nodes for quorums in both phases, if every node is an acceptor and a learner. Otherwise, all nodes.
    fn suffice(oracle: &ConsensusOracle, nodes: &[bool]) -> bool {
        oracle.suffice(nodes)
    }

    fn survivors(_: &ConsensusOracle, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        majority_and_rest(nodes, lost, draws).0
    }

    /// Any node that has learned a decree can answer `learn` alone, so only `propose` proves progress.
    fn is_progress(op: &Op) -> bool {
        matches!(op, Op::Propose(..))
    }

    fn reads_only(op: &Op) -> bool {
        match op {
            Op::Learn(_) => true,
            Op::Propose(..) => false,
        }
    }

    fn illustrator(setting: &Setting) -> Option<Box<dyn Illustrator<Self>>> {
        Some(Box::new(super::picture::Ballots::new(setting)))
    }

    fn fact_in_words(_: NodeId, fact: &ConsensusFact) -> Option<String> {
        Some(super::in_words::fact_in_words(fact))
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Box::new(super::story::Contests::default())
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}
