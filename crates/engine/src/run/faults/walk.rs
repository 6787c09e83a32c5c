//! The fault `walk`: a random walk through the orders in which a network can deliver messages.
//!
//! Other faults happen at a time. A walk draws before every arrival of a message, so its faults gather where the
//! protocol is busy. It cuts links, crashes nodes, sends requests, and lets any message that was ever sent arrive
//! again, also through its own cuts. Timers keep their times.
//!
//! A walk knows no protocol. It notes a [`Mark`] for each kind of delivery, so that a search can return to a rare one.

mod archive;
mod cuts;
mod draws;
mod style;

use crate::clients::workload::ClientAction;
use crate::cluster::nodes::{AnyMessage, Envelope};
use crate::config::Order;
use crate::faults::declared;
use crate::observe::message_names::write_kind;
use crate::observe::trace::TraceEvent;
use crate::run::faults::Injector;
use crate::run::{Event, World};
use archive::{Archive, Pile};
use cuts::Cuts;
use splitbrain_core::compact::LookupSet;
use splitbrain_core::node::{Digest, Nanos, NodeId, Purpose, SortedMap, Span, Stream, mix};
use style::{Style, pick};

/// A cluster without messages gets so many steps in each `pace`.
const TICKS: u64 = 4;

/// A tick draws as often as so many arrivals, because it may be all that happens.
const DRAWS_PER_TICK: u64 = 8;

/// Requests and old messages cause further arrivals, which draw again. Beyond so many arrivals in each `pace`, a walk
/// adds neither, or they would multiply without end.
const ARRIVALS_PER_PACE: u64 = 100;

/// The first delivery with a signature since the draws of a run last changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mark {
    /// A hash of the kind of the message, its age, who leads, and the kinds of its effects.
    pub signature: u32,
    /// The time of the delivery.
    pub at: Nanos,
}

/// A message that was sent during a walk.
#[derive(Clone, Copy)]
struct Sent {
    envelope: Envelope,
    kind: u32,
    /// The highest term that had a leader at that time.
    term: u64,
    /// Whether an old message has caused it.
    is_follow_up: bool,
}

pub(crate) struct Walk {
    /// The occurrence of the fault. `None` once it has ended.
    by: Option<usize>,
    rules: declared::Walk,
    began: Nanos,
    draws: Stream,
    style: Style,
    cuts: Cuts,
    sent: Vec<Sent>,
    archive: Archive,
    /// The requests that may arrive again.
    requests: Vec<Event>,
    arrivals: u64,
    is_ticking: bool,
    /// Whether the current step handles an old message.
    is_repeating: bool,
    /// The latest leader with its term, and how many terms each node has led.
    leader: Option<(NodeId, u64)>,
    leads: SortedMap<NodeId, u32>,
    /// A bit for each kind of message that the current step has sent.
    kinds_sent: u64,
    /// Keeps its memory from one message to the next.
    kind: String,
    marks: Vec<Mark>,
    signatures: LookupSet<u32>,
}

impl Walk {
    /// Keeps a message, and returns the event of its arrival.
    pub fn keep(&mut self, envelope: Envelope, message: &dyn AnyMessage, term: u64) -> Event {
        self.kind.clear();
        write_kind(&mut self.kind, message);
        let kind = mix(Digest::fingerprint(&self.kind)) as u32;

        self.kinds_sent |= 1 << (kind % u64::BITS);
        self.sent.push(Sent { envelope, kind, term, is_follow_up: self.is_repeating });
        Event::Walk { message: Some(self.sent.len() as u32 - 1) }
    }

    /// Changes all later draws. Earlier marks belong to the run that this one repeats.
    pub fn rekey(&mut self, salt: u64) {
        self.draws.rekey(salt);
        if self.draws.below(2) == 0 {
            self.style = Style::draw(&self.rules, &mut self.draws);
        }
        self.marks.clear();
        self.signatures = LookupSet::new();
    }

    pub fn into_marks(self) -> Vec<Mark> {
        self.marks
    }

    fn note_leader(&mut self, leader: NodeId, term: u64) {
        if self.leader.replace((leader, term)) != Some((leader, term)) {
            *self.leads.entry(leader).or_default() += 1;
        }
    }

    /// Returns whether a node has led twice. It may then take the answers of one term for those of another.
    fn has_returned(&self, node: NodeId) -> bool {
        self.leads.get(&node).is_some_and(|terms| *terms > 1)
    }

    fn happens(&mut self, per_mille: u64) -> bool {
        per_mille > 0 && self.draws.below(1000) < per_mille
    }

    /// Draws a time of up to one of these tenths of the pace.
    fn some_time(&mut self, tenths: &[u64]) -> Nanos {
        let longest = Nanos(self.rules.pace.0 / 10) * pick(tenths, &mut self.draws);
        self.draws.within(Span::new(Nanos::ZERO, longest))
    }

    fn is_crowded(&self, now: Nanos) -> bool {
        self.arrivals / ARRIVALS_PER_PACE > (now - self.began).0 / self.rules.pace.0 + 1
    }
}

impl World<'_> {
    /// Begins a walk, which replaces any that is under way.
    pub fn begin_walk(&mut self, by: usize, rules: &declared::Walk) {
        let (now, nodes) = (self.cluster.now, self.setup.nodes);
        let mut draws = Stream::new(self.setup.seed, Purpose::Fault, u64::MAX >> 2).part(now.0);
        self.transport.salts().iter().for_each(|salt| draws.rekey(*salt));

        // The messages of an earlier walk may still be on their way.
        let earlier = self.transport.walk.take();
        let (sent, is_ticking) = earlier.map_or((Vec::new(), false), |walk| (walk.sent, walk.is_ticking));
        if !is_ticking {
            self.transport.queue.push(now, Event::Walk { message: None });
        }

        self.transport.walk = Some(Box::new(Walk {
            by: Some(by),
            rules: rules.clone(),
            began: now,
            style: Style::draw(rules, &mut draws),
            draws,
            cuts: Cuts::new(nodes),
            sent,
            archive: Archive::new(nodes),
            requests: Vec::new(),
            arrivals: 0,
            is_ticking: true,
            is_repeating: false,
            leader: None,
            leads: SortedMap::new(),
            kinds_sent: 0,
            kind: String::new(),
            marks: Vec::new(),
            signatures: LookupSet::new(),
        }));
        self.transport.network.set_walked(true);
        self.clients.wait_for_walk();
        self.clients.has_copies |= self.walk_repeats_requests();

        self.cluster.narrate(|chronicle, now| chronicle.on_strike(now, beginning(rules)));
    }

    /// Ends the walk if it is this occurrence, or whichever it is.
    pub fn end_walk(&mut self, occurrence: Option<usize>) {
        let Some(walk) = &mut self.transport.walk else { return };
        if walk.by.take_if(|by| occurrence.is_none_or(|occurrence| occurrence == *by)).is_none() {
            return;
        }

        self.transport.network.set_walked(false);
        for (client, action) in self.clients.stop_waiting_for_walk(self.cluster.now) {
            // After the faults, the recovery lets the idle clients begin.
            if occurrence.is_some() || !matches!(action, ClientAction::BeginAt(_)) {
                self.perform(client, action);
            }
        }
        if occurrence.is_some() {
            self.cluster.narrate(|chronicle, now| chronicle.on_strike(now, "the walk ends".to_owned()));
        }
    }

    fn walk(&mut self) -> &mut Walk {
        self.transport.walk.as_mut().expect("only a walk has such events")
    }

    /// Lets a message arrive, unless the walk stops it or holds it back.
    fn walk_arrival(&mut self, message: u32) {
        let now = self.cluster.now;
        let Sent { envelope, kind, is_follow_up, .. } = self.walk().sent[message as usize];
        let keeps_order = self.setup.network.link(envelope.from, envelope.to).order == Order::Fifo;
        let walk = self.walk();
        walk.arrivals += 1;

        let is_lost = walk.happens(walk.style.loss)
            && (!walk.rules.in_time || walk.cuts.may_lose(envelope, now, walk.rules.pace));
        let passes_cuts = is_follow_up && walk.happens(walk.style.follow_ups);
        if is_lost || !passes_cuts && walk.cuts.stop(envelope, kind) {
            if !keeps_order {
                walk.archive.add(envelope.to, Pile::Stopped, kind, message);
            }
            self.transport.network.traffic.lost += 1;
            return self.note_undelivered(envelope, "the network drops it");
        }

        if !keeps_order && walk.happens(walk.style.delays) {
            let at = now + walk.some_time(&[1, 5, 20]);
            self.transport.queue.push(at, Event::Walk { message: Some(message) });
            self.transport.note_late_arrival(at);
            self.transport.network.traffic.straggled += 1;
            return self.note_undelivered(envelope, "the walk holds it back");
        }

        if !keeps_order {
            walk.archive.add(envelope.to, Pile::Arrived, kind, message);
        }
        self.deliver_and_mark(message, false);
    }

    fn note_undelivered(&mut self, Envelope { from, to, number, .. }: Envelope, why: &'static str) {
        if let Some(recording) = &mut self.cluster.recording {
            let name = recording.named(from, to, number);
            recording.add(self.cluster.now, self.cluster.steps, to, TraceEvent::Undelivered { from, name, why });
        }
    }

    fn deliver_and_mark(&mut self, message: u32, is_old: bool) {
        let now = self.cluster.now;
        let Sent { envelope, kind, term, is_follow_up } = self.walk().sent[message as usize];

        // A node that is paused or slow gets it through its inbox.
        if !self.all_idle() {
            self.transport.queue.push(now, Event::Deliver(envelope));
            return;
        }

        let age = (is_old, is_follow_up, term < self.transport.highest_term());
        let leadership = (
            self.transport.believes_to_lead(envelope.to),
            self.transport.leader() == Some(envelope.to),
            self.transport.rival_leaders().take(2).count(),
            self.walk().has_returned(envelope.to),
        );
        let (replies, steps) = (self.transport.answered.len(), self.cluster.steps);
        self.walk().kinds_sent = 0;
        self.cluster.judge.covered.take_kinds();

        self.walk().is_repeating = is_old;
        let sequence = self.transport.queue.next_sequence();
        self.arrive(&envelope, sequence);
        self.walk().is_repeating = false;
        if self.cluster.steps == steps {
            return;
        }

        let (facts, has_replied) = (self.cluster.judge.covered.take_kinds(), self.transport.answered.len() > replies);
        let walk = self.walk();
        let signature = mix(Digest::fingerprint(&(kind, age, leadership, facts, walk.kinds_sent, has_replied))) as u32;
        if walk.signatures.insert(signature) {
            walk.marks.push(Mark { signature, at: now });
        }
    }
}

impl Injector {
    /// Takes a step of the walk: draws its faults, and then lets a message arrive. Without a message, it is a tick.
    #[inline(never)]
    pub fn walk(&mut self, world: &mut World, message: Option<u32>) {
        let now = world.cluster.now;
        let walk = world.walk();
        let Some(by) = walk.by else {
            match message {
                Some(message) => world.deliver_and_mark(message, false),
                None => walk.is_ticking = false,
            }
            return;
        };

        if message.is_none() {
            let next = now + Nanos(walk.rules.pace.0.div_ceil(TICKS));
            world.transport.queue.push(next, Event::Walk { message: None });
        } else if walk.arrivals == 0 {
            world.transport.effective.push(by);
        }

        self.draw_faults(world, by, if message.is_some() { 1 } else { DRAWS_PER_TICK });
        if let Some(message) = message.filter(|_| world.cluster.judge.violation.is_none()) {
            world.walk_arrival(message);
        }
    }
}

/// Says in the story what a walk does to messages.
fn beginning(rules: &declared::Walk) -> String {
    let may_repeat = !rules.in_time && !rules.no_duplicates;
    let harms = [(!rules.no_loss, "get lost"), (!rules.in_time, "arrive late"), (may_repeat, "arrive again")];
    let harms = Vec::from_iter(harms.into_iter().filter(|(occurs, _)| *occurs).map(|(_, harm)| harm));
    if harms.is_empty() { "a walk begins".to_owned() } else { format!("a walk begins: messages {}", harms.join(", ")) }
}
