//! Planted bugs: mistakes that implementers have made or could make. Each is one mark `planted!` in the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    AbortsInDoubt = "aborts-in-doubt" {
        about: "a site in doubt aborts on its own after a timeout",
        caught_by: "agreement",
        source: "the heuristic outcomes of XA (X/Open 1991); Bernstein, Hadzilacos & Goodman 1987, section 7.4",
    }
    MajorityCommits = "majority-commits" {
        about: "the coordinator commits on a majority of yes votes, as if this were consensus",
        caught_by: "commit-validity",
        source: "Gray & Lamport 2006, section 2: a single no aborts",
    }
    DecisionSentFirst = "decision-sent-first" {
        about: "the coordinator sends its decision before it is on disk",
        caught_by: "durable-before-send",
        source: "Bernstein, Hadzilacos & Goodman 1987, section 7.4: the commit record is written before COMMIT is sent",
    }
    VoteSentFirst = "vote-sent-first" {
        about: "a site votes yes before the prepared changes are on its disk",
        caught_by: "durable-before-send",
        source: "Bernstein, Hadzilacos & Goodman 1987, section 7.4; Gray 1978: prepared is a promise that survives \
            crashes",
    }
    LocksNotRestored = "locks-not-restored" {
        about: "a restarted site does not lock the keys of its undecided transactions again",
        caught_by: "in-doubt-holds-locks",
        source: "Mohan, Lindsay & Obermarck 1986: at restart what is in doubt acquires its locks again",
    }
    ForgetsAfterOneAck = "forgets-after-one-ack" {
        about: "the coordinator forgets a commit after the first acknowledgement, and later presumes it was aborted",
        caught_by: "forget-safe",
        source: "Mohan, Lindsay & Obermarck 1986, section 3: it forgets once all subordinates have acknowledged",
    }
    VotesOfEarlierAttempts = "votes-of-earlier-attempts" {
        about: "the coordinator counts a yes vote from an earlier attempt of the same request",
        caught_by: "commit-validity",
        source: "DSLabs, lab 4: tell the votes of different attempts apart",
    }
    LatePrepareRevives = "late-prepare-revives" {
        about: "a site prepares a transaction again when a late prepare request arrives after it has ended",
        caught_by: "irrevocability",
        source: "citusdata/citus and pingcap/tidb: a late prewrite revives a transaction that was rolled back; \
            Bernstein et al. 1987, section 7.4",
    }
    NeverForgets = "never-forgets" {
        about: "the coordinator keeps a commit forever, although every site has acknowledged it",
        caught_by: "stalls",
        source: "Mohan, Lindsay & Obermarck 1986, section 3 (the end record)",
    }
}
