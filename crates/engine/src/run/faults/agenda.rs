//! The occurrences of the declared faults: those drawn before the run, and those that react to its facts.
//!
//! The index of an occurrence in the agenda identifies it everywhere, usually under the name `planned` or `by`.

use crate::faults::declared::Fault;
use crate::faults::plan::{Action, Draws, Planned};
use crate::observe::summary::FaultCount;
use crate::run::{Event, FaultEvent, Setup, TimedTransport};
use splitbrain_core::node::{Nanos, NodeId};
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::ops::{Index, Range};

pub(crate) struct Agenda<'s> {
    declared: &'s [Fault],
    /// The room for the faults of a nemesis, which follow the declared ones.
    added: &'s [OnceCell<Fault>],
    /// The first of the sequence numbers that are reserved for those.
    first_sequence: u64,
    /// The counters of each declared fault.
    counts: Vec<FaultCount>,
    draws: Draws,
    plan: Vec<Planned>,
    /// The occurrences that were drawn before the run and are not in the event queue yet, latest first.
    ahead: Vec<Upcoming>,
    /// The one that is in the queue.
    queued: Option<usize>,
    /// The occurrences that have ended before their time.
    cut_short: BTreeSet<usize>,
    first_applied: Option<Nanos>,
    pub last_applied: Option<Nanos>,
    is_closed: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Upcoming {
    at: Nanos,
    sequence: u64,
    planned: usize,
}

impl Index<usize> for Agenda<'_> {
    type Output = Planned;

    fn index(&self, planned: usize) -> &Planned {
        &self.plan[planned]
    }
}

impl<'s> Agenda<'s> {
    pub fn new(setup: &'s Setup, added: &'s [OnceCell<Fault>], members: u32, has_leaders: bool) -> Self {
        let mut draws = Draws::new(&setup.faults, members, has_leaders, setup.run_for, setup.seed);
        let plan = draws.ahead(&setup.faults);
        Agenda {
            declared: &setup.faults,
            added,
            first_sequence: 0,
            counts: counts(setup, &draws, &plan),
            draws,
            plan,
            ahead: Vec::new(),
            queued: None,
            cut_short: BTreeSet::new(),
            first_applied: None,
            last_applied: None,
            is_closed: false,
        }
    }

    /// Queues the first of the faults planned before the run. Each fault queues the next one, so only one is pending at
    /// a time. Their sequence numbers are reserved now, which fixes their order relative to other events.
    pub fn start(&mut self, transport: &mut TimedTransport) {
        for (planned, Planned { at, .. }) in self.plan.iter().enumerate() {
            self.ahead.push(Upcoming { at: *at, sequence: transport.queue.next_sequence(), planned });
        }
        let mut reserved = self.added.iter().map(|_| transport.queue.next_sequence());
        self.first_sequence = reserved.next().unwrap_or_default();
        reserved.for_each(drop);

        self.ahead.sort_unstable();
        self.ahead.reverse();
        self.queue_next(transport);
    }

    /// Returns the reading at which the clocks must start.
    pub fn epoch(&self) -> Nanos {
        super::epoch::epoch(self.declared, &self.plan)
    }

    pub fn queue_next(&mut self, transport: &mut TimedTransport) {
        self.queued = None;
        if let Some(Upcoming { at, sequence, planned }) = self.ahead.pop() {
            self.queued = Some(planned);
            transport.queue.push_as(at, sequence, Event::Fault(FaultEvent::Ahead { planned }));
        }
    }

    /// Returns the occurrences that were drawn before the run and whose events have not come yet, earliest first.
    pub fn upcoming(&self) -> impl Iterator<Item = usize> {
        self.queued.into_iter().chain(self.ahead.iter().rev().map(|upcoming| upcoming.planned))
    }

    /// Draws the occurrences that react to facts, given each fault and the emitter of its fact. Returns their indices.
    pub fn add_reactions(&mut self, mut tripped: Vec<(usize, NodeId)>, now: Nanos) -> Range<usize> {
        let first = self.plan.len();
        if tripped.len() > 1 {
            self.draws.sort_reactions(&mut tripped);
        }
        for (fault, emitter) in tripped.into_iter().filter(|_| !self.is_closed) {
            if let Some(planned) = self.draws.reacting(fault, &self.declared[fault], now, emitter) {
                self.counts[fault].scheduled += 1;
                self.plan.push(planned);
            }
        }
        first..self.plan.len()
    }

    /// Adds a fault that occurs once, as if the scenario had declared it last. Returns its occurrence.
    pub fn add(&mut self, fault: Fault) -> usize {
        let (count, room) = (self.counts.len() - self.declared.len(), self.added);
        let fault = room.get(count).expect("a nemesis keeps to its limit").get_or_init(|| fault);
        let earlier = self.declared.iter().chain(room[..count].iter().filter_map(OnceCell::get));

        self.plan.push(self.draws.added(fault, earlier.filter(|other| *other == fault).count() as u64));
        self.counts.push(FaultCount { fault: fault.sentence(), scheduled: 1, ..FaultCount::default() });
        self.plan.len() - 1
    }

    /// Returns the sequence number that an added occurrence would have got if it had been declared.
    pub fn sequence_of(&self, planned: usize) -> u64 {
        self.first_sequence + (self.plan[planned].fault - self.declared.len()) as u64
    }

    pub fn len(&self) -> usize {
        self.plan.len()
    }

    /// Returns the declaration of an occurrence.
    pub fn declared(&self, planned: usize) -> &'s Fault {
        let index = self.plan[planned].fault;
        self.declared.get(index).unwrap_or_else(|| self.added[index - self.declared.len()].get().expect("it was added"))
    }

    pub fn replace_action(&mut self, planned: usize, action: Action) {
        self.plan[planned].action = action;
    }

    /// Returns the nodes that can replace the drawn targets of an occurrence, in the order of preference.
    pub fn substitutes(&self, planned: usize) -> Vec<NodeId> {
        self.draws.substitutes(&self.plan[planned])
    }

    pub fn rekey(&mut self, salt: u64) {
        self.draws.rekey(salt);
    }

    pub fn counts(&self) -> &[FaultCount] {
        &self.counts
    }

    /// Returns the counters of the fault to which an occurrence belongs.
    pub fn count_of(&mut self, planned: usize) -> &mut FaultCount {
        &mut self.counts[self.plan[planned].fault]
    }

    pub fn count_applied(&mut self, planned: usize, now: Nanos) {
        assert!(self.plan[planned].at <= now, "a fault can be late, but never early");
        self.count_of(planned).applied += 1;
        self.first_applied.get_or_insert(now);
        self.last_applied = Some(now);
    }

    /// Counts an occurrence as effective, unless it already is.
    pub fn count_effective(&mut self, planned: usize) {
        if !std::mem::replace(&mut self.plan[planned].effective, true) {
            self.count_of(planned).effective += 1;
        }
    }

    /// Returns the time at which the first fault was applied.
    pub fn first_applied(&self) -> Option<Nanos> {
        self.first_applied
    }

    pub fn cut_short(&mut self, planned: usize) {
        self.cut_short.insert(planned);
    }

    pub fn was_cut_short(&self, planned: usize) -> bool {
        self.cut_short.contains(&planned)
    }

    /// Ends the phase of the faults. From now on, no fault reacts to a fact, and none ends at its planned time.
    pub fn close(&mut self) {
        assert!(!self.is_closed, "the faults end only once");
        self.is_closed = true;
    }

    pub fn is_closed(&self) -> bool {
        self.is_closed
    }
}

/// Returns the counters of the declared faults before the run.
fn counts(setup: &Setup, draws: &Draws, plan: &[Planned]) -> Vec<FaultCount> {
    let count = |(index, fault): (usize, &Fault)| FaultCount {
        fault: fault.sentence(),
        absent: u64::from(draws.is_absent(index)),
        may_be_missing: fault.timing.may_be_missing(setup.run_for),
        ..FaultCount::default()
    };
    let mut counts: Vec<FaultCount> = setup.faults.iter().enumerate().map(count).collect();
    plan.iter().for_each(|planned| counts[planned.fault].scheduled += 1);
    counts
}
