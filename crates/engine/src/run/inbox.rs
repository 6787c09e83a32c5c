//! Inboxes of paused and slow nodes, in which events wait.
//!
//! A paused node handles nothing until it resumes. A slow node handles one event at a time, and a step takes effect
//! when its time is over. In both cases, the node sees the same events in the same order, only later. With
//! `network.processing`, every node is slow for messages.

use crate::cluster::nodes::Envelope;
use crate::run::{Event, Key, TimedRun, World};
use splitbrain_core::node::{Nanos, NodeId, Purpose, Span, Stream};
use std::collections::VecDeque;

/// The inboxes of all nodes.
pub(crate) struct Inboxes {
    nodes: Vec<Inbox>,
    /// The nodes that have waiting events, and some that no longer have any.
    occupied: Vec<NodeId>,
}

struct Inbox {
    waiting: VecDeque<(Key, Event)>,
    /// The queued event that makes the node handle its inbox.
    poll: Option<Key>,
    /// Whether the node is in [`Inboxes::occupied`].
    is_listed: bool,
    step_times: Stream,
}

impl Inbox {
    fn is_occupied(&self) -> bool {
        !self.waiting.is_empty()
    }
}

impl Inboxes {
    pub fn new(nodes: u32, seed: u64) -> Self {
        let inbox = |node| Inbox {
            waiting: VecDeque::new(),
            poll: None,
            is_listed: false,
            step_times: Stream::new(seed, Purpose::Pace, u64::from(node)),
        };
        Inboxes { nodes: (0..nodes).map(inbox).collect(), occupied: Vec::new() }
    }

    /// Changes the times that slow nodes take from now on.
    pub fn rekey(&mut self, salt: u64) {
        self.nodes.iter_mut().for_each(|inbox| inbox.step_times.rekey(salt));
    }

    /// Returns the number of waiting events.
    pub fn waiting(&self) -> usize {
        self.occupied.iter().map(|node| self.nodes[node.index()].waiting.len()).sum()
    }

    /// Updates the list of occupied inboxes after a change to that of `node`.
    fn review(&mut self, node: NodeId) {
        let inbox = &mut self.nodes[node.index()];
        if inbox.is_occupied() && !inbox.is_listed {
            inbox.is_listed = true;
            self.occupied.push(node);
        }

        // The list must only become empty at the right time, so it is enough to shorten it from its end.
        while let Some(last) = self.occupied.pop_if(|last| !self.nodes[last.index()].is_occupied()) {
            self.nodes[last.index()].is_listed = false;
        }
    }
}

impl TimedRun<'_> {
    /// Handles an event, or puts it into the inbox of a paused or busy node.
    #[inline(never)]
    pub fn handle_or_enqueue(&mut self, key: Key, event: Event) {
        let world = &mut self.world;
        let Some(node) = world.receiver(&event) else { return self.dispatch_slow(key, event) };
        let now = world.cluster.now;
        if let Event::Timer { timer, .. } = &event
            && !world.transport.is_due(node, *timer, key, now)
        {
            // The node has set the timer to a later time, so its event must not take this place in the inbox.
            return self.dispatch_slow(key, event);
        }

        let paused = world.transport.active_faults.paused(node);
        let slow = world.transport.active_faults.slow(node).map(|(by, _)| by);
        let takes_time = slow.is_some() || world.processing(&event).is_some();
        let inbox = &mut world.inboxes.nodes[node.index()];
        if paused.is_none() && !takes_time && !inbox.is_occupied() {
            self.dispatch_slow(key, event);
            return self.world.inboxes.review(node);
        }

        inbox.waiting.push_back((key, event));
        if let Some(by) = paused.or(slow) {
            world.transport.effective.push(by);
        } else if let Some(each) = world.setup.delivery.processing {
            // The time limits allow for one waiting message from every node and client.
            let waiting = inbox.waiting.len() as u64;
            if waiting > u64::from(world.setup.nodes) + u64::from(world.setup.workload.clients) {
                world.transport.note_congestion(now + each.max * waiting);
            }
        }
        world.schedule_poll(node);
        world.inboxes.review(node);
    }

    /// Handles the event that has waited longest.
    pub fn poll_inbox(&mut self, node: NodeId, poll: Key) {
        // A crash has emptied the inbox for which this poll was queued.
        if self.world.inboxes.nodes[node.index()].poll.take_if(|queued| *queued == poll).is_none() {
            return;
        }

        // A pause may have begun since the poll was queued. Its end queues the next poll.
        if self.world.transport.active_faults.paused(node).is_none() {
            if let Some((key, event)) = self.world.inboxes.nodes[node.index()].waiting.pop_front() {
                self.hold_followers(&event);
                self.world.cluster.waited = self.world.cluster.now - key.time();
                self.dispatch_slow(key, event);
                self.world.cluster.waited = Nanos::ZERO;
            }
            self.world.schedule_poll(node);
        }
        self.world.inboxes.review(node);
    }

    /// If a message of an inbox goes into the hold of an ordered link, the later ones must not stay and overtake it.
    fn hold_followers(&mut self, event: &Event) {
        let &Event::Deliver(Envelope { from, to, .. }) = event else { return };
        if self.world.transport.holds.holder(from, to).is_none() || !self.world.is_ordered(from, to) {
            return;
        }
        let waiting = &mut self.world.inboxes.nodes[to.index()].waiting;
        let follows = |(_, event): &(Key, Event)| matches!(event, Event::Deliver(other) if other.from == from);
        let followers: VecDeque<_>;
        (followers, *waiting) = waiting.drain(..).partition(follows);
        followers.into_iter().for_each(|(key, event)| self.dispatch_slow(key, event));
    }
}

impl World<'_> {
    /// Returns whether no node is paused, slow or busy, so that events can be handled immediately.
    #[inline]
    pub fn all_idle(&self) -> bool {
        self.inboxes.occupied.is_empty() && !self.transport.active_faults.delay_steps()
    }

    /// Returns the node that must handle an event. Returns `None` if the event does not need a running node.
    fn receiver(&self, event: &Event) -> Option<NodeId> {
        let node = match event {
            Event::Deliver(Envelope { from, to, .. }) => {
                // A message on a cut or held link cannot arrive, so it does not wait in the inbox.
                let network = &self.transport.network;
                let is_cut = network.would_cut(*from, *to) && !network.carries_packets;
                let lost = is_cut || self.transport.holds.holder(*from, *to).is_some();
                (!lost).then_some(*to)?
            }
            Event::Timer { node, .. } | Event::Request { node, .. } | Event::Synced { node, .. } => *node,
            Event::Forwarded { node, .. } => *node,
            Event::Relayed { from, request, .. } => self.transport.proxy_of(*request, *from)?,
            Event::Answer { .. }
            | Event::Packet { .. }
            | Event::Walk { .. }
            | Event::StreamTimer { .. }
            | Event::RequestTimeout { .. }
            | Event::Wake { .. }
            | Event::Begin { .. }
            | Event::Arrival
            | Event::PollInbox { .. }
            | Event::Fault(_) => return None,
        };
        self.cluster.is_up(node).then_some(node)
    }

    /// Draws the time of a node's next step.
    fn step_time(&mut self, node: NodeId) -> Nanos {
        let slow = self.transport.active_faults.slow(node).map(|(_, takes)| takes);
        let processing = self.inboxes.nodes[node.index()].waiting.front().and_then(|(_, next)| self.processing(next));

        let step_times = &mut self.inboxes.nodes[node.index()].step_times;
        slow.into_iter().chain(processing).fold(Nanos::ZERO, |sum, takes| sum + step_times.within(takes))
    }

    /// Returns the time that every node takes for an event.
    fn processing(&self, event: &Event) -> Option<Span> {
        use Event::{Deliver, Forwarded, Relayed, Request};
        let is_message = matches!(event, Deliver(_) | Request { .. } | Forwarded { .. } | Relayed { .. });
        self.setup.delivery.processing.filter(|_| is_message)
    }

    /// Queues an event that makes a running node handle the first event of its inbox.
    fn schedule_poll(&mut self, node: NodeId) {
        let paused = self.transport.active_faults.paused(node).is_some();
        let inbox = &self.inboxes.nodes[node.index()];
        if paused || inbox.poll.is_some() || inbox.waiting.is_empty() {
            return;
        }

        let takes = self.step_time(node);
        let poll = self.transport.queue.push(self.cluster.now + takes, Event::PollInbox { node });
        self.inboxes.nodes[node.index()].poll = Some(poll);

        // The event may have arrived before the node became slow, for example in a pause.
        if let Some((by, _)) = self.transport.active_faults.slow(node).filter(|_| takes > Nanos::ZERO) {
            self.transport.effective.push(by);
        }
    }

    /// Continues with the inbox of a node that has resumed.
    pub fn on_resumed(&mut self, node: NodeId) {
        self.schedule_poll(node);
        self.inboxes.review(node);
    }

    /// Loses all that waits for a node that has crashed. It was in the memory of its machine.
    pub fn empty_inbox(&mut self, node: NodeId) {
        let inbox = &mut self.inboxes.nodes[node.index()];
        inbox.poll = None;
        for (key, event) in std::mem::take(&mut inbox.waiting) {
            match event {
                Event::Deliver(envelope) => self.lose_at_down_node(&envelope),
                // The timers of a node keep track of their queued events.
                Event::Timer { timer, .. } => _ = self.transport.runs_out(node, timer, key, self.cluster.now),
                Event::Request { request, .. } | Event::Forwarded { request, .. } => {
                    self.note(|| format!("{request} is lost in the inbox of {node}"));
                }
                // The crash has cancelled its syncs, and ended the connections for which it passes replies on.
                _ => {}
            }
        }
        self.inboxes.review(node);
    }
}
