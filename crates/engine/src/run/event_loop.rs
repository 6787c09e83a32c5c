//! The event loop: takes the earliest event from the queue, advances the time to it, and handles it.

use crate::cluster::nodes::Envelope;
use crate::config::Order;
use crate::network::client_cuts::Direction;
use crate::observe::summary::Ending;
use crate::observe::trace::TraceEvent;
use crate::run::{Event, Key, TimedRun, World};
use splitbrain_core::node::{Nanos, NodeId};

impl TimedRun<'_> {
    /// Handles all events before `end`. Returns an ending if the run is over.
    pub fn run_until(&mut self, end: Nanos) -> Option<Ending> {
        if self.losses.are_counted() {
            return self.run_despite_panics(end, |_| false);
        }
        if self.inspection.is_some() {
            return self.run_to_moment(end, |_| false);
        }
        self.handle_events(end, |_| false)
    }

    /// Handles events before `end` until `enough` returns `true`. Returns an ending if the run is over.
    pub fn run_until_enough(&mut self, end: Nanos, enough: fn(&mut Self) -> bool) -> Option<Ending> {
        if self.losses.are_counted() {
            return self.run_despite_panics(end, enough);
        }
        if self.inspection.is_some() {
            return self.run_to_moment(end, enough);
        }
        self.handle_events(end, enough)
    }

    pub fn handle_events(&mut self, end: Nanos, enough: impl Fn(&mut Self) -> bool) -> Option<Ending> {
        loop {
            if self.world.cluster.judge.violation.is_some() && !self.continue_after_violation() {
                return self.world.ending_so_far();
            }
            if self.limits.is_check_due()
                && let Some(ending) = self.housekeeping(end)
            {
                return Some(ending);
            }
            if enough(self) {
                return None;
            }

            let key = self.world.transport.queue.pop_key_before(end)?;
            assert!(key.time() >= self.world.cluster.now, "time runs backwards");
            self.advance(key);
        }
    }

    /// Advances the time to the event that has just left the queue, and handles it.
    #[inline(always)]
    fn advance(&mut self, key: Key) {
        self.limits.count_event();
        self.world.cluster.now = key.time();
        self.handle(key);
    }

    /// Calls [`TimedRun::advance`] for the rare loops, which need no inlined copy of it.
    #[inline(never)]
    pub fn advance_slow(&mut self, key: Key) {
        self.advance(key);
    }

    /// Does what is too slow for every event.
    #[cold]
    fn housekeeping(&mut self, end: Nanos) -> Option<Ending> {
        if let (Some(recording), Some(sink)) = (&mut self.world.cluster.recording, &mut self.line_sink) {
            recording.hand_over(sink);
        }
        self.check_limits(end)
    }

    /// Ends a run that takes too much time or memory, or in which time stands still.
    #[cold]
    pub fn check_limits(&mut self, end: Nanos) -> Option<Ending> {
        self.limits.check(&mut self.world).or_else(|| self.check_time_advances(end))
    }

    /// Handles an event. Most events are messages and timers for idle nodes, which take the fast path.
    #[inline(always)]
    fn handle(&mut self, key: Key) {
        let event = self.world.transport.queue.event(key);
        match *event {
            _ if !self.world.all_idle() => self.handle_or_enqueue(key, *event),
            Event::Deliver(envelope) => self.world.arrive(&envelope, key.sequence()),
            Event::Timer { node, timer } => {
                if self.world.transport.runs_out(node, timer, key, self.world.cluster.now) {
                    self.world.nodes.fire(node, timer, &mut self.world.cluster, &mut self.world.transport);
                }
            }
            _ => self.dispatch(key, *event),
        }

        // Most steps leave nothing for the faults to do, so all the conditions share one branch.
        let World { transport, cluster, .. } = &self.world;
        let reacts = transport.effective.len() | transport.network.effective.len() | cluster.judge.tripped.len();
        if reacts | transport.crashed_nodes.len() | usize::from(transport.disturbed) != 0 {
            self.faults.after_step(&mut self.world);
        }
    }

    /// Calls [`TimedRun::dispatch`] for the rare paths, which need no inlined copy of it.
    #[inline(never)]
    pub fn dispatch_slow(&mut self, key: Key, event: Event) {
        self.dispatch(key, event);
    }

    /// Passes an event of any kind to its handler. This is inlined, because most events are those of busy clients.
    #[inline(always)]
    fn dispatch(&mut self, key: Key, event: Event) {
        let world = &mut self.world;
        let now = world.cluster.now;
        match event {
            Event::Deliver(envelope) => world.arrive(&envelope, key.sequence()),
            Event::Timer { node, timer } => {
                if world.transport.runs_out(node, timer, key, now) {
                    world.nodes.fire(node, timer, &mut world.cluster, &mut world.transport);
                }
            }
            Event::Synced { node, upto, boot } => {
                // A crash since the start of the sync has cancelled it.
                if boot == world.cluster.boot(node) && world.transport.completes_sync(node, upto, boot) {
                    world.nodes.sync(node, upto, &mut world.cluster, &mut world.transport);
                }
            }
            Event::Request { node, request, op } => {
                if world.transport.cuts_client(request.client, node, Direction::Request) {
                    world.note(|| format!("{request} is lost on its way to {node}"));
                } else if world.cluster.is_up(node) {
                    world.nodes.request(node, request, op, &mut world.cluster, &mut world.transport);
                } else {
                    world.note(|| format!("{request} finds {node} down"));
                }
            }
            Event::Answer { from, request, number, outcome } => world.on_answer(from, request, number, outcome),
            Event::Forwarded { node, request, op } => world.on_forwarded(node, request, op),
            Event::Relayed { from, request, number, outcome } => world.on_relayed(from, request, number, outcome),
            Event::Packet { index } => self.on_packet(key, index),
            Event::StreamTimer { stream } => world.on_stream_timer(stream),
            Event::RequestTimeout { client } => world.on_timeout_event(client, key),
            Event::Wake { request, attempt } => {
                let action = world.of_clients(|clients| clients.on_woken(request, attempt, now));
                world.note_ended();
                world.perform(request.client, action);
            }
            Event::Begin { client } if world.clients.can_go_quiet() && world.postpones(client) => {}
            Event::Begin { client } => {
                let action = world.of_clients(|clients| clients.begin(client, now));
                world.perform(client, action);
            }
            Event::Arrival => world.on_arrival(),
            Event::PollInbox { node } => self.poll_inbox(node, key),
            Event::Walk { message } => self.faults.walk(world, message),
            Event::Fault(event) => self.faults.handle(world, event),
        }
    }

    /// Handles a packet of TCP, and then the first message that it completes.
    #[inline(never)]
    fn on_packet(&mut self, key: Key, index: u32) {
        match self.world.on_packet(index) {
            Some(message) if self.world.all_idle() => self.dispatch_slow(key, message),
            Some(message) => self.handle_or_enqueue(key, message),
            None => {}
        }
    }
}

impl World<'_> {
    /// Brings a message to its receiver. `sequence` is that of its event.
    #[inline(always)]
    pub fn arrive(&mut self, envelope: &Envelope, sequence: u64) {
        if self.transport.network.cuts_any() || !self.transport.holds.is_empty() || !self.cluster.is_up(envelope.to) {
            return self.arrive_slow(envelope, sequence);
        }
        let traffic = &mut self.transport.network.traffic;
        traffic.delivered = traffic.delivered.wrapping_add(1);
        self.nodes.deliver(envelope, &mut self.cluster, &mut self.transport);
    }

    /// Returns whether the sequence numbers of a link's messages give the order in which they must arrive.
    pub fn is_ordered(&self, from: NodeId, to: NodeId) -> bool {
        self.setup.network.link(from, to).order == Order::Fifo && !self.transport.network.carries_packets
    }

    /// Delivers a message, or registers why it cannot be delivered.
    #[inline(never)]
    fn arrive_slow(&mut self, envelope: &Envelope, sequence: u64) {
        let Envelope { from, to, message, .. } = *envelope;
        // A message that TCP has brought is in the machine already.
        let why = if !self.transport.network.carries_packets && self.transport.network.is_cut(from, to) {
            self.transport.network.traffic.cut += 1;
            self.nodes.discard(message);
            "the link is cut"
        } else if let Some(by) = self.transport.holds.holder(from, to) {
            // It must stay ahead of later ones, even if they were held first or arrive just when the hold ends.
            let sequence = self.is_ordered(from, to).then_some(sequence);
            self.transport.effective.push(by);
            self.transport.holds.wait(by, (sequence, Event::Deliver(*envelope)));
            "the link is held up"
        } else if !self.cluster.is_up(to) {
            return self.lose_at_down_node(envelope);
        } else {
            self.transport.network.traffic.delivered += 1;
            return self.nodes.deliver(envelope, &mut self.cluster, &mut self.transport);
        };
        self.record_undelivered(envelope, why);
    }

    pub fn lose_at_down_node(&mut self, envelope: &Envelope) {
        self.transport.network.traffic.at_down_node += 1;
        self.nodes.discard(envelope.message);
        self.record_undelivered(envelope, "the node is down");
    }

    fn record_undelivered(&mut self, &Envelope { from, to, number, .. }: &Envelope, why: &'static str) {
        if let Some(recording) = &mut self.cluster.recording {
            let name = recording.named(from, to, number);
            recording.add(self.cluster.now, self.cluster.steps, to, TraceEvent::Undelivered { from, name, why });
        }
    }
}
