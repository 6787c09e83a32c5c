//! The protocols that `new --crate --from` copies.

use splitbrain_registry::{Source, source_files};

/// Their source code.
pub const SOURCES: &[Source] = &[Source {
    protocol: "two-phase-commit",
    node: "TwoPhaseCommit",
    scenarios: &["happy-path", "coordinator-crash", "bank"],
    files: source_files! {
        "two_phase_commit/": "client" "decision" "message" "mod" "node" "protocol" "state" "termination" "voting"
            "waits" "words";
        "parts/": "harness" "locks" "mod" "participant" "resource" "transaction_requests";
    },
}];
