//! The end of an operation: its counters, its place in the history, and what its client does next.

use crate::clients::operations::ReplyId;
use crate::clients::workload::{ClientAction, Clients, Open};
use crate::observe::liveness::Ended;
use splitbrain_core::node::{ClientId, Nanos};
use splitbrain_core::spec::history::{Event, Stage};

impl Clients {
    pub(super) fn end(&mut self, id: ClientId, stage: Stage<ReplyId>, now: Nanos) -> ClientAction {
        let clients = self.config.clients;
        let is_connection = self.is_connection(id);
        let client = &mut self.clients[id.index()];
        let open = client.open.take().expect("only an open operation ends");
        let process = client.process;
        let done = matches!(stage, Stage::Ok(_));
        let is_blocked = open.blockade.is_some() && open.blockade == self.blockade;
        if is_blocked {
            self.blocked.longest = self.blocked.longest.max(now - open.begun);
        }
        // A client that stopped after a failure would never learn that the cluster works again.
        if self.config.once && !done && id.index() < clients as usize {
            self.config.operations += 1;
        }
        let counts = done || client.waiting.is_some();
        let waiting = if done { client.waiting.take() } else { None };
        let ended = Ended { client: id.index() as u32, kind: open.kind, begun: open.begun, done };
        self.ended = counts.then_some((ended, waiting));
        match stage {
            Stage::Ok(reply) => {
                self.operations.learn_for(id, open.op, Some(reply));
                self.count.done += 1;
                self.blocked.done += u64::from(is_blocked);
                self.count.latencies.push(now - open.begun);
                // An operation that began before the faults ended does not prove that the cluster is available again.
                let is_fresh = self.script.is_none() && self.settled_from.is_some_and(|from| open.begun >= from);
                let is_prelude = self.reads_first && self.proving[open.kind] && self.operations.reads_only(open.op);
                client.fresh_done = is_fresh && !is_prelude && self.operations.serves(reply);
                if self.faults_ended.is_none() && self.proving[open.kind] && self.operations.serves(reply) {
                    *self.count.proving.get_or_insert(0) += 1;
                }
                let is_extra = self.faults_ended.is_some_and(|ended| open.begun >= ended)
                    && self.settled_from.is_none_or(|from| open.begun < from);
                self.count.after_faults += u64::from(is_extra);
            }
            Stage::Fail => self.count.refused += 1,
            Stage::Info => {
                // A generator may retire the key after this. An open load would then drift to the keys that still work.
                if !is_connection {
                    self.operations.learn_for(id, open.op, None);
                }
                self.count.unknown += 1;
                client.process += clients;
            }
            Stage::Invoke => unreachable!("an operation does not end by beginning"),
        }
        if self.tour.is_some() {
            self.note_in_tour(&open, &stage);
        }
        self.leave(id, process, open, stage, now)
    }

    /// Records the end of an operation, and returns what its client does next.
    fn leave(&mut self, id: ClientId, process: u32, open: Open, stage: Stage<ReplyId>, now: Nanos) -> ClientAction {
        let is_done = matches!(stage, Stage::Ok(_));
        self.enter(&open, &stage, now);
        // A read with an unknown outcome proves nothing about the store, so it is removed from the history.
        if stage == Stage::Info && self.operations.reads_only(open.op) {
            let invoked = self.history.iter().rposition(|event| event.request == open.request);
            self.history.remove(invoked.expect("an open operation was invoked"));
            self.count.unknown_reads.push(open.begun);
        } else {
            self.history.push(Event { time: now, process, request: open.request, op: open.op, stage, rank: None });
        }
        if self.unread.is_some() {
            return self.end_read(id, open.op, is_done, now);
        }
        if self.is_guest(id) {
            return self.dismiss(id);
        }
        if self.put_back(id) {
            self.disconnect(id);
            return ClientAction::Rest;
        }
        if let Some(pace) = &mut self.overtime {
            return ClientAction::BeginAt(now + pace.next_pause());
        }
        let pause = match self.tour.is_some() && self.are_settling() {
            true => self.pause_in_tour(is_done),
            false => self.clients[id.index()].wait(id, 0, self.config.think, now, &mut self.draws),
        };
        ClientAction::BeginAt(if is_done { now + pause } else { self.after_lull(now + pause) })
    }
}
