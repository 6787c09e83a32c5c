//! The actions of clients: sending requests now or later, starting operations, and timeouts.

use crate::clients::operations::ReplyId;
use crate::clients::timeouts::Expiry;
use crate::clients::workload::{ClientAction, Clients};
use crate::cluster::panics::Running;
use crate::network::client_cuts::Direction;
use crate::run::faults::machines;
use crate::run::{Event, Key, World};
use splitbrain_core::node::{ClientId, Nanos, NodeId, Outcome, RequestId};

impl World<'_> {
    /// Calls a method of the clients. It may run code of the family, which draws operations and learns from replies.
    pub fn of_clients<T>(&mut self, ask: impl FnOnce(&mut Clients) -> T) -> T {
        self.cluster.running = Running::Family;
        let answer = ask(&mut self.clients);
        self.cluster.running = Running::Engine;
        answer
    }

    /// Lets every client begin, or wait for the arrivals of an open workload.
    pub fn start_clients(&mut self) {
        let links = &self.setup.network.clients;
        self.clients.has_copies = !links.duplication.is_never() || links.replay.is_some();

        for id in self.clients.ids() {
            if !self.clients.put_back(id) {
                self.perform(id, ClientAction::BeginAt(Nanos::ZERO));
            }
        }
        self.await_arrival();
    }

    /// Gives a fault something to disturb, if the clients have performed their single operations.
    pub fn resume_clients(&mut self, by: usize) {
        for id in self.clients.resume(by) {
            self.perform(id, ClientAction::BeginAt(self.cluster.now));
        }
    }

    /// Lets a quiet client begin later. Returns whether it does.
    #[inline(never)]
    pub fn postpones(&mut self, client: ClientId) -> bool {
        let next_fault = self.agenda.upcoming().next().map(|planned| self.agenda[planned].at);
        let elected = self.transport.led().map(|(_, since)| since);

        let later = self.clients.quiet_until(client, self.cluster.now, elected, next_fault);
        later.inspect(|at| _ = self.transport.queue.push(*at, Event::Begin { client })).is_some()
    }

    fn await_arrival(&mut self) {
        if let Some(at) = self.clients.next_arrival(self.cluster.now) {
            self.transport.queue.push(at, Event::Arrival);
        }
    }

    pub fn on_arrival(&mut self) {
        let now = self.cluster.now;
        if let Some(id) = self.clients.take_idle(now) {
            let action = self.of_clients(|clients| clients.begin(id, now));
            self.perform(id, action);
        }
        self.await_arrival();
    }

    /// Hands a reply to its client.
    pub fn on_answer(&mut self, from: NodeId, request: RequestId, number: u64, outcome: Outcome<ReplyId>) {
        let asked = self.transport.take_proxy(request, from).unwrap_or(from);
        if !self.transport.cuts_client(request.client, asked, Direction::Reply) {
            self.take_answer(request, asked, from, number, outcome);
        }
    }

    /// Lets a client act on the reply of the node `from`, which it gets from the node that it has `asked`.
    #[inline]
    pub fn take_answer(
        &mut self,
        request: RequestId,
        asked: NodeId,
        from: NodeId,
        number: u64,
        outcome: Outcome<ReplyId>,
    ) {
        let now = self.cluster.now;
        if let Outcome::Done(reply) = outcome {
            if self.clients.is_guest(request.client) {
                self.narrate_result(request.client, from, reply);
            }

            self.cluster.running = Running::Family;
            let is_up = |node: NodeId| self.cluster.slots.get(node.index()).is_some_and(|slot| slot.is_up);
            if self.agenda.first_applied().is_some() && self.clients.operations.is_dead_end(reply, &is_up) {
                self.clients.dead_end = Some(reply);
            }
        }

        let action = self.of_clients(|clients| clients.on_answered(request, asked, from, number, outcome, now));
        self.note_ended();
        self.perform(request.client, action);
    }

    /// Adds the result of a guest to the story, because it may come from another node than the one that was asked.
    #[cold]
    fn narrate_result(&mut self, guest: ClientId, from: NodeId, reply: ReplyId) {
        if self.clients.attempt(guest).is_some() {
            let result = self.of_clients(|clients| clients.operations.reply_text(reply));
            self.cluster
                .narrate(|chronicle, now| chronicle.on_strike(now, format!("{from} answers {guest}: {result}")));
        }
    }

    /// Performs an action for a client.
    pub fn perform(&mut self, id: ClientId, action: ClientAction) {
        if let (Some(log), Some(recording)) = (&mut self.clients.log, &mut self.cluster.recording) {
            for what in log.drain(..) {
                recording.add(self.cluster.now, self.cluster.steps, None, what);
            }
        }

        match action {
            ClientAction::Rest => {}
            ClientAction::AskAt(_) if self.clients.waits_for_walk(id) => {}
            ClientAction::BeginAt(at) => {
                self.transport.queue.push(at, Event::Begin { client: id });
            }
            ClientAction::AskAt(at) => {
                if let Some((request, _, attempt)) = self.clients.attempt(id) {
                    self.transport.queue.push(at, Event::Wake { request, attempt });
                }
            }
            ClientAction::Ask(node) => {
                let now = self.cluster.now;
                let Some((request, op, attempt)) = self.clients.attempt(id) else { return };
                if !self.transport.liveness.do_all_serve() {
                    self.note_attempt(id, node, attempt);
                }
                if !self.transport.ask(now, node, request, op) {
                    self.note(|| format!("attempt {attempt} of {request} is lost on its way to {node}"));
                }
                if !self.clients.waits_for_walk(id) {
                    self.start_timeout(request, attempt);
                }
            }
        }
    }

    #[inline(always)]
    fn start_timeout(&mut self, request: RequestId, attempt: u32) {
        let at = self.clients.expiry(request.client, self.cluster.now);
        let sequence = self.transport.queue.next_sequence();
        if self.clients.timeouts[request.client.index()].set(request, attempt, at, sequence) {
            self.transport.queue.push_as(at, sequence, Event::RequestTimeout { client: request.client });
        }
    }

    /// Handles the timeout event of a client, unless the timeout was set again in the meantime.
    pub fn on_timeout_event(&mut self, client: ClientId, key: Key) {
        match self.clients.timeouts[client.index()].due(key.time(), key.sequence()) {
            Expiry::Later(at, sequence) => {
                self.transport.queue.push_as(at, sequence, Event::RequestTimeout { client });
            }
            Expiry::For(request, attempt) if machines::is_still_serving(self, request) => {
                self.start_timeout(request, attempt)
            }
            Expiry::For(request, attempt) => {
                let action = self.of_clients(|clients| clients.on_timed_out(request, attempt, key.time()));
                self.note_ended();
                self.perform(client, action);
            }
        }
    }
}
