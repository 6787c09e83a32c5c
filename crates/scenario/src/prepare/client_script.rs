//! Reads `workload.script`.

use crate::file::scenario_file::ScenarioFile;
use crate::protocol::erased::ProtocolType;
use crate::text::problem::Problem;
use splitbrain_core::node::{ClientId, Nanos, NodeId};
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::erased::TimedOp;
use splitbrain_engine::faults::declared::Kind;

/// Returns the valid lines of the script, if the scenario has one.
pub(crate) fn parse(protocol: &ProtocolType, file: &ScenarioFile, found: &mut Vec<Problem>) -> Option<Vec<TimedOp>> {
    let mut script = Vec::new();
    for (place, line) in file.workload.script.as_ref()?.iter().enumerate() {
        match catch_panic(|| parse_line(protocol, file, line))
            .unwrap_or_else(|panic| Err(panic.of_others().to_string()))
        {
            Ok(line) => script.push(line),
            Err(why) => found.push(Problem::at(format!("workload.script[{place}]"), why)),
        }
    }
    Some(script)
}

fn parse_line(protocol: &ProtocolType, file: &ScenarioFile, line: &str) -> Result<TimedOp, String> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let [at, client, node, _, ..] = words[..] else {
        return Err(format!(
            "found `{line}`, expected a time, a client, a node and an operation: `1500ms c1 n2 get k1`"
        ));
    };

    let (client, node): (ClientId, NodeId) = (client.parse()?, node.parse()?);
    if client.index() >= file.workload.clients as usize {
        return Err(format!("unknown client {client}, expected c1 to c{}", file.workload.clients));
    }
    node.in_cluster(file.nodes)?;
    let (at, text): (Nanos, _) = (at.parse()?, words[3..].join(" "));
    let op = (protocol.parse_op)(&text)?;

    // An invented token covers writes that are still to come, and the checks would blame the protocol for their loss.
    // A failure that has been shrunk may have lost the lines of such writes, and it expects its violation.
    let seen = (protocol.writes_seen)(&text);
    if seen > 0 && file.expect.violates.is_none() && seen > operations_before(file, at) {
        return Err(format!("the token of `{text}` has {seen} writes: expected only those of earlier lines"));
    }
    Ok(TimedOp { at, client, node, op })
}

fn operations_before(file: &ScenarioFile, time: Nanos) -> u64 {
    let times = file.workload.script.iter().flatten().filter_map(|line| line.split_whitespace().next()?.parse().ok());
    let requests =
        file.faults.iter().filter(|fault| matches!(fault.kind, Kind::Request(_) | Kind::Join(_) | Kind::Leave(_)));
    (times.filter(|other: &Nanos| *other < time).count() + requests.count()) as u64
}
