//! The state of a cluster that is the same for every protocol, and the steps in which no node runs.

use crate::cluster::clocks::Clock;
use crate::cluster::disk::Loss;
use crate::cluster::nodes::{Envelope, Nodes};
use crate::cluster::panics::Running;
use crate::faults::crash_point::{CrashPoint, Done};
use crate::faults::plan::Remains;
use crate::observe::checks::{CheckContext, Judge};
use crate::observe::chronicle::Chronicle;
use crate::observe::summary::RecordsLost;
use crate::observe::trace::{Recording, TraceEvent};
use splitbrain_core::node::{Choices, Nanos, NodeId};
use splitbrain_core::programs::external::Surroundings;
use splitbrain_core::spec::oracle::Time;
use std::cell::Cell;
use std::hash::{Hash, Hasher};

/// The state of one node.
pub(crate) struct Slot {
    pub is_up: bool,
    pub clock: Clock,
    pub clock_has_jumped: bool,
    pub surroundings: Surroundings,
    pub choices: Choices,
    /// The number of crashes so far. It identifies events that belong to an earlier run of the node.
    pub boot: u32,
    /// An armed crash inside a step, and the unsynced records that will survive it.
    pub crash_point: Option<(CrashPoint, Remains)>,
    /// Whether the node has found its disk damaged and stays down for good.
    pub halted: bool,
    /// The sender of the message at which the node has last written a record, if it did so at a message.
    pub wrote_at_message_of: Option<NodeId>,
    /// The last text of the node's view. Used only while recording.
    pub headline: String,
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
    Rot = 11,
    EmptyDisk = 12,
    Configure = 13,
}

/// The time, the checks and the trace of one run, and the state of its nodes.
pub(crate) struct Cluster {
    /// Whether a record is durable as soon as it is written.
    pub immediate: bool,
    pub slots: Vec<Slot>,
    pub judge: Judge,
    pub recording: Option<Recording>,
    /// `None` unless the run tells its story.
    pub chronicle: Option<Box<Chronicle>>,
    pub now: Nanos,
    /// How long the current event has waited in an inbox.
    pub waited: Nanos,
    pub steps: u64,
    /// The node of the current step. Together with `running`, it determines who is responsible for a panic.
    pub actor: NodeId,
    /// The latest step that has delivered a message, and its sender.
    pub last_delivery: (u64, NodeId),
    pub running: Running,
    pub records_lost: RecordsLost,
    /// Whether the running node has read its clock.
    pub clock_read: Cell<bool>,
    /// Whether any clock has ever differed from the true time.
    pub clocks_differ: bool,
    /// Whether a schedule has let a timer expire early. The time then says nothing about what nodes may do.
    pub is_timeless: bool,
}

impl Cluster {
    pub fn new(
        judge: Judge,
        choices: Vec<Choices>,
        immediate: bool,
        record: bool,
        surroundings: &Surroundings,
    ) -> Self {
        let slot = |choices| Slot {
            surroundings: surroundings.clone(),
            is_up: false,
            clock: Clock::TRUE,
            clock_has_jumped: false,
            choices,
            boot: 0,
            crash_point: None,
            halted: false,
            wrote_at_message_of: None,
            headline: String::new(),
        };
        let mut recording = record.then(Recording::default);
        if let Some(recording) = &mut recording {
            recording.salt = surroundings.salt;
            recording.wants_words = surroundings.wants_words;
        }
        Cluster {
            immediate,
            slots: choices.into_iter().map(slot).collect(),
            judge,
            recording,
            chronicle: None,
            now: Nanos::ZERO,
            waited: Nanos::ZERO,
            steps: 0,
            actor: NodeId::new(0),
            last_delivery: (0, NodeId::new(0)),
            running: Running::Engine,
            records_lost: RecordsLost::default(),
            clock_read: Cell::new(false),
            clocks_differ: false,
            is_timeless: false,
        }
    }

    #[inline]
    pub fn nodes(&self) -> u32 {
        self.slots.len() as u32
    }

    #[inline]
    pub fn is_up(&self, id: NodeId) -> bool {
        self.slots[id.index()].is_up
    }

    #[inline]
    pub fn boot(&self, id: NodeId) -> u32 {
        self.slots[id.index()].boot
    }

    pub fn choices(&mut self, id: NodeId) -> &mut Choices {
        &mut self.slots[id.index()].choices
    }

    /// Returns the reading of the node's clock.
    #[inline]
    pub fn reads(&self, id: NodeId) -> Nanos {
        if self.clocks_differ { self.reads_slow(id) } else { self.now }
    }

    #[inline(never)]
    fn reads_slow(&self, id: NodeId) -> Nanos {
        self.slots[id.index()].clock.read(self.now)
    }

    /// Returns the time of an event at this node, for the oracle.
    #[inline]
    pub fn time_at(&self, id: NodeId) -> Option<Time> {
        let mut time = Time::new(self.now, self.reads(id), !self.clocks_differ);
        time.has_jumped = !time.clocks_are_true && self.slots[id.index()].clock_has_jumped;
        time.waited = self.waited;
        (!self.is_timeless).then_some(time)
    }

    /// Describes what a running node is waiting for.
    pub fn waits_for(&mut self, id: NodeId, nodes: &dyn Nodes) -> String {
        (self.actor, self.running) = (id, Running::Node);
        let waits = nodes.waits_for(id).unwrap_or_else(|| nodes.headline(id));
        self.running = Running::Engine;
        waits
    }

    #[inline]
    pub fn context(&self, node: NodeId) -> CheckContext {
        CheckContext { step: self.steps, time: self.now, node }
    }

    #[inline]
    pub fn begin(&mut self, step: Step, id: NodeId) {
        self.steps = self.steps.wrapping_add(1);
        self.actor = id;
        self.judge.digest.absorb((step as u64) << 32 | id.index() as u64);
        self.judge.digest.absorb(self.now.0);
    }

    /// Begins the step in which a message arrives.
    #[inline]
    pub fn begin_delivery(&mut self, &Envelope { from, to: id, number, .. }: &Envelope) {
        self.steps = self.steps.wrapping_add(1);
        self.actor = id;
        self.last_delivery = (self.steps, from);
        // Messages store the kind of step in the top four bits. Other steps leave these bits empty, so the two
        // encodings cannot collide.
        let ends = (from.index() as u64) << 14 | id.index() as u64;
        self.judge.digest.absorb((Step::Message as u64) << 60 | ends << 32 | number & u64::from(u32::MAX));
        self.judge.digest.absorb(self.now.0);
    }

    pub fn begin_start(&mut self, id: NodeId) {
        assert!(!self.is_up(id));
        self.begin(Step::Start, id);
        self.record(id, |_| TraceEvent::Started);
        self.narrate(|chronicle, now| chronicle.on_started(now, id));
    }

    pub fn begin_sync(&mut self, id: NodeId, upto: u64, lie: bool) {
        self.begin(Step::Sync, id);
        self.judge.digest.absorb(upto);
        self.record(id, |_| TraceEvent::Synced { upto, lie });
    }

    /// Begins the step in which a node crashes. Returns whether it has reached a crash point inside another step.
    pub fn begin_crash(&mut self, id: NodeId) -> bool {
        assert!(self.is_up(id));
        self.begin(Step::Crash, id);
        self.narrate(|chronicle, now| chronicle.on_crashed(now, id));
        let slot = &mut self.slots[id.index()];
        slot.is_up = false;
        slot.boot += 1;
        slot.surroundings.long_requests.get_mut().clear();
        slot.crash_point.take().is_some_and(|(crash_point, _)| crash_point.is_reached())
    }

    /// Counts the records that a crash has destroyed, and the unsynced ones that have survived it.
    pub fn count_losses(&mut self, id: NodeId, loss: Loss, kept_records: u64, inside_step: bool) {
        self.records_lost.unsynced += loss.unsynced;
        self.records_lost.torn += u64::from(loss.torn);
        self.records_lost.claimed += loss.claimed;
        if kept_records > 0 || loss.claimed > 0 {
            self.judge.digest.absorb(kept_records << 32 ^ loss.claimed);
        }
        self.record(id, |_| TraceEvent::Crashed { loss, kept: kept_records, inside_step });
    }

    /// Registers that a starting node has found a corrupted record. It halts unless it has recovered.
    pub fn found_corruption(&mut self, id: NodeId, record: u64, recovered: bool) {
        self.judge.digest.absorb(record);
        self.judge.digest.absorb(u64::from(recovered));
        self.record(id, |_| TraceEvent::CorruptionFound { record, recovered });
        self.slots[id.index()].halted |= !recovered;
        if !recovered {
            self.narrate(|chronicle, now| chronicle.on_strike(now, format!("{id} finds a corrupted record and halts")));
        }
    }

    /// Arms a crash inside one of the node's next steps.
    pub fn crash_point(&mut self, id: NodeId, crash_point: CrashPoint, remains: Remains, nodes: &mut dyn Nodes) {
        self.begin(Step::CrashPoint, id);
        self.judge.digest.write(crash_point.to_string().as_bytes());
        self.record(id, |_| TraceEvent::CrashArmed { crash_point });
        let slot = &mut self.slots[id.index()];
        slot.crash_point = Some((crash_point, remains));
        // The crash may occur between two records of one step, so the disk needs its own image.
        nodes.keep_image(id);
    }

    /// Disarms a crash point that the node has not reached.
    pub fn disarm_crash(&mut self, id: NodeId) {
        if self.slots[id.index()].crash_point.take().is_some() {
            self.begin(Step::CrashPoint, id);
            self.record(id, |_| TraceEvent::CrashDisarmed);
        }
    }

    /// Counts an effect towards the armed crash point. If the node has reached it, returns what survives the crash.
    #[cold]
    pub fn count_effect(&mut self, id: NodeId, done: Done) -> Option<Remains> {
        let (crash_point, remains) = self.slots[id.index()].crash_point.as_mut()?;
        let counts = match crash_point {
            CrashPoint::Writes(_) => done == Done::Write,
            CrashPoint::Sends(_) => done == Done::Send,
            CrashPoint::Effects(_) => true,
        };
        *crash_point.left() -= u32::from(counts);
        crash_point.is_reached().then_some(*remains)
    }

    /// Corrupts a synced record. The node notices it at its next start.
    pub fn corrupt(&mut self, id: NodeId, record: u64, nodes: &mut dyn Nodes) {
        self.begin(Step::Corrupt, id);
        self.judge.digest.absorb(record);
        nodes.disk(id).corrupt_record(record);
        self.record(id, |_| TraceEvent::RecordCorrupted { record });
        self.narrate(|chronicle, now| chronicle.on_strike(now, format!("a record on the disk of {id} is corrupted")));
    }

    /// Begins the step in which data of a running node rots.
    pub fn begin_rot(&mut self, id: NodeId, draw: u64) {
        self.begin(Step::Rot, id);
        self.judge.digest.absorb(draw);
        self.record(id, |_| TraceEvent::BitRot { draw });
        self.narrate(|chronicle, now| chronicle.on_strike(now, format!("data on the disk of {id} changes silently")));
    }

    /// Takes the step in which a node that is down gets an empty disk.
    pub fn on_disk_emptied(&mut self, id: NodeId) {
        assert!(!self.is_up(id));
        self.begin(Step::EmptyDisk, id);
        self.slots[id.index()].halted = false;
        self.judge.disk_loss(id).emptied = true;
        self.record(id, |_| TraceEvent::DiskEmptied);
        self.narrate(|chronicle, now| chronicle.on_strike(now, format!("{id} gets an empty disk")));
    }

    /// Takes the step in which a node gets other settings.
    pub fn on_configured(&mut self, id: NodeId, change: &str) {
        self.begin(Step::Configure, id);
        self.judge.digest.write(change.as_bytes());
        self.record(id, |_| TraceEvent::Configured { change: change.to_owned() });
    }

    /// Marks the start of the read-back in the trace. This is not a step.
    pub fn begin_read_back(&mut self) {
        if let Some(recording) = &mut self.recording {
            recording.add(self.now, self.steps, None, TraceEvent::ReadBack);
        }
    }

    /// Sets the reading of all clocks before the nodes start, and returns such a clock. This is not a step.
    pub fn start_clocks_at(&mut self, epoch: Nanos) -> Clock {
        let clock = Clock::put(Nanos::ZERO, epoch, 0);
        for slot in &mut self.slots {
            (slot.clock, slot.surroundings.epoch) = (clock, epoch);
        }
        self.clocks_differ = epoch > Nanos::ZERO;
        self.recording.iter_mut().for_each(|recording| recording.epoch = epoch);
        clock
    }

    /// Changes the node's clock. This is a step in which no node runs.
    pub fn clock_put(&mut self, id: NodeId, clock: Clock) {
        self.begin(Step::Clock, id);
        let (slot, reads) = (&mut self.slots[id.index()], clock.read(self.now));
        let step = reads.0.wrapping_sub(slot.clock.read(self.now).0).cast_signed();
        slot.surroundings.clock_steps = slot.surroundings.clock_steps.wrapping_add(step);
        slot.clock = clock;
        slot.clock_has_jumped |= step != 0;
        self.clocks_differ = true;

        self.judge.digest.absorb(reads.0);
        self.judge.digest.absorb(clock.ppm() as u64);
        self.record(id, |_| TraceEvent::ClockPut { reads, ppm: clock.ppm() });
    }

    /// Records that links were cut or healed. This is a step in which no node runs.
    pub fn on_links_changed(&mut self, healed: bool, occurrence: Option<usize>, from: &[NodeId], to: &[NodeId]) {
        self.begin(Step::Links, NodeId::new(u32::from(healed)));
        (from, to).hash(&mut self.judge.digest);
        self.narrate(|chronicle, now| chronicle.on_links_changed(now, healed, occurrence, from, to));
        if let Some(recording) = &mut self.recording {
            let what = TraceEvent::Links { healed, from: from.to_vec(), to: to.to_vec() };
            recording.add(self.now, self.steps, None, what);
        }
    }
}
