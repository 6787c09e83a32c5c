//! External events in the life of a node: start, crash, disk corruption, changes of its clock and its links.

use crate::cluster::clocks::Clock;
use crate::cluster::disk::{Leaving, Loss, Released};
use crate::cluster::nodes::{Cluster, Step, Transport};
use crate::cluster::panics::Running;
use crate::faults::crash_point::CrashPoint;
use crate::faults::plan::Remains;
use crate::observe::trace::TraceEvent;
use splitbrain_core::node::input::Input;
use splitbrain_core::node::{Context, Nanos, Node, NodeId, StepEnv};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::Observed;
use std::hash::{Hash, Hasher};

impl<N: Node<Family: FamilySpec>> Cluster<N> {
    /// Starts the node from the contents of its disk. If a record is corrupted, the protocol tries to recover. If it
    /// cannot, the node stays down for good.
    pub fn start(&mut self, id: NodeId, transport: &mut impl Transport<N>) {
        assert!(!self.is_up(id));
        self.begin(Step::Start, id);
        self.record(id, |_| TraceEvent::Started);
        let context = self.context(id);
        if self.slots[id.index()].boot > 0 {
            self.judge.observe(context, &Observed::Restarted(id));
        }
        if self.slots[id.index()].disk.damage_silently() {
            self.judge.disk_lost(id, 0, 1);
            self.replay_facts(id);
        }
        let corrupt = self.slots[id.index()].disk.find_corruption();
        let started = match corrupt {
            None => {
                let slot = &mut self.slots[id.index()];
                if let Some(image) = &slot.disk.shadow.image {
                    slot.stable = image.clone();
                }
                self.start_by(id, transport, Input::Start)
            }
            Some((record, before)) => {
                self.slots[id.index()].stable = before;
                let recovered = self.start_by(id, transport, Input::Recover(record));
                self.on_corruption_found(id, record, recovered.is_some());
                recovered
            }
        };
        match started {
            Some(node) => {
                let slot = &mut self.slots[id.index()];
                slot.node = Some(node);
                let in_for_a_crash = slot.crash_point.is_some();
                self.end_of_handler(id, in_for_a_crash, transport);
            }
            None => {
                self.running = Running::Engine;
                self.effects.clear();
            }
        }
    }

    fn start_by(&mut self, id: NodeId, transport: &impl Transport<N>, start: Input<N>) -> Option<N> {
        let (nodes, note_choices) = (self.nodes(), self.recording.is_some());
        let now = transport.clock(id).read(self.now);
        if self.twins.is_some() {
            let again = if let Input::Recover(record) = start { Input::Recover(record) } else { Input::Start };
            self.note_input(id, now, again);
        }
        let slot = &mut self.slots[id.index()];
        self.running = Running::Node;
        let node = start.handle(
            None,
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
        if self.twins.is_some() {
            self.compare_with_twin(id);
        }
        node
    }

    /// Handles a corrupted record. If the node has recovered, the disk drops this record and all later ones. Otherwise
    /// the node halts.
    #[cold]
    fn on_corruption_found(&mut self, id: NodeId, record: u64, recovered: bool) {
        self.judge.digest.absorb(record);
        self.judge.digest.absorb(u64::from(recovered));
        self.record(id, |_| TraceEvent::CorruptionFound { record, recovered });
        if recovered {
            let lost = self.slots[id.index()].disk.give_up_from(record);
            self.judge.disk_lost(id, 0, lost);
            self.replay_facts(id);
        } else {
            self.slots[id.index()].halted = true;
        }
    }

    /// Arms a crash inside one of the node's next steps.
    pub fn crash_point(&mut self, id: NodeId, crash_point: CrashPoint, remains: Remains) {
        self.begin(Step::CrashPoint, id);
        self.judge.digest.write(crash_point.to_string().as_bytes());
        self.record(id, |_| TraceEvent::CrashArmed { crash_point });
        let slot = &mut self.slots[id.index()];
        slot.crash_point = Some((crash_point, remains));
        // The crash may occur between two records of one step, so the disk needs its own image.
        slot.disk.shadow.keep(&slot.stable, 0);
    }

    /// Disarms a crash point that the node has not reached.
    pub fn disarm_crash(&mut self, id: NodeId) {
        if self.slots[id.index()].crash_point.take().is_some() {
            self.begin(Step::CrashPoint, id);
            self.record(id, |_| TraceEvent::CrashDisarmed);
        }
    }

    /// Crashes the node. It loses its memory, its unsynced records and the records that its disk had falsely reported
    /// as durable. `remains` determines how many unsynced records reached the disk anyway. The facts between those
    /// survive too.
    pub fn crash(&mut self, id: NodeId, remains: Remains, transport: &mut impl Transport<N>) -> Loss {
        assert!(self.is_up(id));
        self.begin(Step::Crash, id);
        let slot = &mut self.slots[id.index()];
        slot.node = None;
        let inside_step = slot.crash_point.take().is_some_and(|(crash_point, _)| crash_point.is_reached());
        slot.boot += 1;
        let boot = slot.boot;
        let (upto, mut loss) = slot.disk.crash(remains);
        let mut kept_records = 0;
        // A fact survives if all records before it survive. Waiting messages and replies are always lost.
        while let Some(released) = self.slots[id.index()].disk.release(upto) {
            match released {
                Released::Record(record) => {
                    kept_records += 1;
                    self.durable(id, record, transport);
                }
                Released::Leaving(Leaving::Fact(fact)) => self.emit(id, &fact, transport),
                Released::Leaving(Leaving::Send { .. } | Leaving::Reply { .. }) => {}
            }
        }
        self.slots[id.index()].disk.lose_unsynced();
        loss.claimed = self.slots[id.index()].disk.lose_claimed();
        self.records_lost.unsynced += loss.unsynced;
        self.records_lost.torn += u64::from(loss.torn);
        self.records_lost.claimed += loss.claimed;
        if kept_records > 0 || loss.claimed > 0 {
            self.judge.digest.absorb(kept_records << 32 ^ loss.claimed);
        }
        self.record(id, |_| TraceEvent::Crashed { loss, kept: kept_records, inside_step });
        let context = self.context(id);
        self.judge.observe(context, &Observed::Crashed(id));
        if loss.claimed > 0 {
            self.judge.disk_lost(id, loss.claimed, 0);
            self.replay_facts(id);
        } else if N::FORGETS_FACTS {
            self.judge.observe(context, &Observed::Lost(id));
        }
        transport.crashed(self.now, id, boot, loss);
        loss
    }

    /// Rebuilds the oracle's copy of the node's disk after the disk has lost durable records.
    #[cold]
    fn replay_facts(&mut self, id: NodeId) {
        let context = self.context(id);
        self.judge.observe(context, &Observed::Lost(id));
        let mut facts = Vec::new();
        self.running = Running::Node;
        for record in self.slots[id.index()].disk.kept_records() {
            N::facts_of(record, &mut |fact| facts.push(fact));
        }
        self.running = Running::Engine;
        for fact in &facts {
            self.judge.observe(context, &Observed::Holds(id, fact));
        }
    }

    /// Corrupts a synced record. The node notices it at its next start.
    pub fn corrupt(&mut self, id: NodeId, record: u64) {
        self.begin(Step::Corrupt, id);
        self.judge.digest.absorb(record);
        self.slots[id.index()].disk.corrupt_record(record);
        self.record(id, |_| TraceEvent::RecordCorrupted { record });
    }

    /// Records a change of the node's clock. This is a step in which no node runs.
    pub fn clock_put(&mut self, id: NodeId, clock: Clock) {
        self.begin(Step::Clock, id);
        let reads: Nanos = clock.read(self.now);
        self.judge.digest.absorb(reads.0);
        self.judge.digest.absorb(clock.ppm() as u64);
        self.record(id, |_| TraceEvent::ClockPut { reads, ppm: clock.ppm() });
    }

    /// Records that links were cut or healed. This is a step in which no node runs.
    pub fn links(&mut self, healed: bool, from: &[NodeId], to: &[NodeId]) {
        self.begin(Step::Links, NodeId::new(u32::from(healed)));
        (from, to).hash(&mut self.judge.digest);
        if let Some(recording) = &mut self.recording {
            let what = TraceEvent::Links { healed, from: from.to_vec(), to: to.to_vec() };
            recording.add(self.now, self.steps, None, what);
        }
    }

    /// Adds the start or the end of a fault to the trace. This is not a step, because the fault shows only in later
    /// steps.
    pub fn note_fault(&mut self, node: Option<NodeId>, text: impl FnOnce() -> String) {
        if let Some(recording) = &mut self.recording {
            recording.add(self.now, self.steps, node, TraceEvent::Fault { text: text() });
        }
    }
}
