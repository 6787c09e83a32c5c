//! The commit protocols and the sharded log as victims.

use super::saboteur::Vocabulary;
use super::victim::Victim;
use splitbrain::protocols::replicated_commit::ReplicatedCommit;
use splitbrain::protocols::sharded_log::ShardedLog;
use splitbrain::protocols::three_phase_commit::ThreePhaseCommit;
use splitbrain::protocols::two_phase_commit::TwoPhaseCommit;
use splitbrain::spec::atomic_commit::{Op, Reply, Value};
use splitbrain::spec::family::FamilySpec;

/// The operations of both families.
struct Transactions;

/// Returns what the reads of a transaction find if nothing has ever been written.
fn initial_values(op: &Op) -> Vec<Value> {
    op.steps.iter().filter(|step| step.only_reads()).map(|step| step.key().initial()).collect()
}

impl<F: FamilySpec<Op = Op, Reply = Reply>> Vocabulary<F> for Transactions {
    fn acknowledgement(op: &Op) -> Option<Reply> {
        (!F::reads_only(op)).then(|| Reply::Committed(initial_values(op)))
    }

    fn nothing(op: &Op, reply: &Reply) -> Option<Reply> {
        let returns_data = matches!(reply, Reply::Committed(values) if !values.is_empty());
        returns_data.then(|| Reply::Committed(initial_values(op)))
    }
}

pub fn victims() -> Vec<Victim> {
    vec![
        Victim::of::<TwoPhaseCommit, Transactions>("two-phase-commit"),
        Victim::of::<ThreePhaseCommit, Transactions>("three-phase-commit"),
        Victim::of::<ReplicatedCommit, Transactions>("replicated-commit"),
        Victim::of::<ShardedLog, Transactions>("sharded-log"),
    ]
}
