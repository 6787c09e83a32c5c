//! The state machine of a group: its shards, and the commands that it applies.

use super::message::{Command, Output, Request};
use super::transactions::Transactions;
use super::{Bug, Config, Edit};
use crate::families::sharded_store::{Assignment, Group, Shard, ShardFact};
use splitbrain_core::node::SortedMap;
use splitbrain_families::atomic_commit::{Key, Reply};
use splitbrain_families::store::Element;
use splitbrain_parts::session::Sessions;
use std::fmt;
use std::sync::Arc;

/// Everything that moves with a shard. Without the sessions, a repeated request would be executed again.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Content {
    pub values: SortedMap<Key, Vec<Element>>,
    pub sessions: Sessions<Reply>,
}

impl fmt::Debug for Content {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} after {:?}", self.values, self.sessions.iter().map(|(request, _)| request).collect::<Vec<_>>())
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// The group executes requests for the shard.
    Serving,
    /// The group waits for the content from the previous owner.
    Pulling,
    /// The shard is frozen, and the group sends it to the next owner.
    Pushing,
    /// The next owner has installed the shard, so this copy can be deleted.
    Garbage,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Shards {
    pub group: Group,
    pub current: Arc<Assignment>,
    /// The configuration that follows when the open transactions have ended. Until then, no new ones begin.
    pub next: Option<Arc<Assignment>>,
    pub shards: SortedMap<Shard, (Phase, Content)>,
    pub transactions: Transactions,
    /// The number of the latest event that the group has reported.
    pub events: u64,
}

impl Shards {
    pub fn new(group: Group, current: Arc<Assignment>) -> Self {
        let shards = current.shards_of(group).map(|shard| (shard, (Phase::Serving, Content::default()))).collect();
        Shards { group, current, next: None, shards, transactions: Transactions::default(), events: 0 }
    }

    /// Reports the next event of the group.
    pub fn emit(&mut self, out: &mut Output, fact: impl FnOnce(Group, u64) -> ShardFact) {
        self.events += 1;
        out.facts.push(fact(self.group, self.events));
    }

    pub fn phase_of(&self, key: Key, config: &Config) -> Option<Phase> {
        self.shards.get(&self.current.find(config.position(key)).0).map(|(phase, _)| *phase)
    }

    pub fn in_phase(&self, wanted: Phase) -> Vec<Shard> {
        self.shards.iter().filter(|(_, (phase, _))| *phase == wanted).map(|(shard, _)| *shard).collect()
    }

    pub fn is_moving(&self) -> bool {
        self.shards.values().any(|(phase, _)| *phase != Phase::Serving)
    }

    /// Returns whether a command need not enter the log, because the group works on it already or cannot serve it.
    pub fn would_ignore(&self, command: &Command, config: &Config) -> bool {
        let is_elsewhere =
            matches!(command, Command::Execute(Request(_, op, _)) if !self.serves(&op.steps[..1], config));
        is_elsewhere || self.transactions.has(command)
    }

    /// Returns everything that the group needs after a restart.
    pub fn snapshot(&self, config: &Config) -> Shards {
        let mut snapshot = self.clone();
        if config.bugs.makes_if(Bug::RestartForgetsMove, || self.is_moving()) {
            snapshot.shards.retain(|shard, _| self.current.find(*shard).1 == self.group);
        }
        snapshot
    }

    pub fn apply(&mut self, command: &Command, out: &mut Output) {
        match *command {
            Command::Configure(ref next) => self.configure(next, out.config),
            Command::Install { config, shard, from, ref content } => self.install(config, shard, from, content, out),
            Command::Installed { config, shard } => self.installed(config, shard, out),
            Command::Collect => self.collect(out),
            Command::Execute(ref request) => self.execute(request, out),
            Command::Prepare(txn, ref steps) => self.prepare(txn, steps, out),
            Command::Vote(txn, from, ref reads) => self.count_vote(txn, from, reads.as_deref(), out),
            Command::Finish { txn, commit } => self.finish(txn, commit, out),
            Command::Finished(txn, from) => self.finished_at(txn, from, out),
            Command::Edit(..) | Command::Restore(_) => unreachable!("{command:?} is not a command for {}", self.group),
        }

        // Locks do not move with their shards, so the next configuration waits for the last transaction.
        if let Some(next) = self.next.take_if(|_| self.transactions.is_idle()) {
            self.adopt(next, out);
        }
    }

    /// Does the periodic work of the leader. `known` contains the configurations that its node has heard of.
    pub fn drive(&self, known: &[Arc<Assignment>], out: &mut Output) {
        self.transactions.repeat(out);

        // A later configuration may have split the range already.
        let is_up_to_date = known.len() == self.current.number as usize + 1;
        for (shard, (phase, content)) in &self.shards {
            match phase {
                Phase::Pushing => self.push(*shard, &self.current, out),
                Phase::Garbage => out.tell(self.group, Command::Collect),
                Phase::Serving if is_up_to_date => self.split_if_large(content, out),
                Phase::Serving | Phase::Pulling => {}
            }
        }

        self.propose_next(known, out);
    }

    /// Asks the service to split a range in the middle if it has too many keys.
    fn split_if_large(&self, content: &Content, out: &mut Output) {
        if out.config.split_above.is_none_or(|most| content.values.len() <= most as usize) {
            return;
        }

        let keys: Vec<Key> = content.values.keys().copied().collect();
        let split = out.config.position(keys[usize::midpoint(0, keys.len())]);
        out.facts.push(ShardFact::Oversized { group: self.group, keys, split });
        out.tell(Group::SERVICE, Command::Edit(Edit::Split(split), None));
    }
}
