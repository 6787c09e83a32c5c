//! The family's part of a story: which backends get requests.

use super::facts::BalancerFact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::Remark;

pub(super) fn remark_on(node: NodeId, fact: &BalancerFact) -> Option<Remark> {
    Some(match fact {
        BalancerFact::Rated { backend, share } => {
            let opinion = if *share == 0 { "unhealthy" } else { "healthy" };
            Remark::about(format!("{node} {backend}"), format!("{node} considers {backend} {opinion}"))
        }
        BalancerFact::Ejected { backend } => {
            Remark::about(format!("{node} {backend}"), format!("{node} ejects {backend} after errors"))
        }
        BalancerFact::Picked { .. } => Remark::Count("attempts"),
        BalancerFact::TimedOut { .. } => Remark::Count("attempts that time out"),
        BalancerFact::Unrouted { .. } => Remark::Count("attempts without a backend"),
        _ => return None,
    })
}
