//! What the library wants to have saved, sent and applied.
//!
//! The order follows the documentation of `RawNode`: send the messages that need no disk, save, send the other
//! messages, apply, and tell the library about each of these steps.

use crate::convert::{command, configuration, node, peer};
use crate::disk::{Batch, Change, Logged};
use crate::message::{Sent, Timer};
use crate::node::{Cx, RaftRs};
use crate::{Bug, Reads};
use protobuf::Message as _;
use raft::Ready;
use raft::eraftpb::{ConfChangeV2, Entry, EntryType, Message, MessageType};
use splitbrain::node::{Outcome, Stable, Wrapped};
use splitbrain::parts::machine::{Answer, Machine};
use splitbrain::parts::snapshot::Snapshot;
use splitbrain::spec::replicated_log::{Index, LogFact, Term};
use std::mem;
use std::sync::Arc;

/// A `Ready` that the disk has not confirmed yet.
pub(crate) struct Unsaved {
    /// The number of the record that must be durable.
    record: u64,
    /// The number of the `Ready`. It can be higher, because some have nothing to save.
    number: u64,
    /// The messages that wait.
    messages: Vec<Message>,
}

impl RaftRs {
    /// Does everything that the library wants to have done.
    pub(crate) fn work(&mut self, cx: Cx) {
        self.draw_timeout(cx);
        while self.raw.has_ready() {
            let mut ready = self.raw.ready();
            self.draw_timeout(cx);
            // The only voter becomes the leader at once. The library wants its messages to be sent before its term is
            // saved, so after a crash it could lead again in the same term, with other entries.
            let is_hasty = self.is_leader() && ready.hs().is_some_and(|state| state.term != cx.stable().term);
            let mut waiting = Vec::new();
            if is_hasty && !cx.config().bugs.makes(Bug::OnlyVoterSendsEarly) {
                waiting = ready.take_messages();
            } else {
                self.note_role(cx);
                self.send_all(ready.take_messages(), cx);
            }
            waiting.append(&mut ready.take_persisted_messages());
            if !waiting.is_empty() && ready.must_sync() && cx.config().bugs.makes(Bug::SendsBeforePersist) {
                self.send_all(mem::take(&mut waiting), cx);
            }
            let reads = ready.take_read_states();
            let mut committed = ready.take_committed_entries();
            // The library must not apply entries after a snapshot before the snapshot is durable.
            if cx.config().async_ready && ready.snapshot().is_empty() && !is_hasty {
                self.save_later(ready, waiting, cx);
            } else {
                self.save(&ready, true, cx);
                self.note_role(cx);
                for unsaved in mem::take(&mut self.unsaved) {
                    self.send_all(unsaved.messages, cx);
                }
                self.send_all(waiting, cx);
                let mut light = self.raw.advance_append(ready);
                self.send_all(light.take_messages(), cx);
                committed.append(&mut light.take_committed_entries());
            }
            self.note_commit(cx);
            self.apply(committed, cx);
            self.reads.found(reads);
            self.answer_reads(cx);
            self.draw_timeout(cx);
        }
        self.note_role(cx);
        self.note_commit(cx);
        self.compact(cx);
    }

    /// Writes what a `Ready` contains, and lets the library continue before it is durable.
    fn save_later(&mut self, ready: Ready, messages: Vec<Message>, cx: Cx) {
        let number = self.ready_before + ready.number();
        let is_written = self.save(&ready, false, cx);
        self.raw.advance_append_async(ready);
        let record = if is_written { Some(number) } else { self.unsaved.back().map(|unsaved| unsaved.record) };
        match record {
            Some(record) => self.unsaved.push_back(Unsaved { record, number, messages }),
            None => {
                self.send_all(messages, cx);
                self.raw.on_persist_ready(number - self.ready_before);
            }
        }
    }

    /// Tells the library that everything up to a record is durable.
    pub(crate) fn on_saved(&mut self, record: u64, cx: Cx) {
        let mut saved = None;
        while let Some(unsaved) = self.unsaved.pop_front_if(|unsaved| unsaved.record <= record) {
            saved = Some(unsaved.number);
            self.send_all(unsaved.messages, cx);
        }
        if let Some(number) = saved {
            self.raw.on_persist_ready(number - self.ready_before);
            self.advance_applied();
            self.work(cx);
        }
    }

    /// Tells the library what has been applied, as far as it is also durable.
    fn advance_applied(&mut self) {
        let log = &self.raw.raft.raft_log;
        let applied = self.applied.min(log.persisted).min(log.committed);
        if applied > log.applied {
            self.raw.advance_apply_to(applied);
        }
    }

    fn send_all(&mut self, messages: Vec<Message>, cx: Cx) {
        for message in messages {
            let to = node(message.to);
            if message.get_msg_type() == MessageType::MsgSnapshot && !cx.config().bugs.makes(Bug::SnapshotNotReported) {
                // Nobody reports a lost snapshot. If there is no answer for that long, it counts as lost.
                cx.set_timer(Timer::Snapshot(to), cx.config().election_timeout.max * 2);
            }
            cx.send(to, Wrapped(Sent(message)));
        }
    }

    /// Writes a `Ready` as one record. Returns whether there was anything to write.
    fn save(&mut self, ready: &Ready, waits: bool, cx: Cx) -> bool {
        let (disk, raft) = (cx.stable(), &self.raw.raft);
        let number = self.ready_before + ready.number();
        let mut batch = Batch { number, term: raft.term, ..Batch::default() };
        if let Some(state) = ready.hs() {
            let new_term = (state.term != disk.term).then_some(state.term);
            let vote = (state.vote != 0 && (new_term.is_some() || state.vote != disk.vote)).then_some(state.vote);
            let is_new = new_term.is_some() || vote.is_some();
            if is_new && !cx.config().bugs.makes(Bug::HardStateNotSaved) {
                (batch.new_term, batch.vote) = (new_term, vote);
            }
        }
        // `Ready::hs` omits a commit index that a `LightReady` has reported. But the commit index decides which members
        // a restarted node uses, so it must reach the disk no later than the next change of members.
        let commit = raft.raft_log.committed;
        batch.commit = (commit > disk.commit && !cx.config().bugs.makes(Bug::CommitNotSaved)).then_some(commit);
        if !ready.snapshot().is_empty() {
            let metadata = ready.snapshot().get_metadata();
            let machine = Machine::from_bytes(&ready.snapshot().data).expect("another node has encoded it");
            let configuration = cx.config().first_members(cx.nodes()).map(|_| configuration(metadata.get_conf_state()));
            let (index, term) = (Index(metadata.index), Term(metadata.term));
            batch.snapshot = Some(Arc::new(Snapshot { index, term, configuration, machine }));
        }
        let logged = |entry: &Entry| Wrapped(Logged(Arc::new(entry.clone())));
        batch.entries = ready.entries().iter().map(logged).collect();
        if let (Some(first), None) = (ready.entries().first(), &batch.snapshot) {
            batch.truncated = (first.index <= disk.last_index()).then(|| first.index - 1);
        }
        let must_wait = ready.must_sync();
        if !must_wait && batch.commit.is_none() {
            return false;
        }
        let snapshot = batch.snapshot.clone();
        self.write(Change::Ready(Box::new(batch)), must_wait && waits, cx);
        if let Some(snapshot) = snapshot {
            self.load(&snapshot, cx);
        }
        true
    }

    /// Writes a record, and lets the library read it.
    fn write(&mut self, change: Change, waits: bool, cx: Cx) {
        self.raw.mut_store().disk.apply(change.clone());
        if waits && !cx.config().bugs.makes(Bug::NotSynced) { cx.write(change) } else { cx.write_lazy(change) }
    }

    /// Continues with the store of a snapshot from the leader.
    fn load(&mut self, snapshot: &Snapshot, cx: Cx) {
        self.store = snapshot.machine.clone();
        (self.applied, self.committed) = (snapshot.index.0, snapshot.index.0);
        let term = Term(self.raw.raft.term);
        cx.fact(LogFact::Committed { index: snapshot.index, entry_term: snapshot.term, term });
        cx.fact(LogFact::Applied { index: snapshot.index, state: self.store.hash() });
    }

    fn note_role(&mut self, cx: Cx) {
        let leads = self.is_leader().then_some(self.raw.raft.term);
        if leads == self.leads {
            return;
        }
        self.leads = leads;
        for request in mem::take(&mut self.asked) {
            cx.reply(request, Outcome::Unknown);
        }
        for request in self.reads.give_up() {
            cx.reply(request, Outcome::Refused("the leader has changed"));
        }
        let Some(term) = leads else { return };
        cx.fact(LogFact::Elected { term: Term(term) });
        self.begin_to_administrate(cx);
    }

    /// Reports the commit index. A follower with an asynchronous disk may know of commits before it has the entries.
    fn note_commit(&mut self, cx: Cx) {
        let log = &self.raw.raft.raft_log;
        let committed = if self.is_leader() { log.committed } else { log.committed.min(log.persisted) };
        if committed > self.committed {
            let entry_term = Term(log.term(committed).expect("a committed entry is in the log"));
            self.committed = committed;
            let term = Term(self.raw.raft.term);
            cx.fact(LogFact::Committed { index: Index(committed), entry_term, term });
        }
    }

    fn apply(&mut self, entries: Vec<Entry>, cx: Cx) {
        for entry in entries {
            assert_eq!(entry.index, self.applied + 1, "the library returns the entries in order");
            self.applied = entry.index;
            if entry.get_entry_type() == EntryType::EntryConfChangeV2 {
                let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("the library has encoded it");
                self.raw.apply_conf_change(&change).expect("the library has accepted it");
                self.stop_if_removed(cx);
            }
            let answer = self.store.apply(&command(&entry));
            cx.fact(LogFact::Applied { index: Index(entry.index), state: self.store.hash() });
            match answer {
                Answer::Reply(request, reply) if self.asked.remove(&request) => cx.reply(request, Outcome::Done(reply)),
                Answer::Stale(request) if self.asked.remove(&request) => cx.reply(request, Outcome::Unknown),
                Answer::Reply(..) | Answer::Stale(_) | Answer::None => {}
            }
        }
        self.advance_applied();
    }

    /// Takes a snapshot, regularly or because a follower needs one.
    fn compact(&mut self, cx: Cx) {
        let base = cx.stable().base.0;
        let is_needed = self.raw.raft.store().needs_snapshot.take();
        let is_due = cx.config().snapshot_every.is_some_and(|every| self.applied >= base + every);
        if self.applied == base || !(is_needed || is_due) {
            return;
        }
        let term = Term(cx.stable().term_at(self.applied).expect("an applied entry is in the log"));
        let first = cx.config().first_members(cx.nodes());
        let current = configuration(&self.raw.raft.prs().conf().to_conf_state());
        let is_wrong = first.is_some_and(|first| first != current && cx.config().bugs.makes(Bug::SnapshotLacksMembers));
        let configuration = if is_wrong { first } else { first.map(|_| current) };
        let snapshot = Snapshot { index: Index(self.applied), term, configuration, machine: self.store.clone() };
        self.write(Change::Compact(Arc::new(snapshot)), true, cx);
    }

    /// Answers the reads whose index has been applied.
    fn answer_reads(&mut self, cx: Cx) {
        debug_assert!(cx.config().reads != Reads::Log || self.reads.is_empty());
        let applied = self.applied;
        let is_due = |index: u64| index <= applied || cx.config().bugs.makes(Bug::ReadNotApplied);
        for (request, key) in self.reads.due(is_due) {
            let value = self.store.value(key);
            cx.reply(request, Outcome::Done(splitbrain::spec::store::Reply::Value(value)));
        }
    }

    /// The library keeps a leader that is no longer a member.
    fn stop_if_removed(&mut self, cx: Cx) {
        let me = peer(cx.id());
        let is_member = self.raw.raft.prs().conf().voters().contains(me);
        if self.is_leader() && !is_member && !cx.config().bugs.makes(Bug::RemovedLeaderContinues) {
            // The others should learn of the commit first.
            self.raw.raft.bcast_append();
            let term = self.raw.raft.term;
            self.raw.raft.become_follower(term, 0);
        }
    }
}
