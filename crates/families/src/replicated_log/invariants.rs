//! The invariants of the family, and their indexes.

use splitbrain_core::spec::family::{Invariant, invariant};

/// Indexes into [`INVARIANTS`].
pub(super) mod place {
    pub const ELECTION_SAFETY: usize = 0;
    pub const ONE_VOTE_PER_TERM: usize = 1;
    pub const TERM_MONOTONE: usize = 2;
    pub const LEADER_APPEND_ONLY: usize = 3;
    pub const LOG_MATCHING: usize = 4;
    pub const LOG_TERMS_MONOTONE: usize = 5;
    pub const LEADER_COMPLETENESS: usize = 6;
    pub const STATE_MACHINE_SAFETY: usize = 7;
    pub const COMMITTED_IS_DURABLE: usize = 8;
    pub const COMMIT_MONOTONE: usize = 9;
    pub const COMMIT_WITHIN_LOG: usize = 10;
    pub const COMMITTED_NEVER_TRUNCATED: usize = 11;
    pub const EQUAL_STATE: usize = 12;
    pub const REPLIES_MATCH_MODEL: usize = 13;
    pub const SNAPSHOT_IS_COMMITTED: usize = 14;
    pub const ONE_CHANGE_AT_A_TIME: usize = 15;
    pub const SETTLED_CONFIGURATION: usize = 16;
    pub const REMOVED_LEADER_RESIGNS: usize = 17;
    pub const NEWCOMERS_CAUGHT_UP: usize = 18;
    pub const NO_DEPOSED_READS: usize = 19;
    pub const NO_DEPOSED_PROPOSALS: usize = 20;
    pub const SOME_NODE_ELECTABLE: usize = 21;
}

/// The invariants, in the order of their indexes.
pub(super) const INVARIANTS: &[Invariant] = &[
    invariant(
        "election-safety",
        "at most one leader is elected in a term",
        "Ongaro & Ousterhout 2014, figure 3 and section 5.2",
    ),
    invariant(
        "one-vote-per-term",
        "a node votes for at most one candidate in each term, even across restarts",
        "Ongaro & Ousterhout 2014, section 5.2",
    ),
    invariant(
        "term-monotone",
        "a node's term never decreases, even across restarts",
        "Ongaro & Ousterhout 2014, section 5.1",
    ),
    invariant(
        "leader-append-only",
        "a leader never overwrites or deletes entries of its own log",
        "Ongaro & Ousterhout 2014, figure 3 and section 5.3",
    ),
    invariant(
        "log-matching",
        "if two logs have an entry with the same index and term, they are identical up to it; with independent slots, \
         only the entry must be the same",
        "Ongaro & Ousterhout 2014, figure 3 and section 5.3",
    ),
    invariant(
        "log-terms-monotone",
        "terms never decrease along a log, and indexes leave no gap; with independent slots, terms never decrease \
         within a slot",
        "Ongaro's thesis 2014, appendix B (safety proof)",
    ),
    invariant(
        "leader-completeness",
        "no leader of a later term lacks or replaces an entry that is committed",
        "Ongaro & Ousterhout 2014, figure 3 and section 5.4.3; checked against the term in which it was committed. \
         With a view service, a view loses only silent servers, and the configured successor replaces a silent \
         primary",
    ),
    invariant(
        "state-machine-safety",
        "no two nodes consider different entries committed at the same index",
        "Ongaro & Ousterhout 2014, figure 3 and section 5.4.3",
    ),
    invariant(
        "committed-is-durable",
        "when an entry is first considered committed, every quorum has a member with the entry on disk; in \
         primary-backup replication, all members of the in-sync set have it",
        "Ongaro's thesis 2014, sections 3.5 and 10.2.1; Lin et al. 2008 (PacificA), section 2.2",
    ),
    invariant(
        "commit-monotone",
        "a node's commit index never decreases between restarts",
        "Ongaro & Ousterhout 2014, figure 2 (volatile state)",
    ),
    invariant(
        "commit-within-log",
        "a node's commit index refers to an entry of its own log",
        "Ongaro & Ousterhout 2014, figure 2 (AppendEntries, step 5)",
    ),
    invariant(
        "committed-never-truncated",
        "a node never deletes an entry that it has considered committed",
        "Ongaro & Ousterhout 2014, section 5.3",
    ),
    invariant(
        "equal-state",
        "replicas that have applied the same prefix of the log have the same state, including the client sessions",
        "Schneider 1990, section 2; Ongaro & Ousterhout 2014, figure 3",
    ),
    invariant(
        "replies-match-model",
        "replies match the committed log, applied to a reference model; a read that bypasses the log returns a value \
         that was current at some time between the request and the reply",
        "Ongaro's thesis 2014, sections 6.3 and 6.4",
    ),
    invariant(
        "snapshot-is-committed",
        "a snapshot contains only committed entries",
        "Ongaro & Ousterhout 2014, section 7; Ongaro's thesis 2014, section 5.1",
    ),
    invariant(
        "one-change-at-a-time",
        "a new configuration is appended only after the previous one is committed",
        "Ongaro & Ousterhout 2014, section 6; Ongaro's thesis 2014, section 4.1",
    ),
    invariant(
        "settled-configuration",
        "with independent slots and changing members, an entry is accepted in a slot only after all earlier slots are \
         chosen that could change the members deciding there",
        "Lamport 2001, section 3; Lamport, Malkhi & Zhou 2010; van Renesse & Altınbüken 2015, invariant R5",
    ),
    invariant(
        "removed-leader-resigns",
        "a leader commits nothing more in its term after it has committed a configuration without itself",
        "Ongaro & Ousterhout 2014, section 6; Ongaro's thesis 2014, section 4.2.2",
    ),
    invariant(
        "newcomers-caught-up",
        "a leader adds nodes to the voters with a joint configuration only after their logs contain the previous \
         configuration",
        "Ongaro's thesis 2014, section 4.2.1 (new servers catch up before they vote)",
    ),
    invariant(
        "no-deposed-reads",
        "a leader answers no read that bypasses the log if a later leader was elected before the read arrived; this \
         demands more than linearizability, so it counts only in a swarm, or if a scenario names it",
        "Ongaro's thesis 2014, section 6.4",
    ),
    invariant(
        "no-deposed-proposals",
        "with independent slots, a leader proposes nothing more once it has learned of a slot that a later term has \
         filled; clients need not notice, so it counts only in a swarm, or if a scenario names it",
        "van Renesse & Altınbüken 2015, section 2.4 (preemption)",
    ),
    invariant(
        "some-node-electable",
        "while a change of members is open, some node could win an election after the death of any one that no \
         majority needs; none need die, so it counts only in a swarm, or if a scenario names it",
        "Ongaro's thesis 2014, sections 3.6.1 and 4.2 (availability during changes)",
    ),
];
