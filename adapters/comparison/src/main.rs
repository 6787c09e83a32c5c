//! All commands of splitbrain, for the built-in protocols and for all libraries in `adapters`.
//!
//! `charts/` contains experiments that compare them. `adapters/README.md` shows the results.

use splitbrain::prelude::replayed_entry;
use splitbrain_omnipaxos::OmniNode;
use splitbrain_raft_rs::RaftRs;
use std::process::ExitCode;

fn main() -> ExitCode {
    splitbrain::main(&[replayed_entry::<OmniNode>("omnipaxos"), replayed_entry::<RaftRs>("raft-rs")])
}
