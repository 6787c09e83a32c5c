//! The checks of the family. They follow those of the masters' log.

use splitbrain_core::spec::family::{FamilySpec, Invariant, invariant};
use splitbrain_families::replicated_log::ReplicatedLog;

/// The indexes into [`INVARIANTS`].
#[derive(Clone, Copy)]
pub(super) enum Check {
    Namespace = OF_LOGS.len() as isize,
    OneLease,
    NoStaleReplica,
    SerialOrder,
    Everywhere,
    AtomicAppend,
    Regions,
    CopyOnWrite,
    Garbage,
    FreshLocations,
    ReplicaCount,
    CloneLimits,
    FailureDetected,
}

const OF_LOGS: &[Invariant] = ReplicatedLog::INVARIANTS;

const OWN: [Invariant; 13] = [
    invariant(
        "linearizable-namespace",
        "each change of a name is logged once before its reply, with the result of a sequential model",
        "Ghemawat et al. 2003 (GFS), section 2.7.1",
    ),
    invariant(
        "one-lease",
        "a lease begins only after the last one has ended, and a primary extends it while it uses it, or stops in time",
        "Ghemawat et al. 2003 (GFS), section 3.1",
    ),
    invariant(
        "no-stale-replica",
        "each lease has a new, logged version, and masters name only replicas that have reached it",
        "Ghemawat et al. 2003 (GFS), section 4.5",
    ),
    invariant(
        "serial-order",
        "a primary orders a request once per lease, and replicas apply mutations in the order of their serial numbers",
        "Ghemawat et al. 2003 (GFS), section 3.1",
    ),
    invariant(
        "acknowledged-everywhere",
        "every replica of the lease has an acknowledged mutation, at the returned offset",
        "Ghemawat et al. 2003 (GFS), section 3.1",
    ),
    invariant(
        "atomic-append",
        "an appended record lies in one chunk, and replaces no acknowledged data",
        "Ghemawat et al. 2003 (GFS), section 3.3",
    ),
    invariant(
        "defined-regions",
        "reads and current replicas have the last acknowledged mutation of each block, or a later one",
        "Ghemawat et al. 2003 (GFS), section 2.7",
    ),
    invariant(
        "copy-on-write",
        "no mutation of a chunk succeeds after a snapshot has shared it",
        "Ghemawat et al. 2003 (GFS), section 3.4",
    ),
    invariant(
        "only-garbage-collected",
        "a server deletes a replica only if it is stale, really damaged, or in no file",
        "Ghemawat et al. 2003 (GFS), section 4.4",
    ),
    invariant(
        "fresh-locations",
        "a read or a mutation goes to an outdated location only within the timeout of the client's cache",
        "Ghemawat et al. 2003 (GFS), section 2.7.1",
    ),
    invariant(
        "replica-count",
        "each version of a chunk is on at least `min_copies` and at most `copies` chunk servers",
        "Ghemawat et al. 2003 (GFS), section 4.3",
    ),
    invariant(
        "clone-limits",
        "a master runs at most `clones` clones at a time, fewest replicas first, and each takes at least `clone_time`",
        "Ghemawat et al. 2003 (GFS), section 4.3",
    ),
    invariant(
        "failure-detected",
        "a master gives up on a node that has missed too many heartbeats: four for chunk servers, five for workers",
        "Ghemawat et al. 2003 (GFS), section 4.3; Dean & Ghemawat 2004, section 3.3",
    ),
];

pub(super) const INVARIANTS: &[Invariant] = &{
    let mut all = [OWN[0]; OF_LOGS.len() + OWN.len()];
    let (of_logs, own) = all.split_at_mut(OF_LOGS.len());
    of_logs.copy_from_slice(OF_LOGS);
    own.copy_from_slice(&OWN);
    all
};
