//! The planted bugs.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    SetWithoutNx = "set-without-nx" {
        about: "the client sets the key without NX, and so takes the lock from its owner",
        caught_by: "no-grant-while-held",
        source: "a common beginner's mistake; the Redis documentation of SETNX warns of it",
    }
    DeleteWithoutOwnerCheck = "delete-without-owner-check" {
        about: "a client releases the lock with DEL, even if it has expired and belongs to another client",
        caught_by: "owner-only-release",
        source: "Redis documentation, Distributed Locks; nexspence issue 223; apache/superset PR 43462",
    }
    GetThenDelete = "get-then-delete" {
        about: "a client checks the owner with GET and then sends DEL, and the lock may expire in between",
        caught_by: "owner-only-release",
        source: "apache/superset PR 43462; the Redis documentation uses a script for this reason",
    }
    ExpirySetSeparately = "expiry-set-separately" {
        about: "the client uses SETNX and then EXPIRE, and if it crashes in between, the lock never expires",
        caught_by: "locks-expire",
        source: "Redis documentation of SETNX, before SET had the options NX and PX (2.6.12)",
    }
    FenceNotPersisted = "fence-not-persisted" {
        about: "the master counts the fencing tokens only in memory, and starts from 1 after a crash",
        caught_by: "fences-increase",
        source: "Kleppmann 2016: a counter on one Redis node is not sufficient, because that node may fail",
    }
    FenceMustRise = "fence-must-rise" {
        about: "the resource requires a higher fencing token for every write, even from the same client",
        caught_by: "stalls",
        source: "a wrong comparison: > instead of >=",
    }
    FenceForgotten = "fence-forgotten" {
        about: "the resource forgets the highest fencing token in a crash, and then accepts an old owner",
        caught_by: "exclusive-sections",
        source: "Kleppmann 2016: the storage server must remember the highest token",
    }
    AnswersForgotten = "answers-forgotten" {
        about: "the resource does not remember the requests that it has executed, so a repeated one counts again",
        caught_by: "counted-once",
        source: "Birrell & Nelson 1984, Implementing Remote Procedure Calls: at most once",
    }
}
