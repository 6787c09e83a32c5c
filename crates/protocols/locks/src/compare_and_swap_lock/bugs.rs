//! The planted bugs.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    HeldLockTaken = "held-lock-taken" {
        about: "a client replaces the holder at once, because its own swap is successful",
        caught_by: "no-grant-while-held",
        source: "Kubernetes, client-go, leaderelection: a client first waits until the record is outdated",
    }
    VersionNotChecked = "version-not-checked" {
        about: "the server compares no versions, so two clients that read the same free register both get the lock",
        caught_by: "no-grant-while-held",
        source: "a get followed by a put, instead of a compare-and-swap",
    }
    RenewalsIgnored = "renewals-ignored" {
        about: "a client counts the time to live from when it first saw the holder, not from the last renewal",
        caught_by: "exclusive-sections",
        source: "Kubernetes, client-go, leaderelection: observedTime changes with every new record",
    }
    LeaseFromReply = "lease-from-reply" {
        about: "a holder counts its lease from the answer of the server, which may be late",
        caught_by: "exclusive-sections",
        source: "Gray & Cheriton 1989 (Leases): the term of the holder is shorter by the time for the message",
    }
    ForeignLockReleased = "foreign-lock-released" {
        about: "a client releases a lock without looking whether another client holds it now",
        caught_by: "owner-only-release",
        source: "Kubernetes, client-go, leaderelection: release does nothing unless the client is the leader",
    }
    OutdatedKept = "outdated-kept" {
        about: "a client that has waited long enough for one holder also replaces the next one at once",
        caught_by: "lease-kept",
        source: "Kubernetes, client-go, leaderelection: observedTime starts again with every new record",
    }
}
