//! Two-phase commit between groups (Gray & Lamport 2006, section 1; Corbett et al. 2012, section 2.1).
//!
//! The coordinator asks the groups one after the other, in the order of their numbers. A group takes all its locks at
//! once or waits, so there are no deadlocks. It votes no unless it serves the keys in the transaction's configuration.
//! The client's node then repeats the request. Votes, locks and decisions are replicated, so no crash blocks them.

use super::Bug;
use super::message::{Command, Output, Request, Txn, decision};
use super::shards::Shards;
use crate::families::sharded_store::{Group, ShardFact, Stage};
use crate::parts::transaction_requests::gather_from;
use splitbrain_core::node::{RequestId, SortedMap, SortedSet};
use splitbrain_families::atomic_commit::{Step, Value};

/// A transaction at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Coordinated {
    request: Request,
    /// The group of each step.
    groups: Vec<Group>,
    /// The groups that have prepared and not finished, with the values that they have read.
    prepared: SortedMap<Group, Vec<Value>>,
    /// The decision, once there is one.
    commit: Option<bool>,
}

impl Coordinated {
    /// Iterates over the steps, each with its group.
    fn steps(&self) -> impl Iterator<Item = (Step, Group)> {
        let Request(_, op, _) = &self.request;
        op.steps.iter().copied().zip(self.groups.iter().copied())
    }

    /// Returns the group whose vote the coordinator waits for.
    fn next_voter(&self) -> Option<Group> {
        self.groups.iter().copied().filter(|group| self.commit.is_none() && !self.prepared.contains_key(group)).min()
    }

    /// Sends the decision to the groups that hold locks, or else asks for the next vote.
    fn send(&self, txn: Txn, out: &mut Output) {
        if let Some(commit) = self.commit {
            for group in self.prepared.keys() {
                out.tell(*group, Command::Finish { txn, commit });
            }
        } else if let Some(voter) = self.next_voter() {
            let part = self.steps().filter(|(_, group)| *group == voter).map(|(step, _)| step);
            out.tell(voter, Command::Prepare(txn, part.collect()));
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

    /// Forgets the transactions of earlier configurations. The group refuses them anyway.
    pub fn forget_before(&mut self, config: u32) {
        self.ended.retain(|Txn(begun_in, ..)| *begun_in >= config);
    }

    /// Repeats the last message of each transaction that the group coordinates.
    pub fn repeat(&self, out: &mut Output) {
        for (txn, open) in &self.coordinated {
            open.send(*txn, out);
        }
    }

    /// Returns whether the group works on this command already.
    pub fn has(&self, command: &Command) -> bool {
        self.blocked.contains(command) || matches!(command, Command::Execute(request) if self.coordinates(request.0))
    }

    fn coordinates(&self, request: RequestId) -> bool {
        self.coordinated.values().any(|open| open.request.0 == request)
    }

    /// Returns whether a prepared transaction has locked a key of these steps.
    pub fn is_locked(&self, steps: &[Step]) -> bool {
        self.prepared.values().flatten().any(|held| steps.iter().any(|step| step.key() == held.key()))
    }

    /// Makes a command wait until some transaction releases its locks.
    pub fn block(&mut self, command: Command) {
        if !self.blocked.contains(&command) {
            self.blocked.push(command);
        }
    }
}

impl Shards {
    fn report(&self, txn: Txn, stage: Stage, out: &mut Output) {
        out.facts.push(ShardFact::Transaction { group: self.group, after: self.events, txn: txn.id(), stage });
    }

    /// Begins a transaction for a request with keys that the group does not serve.
    pub fn begin(&mut self, request: &Request, out: &mut Output) {
        let Request(id, op, _) = request;
        let owner = |step: &Step| self.current.find(out.config.position(step.key())).1;
        let groups: Vec<Group> = op.steps.iter().map(owner).collect();

        // The missing shards are on their way to this group, which can then execute the request alone.
        if groups.iter().all(|group| *group == self.group) {
            return;
        }
        // New transactions would delay the next configuration forever.
        if self.next.is_some() {
            return;
        }
        // The session knows the request only after the decision, so both transactions could commit.
        if self.transactions.coordinates(*id) {
            return;
        }

        self.transactions.begun += 1;
        let txn = Txn(self.current.number, self.group, self.transactions.begun);
        self.report(txn, Stage::Began(*id, op.clone()), out);

        let open = Coordinated { request: request.clone(), groups, prepared: SortedMap::new(), commit: None };
        open.send(txn, out);
        self.transactions.coordinated.insert(txn, open);
    }

    /// Locks the keys of the group's part and votes. The same `Prepare` may arrive several times.
    pub fn prepare(&mut self, txn: Txn, steps: &[Step], out: &mut Output) {
        let Txn(config, coordinator, _) = txn;
        let is_new = !self.transactions.prepared.contains_key(&txn);

        // The refusal is final, because the coordinator would never release the locks of a second vote.
        if is_new && !self.can_prepare(txn, steps, out) {
            self.transactions.ended.insert(txn);
            self.report(txn, Stage::Refused, out);
            return out.tell(coordinator, Command::Vote(txn, self.group, None));
        }
        if is_new && self.transactions.is_locked(steps) {
            return self.transactions.block(Command::Prepare(txn, steps.to_vec()));
        }

        // The locks keep the values as they are, so a repeated vote reads the same.
        let reads = self.read(steps, config, out);
        if is_new {
            self.transactions.prepared.insert(txn, steps.to_vec());
            self.report(txn, Stage::Prepared(steps.to_vec(), reads.clone()), out);
        }
        out.tell(coordinator, Command::Vote(txn, self.group, Some(reads)));
    }

    fn can_prepare(&self, txn: Txn, steps: &[Step], out: &Output) -> bool {
        let Txn(config, ..) = txn;
        if self.next.is_some() || !self.serves(steps, out.config) || self.transactions.ended.contains(&txn) {
            return false;
        }
        // In another configuration, the coordinator's choice of groups means nothing.
        config == self.current.number || out.config.bugs.makes(Bug::TransactionSpansMove)
    }

    /// Counts a vote, and decides after the last one or after a refusal. `reads` is `None` for a refusal.
    pub fn count_vote(&mut self, txn: Txn, from: Group, reads: Option<&[Value]>, out: &mut Output) {
        let Some(open) = self.transactions.coordinated.get_mut(&txn) else { return };
        // The vote is a repetition, and may even be the refusal of a group that has finished the transaction.
        if open.next_voter() != Some(from) {
            return;
        }

        match reads {
            Some(reads) => drop(open.prepared.insert(from, reads.to_vec())),
            None => open.commit = Some(false),
        }
        if open.commit.is_none() && open.next_voter().is_none() {
            open.commit = Some(true);
        }
        open.send(txn, out);

        if let Some(commit) = open.commit {
            self.decided(txn, commit, out);
        }
    }

    /// Answers the client after a commit. After an abort, its node repeats the request.
    fn decided(&mut self, txn: Txn, commit: bool, out: &mut Output) {
        self.emit(out, |group, event| ShardFact::Decided { group, event, commit });
        self.report(txn, Stage::Decided(decision(commit)), out);

        if commit {
            let open = &self.transactions.coordinated[&txn];
            let reads = gather_from(open.steps(), &open.prepared);
            self.answer(&open.request.clone(), reads, out);
        }
        self.forget_if_finished(txn, out);
    }

    /// Carries out a decision, and continues the commands that have waited for locks.
    pub fn finish(&mut self, txn: Txn, commit: bool, out: &mut Output) {
        // The first confirmation may have been lost, so every `Finish` gets one.
        let Txn(_, coordinator, _) = txn;
        out.tell(coordinator, Command::Finished(txn, self.group));
        let Some(steps) = self.transactions.prepared.remove(&txn) else { return };

        self.transactions.ended.insert(txn);
        if commit {
            self.write(&steps, out.config);
        }
        self.report(txn, Stage::Finished(decision(commit)), out);

        for command in std::mem::take(&mut self.transactions.blocked) {
            self.apply(&command, out);
        }
    }

    /// Notes at the coordinator that a group has carried out the decision.
    pub fn finished_at(&mut self, txn: Txn, group: Group, out: &mut Output) {
        let Some(open) = self.transactions.coordinated.get_mut(&txn) else { return };
        assert!(open.commit.is_some(), "{group} has finished {txn:?} before the decision");
        open.prepared.remove(&group);
        self.forget_if_finished(txn, out);
    }

    fn forget_if_finished(&mut self, txn: Txn, out: &mut Output) {
        if self.transactions.coordinated[&txn].prepared.is_empty() {
            self.transactions.coordinated.remove(&txn);
            self.report(txn, Stage::Forgotten, out);
        }
    }
}
