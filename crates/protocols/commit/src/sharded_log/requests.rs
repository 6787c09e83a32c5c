//! The requests of clients at a group: their sessions, and how their steps read and write the shards.

use super::message::{Command, Output, Request};
use super::shards::{Content, Phase, Shards};
use super::{Bug, Config};
use crate::families::sharded_store::ShardFact;
use crate::parts::resource::{self, Effects};
use splitbrain_families::atomic_commit::{Key, Reply, Step, Value};
use splitbrain_parts::session::Standing;

impl Shards {
    fn content(&self, key: Key, config: &Config) -> &Content {
        let (shard, _) = self.current.find(config.position(key));
        &self.shards.get(&shard).expect("no shard leaves during a transaction").1
    }

    fn content_mut(&mut self, key: Key, config: &Config) -> &mut Content {
        let (shard, _) = self.current.find(config.position(key));
        &mut self.shards.get_mut(&shard).expect("no shard leaves during a transaction").1
    }

    /// Returns whether the group serves the keys of all these steps.
    pub fn serves(&self, steps: &[Step], config: &Config) -> bool {
        steps.iter().all(|step| self.phase_of(step.key(), config) == Some(Phase::Serving))
    }

    /// Handles a request. Its session is in the shard of its first key.
    pub fn execute(&mut self, request: &Request, out: &mut Output) {
        let Request(id, op, origin) = request;
        let first = op.steps[0].key();

        // The shard may have left since the leader appended the request. The client's node will find its new owner.
        if !self.serves(&op.steps[..1], out.config) {
            let is_frozen = || op.steps.len() == 1 && self.phase_of(first, out.config) == Some(Phase::Pushing);
            if out.config.bugs.makes_if(Bug::OwnerCheckedAtProposal, is_frozen) {
                self.execute_alone(request, out);
            }
            return;
        }

        match self.content(first, out.config).sessions.standing(*id) {
            Standing::Executed(reply) => out.results.push((*origin, *id, reply.clone())),
            Standing::Stale => out.results.push((*origin, *id, Reply::Aborted)),
            Standing::Fresh if self.serves(&op.steps, out.config) => self.execute_alone(request, out),
            Standing::Fresh => self.begin(request, out),
        }
    }

    /// Executes a request whose keys are all in this group. It takes no locks, but must wait for those of others.
    fn execute_alone(&mut self, request: &Request, out: &mut Output) {
        let Request(id, op, _) = request;
        if self.transactions.is_locked(&op.steps) {
            return self.transactions.block(Command::Execute(request.clone()));
        }

        let reads = self.read(&op.steps, self.current.number, out);
        self.write(&op.steps, out.config);
        out.facts.push(ShardFact::Executed {
            group: self.group,
            after: self.events,
            request: *id,
            op: op.clone(),
            reads: reads.clone(),
        });
        self.answer(request, reads, out);
    }

    fn effects(&self, steps: &[Step], config: &Config) -> Effects {
        let stored = |key| Value::List(self.content(key, config).values.get(&key).cloned().unwrap_or_default());
        resource::execute(steps, stored).expect("reads and appends are always possible")
    }

    /// Returns what the reads among these steps find. Their operation has begun in the configuration `config`.
    pub fn read(&mut self, steps: &[Step], config: u32, out: &mut Output) -> Vec<Value> {
        for step in steps {
            self.emit(out, |group, event| ShardFact::Served { group, event, key: step.key(), config });
        }
        self.effects(steps, out.config).reads
    }

    /// Executes the appends among these steps.
    pub fn write(&mut self, steps: &[Step], config: &Config) {
        for (key, value) in self.effects(steps, config).writes {
            let Value::List(list) = value else { unreachable!("{key} is a list") };
            self.content_mut(key, config).values.insert(key, list);
        }
    }

    /// Records the result of a request in its session, and sends it to the client's node.
    pub fn answer(&mut self, Request(id, op, origin): &Request, reads: Vec<Value>, out: &mut Output) {
        // While a transaction runs, its client may give up and complete a later request.
        let sessions = &mut self.content_mut(op.steps[0].key(), out.config).sessions;
        if sessions.standing(*id) == Standing::Fresh {
            sessions.executed(*id, Reply::Committed(reads.clone()));
        }
        out.results.push((*origin, *id, Reply::Committed(reads)));
    }
}
