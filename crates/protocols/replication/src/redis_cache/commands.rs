//! The master executes the commands of clients. Keys expire, and the least recently used ones are evicted.

use crate::families::asynchronous_replication::{ReplicationFact, Write};
use crate::redis_cache::node::Cx;
use crate::redis_cache::server::{Role, Server};
use crate::redis_cache::wait::{Answer, Waiting};
use crate::redis_cache::{Bug, Config, Timer};
use splitbrain_core::node::{Nanos, Outcome, RequestId};
use splitbrain_families::store::{Key, Op, Reply};
use splitbrain_parts::session::Standing;

impl Server {
    /// Executes the command of a client. A replica sends the client to the master.
    pub(super) fn on_request(&mut self, request: RequestId, op: Op, cx: Cx<'_, '_>) {
        let master = cx.stable().configuration.master;
        if self.role != Role::Master {
            let outcome = match master == cx.id() {
                true => Outcome::Refused("the server has restarted and may have lost writes"),
                false => Outcome::Redirect(master),
            };
            return cx.reply(request, outcome);
        }

        self.touch(op.key(), cx);
        if let Op::Get(key) = op {
            return cx.reply(request, Outcome::Done(Reply::Value(self.data.value(key))));
        }

        // A repeated write is not executed again, but it needs the same confirmations as the first attempt.
        if self.waiting.contains_key(&request) {
            return;
        }
        let offset = self.history.position().map_or(0, |position| position.offset);
        match self.data.standing(request) {
            Standing::Executed(reply) => {
                let answer = Answer::Client(reply.clone());
                return self.answer(request, Waiting { offset, answer }, cx);
            }
            Standing::Stale => return,
            Standing::Fresh => {}
        }

        if self.handover.successor.is_some() {
            return cx.reply(request, Outcome::Refused("the master is handing over its role"));
        }
        if !self.accepts_writes(cx) {
            return cx.reply(request, Outcome::Refused("not enough good replicas to write"));
        }
        let expires = self.expires(cx);
        if let Some(reply) = self.append(Write::Execute { request, op, expires }, cx) {
            self.answer(request, Waiting { offset: offset + 1, answer: Answer::Client(reply) }, cx);
        }
        self.evict(cx);
    }

    /// Returns the time at which a key that is set now expires.
    pub(super) fn expires(&self, cx: Cx<'_, '_>) -> Option<Nanos> {
        cx.config().ttl.map(|ttl| cx.now() + ttl)
    }

    /// Sets the timer for a key that expires, after its value has changed. Only the master removes such keys, and the
    /// replicas follow.
    pub(super) fn watch(&self, key: Key, cx: Cx<'_, '_>) {
        let Some(time) = self.data.expires(key) else { return cx.cancel_timer(Timer::Expiry(key)) };
        if self.role == Role::Master || cx.config().bugs.makes(Bug::ReplicaExpiresKeys) {
            let left = Nanos(time.0.saturating_sub(cx.now().0));
            cx.set_timer(Timer::Expiry(key), left);
        }
    }

    /// Sets the timers for all keys that expire.
    pub(super) fn watch_all(&self, cx: Cx<'_, '_>) {
        for (key, _) in self.data.expiring() {
            self.watch(key, cx);
        }
    }

    /// Removes an expired key. A master cancels these timers when it gives up its role.
    pub(super) fn on_expiry(&mut self, key: Key, cx: Cx<'_, '_>) {
        self.append(Write::Expire { key, now: cx.now() }, cx);
    }

    /// Notes that a key is used.
    pub(super) fn touch(&mut self, key: Key, cx: Cx<'_, '_>) {
        if cx.config().max_keys.is_some() {
            self.uses += 1;
            self.used.insert(key, self.uses);
        }
    }

    /// Returns whether there are more keys than the configuration allows.
    pub(super) fn is_over_limit(&self, config: &Config) -> bool {
        config.max_keys.is_some_and(|limit| self.data.len() > limit)
    }

    /// Evicts keys while there are too many. Of some random keys, it chooses the least recently used one.
    pub(super) fn evict(&mut self, cx: Cx<'_, '_>) {
        while self.is_over_limit(cx.config()) {
            let mut keys = Vec::new();
            for _ in 0..cx.config().samples {
                let place = cx.choose(u64::from(self.data.len()));
                keys.push(self.data.key(place as usize).expect("the place is below the number of keys"));
            }

            // A key that was last used at another master counts as the oldest.
            let victim = *keys.iter().min_by_key(|key| self.used.get(key)).expect("`samples` is at least 1");
            cx.fact(ReplicationFact::Sampled { keys });
            self.used.remove(&victim);
            self.append(Write::Evict(victim), cx);
        }
    }
}
