//! Remembers the results of steps, so that each event is executed only once for each local state.

mod answers;

use crate::intern::{AnyValue, Interner, Part};
use crate::model::{AnySearch, Event, ItemView, Status, Successor};
use crate::pairs::Pairs;
use crate::plan::Messages;
use crate::report::Report;
use crate::room;
use crate::states::{CRASHES_LEFT, LOSSES_LEFT, TIMERS_LEFT};
use crate::successors::{Cause, PER_CRASH, PER_LOSS, PER_TIMER};
use answers::next_answers;
use splitbrain_core::node::{Choices, NodeId};
use splitbrain_engine::cluster::panics::catch_panic;
use std::collections::VecDeque;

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

/// How much a transition changes. Most change little, and the search takes a shortcut for them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reach {
    Nothing,
    /// It sends nothing, and uses up no crash, loss or timer.
    Node,
    Cluster,
}

/// The result of one event with one combination of choices.
pub(super) struct Transition {
    /// The change of the fingerprint, except for the sent items and the judgement.
    pub change: u128,
    /// The local state after the event.
    pub local: u32,
    pub observations: u32,
    /// The sent items, in the order of sending.
    sent: Span,
    /// The sent items as they enter the network: in ascending order, and without duplicates if messages are a set.
    sent_messages: Span,
    /// The items that leave the network: one, or all copies of a request that arrives only once.
    pub leaves: Option<Leaving>,
    pub reach: Reach,
    /// Whether the transition uses up a crash, a loss, or a timer.
    pub crashes: bool,
    pub loses: bool,
    pub fires: bool,
    pub node: NodeId,
    pub event: Event,
    /// The number of effects after which the node crashes within the step.
    pub cut: Option<u32>,
    /// The results of the handler's choices.
    pub answers: Box<[u64]>,
}

/// Items with consecutive numbers.
#[derive(Clone, Copy)]
pub(super) struct Leaving {
    pub first: u32,
    pub count: u32,
}

impl Transition {
    /// Returns whether a state has the crash, the loss and the timer left that this transition needs.
    #[inline]
    pub fn is_possible(&self, words: &[u32]) -> bool {
        (!self.crashes || words[CRASHES_LEFT] > 0)
            && (!self.loses || words[LOSSES_LEFT] > 0)
            && (!self.fires || words[TIMERS_LEFT] > 0)
    }
}

/// The way of an item in flight.
#[derive(Clone, Copy)]
pub(super) struct Address {
    /// `None` for a request.
    pub from: Option<u32>,
    pub to: u32,
}

/// The known results of steps. They consist of numbers, so threads can share them.
pub(super) struct Results {
    /// For each local state, whether it satisfies the state constraint.
    within: Vec<bool>,
    /// For each local state, the results of its timers, its crash and its restart.
    own: Vec<Option<Span>>,
    addresses: Vec<Address>,
    /// For each local state and item, the results of the delivery. The first start counts as the item [`NOTHING`].
    deliveries: Pairs<Span>,
    transitions: Vec<Transition>,
    sent: Vec<u32>,
}

impl Results {
    /// Returns the results of a cause in a local state, if they are known.
    #[inline(always)]
    pub fn of(&self, local: u32, cause: Cause) -> Option<Span> {
        match cause {
            Cause::Own => self.own[local as usize],
            Cause::Boot => self.deliveries.get(local, NOTHING),
            Cause::Item(item) => self.deliveries.get(local, item),
        }
    }
    #[inline]
    pub fn address(&self, item: u32) -> Address {
        self.addresses[item as usize]
    }
    #[inline]
    pub fn is_within(&self, local: u32) -> bool {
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

    fn bytes(&self) -> usize {
        let by_local = room::of_list(&self.within, 1) + room::of_list(&self.own, 1);
        let lists = room::of_list(&self.addresses, 1) + room::of_list(&self.transitions, 1);
        by_local + lists + room::of_list(&self.sent, 1) + self.deliveries.bytes()
    }
}

pub(super) struct Memory<'a> {
    search: &'a AnySearch<'a>,
    pub locals: Interner,
    pub items: Interner,
    pub all_observations: Interner,
    pub results: Results,
    /// The results that the check of symmetry has not seen yet, each with its local state and cause.
    pub fresh: VecDeque<(u32, Cause, Span)>,
    /// The number of executed handlers.
    pub runs: u64,
    /// Whether some handler had more combinations of choices than were tried.
    pub truncated: bool,
    /// Whether some node has written a record without waiting for it.
    pub has_lazy_writes: bool,
    /// The size of all choices in bytes.
    answers: usize,
}

impl<'a> Memory<'a> {
    pub fn new(search: &'a AnySearch) -> Self {
        let results = Results {
            within: Vec::new(),
            own: Vec::new(),
            addresses: Vec::new(),
            deliveries: Pairs::new(),
            transitions: Vec::new(),
            sent: Vec::new(),
        };
        Memory {
            search,
            locals: Interner::new(Part::Local),
            items: Interner::new(Part::Item),
            all_observations: Interner::new(Part::Observations),
            results,
            fresh: VecDeque::new(),
            runs: 0,
            truncated: false,
            has_lazy_writes: false,
            answers: 0,
        }
    }

    /// Returns the size in bytes.
    #[inline]
    pub fn bytes(&self) -> usize {
        self.locals.bytes() + self.items.bytes() + self.all_observations.bytes() + self.results.bytes() + self.answers
    }

    pub fn local(&mut self, local: AnyValue, within: bool) -> u32 {
        let number = self.locals.number(local);
        if number as usize == self.results.own.len() {
            self.results.within.push(within);
            self.results.own.push(None);
        }
        number
    }

    pub fn item(&mut self, item: AnyValue) -> u32 {
        let number = self.items.number(item);
        if number as usize == self.results.addresses.len() {
            let (from, to) = match self.view(number) {
                ItemView::Message { from, to, .. } => (Some(from.index() as u32), to),
                ItemView::Request { to, .. } => (None, to),
            };
            self.results.addresses.push(Address { from, to: to.index() as u32 });
        }
        number
    }

    pub fn view(&self, item: u32) -> ItemView<'_> {
        self.search.model.item(self.items.value(item))
    }

    pub fn status(&self, local: u32) -> Status {
        self.search.model.status(self.locals.value(local))
    }

    /// Returns the debug text of the active timer with this index.
    pub fn timer_text(&self, local: u32, timer: u32) -> String {
        format!("{:?}", self.search.model.timer(self.locals.value(local), timer))
    }

    /// Executes all events of a cause. Returns `None` if the results would take more than `budget` bytes.
    pub fn execute_all(&mut self, local: u32, cause: Cause, budget: usize) -> Option<Span> {
        let start = self.results.transitions.len();
        for event in self.events(local, cause) {
            self.execute(local, event, budget)?;
        }

        let span = Span::between(start, self.results.transitions.len());
        match cause {
            Cause::Own => self.results.own[local as usize] = Some(span),
            Cause::Boot => self.results.deliveries.insert(local, NOTHING, span),
            Cause::Item(item) => self.results.deliveries.insert(local, item, span),
        }
        self.fresh.push_back((local, cause, span));
        Some(span)
    }

    fn events(&self, local: u32, cause: Cause) -> Vec<Event> {
        let (status, options) = (self.status(local), self.search.options);
        let mut events = Vec::new();
        match cause {
            Cause::Boot => events.push(Event::Boot),
            Cause::Own if !status.is_up => events.push(Event::Restart),
            Cause::Own => {
                events.extend((0..status.timers).map(|timer| Event::Fire { local, timer }));
                events.extend((self.search.crashes > 0).then_some(Event::Crash));
            }
            Cause::Item(item) => {
                events.extend(status.is_up.then_some(Event::Receive(item)));
                let is_message = self.results.address(item).from.is_some();
                events.extend((is_message && options.eventually && options.losses > 0).then_some(Event::Lose(item)));
            }
        }
        events
    }

    /// Executes an event once for every combination of its choices, and for every crash within it.
    fn execute(&mut self, before: u32, event: Event, budget: usize) -> Option<()> {
        let mut answers: Vec<u64> = Vec::new();
        for _ in 0..Report::ALTERNATIVES_MAX {
            if self.bytes() > budget {
                return None;
            }
            let (asked, cuts) = self.execute_once(before, event, None, &mut answers);
            for cut in cuts {
                self.execute_once(before, event, Some(cut), &mut answers.clone());
            }
            if !next_answers(&mut answers, &asked) {
                return Some(());
            }
        }
        self.truncated = true;
        Some(())
    }

    /// Executes an event with these answers, and completes them. Returns the bound of each choice, and the points at
    /// which the node can crash within the step.
    fn execute_once(
        &mut self,
        before: u32,
        event: Event,
        cut: Option<u32>,
        answers: &mut Vec<u64>,
    ) -> (Vec<u64>, Vec<u32>) {
        self.runs += u64::from(!matches!(event, Event::Crash | Event::Lose(_)));
        let mut choices = Choices::scripted(answers.iter().copied());

        // A panic is a finding, and the node goes down. Of its partial results, only the choices remain.
        let (model, local) = (self.search.model, self.locals.value(before));
        let mut stepped = catch_panic(|| model.step(&self.items, local, event, cut, &mut choices))
            .unwrap_or_else(|panic| model.panicked(local, panic));
        let Choices::Scripted { asked, .. } = choices else { unreachable!("choices stay as they were made") };
        answers.resize(asked.len(), 0);
        let cuts = std::mem::take(&mut stepped.cuts);

        // Comparing and hashing the results also runs code of the node, which may panic.
        if let Err(panic) = catch_panic(|| self.remember(before, event, cut, stepped, answers)) {
            let stepped = model.panicked(self.locals.value(before), panic);
            self.remember(before, event, cut, stepped, answers);
        }
        (asked, cuts)
    }

    fn remember(&mut self, before: u32, event: Event, cut: Option<u32>, stepped: Successor, answers: &[u64]) {
        let node = self.status(before).id;
        self.has_lazy_writes |= stepped.is_lazy;
        self.answers += size_of_val(answers);
        let local = self.local(stepped.local, stepped.within);
        let observations = stepped.observations.map_or(NOTHING, |observed| self.all_observations.number(observed));
        let mut sent: Vec<u32> = stepped.sent.into_iter().map(|item| self.item(item)).collect();

        let is_ignored = local == before && observations == NOTHING && sent.is_empty();
        let leaves = self.leaving(event, is_ignored).map(|item| self.with_copies(item));
        let gone = leaves.into_iter().flat_map(|Leaving { first, count }| first..first + count);
        let (crashes, loses) = (matches!(event, Event::Crash) || cut.is_some(), matches!(event, Event::Lose(_)));
        let fires = matches!(event, Event::Fire { .. }) && self.search.options.timers.is_some();
        let change = (self.locals.fingerprint(local).wrapping_sub(self.locals.fingerprint(before)))
            .wrapping_sub(gone.fold(0, |sum, item| self.items.fingerprint(item).wrapping_add(sum)))
            .wrapping_sub(if crashes { PER_CRASH } else { 0 })
            .wrapping_sub(if loses { PER_LOSS } else { 0 })
            .wrapping_sub(if fires { PER_TIMER } else { 0 });

        let reach = match (crashes || loses || fires || !sent.is_empty(), is_ignored && leaves.is_none()) {
            (true, _) => Reach::Cluster,
            (false, true) => Reach::Nothing,
            (false, false) => Reach::Node,
        };

        let all_sent = &mut self.results.sent;
        let first = all_sent.len();
        all_sent.extend_from_slice(&sent);
        let second = all_sent.len();
        sent.sort_unstable();
        if self.search.messages == Messages::Set {
            sent.dedup();
        }
        all_sent.extend_from_slice(&sent);

        self.results.transitions.push(Transition {
            change,
            local,
            observations,
            sent: Span::between(first, second),
            sent_messages: Span::between(second, all_sent.len()),
            leaves,
            reach,
            crashes,
            loses,
            fires,
            node,
            event,
            cut,
            answers: answers.into(),
        });
    }

    /// Adds the copies of a request that wait at other nodes, if it arrives only once. Requests are the first items,
    /// and the copies of each follow each other.
    fn with_copies(&self, item: u32) -> Leaving {
        let request_of = |item: u32| match self.view(item) {
            ItemView::Request { request, .. } if self.search.options.requests_arrive_once => Some(request),
            ItemView::Request { .. } | ItemView::Message { .. } => None,
        };
        let Some(request) = request_of(item) else { return Leaving { first: item, count: 1 } };

        let mut copies = (0..self.search.requests as u32).filter(|other| request_of(*other) == Some(request));
        Leaving { first: copies.next().unwrap_or(item), count: 1 + copies.count() as u32 }
    }

    /// Returns the item that an event takes out of the network.
    fn leaving(&self, event: Event, is_ignored: bool) -> Option<u32> {
        match event {
            Event::Lose(item) => Some(item),
            Event::Receive(item) if self.results.address(item).from.is_none() => Some(item),
            Event::Receive(_) if is_ignored && self.search.options.skips_ignored => None,
            Event::Receive(item) => (self.search.messages == Messages::Bag).then_some(item),
            Event::Boot | Event::Restart | Event::Crash | Event::Fire { .. } => None,
        }
    }
}
