//! Planted bugs: mistakes that implementers have made or could make. Each is one mark `planted!` in the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    ThirdIsQuorum = "third-is-quorum" {
        about: "a third of the acceptors, rounded up, is treated as a quorum in both phases",
        caught_by: "votes-safe",
        source: "a common misconception about Paxos quorums; Lamport 2001, section 2.2: any two majorities share an \
            acceptor",
    }
    PromiseIgnored = "promise-ignored" {
        about: "an acceptor votes in a ballot lower than the one it has promised",
        caught_by: "promise-monotone",
        source: "Lamport 2001, section 2.2, P1a",
    }
    OwnValueKept = "own-value-kept" {
        about: "a proposer proposes its own value although a promise reported a vote for another",
        caught_by: "votes-safe",
        source: "Lamport 2001, section 2.2, P2c; omnipaxos 974b7ff and b67716a adopted a wrong log in the prepare \
            phase",
    }
    LowestVoteTaken = "lowest-vote-taken" {
        about: "a proposer adopts the reported vote with the lowest ballot instead of the highest",
        caught_by: "votes-safe",
        source: "Lamport 2001, section 2.2, P2c: the highest-numbered proposal",
    }
    PromiseNotPersisted = "promise-not-persisted" {
        about: "an acceptor keeps its promise only in memory, and can vote in a lower ballot after a crash",
        caught_by: "durable-before-send",
        source: "Lamport 2001, section 2.5: an acceptor records its intended response before it sends it",
    }
    VoteNotPersisted = "vote-not-persisted" {
        about: "an acceptor keeps its vote only in memory, and reports no vote after a crash",
        caught_by: "durable-before-send",
        source: "Lamport 2001, section 2.5",
    }
    VotePromisesNothing = "vote-promises-nothing" {
        about: "a vote does not raise the promise, so an acceptor that missed a Prepare can vote in a lower ballot",
        caught_by: "promise-monotone",
        source: "Brooker 2021, 'The Paxos bug you probably have'; raised against Cassandra in apache/cassandra PR 1327",
    }
    PromisedBallotReported = "promised-ballot-reported" {
        about: "a promise reports the vote under the promised ballot, not under the ballot of the vote",
        caught_by: "durable-before-send",
        source: "Lamport 2001, section 2.2, P2c; Paxos.tla: 1b carries maxVBal, not maxBal",
    }
    BallotWithoutNode = "ballot-without-node" {
        about: "ballot numbers do not include the node, so two proposers can use the same ballot",
        caught_by: "one-value-per-ballot",
        source: "Lamport 2001, section 2.5: different proposers choose their numbers from disjoint sets",
    }
    BallotsMixed = "ballots-mixed" {
        about: "a learner adds up votes from different ballots",
        caught_by: "learned-is-chosen",
        source: "DSLabs, test23QuorumCheckingSearch of the Paxos lab exists for exactly this",
    }
    LeaderDecidesAlone = "leader-decides-alone" {
        about: "a node that considers itself the leader decides on the first request without asking any acceptor",
        caught_by: "learned-is-chosen",
        source: "a toy in circulation whose leader is elected by coin toss; Lamport 2001, section 2.4: safety is \
            ensured regardless of the success or failure of the election",
    }
    StalePromiseCounted = "stale-promise-counted" {
        about: "a proposer counts promises from an earlier ballot, although their senders may have voted since",
        caught_by: "votes-safe",
        source: "Lamport 2001, section 2.2: a response to its prepare requests numbered n",
    }
    BallotUsedAgain = "ballot-used-again" {
        about: "a restarted proposer forgets its ballots and proposes another value in one of them",
        caught_by: "one-value-per-ballot",
        source: "Lamport 2001, section 2.5: it remembers in stable storage the highest-numbered proposal it has tried \
            to issue",
    }
    QuorumRoundedDown = "quorum-rounded-down" {
        about: "half of the acceptors, rounded down, is treated as a quorum, and nodes report this size to the checks",
        caught_by: "learned-is-chosen",
        source: "Lamport 2001, section 2.1: a majority of the agents; the most common arithmetic mistake with quorums",
    }
    NoPreparePhase = "no-prepare-phase" {
        about: "a proposer skips phase 1 and asks the acceptors to accept its own value at once",
        caught_by: "votes-safe",
        source: "the one-phase Paxos of many overviews; Lamport 2001, section 2.2, condition P2c",
    }
    LearnersVote = "learners-vote" {
        about: "a learner decides the value that leads among the votes it has seen, so the first vote wins",
        caught_by: "learned-is-chosen",
        source: "sample code in overviews that takes the maximum without a quorum; Lamport 2001, section 2.3",
    }
    ConflictingValueRefused = "conflicting-value-refused" {
        about: "an acceptor refuses every value other than the first that it has accepted, so a split vote is final",
        caught_by: "stalls",
        source: "the acceptor of an overview; Lamport 2001, section 2.2: an acceptor must be allowed to accept more \
            than one proposal",
    }
}
