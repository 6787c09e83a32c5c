//! The transport of a timed run. Messages, timers, syncs and replies become events in one queue.

use crate::cluster::clocks::{Clock, Wrong};
use crate::cluster::disk::Loss;
use crate::cluster::nodes::Transport;
use crate::cluster::timers::{Popped, Timers};
use crate::faults::active::ActiveFaults;
use crate::faults::group_leaders::GroupLeaders;
use crate::faults::plan::{NodeFault, Window};
use crate::faults::triggers::Triggers;
use crate::network::held::Holds;
use crate::network::links::Links;
use crate::network::size::size_of;
use crate::network::state::{Cut, Network};
use crate::observe::liveness::{LivenessMonitor, Moment};
use crate::observe::measures::{Doubts, Measures};
use crate::observe::trace::Sent;
use crate::overrides::{Draw, Draws, End};
use crate::run::event::{Event, PendingCrash};
use crate::run::queue::{Key, Queue};
use crate::run::setup::Setup;
use crate::run::syncs::Blocked;
use splitbrain_core::node::{Fact, Nanos, Node, NodeId, Op, Outcome, Purpose, Reply, RequestId, Span, Stream};
use splitbrain_core::spec::family::{FamilySpec, Leadership};

pub(crate) struct TimedTransport<N: Node> {
    pub queue: Queue<Event<N>>,
    pub network: Network,
    requests: Links,
    replies: Links,
    /// The requests whose results nodes have sent, in this order.
    pub answered: Vec<RequestId>,
    /// The sequence number of the last request of each client.
    made: Vec<u32>,
    timers: Vec<Timers<N::Timer>>,
    seed: u64,
    pub(super) sync: Span,
    pub(super) disks: Vec<Stream>,
    /// The draws about timers, syncs, requests and replies.
    pub draws: Draws,
    /// The term in which each node leads, according to emitted facts, or 0 if it does not lead.
    leads: Vec<u64>,
    /// The highest term in which any node has been elected.
    highest: u64,
    /// The time since which the current leader of the highest term has led.
    led_since: Option<Nanos>,
    pub measures: Measures,
    /// The liveness checks in stable periods.
    pub liveness: LivenessMonitor,
    /// Whether a fault has changed or a node has crashed, so that the stable period must be determined again.
    pub disturbed: bool,
    /// The time until which faults that have ended still delay something: a sync that began on a slow disk, or timers
    /// on a clock that was put back.
    pub delays_until: Nanos,
    pub doubts: Doubts,
    /// The facts that trigger faults.
    triggers: Triggers,
    /// Planned faults that wait for a leader.
    pub awaiting_leader: Vec<usize>,
    pub group_leaders: GroupLeaders,
    /// The crash that each node is about to suffer.
    pub pending_crashes: Vec<Option<PendingCrash>>,
    /// Occurrences that had an effect and have not been counted yet.
    pub effective: Vec<usize>,
    /// Nodes that have crashed and whose inboxes must be updated.
    pub crashed_nodes: Vec<NodeId>,
    /// Faults triggered in this step, each with the node that emitted the fact.
    pub tripped: Vec<(usize, NodeId)>,
    pub holds: Holds<Event<N>>,
    pub active_faults: ActiveFaults,
    pub clocks: Vec<Wrong>,
    /// Whether any clock has ever been wrong.
    clocks_differ: bool,
    pub(super) blocked: Vec<Option<Blocked>>,
    /// For each node, the occurrence that caused the last false sync of its disk.
    pub(super) lying_syncs: Vec<Option<usize>>,
}

impl<N: Node<Family: FamilySpec>> TimedTransport<N> {
    pub fn new(setup: &Setup) -> Self {
        let Setup { network, nodes, seed, .. } = setup;
        let (nodes, seed, sync) = (*nodes, *seed, setup.disk.sync);
        let (count, clients) = (nodes as usize, setup.workload.clients as usize);
        let triggers = Triggers::new::<N::Family>(&setup.faults);
        TimedTransport {
            queue: Queue::default(),
            network: Network::new(network.clone(), nodes, seed, setup.draws(Draw::is_of_network)),
            requests: Links::new(seed, Purpose::Request, clients, count),
            replies: Links::new(seed, Purpose::Answer, count, clients),
            answered: Vec::new(),
            made: vec![0; clients],
            timers: (0..nodes).map(|_| Timers::default()).collect(),
            seed,
            sync,
            disks: (0..nodes).map(|n| Stream::new(seed, Purpose::Disk, u64::from(n))).collect(),
            draws: setup.draws(Draw::is_of_transport),
            leads: vec![0; count],
            highest: 0,
            led_since: None,
            measures: Measures::new(),
            liveness: LivenessMonitor::new(
                setup.bounds,
                (setup.workload.clients, setup.workload.deadline),
                N::Family::OPERATIONS,
                N::Family::HAS_LEADERS,
            ),
            disturbed: true,
            delays_until: Nanos::ZERO,
            doubts: Doubts::default(),
            triggers,
            awaiting_leader: Vec::new(),
            group_leaders: GroupLeaders::default(),
            pending_crashes: vec![None; count],
            effective: Vec::new(),
            crashed_nodes: Vec::new(),
            tripped: Vec::new(),
            holds: Holds::default(),
            active_faults: ActiveFaults::default(),
            clocks: vec![Wrong::NOTHING; count],
            clocks_differ: false,
            blocked: vec![None; count],
            lying_syncs: vec![None; count],
        }
    }

    /// Returns the live node that was elected in the highest term, if it still leads. Ignores leaders of earlier terms
    /// that have not heard of their successor.
    pub fn leader(&self) -> Option<NodeId> {
        let leads = self.leads.iter().position(|term| *term > 0 && *term == self.highest);
        leads.map(|node| NodeId::new(node as u32))
    }

    /// Returns the leader and the time since which it has led.
    pub fn led(&self) -> Option<(NodeId, Nanos)> {
        self.leader().zip(self.led_since)
    }

    /// Tries the faults again that wait for a leader.
    fn retry_faults(&mut self, now: Nanos) {
        for planned in std::mem::take(&mut self.awaiting_leader) {
            self.queue.push(now, Event::Fault { planned });
        }
    }

    fn leads_no_more(&mut self, node: NodeId, now: Nanos) {
        if self.leads[node.index()] > 0 {
            self.leads[node.index()] = 0;
            self.measures.leader(now, self.leader().is_some());
        }
    }

    /// Sends a client's request to a node. Returns `false` if it is lost.
    pub fn ask(&mut self, now: Nanos, node: NodeId, request: RequestId, op: Op<N>) -> bool {
        let (from, to) = (request.client.index(), node.index());
        self.made[from] = request.sequence;
        let mut fate = self.requests.fate(from, to, now, &self.network.model.clients, 0);
        if !self.draws.are_plain() {
            self.draws.fate(now, End::Client(request.client), End::Node(node), &mut fate);
        }
        if let Some(at) = fate.copy_arrives {
            self.queue.push(at, Event::Request { node, request, op: op.clone() });
        }
        if let Ok(at) = fate.arrives {
            self.queue.push(at, Event::Request { node, request, op });
        }
        fate.arrives.is_ok()
    }

    /// Heals all links and stops all message loss, including that between clients and nodes.
    pub fn heal_all(&mut self) -> Vec<Cut> {
        self.network.heal_all()
    }

    /// Sends a message with any possible fate.
    #[inline(never)]
    fn send_slow(&mut self, now: Nanos, from: NodeId, to: NodeId, message: N::Message) -> (Sent, u64) {
        let size = if self.network.sizes_count { size_of(&message) } else { 0 };
        self.network.select(&message);
        let (fate, sent) = self.network.send(now, from, to, size);
        let number = fate.number;
        for at in [fate.copy_arrives, fate.replayed].into_iter().flatten() {
            self.queue.push(at, Event::Deliver { from, to, number, message: message.clone() });
        }
        if let Ok(at) = fate.arrives {
            self.queue.push(at, Event::Deliver { from, to, number, message });
        }
        (sent, number)
    }

    /// Changes everything that is drawn from now on.
    pub fn rekey(&mut self, salt: u64) {
        self.seed ^= salt;
        self.network.rekey(salt);
        self.requests.rekey(salt);
        self.replies.rekey(salt);
        self.disks.iter_mut().for_each(|disk| disk.rekey(salt));
        self.timers.iter_mut().for_each(|timers| timers.rekey(salt));
    }

    /// Returns the interval from which the length of a timer is drawn: the one that the node asks for, or only the
    /// length that the scenario wants.
    #[cold]
    fn changed_length(&mut self, now: Nanos, node: NodeId, timer: N::Timer, after: Span) -> Span {
        let (earlier, drawn) = self.timers[node.index()].next((self.seed, node, timer), after);
        self.draws.timer(now, (node, &format!("{timer:?}"), earlier + 1), after, drawn)
    }

    /// Delivers messages that were waiting on held links.
    pub fn redeliver(&mut self, now: Nanos, events: Vec<Event<N>>) {
        for event in events {
            self.queue.push(now, event);
        }
    }

    /// Adjusts the timers of a node to a change of its clock. Returns whether any of them moved.
    pub fn retime(&mut self, node: NodeId, now: Nanos) -> bool {
        self.clocks_differ = true;
        let (moved, events) = self.timers[node.index()].retime(now, self.clocks[node.index()].clock);
        for (timer, at, sequence) in events {
            let key = self.queue.push_as(at, sequence, Event::Timer { node, timer });
            self.timers[node.index()].queued(timer, key);
        }
        moved
    }

    /// Marks the faults of a node that `which` selects as effective.
    #[cold]
    fn credit(&mut self, node: NodeId, which: impl Fn(NodeFault) -> bool) {
        let effective = self.active_faults.of(node).filter(|active| which(active.node_fault)).map(|active| active.by);
        self.effective.extend(effective);
    }

    /// Notes that a clock has changed. Timers wait longer on a clock that was put back.
    pub fn note_clock_change(&mut self, now: Nanos, read_before: Nanos, reads: Nanos) {
        self.delays_until = self.delays_until.max(now + read_before.saturating_sub(reads));
    }

    /// Returns whether a timer expires now, without changing it. Its event has left the queue.
    pub fn is_due(&self, node: NodeId, timer: N::Timer, key: Key, now: Nanos) -> bool {
        self.timers[node.index()].is_due(timer, key, now)
    }

    /// Returns whether a timer expires now that its event has left the queue.
    #[inline]
    pub fn runs_out(&mut self, node: NodeId, timer: N::Timer, key: Key, now: Nanos) -> bool {
        match self.timers[node.index()].popped(timer, key, now) {
            Popped::Fires => true,
            Popped::Stale => false,
            Popped::Moves(at, sequence) => {
                let key = self.queue.push_as(at, sequence, Event::Timer { node, timer });
                self.timers[node.index()].queued(timer, key);
                false
            }
        }
    }
}

impl<N: Node<Family: FamilySpec>> Transport<N> for TimedTransport<N> {
    #[inline(always)]
    fn send(&mut self, now: Nanos, from: NodeId, to: NodeId, message: N::Message) -> (Sent, u64) {
        if !self.network.is_quiet(from, to) {
            return self.send_slow(now, from, to, message);
        }
        let (number, arrives) = self.network.send_quietly(now, from, to);
        let Some(at) = arrives else { return (Sent::Lost, number) };
        self.queue.push(at, Event::Deliver { from, to, number, message });
        (Sent::OnItsWay, number)
    }

    fn was_made(&self, request: RequestId) -> bool {
        let made = self.made.get(request.client.index());
        made.is_some_and(|last| (1..=*last).contains(&request.sequence))
    }

    fn reply(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<Reply<N>>) {
        let (from, to) = (node.index(), request.client.index());
        if let Outcome::Done(_) = outcome {
            self.answered.push(request);
        }
        let mut fate = self.replies.fate(from, to, now, &self.network.model.clients, 0);
        if !self.draws.are_plain() {
            self.draws.fate(now, End::Node(node), End::Client(request.client), &mut fate);
        }
        let number = fate.number;
        if let Some(at) = fate.copy_arrives {
            self.queue.push(at, Event::Answer { from: node, request, number, outcome: outcome.clone() });
        }
        if let Ok(at) = fate.arrives {
            self.queue.push(at, Event::Answer { from: node, request, number, outcome });
        }
    }

    #[inline(always)]
    fn fact(&mut self, now: Nanos, node: NodeId, fact: &Fact<N>) {
        let (triggers, tripped) = (&mut self.triggers, &mut self.tripped);
        triggers.watches.see::<N::Family>(fact, |place, times| {
            if let Some(fault) = triggers.due[place].on(times) {
                tripped.push((fault, node));
            }
        });
        if let Some(doubt) = N::Family::doubt(fact) {
            self.doubts.see(now, doubt);
        }
        if let Some(obligation) = N::Family::obligation(fact) {
            let moment = Moment { now, step: 0, led: self.led() };
            self.liveness.obligation(node, obligation, moment);
        }
        if N::Family::leads_group(fact).is_some_and(|change| self.group_leaders.see(node, change)) {
            self.retry_faults(now);
        }
        let term = match N::Family::leads(fact) {
            None => return,
            Some(Leadership::Ends(term)) => {
                self.measures.entered(term);
                self.leads_no_more(node, now);
                self.liveness.note_leader(Moment { now, step: 0, led: self.led() });
                return;
            }
            Some(Leadership::Begins(term)) => term,
        };
        self.leads[node.index()] = term;
        if term >= self.highest {
            self.led_since = Some(now);
        }
        self.highest = self.highest.max(term);
        self.measures.leader(now, self.leader().is_some());
        if term == self.highest {
            self.measures.elected(node);
        }
        self.liveness.note_leader(Moment { now, step: 0, led: self.led() });
        self.retry_faults(now);
    }

    #[inline]
    fn set_timer(&mut self, now: Nanos, node: NodeId, timer: N::Timer, after: Span) {
        let after = if self.draws.are_plain() { after } else { self.changed_length(now, node, timer, after) };
        let sequence = self.queue.next_sequence();
        let timers = &mut self.timers[node.index()];
        let clock = self.clocks[node.index()].clock;
        if let Some((due, place)) = timers.set((self.seed, node, timer), after, now, clock, sequence) {
            let key = self.queue.push_as(due, sequence, Event::Timer { node, timer });
            timers.queued_at(place, key);
        }
        if clock.ppm() != 0 && after.max > Nanos::ZERO {
            self.credit(node, |node_fault| matches!(node_fault, NodeFault::Drifts(_) | NodeFault::Frozen));
        }
    }

    #[inline]
    fn cancel_timer(&mut self, node: NodeId, timer: N::Timer) {
        self.timers[node.index()].cancel(timer);
    }

    fn crashed(&mut self, now: Nanos, node: NodeId, boot: u32, loss: Loss) {
        if loss.claimed > 0 {
            self.effective.extend(self.lying_syncs[node.index()].take());
        }
        self.timers[node.index()].cancel_all();
        self.disturbed = true;
        self.leads_no_more(node, now);
        self.group_leaders.crashed(node);
        self.blocked[node.index()] = None;
        self.crashed_nodes.push(node);
        if let Some(crash) = self.pending_crashes[node.index()].take() {
            self.effective.push(crash.by);
            if let Window::For(length) = crash.length {
                let crash = crash.again.is_some().then(|| Box::new(crash));
                self.queue.push(now + length, Event::Restart { node, boot, crash });
            }
        }
    }

    #[inline(never)]
    fn start_sync(&mut self, now: Nanos, node: NodeId, upto: u64, boot: u32) {
        self.begin_sync(now, node, upto, boot);
    }

    #[inline]
    fn clock(&self, node: NodeId) -> Clock {
        if self.clocks_differ { self.clocks[node.index()].clock } else { Clock::TRUE }
    }

    #[inline(always)]
    fn reads(&self, node: NodeId, now: Nanos) -> Nanos {
        if self.clocks_differ { self.clocks[node.index()].clock.read(now) } else { now }
    }

    #[inline]
    fn on_clock_read(&mut self, node: NodeId) {
        if !self.clock(node).is_true() {
            self.credit(node, NodeFault::is_of_clock);
        }
    }
}
