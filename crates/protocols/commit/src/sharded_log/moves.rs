//! How a group adopts configurations, and how its shards move.

use super::message::{Command, Output};
use super::shards::{Content, Phase, Shards};
use super::{Bug, Config};
use crate::families::sharded_store::{Assignment, Group, Shard, ShardFact};
use splitbrain_core::node::Digest;
use splitbrain_families::atomic_commit::Key;
use splitbrain_parts::session::Sessions;
use std::sync::Arc;

impl Shards {
    /// Returns whether the group can go to this configuration now. It must take part in the moves of every
    /// configuration, because other groups wait for them.
    fn can_adopt(&self, next: &Assignment, config: &Config) -> bool {
        if self.is_moving() {
            return false;
        }
        next.number == self.current.number + 1 || Self::skips_to(next, &self.current, config)
    }

    /// Returns whether the planted bug goes straight to a configuration that is not the next one.
    fn skips_to(later: &Assignment, current: &Assignment, config: &Config) -> bool {
        config.bugs.makes_if(Bug::ConfigurationsSkipped, || later.number > current.number + 1)
    }

    /// Lets the leader append the next configuration if the group can adopt it, unless one is waiting already.
    pub fn propose_next(&self, known: &[Arc<Assignment>], out: &mut Output) {
        if self.next.is_some() {
            return;
        }

        let later = known.get(self.current.number as usize + 1..).unwrap_or_default();
        let next = later.last().filter(|last| Self::skips_to(last, &self.current, out.config)).or(later.first());
        let Some(next) = next.filter(|next| self.can_adopt(next, out.config)) else { return };
        out.tell(self.group, Command::Configure(next.clone()));

        let mut leaving = self.shards.keys().filter(|shard| next.find(**shard).1 != self.group).peekable();
        if out.config.bugs.makes_if(Bug::CopiedBeforeFreeze, || leaving.peek().is_some()) {
            for shard in leaving {
                self.push(*shard, next, out);
            }
        }
    }

    /// Accepts the next configuration. The command may be late or repeated, so its condition is checked again.
    pub fn configure(&mut self, next: &Arc<Assignment>, config: &Config) {
        if self.can_adopt(next, config) {
            self.next = Some(next.clone());
        }
    }

    /// Switches to a configuration, and begins its moves.
    pub fn adopt(&mut self, next: Arc<Assignment>, out: &mut Output) {
        assert!(self.transactions.is_idle(), "{} changes its configuration during a transaction", self.group);
        let is_settled = self.in_phase(Phase::Serving).len() == self.shards.len();
        assert!(is_settled, "{} changes its configuration during a move", self.group);

        let old = std::mem::replace(&mut self.current, next.clone());
        self.emit(out, |group, event| ShardFact::Adopted { group, event, config: next.number });
        self.transactions.forget_before(next.number);

        for (&shard, &owner) in &next.owners {
            let (parent, _) = old.find(shard);
            let is_here = self.shards.contains_key(&parent);
            let is_ours = owner == self.group;
            if is_here && is_ours && parent != shard {
                self.split(parent, shard, out);
            } else if is_here && !is_ours {
                self.freeze(parent, out);
            } else if !is_here && is_ours {
                self.shards.insert(shard, (Phase::Pulling, Content::default()));
            }
        }
    }

    /// Makes the upper part of a range a shard of its own. Any session may belong to a key of either part.
    fn split(&mut self, parent: Shard, shard: Shard, out: &mut Output) {
        let (_, lower) = self.shards.get_mut(&parent).expect("the group has the range");
        let values = lower.values.split_off(&Key::List(shard.0));
        let mut upper = Content { values, sessions: lower.sessions.clone() };
        if out.config.bugs.makes(Bug::SplitDropsSessions) {
            upper.sessions = Sessions::default();
        }

        self.shards.insert(shard, (Phase::Serving, upper));
        self.report_sessions(shard, out);
    }

    /// Stops serving a shard, and sends it to its next owner.
    fn freeze(&mut self, shard: Shard, out: &mut Output) {
        let (phase, content) = self.shards.get_mut(&shard).expect("the group has the shard");
        *phase = Phase::Pushing;
        let digest = Digest::fingerprint(content);
        self.emit(out, |group, event| ShardFact::Frozen { group, event, shard, digest });

        self.push(shard, &self.current, out);
        if out.config.bugs.makes(Bug::DeletedWhenSent) {
            self.delete(shard, out);
        }
    }

    /// Sends a shard to the group that owns it in a configuration.
    pub fn push(&self, shard: Shard, assignment: &Assignment, out: &mut Output) {
        let mut content = self.shards[&shard].1.clone();
        if out.config.bugs.makes_if(Bug::SessionsStayBehind, || content.sessions != Sessions::default()) {
            content.sessions = Sessions::default();
        }

        let (_, owner) = assignment.find(shard);
        out.tell(owner, Command::Install { config: assignment.number, shard, from: self.group, content });
    }

    /// Installs a shard if the group waits for it, and confirms that the sender may delete its copy.
    pub fn install(&mut self, config: u32, shard: Shard, from: Group, content: &Content, out: &mut Output) {
        // The group is not in this configuration yet. It must not confirm, so that the sender tries again.
        if config > self.current.number {
            return;
        }

        // A copy from an earlier move lacks the writes since then, and so does a second copy from this move.
        let is_awaited = matches!(self.shards.get(&shard), Some((Phase::Pulling, _)));
        if is_awaited && (config == self.current.number || out.config.bugs.makes(Bug::OldInstallAccepted)) {
            self.serve(shard, content.clone(), out);
        }

        // The first confirmation may have been lost, so every copy gets one.
        out.tell(from, Command::Installed { config, shard });
    }

    /// Starts to serve a shard with this content.
    pub fn serve(&mut self, shard: Shard, content: Content, out: &mut Output) {
        let digest = Digest::fingerprint(&content);
        self.shards.insert(shard, (Phase::Serving, content));
        self.emit(out, |group, event| ShardFact::Received { group, event, shard, digest });
        self.report_sessions(shard, out);
    }

    fn report_sessions(&self, shard: Shard, out: &mut Output) {
        let requests = self.shards[&shard].1.sessions.iter().map(|(request, _)| request).collect();
        out.facts.push(ShardFact::Remembers { group: self.group, after: self.events, shard, requests });
    }

    /// Turns a shard into garbage, because its next owner has installed it.
    pub fn installed(&mut self, config: u32, shard: Shard, out: &mut Output) {
        // A late confirmation of an earlier move says nothing about this one.
        if config != self.current.number {
            return;
        }
        if let Some((phase @ Phase::Pushing, _)) = self.shards.get_mut(&shard) {
            *phase = Phase::Garbage;
            out.tell(self.group, Command::Collect);
        }
    }

    /// Deletes all garbage.
    pub fn collect(&mut self, out: &mut Output) {
        for shard in self.in_phase(Phase::Garbage) {
            self.delete(shard, out);
        }
    }

    fn delete(&mut self, shard: Shard, out: &mut Output) {
        self.shards.remove(&shard);
        self.emit(out, |group, event| ShardFact::Deleted { group, event, shard });
    }
}
