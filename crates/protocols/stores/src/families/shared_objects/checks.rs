//! The invariants of the family. They follow those of replicated logs, which apply to the log inside a store.

use splitbrain_core::spec::family::{FamilySpec, Invariant, invariant};
use splitbrain_families::replicated_log::ReplicatedLog;

const OF_LOGS: &[Invariant] = ReplicatedLog::INVARIANTS;

pub(super) const VALIDITY: usize = OF_LOGS.len();
pub(super) const STRONG_CONVERGENCE: usize = VALIDITY + 1;
pub(super) const NO_LOST_UPDATE: usize = VALIDITY + 2;
pub(super) const LATEST_WRITE_WINS: usize = VALIDITY + 3;
pub(super) const READS_MATCH_STATE: usize = VALIDITY + 4;
pub(super) const ACKNOWLEDGED_IS_STORED: usize = VALIDITY + 5;
pub(super) const EXECUTED_ONCE: usize = VALIDITY + 6;
pub(super) const TRUE_REFUSALS: usize = VALIDITY + 7;
pub(super) const DEPENDENCIES_FIRST: usize = VALIDITY + 8;
pub(super) const SESSION_TOKENS: usize = VALIDITY + 9;
pub(super) const TAGS_INCREASE: usize = VALIDITY + 10;
pub(super) const BUFFERS_IN_ORDER: usize = VALIDITY + 11;
pub(super) const PUSH_AS_CONFIGURED: usize = VALIDITY + 12;
pub(super) const NOTHING_OVERDUE: usize = VALIDITY + 13;

const OWN: [Invariant; 14] = [
    invariant(
        "validity",
        "a register or set returns only values that clients have written to it",
        "Lamport 1986, part II, section 2",
    ),
    invariant(
        "strong-convergence",
        "replicas that have received the same updates have the same value",
        "Shapiro et al. 2011 (Conflict-free Replicated Data Types), definition 3",
    ),
    invariant(
        "no-lost-update",
        "a replica keeps its updates, a counter is their sum, and a set has each addition that no removal has seen",
        "Burckhardt et al. 2014 (Replicated Data Types), section 3",
    ),
    invariant(
        "latest-write-wins",
        "a copy of a register shows a write that none of its other writes has seen or beaten, or the last to arrive \
         if the model says so",
        "Burckhardt et al. 2014 (Replicated Data Types), section 3",
    ),
    invariant(
        "reads-match-state",
        "a read returns the value in the node's copy, in the memory, at a majority, or at its position in the log",
        "the specification of each algorithm",
    ),
    invariant(
        "acknowledged-is-stored",
        "a write is acknowledged only after it is durable: at the node, at a majority, or in the committed log",
        "the specification of each algorithm",
    ),
    invariant(
        "executed-once",
        "every stored update comes from a request with the same key and value, and one attempt makes one update",
        "Birrell & Nelson 1984 (at-most-once calls)",
    ),
    invariant(
        "true-refusals",
        "an attempt at a write that a node refuses or redirects has not run, and no copy of it can run later",
        "Birrell & Nelson 1984 (at-most-once calls)",
    ),
    invariant(
        "dependencies-first",
        "a node applies a write or serves a client exactly when it has the earlier writes that the model requires",
        "Lloyd et al. 2011 (COPS), section 4.3; Terry et al. 1994, section 5",
    ),
    invariant(
        "session-tokens",
        "the token in a reply covers everything that the client has read and written",
        "Terry et al. 1994, section 5",
    ),
    invariant(
        "tags-increase",
        "a write has a higher tag than a majority had when it began, and a replica's tag only grows",
        "Attiya, Bar-Noy & Dolev 1995, section 4",
    ),
    invariant(
        "buffers-in-order",
        "with store buffers, plain writes wait and leave in order, and test-and-set empties the buffer first",
        "Sewell et al. 2010 (x86-TSO), section 3.1",
    ),
    invariant(
        "push-as-configured",
        "a node sends each of its updates at once if the configuration says so, and otherwise none",
        "Demers et al. 1987, section 1.2 (direct mail)",
    ),
    invariant(
        "nothing-overdue",
        "gossip, repeated messages, flushes and snapshots happen as configured, gossip brings all that is missing, and \
         no request waits for writes that have arrived",
        "the protocol's own timeouts",
    ),
];

pub(super) const INVARIANTS: &[Invariant] = &{
    let mut all = [OWN[0]; OF_LOGS.len() + OWN.len()];
    let (of_logs, own) = all.split_at_mut(OF_LOGS.len());
    of_logs.copy_from_slice(OF_LOGS);
    own.copy_from_slice(&OWN);
    all
};

/// The number of checks of replicated logs.
pub(crate) const LOG_CHECKS: usize = OF_LOGS.len();

/// Returns the names of all checks of replicated logs, followed by `others`.
pub(crate) const fn log_checks_and<const N: usize>(others: &[&'static str]) -> [&'static str; N] {
    let mut names = [""; N];
    let mut place = 0;
    while place < LOG_CHECKS {
        names[place] = OF_LOGS[place].name;
        place += 1;
    }
    names.split_at_mut(LOG_CHECKS).1.copy_from_slice(others);
    names
}
