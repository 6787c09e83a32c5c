//! The final reads. They go to every server, in rounds, until the system has converged or its limit has passed.

use super::history::checker_of;
use super::store::{as_reads, on_store};
use super::writes::Writes;
use super::{Call, Op, Reply, Servers, Settings, Step};
use crate::config::Workload;
use splitbrain_consistency::workloads::{Options, finals};
use splitbrain_core::node::{ClientId, Nanos, NodeId, Outcome, SortedMap, SortedSet};
use splitbrain_core::programs::machines::{Round, Rounds};
use splitbrain_core::spec::evidence::phrase;
use splitbrain_core::spec::family::ReadBack;
use splitbrain_core::spec::history::{Event, History, Stage};
use splitbrain_families::store;
use splitbrain_host::history::converted;

/// A system whose results keep changing gets this many times `config.recovery`.
const PATIENCE: u64 = 10;
/// A server that may be a standby gets only this many chances to answer.
const CHANCES: usize = 3;

struct Reading<'a> {
    history: &'a History<Servers>,
    rounds: &'a Rounds<'a>,
    settings: Settings,
}

pub fn next_round(history: &History<Servers>, rounds: &Rounds) -> Round<Op> {
    let reading = Reading { history, rounds, settings: Settings::read(rounds.config) };
    let reads = reading.reads();
    let Some(first) = rounds.starts.first() else {
        return if reads.is_empty() { Round::Done } else { Round::Read { pause: Nanos::ZERO, reads } };
    };

    let unanswered = reads.iter().find(|read| reading.awaits(&read.op));
    if unanswered.is_none() && reading.has_converged() {
        return Round::Done;
    }

    // The limit begins again with each change, so that a worker can finish its backlog. The pauses double.
    let (changed, Settings { recovery, timeout, .. }) = (reading.last_change(), reading.settings);
    let limit = (changed + recovery).min(first.time + recovery * PATIENCE);
    if rounds.starts.last().is_some_and(|last| last.time < limit) {
        return Round::Read { pause: (rounds.now - changed).max(timeout).min(limit.saturating_sub(rounds.now)), reads };
    }
    unanswered.map_or(Round::Done, |read| {
        Round::Stalled(phrase!("clients cannot read back what they have written: `{}` never succeeds", read.op))
    })
}

fn results(events: &[Event<Op, Reply>]) -> impl Iterator<Item = (&Op, &Reply)> {
    events.iter().filter_map(|event| if let Stage::Ok(reply) = &event.stage { Some((&event.op, reply)) } else { None })
}

impl Reading<'_> {
    fn of_workload(&self) -> &[Event<Op, Reply>] {
        &self.history[..self.rounds.starts.first().map_or(self.history.len(), |first| first.event)]
    }

    fn of_round(&self, round: usize) -> impl Iterator<Item = (&Op, &Reply)> {
        let starts = self.rounds.starts;
        results(&self.history[starts[round].event..starts.get(round + 1).map_or(self.history.len(), |next| next.event)])
    }

    fn latest(&self) -> impl Iterator<Item = (&Op, &Reply)> {
        self.of_round(self.rounds.starts.len() - 1)
    }

    fn counts(&self, check: &str) -> bool {
        !self.rounds.except.iter().any(|excepted| excepted == check)
    }

    /// Returns the node whose driver asks each server that has survived.
    fn drivers(&self) -> SortedMap<NodeId, NodeId> {
        let (Settings { clients, entry_nodes, .. }, survivors) = (&self.settings, self.rounds.survivors);
        let alive = NodeId::all(survivors.len() as u32).filter(|node| survivors[node.index()]);
        let has_driver = |node: &NodeId| entry_nodes.as_ref().is_none_or(|nodes| nodes.contains(node));
        let remote = alive.clone().filter(has_driver).find(|node| clients.contains(node));

        let servers = alive.filter(|node| !clients.contains(node) || clients.len() == survivors.len());
        servers.filter_map(|server| Some((server, Some(server).filter(has_driver).or(remote)?))).collect()
    }

    fn reads(&self) -> Vec<ReadBack<Op>> {
        let drivers = self.drivers();
        let at = |call, server| Some(ReadBack::at(*drivers.get(&server)?, Op { call, finally_at: Some(server) }));
        if self.settings.workload == Workload::Watch {
            let watchers = self.watchers(drivers.keys().copied()).into_iter();
            return watchers.filter_map(|(watcher, server)| at(Call::Watch(watcher), server)).collect();
        }

        let mut calls = SortedMap::new();
        for event in self.of_workload().iter().filter(|event| !event.op.call.reads_only()) {
            match &event.op.call {
                Call::Store(op) => _ = calls.insert(Some(op.key()), Call::Store(store::Op::Get(op.key()))),
                Call::Txn(steps) => {
                    calls.extend(steps.iter().map(|one| (Some(one.key()), Call::Txn(vec![Step::Read(one.key())]))))
                }
                Call::Add(key, _) => _ = calls.insert(Some(*key), Call::Read(Some(*key))),
                Call::Enqueue(key, _) => _ = calls.insert(Some(*key), Call::Drain(*key)),
                Call::Transfer { .. } => _ = calls.insert(None, Call::Read(None)),
                _ => {}
            }
        }
        drivers.keys().flat_map(|server| calls.values().filter_map(|call| at(call.clone(), *server))).collect()
    }

    /// Returns the server of each watcher. A stream that has gone silent shows only there. Other servers get a new one.
    fn watchers(&self, servers: impl Iterator<Item = NodeId>) -> SortedMap<ClientId, NodeId> {
        let mut watchers = SortedMap::new();
        for (op, reply) in results(self.of_workload()) {
            if let (Some(watcher), Reply::Events(batch)) = (op.call.watcher(), reply) {
                watchers.insert(watcher, batch.server);
            }
        }
        let watched: SortedSet<NodeId> = watchers.values().copied().collect();
        let unused = watchers.keys().next_back().map_or(0, |last| last.index() as u32 + 1);
        watchers.extend((unused..).map(ClientId::new).zip(servers.filter(|server| !watched.contains(server))));
        watchers
    }

    /// Returns whether the latest round lacks a result that this read must have.
    fn awaits(&self, read: &Op) -> bool {
        let is_alike = |op: &Op| op.call == read.call || read.call.watcher().is_some();
        let has_any = self.latest().any(|(op, reply)| is_alike(op) && *reply != Reply::Excused);
        let is_given_up = || self.rounds.starts.len() >= CHANCES && self.may_be_at_standby(read);
        !has_any || self.latest().all(|(op, _)| op != read) && !is_given_up()
    }

    /// Drivers of `key-value` may refuse all reads on a standby. A read that times out is no refusal.
    fn may_be_at_standby(&self, read: &Op) -> bool {
        let latest = &self.history[self.rounds.starts[self.rounds.starts.len() - 1].event..];
        let is_refused = latest.iter().any(|event| event.op == *read && event.stage == Stage::Fail);

        // If several servers of its role answer, they have no primary that alone may do so.
        let role = |op: &Op| op.finally_at.and_then(|server| self.settings.role_of(server));
        let answers = self.latest().filter(|(op, reply)| op.call == read.call && **reply != Reply::Excused);
        let of_peers = answers.filter(|(op, _)| role(op) == role(read));
        self.settings.workload == Workload::KeyValue && is_refused && of_peers.count() <= 1
    }

    /// Returns the start of the latest round in which a read has returned something new.
    fn last_change(&self) -> Nanos {
        let starts = self.rounds.starts;
        let has_news = |round: &usize| {
            let earlier = &self.history[starts[0].event..starts[*round].event];
            self.of_round(*round).any(|result| results(earlier).all(|known| known != result))
        };
        starts[(0..starts.len()).rfind(has_news).unwrap_or(0)].time
    }

    fn has_converged(&self) -> bool {
        let workload = self.settings.workload;
        match workload {
            Workload::Watch => return self.have_watchers_caught_up(),
            // A stale read has already violated this check.
            Workload::KeyValue if self.counts("linearizable") && self.lacks_writes() => return true,
            Workload::KeyValue if self.lacks_writes() => return false,
            _ => {}
        }

        // The checks report a history of the wrong form.
        let Ok(history) = converted::<Servers>(&as_reads(self.history)) else { return true };
        let own = checker_of(workload).and_then(|own| own.check(&finals::resolved(&history), Options::default()).ok());
        let is_behind = own.is_some_and(|report| {
            let lacks = |anomaly| anomaly == "lost" || workload == Workload::EventualCounter && anomaly != "too-high";
            report.undecided.is_some() || report.findings.iter().any(|finding| lacks(finding.anomaly))
        });
        !is_behind && !finals::check(&history).findings.iter().any(|finding| self.counts(finding.anomaly))
    }

    fn have_watchers_caught_up(&self) -> bool {
        let revision = |(_, reply): (_, &Reply)| match reply {
            Reply::Value(revision) => revision.as_u64(),
            Reply::Events(batch) => batch.events.iter().map(|event| event.revision).max(),
            _ => None,
        };
        let last = results(self.history).filter_map(revision).max();
        self.latest().all(|(_, reply)| !matches!(reply, Reply::Events(batch) if Some(batch.next()) <= last))
    }

    /// Returns whether the latest reads of a store miss a write that it must have.
    fn lacks_writes(&self) -> bool {
        let (mut writes, anywhere) = (Writes::default(), NodeId::new(0));
        for Event { time, request, op, stage, .. } in on_store(self.history) {
            match stage {
                Stage::Invoke => writes.asked(request, op, time),
                Stage::Ok(reply) => writes.answered(request, anywhere, &Outcome::Done(reply), time),
                Stage::Fail => writes.answered(request, anywhere, &Outcome::Refused(""), time),
                Stage::Info => {}
            }
        }
        let must_keep = self.counts("writes-survive") && self.settings.may_lose == Nanos::ZERO;
        must_keep && writes.losses(self.rounds.starts[0].time).iter().any(|loss| !loss.lost.is_empty())
    }
}
