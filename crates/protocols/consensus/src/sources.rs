//! The protocols that `new --crate --from` copies.

use splitbrain_registry::{Source, source_files};

/// Their source code.
pub const SOURCES: &[Source] = &[
    Source {
        protocol: "raft",
        node: "Raft",
        scenarios: &["happy-path", "leader-crash", "partitions", "figure-eight"],
        files: source_files! {
            "raft/": "client" "commit" "compaction" "config" "disk" "disruption" "election" "features" "heartbeats"
                "membership" "message" "mod" "node" "protocol" "reads" "replication" "signs" "state" "transfer" "waits"
                "words";
            "": "features";
        },
    },
    Source {
        protocol: "paxos",
        node: "Paxos",
        scenarios: &["happy-path", "crashes", "duelling-proposers"],
        files: source_files! {
            "paxos/": "acceptor" "features" "learner" "message" "mod" "node" "proposer" "protocol" "roles" "state"
                "waits" "words";
        },
    },
    Source {
        protocol: "multi-paxos",
        node: "MultiPaxos",
        scenarios: &["happy-path", "leader-crash", "partitions"],
        files: source_files! {
            "multi_paxos/": "client" "compaction" "config" "configurations" "election" "features" "learning" "message"
                "mod" "node" "protocol" "reads" "reconfiguration" "replication" "signs" "state" "waits" "words";
            "": "features";
        },
    },
];
