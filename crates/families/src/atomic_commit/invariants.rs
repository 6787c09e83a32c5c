//! The invariants of the family, and their indexes.

use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::family::{Invariant, invariant};
use splitbrain_core::spec::oracle::CheckResults;

/// Indexes into [`INVARIANTS`].
pub(super) mod place {
    pub const AGREEMENT: usize = 0;
    pub const IRREVOCABILITY: usize = 1;
    pub const COMMIT_VALIDITY: usize = 2;
    pub const ABORT_NON_TRIVIALITY: usize = 3;
    pub const IN_DOUBT_HOLDS_LOCKS: usize = 4;
    pub const READS_CURRENT: usize = 5;
    pub const FORGET_SAFE: usize = 6;
    pub const EXACTLY_ONCE: usize = 7;
    pub const FAITHFUL_REPLY: usize = 8;
    pub const AS_REQUESTED: usize = 9;
    pub const NO_COMMIT_WHILE_UNCERTAIN: usize = 10;
    pub const BANK_TOTAL: usize = 11;
    pub const ONE_CYCLE: usize = 12;
    pub const VOTE_DURABLE: usize = 13;
    pub const BALLOT_FENCE: usize = 14;
    pub const VOTES_SAFE: usize = 15;
    pub const DECISION_CHOSEN: usize = 16;
    pub const GROUP_LOGS: usize = 17;
}

/// The invariants of every form of two-phase commit. Another family can list them, and check its transactions with
/// [`CommitOracle::observe_within`](super::CommitOracle::observe_within).
pub const OF_TRANSACTIONS: &[Invariant] = INVARIANTS.split_at(place::AS_REQUESTED + 1).0;

/// The invariants, in the order of their indexes.
pub(super) const INVARIANTS: &[Invariant] = &[
    invariant(
        "agreement",
        "all sites and coordinators reach the same decision on a transaction",
        "Bernstein, Hadzilacos & Goodman 1987, section 7.3: all processes that reach a decision reach the same one",
    ),
    invariant(
        "irrevocability",
        "a site never reverses a decision that it has executed, even across restarts",
        "Bernstein, Hadzilacos & Goodman 1987, section 7.3: a process cannot reverse its decision",
    ),
    invariant(
        "commit-validity",
        "a transaction commits only after every site that it touches has durably prepared its part",
        "Bernstein, Hadzilacos & Goodman 1987, section 7.3: commit only if all processes voted yes",
    ),
    invariant(
        "abort-non-triviality",
        "a transaction aborts only after a no vote, a failure or a timeout",
        "Bernstein, Hadzilacos & Goodman 1987, section 7.3; Babaoglu & Toueg 1993",
    ),
    invariant(
        "in-doubt-holds-locks",
        "no site prepares a transaction that conflicts with one in doubt there, even across restarts",
        "Bernstein, Hadzilacos & Goodman 1987, chapter 3: strict two-phase locking",
    ),
    invariant(
        "reads-current",
        "a prepared transaction has read exactly the committed data of the site, and the site can execute its part",
        "Bernstein, Hadzilacos & Goodman 1987, chapter 3: strict executions",
    ),
    invariant(
        "forget-safe",
        "the coordinator forgets a commit only after every site has durably executed it",
        "Mohan, Lindsay & Obermarck 1986, section 3; Bernstein, Hadzilacos & Goodman 1987, section 7.4",
    ),
    invariant(
        "exactly-once",
        "at most one transaction commits for each request, and none after the client was told that it was aborted",
        "the clients' contract; Gray 1978: a transaction happens once or not at all",
    ),
    invariant(
        "faithful-reply",
        "a reply reports the actual decision, with the values that the sites have read",
        "the clients' contract",
    ),
    invariant(
        "as-requested",
        "a transaction serves a request that a client has made, and consists of the steps of this request",
        "the clients' contract",
    ),
    invariant(
        "no-commit-while-uncertain",
        "in protocols with a pre-commit, no transaction commits while a site that is up lacks the pre-commit",
        "Skeen 1981; Bernstein, Hadzilacos & Goodman 1987, section 7.5: property NB",
    ),
    invariant(
        "bank-total",
        "a transaction that reads all accounts finds the initial total",
        "the bank workload of Jepsen",
    ),
    invariant(
        "one-cycle",
        "a transaction that reads a whole ring finds a single circle through all places",
        "the Cycle workload of FoundationDB; Zhou et al. 2021, section 4",
    ),
    invariant(
        "vote-durable",
        "if acceptors store the votes, they accept a yes vote only after the site has durably prepared",
        "Gray & Lamport 2006, section 4: a prepared resource manager is an input of its instance",
    ),
    invariant(
        "ballot-fence",
        "an acceptor ignores all ballots lower than its promise, even across restarts",
        "Gray & Lamport 2006, section 4; Lamport 2001, section 2.2, condition P1a",
    ),
    invariant(
        "votes-safe",
        "a vote is accepted in a ballot only if no other vote can be chosen in a lower ballot, and each ballot has \
         only one value",
        "Gray & Lamport 2006, section 4; Voting.tla: ShowsSafeAt, OneValuePerBallot",
    ),
    invariant(
        "decision-chosen",
        "if acceptors store the votes, a commit needs a yes vote of every site, accepted by a majority in one \
         ballot; so does a no vote that a leader proposes for a site",
        "Gray & Lamport 2006, section 4: committed if every instance chooses prepared",
    ),
    invariant(
        "group-logs",
        "if groups of nodes replicate the sites or the coordinator, each log passes the checks of a replicated log",
        "Ongaro & Ousterhout 2014, figure 3; Corbett et al. 2012 (Spanner), section 2.1",
    ),
];

/// The results of a family whose table contains the first `count` of these invariants, from the index `first` on.
pub(super) struct Findings<'r> {
    pub results: &'r mut CheckResults,
    pub first: usize,
    pub count: usize,
}

impl Findings<'_> {
    /// Reports a check, unless the table lacks its invariant.
    #[inline(always)]
    pub fn check(&mut self, place: usize, result: Result<(), Evidence>) {
        if place < self.count {
            self.results.check(self.first + place, result);
        }
    }
}
