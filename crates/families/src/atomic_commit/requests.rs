//! What clients have asked for, and which of their requests cannot be executed.

use crate::atomic_commit::{Op, Txn};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::ensure;

/// A request that has arrived at a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Asked {
    op: Op,
    /// The number of crashes in the run before its first arrival.
    crashes_before: u64,
    /// Whether a site has found that it cannot execute its part.
    is_impossible: bool,
}

/// All requests of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Requests {
    asked: Lookup<RequestId, Asked>,
    /// Whether the protocol promises to try a request again, unless it is impossible.
    pub retries_conflicts: bool,
    /// Whether a disk has lost records. The id of a transaction may then stand for several requests.
    pub are_ambiguous: bool,
}

impl Requests {
    /// Records the arrival of a request. `crashes` is the number of crashes in the run so far.
    pub fn arrived(&mut self, request: RequestId, op: &Op, crashes: u64) {
        let first = || Asked { op: op.clone(), crashes_before: crashes, is_impossible: false };
        self.asked.entry(request).or_insert_with(first);
    }

    /// Checks that a client has asked for a transaction with these steps.
    pub fn began(&self, txn: Txn, request: RequestId, op: &Op) -> Result<(), Evidence> {
        let Some(asked) = self.asked.get(&request) else {
            return Err(evidence!("unrequested", "{txn} begins for {request}, but no client has made this request"));
        };
        ensure(asked.op == *op, || {
            evidence!("other-operation", "{txn} consists of `{op}`, but {request} has asked for `{}`", asked.op)
        })
    }

    /// Records that a site calls its part impossible, and returns whether it may. `is_possible` comes from the model.
    pub fn refused(&mut self, request: RequestId, is_possible: bool, crashes: u64) -> bool {
        let Some(asked) = self.asked.get_mut(&request) else { return true };

        // A site that has given a request up also refuses later attempts, whatever its data is by then. A crash can
        // hide the first refusal.
        let may_be_given_up = asked.is_impossible || crashes > asked.crashes_before;
        asked.is_impossible = true;
        !is_possible || may_be_given_up || self.are_ambiguous
    }

    /// Checks that a client may be told that its request has aborted for good.
    pub fn may_give_up(&self, node: NodeId, request: RequestId) -> Result<(), Evidence> {
        let is_impossible = self.asked.get(&request).is_some_and(|asked| asked.is_impossible);
        ensure(is_impossible || !self.retries_conflicts || self.are_ambiguous, || {
            evidence!(
                "unjustified-give-up",
                "{node} answered {request} with `aborted`, but no site has found its part impossible"
            )
        })
    }
}
