//! Timed runs: the main loop over the event queue.
//!
//! The faults last for exactly `run_for`. `settle` handles the time after that.

use crate::clients::workload::Clients;
use crate::cluster::nodes::Cluster;
use crate::cluster::panics::catch_panic;
use crate::cluster::twins::Twins;
use crate::faults::declared::Fault;
use crate::faults::plan::{Draws, Planned};
use crate::faults::triggers::Watches;
use crate::observe::summary::{Ending, FaultCount, Summary};
use crate::observe::trace::{Recording, TraceEvent};
use crate::overrides::Draw;
use crate::run::blockade::Blocking;
use crate::run::event::Event;
use crate::run::inbox::Inboxes;
use crate::run::interrupt;
use crate::run::livelock::LivelockWatch;
use crate::run::queue::Key;
use crate::run::setup::Setup;
use crate::run::transport::TimedTransport;
use splitbrain_core::node::{Nanos, Node, NodeId};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::History;

/// The results of a run.
pub struct Outcome<N: Node> {
    /// The summary.
    pub summary: Summary,
    /// The history that the clients recorded.
    pub history: History<N::Family>,
    /// The trace, if it was recorded.
    pub recording: Option<Recording>,
    /// The configuration, whose planted bugs have counted their effects. `None` if the run could not start.
    pub config: Option<N::Config>,
}

/// Runs a cluster of `N` as described by `setup`. The result depends only on the arguments.
///
/// # Panics
/// If the engine itself fails. A panic in a node is reported as a violation.
pub fn run<N: Node<Family: FamilySpec>>(setup: &Setup, config: N::Config) -> Outcome<N> {
    let mut run = match catch_panic(|| TimedRun::<N>::new(setup, config)) {
        Ok(run) => run,
        Err(panic) => return Outcome::of_nothing(panic, setup.record),
    };
    let ending = catch_panic(|| run.run()).unwrap_or_else(|panic| {
        run.cluster.panicked(panic);
        run.ending_so_far().unwrap_or(Ending::Completed)
    });
    run.finish(ending)
}

/// The maximum number of pending events, records and held effects, and the number of events between two checks of this
/// limit.
const PENDING_MAX: usize = 1 << 22;
const PENDING_CHECKED_EVERY: u64 = 1 << 14;

pub(crate) struct TimedRun<'s, N: Node<Family: FamilySpec>> {
    pub setup: &'s Setup,
    pub cluster: Cluster<N>,
    pub transport: TimedTransport<N>,
    pub clients: Clients<N::Family>,
    pub inboxes: Inboxes<N>,
    pub plan: Vec<Planned>,
    pub draws: Draws,
    /// The planned faults that are not in the event queue yet, latest first: time, sequence number and index in the
    /// plan.
    ahead: Vec<(Nanos, u64, usize)>,
    /// The counters of each declared fault.
    pub faults: Vec<FaultCount>,
    /// For each node, the occurrences that have corrupted records on its disk.
    pub corrupted: Vec<Vec<usize>>,
    /// For each node, whether its disk may have lost synced records.
    pub lossy_disks: Vec<bool>,
    /// The active occurrences of the fault under which no operation should complete.
    pub blocking: Vec<Blocking>,
    /// For each node, whether a fault that lasts forever has affected it.
    pub gone: Vec<bool>,
    /// For each node, whether it heals. `None` until the faults end.
    pub survivors: Option<Vec<bool>>,
    pub settled_in: Option<(Nanos, Nanos)>,
    /// The number of events so far.
    pub events: u64,
    /// The number of events after which the limits of the run are checked next.
    next_limit_check: u64,
    /// The state of the livelock detection.
    pub livelock: LivelockWatch,
}

impl<'s, N: Node<Family: FamilySpec>> TimedRun<'s, N> {
    fn new(setup: &'s Setup, config: N::Config) -> Self {
        let choices = NodeId::all(setup.nodes).map(|node| setup.choices(node)).collect();
        let on_disks = setup.faults.iter().any(Fault::is_on_disks);
        let immediate = setup.disk.sync.max == Nanos::ZERO && !on_disks;
        let workload = &setup.workload;
        let mut draws = Draws::new(&setup.faults, setup.nodes, N::Family::HAS_LEADERS, setup.run_for, setup.seed);
        let plan = draws.ahead(&setup.faults);
        let count_of_nodes = setup.nodes as usize;
        let count = |(place, fault): (usize, &Fault)| FaultCount {
            fault: fault.headline(),
            absent: u64::from(draws.is_absent(place)),
            scheduled: plan.iter().filter(|planned| planned.fault == place).count() as u64,
            may_be_missing: fault.timing().may_be_missing(setup.run_for),
            ..FaultCount::default()
        };
        let described = N::configuration(&config);
        let mut cluster = Cluster::new(config, choices, immediate, &setup.except, setup.record);
        cluster.judge.watches = Watches::new::<N::Family>(setup.watched.clone());
        if setup.twins {
            cluster.twins = Some(Twins::new(setup.nodes));
        }
        if on_disks {
            cluster.slots.iter_mut().for_each(|slot| slot.disk.keep_persisted_log());
        }
        TimedRun {
            setup,
            cluster,
            transport: TimedTransport::new(setup),
            clients: Clients::new(workload.clone(), setup.nodes, setup.seed, setup.draws(Draw::is_of_clients))
                .configured(described),
            faults: setup.faults.iter().enumerate().map(count).collect(),
            inboxes: Inboxes::new(setup.nodes, setup.seed),
            plan,
            draws,
            ahead: Vec::new(),
            corrupted: vec![Vec::new(); count_of_nodes],
            lossy_disks: vec![false; count_of_nodes],
            blocking: Vec::new(),
            gone: vec![false; count_of_nodes],
            survivors: None,
            settled_in: None,
            events: 0,
            next_limit_check: setup.events_max.min(PENDING_CHECKED_EVERY),
            livelock: LivelockWatch::default(),
        }
    }

    fn run(&mut self) -> Ending {
        for id in NodeId::all(self.setup.nodes) {
            self.cluster.start(id, &mut self.transport);
        }
        self.cluster.judge.watches.all_started();
        self.plan_ahead();
        self.start_clients();
        self.review_stability();
        for redraw in self.setup.redraw.iter().filter(|redraw| redraw.from < self.setup.run_for) {
            if let Some(ending) = self.run_until(redraw.from, |_| false) {
                return ending;
            }
            self.rekey(redraw.salt());
        }
        if let Some(ending) = self.run_until(self.setup.run_for, |_| false) {
            return ending;
        }
        self.settle()
    }

    /// Changes everything that is drawn from now on, except for planned faults.
    fn rekey(&mut self, salt: u64) {
        self.transport.rekey(salt);
        self.clients.rekey(salt);
        self.inboxes.rekey(salt);
        self.draws.rekey(salt);
        self.cluster.slots.iter_mut().for_each(|slot| slot.choices.rekey(salt));
    }

    /// Queues the first of the faults planned before the run. Each fault queues the next one, so only one is pending at
    /// a time. Their sequence numbers are reserved now, which fixes their order relative to other events.
    fn plan_ahead(&mut self) {
        let numbered = self.plan.iter().enumerate();
        self.ahead = numbered.map(|(place, fault)| (fault.at, self.transport.queue.next_sequence(), place)).collect();
        self.ahead.sort_unstable();
        self.ahead.reverse();
        self.queue_next_fault();
    }

    pub fn queue_next_fault(&mut self) {
        if let Some((at, sequence, planned)) = self.ahead.pop() {
            self.transport.queue.push_as(at, sequence, Event::Ahead { planned });
        }
    }

    /// Handles all events before `end`, or until `enough` returns `true`. Returns an ending if the run is over.
    pub fn run_until(&mut self, end: Nanos, enough: impl Fn(&Self) -> bool) -> Option<Ending> {
        loop {
            if self.cluster.judge.violation.is_some() {
                return self.ending_so_far();
            }
            if self.events >= self.next_limit_check
                && let Some(ending) = self.given_up(end)
            {
                return Some(ending);
            }
            if enough(self) {
                return None;
            }
            let (key, event) = self.transport.queue.pop_before(end)?;
            assert!(key.time() >= self.cluster.now, "time runs backwards");
            self.advance(key, event);
        }
    }

    /// Advances the time to an event and handles it.
    #[inline(always)]
    pub fn advance(&mut self, key: Key, event: Event<N>) {
        self.events = self.events.wrapping_add(1);
        self.cluster.now = key.time();
        self.happen(key, event);
    }

    #[inline]
    pub fn ending_so_far(&self) -> Option<Ending> {
        self.cluster.judge.violation.as_ref().map(|violation| Ending::Violated(violation.clone()))
    }

    /// Ends a run that takes too much time or memory. Returns `None` if the run can continue.
    #[cold]
    fn given_up(&mut self, end: Nanos) -> Option<Ending> {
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
        let pending = self.transport.queue.len() + self.cluster.unsynced() + waiting;
        if pending > PENDING_MAX {
            let what = "events and unsynced records are pending";
            return Some(Ending::Undecided(format!("given up at {now}: {pending} {what}")));
        }
        let recorded = self.cluster.recording.as_ref().map_or(0, |recording| recording.lines.len());
        if recorded > PENDING_MAX {
            return Some(Ending::Undecided(format!("given up at {now}: too much to record, {recorded} lines")));
        }
        self.check_time_advances(end)
    }

    /// Handles an event. Most events are messages and timers for idle nodes, which take the fast path.
    #[inline(always)]
    fn happen(&mut self, key: Key, event: Event<N>) {
        if !self.all_idle() {
            self.handle_or_enqueue(key, event);
        } else if let Event::Deliver { from, to, number, message } = event {
            self.arrive(from, to, number, message);
        } else if let Event::Timer { node, timer } = event {
            if self.transport.runs_out(node, timer, key, self.cluster.now) {
                self.cluster.fire(node, timer, &mut self.transport);
            }
        } else {
            self.take_place(key, event);
        }
        let transport = &self.transport;
        let reacts = transport.effective.len() | transport.network.effective.len() | transport.tripped.len();
        if reacts | transport.crashed_nodes.len() | usize::from(transport.disturbed) != 0 {
            self.react();
            for node in std::mem::take(&mut self.transport.crashed_nodes) {
                self.on_node_crashed(node);
            }
            if self.transport.disturbed {
                self.review_stability();
            }
        }
    }

    /// Handles an event of any kind.
    #[inline(never)]
    pub fn take_place(&mut self, key: Key, event: Event<N>) {
        let now = self.cluster.now;
        match event {
            Event::Deliver { from, to, number, message } => self.arrive(from, to, number, message),
            Event::Timer { node, timer } => {
                if self.transport.runs_out(node, timer, key, now) {
                    self.cluster.fire(node, timer, &mut self.transport);
                }
            }
            Event::Synced { node, upto, boot } => {
                if boot == self.cluster.boot(node) && self.transport.completes_sync(node, upto, boot) {
                    self.cluster.sync(node, upto, &mut self.transport);
                }
            }
            Event::Request { node, request, op } => {
                if self.cluster.is_up(node) {
                    self.cluster.request(node, request, op, &mut self.transport);
                } else {
                    self.note(|| format!("{request} finds {node} down"));
                }
            }
            Event::Answer { from, request, number, outcome } => {
                let action = self.of_clients(|clients| clients.answered(request, (from, number), outcome, now));
                self.note_ended();
                self.perform(request.client, action);
            }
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
            | Event::Restart { .. } => self.disturb(event),
        }
    }

    #[inline(always)]
    fn arrive(&mut self, from: NodeId, to: NodeId, number: u64, message: N::Message) {
        if self.transport.network.cuts_any() || !self.transport.holds.is_empty() || !self.cluster.is_up(to) {
            return self.arrive_slow(from, to, number, message);
        }
        self.transport.network.traffic.delivered += 1;
        self.cluster.deliver(to, from, number, message, &mut self.transport);
    }

    /// Delivers a message, or registers why it cannot be delivered.
    #[inline(never)]
    fn arrive_slow(&mut self, from: NodeId, to: NodeId, number: u64, message: N::Message) {
        let why = if self.transport.network.is_cut(from, to) {
            self.transport.network.traffic.cut += 1;
            "the link is cut"
        } else if let Some(by) = self.transport.holds.holder(from, to) {
            self.transport.effective.push(by);
            self.transport.holds.wait(by, Event::Deliver { from, to, number, message });
            "the link is held up"
        } else if !self.cluster.is_up(to) {
            self.transport.network.traffic.at_down_node += 1;
            "the node is down"
        } else {
            self.transport.network.traffic.delivered += 1;
            return self.cluster.deliver(to, from, number, message, &mut self.transport);
        };
        if let Some(recording) = &mut self.cluster.recording {
            let name = recording.named(from, to, number);
            recording.add(self.cluster.now, self.cluster.steps, to, TraceEvent::Undelivered { from, name, why });
        }
    }

    pub fn note(&mut self, text: impl FnOnce() -> String) {
        if let Some(recording) = &mut self.cluster.recording {
            recording.add(self.cluster.now, self.cluster.steps, None, TraceEvent::Client { text: text() });
        }
    }
}
