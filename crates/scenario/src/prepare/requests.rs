//! Reads the operations of the faults `request`, `join` and `leave`.

use crate::file::scenario_file::ScenarioFile;
use crate::protocol::erased::ProtocolType;
use crate::text::problem::Problem;
use splitbrain_core::node::{Harness, NodeId, SortedMap};
use splitbrain_core::text::names::unknown;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::erased::GuestOp;
use splitbrain_engine::faults::declared::{Fault, Kind, Target};

/// Returns the valid operations by the index of their fault.
pub(crate) fn parse(
    protocol: &ProtocolType,
    file: &ScenarioFile,
    harness: &Harness,
    found: &mut Vec<Problem>,
) -> SortedMap<usize, GuestOp> {
    let mut ops = SortedMap::new();
    for (place, fault) in file.faults.iter().enumerate() {
        let (key, parsed) = match &fault.kind {
            Kind::Request(request) => ("request.op", catch_panic(|| parse_op(protocol, harness, request.op.trim()))),
            Kind::Join(_) | Kind::Leave(_) if harness.administrator.is_none() && !has_administrator(protocol) => {
                (fault.kind.word(), catch_panic(|| parse_change(protocol, file, fault)))
            }
            _ => continue,
        };
        match parsed.unwrap_or_else(|panic| Err(panic.of_others().to_string())) {
            Ok(op) => _ = ops.insert(place, op),
            Err(why) => found.push(Problem::at(format!("faults[{place}].{key}"), why)),
        }
    }
    ops
}

/// The harness cannot tell this if the configuration is invalid.
fn has_administrator(protocol: &ProtocolType) -> bool {
    protocol.members.is_some_and(|keys| keys.administrator.is_some())
}

/// Returns the request for each node that a `join` or a `leave` can hit.
fn parse_change(protocol: &ProtocolType, file: &ScenarioFile, fault: &Fault) -> Result<GuestOp, String> {
    let (verb, named) = (fault.kind.word(), fault.target.as_ref().map_or(&[][..], Target::named));
    let nodes = if named.is_empty() { NodeId::all(file.nodes).collect() } else { named.to_vec() };
    let op = |node: NodeId| Some((node, (protocol.parse_request)(&format!("{verb} {node}")).ok()?));

    let Some(ops) = nodes.into_iter().map(op).collect() else {
        return Err(format!(
            "the members of `{}` never change: `crash` and `restart` stop and start a node",
            file.protocol
        ));
    };
    let why = "a client requests each change, so it occurs once and for one node: expected a line for each";
    fault.check_request().map_err(|_| why.to_owned())?;
    Ok(GuestOp::OfTarget(ops))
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
        return Err(format!("`{name}` is no operation of this protocol: write a fault such as `{text} at 1s`"));
    }
    match harness.abilities.operations {
        Some(allowed) if !allowed.scripted.contains(&name) => Err(unknown("operation", name, allowed.scripted)),
        _ => (protocol.parse_request)(text).map(GuestOp::Written),
    }
}
