//! Planted bugs. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    LeaseNotAwaited = "lease-not-awaited" {
        about: "the master replaces a lease without waiting for its release or its end",
        caught_by: "one-lease",
        source: "Ghemawat et al. 2003, section 3.1",
    }
    VersionNotIncreased = "version-not-increased" {
        about: "a new lease keeps the version, so a replica that was down looks current",
        caught_by: "no-stale-replica",
        source: "Ghemawat et al. 2003, section 4.5",
    }
    LeaseCountedFromArrival = "lease-counted-from-arrival" {
        about: "a primary counts its lease from the arrival of the message, without a margin",
        caught_by: "one-lease",
        source: "Gray & Cheriton 1989, section 5",
    }
    MajorityAcknowledges = "majority-acknowledges" {
        about: "the primary answers when a majority has a mutation, although reads use any replica",
        caught_by: "acknowledged-everywhere",
        source: "Ghemawat et al. 2003, section 3.1, step 7",
    }
    AppendReusesOffset = "append-reuses-offset" {
        about: "an append takes the offset of an unfinished one, as if it were a retry",
        caught_by: "atomic-append",
        source: "Ghemawat et al. 2003, section 3.3",
    }
    ReplyBeforeLog = "reply-before-log" {
        about: "the master answers before the change is in its operation log",
        caught_by: "linearizable-namespace",
        source: "Ghemawat et al. 2003, section 2.6.3",
    }
    LeaseBeforeLog = "lease-before-log" {
        about: "the master grants a lease before the new version is in its operation log",
        caught_by: "no-stale-replica",
        source: "Ghemawat et al. 2003, section 4.5",
    }
    CloneNotVerified = "clone-not-verified" {
        about: "a server sends a clone without verifying the checksum, so corruption spreads",
        caught_by: "defined-regions",
        source: "Ghemawat et al. 2003, section 5.2",
    }
    CacheNeverExpires = "cache-never-expires" {
        about: "each hit renews a cached location, so a busy client can read stale data for ever",
        caught_by: "fresh-locations",
        source: "Ghemawat et al. 2003, section 2.7.1",
    }
    SnapshotKeepsLeases = "snapshot-keeps-leases" {
        about: "a snapshot does not end the leases on its chunks, so later writes change both files",
        caught_by: "copy-on-write",
        source: "Ghemawat et al. 2003, section 3.4",
    }
    UnfinishedCopyReadAsEmpty = "unfinished-copy-read-as-empty" {
        about: "the master treats a chunk without a version as empty, although it is the copy of a shared one",
        caught_by: "defined-regions",
        source: "Ghemawat et al. 2003, section 3.4",
    }
    RunningClonesNotCounted = "running-clones-not-counted" {
        about: "the master starts as many clones as the limit allows, whatever is running already",
        caught_by: "clone-limits",
        source: "Ghemawat et al. 2003, section 4.3",
    }
}
