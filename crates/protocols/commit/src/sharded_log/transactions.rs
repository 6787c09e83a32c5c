//! Requests, and two-phase commit between groups (Gray & Lamport 2006, section 1; Corbett et al. 2012, section 2.1).
//!
//! The coordinator asks the groups one after the other, in the order of their numbers. A group takes all its locks at
//! once or waits, so there are no deadlocks. It votes no unless it serves the keys in the transaction's configuration.
//! The client's node then repeats the request. Votes, locks and decisions are replicated, so no crash blocks them.

use super::message::{Command, Output, Request, Txn};
use super::shards::{Content, Phase, Shards};
use super::{Bug, Config};
use crate::families::sharded_store::{Group, ShardFact};
use splitbrain_core::node::{RequestId, SortedMap, SortedSet};
use splitbrain_families::atomic_commit::{Key, Reply, Step, Value};
use splitbrain_families::store::Element;
use splitbrain_parts::session::Standing;
use std::collections::VecDeque;

/// A transaction at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Coordinated {
    request: Request,
    /// The group of each step.
    groups: Vec<Group>,
    /// The groups that have prepared and not finished, with the values that they have read.
    prepared: SortedMap<Group, VecDeque<Value>>,
    commit: Option<bool>,
}

impl Coordinated {
    fn next_voter(&self) -> Option<Group> {
        self.groups.iter().copied().filter(|group| self.commit.is_none() && !self.prepared.contains_key(group)).min()
    }

    fn send(&self, txn: Txn, out: &mut Output) {
        if let Some(commit) = self.commit {
            self.prepared.keys().for_each(|group| out.tell(*group, Command::Finish { txn, commit }));
        } else if let Some(voter) = self.next_voter() {
            let steps = self.request.1.steps.iter().zip(&self.groups).filter(|(_, group)| **group == voter);
            out.tell(voter, Command::Prepare(txn, steps.map(|(step, _)| *step).collect()));
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Transactions {
    begun: u64,
    coordinated: SortedMap<Txn, Coordinated>,
    /// The steps of prepared transactions. They are also the locks.
    prepared: SortedMap<Txn, Vec<Step>>,
    /// Transactions that a late `Prepare` must not start again.
    ended: SortedSet<Txn>,
    /// Commands that wait for locks.
    blocked: Vec<Command>,
}

impl Transactions {
    pub fn is_idle(&self) -> bool {
        self.coordinated.is_empty() && self.prepared.is_empty()
    }

    pub fn forget_before(&mut self, config: u32) {
        self.ended.retain(|txn| txn.0 >= config);
    }

    pub fn repeat(&self, out: &mut Output) {
        self.coordinated.iter().for_each(|(txn, open)| open.send(*txn, out));
    }

    /// Returns whether the group works on this command already.
    pub fn has(&self, command: &Command) -> bool {
        self.blocked.contains(command) || matches!(command, Command::Execute(request) if self.coordinates(request.0))
    }

    fn coordinates(&self, request: RequestId) -> bool {
        self.coordinated.values().any(|open| open.request.0 == request)
    }

    pub fn finished_at(&mut self, txn: Txn, group: Group) {
        let Some(open) = self.coordinated.get_mut(&txn) else { return };
        open.prepared.remove(&group);
        if open.prepared.is_empty() {
            self.coordinated.remove(&txn);
        }
    }

    /// Puts a command into the queue if another transaction has locked one of its keys.
    fn blocks(&mut self, steps: &[Step], command: impl FnOnce() -> Command) -> bool {
        let is_locked = self.prepared.values().flatten().any(|held| steps.iter().any(|step| step.key() == held.key()));
        let new = is_locked.then(command).filter(|command| !self.blocked.contains(command));
        self.blocked.extend(new);
        is_locked
    }
}

impl Shards {
    fn content(&mut self, key: Key, config: &Config) -> &mut Content {
        let (shard, _) = self.current.find(config.position(key));
        &mut self.shards.get_mut(&shard).expect("no shard leaves during a transaction").1
    }

    fn serves(&self, steps: &[Step], config: &Config) -> bool {
        steps.iter().all(|step| self.phase_of(step.key(), config) == Some(Phase::Serving))
    }

    /// Returns what the reads among these steps find, including the appends before them.
    fn read(&mut self, steps: &[Step], config: u32, out: &mut Output) -> Vec<Value> {
        let mut reads = Vec::new();
        for (place, key) in steps.iter().map(|step| step.key()).enumerate() {
            self.emit(out, |group, event| ShardFact::Served { group, event, key, config });
            if steps[place].only_reads() {
                let mut list = self.content(key, out.config).values.get(&key).cloned().unwrap_or_default();
                list.extend(appends(&steps[..place]).filter(|(other, _)| *other == key).map(|(_, element)| element));
                reads.push(Value::List(list));
            }
        }
        reads
    }

    fn write(&mut self, steps: &[Step], config: &Config) {
        appends(steps)
            .for_each(|(key, element)| self.content(key, config).values.entry(key).or_default().push(element));
    }

    fn answer(&mut self, Request(id, op, origin): &Request, reads: Vec<Value>, out: &mut Output) {
        let sessions = &mut self.content(op.steps[0].key(), out.config).sessions;
        if sessions.standing(*id) == Standing::Fresh {
            sessions.executed(*id, Reply::Committed(reads.clone()));
        }
        out.results.push((*origin, *id, Reply::Committed(reads)));
    }

    /// Handles a request. Its session is in the shard of its first key.
    pub fn execute(&mut self, request: &Request, out: &mut Output) {
        let (Request(id, op, origin), config) = (request, out.config);
        let (steps, first) = (&op.steps[..], op.steps[0].key());
        let is_late = steps.len() == 1
            && self.phase_of(first, config) == Some(Phase::Pushing)
            && config.bugs.makes(Bug::OwnerCheckedAtProposal);
        if !self.serves(&steps[..1], config) && !is_late {
            return;
        }
        match self.content(first, config).sessions.standing(*id) {
            Standing::Executed(reply) => return out.results.push((*origin, *id, reply.clone())),
            Standing::Stale => return out.results.push((*origin, *id, Reply::Aborted)),
            Standing::Fresh => {}
        }
        let groups: Vec<Group> = steps.iter().map(|step| self.current.find(config.position(step.key())).1).collect();
        if self.serves(steps, config) || is_late {
            if !self.transactions.blocks(steps, || Command::Execute(request.clone())) {
                let reads = self.read(steps, self.current.number, out);
                self.write(steps, config);
                self.answer(request, reads, out);
            }
        } else if groups.iter().any(|group| *group != self.group)
            && self.next.is_none()
            && !self.transactions.coordinates(*id)
        {
            self.transactions.begun += 1;
            let txn = Txn(self.current.number, self.group, self.transactions.begun);
            let open = Coordinated { request: request.clone(), groups, prepared: SortedMap::new(), commit: None };
            open.send(txn, out);
            self.transactions.coordinated.insert(txn, open);
        }
    }

    pub fn prepare(&mut self, txn: Txn, steps: &[Step], out: &mut Output) {
        let Txn(config, coordinator, _) = txn;
        if !self.transactions.prepared.contains_key(&txn) {
            let is_able =
                self.next.is_none() && self.serves(steps, out.config) && !self.transactions.ended.contains(&txn);
            if !is_able || config != self.current.number && !out.config.bugs.makes(Bug::TransactionSpansMove) {
                self.transactions.ended.insert(txn);
                return out.tell(coordinator, Command::Vote(txn, self.group, None));
            }
            if self.transactions.blocks(steps, || Command::Prepare(txn, steps.to_vec())) {
                return;
            }
            self.transactions.prepared.insert(txn, steps.to_vec());
        }
        let reads = self.read(steps, config, out);
        out.tell(coordinator, Command::Vote(txn, self.group, Some(reads)));
    }

    pub fn count_vote(&mut self, txn: Txn, from: Group, reads: Option<&[Value]>, out: &mut Output) {
        let Some(open) = self.transactions.coordinated.get_mut(&txn).filter(|open| open.next_voter() == Some(from))
        else {
            return;
        };
        open.prepared.extend(reads.map(|reads| (from, reads.iter().cloned().collect())));
        if reads.is_none() || open.next_voter().is_none() {
            open.commit = Some(reads.is_some());
        }
        open.send(txn, out);
        let Some(commit) = open.commit else { return };
        let Coordinated { request, groups, mut prepared, .. } = open.clone();
        self.emit(out, |group, event| ShardFact::Decided { group, event, commit });
        if !commit {
            return self.transactions.finished_at(txn, from);
        }
        let readers = request.1.steps.iter().zip(groups).filter(|(step, _)| step.only_reads());
        self.answer(&request, readers.filter_map(|(_, group)| prepared.get_mut(&group)?.pop_front()).collect(), out);
    }

    pub fn finish(&mut self, txn: Txn, commit: bool, out: &mut Output) {
        out.tell(txn.1, Command::Finished(txn, self.group));
        let Some(steps) = self.transactions.prepared.remove(&txn) else { return };
        self.transactions.ended.insert(txn);
        if commit {
            self.write(&steps, out.config);
        }
        std::mem::take(&mut self.transactions.blocked).iter().for_each(|command| self.apply(command, out));
    }
}

fn appends(steps: &[Step]) -> impl Iterator<Item = (Key, Element)> {
    steps.iter().filter_map(|step| if let Step::Append(key, element) = *step { Some((key, element)) } else { None })
}
