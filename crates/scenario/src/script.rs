//! Reads `workload.script`.

use crate::protocol::ProtocolType;
use crate::{Problem, ScenarioFile};
use splitbrain_core::node::{ClientId, NodeId};
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::erased::TimedOp;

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
    Ok(TimedOp { at: at.parse()?, client, node, op: (protocol.parse_op)(&words[3..].join(" "))? })
}
