//! The planted bugs.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    OwnNodeExists = "own-node-exists" {
        about: "a client has the lock as soon as its own node exists, instead of when its number is the lowest",
        caught_by: "granted-before-use",
        source: "a common mistake in tutorials: create a sequential node, then call exists() on its own path",
    }
    NotListedAgain = "not-listed-again" {
        about: "a client takes the lock when the node before its own is gone, even if that client never had the lock",
        caught_by: "granted-before-use",
        source: "Hunt et al. 2010 (ZooKeeper), section 2.4: Lock, line 6 returns to line 2",
    }
    LowestWatched = "lowest-watched" {
        about: "every client watches the node of the current holder, so each release wakes all of them",
        caught_by: "one-wake-up",
        source: "Hunt et al. 2010 (ZooKeeper), section 2.4: the herd effect",
    }
    RetriedCreateUnnamed = "retried-create-unnamed" {
        about: "a request to create a node that arrives twice, as after a lost answer, creates a second one",
        caught_by: "stalls",
        source: "Netflix/curator issue 3; CURATOR-79: protection with a random id in the name of the node",
    }
    SessionChangeIgnored = "session-change-ignored" {
        about: "a client keeps its lock after its session has ended, because it has a new session",
        caught_by: "exclusive-sections",
        source: "CURATOR-604 and CURATOR-206: a client treats a node of its previous session as its own",
    }
    PersistentNode = "persistent-node" {
        about: "the nodes are not ephemeral, so the lock of a crashed client is never released",
        caught_by: "locks-expire",
        source: "Hunt et al. 2010 (ZooKeeper), section 2.4: Lock, line 1 creates the node with EPHEMERAL",
    }
    NumberReused = "number-reused" {
        about: "the service counts on from the highest node that exists, so it uses numbers again",
        caught_by: "fences-increase",
        source: "Burrows 2006 (Chubby), section 2.3: the lock generation number only increases",
    }
    NumbersComparedAsText = "numbers-compared-as-text" {
        about: "the service compares the numbers of nodes as text, so 10 comes before 9",
        caught_by: "first-come-first-served",
        source: "ZooKeeper fills the numbers with zeros to ten digits for this reason",
    }
    KeepAliveUnconfirmed = "keep-alive-unconfirmed" {
        about: "a leader answers keep-alives without asking the others whether it still is the leader",
        caught_by: "exclusive-sections",
        source: "Burrows 2006 (Chubby), sections 2.2 and 2.8: only a master with a lease extends sessions",
    }
    SessionsNotExtended = "sessions-not-extended" {
        about: "a new leader gives all sessions only a moment to report, instead of their full timeout",
        caught_by: "exclusive-sections",
        source: "Burrows 2006 (Chubby), section 2.9: a new master extends every session to its full length",
    }
}
