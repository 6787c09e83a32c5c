//! The clients after the faults: their last operations, and what they still wait for.

use crate::clients::operations::ReplyId;
use crate::clients::workload::{Client, Clients, Open, Tour};
use crate::observe::liveness::{EVERY_KIND_SERVED, LIVENESS, Wait};
use crate::observe::requests::Outcome;
use splitbrain_core::node::{ClientId, Nanos, NodeId};
use splitbrain_core::spec::evidence::{Evidence, phrase};
use splitbrain_core::spec::history::Stage;
use splitbrain_core::spec::sometimes::{PropertyKind, Sometimes};

/// A client's timeout lasts five of the design's own by default, so a pause in the tour lasts one.
const PAUSES_PER_TIMEOUT: u64 = 5;

impl Clients {
    /// Handles the end of the faults. Returns the idle clients, which had reached the limit of the workload.
    pub fn end_faults(&mut self, now: Nanos, survivors: &[bool]) -> Vec<ClientId> {
        self.faults_ended = Some(now);
        let mut idle = std::mem::take(&mut self.idle);
        if self.open_load.is_some() {
            idle.extend(self.ids().filter(|id| self.clients[id.index()].open.is_none()));
        }
        for id in idle {
            self.put_back(id);
        }
        // The node of a bound client may be down for good.
        for client in &mut self.clients {
            client.bound = self.are_local && survivors[client.asks.index()];
        }
        let rests = |client: &Client| client.rests && client.open.is_none();
        self.ids().filter(|id| rests(&self.clients[id.index()])).collect()
    }

    /// Returns the clients that begin another operation because of an occurrence of a fault.
    pub fn resume(&mut self, by: usize) -> Vec<ClientId> {
        if !self.config.once {
            return Vec::new();
        }
        let rests = |client: &Client| client.rests && client.open.is_none();
        let idle: Vec<ClientId> = self.ids().filter(|id| rests(&self.clients[id.index()])).collect();
        idle.iter().for_each(|id| self.clients[id.index()].rests = false);

        self.untested.push(by);
        self.config.operations = self.config.operations.max(self.count.begun) + idle.len() as u64;
        idle
    }

    /// Starts the settling phase: each client must complete one operation that begins from now on.
    pub fn settle(&mut self, now: Nanos) {
        self.settled_from = Some(now);
    }

    /// Lets the clients of a design back off once, for a tenth of the time `limit` after its first half. A design may
    /// rely on that, as with locks that expire: clients that retry at once could keep each other out for ever.
    pub fn plan_lull(&mut self, now: Nanos, limit: Nanos) {
        let start = now + Nanos(limit.0 / 2);
        self.lull = self.lull.take().map(|_| start..start + Nanos(limit.0 / 10));
    }

    /// Returns the time of the next request of a client that has failed, and would make it at `time`.
    pub(super) fn after_lull(&self, time: Nanos) -> Nanos {
        self.lull.as_ref().filter(|lull| lull.contains(&time)).map_or(time, |lull| lull.end)
    }

    /// Lets the clients go through all kinds of operation in the settling phase.
    pub fn plan_tour(&mut self, needs_every_kind: bool) {
        self.lull = Some(Nanos::ZERO..Nanos::ZERO);
        if self.config.script.is_none() && self.config.clients > 0 {
            self.tour = Tour::of(&self.fresh_weights, self.config.clients, needs_every_kind).map(Box::new);
            self.required.extend(self.tour.iter().flat_map(|tour| tour.kinds_left()).map(|kind| self.names[kind]));
        }
    }

    /// Requires that a client completes each kind in some run of a search. A late reply is enough for the tour, but a
    /// kind whose replies are always late serves nobody.
    pub fn add_requirements(&self, sometimes: &mut Sometimes) {
        for kind in &self.required {
            let is_done = self.rows.iter().any(|row| row.kind == *kind && row.outcome == Outcome::Ok);
            let name = format!("{} ({kind} before its timeout)", LIVENESS[EVERY_KIND_SERVED].name);
            sometimes.note_property(&name, PropertyKind::Sometimes, is_done.then_some(true));
        }
    }

    /// Tells the tour that an operation has ended.
    #[cold]
    pub(super) fn note_in_tour(&mut self, open: &Open, stage: &Stage<ReplyId>) {
        let (Some(tour), id) = (&mut self.tour, open.request.client) else { return };
        if *stage == Stage::Info {
            tour.abandon(open.request, open.kind);
        }
        if self.settled_from.is_some_and(|from| open.begun >= from) {
            let client = &mut self.clients[id.index()];
            if tour.on_ended(id, open.kind, stage, self.rotation.count) {
                client.take_turn(&self.rotation);
            }
            client.fresh_done = tour.is_over_for(id);
        }
    }

    /// Lets a client rest if others have been served the last kinds during its pause.
    #[cold]
    pub(super) fn leave_tour_if_over(&mut self, id: ClientId) {
        let client = &mut self.clients[id.index()];
        client.fresh_done |= client.open.is_none() && self.tour.as_ref().is_some_and(|tour| tour.is_over_for(id));
    }

    /// Returns the pause after an operation of the tour. The usual pauses would use up the time limit. Without any, a
    /// node that refuses at once would keep the client busy while no time passes.
    pub(super) fn pause_in_tour(&self, is_done: bool) -> Nanos {
        if is_done { Nanos::ZERO } else { Nanos(self.config.timeout.0.div_ceil(PAUSES_PER_TIMEOUT)) }
    }

    /// Returns whether the settling phase has started.
    #[inline]
    pub fn are_settling(&self) -> bool {
        self.settled_from.is_some()
    }

    /// Returns whether every client has completed its fresh operation.
    pub fn settled(&self) -> bool {
        self.clients.iter().all(|client| client.fresh_done)
    }

    /// Returns the clients that are waiting for an operation to complete, and since when. Leaves out clients for which
    /// no limit applies.
    pub fn waits(&self) -> Vec<Wait> {
        let clients = self.clients.iter().enumerate();
        let open = clients.filter(|(_, client)| client.open.is_some());
        open.filter_map(|(place, client)| client.waiting.map(|since| Wait { client: place as u32, since })).collect()
    }

    /// Measures the work that the clients have left. It is 0 when they are settled. An operation that a client gives up
    /// does not lower it.
    pub fn unsettled_count(&self) -> u64 {
        let busy = self.clients.iter().filter(|client| !client.fresh_done).count() as u64;
        busy + self.tour.as_ref().map_or(0, |tour| (tour.kinds_left().count() + self.unserved().count()) as u64)
    }

    /// Iterates over the clients that have not completed their fresh operation.
    fn unserved(&self) -> impl Iterator<Item = (ClientId, &Client)> {
        let is_served = |id| self.tour.as_ref().is_some_and(|tour| tour.has_served(id));
        let all = (0..).map(ClientId::new).zip(&self.clients);
        all.filter(move |(id, client)| !client.fresh_done && !is_served(*id))
    }

    /// Describes each kind of operation that the tour still needs, and each client that has not completed its fresh
    /// operation.
    pub fn unsettled(&self) -> Vec<Evidence> {
        let words = |(id, client): (ClientId, &Client)| match &client.open {
            Some(open) => {
                phrase!(
                    "{id} waits for `{}` ({}, attempt {}, at {})",
                    self.operations.op_text(open.op),
                    open.request,
                    open.attempts,
                    client.asks
                )
            }
            None => phrase!("{id} has completed no operation since the faults ended"),
        };
        let kinds = self.tour.iter().flat_map(|tour| tour.unserved(self.names));
        kinds.map(|kind| phrase!("{kind}")).chain(self.unserved().map(words)).collect()
    }

    /// Makes a client read from one node until it succeeds.
    pub fn read_finally(&mut self, id: ClientId, node: NodeId) {
        self.final_read = self.operations.final_read(node);
        let client = &mut self.clients[id.index()];
        (client.fresh_done, client.bound, client.asks) = (false, true, node);
    }
}
