//! Planted bugs. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    ReadNotWrittenBack = "read-not-written-back" {
        about: "ABD returns a value that it has read without storing it at a majority first",
        caught_by: "linearizable",
        source: "Attiya, Bar-Noy & Dolev 1995, section 4",
    }
    DependenciesIgnored = "dependencies-ignored" {
        about: "a node applies a remote write before the writes that it depends on",
        caught_by: "causal-convergence",
        source: "Lloyd et al. 2011 (COPS), section 4.3",
    }
    ClockNotIncremented = "clock-not-incremented" {
        about: "a write does not advance the logical clock, so it can lose against its own past",
        caught_by: "causal-convergence",
        source: "Lamport 1978, rule IR1",
    }
    TokenIgnored = "token-ignored" {
        about: "a node ignores the session token of a client that comes from another node",
        caught_by: "read-your-writes",
        source: "Terry et al. 1994, section 5",
    }
    TestAndSetBuffered = "test-and-set-buffered" {
        about: "the write of test-and-set waits in the store buffer like any other",
        caught_by: "mutual-exclusion",
        source: "Sewell et al. 2010 (x86-TSO), section 3.1: the LOCK prefix",
    }
}
