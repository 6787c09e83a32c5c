//! Replies that a primary sends before the commit, in asynchronous and semi-synchronous replication.

use crate::replicated_log::in_sync::Disks;
use crate::replicated_log::logs::Logs;
use crate::replicated_log::{Command, Index};
use crate::store::{Model, Op, Reply};
use splitbrain_core::node::{ClientId, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::ensure;
use std::collections::BTreeSet;

/// The reference model for the log of each primary, and the replies that a failover could have undone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct EarlyReplies {
    replicas: SortedMap<NodeId, Replica>,
    /// The sequence number and the operation of each client's last request.
    asked: SortedMap<ClientId, (u32, Op)>,
    /// The number of replies that left before the commit.
    count: u64,
    /// The writes among them.
    writes: Vec<RequestId>,
}

/// The reference model with the log of one node applied to it, committed or not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Replica {
    model: Model,
    executed: Index,
    /// The digest of the log up to `executed`.
    prefix: Option<u64>,
    /// The results for each client, in the order of the requests.
    results: SortedMap<ClientId, Vec<Executed>>,
}

/// The first execution of a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Executed {
    sequence: u32,
    index: Index,
    reply: Reply,
    is_answered: bool,
}

impl Replica {
    /// Executes the new entries of a node's log. Starts again if the node has replaced executed entries.
    fn catch_up(&mut self, node: NodeId, logs: &Logs) {
        let prefix = |index: Index| logs.prefix(index, logs.term_at(node, index)?);
        if prefix(self.executed) != self.prefix {
            *self = Replica::default();
        }

        while self.executed < logs.last(node) {
            self.executed = self.executed.next();
            let index = self.executed;
            let command = logs.term_at(node, index).and_then(|term| logs.command(index, term));
            let Some(Command::Apply(request, op)) = command else { continue };
            let Some(reply) = self.model.execute(request, &op) else { continue };

            let results = self.results.entry(request.client).or_default();
            if results.last().is_none_or(|last| last.sequence < request.sequence) {
                results.push(Executed { sequence: request.sequence, index, reply, is_answered: false });
            }
        }
        self.prefix = prefix(self.executed);
    }

    fn result(&mut self, request: RequestId) -> Option<&mut Executed> {
        let results = self.results.get_mut(&request.client)?;
        let place = results.binary_search_by_key(&request.sequence, |executed| executed.sequence).ok()?;
        Some(&mut results[place])
    }
}

impl EarlyReplies {
    /// Notes the last operation of a client. A late copy of an earlier request changes nothing.
    pub fn asked(&mut self, request: RequestId, op: Op) {
        if self.asked.get(&request.client).is_none_or(|(sequence, _)| *sequence < request.sequence) {
            self.asked.insert(request.client, (request.sequence, op));
        }
    }

    /// Checks that a client has made the request that a primary appends. The client has given up all but its last one.
    pub fn was_asked(&self, node: NodeId, request: RequestId, op: Op) -> Result<(), Evidence> {
        let last = self.asked.get(&request.client);
        let was_asked = last.is_some_and(|last| request.sequence < last.0 || (request.sequence, op) == *last);
        ensure(was_asked, || {
            evidence!("unrequested", "{node} appended `{op}` for {request}, but no client has made that request")
        })
    }

    /// Compares a reply with the log of its sender. Returns the index of the request, unless the reply is a repetition.
    pub fn answered(
        &mut self,
        node: NodeId,
        request: RequestId,
        reply: &Reply,
        disks: Disks,
    ) -> Result<Option<Index>, Evidence> {
        let replica = self.replicas.entry(node).or_default();
        replica.catch_up(node, disks.logs);

        let Some(executed) = replica.result(request) else {
            return Err(evidence!(
                "wrong-reply",
                "{node} answered {request} with `{reply}`, but the request is not in its log"
            ));
        };
        ensure(executed.reply == *reply, || {
            evidence!("wrong-reply", "{node} answered {request} with `{reply}`, but its log gives `{}`", executed.reply)
        })?;
        if executed.is_answered {
            return Ok(None);
        }
        executed.is_answered = true;

        let index = executed.index;
        if disks.committed.term_at(index) != disks.logs.term_at(node, index) {
            self.count += 1;
            if matches!(reply, Reply::Written | Reply::Swapped(true)) {
                self.writes.push(request);
            }
        }
        Ok(Some(index))
    }

    /// Returns the number of replies that left before the commit.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Counts the acknowledged writes that the log of the last primary does not execute.
    pub fn lost(&self, primary: Option<NodeId>, disks: Disks) -> u64 {
        let Some(primary) = primary else { return 0 };
        let mut replica = self.replicas.get(&primary).cloned().unwrap_or_default();
        replica.catch_up(primary, disks.logs);

        // Two primaries can have acknowledged the same request.
        let mut lost = BTreeSet::new();
        for request in &self.writes {
            if replica.result(*request).is_none() {
                lost.insert(*request);
            }
        }
        lost.len() as u64
    }
}
