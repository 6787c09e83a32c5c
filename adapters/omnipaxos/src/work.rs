//! What the node does after each call of the library: it saves, applies and sends.

use crate::Bug;
use crate::convert::{node, term};
use crate::disk::{Batch, Change, Request};
use crate::message::{Message, Packet};
use crate::node::{Cx, OmniNode, Timer};
use omnipaxos::util::LogEntry;
use splitbrain::node::{Outcome, Wrapped};
use splitbrain::parts::machine::Answer;
use splitbrain::spec::replicated_log::{Command, Index, LogFact};
use std::mem;
use std::sync::Arc;

impl OmniNode {
    /// Does everything that follows from the last call of the library.
    pub(crate) fn work(&mut self, cx: Cx) {
        loop {
            self.save(cx);
            self.note_role(cx);
            self.apply(cx);
            self.send(cx);
            if !self.compact(cx) && !self.next_configuration(cx) {
                break;
            }
        }
    }

    /// Writes what the library has stored. It learns decided entries again, so they need not be durable.
    fn save(&mut self, cx: Cx) {
        let written = mem::take(&mut self.shared.borrow_mut().written);
        let bugs = &cx.config().bugs;
        for change in written {
            match change {
                Change::Promise(_) if bugs.makes(Bug::PromiseNotSaved) => {}
                Change::Decided(_) => cx.write_lazy(change),
                _ if bugs.makes(Bug::NotSynced) => cx.write_lazy(change),
                Change::Log(mut batch) => {
                    if batch.round.is_some() && bugs.makes(Bug::WritesNotAtomic) {
                        let (round, decided) = (batch.round.take(), batch.decided.take());
                        cx.write(Change::Log(Box::new(Batch { round, decided, ..Batch::default() })));
                    }
                    if let Some((_, store)) = batch.snapshot.as_mut()
                        && bugs.makes(Bug::SnapshotLacksSessions)
                    {
                        *store = Arc::new(store.without_sessions());
                    }
                    cx.write(Change::Log(batch));
                }
                Change::Promise(_) | Change::Life | Change::Begin { .. } => cx.write(change),
            }
        }
    }

    fn note_role(&mut self, cx: Cx) {
        let Some(library) = &self.library else { return };
        let leads = match library.get_current_leader() {
            Some((leader, true)) if leader == library.get_pid() => Some(term(library.get_promise())),
            _ => None,
        };
        if leads == mem::replace(&mut self.leads, leads) {
            return;
        }
        if cx.config().append_once {
            // The entries of an earlier ballot may be lost, so the next attempt must append them again.
            for request in mem::take(&mut self.asked) {
                cx.reply(request, Outcome::Unknown);
            }
        }
        if let Some(term) = leads {
            cx.fact(LogFact::Elected { term });
            if let Some(membership) = &cx.config().membership {
                cx.set_timer(Timer::Administrator, membership.every);
            }
        }
    }

    /// Applies the decided entries.
    fn apply(&mut self, cx: Cx) {
        let Some(library) = &self.library else { return };
        let decided = library.get_decided_idx() as u64;
        if decided > self.decided {
            self.decided = decided;
            let term = term(library.get_promise());
            let entry_term = cx.stable().round.unwrap_or_default();
            cx.fact(LogFact::Committed { index: Index(decided), entry_term, term });
        }
        for entry in library.read_decided_suffix(self.applied as usize).unwrap_or_default() {
            match entry {
                LogEntry::Decided(request) => {
                    self.applied += 1;
                    self.execute(request, cx);
                }
                LogEntry::Snapshotted(saved) => {
                    self.applied = saved.trimmed_idx as u64;
                    self.store = saved.snapshot.into_store();
                }
                LogEntry::StopSign(_, true) => self.applied += 1,
                LogEntry::Undecided(_) | LogEntry::Trimmed(_) | LogEntry::StopSign(_, false) => {
                    unreachable!("the library returns only decided entries, and it does not trim without a snapshot")
                }
            }
            cx.fact(LogFact::Applied { index: Index(self.applied), state: self.store.hash() });
        }
    }

    fn execute(&mut self, Request { id, op }: Request, cx: Cx) {
        match self.store.apply(&Command::Apply(id, op)) {
            Answer::Reply(request, reply) if self.asked.remove(&request) => cx.reply(request, Outcome::Done(reply)),
            Answer::Stale(request) if self.asked.remove(&request) => cx.reply(request, Outcome::Unknown),
            Answer::Reply(..) | Answer::Stale(_) | Answer::None => {}
        }
    }

    fn send(&mut self, cx: Cx) {
        let configuration = cx.stable().configuration();
        let mut messages = Vec::new();
        if let Some(library) = &mut self.library {
            library.take_outgoing_messages(&mut messages);
        }
        for message in messages {
            let to = node(message.get_receiver());
            let packet = Wrapped(Packet::Library(configuration, message));
            if cx.config().bugs.makes(Bug::NotFifo) {
                cx.send(to, Message::Direct(packet));
            } else {
                self.connections.send(to, packet);
            }
        }
        for (to, segment) in self.connections.take_segments() {
            cx.send(to, Message::Connected(segment));
        }
    }

    /// Takes a snapshot if it is due. Returns whether it has done so.
    fn compact(&mut self, cx: Cx) -> bool {
        let (Some(library), Some(every)) = (&mut self.library, cx.config().snapshot_every) else { return false };
        let is_due = self.applied - library.get_compacted_idx() as u64 >= every && cx.stable().stop.is_none();
        is_due && library.snapshot(None, !cx.config().shared_snapshots).is_ok()
    }
}
