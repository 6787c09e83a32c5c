//! The event loop: takes the earliest event from the queue, advances the time to it, and handles it.

use crate::cluster::nodes::Envelope;
use crate::network::client_cuts::Direction;
use crate::observe::summary::Ending;
use crate::observe::trace::{Recording, TraceEvent};
use crate::run::event::Event;
use crate::run::interrupt;
use crate::run::queue::Key;
use crate::run::timed::TimedRun;
use splitbrain_core::node::{Nanos, NodeId};

/// The maximum number of pending events, records and held effects, and the number of events between two checks of this
/// limit.
const PENDING_MAX: usize = 1 << 22;
pub(super) const PENDING_CHECKED_EVERY: u64 = 1 << 14;

impl TimedRun<'_> {
    /// Handles all events before `end`. Returns an ending if the run is over.
    pub fn run_until(&mut self, end: Nanos) -> Option<Ending> {
        if self.counts_losses {
            return self.run_despite_panics(end, |_| false);
        }
        if self.inspection.is_some() {
            return self.run_to_moment(end, |_| false);
        }
        self.handle_events(end, |_| false)
    }

    /// Does the same, but stops as soon as `enough` returns `true`.
    pub fn run_until_enough(&mut self, end: Nanos, enough: fn(&mut Self) -> bool) -> Option<Ending> {
        if self.counts_losses {
            return self.run_despite_panics(end, enough);
        }
        if self.inspection.is_some() {
            return self.run_to_moment(end, enough);
        }
        self.handle_events(end, enough)
    }

    pub fn handle_events(&mut self, end: Nanos, enough: impl Fn(&mut Self) -> bool) -> Option<Ending> {
        loop {
            if self.cluster.judge.violation.is_some() && !self.continue_after_violation() {
                return self.ending_so_far();
            }
            if self.events >= self.next_limit_check
                && let Some(ending) = self.housekeeping(end)
            {
                return Some(ending);
            }
            if enough(self) {
                return None;
            }
            let key = self.transport.queue.pop_key_before(end)?;
            assert!(key.time() >= self.cluster.now, "time runs backwards");
            self.advance(key);
        }
    }

    /// Advances the time to the event that has just left the queue, and handles it.
    #[inline(always)]
    fn advance(&mut self, key: Key) {
        self.events = self.events.wrapping_add(1);
        self.cluster.now = key.time();
        self.happen(key);
    }

    /// Does the same for loops that need no copy of that code.
    #[inline(never)]
    pub fn advance_slowly(&mut self, key: Key) {
        self.advance(key);
    }

    #[inline]
    pub fn ending_so_far(&self) -> Option<Ending> {
        self.cluster.judge.violation.as_ref().map(|violation| violation.ending())
    }

    /// Does what is too slow for every event.
    #[cold]
    fn housekeeping(&mut self, end: Nanos) -> Option<Ending> {
        if let (Some(recording), Some(sink)) = (&mut self.cluster.recording, &mut self.line_sink) {
            recording.hand_over(sink);
        }
        self.given_up(end)
    }

    /// Ends a run that takes too much time or memory. Returns `None` if the run can continue.
    #[cold]
    pub fn given_up(&mut self, end: Nanos) -> Option<Ending> {
        self.next_limit_check = self.setup.events_max.min(self.events + PENDING_CHECKED_EVERY);
        let now = self.cluster.now;
        if interrupt::is_set() {
            let reason = interrupt::REASON;
            return Some(Ending::Undecided(format!("{reason} at {}, after {} events", now.rounded(), self.events)));
        }
        if self.events >= self.setup.events_max {
            let most = self.setup.events_max;
            return Some(Ending::Undecided(format!("given up after {most} events, at {now}: see `run.events`")));
        }
        let waiting = self.transport.holds.waiting() + self.inboxes.waiting();
        let unsynced: usize = NodeId::all(self.setup.nodes).map(|id| self.nodes.disk(id).waiting()).sum();
        let pending = self.transport.queue.len() + unsynced + waiting;
        if pending > PENDING_MAX {
            let what = "events and unsynced records are pending";
            return Some(Ending::Undecided(format!("given up at {now}: {pending} {what}")));
        }
        let recorded = self.cluster.recording.as_ref().map_or(0, Recording::line_count);
        if recorded > PENDING_MAX {
            return Some(Ending::Undecided(format!("given up at {now}: too much to record, {recorded} lines")));
        }
        self.check_time_advances(end)
    }

    /// Handles an event. Most events are messages and timers for idle nodes, which take the fast path.
    #[inline(always)]
    fn happen(&mut self, key: Key) {
        let event = self.transport.queue.event(key);
        match *event {
            _ if !self.all_idle() => self.handle_or_enqueue(key, *event),
            Event::Deliver(envelope) => self.arrive(&envelope),
            Event::Timer { node, timer } => {
                if self.transport.runs_out(node, timer, key, self.cluster.now) {
                    self.nodes.fire(node, timer, &mut self.cluster, &mut self.transport);
                }
            }
            _ => self.dispatch(key, *event),
        }

        let transport = &self.transport;
        let reacts = transport.effective.len() | transport.network.effective.len() | self.cluster.judge.tripped.len();
        if reacts | transport.crashed_nodes.len() | usize::from(transport.disturbed) != 0 {
            self.discount_kept_disks();
            self.react();
            for (node, by) in std::mem::take(&mut self.transport.crashed_nodes) {
                self.on_node_crashed(node, by);
            }
            if self.transport.disturbed {
                self.review_stability();
            }
        }
    }

    /// Handles an event of any kind.
    #[inline(never)]
    pub fn take_place(&mut self, key: Key, event: Event) {
        self.dispatch(key, event);
    }

    /// Does the same without a call. With busy clients, most events are theirs.
    #[inline(always)]
    fn dispatch(&mut self, key: Key, event: Event) {
        let now = self.cluster.now;
        match event {
            Event::Deliver(envelope) => self.arrive(&envelope),
            Event::Timer { node, timer } => {
                if self.transport.runs_out(node, timer, key, now) {
                    self.nodes.fire(node, timer, &mut self.cluster, &mut self.transport);
                }
            }
            Event::Synced { node, upto, boot } => {
                if boot == self.cluster.boot(node) && self.transport.completes_sync(node, upto, boot) {
                    self.nodes.sync(node, upto, &mut self.cluster, &mut self.transport);
                }
            }
            Event::Request { node, request, op } => {
                if self.transport.cuts_client(request.client, node, Direction::Request) {
                    self.note(|| format!("{request} is lost on its way to {node}"));
                } else if self.cluster.is_up(node) {
                    self.nodes.request(node, request, op, &mut self.cluster, &mut self.transport);
                } else {
                    self.note(|| format!("{request} finds {node} down"));
                }
            }
            Event::Answer { from, request, number, outcome } => self.on_answer(from, request, number, outcome),
            Event::Forwarded { node, request, op } => self.on_forwarded(node, request, op),
            Event::Relayed { from, request, number, outcome } => self.on_relayed(from, request, number, outcome),
            Event::Packet { place } => self.on_packet(key, place),
            Event::StreamTimer { stream } => self.on_stream_timer(stream),
            Event::RequestTimeout { client } => self.on_timeout_event(client, key),
            Event::Wake { request, attempt } => {
                let action = self.of_clients(|clients| clients.woken(request, attempt, now));
                self.note_ended();
                self.perform(request.client, action);
            }
            Event::Begin { client } => {
                let action = self.of_clients(|clients| clients.begin(client, now));
                self.perform(client, action);
            }
            Event::Arrival => self.on_arrival(),
            Event::PollInbox { node } => self.poll_inbox(node),
            Event::Ahead { .. }
            | Event::Fault { .. }
            | Event::Swizzle { .. }
            | Event::Strobe { .. }
            | Event::End { .. }
            | Event::Quiet { .. }
            | Event::Struck
            | Event::Restart { .. } => self.disturb(event),
        }
    }

    #[inline(always)]
    fn arrive(&mut self, envelope: &Envelope) {
        if self.transport.network.cuts_any() || !self.transport.holds.is_empty() || !self.cluster.is_up(envelope.to) {
            return self.arrive_slow(envelope);
        }
        let traffic = &mut self.transport.network.traffic;
        traffic.delivered = traffic.delivered.wrapping_add(1);
        self.nodes.deliver(envelope, &mut self.cluster, &mut self.transport);
    }

    /// Delivers a message, or registers why it cannot be delivered.
    #[inline(never)]
    fn arrive_slow(&mut self, envelope: &Envelope) {
        let Envelope { from, to, number, message } = *envelope;
        // A message that TCP has brought is in the machine already.
        let why = if !self.transport.network.carries_packets && self.transport.network.is_cut(from, to) {
            self.transport.network.traffic.cut += 1;
            self.nodes.discard(message);
            "the link is cut"
        } else if let Some(by) = self.transport.holds.holder(from, to) {
            self.transport.effective.push(by);
            self.transport.holds.wait(by, Event::Deliver(*envelope));
            "the link is held up"
        } else if !self.cluster.is_up(to) {
            self.transport.network.traffic.at_down_node += 1;
            self.nodes.discard(message);
            "the node is down"
        } else {
            self.transport.network.traffic.delivered += 1;
            return self.nodes.deliver(envelope, &mut self.cluster, &mut self.transport);
        };
        if let Some(recording) = &mut self.cluster.recording {
            let name = recording.named(from, to, number);
            recording.add(self.cluster.now, self.cluster.steps, to, TraceEvent::Undelivered { from, name, why });
        }
    }
}
