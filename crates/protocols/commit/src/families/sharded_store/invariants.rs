//! The invariants of the family: those of replicated logs, its own, and those of transactions.

use splitbrain_core::spec::family::{FamilySpec, Invariant, invariant};
use splitbrain_families::atomic_commit::OF_TRANSACTIONS;
use splitbrain_families::replicated_log::ReplicatedLog;

/// The checks of the family. They follow those of replicated logs.
#[derive(Clone, Copy)]
pub(super) enum Check {
    Deterministic = OF_LOGS.len() as isize,
    MinimalMoves,
    InOrder,
    OneOwner,
    Frozen,
    HandOff,
    Deletion,
    OneConfiguration,
    RequestedChange,
    SplitWhenLarge,
    PreparedOnce,
}

const OF_LOGS: &[Invariant] = ReplicatedLog::INVARIANTS;
const LAB: &str = "MIT 6.5840, lab on a sharded key/value service";
const OWN: [Invariant; 11] = [
    invariant(
        "deterministic-groups",
        "all replicas of a group derive the same events from their log",
        "Schneider 1990",
    ),
    invariant("minimal-moves", "balancing leaves groups at most one shard apart, with as few moves as possible", LAB),
    invariant(
        "configurations-in-order",
        "a group adopts configurations one at a time, each after its earlier moves",
        LAB,
    ),
    invariant("one-serving-owner", "only one group serves a shard, and its configuration assigns the shard to it", LAB),
    invariant("nothing-after-freeze", "a group serves no key of a shard that it has frozen", LAB),
    invariant("exact-hand-off", "a frozen shard is installed once, with the same values and sessions", LAB),
    invariant("deleted-after-install", "a group deletes a shard only after the new owner has committed its copy", LAB),
    invariant(
        "one-configuration",
        "all parts of an operation run in the same configuration",
        "Michael et al. 2019 (DSLabs), lab 4",
    ),
    invariant(
        "requested-change",
        "the service executes each possible request once and in order, and changes nothing else",
        LAB,
    ),
    invariant(
        "split-when-large",
        "a range is split only if it has more keys than the limit, and in the middle",
        "Chang et al. 2006 (Bigtable), section 5",
    ),
    invariant(
        "prepared-once",
        "a group prepares a transaction at most once, even if the request arrives again after the decision",
        "Bernstein, Hadzilacos & Goodman 1987, section 7.4",
    ),
];

/// The index of the first invariant of transactions.
pub(super) const FIRST_OF_TRANSACTIONS: usize = OF_LOGS.len() + OWN.len();

/// The invariants, in the order of their indexes.
pub(super) const INVARIANTS: &[Invariant] = &{
    let mut all = [OWN[0]; FIRST_OF_TRANSACTIONS + OF_TRANSACTIONS.len()];
    let (of_logs, rest) = all.split_at_mut(OF_LOGS.len());
    let (own, of_transactions) = rest.split_at_mut(OWN.len());
    of_logs.copy_from_slice(OF_LOGS);
    own.copy_from_slice(&OWN);
    of_transactions.copy_from_slice(OF_TRANSACTIONS);
    all
};
