//! Carries out the effects of a handler in order. Effects wait until all earlier barrier writes are durable.

use crate::cluster::disk::{Leaving, Released};
use crate::cluster::nodes::{Cluster, Step, Transport};
use crate::cluster::panics::Running;
use crate::faults::crash_point::{CrashPoint, Done};
use crate::observe::trace::TraceEvent;
use splitbrain_core::node::{Effect, Fact, Node, NodeId, Outcome, Record, Reply, RequestId};
use splitbrain_core::spec::family::FamilySpec;
use std::hash::Hash;

impl<N: Node<Family: FamilySpec>> Cluster<N> {
    #[inline(always)]
    pub fn carry_out(&mut self, id: NodeId, effect: Effect<N>, transport: &mut impl Transport<N>) -> Option<Done> {
        match effect {
            Effect::Send { to, message } if self.waits(id) => {
                self.slots[id.index()].disk.hold(Leaving::Send { to, message });
            }
            Effect::Send { to, message } => return Some(self.send(id, to, message, transport)),
            Effect::Write { record, barrier } => return Some(self.write(id, record, barrier, transport)),
            Effect::SetTimer { timer, after } => transport.set_timer(self.now, id, timer, after),
            Effect::CancelTimer { timer } => transport.cancel_timer(id, timer),
            Effect::Log(text) => {
                self.record(id, |_| TraceEvent::Logged { text: text.into() });
                return None;
            }
            Effect::Chose { number, answer } => {
                self.record(id, |_| TraceEvent::Chose { number, answer });
                return None;
            }
            Effect::Reply { request, outcome } if self.waits(id) => {
                self.slots[id.index()].disk.hold(Leaving::Reply { request, outcome });
            }
            Effect::Reply { request, outcome } => self.reply(id, request, outcome, transport),
            Effect::Fact(fact) if self.waits(id) => {
                self.slots[id.index()].disk.hold(Leaving::Fact(fact));
            }
            Effect::Fact(fact) => self.emit(id, &fact, transport),
        }
        Some(Done::Other)
    }

    /// Returns whether new effects of this node must wait for its disk.
    #[inline(always)]
    fn waits(&self, id: NodeId) -> bool {
        !self.immediate && self.slots[id.index()].disk.waits()
    }

    #[inline(never)]
    fn write(&mut self, id: NodeId, record: Record<N>, barrier: bool, transport: &mut impl Transport<N>) -> Done {
        self.running = Running::Node;
        record.hash(&mut self.judge.digest);
        self.running = Running::Engine;
        self.judge.digest.absorb(u64::from(barrier));
        self.record(id, |_| TraceEvent::Wrote { record: format!("{record:?}"), barrier });
        if self.immediate {
            self.slots[id.index()].disk.lazy |= !barrier;
            self.durable(id, record, transport);
            return Done::Write;
        }
        self.slots[id.index()].disk.write(record, barrier);
        Done::Other
    }

    /// Checks a message against the sender's disk and passes it to the transport.
    #[inline(always)]
    fn send(&mut self, id: NodeId, to: NodeId, message: N::Message, transport: &mut impl Transport<N>) -> Done {
        self.running = Running::Node;
        let slot = &self.slots[id.index()];
        let check_durable = N::check_durable(&message, id, to, slot.disk.durable(&slot.stable));
        self.judge.check_durable(self.context(id), check_durable, || format!("{message:?} to {to}"));
        self.judge.digest.absorb(to.index() as u64);
        message.hash(&mut self.judge.digest);
        self.running = Running::Engine;
        if self.recording.is_none() {
            transport.send(self.now, id, to, message);
        } else {
            self.send_recorded(id, to, message, transport);
        }
        Done::Send
    }

    #[cold]
    fn send_recorded(&mut self, id: NodeId, to: NodeId, message: N::Message, transport: &mut impl Transport<N>) {
        self.running = Running::Node;
        let text = format!("{message:?}");
        self.running = Running::Engine;
        let (fate, number) = transport.send(self.now, id, to, message);
        self.record(id, |r| TraceEvent::Sent { to, name: r.name(id, to, number, &text), text, fate });
    }

    /// Carries out an effect that was waiting for the disk.
    fn leave(&mut self, id: NodeId, leaving: Leaving<N>, transport: &mut impl Transport<N>) -> Done {
        match leaving {
            Leaving::Send { to, message } => return self.send(id, to, message, transport),
            Leaving::Reply { request, outcome } => self.reply(id, request, outcome, transport),
            Leaving::Fact(fact) => self.emit(id, &fact, transport),
        }
        Done::Other
    }

    #[inline(never)]
    fn reply(&mut self, id: NodeId, request: RequestId, outcome: Outcome<Reply<N>>, transport: &mut impl Transport<N>) {
        self.record(id, |_| TraceEvent::Replied {
            request,
            outcome: outcome_text::<N>(&outcome),
            done: matches!(outcome, Outcome::Done(_)),
        });
        let was_made = transport.was_made(request);
        if !was_made {
            self.judge.unrequested(self.context(id), request);
        }
        self.judge.answered(self.context(id), request, &outcome);
        if was_made {
            transport.reply(self.now, id, request, outcome);
        }
    }

    /// Emits a fact that the handler reported explicitly.
    #[inline(always)]
    pub fn emit(&mut self, id: NodeId, fact: &Fact<N>, transport: &mut impl Transport<N>) {
        self.judge.fact_emitted(id, fact);
        self.fact(id, fact, transport);
    }

    /// Passes a fact to the checks and to the transport. The handler emitted it, or it follows from a durable record.
    #[inline(always)]
    fn fact(&mut self, id: NodeId, fact: &Fact<N>, transport: &mut impl Transport<N>) {
        self.record(id, |_| TraceEvent::Fact { fact: format!("{fact:?}") });
        self.judge.fact(self.context(id), fact);
        transport.fact(self.now, id, fact);
    }

    /// Makes a record durable and derives its facts.
    #[inline]
    pub fn durable(&mut self, id: NodeId, record: Record<N>, transport: &mut impl Transport<N>) {
        // `facts_of` and `apply` are the node's code, so a panic there is a violation. The callback is the engine's
        // code.
        self.running = Running::Node;
        N::facts_of(&record, &mut |fact| {
            self.running = Running::Engine;
            self.fact(id, &fact, transport);
            self.running = Running::Node;
        });
        self.slots[id.index()].disk.persist(record);
        self.running = Running::Engine;
    }

    #[inline]
    pub fn start_sync(&mut self, id: NodeId, transport: &mut impl Transport<N>) {
        let slot = &mut self.slots[id.index()];
        if let Some(upto) = slot.disk.wants_sync() {
            slot.disk.syncing = Some(upto);
            transport.start_sync(self.now, id, upto, slot.boot);
        }
    }

    /// Completes a sync: makes all records up to `upto` durable, one by one, and carries out the effects between them.
    pub fn sync(&mut self, id: NodeId, upto: u64, transport: &mut impl Transport<N>) {
        self.begin(Step::Sync, id);
        self.judge.digest.absorb(upto);
        let lie = self.slots[id.index()].disk.lies;
        self.record(id, |_| TraceEvent::Synced { upto, lie });
        while let Some(released) = self.slots[id.index()].disk.release(upto) {
            let done = match released {
                Released::Record(record) => {
                    self.durable(id, record, transport);
                    Done::Write
                }
                Released::Leaving(leaving) => self.leave(id, leaving, transport),
            };
            if self.slots[id.index()].crash_point.is_some() && self.inside_step(id, Some(done), transport) {
                return;
            }
        }
        if self.slots[id.index()].disk.lazy {
            return self.on_lazy_synced(id, transport);
        }
        self.start_sync(id, transport);
    }

    /// Counts an effect towards the armed crash point. Returns `true` if the node has reached it and crashed.
    #[cold]
    pub fn inside_step(&mut self, id: NodeId, done: Option<Done>, transport: &mut impl Transport<N>) -> bool {
        let Some(done) = done else { return false };
        let Some((crash_point, remains)) = &mut self.slots[id.index()].crash_point else { return false };
        let remains = *remains;
        let counts = match crash_point {
            CrashPoint::Writes(_) => done == Done::Write,
            CrashPoint::Sends(_) => done == Done::Send,
            CrashPoint::Effects(_) => true,
        };
        *crash_point.left() -= u32::from(counts);
        if !crash_point.is_reached() {
            return false;
        }
        self.emit_up_to_the_next_write(id, transport);
        self.crash(id, remains, transport);
        true
    }

    /// Emits the remaining facts of the step up to its next record.
    ///
    /// A fact survives a crash if all records before it survive. It is not an action of its own but a consequence of
    /// these records. The messages, replies and timers between the facts are lost.
    #[cold]
    fn emit_up_to_the_next_write(&mut self, id: NodeId, transport: &mut impl Transport<N>) {
        while let Some(effect) = self.effects.pop() {
            match effect {
                Effect::Fact(_) | Effect::Chose { .. } => _ = self.carry_out(id, effect, transport),
                Effect::Write { .. } => break,
                Effect::Send { .. }
                | Effect::Reply { .. }
                | Effect::SetTimer { .. }
                | Effect::CancelTimer { .. }
                | Effect::Log(_) => {}
            }
        }
        self.effects.clear();
    }
}

/// Formats an outcome for the trace.
fn outcome_text<N: Node<Family: FamilySpec>>(outcome: &Outcome<Reply<N>>) -> String {
    match outcome {
        Outcome::Done(reply) => format!("done: {reply}"),
        Outcome::Refused(why) => format!("refused: {why}"),
        Outcome::Unknown => "unknown".to_owned(),
        Outcome::Redirect(node) => format!("ask {node}"),
    }
}
