//! Remembers the results of steps, so that each event is executed only once for each local state.

use crate::explore::intern::{AnyValue, Interner, Part};
use crate::explore::model::{AnySearch, Event, ItemView, Status, Successor};
use crate::explore::plan::Messages;
use crate::explore::report::Report;
use crate::explore::room;
use crate::explore::table::{Table, pair};
use splitbrain_core::node::{Choices, NodeId};
use splitbrain_engine::cluster::panics::catch_panic;

/// The number that marks a step without observations.
pub(super) const NOTHING: u32 = u32::MAX;

/// A range of a shared list.
#[derive(Clone, Copy, Default)]
pub(super) struct Span {
    start: u32,
    end: u32,
}

impl Span {
    fn between(start: usize, end: usize) -> Self {
        let place = |at: usize| u32::try_from(at).expect("fewer than 2^32 of anything fit into memory");
        Span { start: place(start), end: place(end) }
    }
    #[inline]
    pub fn numbers(self) -> std::ops::Range<u32> {
        self.start..self.end
    }
    #[inline]
    fn places(self) -> std::ops::Range<usize> {
        self.start as usize..self.end as usize
    }
}

/// The result of one event with one combination of choices.
pub(super) struct Transition {
    /// The difference between the fingerprints of the local states after and before the event.
    pub change: u128,
    /// The local state after the event.
    pub local: u32,
    pub observations: u32,
    /// The sent items, in the order of sending.
    sent: Span,
    /// The sent items as they enter the network: in ascending order, and without duplicates if messages are a set.
    sent_messages: Span,
    pub node: NodeId,
    pub event: Event,
    /// The results of the handler's choices.
    pub answers: Box<[u64]>,
}

/// The destination of an item in flight.
#[derive(Clone, Copy)]
pub(super) struct Address {
    pub to: u32,
    /// Whether the delivery removes the item from the network.
    pub leaves: bool,
}

pub(super) struct Memory<'a> {
    search: &'a AnySearch<'a>,
    pub locals: Interner,
    /// For each local state, whether it satisfies the state constraint.
    within: Vec<bool>,
    /// For each local state, the results of its timers, its crash and its restart.
    own: Vec<Option<Span>>,
    pub items: Interner,
    addresses: Vec<Address>,
    /// For each local state and item, the results of the delivery.
    deliveries: Table<Span>,
    pub all_observations: Interner,
    transitions: Vec<Transition>,
    sent: Vec<u32>,
    /// The number of executed handlers.
    pub runs: u64,
    /// Whether some handler had more combinations of choices than were tried.
    pub truncated: bool,
    /// The maximum size in bytes, and whether it was reached. In that case the results are incomplete.
    pub budget: usize,
    pub full: bool,
    /// The size of all choices in bytes.
    answers: usize,
}

impl<'a> Memory<'a> {
    pub fn new(search: &'a AnySearch) -> Self {
        Memory {
            search,
            locals: Interner::new(Part::Local),
            within: Vec::new(),
            own: Vec::new(),
            items: Interner::new(Part::Item),
            addresses: Vec::new(),
            deliveries: Table::new(),
            all_observations: Interner::new(Part::Observations),
            transitions: Vec::new(),
            sent: Vec::new(),
            runs: 0,
            truncated: false,
            budget: usize::MAX,
            full: false,
            answers: 0,
        }
    }

    /// Returns the size in bytes.
    #[inline]
    pub fn bytes(&self) -> usize {
        let interned = self.locals.bytes() + self.items.bytes() + self.all_observations.bytes();
        let by_local = room::of_list(&self.within, 1) + room::of_list(&self.own, 1);
        let lists = room::of_list(&self.addresses, 1) + room::of_list(&self.transitions, 1);
        interned + by_local + lists + room::of_list(&self.sent, 1) + self.deliveries.bytes() + self.answers
    }

    pub fn local(&mut self, local: AnyValue, within: bool) -> u32 {
        let number = self.locals.number(local);
        if number as usize == self.own.len() {
            self.within.push(within);
            self.own.push(None);
        }
        number
    }

    pub fn item(&mut self, item: AnyValue) -> u32 {
        let number = self.items.number(item);
        if number as usize == self.addresses.len() {
            self.addresses.push(match self.view(number) {
                ItemView::Message { to, .. } => {
                    Address { to: to.index() as u32, leaves: self.search.messages == Messages::Bag }
                }
                ItemView::Request { to, .. } => Address { to: to.index() as u32, leaves: true },
            });
        }
        number
    }

    pub fn view(&self, item: u32) -> ItemView<'_> {
        self.search.model.item(self.items.value(item))
    }

    fn status(&self, local: u32) -> Status {
        self.search.model.status(self.locals.value(local))
    }

    #[inline]
    pub fn address(&self, item: u32) -> Address {
        self.addresses[item as usize]
    }
    #[inline]
    pub fn within(&self, local: u32) -> bool {
        self.within[local as usize]
    }
    #[inline]
    pub fn transition(&self, number: u32) -> &Transition {
        &self.transitions[number as usize]
    }
    pub fn sent(&self, transition: &Transition) -> &[u32] {
        &self.sent[transition.sent.places()]
    }
    #[inline]
    pub fn sent_messages(&self, transition: &Transition) -> &[u32] {
        &self.sent[transition.sent_messages.places()]
    }

    /// Returns the results of a node's first start.
    pub fn boot(&mut self, local: u32) -> Span {
        let start = self.transitions.len();
        self.execute(local, Event::Boot);
        Span::between(start, self.transitions.len())
    }

    /// Returns the results of the events that need no delivery: timers, a crash or a restart.
    #[inline]
    pub fn own(&mut self, local: u32) -> Span {
        match self.own[local as usize] {
            Some(span) => span,
            None => self.first_own(local),
        }
    }

    #[cold]
    fn first_own(&mut self, local: u32) -> Span {
        let start = self.transitions.len();
        let status = self.status(local);
        for timer in 0..status.timers {
            self.execute(local, Event::Fire { local, timer });
        }
        if !status.is_up {
            self.execute(local, Event::Restart);
        } else if self.search.crashes > 0 {
            self.execute(local, Event::Crash);
        }
        let span = Span::between(start, self.transitions.len());
        self.own[local as usize] = Some(span);
        span
    }

    /// Returns the results of delivering an item. There are none if the node is down.
    #[inline]
    pub fn deliver(&mut self, local: u32, item: u32) -> Span {
        match self.deliveries.get(pair(local, item)) {
            Some(span) => span,
            None => self.first_delivery(local, item),
        }
    }

    #[cold]
    fn first_delivery(&mut self, local: u32, item: u32) -> Span {
        let start = self.transitions.len();
        if self.status(local).is_up {
            self.execute(local, Event::Receive(item));
        }
        let span = Span::between(start, self.transitions.len());
        self.deliveries.insert(pair(local, item), span);
        span
    }

    /// Executes an event once for every combination of its choices.
    fn execute(&mut self, before: u32, event: Event) {
        let mut answers: Vec<u64> = Vec::new();
        for alternative in 0.. {
            self.full |= self.bytes() > self.budget;
            if self.full {
                return;
            }
            if alternative == Report::ALTERNATIVES_MAX {
                self.truncated = true;
                return;
            }
            self.runs += u64::from(!matches!(event, Event::Crash));
            let mut choices = Choices::scripted(answers.iter().copied());
            // A panic is a finding, and the node goes down. Of its partial results, only the choices remain.
            let (model, local) = (self.search.model, self.locals.value(before));
            let stepped = catch_panic(|| model.step(&self.items, local, event, &mut choices))
                .unwrap_or_else(|panic| model.panicked(local, panic));
            let Choices::Scripted { asked, .. } = choices else { unreachable!("choices stay as they were made") };
            answers.resize(asked.len(), 0);
            let known = catch_panic(|| self.remember(before, event, stepped, answers.as_slice().into()));
            // Comparing and hashing the results also runs code of the node, which may panic.
            if let Err(panic) = known {
                let stepped = model.panicked(self.locals.value(before), panic);
                self.remember(before, event, stepped, answers.as_slice().into());
            }
            if !next_answers(&mut answers, &asked) {
                return;
            }
        }
    }

    fn remember(&mut self, before: u32, event: Event, stepped: Successor, answers: Box<[u64]>) {
        let node = self.status(before).id;
        self.answers += size_of_val::<[u64]>(&answers);
        let local = self.local(stepped.local, stepped.within);
        let observations = stepped.observations.map_or(NOTHING, |observed| self.all_observations.number(observed));
        let mut sent: Vec<u32> = stepped.sent.into_iter().map(|item| self.item(item)).collect();
        let first = self.sent.len();
        self.sent.extend_from_slice(&sent);
        let second = self.sent.len();
        sent.sort_unstable();
        if self.search.messages == Messages::Set {
            sent.dedup();
        }
        self.sent.extend_from_slice(&sent);
        self.transitions.push(Transition {
            change: self.locals.fingerprint(local).wrapping_sub(self.locals.fingerprint(before)),
            local,
            observations,
            sent: Span::between(first, second),
            sent_messages: Span::between(second, self.sent.len()),
            node,
            event,
            answers,
        });
    }
}

/// Advances to the next combination of answers, like an odometer. Increases the last answer that can grow, and removes
/// those after it, because different questions may follow. Returns false after the last combination.
fn next_answers(answers: &mut Vec<u64>, asked: &[u64]) -> bool {
    assert_eq!(answers.len(), asked.len(), "every question has been answered");
    let Some(place) = (0..asked.len()).rev().find(|place| answers[*place] + 1 < asked[*place]) else { return false };
    answers.truncate(place + 1);
    answers[place] += 1;
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_are_counted_through_even_where_one_decides_what_is_asked_next() {
        // The first choice has 3 options. After the second option, there is another choice with 2 options.
        let asked = |answers: &[u64]| if answers.first() == Some(&1) { vec![3, 2] } else { vec![3] };
        let (mut answers, mut seen) = (vec![], vec![]);
        loop {
            let asked = asked(&answers);
            answers.resize(asked.len(), 0);
            seen.push(answers.clone());
            if !next_answers(&mut answers, &asked) {
                break;
            }
        }
        assert_eq!(seen, [vec![0], vec![1, 0], vec![1, 1], vec![2]]);
    }
}
