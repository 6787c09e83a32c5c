//! The transport of a timed run. Messages, timers, syncs and replies become events in one queue.

mod client_links;
mod congestion;
mod forwarding;
mod leaders;
mod messages;
mod packets;
mod streams;
mod syncs;

use crate::clients::operations::ReplyId;
use crate::cluster::clocks::Wrong;
use crate::cluster::disk::Loss;
use crate::cluster::nodes::{AnyMessage, Envelope, MessageId, Timer, TimerId};
use crate::cluster::timers::{Popped, TimerSeed, Timers};
use crate::cluster::transport::{Meaning, Sending, Transport};
use crate::faults::active::ActiveFaults;
use crate::faults::declared::{Fault, Kind};
use crate::faults::group_leaders::GroupLeaders;
use crate::faults::plan::NodeFault;
use crate::network::client_cuts::ClientCuts;
use crate::network::held::Holds;
use crate::network::latency;
use crate::network::links::Links;
use crate::network::model::ClientZone;
use crate::network::state::Network;
use crate::observe::liveness::{Circumstances, LivenessMonitor};
use crate::observe::measures::{Doubts, Measures};
use crate::observe::trace::Sent;
use crate::overrides::{Draw, Draws};
use crate::run::faults::Outage;
use crate::run::faults::walk::Walk;
use crate::run::queue::Queue;
use crate::run::setup::Delivery;
use crate::run::transport::forwarding::Forwarding;
use crate::run::transport::streams::Streams;
use crate::run::transport::syncs::Blocked;
use crate::run::{Event, FaultEvent, Key, PendingCrash, Setup};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{ClientId, Nanos, NodeId, Outcome, Purpose, RequestId, Span, Stream};
use splitbrain_core::spec::family::Leadership;
use splitbrain_core::spec::outline::Outline;
use std::fmt::Debug;

pub(crate) struct TimedTransport {
    pub queue: Queue<Event>,
    pub network: Network,
    requests: Links,
    replies: Links,
    pub streams: Streams,
    forwarding: Option<Forwarding>,
    /// Whether all clients have the same links, on which each request and reply is one message.
    are_clients_alike: bool,
    /// Otherwise, the number of replies from each node to each client.
    reply_counts: Lookup<(NodeId, ClientId), u64>,
    pub client_cuts: ClientCuts,
    pub client_zones: Vec<ClientZone>,
    /// The requests whose results nodes have sent, in this order.
    pub answered: Vec<RequestId>,
    /// The sequence number of the last request of each client.
    made: Vec<u32>,
    pub timers: Vec<Timers>,
    timer_seed: TimerSeed,
    sync: Span,
    measured_sync: Option<latency::Draw>,
    disks: Vec<Stream>,
    /// The draws about timers, syncs, requests and replies.
    pub draws: Draws,
    /// The term in which each node leads, according to emitted facts, or 0 if it does not lead.
    leads: Vec<u64>,
    /// The time at which each node has last been elected.
    elected_at: Vec<Nanos>,
    /// The highest term in which any node has been elected. If terms can fall, only the nodes that still lead count.
    highest: u64,
    /// The time since which the current leader of the highest term has led.
    led_since: Option<Nanos>,
    pub measures: Measures,
    /// The liveness checks in stable periods.
    pub liveness: LivenessMonitor,
    /// Whether a fault has changed or a node has crashed, so that the stable period must be determined again.
    pub disturbed: bool,
    /// Whether a fault has stopped a sync in this step.
    pub has_new_stall: bool,
    /// The time until which faults that have ended still delay a message, or a sync that began on a slow disk.
    events_late_until: Nanos,
    /// For each node, the time at which its clock is back at its highest reading. Its timers wait for that.
    clock_behind_until: Vec<Nanos>,
    /// The longest time that a message takes on a link that is not congested.
    timely_max: Nanos,
    /// Whether a queue has suspended the time limits.
    pub was_congested: bool,
    pub doubts: Doubts,
    /// Planned faults that wait for a leader.
    pub awaiting_leader: Vec<usize>,
    pub group_leaders: GroupLeaders,
    pub ignores_deposed_leaders: bool,
    pub terms_can_fall: bool,
    /// The nodes whose syncs take no time, because they do not wait for them.
    pub ignoring_slow_disks: Vec<NodeId>,
    /// The crash that each node is about to suffer.
    pub pending_crashes: Vec<Option<PendingCrash>>,
    /// What keeps each node down.
    pub outages: Vec<Outage>,
    /// Occurrences that had an effect and have not been counted yet.
    pub effective: Vec<usize>,
    /// Nodes that have crashed and whose inboxes must be updated, each with the occurrence of its crash.
    pub crashed_nodes: Vec<(NodeId, Option<usize>)>,
    /// A message waits with its sequence number, if it must keep that.
    pub holds: Holds<(Option<u64>, Event)>,
    /// `None` until a walk begins.
    pub walk: Option<Box<Walk>>,
    pub active_faults: ActiveFaults,
    pub clocks: Vec<Wrong>,
    blocked: Vec<Option<Blocked>>,
    /// For each node, the occurrence that caused the last false sync of its disk.
    lying_syncs: Vec<Option<usize>>,
}

impl TimedTransport {
    pub fn new(setup: &Setup, family: &Outline, clients: u32, guests: usize) -> Self {
        let Setup { network, nodes, seed, .. } = setup;
        let (nodes, seed, sync) = (*nodes, *seed, setup.disk.sync);
        let (count, askers) = (nodes as usize, clients as usize + guests);
        let Delivery { is_tcp, forwards, processing, .. } = setup.delivery;
        let selects = |fault: &Fault| matches!(&fault.kind, Kind::Degrade(degrade) if !degrade.messages.is_empty());
        let streams = || Streams::new(nodes, &setup.delivery, setup.faults.iter().any(selects));
        TimedTransport {
            queue: Queue::default(),
            network: Network::new(network.clone(), nodes, seed, setup.draws(Draw::is_of_network), is_tcp),
            streams: is_tcp.then(streams).unwrap_or_default(),
            forwarding: forwards.then(|| Forwarding::new(count, askers, seed)),
            are_clients_alike: setup.client_zones.is_empty() && !is_tcp && !forwards,
            reply_counts: Lookup::new(),
            requests: Links::new(seed, Purpose::Request, askers, count),
            replies: Links::new(seed, Purpose::Answer, count, askers),
            client_cuts: ClientCuts::default(),
            client_zones: setup.client_zones.clone(),
            answered: Vec::new(),
            made: vec![0; askers],
            timers: (0..nodes).map(|_| Timers::default()).collect(),
            timer_seed: TimerSeed { seed, salts: Vec::new() },
            sync,
            measured_sync: setup.measured_sync.clone(),
            disks: (0..nodes).map(|n| Stream::new(seed, Purpose::Disk, u64::from(n))).collect(),
            draws: setup.draws(Draw::is_of_transport),
            leads: vec![0; count],
            elected_at: vec![Nanos::ZERO; count],
            highest: 0,
            led_since: None,
            measures: Measures::until(setup.end_of_open_load()),
            liveness: LivenessMonitor::new(
                setup.bounds,
                clients,
                setup.workload.deadline,
                family.all_operations,
                family.has_leaders,
            ),
            disturbed: true,
            has_new_stall: false,
            events_late_until: Nanos::ZERO,
            clock_behind_until: vec![Nanos::ZERO; count],
            timely_max: network.timely_max(),
            was_congested: false,
            doubts: Doubts::default(),
            awaiting_leader: Vec::new(),
            group_leaders: GroupLeaders::default(),
            ignores_deposed_leaders: false,
            terms_can_fall: false,
            ignoring_slow_disks: Vec::new(),
            pending_crashes: vec![None; count],
            outages: vec![Outage::default(); count],
            effective: Vec::new(),
            crashed_nodes: Vec::new(),
            holds: Holds::default(),
            walk: None,
            active_faults: ActiveFaults::new(processing.is_some()),
            clocks: vec![Wrong::NOTHING; count],
            blocked: vec![None; count],
            lying_syncs: vec![None; count],
        }
    }

    /// Returns the salts of all redraws so far.
    pub fn salts(&self) -> &[u64] {
        &self.timer_seed.salts
    }

    pub fn schedule(&mut self, at: Nanos, event: FaultEvent) {
        self.queue.push(at, Event::Fault(event));
    }

    /// Tries the faults again that wait for a leader.
    fn retry_faults(&mut self, now: Nanos) {
        for planned in std::mem::take(&mut self.awaiting_leader) {
            self.schedule(now, FaultEvent::Begin { planned });
        }
    }

    /// Changes everything that is drawn from now on.
    pub fn rekey(&mut self, salt: u64) {
        self.timer_seed.salts.push(salt);
        self.network.rekey(salt);
        self.requests.rekey(salt);
        self.replies.rekey(salt);
        self.forwarding.iter_mut().for_each(|forwarding| forwarding.links.rekey(salt));
        self.disks.iter_mut().for_each(|disk| disk.rekey(salt));
        self.timers.iter_mut().for_each(Timers::rekey);
        self.walk.iter_mut().for_each(|walk| walk.rekey(salt));
    }

    /// Records the draw of a timer's length, or replaces it by the length that the scenario wants. Returns the interval
    /// that remains, and the length.
    #[cold]
    fn changed_length(&mut self, now: Nanos, timer: Timer, after: Span) -> (Span, Nanos) {
        let (earlier, drawn) = self.timers[timer.node.index()].next(timer, after, &self.timer_seed);
        let after = self.draws.timer(now, timer.node, &format!("{:?}", timer.name), earlier + 1, after, drawn);
        (after, if after.min == after.max { after.min } else { drawn })
    }

    /// Delivers messages that were waiting on held links.
    pub fn redeliver(&mut self, now: Nanos, events: Vec<(Option<u64>, Event)>) {
        for (sequence, event) in events {
            let sequence = sequence.unwrap_or_else(|| self.queue.next_sequence());
            self.queue.push_as(now, sequence, event);
        }
    }

    /// Adjusts the timers of a node to a change of its clock. Returns whether any of them moved.
    pub fn retime(&mut self, node: NodeId, now: Nanos) -> bool {
        let (moved, events) = self.timers[node.index()].retime(now, self.clocks[node.index()].clock);
        for (timer, at, sequence) in events {
            let key = self.queue.push_as(at, sequence, Event::Timer { node, timer });
            self.timers[node.index()].on_queued(timer, key);
        }
        moved
    }

    /// Marks the faults of a node that `which` selects as effective.
    #[cold]
    fn credit(&mut self, node: NodeId, which: impl Fn(NodeFault) -> bool) {
        let effective = self.active_faults.of(node).filter(|active| which(active.node_fault)).map(|active| active.by);
        self.effective.extend(effective);
    }

    /// Notes that a clock has changed. Timers wait longer on a clock that was put back, until it is put forward again.
    pub fn note_clock_change(&mut self, node: NodeId, now: Nanos, read_before: Nanos, reads: Nanos) {
        let until = &mut self.clock_behind_until[node.index()];
        let highest = read_before + until.saturating_sub(now);
        *until = now + highest.saturating_sub(reads);
    }

    /// Returns the time until which faults that have ended still delay something.
    pub fn delays_until(&self) -> Nanos {
        self.clock_behind_until.iter().copied().fold(self.events_late_until, Nanos::max)
    }

    /// Returns whether a timer expires now, without changing it. Its event has left the queue.
    pub fn is_due(&self, node: NodeId, timer: TimerId, key: Key, now: Nanos) -> bool {
        self.timers[node.index()].is_due(timer, key, now)
    }

    /// Returns whether a timer expires now that its event has left the queue.
    #[inline(always)]
    pub fn runs_out(&mut self, node: NodeId, timer: TimerId, key: Key, now: Nanos) -> bool {
        match self.timers[node.index()].on_popped(timer, key, now) {
            Popped::Fires => true,
            Popped::Stale => false,
            Popped::Moves(at, sequence) => {
                let key = self.queue.push_as(at, sequence, Event::Timer { node, timer });
                self.timers[node.index()].on_queued(timer, key);
                false
            }
        }
    }
}

impl Transport for TimedTransport {
    fn send(&mut self, now: Nanos, from: NodeId, to: NodeId, id: MessageId, message: &dyn AnyMessage) -> Sending {
        if !self.network.is_quiet(from, to) {
            return self.send_under_faults(now, from, to, id, message);
        }
        let (number, arrives) = self.network.send_quietly(now, from, to);
        let Some(at) = arrives else { return Sending { fate: Sent::Lost, number, copies: 0 } };
        self.queue.push_inline(at, Event::Deliver(Envelope { from, to, number, message: id }));
        Sending { fate: Sent::OnItsWay, number, copies: 1 }
    }

    fn was_made(&self, request: RequestId) -> bool {
        let made = self.made.get(request.client.index());
        made.is_some_and(|last| (1..=*last).contains(&request.sequence))
    }

    fn reply(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<ReplyId>) {
        self.answer(now, node, request, outcome);
    }

    fn fact(&mut self, now: Nanos, node: NodeId, meaning: &Meaning) {
        if let Some(doubt) = meaning.doubt {
            self.doubts.see(now, node, doubt);
        }
        if let Some(obligation) = meaning.obligation {
            let moment = Circumstances { now, step: 0, led: self.led() };
            self.liveness.obligation(node, obligation, moment);
        }
        if meaning.leads_group.is_some_and(|change| self.group_leaders.see(node, change)) {
            self.retry_faults(now);
        }
        let term = match meaning.leads {
            None => return,
            Some(Leadership::Ends(term)) => {
                if self.measures.is_busy(now) {
                    self.measures.on_entered(term);
                }
                self.leads_no_more(node, now);
                self.review_leader(now);
                return;
            }
            Some(Leadership::Begins(term)) => term,
        };
        self.leads[node.index()] = term;
        self.elected_at[node.index()] = now;
        if term >= self.highest {
            self.led_since = Some(now);
        }
        self.highest = self.highest.max(term);
        if term == self.highest {
            self.measures.on_leader_known(now, true);
            if self.measures.is_busy(now) {
                self.measures.on_elected(node);
            }
        }
        self.review_leader(now);
        self.retry_faults(now);
    }

    fn on_resigned(&mut self, now: Nanos, node: NodeId) {
        self.leads_no_more(node, now);
        self.review_leader(now);
    }

    fn add_timer(&mut self, node: NodeId, _: &dyn Debug) {
        self.timers[node.index()].add(&self.timer_seed);
    }

    fn set_timer(&mut self, now: Nanos, timer: Timer, after: Span) {
        let Timer { node, id, .. } = timer;
        let (after, length) = if self.draws.are_plain() {
            (after, self.timers[node.index()].next(timer, after, &self.timer_seed).1)
        } else {
            self.changed_length(now, timer, after)
        };

        let sequence = self.queue.next_sequence();
        let timers = &mut self.timers[node.index()];
        let clock = self.clocks[node.index()].clock;
        if let Some(due) = timers.set(id, length, now, clock, sequence) {
            let key = self.queue.push_as(due, sequence, Event::Timer { node, timer: id });
            timers.on_queued(id, key);
        }
        if clock.ppm() != 0 && after.max > Nanos::ZERO {
            self.credit(node, |node_fault| matches!(node_fault, NodeFault::Drifts(_) | NodeFault::Frozen));
        }
    }

    fn cancel_timer(&mut self, node: NodeId, timer: TimerId) {
        self.timers[node.index()].cancel(timer);
    }

    fn due(&self, node: NodeId, timer: TimerId) -> Option<Nanos> {
        self.timers[node.index()].due(timer)
    }

    fn on_crashed(&mut self, now: Nanos, node: NodeId, boot: u32, loss: Loss) {
        if loss.claimed > 0 {
            self.effective.extend(self.lying_syncs[node.index()].take());
        }
        self.timers[node.index()].cancel_all();
        self.disconnect(now, node);
        self.forwarding.iter_mut().for_each(|forwarding| forwarding.on_crashed(node));
        self.disturbed = true;
        self.leads_no_more(node, now);
        self.group_leaders.on_crashed(node);
        self.doubts.on_crashed(now, node);
        self.blocked[node.index()] = None;
        self.crashed_nodes.push((node, self.pending_crashes[node.index()].map(|crash| crash.by)));
        if let Some(crash) = self.pending_crashes[node.index()].take() {
            self.effective.push(crash.by);
            self.keep_down(now, node, boot, crash);
        }
    }

    fn on_failpoint(&mut self, now: Nanos) {
        self.schedule(now, FaultEvent::Struck);
    }

    fn stop_faults(&mut self, now: Nanos, length: Nanos) {
        self.schedule(now, FaultEvent::Quiet { until: now + length });
    }

    fn start_sync(&mut self, now: Nanos, node: NodeId, upto: u64, boot: u32) {
        self.begin_sync(now, node, upto, boot);
    }

    fn on_clock_read(&mut self, node: NodeId) {
        if !self.clocks[node.index()].clock.is_true() {
            self.credit(node, NodeFault::is_of_clock);
        }
    }
}
