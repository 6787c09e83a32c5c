//! The coordinator: reads and writes on behalf of clients (Dynamo, section 4.5; Attiya, Bar-Noy & Dolev 1995).
//!
//! "Any storage node is eligible to receive client get and put operations for any key." The coordinator asks all owners
//! and waits for R or W answers. While a partition moves, it needs that many answers from the old and from the new
//! owners.

use crate::families::replicated_store::{Partition, Placement, RingVersion, StoreFact};
use crate::hash_table::{Config, HashTable, Message, Pending, Phase, Timer, Value};
use crate::parts::placement::hash_key;
use crate::parts::register::Register;
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Node, NodeId, Outcome, RequestId, SortedMap};
use splitbrain_families::store::{Key, Op, Reply};
use splitbrain_parts::quorum::Tally;

impl Config {
    /// Returns the partition of a key.
    pub(super) fn partition_of(&self, key: Key) -> Partition {
        Partition((hash_key(u64::from(key.0)) % u64::from(self.partitions)) as u32)
    }

    /// Returns the lists of owners that must answer. While a partition moves, both lists count. So two coordinators
    /// with consecutive versions of the ring always have a list in common.
    fn lists<'a>(&self, placement: &'a Placement) -> [&'a [NodeId]; 2] {
        let joint = placement.moves();
        planted!(self.bugs, Bug::OldOwnersOnly => let joint = false);
        [&placement.owners, if joint { &placement.next } else { &placement.owners }]
    }

    /// Returns the value that an operation writes, or `None` if it only reads.
    pub(super) fn written(op: &Op) -> Option<Value> {
        match op {
            Op::Put(_, element) => Some(Some(*element)),
            Op::Delete(_) => Some(None),
            Op::Get(_) | Op::Append(..) | Op::Cas(..) => None,
        }
    }
}

impl HashTable {
    /// Returns the owners of a key in this node's ring.
    pub(super) fn placement_of(&self, key: Key, config: &Config) -> &Placement {
        let partition = config.partition_of(key);
        self.view.table.get(partition).expect("a ring has all partitions")
    }

    /// Starts a request, unless it is already in progress. A write first collects copies, like a read. Its version will
    /// be higher than those of all completed writes.
    pub(super) fn on_client_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        if matches!(op, Op::Append(..) | Op::Cas(..)) {
            return cx.reply(request, Outcome::Refused("a quorum of copies cannot decide what depends on the value"));
        }

        // The attempt that is in progress also answers a repeated request.
        if self.pending.contains_key(&request) {
            return;
        }

        let (copy, found) = (Register::default(), SortedMap::new());
        self.pending.insert(request, Pending { op, phase: Phase::Read, copy, answers: Tally::default(), found });
        planted!(cx, Bug::VersionFromClock if Config::written(&op).is_some() =>
            self.write_without_reading(request, cx));

        cx.fact(StoreFact::Coordinating { request });
        cx.set_timer(Timer::Patience(request), cx.config().patience);
        self.ask_owners(request, cx);
    }

    /// Asks all owners, according to the phase of the request. This node comes last.
    pub(super) fn ask_owners(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let Some(pending) = self.pending.get_mut(&request) else { return };

        // Answers of another phase, or under another ring, do not count.
        pending.answers = Tally::default();
        pending.found.clear();

        let (ring, key) = (self.view.ring, pending.op.key());
        let message = match pending.phase {
            Phase::Read => Message::Read { request, ring, key },
            Phase::Write => Message::Write { request, ring, key, copy: pending.copy.clone() },
        };

        let [owners, next] = cx.config().lists(self.placement_of(key, cx.config()));
        let newcomers = next.iter().filter(|node| !owners.contains(node));
        let me = cx.id();
        let mut own = false;
        for to in owners.iter().chain(newcomers).copied() {
            if to == me { own = true } else { cx.send(to, message.clone()) }
        }
        if own {
            self.on_message(me, message, cx);
        }
    }

    /// Whether at least `least` nodes of each list have answered.
    fn is_quorum(&self, pending: &Pending, least: u32, config: &Config) -> bool {
        let lists = config.lists(self.placement_of(pending.op.key(), config));
        lists.iter().all(|list| pending.answers.count_among(list) >= least)
    }

    pub(super) fn on_read_reply(
        &mut self,
        from: NodeId,
        request: RequestId,
        ring: RingVersion,
        copy: Register<Value>,
        cx: &mut Context<Self>,
    ) {
        let is_current = |pending: &&mut Pending| pending.phase == Phase::Read && ring == self.view.ring;
        let Some(pending) = self.pending.get_mut(&request).filter(is_current) else { return };

        // Any R owners include one with the last completed write, but it need not answer first.
        planted!(cx, Bug::FirstAnswerTaken
            if pending.answers.count() > 0 && pending.copy.merged(&copy) != pending.copy =>
            return self.count_copy(from, request, copy, cx));
        pending.copy.merge(&copy);
        self.count_copy(from, request, copy, cx);
    }

    /// Counts the answer of an owner. After R of them, a read is complete, and a write takes a version above them all.
    fn count_copy(&mut self, from: NodeId, request: RequestId, copy: Register<Value>, cx: &mut Context<Self>) {
        let pending = self.pending.get_mut(&request).expect("it has just been answered");
        pending.answers.add(from);
        pending.found.insert(from, copy);
        if !self.is_quorum(&self.pending[&request], cx.config().reads, cx.config()) {
            return;
        }

        let pending = self.pending.get_mut(&request).expect("it has just been answered");
        match Config::written(&pending.op) {
            // The newest copy may be on one owner only. Without a write-back, a later read could miss it.
            None if cx.config().write_back && !pending.copy.is_empty() => {}
            None => return self.answer_read(request, cx),
            // The client has given up this write and moved on, so the write need not take effect.
            Some(_) if pending.copy.has_later(request) => return self.end_request(request, Outcome::Unknown, cx),
            // This node or another one has already started the write. It keeps its version and goes to more owners.
            Some(_) if pending.copy.has(request) => {}
            Some(value) => pending.copy.write(request, pending.copy.next_version(), value),
        }

        pending.phase = Phase::Write;
        self.ask_owners(request, cx);
    }

    fn answer_read(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let pending = self.pending.remove(&request).expect("it has just been answered");
        cx.cancel_timer(Timer::Patience(request));
        cx.fact(StoreFact::Finished { request });

        let found = pending.found.iter().map(|(owner, copy)| (*owner, copy.writes().collect())).collect();
        cx.fact(StoreFact::Collected { key: pending.op.key(), writes: pending.copy.writes().collect(), found });

        let value = pending.copy.value().flatten();
        cx.reply(request, Outcome::Done(Reply::Value(value.into_iter().collect())));
        if cx.config().read_repair {
            self.repair(&pending, cx);
        }
    }

    /// Sends the merged copy to owners whose copy is outdated (Dynamo, section 5: read repair).
    fn repair(&mut self, pending: &Pending, cx: &mut Context<Self>) {
        let (ring, key) = (self.view.ring, pending.op.key());
        for (to, _) in pending.found.iter().filter(|(_, copy)| **copy != pending.copy) {
            self.send_or_handle(*to, Message::Repair { ring, key, copy: pending.copy.clone() }, cx);
        }
    }

    /// Counts an owner that has the write on disk.
    pub(super) fn on_written(
        &mut self,
        from: NodeId,
        request: RequestId,
        ring: RingVersion,
        writes: &[RequestId],
        cx: &mut Context<Self>,
    ) {
        let is_current = |pending: &&mut Pending| pending.phase == Phase::Write && ring == self.view.ring;
        let Some(pending) = self.pending.get_mut(&request).filter(is_current) else { return };

        // An earlier attempt at the same read may have written back another copy. Its answers prove nothing about this
        // one. All attempts at a write contain that write, so their answers count.
        let is_read = Config::written(&pending.op).is_none();
        let is_other_copy = is_read && !pending.copy.writes().eq(writes.iter().copied());
        if is_other_copy {
            return;
        }

        pending.answers.add(from);
        let pending = &self.pending[&request];
        if !self.is_quorum(pending, cx.config().writes, cx.config()) {
            return;
        }
        if is_read {
            return self.answer_read(request, cx);
        }
        cx.fact(StoreFact::Acknowledged { request, key: pending.op.key() });
        self.end_request(request, Outcome::Done(Reply::Written), cx);
    }

    /// Ends a request because too few owners have answered. If it has written nothing, it is refused, and the client
    /// may ask another node. Otherwise the outcome is unknown.
    pub(super) fn on_request_timeout(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let Some(pending) = self.pending.get(&request) else { return };
        let harmless = pending.phase == Phase::Read || Config::written(&pending.op).is_none();
        let outcome = if harmless { Outcome::Refused("too few owners answer") } else { Outcome::Unknown };
        self.end_request(request, outcome, cx);
    }

    fn end_request(&mut self, request: RequestId, outcome: Outcome<Reply>, cx: &mut Context<Self>) {
        self.pending.remove(&request);
        cx.cancel_timer(Timer::Patience(request));
        cx.fact(StoreFact::Finished { request });
        cx.reply(request, outcome);
    }

    /// Repeats the current phase of all requests after the ring has changed. Answers under the old ring do not count.
    pub(super) fn retry_requests(&mut self, cx: &mut Context<Self>) {
        let requests: Vec<RequestId> = self.pending.keys().copied().collect();
        requests.into_iter().for_each(|request| self.ask_owners(request, cx));
    }
}
