//! Planted bugs: mistakes that implementers have made or could make. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    RecoveredTakesPart = "recovered-takes-part" {
        about: "a recovered site takes part in termination with the uncertain state that it had when it crashed",
        caught_by: "agreement",
        source: "Bernstein, Hadzilacos & Goodman 1987, section 7.5: recovered processes must not participate in \
            termination",
    }
    EveryoneTakesOver = "everyone-takes-over" {
        about: "every site that times out takes over, so several sites decide from what each has heard",
        caught_by: "agreement",
        source: "Bernstein, Hadzilacos & Goodman 1987, section 7.5: the election protocol",
    }
    CommittableAborts = "committable-aborts" {
        about: "termination aborts although a site has the pre-commit and the coordinator may have committed",
        caught_by: "agreement",
        source: "Skeen 1981; Bernstein, Hadzilacos & Goodman 1987, section 7.5: termination rule TR4",
    }
    PrecommitSentFirst = "precommit-sent-first" {
        about: "the coordinator sends the pre-commit before it is on disk, and presumes an abort after a crash",
        caught_by: "durable-before-send",
        source: "Skeen & Stonebraker 1983: a transition is logged before its messages are sent",
    }
    MajorityCommittable = "majority-committable" {
        about: "the coordinator commits once a majority has the pre-commit, but termination does not ask a majority",
        caught_by: "no-commit-while-uncertain",
        source: "Skeen 1982: a quorum to commit needs a quorum to abort that meets it",
    }
}
