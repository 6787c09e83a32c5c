//! The planted bugs.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    HalfIsAMajority = "half-is-a-majority" {
        about: "half of the servers, rounded down, are enough to hold the lock",
        caught_by: "exclusive-sections",
        source: "the Redlock algorithm, step 3: at least N/2 + 1",
    }
    ElapsedTimeIgnored = "elapsed-time-ignored" {
        about: "a client counts the time to live from the last answer instead of its first request",
        caught_by: "exclusive-sections",
        source: "the Redlock algorithm, step 4: the initial validity time minus the time elapsed",
    }
    RestartWithoutDelay = "restart-without-delay" {
        about: "a server that has forgotten its keys grants locks at once after a restart",
        caught_by: "no-grant-while-held",
        source: "Redis documentation, Distributed Locks: delayed restarts",
    }
    DeleteWithoutOwnerCheck = "delete-without-owner-check" {
        about: "a client releases the lock with DEL, even if it has expired and belongs to another client",
        caught_by: "owner-only-release",
        source: "Redis documentation, Distributed Locks: the release must check the random value",
    }
    KeptAfterFailure = "kept-after-failure" {
        about: "a client that does not get a majority keeps the keys that it has set",
        caught_by: "stalls",
        source: "the Redlock algorithm, step 5: it will try to unlock all the instances",
    }
    LastTokenTaken = "last-token-taken" {
        about: "a client takes the fencing token of the last answer instead of the highest one",
        caught_by: "token-granted",
        source: "Attiya, Bar-Noy & Dolev 1995: a reader takes the highest label of a majority",
    }
}
