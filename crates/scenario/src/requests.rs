//! Reads the operations of the fault `request`.

use crate::protocol::ProtocolType;
use crate::{Problem, ScenarioFile};
use splitbrain_core::node::{Harness, SortedMap};
use splitbrain_core::spec::names::unknown;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::erased::GuestOp;
use splitbrain_engine::faults::declared::Kind;

/// Returns the valid operations by the index of their fault.
pub(crate) fn parse(
    protocol: &ProtocolType,
    file: &ScenarioFile,
    harness: &Harness,
    found: &mut Vec<Problem>,
) -> SortedMap<usize, GuestOp> {
    let mut ops = SortedMap::new();
    for (place, fault) in file.faults.iter().enumerate() {
        let Kind::Request(request) = &fault.kind else { continue };
        let parsed = catch_panic(|| parse_op(protocol, harness, request.op.trim()));
        match parsed.unwrap_or_else(|panic| Err(panic.of_others().to_string())) {
            Ok(op) => _ = ops.insert(place, op),
            Err(why) => found.push(Problem::at(format!("faults[{place}].request.op"), why)),
        }
    }
    ops
}

fn parse_op(protocol: &ProtocolType, harness: &Harness, text: &str) -> Result<GuestOp, String> {
    if harness.has_no_clients {
        return Err("these nodes take no requests of clients".to_owned());
    }
    let kinds = protocol.family.with_workload(harness).operations;
    if let Some(kind) = kinds.iter().position(|kind| *kind == text) {
        return Ok(GuestOp::Drawn { kind });
    }

    // The text can come from the page of `play`, which must not choose a program.
    if harness.abilities.runs_commands {
        return Err(unknown("operation", text, kinds));
    }
    let name = text.split_whitespace().next().unwrap_or_default();
    if ["join", "leave"].contains(&name) && !kinds.contains(&name) {
        return Err(format!(
            "only clients of `hash-ring` can make a node {name}. `raft`, `multi-paxos` and `hash-table` take `{name}` \
             from a scenario file, with one time in `at` if there are several, or else the fault `members n1,n2,n4`"
        ));
    }
    match harness.abilities.operations {
        Some(allowed) if !allowed.scripted.contains(&name) => Err(unknown("operation", name, allowed.scripted)),
        _ => (protocol.parse_request)(text).map(GuestOp::Written),
    }
}
