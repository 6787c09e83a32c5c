//! Carries out the effects of a handler in order. Effects wait until all earlier barrier writes are durable.
//!
//! Effects are large, and a processor stalls when it reads a fresh copy in other pieces than it has written. So they
//! are examined where they are, and moved only to their final place.

use crate::cluster::nodes::Timer;
use crate::cluster::panics::Running;
use crate::cluster::state::Cluster;
use crate::cluster::transport::Transport;
use crate::faults::crash_point::Done;
use crate::observe::checks::Outgoing;
use crate::typed::disk::Released;
use crate::typed::nodes::Typed;
use splitbrain_core::node::Stable;
use splitbrain_core::node::{Effect, Fact, Node, NodeId, Outcome, Record, Span};
use splitbrain_core::spec::family::FamilySpec;
use std::hash::Hash;
use std::mem::ManuallyDrop;

impl<N: Node<Family: FamilySpec>> Typed<N> {
    /// Carries out the effects of the step, up to the crash point of the node.
    #[inline(never)]
    pub(super) fn carry_out_all(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        let in_for_a_crash = cluster.slots[id.index()].crash_point.is_some();
        // After a panic, the remaining effects are leaked. Dropping them could panic again and abort the program.
        let mut list = ManuallyDrop::new(std::mem::take(&mut self.effects));
        let mut effects = list.iter_mut();
        while let Some(effect) = effects.next() {
            let done = self.carry_out(id, effect, cluster, transport);
            if in_for_a_crash
                && let Some(done) = done
                && let Some(remains) = cluster.count_effect(id, done)
            {
                self.emit_up_to_the_next_write(id, effects.into_slice(), cluster, transport);
                self.on_crash(id, remains, cluster, transport);
                break;
            }
        }
        self.reuse(list);
    }

    /// Keeps the memory of a list of spent effects for the next step.
    #[inline(always)]
    fn reuse(&mut self, mut list: ManuallyDrop<Vec<Effect<N>>>) {
        // Neither the effects nor the list that is replaced own anything, so `forget` only saves checks.
        while let Some(effect) = list.pop() {
            std::mem::forget(effect);
        }
        std::mem::forget(std::mem::replace(&mut self.effects, ManuallyDrop::into_inner(list)));
    }

    /// Carries out the effects of a step. It has a fast path for the most common steps: those without effects, and
    /// those that only send a message which can leave at once.
    #[inline(always)]
    pub(super) fn carry_out_quickly(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        match self.effects[..] {
            [Effect::Send { .. }] if !self.waits(id, cluster) && cluster.slots[id.index()].crash_point.is_none() => {
                let mut list = ManuallyDrop::new(std::mem::take(&mut self.effects));
                self.send(id, &mut list[0], cluster, transport);
                self.reuse(list);
            }
            [] => {}
            _ => self.carry_out_all(id, cluster, transport),
        }
    }

    /// Carries out an effect or holds it back. Takes everything that it owns.
    #[inline(always)]
    fn carry_out(
        &mut self,
        id: NodeId,
        effect: &mut Effect<N>,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) -> Option<Done> {
        match *effect {
            Effect::Send { .. } | Effect::Reply { .. } if self.waits(id, cluster) => self.hold(id, effect),
            Effect::Send { .. } => return Some(self.send(id, effect, cluster, transport)),
            Effect::Reply { .. } => self.reply(id, effect, cluster, transport),
            Effect::Write { .. } => return Some(self.write(id, effect, cluster, transport)),
            Effect::SetTimer { timer, after } => self.set_timer(id, timer, after, cluster, transport),
            Effect::CancelTimer { timer } => {
                if let Some(timer) = self.members[id.index()].timers.find(timer) {
                    transport.cancel_timer(id, timer);
                    if cluster.is_recording() {
                        cluster.draw_timer(id, timer, None, transport);
                    }
                }
            }
            Effect::Log(ref mut text) => {
                cluster.record_remark(id, std::mem::take(text));
                return None;
            }
            Effect::Fact(ref fact) if let Some(line) = N::line_of(fact) => {
                cluster.record_log(id, line.clone());
                *effect = spent();
                return None;
            }
            Effect::Chose { number, answer } => {
                cluster.record_choice(id, number, answer);
                return None;
            }
            Effect::Fact(ref fact) => {
                let done = counted::<N>(fact);
                if self.waits(id, cluster) && !N::Family::is_snapshot(fact) {
                    self.hold(id, effect);
                } else {
                    self.checks.emit(id, fact, cluster, transport);
                    if std::mem::needs_drop::<Fact<N>>() {
                        *effect = spent();
                    }
                }
                return done;
            }
        }
        Some(Done::Other)
    }

    /// Returns whether new effects of this node must wait for its disk.
    #[inline(always)]
    fn waits(&self, id: NodeId, cluster: &Cluster) -> bool {
        !cluster.immediate && self.members[id.index()].disk.waits()
    }

    #[inline(never)]
    fn hold(&mut self, id: NodeId, effect: &mut Effect<N>) {
        self.members[id.index()].disk.hold(take(effect));
    }

    #[inline]
    fn set_timer(
        &mut self,
        id: NodeId,
        timer: N::Timer,
        after: Span,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) {
        let timers = &mut self.members[id.index()].timers;
        let number = timers.find(timer).unwrap_or_else(|| {
            transport.add_timer(id, &timer);
            timers.add(timer)
        });
        transport.set_timer(cluster.now, Timer { node: id, id: number, name: &timer }, after);
        if cluster.is_recording() {
            cluster.draw_timer(id, number, Some(&timer), transport);
        }
    }

    #[inline(never)]
    fn write(
        &mut self,
        id: NodeId,
        effect: &mut Effect<N>,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) -> Done {
        let Effect::Write { ref record, barrier } = *effect else { unreachable!() };
        cluster.running = Running::Node;
        record.hash(&mut cluster.judge.digest);
        cluster.running = Running::Engine;
        cluster.judge.digest.absorb(u64::from(barrier));
        if cluster.is_recording() {
            cluster.record_write(id, record, N::Stable::file_changes(record), barrier);
        }

        if cluster.chronicle.is_some() {
            cluster.slots[id.index()].wrote_at_message_of = cluster.sender();
        }

        let Effect::Write { record, .. } = take(effect) else { unreachable!() };
        if cluster.immediate {
            self.members[id.index()].disk.lazy |= !barrier;
            self.durable(id, record, cluster, transport);
            return Done::Write;
        }
        self.members[id.index()].disk.write(record, barrier);
        Done::Other
    }

    /// Checks a message against the sender's disk and passes it to the transport.
    #[inline(always)]
    fn send(
        &mut self,
        id: NodeId,
        effect: &mut Effect<N>,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) -> Done {
        let Effect::Send { to, ref message } = *effect else { unreachable!() };
        cluster.running = Running::Node;
        let member = &self.members[id.index()];
        let claim = N::check_durable(message, id, to, member.disk.durable(&member.stable));
        self.checks.check_message(id, Outgoing { message, to }, claim, cluster);
        cluster.judge.digest.absorb(to.index() as u64);
        message.hash(&mut cluster.judge.digest);
        cluster.running = Running::Engine;

        let sending = transport.send(cluster.now, id, to, self.messages.next_id(), message);
        if cluster.is_recording() {
            cluster.record_send(id, to, message, N::answer_in(message), sending);
            cluster.record_words(&|| N::message_in_words(message));
        }

        if sending.copies > 0 {
            self.messages.insert(|| take_message(effect), sending.copies);
        } else {
            *effect = spent();
        }
        Done::Send
    }

    /// Carries out an effect that was waiting for the disk.
    fn leave(
        &mut self,
        id: NodeId,
        effect: &mut Effect<N>,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) -> Option<Done> {
        match effect {
            Effect::Send { .. } => Some(self.send(id, effect, cluster, transport)),
            Effect::Reply { .. } => {
                self.reply(id, effect, cluster, transport);
                Some(Done::Other)
            }
            Effect::Fact(fact) => {
                self.checks.emit(id, fact, cluster, transport);
                counted::<N>(fact)
            }
            _ => unreachable!("only messages, replies and facts wait for the disk"),
        }
    }

    #[inline(never)]
    fn reply(&mut self, id: NodeId, effect: &mut Effect<N>, cluster: &mut Cluster, transport: &mut dyn Transport) {
        let Effect::Reply { request, ref mut outcome } = *effect else { unreachable!() };
        let outcome = std::mem::replace(outcome, Outcome::Unknown);
        let was_made = transport.was_made(request);
        self.checks.check_reply(id, request, was_made, &outcome, cluster);
        if was_made {
            transport.reply(cluster.now, id, request, self.ledger.keep_reply(outcome));
        }
    }

    /// Makes a record durable and derives its facts.
    #[inline(never)]
    pub(super) fn durable(
        &mut self,
        id: NodeId,
        record: Record<N>,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) {
        // `facts_of` and `apply` are the node's code, so a panic there is a violation. The callback is the engine's
        // code.
        cluster.running = Running::Node;
        N::facts_of(&record, &mut |fact| {
            cluster.running = Running::Engine;
            self.checks.fact(id, &fact, cluster, transport);
            cluster.running = Running::Node;
        });
        self.members[id.index()].disk.persist(record);
        cluster.running = Running::Engine;
    }

    pub(super) fn start_sync(&mut self, id: NodeId, cluster: &Cluster, transport: &mut dyn Transport) {
        let disk = &mut self.members[id.index()].disk;
        if let Some(upto) = disk.wants_sync() {
            disk.syncing = Some(upto);
            transport.start_sync(cluster.now, id, upto, cluster.boot(id));
        }
    }

    pub(super) fn on_sync(&mut self, id: NodeId, upto: u64, cluster: &mut Cluster, transport: &mut dyn Transport) {
        cluster.begin_sync(id, upto, self.members[id.index()].disk.lies);
        while let Some(released) = self.members[id.index()].disk.release(upto) {
            let done = match released {
                Released::Record(record) => {
                    self.durable(id, record, cluster, transport);
                    Some(Done::Write)
                }
                Released::Leaving(mut effect) => self.leave(id, &mut effect, cluster, transport),
            };
            if cluster.slots[id.index()].crash_point.is_some()
                && let Some(done) = done
                && let Some(remains) = cluster.count_effect(id, done)
            {
                return self.on_crash(id, remains, cluster, transport);
            }
        }

        if self.members[id.index()].disk.lazy {
            return self.on_lazy_synced(id, cluster, transport);
        }
        self.start_sync(id, cluster, transport);
    }

    /// Emits the remaining facts of the step up to its next record.
    ///
    /// A fact survives a crash if all records before it survive. It is not an action of its own but a consequence of
    /// these records. The messages, replies and timers between the facts are lost.
    #[cold]
    fn emit_up_to_the_next_write(
        &mut self,
        id: NodeId,
        effects: &mut [Effect<N>],
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) {
        for effect in &mut *effects {
            match *effect {
                Effect::Fact(ref fact) if N::line_of(fact).is_some() => {}
                Effect::Fact(_) if self.waits(id, cluster) => self.hold(id, effect),
                Effect::Fact(ref fact) => self.checks.emit(id, fact, cluster, transport),
                Effect::Chose { number, answer } => cluster.record_choice(id, number, answer),
                Effect::Write { .. } => break,
                Effect::Send { .. }
                | Effect::Reply { .. }
                | Effect::SetTimer { .. }
                | Effect::CancelTimer { .. }
                | Effect::Log(_) => {}
            }
        }
        effects.fill_with(spent);
    }
}

/// Returns the placeholder for an effect that has been carried out. It owns nothing.
#[inline(always)]
fn spent<N: Node>() -> Effect<N> {
    Effect::Chose { number: 0, answer: 0 }
}

#[inline(always)]
fn take<N: Node>(effect: &mut Effect<N>) -> Effect<N> {
    std::mem::replace(effect, spent())
}

/// Returns how a fact counts towards a crash inside a step. An annotation must not move such a crash.
#[inline(always)]
fn counted<N: Node<Family: FamilySpec>>(fact: &Fact<N>) -> Option<Done> {
    (!N::Family::is_annotation(fact)).then_some(Done::Other)
}

#[inline(always)]
fn take_message<N: Node>(effect: &mut Effect<N>) -> N::Message {
    // With the test before the move, no copy must be kept in case of a panic.
    assert!(matches!(effect, Effect::Send { .. }));
    let Effect::Send { message, .. } = take(effect) else { unreachable!() };
    message
}
