//! Planted bugs: mistakes that implementers have made or could make. Each is one mark `planted!` in the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    NothingProposedAgain = "nothing-proposed-again" {
        about: "a new leader ignores the commands that others have accepted and proposes new ones in their slots",
        caught_by: "leader-completeness",
        source: "van Renesse & Altınbüken 2015, section 3.3 (the leader must adopt the pvalues of its scout)",
    }
    GapsSkipped = "gaps-skipped" {
        about: "a new leader treats a slot without reports as decided instead of filling it with a no-op",
        caught_by: "commit-within-log",
        source: "Lamport 2001, section 3 (no-op commands fill the gap); DSLabs, test24LogsWithHoles",
    }
    CompactedTakenForEmpty = "compacted-taken-for-empty" {
        about: "a lagging candidate treats slots that acceptors have compacted away as empty and fills them again",
        caught_by: "leader-completeness",
        source: "Chandra, Griesemer & Redstone 2007, section 5.5 (snapshots); DSLabs, garbage collection of slots",
    }
    StaleAcceptancesCounted = "stale-acceptances-counted" {
        about: "a leader counts acceptances from any term, including earlier terms of its own",
        caught_by: "committed-is-durable",
        source: "Lamport 2001, section 2.3 (a proposal is chosen in one ballot); DSLabs, test23QuorumCheckingSearch",
    }
    ReadsLocally = "reads-locally" {
        about: "a leader serves reads from its store without a quorum or a lease, although it may have been replaced",
        caught_by: "replies-match-model",
        source: "Chandra, Griesemer & Redstone 2007, section 5.2 (master leases)",
    }
    FirstReportTaken = "first-report-taken" {
        about: "a new leader adopts the first command reported for a slot, not the one from the highest term",
        caught_by: "leader-completeness",
        source: "omnipaxos 974b7ff, b67716a and 1ea102f: the leader adopted a log that was not the maximum",
    }
    TermUsedAgain = "term-used-again" {
        about: "a restarted leader leads again in its old term, and has forgotten what it proposed there",
        caught_by: "log-matching",
        source: "omnipaxos: RECOVERY_ROUND keeps a recovered server from leading with its ballot; Lamport 2001, 2.5",
    }
    ChangeAtOnce = "change-at-once" {
        about: "a membership change takes effect in the next slot instead of α slots later",
        caught_by: "committed-is-durable",
        source: "Lamport 2001, section 3 (the state after command i says who decides on i+α); Lamport, Malkhi & Zhou \
            2010",
    }
    WindowIgnored = "window-ignored" {
        about: "a leader proposes more than α slots ahead, where it cannot know which members decide",
        caught_by: "settled-configuration",
        source: "Lamport 2001, section 3 (a leader gets α commands ahead); van Renesse & Altınbüken 2015, invariant R5",
    }
    NewMembersNotAsked = "new-members-not-asked" {
        about: "a leader asks only the old members and fills slots in which the new ones may have chosen a command",
        caught_by: "leader-completeness",
        source: "Lamport 2001, section 2.2 (P2c: a majority of the acceptors must have promised); Lamport, Malkhi & \
            Zhou 2010",
    }
    PromisesUnderLease = "promises-under-lease" {
        about: "an acceptor promises a higher term before the lease that it granted to the leader has expired",
        caught_by: "replies-match-model",
        source: "Chandra, Griesemer & Redstone 2007, section 5.2: while a lease is held, no other leader may be chosen",
    }
    RestartForgetsLease = "restart-forgets-lease" {
        about: "a restarted acceptor promises at once, although it may have granted a lease before the crash",
        caught_by: "replies-match-model",
        source: "Gray & Cheriton 1989, section 5: a server that recovers waits until every lease that it granted has \
            expired",
    }
    LearntSlotOverwritten = "learnt-slot-overwritten" {
        about: "a late proposal from an earlier term makes an acceptor overwrite a slot that it knows to be chosen",
        caught_by: "log-terms-monotone",
        source: "Lamport 2001, section 2.3; van Renesse & Altınbüken 2015, section 2.1: what is chosen in a slot stays",
    }
    SnapshotHidesTerm = "snapshot-hides-term" {
        about: "a leader installs a snapshot and goes on, although a higher term has chosen a slot before its last one",
        caught_by: "state-machine-safety",
        source: "splitbrain's own Multi-Paxos up to 9de6826a",
    }
    LeaderWaitsForSnapshot = "leader-waits-for-snapshot" {
        about: "a leader that learns of compacted slots waits for a snapshot that is sent only once",
        caught_by: "stalls",
        source: "splitbrain's own Multi-Paxos up to 9de6826a",
    }
    HeartbeatUnanswered = "heartbeat-unanswered" {
        about: "followers answer no empty heartbeat, so an idle leader never learns that the new members are alive",
        caught_by: "in-due-time",
        source: "splitbrain's own Multi-Paxos up to 9de6826a",
    }
}
