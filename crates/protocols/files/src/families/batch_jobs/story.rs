//! The family's part of a story: jobs, and work that is done twice.

use super::facts::JobFact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::Remark;

pub(super) fn remark_on(_: NodeId, fact: &JobFact) -> Option<Remark> {
    Some(match fact {
        JobFact::Began { job, resumed: true, .. } => {
            Remark::once(format!("the master resumes job {job} from a checkpoint"))
        }
        JobFact::Finished { took } => Remark::once(format!("a job is complete after {}", took.rounded())),
        JobFact::Skipped { line } => Remark::once(format!("the master skips record {line}, on which tasks fail")),
        JobFact::Started { backup: true, .. } => Remark::Count("backup tasks"),
        JobFact::Reopened { .. } => Remark::Count("tasks whose output is lost"),
        JobFact::Completed { .. } => Remark::Count("completed tasks"),
        _ => return None,
    })
}
