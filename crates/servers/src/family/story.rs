//! The family's part of a story: servers that end, and the log lines that the scenario names.

use super::facts::Fact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::Remark;

pub(super) fn remark_on(node: NodeId, fact: &Fact) -> Option<Remark> {
    Some(match fact {
        Fact::Ended { how, .. } => {
            let without_log = how.split([';', '\n']).next().unwrap_or_default();
            Remark::once(format!("the server on {node} ends by itself: {without_log}"))
        }
        Fact::StoppedBadly { how } => Remark::once(format!("the server on {node} {how}")),
        Fact::Excused { command } => Remark::once(format!("`{command}` fails after an error of its disk, as it may")),
        Fact::Logged { name } => Remark::once(format!("{node} logs `{name}` for the first time")),
        Fact::Acted { action, failure: None, .. } => {
            Remark::once(format!("the action `{action}` succeeds for the first time"))
        }
        Fact::Acted { action, failure: Some(how), .. } => Remark::once(format!("the action `{action}` {how}")),
        Fact::Damaged { how } => Remark::once(format!("on {node}, {how}")),
        Fact::Quiet { length } => Remark::once(format!("a program stops all faults for {length}")),
        Fact::Started { .. } => Remark::Count("test commands"),
        _ => return None,
    })
}
