//! Checks what replicas compute from the committed log: their states must be equal, and their replies must match the
//! reference model.

use crate::replicated_log::committed::Committed;
use crate::replicated_log::logs::Logs;
use crate::replicated_log::reads::Reads;
use crate::replicated_log::{Command, Configuration, Index};
use crate::store::{Model, Op, Reply};
use splitbrain_core::node::{ClientId, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
/// The reference model with the committed log applied to it, and the states that replicas have reported.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Applied {
    model: Model,
    /// The last entry that the model has executed.
    executed: Index,
    /// The replies of the model to each client, in the order of the requests.
    replies: SortedMap<ClientId, Vec<Replied>>,
    /// What is known about reads that bypass the log.
    reads: Reads,
    /// The last committed configuration.
    configuration: Option<Configuration>,
    /// For each index, the first state that a node reported, and that node.
    states: Vec<Option<(NodeId, u64)>>,
}

/// The reply of the model to a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Replied {
    sequence: u32,
    /// The position of the request in the log.
    index: Index,
    reply: Reply,
}

impl Applied {
    /// Executes all entries that were committed since the last call. Stops at an entry that no disk ever held. In this
    /// case, another check has already failed.
    pub fn catch_up(&mut self, committed: &Committed, logs: &Logs) {
        while self.executed < committed.last() {
            let index = self.executed.next();
            let Some(command) = committed.term_at(index).and_then(|term| logs.command(index, term)) else { return };
            match command {
                Command::Apply(request, op) => {
                    if let Some(reply) = self.model.execute(request, &op) {
                        self.note(request, index, reply);
                        self.reads.executed(index, &op, &self.model);
                    }
                }
                Command::Configure(configuration) | Command::Reconfigure(configuration, _) => {
                    self.configuration = Some(configuration);
                }
                Command::Noop | Command::Opaque(_) => {}
            }
            self.executed = index;
        }
    }

    /// Stores the model's first reply to a request. The model executes the requests of a client in their order.
    fn note(&mut self, request: RequestId, index: Index, reply: Reply) {
        let replies = self.replies.entry(request.client).or_default();
        if replies.last().is_none_or(|last| last.sequence < request.sequence) {
            replies.push(Replied { sequence: request.sequence, index, reply });
        }
    }

    pub fn has_executed(&self, request: RequestId) -> bool {
        self.replied(request).is_some()
    }

    /// Returns the model's reply to a request.
    fn replied(&self, request: RequestId) -> Option<&Replied> {
        let replies = self.replies.get(&request.client)?;
        // Callers usually ask for the last reply, or for a request after it.
        let last = replies.last()?;
        if last.sequence <= request.sequence {
            return (last.sequence == request.sequence).then_some(last);
        }
        Some(&replies[replies.binary_search_by_key(&request.sequence, |replied| replied.sequence).ok()?])
    }

    /// Checks that all replicas which applied the log up to `index` have the same state, and that such an entry exists.
    #[inline]
    pub fn equal_state(&mut self, node: NodeId, index: Index, state: u64, logs: &Logs) -> Result<(), Evidence> {
        if index > logs.furthest() {
            return Err(evidence!(
                "beyond-log",
                "{node} applied the log up to {index}, but no log has ever had an entry there"
            ));
        }
        let place = index.0 as usize;
        while self.states.len() <= place {
            self.states.push(None);
        }
        let (first, expected) = *self.states[place].get_or_insert((node, state));
        if expected == state {
            return Ok(());
        }
        if first == node {
            return Err(evidence!(
                "state-changed",
                "{node} has applied the log up to {index} twice, but its two states differ"
            ));
        }
        Err(evidence!(
            "states-differ",
            "{first} and {node} have both applied the log up to {index}, but their states differ"
        ))
    }

    /// Returns the last committed configuration, or `None` if all nodes are members.
    pub fn configuration(&self) -> Option<Configuration> {
        self.configuration
    }

    /// Handles the arrival of a request at a node.
    pub fn asked(&mut self, request: RequestId, op: &Op) {
        if let Op::Get(key) = op {
            self.reads.asked(request, *key);
        }
    }

    /// Makes all later reads include the whole committed log, and not only the part that clients know.
    pub fn publish(&mut self) {
        self.reads.settled(self.executed);
    }

    /// Returns the index that a read outside of the log must include. `None` for all other requests.
    pub fn read_must_include(&self, request: RequestId) -> Option<Index> {
        self.reads.must_include(request).filter(|_| self.replied(request).is_none())
    }

    /// Returns whether a request to which the model gives this reply is a read that has reached a node.
    fn is_asked_read(&self, request: RequestId, reply: &Reply) -> bool {
        matches!(reply, Reply::Value(_)) && self.reads.has_seen(request)
    }

    /// Checks a reply to a client. It must match the reply of the model to the same log entry. A read may instead
    /// return any value that was current at some time between the request and the reply.
    pub fn answered(
        &mut self,
        node: NodeId,
        request: RequestId,
        reply: &Reply,
        committed: &Committed,
        logs: &Logs,
    ) -> Result<(), Evidence> {
        match (self.replied(request), reply) {
            (Some(replied), _) if replied.reply == *reply => {
                self.reads.settled(replied.index);
                Ok(())
            }
            // A client may repeat a read that is in the log at a leader that bypasses it.
            (replied, Reply::Value(value)) if replied.is_none_or(|it| self.is_asked_read(request, &it.reply)) => {
                let log = |index: Index| committed.term_at(index).and_then(|term| logs.command(index, term));
                self.reads.answered(node, request, value, self.executed, log)
            }
            (Some(replied), _) => {
                let expected = &replied.reply;
                Err(evidence!(
                    "wrong-reply",
                    "{node} answered {request} with `{reply}`, but the committed log gives `{expected}`"
                ))
            }
            (None, _) => Err(evidence!(
                "wrong-reply",
                "{node} answered {request} with `{reply}`, but the request is not in the committed log"
            )),
        }
    }
}
