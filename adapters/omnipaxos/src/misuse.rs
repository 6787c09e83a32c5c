//! Planted bugs: wrong uses of the library. Each breaks an assumption of its documentation or its paper.

use splitbrain::node::planted_bugs;

planted_bugs! {
    NotSynced = "not-synced" {
        about: "the node writes everything, but never waits for its disk",
        caught_by: "durable-before-send",
        source: "OmniPaxos, guide to storage: the log must survive crashes",
    }
    PromiseNotSaved = "promise-not-saved" {
        about: "the storage keeps promises only in memory",
        caught_by: "durable-before-send",
        source: "OmniPaxos, Storage::set_promise: sets the round that has been promised",
    }
    WritesNotAtomic = "writes-not-atomic" {
        about: "a crash can separate the operations of one call",
        caught_by: "commit-within-log",
        source: "OmniPaxos, Storage::write_atomically: for correctness, the operations must be atomic",
    }
    NotFifo = "not-fifo" {
        about: "messages can overtake each other and get lost",
        caught_by: "equal-state",
        source: "Ng, Haridi & Carbone 2023: the protocol assumes session-based FIFO links, such as TCP",
    }
    ReconnectedNotCalled = "reconnected-not-called" {
        about: "the node does not tell the library that a broken connection works again",
        caught_by: "stalls",
        source: "OmniPaxos, OmniPaxos::reconnected: handles re-establishing a connection to a disconnected peer",
    }
    SnapshotLacksSessions = "snapshot-lacks-sessions" {
        about: "a snapshot contains the values, but not the replies to the last request of each client",
        caught_by: "equal-state",
        source: "OmniPaxos, Snapshot::create: create a snapshot from the log entries",
    }
    NewServerIsEmpty = "new-server-is-empty" {
        about: "a new server joins without the log of the earlier configurations",
        caught_by: "equal-state",
        source: "OmniPaxos, guide to reconfiguration: the application must migrate the log to new servers",
    }
    ReadsLocally = "reads-locally" {
        about: "a node answers reads from the entries that it knows to be decided",
        caught_by: "replies-match-model",
        source: "OmniPaxos, OmniPaxos::read_decided_suffix: a server may not know the latest decided entries",
    }
}
