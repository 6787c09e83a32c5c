//! Sequential consistency: all operations have one order, which keeps the order of each session. In this order, every
//! read returns the last write to its key (Lamport 1979).
//!
//! Deciding this is NP-complete even if every value is written once (Gibbons & Korach 1997). The keys cannot be checked
//! separately, because the orders of two keys may contradict each other. Two fast checks come first: a history that is
//! not causal is not sequential, and the constraints on every order may already form a cycle ([`saturate`]). A search
//! follows.
//!
//! The search orders one operation after another and records how far each session has come: a *frontier*. Every value
//! is written only once. If it is overwritten before all its reads, the remaining reads cannot be ordered, and the
//! attempt fails. At each frontier, a key therefore contains either the only written value that still has reads to
//! come, or a value that nobody will read again. In the second case it does not matter which value. So a frontier
//! describes the state completely and is visited only once. Two types of operations are ordered immediately. If any
//! order continues from the frontier, there is also one that continues with them:
//!
//! - a read whose value the key contains, because it changes nothing;
//! - a write that nobody reads, to a key whose value nobody will read again, because it makes no difference.
//!
//! The search only has to try different writes. A write must wait until all reads of its key's current value are
//! ordered.

use super::causal::{causal_order, violated_by};
use super::judge::{Budget, Pattern, Verdict};
use super::order::Order;
use super::registers::{Registers, Source};
use super::saturate::{Conflict, Rules, saturate};
use super::story::Story;
use splitbrain_core::compact::LookupSet;

/// The sessions and clock entries that the search may look at, for each word of its memory. Attempts that end at a
/// known frontier take no memory, but they take time.
const WORK_PER_WORD: u64 = 128;

/// Checks sequential consistency.
pub(super) fn sequential(history: &Registers, budget: &Budget, work: &mut u64) -> Verdict {
    let mut order = match causal_order(history) {
        Ok(order) => order,
        Err(violation) => return Verdict::Violated(violation),
    };
    let reads: Vec<usize> = history.reads().collect();
    match saturate(history, &mut order, &reads, Rules::Both, work) {
        Ok(()) => {}
        Err(Conflict::Spent) => {
            // The edges added so far are correct, but their clocks may be outdated. The causal order is sufficient for
            // the search.
            order = match causal_order(history) {
                Ok(order) => order,
                Err(violation) => return Verdict::Violated(violation),
            };
        }
        Err(conflict) => return violated_by(history, &order, conflict, Pattern::CyclicOrder),
    }
    Search::new(history, &order).run(budget)
}

/// The content of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Held {
    Initial,
    Write(usize),
}

/// The current attempt, and the frontiers that were already visited.
struct Search<'a> {
    history: &'a Registers,
    order: &'a Order,
    /// For each session, the number of ordered operations.
    frontier: Vec<u32>,
    held: Vec<Held>,
    /// For each write, the number of its reads that are still to come.
    left: Vec<u32>,
    /// For each key, the number of reads of its initial value that are still to come.
    left_initial: Vec<u32>,
    /// The ordered operations, each with the previous content of its key.
    trail: Vec<(usize, Held)>,
    visited: LookupSet<Box<[u32]>>,
    /// The greatest number of operations that were ordered, and their frontier.
    furthest: (usize, Vec<u32>),
    /// The number of sessions and clock entries that were looked at.
    work: u64,
}

/// A frontier of the current attempt.
struct Frame {
    /// The length of the trail before this frontier.
    trail: usize,
    /// The writes that may come next. The last one is tried first.
    next: Vec<usize>,
}

impl<'a> Search<'a> {
    fn new(history: &'a Registers, order: &'a Order) -> Self {
        Search {
            history,
            order,
            frontier: vec![0; history.sessions.len()],
            held: vec![Held::Initial; history.keys.len()],
            left: history.readers.iter().map(|readers| readers.len() as u32).collect(),
            left_initial: history.initial_readers.iter().map(|readers| readers.len() as u32).collect(),
            trail: Vec::new(),
            visited: LookupSet::new(),
            furthest: (0, vec![0; history.sessions.len()]),
            work: 0,
        }
    }

    fn run(mut self, budget: &Budget) -> Verdict {
        let work_max = (budget.frontier_words as u64).saturating_mul(WORK_PER_WORD);
        self.put_free();
        let mut stack = vec![self.frame(0)];
        while let Some(frame) = stack.last_mut() {
            if self.trail.len() == self.history.ops.len() {
                return Verdict::Holds;
            }
            let Some(write) = frame.next.pop() else {
                let trail = frame.trail;
                self.undo(trail);
                stack.pop();
                continue;
            };
            let trail = self.trail.len();
            self.put(write);
            self.put_free();
            let is_new = self.visited.insert(self.frontier.as_slice().into());

            let words = self.visited.len() * self.frontier.len();
            if self.visited.len() > budget.frontiers || words > budget.frontier_words || self.work > work_max {
                return Verdict::Undecided(format!(
                    "{} frontiers were tried without finding an order, and not all",
                    self.visited.len()
                ));
            }

            if is_new {
                stack.push(self.frame(trail));
            } else {
                self.undo(trail);
            }
        }
        self.none()
    }

    /// Orders all operations that need no choice.
    fn put_free(&mut self) {
        loop {
            let ordered = self.trail.len();
            for session in 0..self.frontier.len() {
                while let Some(op) = self.ready(session, Self::is_free) {
                    self.put(op);
                }
            }
            if self.trail.len() == ordered {
                return;
            }
        }
    }

    /// Records the progress, and collects the writes to try.
    fn frame(&mut self, trail: usize) -> Frame {
        if self.trail.len() > self.furthest.0 {
            self.furthest = (self.trail.len(), self.frontier.clone());
        }
        let mut next: Vec<usize> =
            (0..self.frontier.len()).filter_map(|session| self.ready(session, Self::may_write)).collect();
        // Most real executions follow the order of the calls, so the earliest call is tried first.
        next.sort_by(|a, b| b.cmp(a));
        Frame { trail, next }
    }

    /// Returns the next operation of a session, if it is wanted and everything that must precede it is ordered.
    fn ready(&mut self, session: usize, is_wanted: fn(&Self, usize) -> bool) -> Option<usize> {
        self.work += 1;
        let op = *self.history.sessions[session].get(self.frontier[session] as usize)?;
        if !is_wanted(self, op) {
            return None;
        }

        self.work += self.frontier.len() as u64;
        let mut clock = self.order.clock(op).iter().enumerate();
        clock.all(|(other, count)| other == session || *count <= self.frontier[other]).then_some(op)
    }

    fn unread(&self, key: u32) -> u32 {
        match self.held[key as usize] {
            Held::Initial => self.left_initial[key as usize],
            Held::Write(write) => self.left[write],
        }
    }

    fn may_write(&self, op: usize) -> bool {
        let own = &self.history.ops[op];
        own.is_write && self.unread(own.key) == 0
    }

    fn is_free(&self, op: usize) -> bool {
        match self.history.source[op] {
            Source::Write(write) => self.held[self.history.ops[op].key as usize] == Held::Write(write),
            Source::Initial => self.held[self.history.ops[op].key as usize] == Held::Initial,
            Source::ThinAir(_) | Source::None => self.left[op] == 0 && self.may_write(op),
        }
    }

    fn put(&mut self, op: usize) {
        let own = &self.history.ops[op];
        let key = own.key as usize;
        self.trail.push((op, self.held[key]));
        self.frontier[own.session as usize] += 1;
        match self.history.source[op] {
            Source::Write(write) => self.left[write] -= 1,
            Source::Initial => self.left_initial[key] -= 1,
            Source::ThinAir(_) | Source::None => self.held[key] = Held::Write(op),
        }
    }

    fn undo(&mut self, length: usize) {
        for (op, held) in self.trail.drain(length..).rev() {
            let own = &self.history.ops[op];
            self.frontier[own.session as usize] -= 1;
            self.held[own.key as usize] = held;
            match self.history.source[op] {
                Source::Write(write) => self.left[write] += 1,
                Source::Initial => self.left_initial[own.key as usize] += 1,
                Source::ThinAir(_) | Source::None => {}
            }
        }
    }

    /// Reports that no order exists, with the operations at which the longest attempt ended.
    fn none(&self) -> Verdict {
        let (count, frontier) = &self.furthest;
        let mut story = Story::new(self.history);
        story.say(format!(
            "no order of all {} operations exists: after {} frontiers none is left to try; one came as far as {count}:",
            self.history.ops.len(),
            self.visited.len() + 1
        ));
        for (session, done) in frontier.iter().enumerate() {
            if let Some(op) = self.history.sessions[session].get(*done as usize) {
                let clause = story.clause(*op);
                story.say(format!("  still to come: {clause}"));
            }
        }
        Verdict::Violated(story.end(Pattern::NoOrder))
    }
}
