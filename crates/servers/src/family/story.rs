//! The family's part of a story: servers that end, and the log lines that the scenario names.

use super::facts::Fact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::Remark;

pub(super) fn remark_on(node: NodeId, fact: &Fact) -> Option<Remark> {
    Some(match fact {
        Fact::Ended { how, .. } => {
            Remark::once(format!("the server on {node} ends by itself: {}", how.lines().next().unwrap_or_default()))
        }
        Fact::Logged { name } => Remark::once(format!("{node} logs `{name}` for the first time")),
        Fact::Acknowledged { .. } => Remark::Count("acknowledged operations"),
        _ => return None,
    })
}
