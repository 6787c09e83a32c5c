//! The answers to clients, and the count of acknowledged writes that are lost.

use crate::families::asynchronous_replication::database::hash_of;
use crate::families::asynchronous_replication::invariants::place;
use crate::families::asynchronous_replication::masters::Started;
use crate::families::asynchronous_replication::timers::not_before;
use crate::families::asynchronous_replication::{Position, ReplicationOracle};
use splitbrain_core::node::{NodeId, Outcome, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::{CheckResults, ensure};
use splitbrain_families::store::{Element, Key, Model, Op, Reply};

/// The last request of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Asked {
    pub sequence: u32,
    pub op: Op,
    /// The moment of the database model at which the request first arrived.
    moment: u64,
}

impl ReplicationOracle {
    /// Notes the last operation of a client. A late copy of an earlier request changes nothing.
    pub(super) fn ask(&mut self, request: RequestId, op: Op) {
        if self.asked.get(&request.client).is_none_or(|last| last.sequence < request.sequence) {
            self.asked.insert(request.client, Asked { sequence: request.sequence, op, moment: self.database.moment() });
        }
    }

    /// Notes that the client of a write begins to wait for replicas.
    pub(super) fn begin_wait(&mut self, node: NodeId, request: RequestId, results: &CheckResults) {
        let started = Started { at: self.timers.earliest(node), ticks: 0 };
        if self.rules.wait > 0
            && results.true_time().is_some()
            && let Some(master) = self.master_mut(node)
        {
            master.waiting.insert(request, started);
        }
    }

    /// Checks the answer of any node.
    pub(super) fn answered(
        &mut self,
        node: NodeId,
        request: RequestId,
        outcome: &Outcome<Reply>,
        results: &mut CheckResults,
    ) {
        let waited = self.master_mut(node).and_then(|master| master.waiting.remove(&request));

        // A client ignores the answers to requests that it has given up.
        let asked = self.asked.get(&request.client).copied();
        let Some(asked) = asked.filter(|asked| asked.sequence == request.sequence) else { return };

        match (outcome, self.rules.mechanisms) {
            (Outcome::Done(reply), _) if self.rules.is_cache => {
                self.application_replied(node, request, asked, reply, results)
            }
            (Outcome::Done(reply), _) => self.master_replied(node, request, asked.op, reply, results),
            (Outcome::Unknown, Some(settings)) => {
                if let Some(Started { at, .. }) = waited {
                    not_before(at + settings.wait_timeout, results, || {
                        evidence!("early-timer", "the timeout of {request} at {node}")
                    });
                }
            }
            (Outcome::Redirect(to), Some(_)) if !self.rules.is_cache => {
                let master = self.known_master(node).master;
                results.require(place::FOLLOWS_LATEST_MASTER, *to == master, || {
                    evidence!("wrong-redirect", "{node} sent {request} to {to}, but its master is {master}")
                });
            }
            (Outcome::Unknown | Outcome::Redirect(_) | Outcome::Refused(_), _) => {}
        }
    }

    fn master_replied(&mut self, node: NodeId, request: RequestId, op: Op, reply: &Reply, results: &mut CheckResults) {
        let leads = self.servers.get(&node).and_then(|server| server.leads);
        let Some((id, branch)) = leads.and_then(|id| Some((id, self.branches.get_mut(id)?))) else {
            let evidence = evidence!("wrong-reply", "{node} answered {request} with {reply}, but it is not a master");
            return results.check(place::REPLIES_MATCH_DATA, Err(evidence));
        };
        results.check(place::REPLIES_MATCH_DATA, matches(node, request, &op, reply, &branch.content.model));
        if matches!(op, Op::Get(_)) {
            return;
        }

        let Some(&(_, offset)) = branch.content.executed.get(&request.client) else { return };
        branch.acknowledged = branch.acknowledged.max(offset);
        let acknowledged = self.acknowledged.entry(request.client).or_default();
        if *reply != Reply::Swapped(false) && acknowledged.last() != Some(&request.sequence) {
            acknowledged.push(request.sequence);
        }

        let write = self.branches.origin(Position { id, offset });
        self.check_confirmed(node, request, write.map_or(0, |write| self.copies(node, write)), results);
    }

    /// Returns how many servers other than `master` have had the write with this origin.
    fn copies(&self, master: NodeId, write: Position) -> usize {
        let replicas = self.servers.iter().filter(|(other, _)| **other != master);
        replicas.filter(|(_, server)| server.had(write, &self.branches)).count()
    }

    fn check_confirmed(&self, node: NodeId, request: RequestId, copies: usize, results: &mut CheckResults) {
        let wait = self.rules.wait;
        if wait > 0 {
            results.require(place::CONFIRMED_BY_REPLICAS, copies >= wait as usize, || {
                evidence!(
                    "acknowledged-early",
                    "{node} acknowledged {request}, but only {copies} of {wait} required replicas have it"
                )
            });
        }
    }

    fn application_replied(
        &self,
        node: NodeId,
        request: RequestId,
        asked: Asked,
        reply: &Reply,
        results: &mut CheckResults,
    ) {
        if let (Op::Get(key), Reply::Value(value)) = (asked.op, reply) {
            return results.require(place::REPLIES_MATCH_DATA, self.was_visible(key, value, asked.moment), || {
                evidence!(
                    "wrong-reply",
                    "{node} answered {request} with {reply}, but no master or database has had that since it arrived"
                )
            });
        }
        results.require(place::REPLIES_MATCH_DATA, self.database.model.answer(request) == Some(reply), || {
            evidence!("wrong-reply", "{node} answered {request} with {reply}, but the database never did")
        });
        if self.rules.mechanisms.is_none() {
            return;
        }

        let invalidations = self.database.invalidations(request);
        results.require(place::INVALIDATED_BEFORE_ANSWER, !invalidations.is_empty(), || {
            evidence!(
                "acknowledged-early",
                "{node} acknowledged {request}, but no master has deleted {} since the write",
                asked.op.key()
            )
        });
        let copies = |at: &Position| Some(self.copies(self.branches.get(at.id)?.master, *at));
        self.check_confirmed(node, request, invalidations.iter().filter_map(copies).max().unwrap_or(0), results);
    }

    /// Returns whether a value has been in the database, or in the cache of a master, at some time since `moment`.
    fn was_visible(&self, key: Key, value: &[Element], moment: u64) -> bool {
        let hash = hash_of(key, value);
        let mut caches = self.servers.values().filter_map(|server| self.branches.get(server.leads?));
        self.database.model.value(key) == value
            || self.database.was_retired_after(hash, moment)
            || caches.any(|branch| branch.content.cached.get(&key).is_some_and(|cached| cached.hash == hash))
    }

    /// Counts the acknowledged writes that are not in the latest history. A client that repeats a lost write saves it.
    pub(super) fn lost_writes(&self) -> u64 {
        let kept = self.branches.latest_requests();
        let mut lost = 0;
        for (client, sequences) in self.acknowledged.iter() {
            for sequence in sequences {
                lost += u64::from(!kept.contains(&RequestId { client: *client, sequence: *sequence }));
            }
        }
        lost
    }
}

/// Compares an answer with that of the model.
fn matches(node: NodeId, request: RequestId, op: &Op, reply: &Reply, model: &Model) -> Result<(), Evidence> {
    let expected = match op {
        Op::Get(key) => Some(Reply::Value(model.value(*key).to_vec())),
        Op::Put(..) | Op::Delete(_) | Op::Append(..) | Op::Cas(..) => model.answer(request).cloned(),
    };
    let Some(expected) = expected else {
        return Err(evidence!("wrong-reply", "{node} answered {request} with {reply}, but has not executed it"));
    };
    ensure(expected == *reply, || {
        evidence!("wrong-reply", "{node} answered {request} with {reply}, but its data says {expected}")
    })
}
