//! The breadth-first search. It visits states in the order of their depth, so the first violation has a shortest path.

use crate::explore::intern::{Part, fingerprint};
use crate::explore::judge::{Broken, Judge, NO_PANIC};
use crate::explore::layer::{CRASHES_LEFT, Difference, JUDGEMENT, LOCALS, Layer};
use crate::explore::memory::{Memory, NOTHING};
use crate::explore::model::{AnySearch, Event, ItemView};
use crate::explore::path::schedule;
use crate::explore::plan::Messages;
use crate::explore::report::{Ended, Report, Violation};
use crate::explore::room;
use crate::explore::table::Table;
use splitbrain_core::node::NodeId;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::run::interrupt;

/// Runs a search to its end.
pub(super) fn explore_any(search: &AnySearch) -> Report {
    let mut breadth = Breadth::new(search);
    let searched = catch_panic(|| breadth.boot().and_then(|()| breadth.search()));
    let stop = match searched {
        Ok(searched) => searched.err(),
        // Panics during a step are caught there.
        Err(panic) => {
            Some(Stop::Panicked(format!("code of the protocol or its family panicked: {}", panic.of_others())))
        }
    };
    breadth.report(stop)
}

/// How a state was first reached.
struct Origin {
    /// The previous state. It is 0 for the initial state, in which no node has been started.
    parent: u32,
    transition: u32,
}

/// The reason why the search ended early.
enum Stop {
    Depth,
    States,
    Memory,
    Interrupted,
    Violation {
        parent: u32,
        transition: u32,
        broken: Broken,
    },
    /// Code of the protocol or its family panicked outside a step.
    Panicked(String),
}

struct Breadth<'a> {
    search: &'a AnySearch<'a>,
    memory: Memory<'a>,
    judge: Judge<'a>,
    /// For each number of remaining crashes, its fingerprint.
    crashes_left: Vec<u128>,
    seen: Table<()>,
    /// For each state that is or was in a layer, how it was reached.
    origins: Vec<Origin>,
    /// The states to expand, and their successors.
    current: Layer,
    next: Layer,
    /// The number of the first state in `current`.
    base: u32,
    /// The depth of `current`, and that of the deepest state found.
    level: u32,
    depth: u32,
    generated: u64,
    beyond: usize,
    /// The size in bytes of the layer that is being expanded. It is not in `current` during this time.
    following: usize,
}

/// A state to expand.
#[derive(Clone, Copy)]
struct SystemState<'w> {
    number: u32,
    fingerprint: u128,
    words: &'w [u32],
}

impl<'a> Breadth<'a> {
    fn new(search: &'a AnySearch) -> Self {
        let crashes_left = (0..=search.crashes).map(|left| fingerprint(Part::CrashesLeft, &left)).collect();
        Breadth {
            search,
            memory: Memory::new(search),
            judge: Judge::new(search),
            crashes_left,
            seen: Table::new(),
            origins: Vec::new(),
            current: Layer::default(),
            next: Layer::default(),
            base: 0,
            level: 0,
            depth: 0,
            generated: 0,
            beyond: 0,
            following: 0,
        }
    }

    /// Starts all nodes, in order. If a node makes a choice when it starts, there are several initial states.
    fn boot(&mut self) -> Result<(), Stop> {
        self.all_down();
        for node in 0..self.search.nodes as usize {
            let current = std::mem::take(&mut self.current);
            self.following = current.bytes(0);
            for index in 0..current.len() {
                let state = self.state(&current, index);
                let local = state.words[LOCALS + node];
                self.look()?;
                for transition in self.memory.boot(local).numbers() {
                    self.follow(state, transition, None)?;
                }
                self.is_full()?;
            }
            self.advance(current);
        }
        self.judge.tally.started();
        // States in which only some nodes have been started do not count.
        self.seen = Table::new();
        for fingerprint in self.current.prints() {
            self.seen.insert(nonzero(*fingerprint), ());
        }
        self.generated = self.current.len() as u64;
        (self.level, self.depth) = (1, 1);
        Ok(())
    }

    /// Creates the state in which no node has been started and all requests are in flight.
    fn all_down(&mut self) {
        let search = self.search;
        let mut words = vec![self.judge.first(), search.crashes];
        let mut fingerprint =
            self.judge.fingerprint(words[JUDGEMENT]).wrapping_add(self.crashes_left[search.crashes as usize]);
        for id in NodeId::all(search.nodes) {
            let local = self.memory.local(search.model.unstarted(id), true);
            fingerprint = fingerprint.wrapping_add(self.memory.locals.fingerprint(local));
            words.push(local);
        }
        let mut items = Vec::new();
        for place in 0..search.requests {
            let item = search.model.request(place);
            if let ItemView::Request { request, .. } = search.model.item(&item) {
                self.judge.tally.requests.insert(request);
            }
            items.push(self.memory.item(item));
        }
        items.sort_unstable();
        for item in items {
            assert!(self.memory.address(item).to < search.nodes, "a request goes to a node that does not exist");
            fingerprint = fingerprint.wrapping_add(self.memory.items.fingerprint(item));
            words.push(item);
        }
        self.current.push(&words, fingerprint);
        self.origins.push(Origin { parent: 0, transition: 0 });
    }

    fn search(&mut self) -> Result<(), Stop> {
        while self.current.len() > 0 {
            if self.level >= self.search.depth {
                return Err(Stop::Depth);
            }
            let current = std::mem::take(&mut self.current);
            self.following = current.bytes(0);
            for index in 0..current.len() {
                let state = self.state(&current, index);
                self.expand(state)?;
            }
            self.advance(current);
            self.level += 1;
        }
        Ok(())
    }

    fn state<'w>(&self, layer: &'w Layer, index: usize) -> SystemState<'w> {
        SystemState {
            number: self.base + index as u32,
            fingerprint: layer.fingerprint(index),
            words: layer.state(index),
        }
    }

    fn advance(&mut self, mut current: Layer) {
        self.base += current.len() as u32;
        current.clear();
        self.current = std::mem::replace(&mut self.next, current);
    }

    /// Takes every possible step from a state: first each node's own events, then the delivery of each item in flight.
    fn expand(&mut self, state: SystemState) -> Result<(), Stop> {
        self.look()?;
        let (locals, in_flight) = state.words[LOCALS..].split_at(self.search.nodes as usize);
        for local in locals {
            for transition in self.memory.own(*local).numbers() {
                self.follow(state, transition, None)?;
            }
            self.is_full()?;
        }
        let mut last = None;
        for item in in_flight {
            // A bag may contain an item twice, but both deliveries lead to the same state.
            if last.replace(*item) == Some(*item) {
                continue;
            }
            let address = self.memory.address(*item);
            let leaves = address.leaves.then_some(*item);
            for transition in self.memory.deliver(locals[address.to as usize], *item).numbers() {
                self.follow(state, transition, leaves)?;
            }
            self.is_full()?;
        }
        Ok(())
    }

    /// Prepares to expand a state. Checks for an interrupt, and computes how much memory is left for new local states.
    fn look(&mut self) -> Result<(), Stop> {
        if interrupt::is_set() {
            return Err(Stop::Interrupted);
        }
        self.memory.budget = self.search.memory.saturating_sub(self.bytes_beside_memory(0));
        Ok(())
    }

    fn is_full(&self) -> Result<(), Stop> {
        if self.memory.full { Err(Stop::Memory) } else { Ok(()) }
    }

    /// Returns the size in bytes of everything except `self.memory`, with room for a state of `more` words.
    #[inline]
    fn bytes_beside_memory(&self, more: usize) -> usize {
        self.following
            + self.next.bytes(more)
            + self.judge.bytes()
            + self.seen.bytes()
            + room::of_list(&self.origins, 1)
    }

    /// Takes one transition from a state. Keeps the resulting state if it is new.
    #[inline]
    fn follow(&mut self, state: SystemState, number: u32, leaves: Option<u32>) -> Result<(), Stop> {
        let transition = self.memory.transition(number);
        let mut crashes_left = state.words[CRASHES_LEFT];
        let mut fingerprint = state.fingerprint.wrapping_add(transition.change);
        if let Event::Crash = transition.event {
            if crashes_left == 0 {
                return Ok(());
            }
            fingerprint = fingerprint.wrapping_sub(self.crashes_left[crashes_left as usize]);
            crashes_left -= 1;
            fingerprint = fingerprint.wrapping_add(self.crashes_left[crashes_left as usize]);
        }
        self.generated += 1;
        let (nodes, set) = (self.search.nodes as usize, self.search.messages == Messages::Set);
        let in_flight = &state.words[LOCALS + nodes..];
        let sent_messages = self.memory.sent_messages(transition);
        for item in sent_messages {
            if !set || in_flight.binary_search(item).is_err() {
                fingerprint = fingerprint.wrapping_add(self.memory.items.fingerprint(*item));
            }
        }
        if let Some(item) = leaves {
            fingerprint = fingerprint.wrapping_sub(self.memory.items.fingerprint(item));
        }
        let before = state.words[JUDGEMENT];
        let mut judgement = before;
        if transition.observations != NOTHING {
            let observations = self.memory.all_observations.value(transition.observations);
            judgement = self
                .judge
                .judge(before, transition.observations, observations)
                .map_err(|broken| Stop::Violation { parent: state.number, transition: number, broken })?;
            fingerprint = fingerprint
                .wrapping_add(self.judge.fingerprint(judgement))
                .wrapping_sub(self.judge.fingerprint(before));
        }
        if fingerprint == state.fingerprint || !new(&mut self.seen, fingerprint, self.search.states)? {
            return Ok(());
        }
        self.depth = self.level + 1;
        let (node, local) = (transition.node.index(), transition.local);
        if !self.memory.within(local) {
            self.beyond += 1;
            return Ok(());
        }
        let words = state.words.len() + sent_messages.len();
        if self.bytes_beside_memory(words) + self.memory.bytes() > self.search.memory {
            return Err(Stop::Memory);
        }
        let after = Difference { nodes, judgement, crashes_left, node, local, leaves, sent_messages, set };
        self.next.push_after(state.words, &after, fingerprint);
        self.origins.push(Origin { parent: state.number, transition: number });
        Ok(())
    }

    fn report(self, stop: Option<Stop>) -> Report {
        let (mut ended, mut violation) = (Ended::Exhausted, None);
        match stop {
            None if self.memory.truncated => ended = Ended::Choices,
            None => {}
            Some(Stop::Depth) => ended = Ended::Depth,
            Some(Stop::States) => ended = Ended::States,
            Some(Stop::Memory) => ended = Ended::Memory,
            Some(Stop::Interrupted) => ended = Ended::Interrupted,
            Some(Stop::Violation { parent, transition, broken }) => {
                ended = Ended::Violation;
                violation = Some(self.violation(parent, transition, broken));
            }
            Some(Stop::Panicked(evidence)) => {
                ended = Ended::Violation;
                violation = Some(Violation { invariant: NO_PANIC.to_owned(), evidence, schedule: Vec::new() });
            }
        }
        let report = Report {
            distinct: self.seen.len(),
            generated: self.generated,
            runs: self.memory.runs,
            depth: self.depth,
            local_states: self.memory.locals.len(),
            ended,
            beyond: self.beyond,
            reached: self.judge.tally.reached(),
            beyond_start: self.judge.tally.beyond_start(),
            watched: self.judge.tally.watched(),
            checked: self.judge.tally.checked(),
            violation,
        };
        // Nodes and messages may panic when they are dropped, but there is nothing left to find.
        if let Err(panic) = catch_panic(|| drop(self)) {
            panic.of_others();
        }
        report
    }

    /// Returns a violation with a shortest schedule. The schedule is empty if its steps cannot be written as text.
    fn violation(&self, parent: u32, transition: u32, broken: Broken) -> Violation {
        let Broken { invariant, mut evidence } = broken;
        let path = self.path(parent, transition);
        let schedule = catch_panic(|| schedule(self.search, &self.memory, &path)).unwrap_or_else(|panic| {
            evidence += &format!(" (its schedule cannot be written: {})", panic.of_others());
            Vec::new()
        });
        Violation { invariant: invariant.to_owned(), evidence, schedule }
    }

    /// Returns the transitions that lead to a state, followed by `last`.
    fn path(&self, mut state: u32, last: u32) -> Vec<u32> {
        let mut path = vec![last];
        while state != 0 {
            let Origin { parent, transition } = self.origins[state as usize];
            assert!(parent < state, "a world is found after the one before it");
            path.push(transition);
            state = parent;
        }
        path.reverse();
        path
    }
}

/// Records a state. Returns false if it was seen before.
#[inline]
fn new(seen: &mut Table<()>, fingerprint: u128, states_max: usize) -> Result<bool, Stop> {
    let fingerprint = nonzero(fingerprint);
    if seen.len() < states_max.min(u32::MAX as usize) {
        return Ok(seen.insert(fingerprint, ()));
    }
    if seen.get(fingerprint).is_some() { Ok(false) } else { Err(Stop::States) }
}

/// Replaces 0, which marks a free slot in a [`Table`].
#[inline]
fn nonzero(fingerprint: u128) -> u128 {
    fingerprint.max(1)
}
