//! Planted bugs: mistakes that implementers have made or could make. Each changes one line of the protocol.

use crate::replicated_commit::Via;
use splitbrain_core::node::planted_bugs;

planted_bugs! {
    OneAcceptorCommits = "one-acceptor-commits" {
        about: "the leader commits once a single acceptor, not a majority, has accepted each vote",
        caught_by: "decision-chosen",
        source: "Gray & Lamport 2006, section 4: committed once every instance has chosen prepared",
    }
    VoteSentFirst = "vote-sent-first" {
        about: "a site sends its vote before the prepared changes are on its disk",
        caught_by: "durable-before-send",
        source: "Gray & Lamport 2006, section 3: a prepared resource manager must survive its crash",
    }
    AcceptedSentFirst = "accepted-sent-first" {
        about: "an acceptor reports that it has accepted a vote before the vote is on its disk",
        caught_by: "durable-before-send",
        source: "Lamport 2001, section 2.5; Gray & Lamport 2006, section 4: stable storage writes of acceptors",
    }
    PresumesAbort = "presumes-abort" {
        about: "a new leader presumes an abort, as in two-phase commit, whatever the acceptors have accepted",
        caught_by: "votes-safe",
        source: "Gray & Lamport 2006, section 4: phase 2a proposes what phase 1b has reported",
    }
    LocksNotRestored = "locks-not-restored" {
        about: "a restarted site does not lock the keys of its undecided transactions again",
        caught_by: "in-doubt-holds-locks",
        source: "Bernstein, Hadzilacos & Goodman 1987, section 7.4; Mohan et al. 1986: in doubt, locks are taken anew",
    }
    LeavesOrphans = "leaves-orphans" {
        about: "only the leader that started a transaction can finish it, so a crash can leave it open forever",
        caught_by: "stalls",
        source: "Gray & Lamport 2006, section 4: any leader can; atomix issue 360",
    }
    PromiseIgnored = "promise-ignored" {
        about: "an acceptor accepts votes in a ballot lower than the one it has promised to a new leader",
        caught_by: "ballot-fence",
        source: "Gray & Lamport 2006, section 4; Lamport 2001, section 2.2, condition P1a",
    }
    DecidesBeforeCommitted = "decides-before-committed" {
        about: "with Raft groups, the coordinator's leader acts on a decision that only its own log holds",
        caught_by: "irrevocability",
        source: "Ongaro & Ousterhout 2014, section 5.3: an entry is applied once it is committed",
    }
    VotesBeforeCommitted = "votes-before-committed" {
        about: "with Raft groups, a site's leader votes yes while only its own log holds the prepare record",
        caught_by: "commit-validity",
        source: "Corbett et al. 2012 (Spanner), section 4.2.1: a participant logs its prepare record through Paxos \
            first",
    }
    ActsBeforeApplied = "acts-before-applied" {
        about: "with Raft groups, a new leader acts before it has applied its log, so prepared keys are not locked",
        caught_by: "in-doubt-holds-locks",
        source: "Ongaro 2014, section 6.4: a leader knows what is committed once its no-op is",
    }
    AbortedNeverCleared = "aborted-never-cleared" {
        about: "with Raft groups, an aborted attempt is treated as still running, so its request is always refused",
        caught_by: "progress",
        source: "Gray & Lamport 2006, section 2 (a request may be tried again after an abort)",
    }
}

impl Bug {
    /// Returns the name of the bug. `BUGS` lists the bugs in the order of this enum.
    pub(super) fn name(self) -> &'static str {
        BUGS[self as usize].name
    }

    /// Returns the variant of the protocol that can have this bug.
    pub(super) fn via(self) -> Via {
        match self {
            Self::OneAcceptorCommits
            | Self::VoteSentFirst
            | Self::AcceptedSentFirst
            | Self::PresumesAbort
            | Self::LocksNotRestored
            | Self::LeavesOrphans
            | Self::PromiseIgnored => Via::PaxosCommit,
            Self::DecidesBeforeCommitted
            | Self::VotesBeforeCommitted
            | Self::ActsBeforeApplied
            | Self::AbortedNeverCleared => Via::Raft,
        }
    }
}
