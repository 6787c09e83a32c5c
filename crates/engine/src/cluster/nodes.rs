//! The nodes of a run. A step calls one handler and then carries out its effects in order.
//!
//! A [`Transport`] handles everything that leaves a node. There are two: one with simulated time, and one for
//! schedules.

use crate::cluster::clocks::Clock;
use crate::cluster::disk::{Disk, Loss};
use crate::cluster::panics::Running;
use crate::cluster::twins::Twins;
use crate::faults::crash_point::CrashPoint;
use crate::faults::plan::Remains;
use crate::observe::checks::{CheckContext, Judge, SYNCS_PER_STEP_MAX, endless_syncs};
use crate::observe::summary::RecordsLost;
use crate::observe::trace::{Recording, Sent, TraceEvent};
use splitbrain_core::node::input::Input;
use splitbrain_core::node::{
    Choices, Context, Effect, Fact, Nanos, Node, NodeId, Op, Outcome, Reply, RequestId, Span, StepEnv,
};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::Observed;
use std::cell::Cell;
use std::hash::Hash;

/// Receives the effects that leave the nodes.
pub(crate) trait Transport<N: Node> {
    /// Sends a message. Returns its fate and its number on the link, counted from 1.
    fn send(&mut self, now: Nanos, from: NodeId, to: NodeId, message: N::Message) -> (Sent, u64);
    /// Returns whether a client has made this request.
    fn was_made(&self, request: RequestId) -> bool;
    /// Sends a reply to a client.
    fn reply(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<Reply<N>>);
    /// Receives a fact.
    fn fact(&mut self, now: Nanos, node: NodeId, fact: &Fact<N>);
    /// Sets a timer, or replaces it if it is already set.
    fn set_timer(&mut self, now: Nanos, node: NodeId, timer: N::Timer, after: Span);
    /// Cancels a timer.
    fn cancel_timer(&mut self, node: NodeId, timer: N::Timer);
    /// Handles the crash of a node, which also cancels its timers.
    fn crashed(&mut self, now: Nanos, node: NodeId, boot: u32, loss: Loss);
    /// Starts a sync that covers all records up to `upto`.
    fn start_sync(&mut self, now: Nanos, node: NodeId, upto: u64, boot: u32);
    /// Returns the node's clock.
    fn clock(&self, node: NodeId) -> Clock;
    /// Returns the reading of the node's clock.
    #[inline(always)]
    fn reads(&self, node: NodeId, now: Nanos) -> Nanos {
        self.clock(node).read(now)
    }
    /// Registers that the node has read its clock.
    fn on_clock_read(&mut self, node: NodeId);
}

pub(crate) struct Slot<N: Node> {
    /// `None` while the node is down.
    pub node: Option<N>,
    /// The state that the node reads, including all written records.
    pub stable: N::Stable,
    pub disk: Disk<N>,
    pub choices: Choices,
    /// The number of crashes so far. It identifies events that belong to an earlier run of the node.
    pub boot: u32,
    /// An armed crash inside a step, and the unsynced records that will survive it.
    pub crash_point: Option<(CrashPoint, Remains)>,
    /// Whether the node has found its disk damaged and stays down for good.
    pub halted: bool,
    /// The last text of the node's view. Used only while recording.
    headline: String,
}

/// The kinds of steps, as the digest encodes them.
#[derive(Clone, Copy)]
#[repr(u64)]
pub(crate) enum Step {
    Start = 1,
    Message = 2,
    Timer = 3,
    Request = 4,
    Sync = 5,
    Crash = 6,
    CrashPoint = 7,
    Links = 8,
    Clock = 9,
    Corrupt = 10,
}

/// The nodes of one run and the checks that watch them.
pub(crate) struct Cluster<N: Node<Family: FamilySpec>> {
    pub config: N::Config,
    /// Whether a record is durable as soon as it is written.
    pub immediate: bool,
    pub slots: Vec<Slot<N>>,
    pub judge: Judge<N::Family>,
    pub recording: Option<Recording>,
    pub now: Nanos,
    pub steps: u64,
    /// The node of the current step. Together with `running`, it determines who is responsible for a panic.
    pub actor: NodeId,
    pub running: Running,
    pub records_lost: RecordsLost,
    /// Whether the running node has read its clock.
    pub clock_read: Cell<bool>,
    pub effects: Vec<Effect<N>>,
    /// Copies of the nodes, if every handler runs twice.
    pub twins: Option<Box<Twins<N>>>,
}

impl<N: Node<Family: FamilySpec>> Cluster<N> {
    pub fn new(config: N::Config, choices: Vec<Choices>, immediate: bool, except: &[String], record: bool) -> Self {
        let judge = Judge::new(choices.len() as u32, N::configuration(&config), except);
        let slot = |choices| Slot {
            node: None,
            stable: N::Stable::default(),
            disk: Disk::new(immediate),
            choices,
            boot: 0,
            crash_point: None,
            halted: false,
            headline: String::new(),
        };
        Cluster {
            config,
            immediate,
            slots: choices.into_iter().map(slot).collect(),
            judge,
            recording: record.then(Recording::default),
            now: Nanos::ZERO,
            steps: 0,
            actor: NodeId::new(0),
            running: Running::Engine,
            records_lost: RecordsLost::default(),
            clock_read: Cell::new(false),
            effects: Vec::new(),
            twins: None,
        }
    }

    pub fn nodes(&self) -> u32 {
        self.slots.len() as u32
    }

    pub fn is_up(&self, id: NodeId) -> bool {
        self.slots[id.index()].node.is_some()
    }

    pub fn boot(&self, id: NodeId) -> u32 {
        self.slots[id.index()].boot
    }

    pub fn choices(&mut self, id: NodeId) -> &mut Choices {
        &mut self.slots[id.index()].choices
    }

    /// Returns the text of the node's view, or `down`.
    pub fn headline(&self, id: NodeId) -> String {
        let slot = &self.slots[id.index()];
        slot.node.as_ref().map_or_else(|| "down".to_owned(), |node| node.view(&slot.stable).to_string())
    }

    /// Describes what a running node is waiting for.
    pub fn waits_for(&mut self, id: NodeId) -> String {
        (self.actor, self.running) = (id, Running::Node);
        let waits = self.says_it_waits_for(id);
        self.running = Running::Engine;
        waits
    }

    fn says_it_waits_for(&self, id: NodeId) -> String {
        let slot = &self.slots[id.index()];
        let waits = slot.node.as_ref().and_then(|node| node.waits_for(id, self.nodes(), &slot.stable));
        waits.unwrap_or_else(|| self.headline(id))
    }

    pub fn context(&self, node: NodeId) -> CheckContext {
        CheckContext { step: self.steps, time: self.now, node }
    }

    #[inline]
    pub fn record(&mut self, node: NodeId, what: impl FnOnce(&mut Recording) -> TraceEvent) {
        if let Some(recording) = &mut self.recording {
            // Formatting messages, records and facts runs code of the node and its family.
            let before = std::mem::replace(&mut self.running, Running::Node);
            let what = what(recording);
            self.running = before;
            recording.add(self.now, self.steps, node, what);
        }
    }

    #[inline]
    pub fn begin(&mut self, step: Step, id: NodeId) {
        self.steps = self.steps.wrapping_add(1);
        self.actor = id;
        self.judge.digest.absorb((step as u64) << 32 | id.index() as u64);
        self.judge.digest.absorb(self.now.0);
    }

    /// Delivers a message to a node that is up.
    #[inline(always)]
    pub fn deliver(
        &mut self,
        id: NodeId,
        from: NodeId,
        number: u64,
        message: N::Message,
        transport: &mut impl Transport<N>,
    ) {
        assert!(self.is_up(id));
        self.steps = self.steps.wrapping_add(1);
        self.actor = id;
        // Messages store the kind of step in the top four bits. Other steps leave these bits empty, so the two
        // encodings cannot collide.
        let ends = (from.index() as u64) << 14 | id.index() as u64;
        self.judge.digest.absorb((Step::Message as u64) << 60 | ends << 32 | number & u64::from(u32::MAX));
        self.judge.digest.absorb(self.now.0);
        self.record(id, |recording| TraceEvent::Delivered {
            from,
            name: recording.named(from, id, number),
            text: format!("{message:?}"),
        });
        if self.twins.is_some() {
            self.note_input(id, transport.reads(id, self.now), Input::Message(from, message.clone()));
        }
        self.handle(id, transport, |node, cx| node.on_message(from, message, cx));
    }

    /// Runs the handler of an expired timer.
    #[inline(never)]
    pub fn fire(&mut self, id: NodeId, timer: N::Timer, transport: &mut impl Transport<N>) {
        self.begin(Step::Timer, id);
        timer.hash(&mut self.judge.digest);
        self.record(id, |_| TraceEvent::Fired { timer: format!("{timer:?}") });
        if self.twins.is_some() {
            self.note_input(id, transport.reads(id, self.now), Input::Timer(timer));
        }
        self.handle(id, transport, |node, cx| node.on_timer(timer, cx));
    }

    /// Delivers a client's request.
    #[inline(never)]
    pub fn request(&mut self, id: NodeId, request: RequestId, op: Op<N>, transport: &mut impl Transport<N>) {
        self.begin(Step::Request, id);
        request.hash(&mut self.judge.digest);
        op.hash(&mut self.judge.digest);
        self.record(id, |_| TraceEvent::Requested { request, op: op.to_string() });
        self.judge.observe(self.context(id), &Observed::Asked(request, &op));
        if self.twins.is_some() {
            self.note_input(id, transport.reads(id, self.now), Input::Request(request, op.clone()));
        }
        self.handle(id, transport, |node, cx| node.on_request(request, op, cx));
    }

    #[inline(always)]
    fn handle(&mut self, id: NodeId, transport: &mut impl Transport<N>, handler: impl FnOnce(&mut N, &mut Context<N>)) {
        let (nodes, note_choices) = (self.nodes(), self.recording.is_some());
        let now = transport.reads(id, self.now);
        let slot = &mut self.slots[id.index()];
        let node = slot.node.as_mut().expect("a step of a node that is up");
        self.running = Running::Node;
        handler(
            node,
            &mut Context::new(StepEnv {
                id,
                nodes,
                now,
                now_read: &self.clock_read,
                config: &self.config,
                stable: &mut slot.stable,
                choices: &mut slot.choices,
                effects: &mut self.effects,
                note_choices,
                disk_is_full: slot.disk.is_full,
                shadow: Some(&mut slot.disk.shadow),
            }),
        );
        let in_for_a_crash = slot.crash_point.is_some();
        if self.twins.is_some() {
            self.compare_with_twin(id);
        }
        self.end_of_handler(id, in_for_a_crash, transport);
    }

    #[inline(always)]
    pub fn end_of_handler(&mut self, id: NodeId, in_for_a_crash: bool, transport: &mut impl Transport<N>) {
        self.finish_handler(id, in_for_a_crash, transport);
        if !self.immediate {
            self.start_sync(id, transport);
        } else if N::NOTIFY_ON_SYNC && self.slots[id.index()].disk.lazy {
            self.on_all_lazy_synced(id, transport);
        }
    }

    /// Carries out the effects of a handler that has returned.
    #[inline(always)]
    fn finish_handler(&mut self, id: NodeId, in_for_a_crash: bool, transport: &mut impl Transport<N>) {
        self.running = Running::Engine;
        if self.clock_read.take() {
            transport.on_clock_read(id);
        }
        self.judge.handler_ended();
        if self.recording.is_some() {
            self.record_change(id);
        }
        // The list is reversed so that each effect can be popped from its end without moving the others.
        self.effects.reverse();
        while let Some(effect) = self.effects.pop() {
            let done = self.carry_out(id, effect, transport);
            if in_for_a_crash && self.inside_step(id, done, transport) {
                break;
            }
        }
    }

    /// Notifies a node of its lazy writes on a disk that makes every record durable immediately. If the node writes
    /// lazily in response, it is notified again within the same step. A node that never stops is reported as a
    /// violation.
    #[inline(never)]
    fn on_all_lazy_synced(&mut self, id: NodeId, transport: &mut impl Transport<N>) {
        for _ in 0..SYNCS_PER_STEP_MAX {
            let fact_emitted = self.slots[id.index()].disk.take_lazy();
            if !fact_emitted || !self.is_up(id) {
                return;
            }
            self.notify_of_sync(id, transport);
        }
        if self.slots[id.index()].disk.lazy && self.is_up(id) {
            self.judge.stands_still(self.context(id), endless_syncs(id));
        }
    }

    /// Notifies a node, within the same step, that a sync has made its lazy writes durable. Then starts the next sync.
    #[inline(never)]
    pub fn on_lazy_synced(&mut self, id: NodeId, transport: &mut impl Transport<N>) {
        let fact_emitted = self.slots[id.index()].disk.take_lazy();
        if fact_emitted && N::NOTIFY_ON_SYNC && self.is_up(id) {
            self.notify_of_sync(id, transport);
        }
        self.start_sync(id, transport);
    }

    fn notify_of_sync(&mut self, id: NodeId, transport: &mut impl Transport<N>) {
        let (nodes, note_choices) = (self.nodes(), self.recording.is_some());
        let now = transport.reads(id, self.now);
        let slot = &mut self.slots[id.index()];
        // The node reads the durable image while it writes, so the disk needs a separate image.
        slot.disk.shadow.keep(&slot.stable, 0);
        if let (Some(durable), true) = (&slot.disk.shadow.image, self.twins.is_some()) {
            let synced = Input::Synced(durable.clone());
            self.note_input(id, now, synced);
        }
        let slot = &mut self.slots[id.index()];
        let node = slot.node.as_mut().expect("it is up");
        self.running = Running::Node;
        let durable = slot.disk.shadow.image.as_ref().expect("it is kept from now on");
        let mut cx = Context::new(StepEnv {
            id,
            nodes,
            now,
            now_read: &self.clock_read,
            config: &self.config,
            stable: &mut slot.stable,
            choices: &mut slot.choices,
            effects: &mut self.effects,
            note_choices,
            disk_is_full: slot.disk.is_full,
            shadow: None,
        });
        node.on_synced(durable, &mut cx);
        let in_for_a_crash = slot.crash_point.is_some();
        if self.twins.is_some() {
            self.compare_with_twin(id);
        }
        self.finish_handler(id, in_for_a_crash, transport);
    }

    #[cold]
    fn record_change(&mut self, id: NodeId) {
        self.running = Running::Node;
        let after = self.headline(id);
        let slot = &self.slots[id.index()];
        let view = slot.node.as_ref().map(|node| {
            let view = serde_json::to_string(&node.view(&slot.stable));
            // Some values have no JSON, such as maps whose keys are structures.
            view.unwrap_or_else(|_| serde_json::json!({ "state": after }).to_string())
        });
        self.running = Running::Engine;
        if let (Some(recording), Some(view)) = (&mut self.recording, view) {
            recording.add_view(id, view);
        }
        let before = std::mem::replace(&mut self.slots[id.index()].headline, after.clone());
        if before != after && !before.is_empty() {
            self.record(id, |_| TraceEvent::Changed { before, after });
        }
    }

    /// Returns the number of records and effects that wait for syncs.
    pub fn unsynced(&self) -> usize {
        self.slots.iter().map(|slot| slot.disk.waiting()).sum()
    }

    /// Returns the last record that the running sync covers, or `None` if no sync is running.
    pub fn syncing(&self, id: NodeId) -> Option<u64> {
        self.slots[id.index()].disk.syncing
    }
}
