//! The state machine of a group: its shards, and how they move.

use super::message::{Command, Output};
use super::transactions::Transactions;
use super::{Bug, Config, Edit};
use crate::families::sharded_store::{Assignment, Group, Shard, ShardFact};
use splitbrain_core::node::{Digest, SortedMap};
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
    Serving,
    Pulling,
    Pushing,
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
    events: u64,
}

impl Shards {
    pub fn new(group: Group, current: Arc<Assignment>) -> Self {
        let shards = current.shards_of(group).map(|shard| (shard, (Phase::Serving, Content::default()))).collect();
        Shards { group, current, next: None, shards, transactions: Transactions::default(), events: 0 }
    }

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

    fn is_moving(&self) -> bool {
        self.shards.values().any(|(phase, _)| *phase != Phase::Serving)
    }

    pub fn apply(&mut self, command: &Command, out: &mut Output) {
        match *command {
            Command::Configure(ref next) => {
                if next.number > self.current.number && !self.is_moving() {
                    self.next = Some(next.clone());
                }
            }
            Command::Install { config, shard, from, ref content } => self.install(config, shard, from, content, out),
            Command::Installed { config, shard } => {
                if let Some((phase @ Phase::Pushing, _)) = self.shards.get_mut(&shard)
                    && config == self.current.number
                {
                    *phase = Phase::Garbage;
                    out.tell(self.group, Command::Collect);
                }
            }
            Command::Collect => self.in_phase(Phase::Garbage).into_iter().for_each(|shard| self.delete(shard, out)),
            Command::Execute(ref request) => self.execute(request, out),
            Command::Prepare(txn, ref steps) => self.prepare(txn, steps, out),
            Command::Vote(txn, from, ref reads) => self.count_vote(txn, from, reads.as_deref(), out),
            Command::Finish { txn, commit } => self.finish(txn, commit, out),
            Command::Finished(txn, from) => self.transactions.finished_at(txn, from),
            Command::Edit(..) | Command::Restore(_) => unreachable!("{command:?} is not a command for {}", self.group),
        }
        if let Some(next) = self.next.take_if(|_| self.transactions.is_idle()) {
            self.adopt(next, out);
        }
    }

    fn adopt(&mut self, next: Arc<Assignment>, out: &mut Output) {
        let old = std::mem::replace(&mut self.current, next.clone());
        self.emit(out, |group, event| ShardFact::Adopted { group, event, config: next.number });
        self.transactions.forget_before(next.number);
        for (shard, owner) in next.owners.iter().map(|(shard, owner)| (*shard, *owner)) {
            let (parent, _) = old.find(shard);
            match (self.shards.get_mut(&parent), owner == self.group) {
                (Some((_, lower)), true) if parent != shard => {
                    let upper = Content {
                        values: lower.values.split_off(&Key::List(shard.0)),
                        sessions: lower.sessions.clone(),
                    };
                    self.shards.insert(shard, (Phase::Serving, upper));
                }
                (Some((phase, content)), false) => {
                    *phase = Phase::Pushing;
                    let digest = Digest::fingerprint(content);
                    self.emit(out, |group, event| ShardFact::Frozen { group, event, shard, digest });
                    self.push(parent, (next.number, owner), out);
                    if out.config.bugs.makes(Bug::DeletedWhenSent) {
                        self.delete(shard, out);
                    }
                }
                (None, true) => drop(self.shards.insert(shard, (Phase::Pulling, Content::default()))),
                (Some(_), true) | (None, false) => {}
            }
        }
    }

    fn push(&self, shard: Shard, (config, to): (u32, Group), out: &mut Output) {
        let mut content = self.shards[&shard].1.clone();
        if content.sessions != Sessions::default() && out.config.bugs.makes(Bug::SessionsStayBehind) {
            content.sessions = Sessions::default();
        }
        out.tell(to, Command::Install { config, shard, from: self.group, content });
    }

    fn install(&mut self, config: u32, shard: Shard, from: Group, content: &Content, out: &mut Output) {
        if config > self.current.number {
            return;
        }
        let is_awaited = from == self.group || matches!(self.shards.get(&shard), Some((Phase::Pulling, _)));
        if is_awaited && (config == self.current.number || out.config.bugs.makes(Bug::OldInstallAccepted)) {
            self.shards.insert(shard, (Phase::Serving, content.clone()));
            self.emit(out, |group, event| ShardFact::Received {
                group,
                event,
                shard,
                digest: Digest::fingerprint(content),
            });
        }
        out.tell(from, Command::Installed { config, shard });
    }

    fn delete(&mut self, shard: Shard, out: &mut Output) {
        self.shards.remove(&shard);
        self.emit(out, |group, event| ShardFact::Deleted { group, event, shard });
    }

    /// Does the periodic work of the leader. `known` contains the configurations that its node has heard of.
    pub fn drive(&self, known: &[Arc<Assignment>], is_new_leader: bool, has_restarted: bool, out: &mut Output) {
        let (config, number) = (out.config, self.current.number);
        self.transactions.repeat(out);
        for (shard, (phase, content)) in &self.shards {
            match phase {
                Phase::Pushing if has_restarted && config.bugs.makes(Bug::RestartForgetsMove) => {}
                Phase::Pushing if is_new_leader && config.bugs.makes(Bug::NewLeaderReclaims) => {
                    self.push(*shard, (number, self.group), out)
                }
                Phase::Pushing => self.push(*shard, (number, self.current.find(*shard).1), out),
                Phase::Garbage => out.tell(self.group, Command::Collect),
                Phase::Serving
                    if config.split_above.is_some_and(|most| content.values.len() > most as usize)
                        && known.len() == number as usize + 1 =>
                {
                    let middle = content.values.keys().nth(usize::midpoint(0, content.values.len()));
                    middle.into_iter().for_each(|key| {
                        out.tell(Group::SERVICE, Command::Edit(Edit::Split(config.position(*key)), None))
                    });
                }
                Phase::Serving | Phase::Pulling => {}
            }
        }
        let Some([next, later @ ..]) =
            known.get(number as usize + 1..).filter(|_| !self.is_moving() && self.next.is_none())
        else {
            return;
        };
        let next = later.last().filter(|_| config.bugs.makes(Bug::ConfigurationsSkipped)).unwrap_or(next);
        out.tell(self.group, Command::Configure(next.clone()));
        let leaving = self.shards.keys().map(|shard| (*shard, next.find(*shard).1)).filter(|(_, to)| *to != self.group);
        for (shard, to) in leaving.filter(|_| config.bugs.makes(Bug::CopiedBeforeFreeze)) {
            self.push(shard, (next.number, to), out);
        }
    }
}
