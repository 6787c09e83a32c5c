//! The writes of a master: their origin, `min_replicas`, expiry and eviction.

use crate::families::asynchronous_replication::invariants::place;
use crate::families::asynchronous_replication::leases::Lease;
use crate::families::asynchronous_replication::rules::Mechanisms;
use crate::families::asynchronous_replication::{Position, ReplicationFact, ReplicationOracle, Write};
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::{CheckResults, ensure};
use splitbrain_families::store::{Key, Op};

/// What a server has seen since it became the master.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Master {
    /// The replicas that have been heard within `max_lag`, each with the heartbeats since then.
    replicas: SortedMap<NodeId, u64>,
    /// The earliest time of its last heartbeat, if keys expire.
    last_tick: Option<Nanos>,
    /// The writes whose clients wait for replicas.
    pub waiting: SortedMap<RequestId, Started>,
    /// The open leases.
    pub leases: SortedMap<Key, Lease>,
    /// What it must do next, in the same step.
    pub duty: Option<Duty>,
}

/// The start of a timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Started {
    /// The earliest time of the start.
    pub at: Nanos,
    /// The number of heartbeats since then.
    pub ticks: u64,
}

/// The next action of a master.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Duty {
    /// Draws keys for an eviction, because there are too many.
    Sample,
    /// Evicts the least recently used one of these keys.
    Evict(Vec<Key>),
    /// Stores the value that an application has offered.
    Fill(Key),
}

impl ReplicationOracle {
    /// Returns the state of a server that considers itself the master.
    pub(super) fn master_mut(&mut self, node: NodeId) -> Option<&mut Master> {
        self.servers.get_mut(&node).filter(|server| server.leads.is_some()).map(|server| &mut server.master)
    }

    /// Checks that the next fact of a master fulfils its duty, and returns that duty.
    pub(super) fn take_duty(
        &mut self,
        node: NodeId,
        fact: &ReplicationFact,
        results: &mut CheckResults,
    ) -> Option<Duty> {
        let duty = self.master_mut(node)?.duty.take()?;
        let write = if let ReplicationFact::Changed { write, .. } = fact { Some(write) } else { None };

        let too_many = || evidence!("no-eviction", "{node} has more keys than `max_keys`, but it evicts none");
        match &duty {
            Duty::Sample => {
                results.require(place::EVICTS_LEAST_USED, matches!(fact, ReplicationFact::Sampled { .. }), too_many);
            }
            Duty::Evict(_) => {
                results.require(place::EVICTS_LEAST_USED, matches!(write, Some(Write::Evict(_))), too_many)
            }
            Duty::Fill(key) => {
                let is_stored = matches!(write, Some(Write::Fill { key: filled, .. }) if filled == key);
                // A master refuses all writes if it has too few replicas, or while it hands over its role.
                let pauses = |settings: Mechanisms| settings.min_replicas > 0 || settings.planned_failover.is_some();
                let may_refuse = self.rules.mechanisms.is_some_and(pauses);
                results.require(place::ONE_LEASE_PER_KEY, is_stored || may_refuse, || {
                    evidence!("fill-dropped", "{node} has not stored a value of {key} that it had to accept")
                });
            }
        }
        Some(duty)
    }

    /// Checks a write of a master, and adds it to its history.
    pub(super) fn changed(
        &mut self,
        node: NodeId,
        (position, state): (Position, u64),
        write: &Write,
        duty: Option<Duty>,
        results: &mut CheckResults,
    ) {
        // The other rules mean nothing for a write that does not continue the history of its master.
        if let Err(evidence) = self.branches.may_write(node, position) {
            return results.check(place::SAME_DATA, Err(evidence));
        }
        results.met(place::SAME_DATA, 1);

        match write {
            Write::Execute { request, op, .. } => {
                results.check(place::REPLIES_MATCH_DATA, self.was_asked(node, *request, op));
            }
            Write::Fill { key, value, version, .. } => self.check_fill(position, *key, value, *version, results),
            Write::Invalidate { key, version } => self.invalidated(node, position, *key, *version, results),
            Write::Expire { .. } | Write::Evict(_) => {
                let may = self.branches.may_remove(position, write, self.rules.max_keys);
                results
                    .check(place::REMOVED_FOR_A_REASON, may.map_err(|why| evidence!("wrong-change", "{node}: {why}")));
            }
        }
        if let Some(settings) = self.rules.mechanisms {
            self.check_mechanisms(node, position, write, duty, &settings, results);
        }

        if let Some(replaced) =
            self.branches.get(position.id).and_then(|branch| branch.content.cached.get(&write.key()))
        {
            self.database.retire(replaced.hash);
        }
        self.branches.write(position, write, state);
        self.move_to(node, position);
        self.demand_eviction(node, position, write);
    }

    /// Checks that a client has made the request that a master executes.
    pub(super) fn was_asked(&self, node: NodeId, request: RequestId, op: &Op) -> Result<(), Evidence> {
        // Only the last operation of each client is known. The client has given up all earlier ones.
        let last = self.asked.get(&request.client);
        let was_asked = last.is_some_and(|last| {
            request.sequence < last.sequence || request.sequence == last.sequence && last.op == *op
        });
        ensure(was_asked, || {
            evidence!("unrequested", "{node} executed `{op}` for {request}, but no client has made that request")
        })
    }

    fn check_mechanisms(
        &mut self,
        node: NodeId,
        position: Position,
        write: &Write,
        duty: Option<Duty>,
        settings: &Mechanisms,
        results: &mut CheckResults,
    ) {
        let known = self.known_master(node).epoch;
        let leads = self.servers.get(&node).and_then(|server| server.leads);
        results.require(place::FOLLOWS_LATEST_MASTER, leads == Some(position.id) && known == position.id.epoch, || {
            evidence!("deposed-write", "{node} executed a write at {position}, but it knows the master of {known}")
        });

        match write {
            Write::Execute { request, expires, .. } => {
                results.check(place::REPLIES_MATCH_DATA, self.is_first_execution(node, position, *request));
                self.check_replicas(node, settings, results);
                self.check_expiry_time(node, *expires, settings, results);
                self.begin_wait(node, *request, results);
            }
            Write::Fill { key, expires, .. } => {
                if settings.lease.is_some() {
                    results.require(place::NO_LATE_FILL, duty == Some(Duty::Fill(*key)), || {
                        evidence!("no-lease", "a value of {key} entered the cache at {position} without a valid lease")
                    });
                }
                self.check_replicas(node, settings, results);
                self.check_expiry_time(node, *expires, settings, results);
                self.used(node, *key);
            }
            Write::Invalidate { .. } => self.check_replicas(node, settings, results),
            Write::Expire { key, now: claimed } => {
                if let Some(now) = results.true_time() {
                    results.require(place::EXPIRES_AFTER_TTL, *claimed <= now, || {
                        evidence!("false-time", "{node} let {key} expire for the time {claimed}, but the time is {now}")
                    });
                }
            }
            Write::Evict(key) => results.check(place::EVICTS_LEAST_USED, self.evicted(node, *key, duty)),
        }
    }

    fn is_first_execution(&self, node: NodeId, position: Position, request: RequestId) -> Result<(), Evidence> {
        let last = self.branches.get(position.id).and_then(|branch| branch.content.executed.get(&request.client));
        ensure(last.is_none_or(|(sequence, _)| *sequence < request.sequence), || {
            evidence!(
                "executed-twice",
                "{node} executed {request} at {position}, but it had executed this or a later request before"
            )
        })
    }

    /// Notes that a master has heard from a replica.
    pub(super) fn heard_replica(&mut self, node: NodeId, replica: NodeId) {
        if let Some(master) = self.master_mut(node) {
            master.replicas.insert(replica, 0);
        }
    }

    /// Checks that a master that accepts a write has recently heard from enough replicas.
    fn check_replicas(&mut self, node: NodeId, settings: &Mechanisms, results: &mut CheckResults) {
        let Mechanisms { min_replicas, max_lag, .. } = *settings;
        if min_replicas > 0 {
            let heard = self.master_mut(node).map_or(0, |master| master.replicas.len());
            results.require(place::ENOUGH_REPLICAS_TO_WRITE, heard >= min_replicas as usize, || {
                evidence!(
                    "too-few-replicas",
                    "{node} accepted a write, but heard only {heard} of {min_replicas} replicas within {max_lag}"
                )
            });
        }
    }

    /// Checks that a key which is set now expires one `ttl` later, and never without a `ttl`.
    fn check_expiry_time(
        &self,
        node: NodeId,
        expires: Option<Nanos>,
        settings: &Mechanisms,
        results: &mut CheckResults,
    ) {
        let is_right = match (settings.ttl, expires) {
            (None, None) => return,
            (Some(ttl), Some(expires)) => {
                results.true_time().is_none_or(|now| (self.timers.earliest(node) + ttl..=now + ttl).contains(&expires))
            }
            (None, Some(_)) | (Some(_), None) => false,
        };
        results.require(place::EXPIRES_AFTER_TTL, is_right, || {
            let or_never = |time: Option<Nanos>| time.map_or_else(|| "never".to_owned(), |time| time.to_string());
            evidence!(
                "wrong-expiry",
                "{node} set a key with the expiry time {}, but `ttl` is {}",
                or_never(expires),
                or_never(settings.ttl)
            )
        });
    }

    /// Counts a heartbeat of a server, and looks for timers that should have expired before it.
    pub(super) fn server_ticked(&mut self, node: NodeId, settings: &Mechanisms, results: &mut CheckResults) {
        let Some(server) = self.servers.get_mut(&node) else { return };
        let Some(branch) = server.leads.and_then(|id| self.branches.get(id)) else { return };
        let master = &mut server.master;

        let most = settings.ticks_in(settings.max_lag);
        master.replicas.retain(|_, silent| {
            *silent += 1;
            *silent <= most
        });
        if results.true_time().is_none() {
            return;
        }

        for (request, started) in master.waiting.iter_mut() {
            started.ticks += 1;
            if started.ticks > settings.overdue_after(settings.wait_timeout) {
                let evidence = || evidence!("wait-overdue", "{request} was waiting at {node} after `wait_timeout`");
                self.timers.note_unanswered(node, results, evidence);
            }
        }
        for (key, lease) in master.leases.iter_mut() {
            lease.started.ticks += 1;
            if settings.lease.is_some_and(|lasts| lease.started.ticks > settings.overdue_after(lasts)) {
                self.timers.note_overdue(results, || {
                    evidence!("lease-overdue", "the lease of {node} for {key} should have ended")
                });
            }
        }

        // A key that was due at the last heartbeat has had a whole interval to go.
        if settings.ttl.is_some()
            && let Some(last_tick) = master.last_tick.replace(self.timers.earliest(node))
            && let Some((key, _)) = branch.content.keys.iter().find(|(_, time)| time.is_some_and(|at| at < last_tick))
        {
            self.timers.note_overdue(results, || {
                evidence!("expiry-overdue", "{node} still had {key}, which should have expired")
            });
        }
    }

    /// Handles the arrival of a command or a lookup. A lookup that misses does not use the key.
    pub(super) fn requested(&mut self, node: NodeId, key: Key) {
        let Some(branch) = self.servers.get(&node).and_then(|server| self.branches.get(server.leads?)) else { return };
        if !self.rules.is_cache || branch.content.keys.contains_key(&key) {
            self.used(node, key);
        }
    }

    fn used(&mut self, node: NodeId, key: Key) {
        if self.rules.max_keys.is_some() {
            let used = &mut self.servers.entry(node).or_default().used;
            used.retain(|other| *other != key);
            used.push(key);
        }
    }

    /// Demands an eviction if a write has left too many keys. A new master may have inherited too many, and removes
    /// them with the next key that it sets.
    fn demand_eviction(&mut self, node: NodeId, position: Position, write: &Write) {
        let (Some(limit), Some(_)) = (self.rules.max_keys, self.rules.mechanisms) else { return };
        let keys = self.branches.get(position.id).map_or(0, |branch| branch.content.keys.len());
        let evicts = matches!(write, Write::Execute { .. } | Write::Fill { .. } | Write::Evict(_));
        if let Some(master) = self.master_mut(node).filter(|_| evicts && keys > limit as usize) {
            master.duty = Some(Duty::Sample);
        }
    }

    /// Checks the number of keys that a master has drawn for an eviction.
    pub(super) fn sampled(&mut self, node: NodeId, keys: &[Key], results: &mut CheckResults) {
        let Some(Mechanisms { samples, .. }) = self.rules.mechanisms else { return };
        let Some(master) = self.master_mut(node) else { return };
        results.require(place::EVICTS_LEAST_USED, keys.len() == samples as usize, || {
            evidence!("wrong-samples", "{node} drew {} keys for an eviction, but `samples` is {samples}", keys.len())
        });
        master.duty = Some(Duty::Evict(keys.to_vec()));
    }

    /// Checks that an evicted key is the least recently used one of the sample.
    fn evicted(&mut self, node: NodeId, victim: Key, duty: Option<Duty>) -> Result<(), Evidence> {
        let sample = if let Some(Duty::Evict(sample)) = duty { sample } else { Vec::new() };
        ensure(sample.contains(&victim), || {
            evidence!("wrong-victim", "{node} evicted {victim}, which it has not drawn")
        })?;

        let used = &mut self.servers.entry(node).or_default().used;
        let recency = |key: Key| used.iter().position(|other| *other == key);
        let older = sample.into_iter().find(|key| recency(*key) < recency(victim));
        used.retain(|key| *key != victim);
        older.map_or(Ok(()), |older| {
            Err(evidence!("wrong-victim", "{node} evicted {victim}, but {older} was used less recently"))
        })
    }
}
