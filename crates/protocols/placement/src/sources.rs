//! The protocols that `new --crate --from` copies.

use splitbrain_registry::{Source, source_files};

/// Their source code.
pub const SOURCES: &[Source] = &[
    Source {
        protocol: "hash-ring",
        node: "HashRing",
        scenarios: &["happy-path", "churn", "lagging-views"],
        files: source_files! {
            "hash_ring/": "detector" "features" "gossip" "lookup" "membership" "message" "mod" "node" "protocol" "state"
                "signs" "surveys" "turns" "waits" "words" "workload";
            "parts/placement/": "bounded" "buckets" "hash" "mod" "placed" "rendezvous" "ring" "zones";
            "parts/": "mod";
            "": "percent";
        },
    },
    Source {
        protocol: "hash-table",
        node: "HashTable",
        scenarios: &["happy-path", "crashes", "join-under-load"],
        files: source_files! {
            "hash_table/": "client" "config" "constraints" "features" "gossip" "master" "message" "mod" "node"
                "protocol" "replica" "signs" "state" "transfer" "waits" "words";
            "parts/placement/": "bounded" "buckets" "hash" "mod" "placed" "rendezvous" "ring" "zones";
            "parts/": "mod" "register";
        },
    },
];
