//! Expands a few consecutive states. This is the unit of work of a thread.

use crate::canonical::Canonical;
use crate::excess::Kept;
use crate::memory::Results;
use crate::report::Report;
use crate::room;
use crate::seen::{SHARDS, Shard, shard_of};
use crate::states::{Queue, Segment, State};
use crate::successors::{Cause, Step, Tables, Visitor};
use std::ops::Range;

/// How a state was first reached.
#[derive(Clone, Copy)]
pub(super) struct Origin {
    /// The previous state. It is 0 for the initial state, in which no node has been started.
    pub parent: u32,
    pub transition: u32,
}

/// A step to a state that may be new.
#[derive(Clone, Copy)]
pub(super) struct Candidate {
    /// The fingerprint under which the state is stored among the visited ones.
    pub key: u128,
    pub origin: Origin,
    judgement: u32,
    /// The number of the choice of messages that stay in flight.
    kept: u32,
}

/// A state whose steps are not all known.
struct Gap {
    state: u32,
    /// The numbers of candidates and of steps from the complete states before it.
    candidates: usize,
    generated: u64,
}

/// The reason why a chunk ends before its last state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Short {
    /// It has no room for more candidates.
    Full,
    /// A step stays unknown, because it violates an invariant.
    Unknown,
}

#[derive(Default)]
pub(super) struct Chunk {
    pub states: Range<u32>,
    pub short: Option<Short>,
    /// The steps that change something, in the order of a search with one thread.
    pub candidates: Vec<Candidate>,
    /// The number of all steps.
    pub generated: u64,
    /// Whether there were too many ways to lose messages.
    pub truncated: bool,
    /// The causes whose results are unknown, each with its state and node.
    pub unknown: Vec<(u32, usize, Cause)>,
    gaps: Vec<Gap>,
    /// The number of words of the longest state.
    longest: usize,
    /// The keys and the indexes of the candidates by shard, and the end of each shard's part.
    keys: Vec<u128>,
    sorted: Vec<u32>,
    ends: [u32; SHARDS],
    /// The indexes of the candidates that are new, in ascending order.
    pub new: Vec<u32>,
    /// The new states within the state constraint: their origins, and they themselves.
    pub origins: Vec<Origin>,
    pub segment: Segment,
    scratch: Scratch,
}

#[derive(Default)]
struct Scratch {
    spare: Vec<Candidate>,
    whole: Vec<u32>,
    thinned: Vec<u32>,
    kept: Kept,
    canonical: Canonical,
}

impl Chunk {
    /// Expands the states whose steps are all known, and notes what the others lack. Ends after the state that exceeds
    /// `room` candidates.
    pub fn expand(&mut self, tables: &Tables, queue: &Queue, room: usize) {
        (self.short, self.generated, self.longest) = (None, 0, 0);
        self.candidates.clear();
        self.unknown.clear();
        self.gaps.clear();

        for (number, state) in self.states.clone().zip(queue.states(self.states.clone())) {
            self.longest = self.longest.max(state.words.len());
            let gap = Gap { state: number, candidates: self.candidates.len(), generated: self.generated };
            if !self.expand_one(tables, number, state) {
                self.candidates.truncate(gap.candidates);
                self.generated = gap.generated;
                self.gaps.push(gap);
            }
            if self.candidates.len() + self.unknown.len() > room {
                (self.states.end, self.short) = (number + 1, Some(Short::Full));
                break;
            }
        }
        if self.gaps.is_empty() {
            self.sort();
        }
    }

    /// Expands the states that [`Chunk::expand`] has left out.
    pub fn fill_gaps(&mut self, tables: &Tables, queue: &Queue, room: usize) {
        if self.gaps.is_empty() {
            return;
        }
        let (gaps, spare) = (std::mem::take(&mut self.gaps), std::mem::take(&mut self.scratch.spare));
        let known = std::mem::replace(&mut self.candidates, spare);
        let last = Gap { state: self.states.end, candidates: known.len(), generated: self.generated };
        self.candidates.clear();
        self.generated = 0;

        let (mut candidates, mut generated) = (0, 0);
        for gap in gaps.iter().chain([&last]) {
            self.candidates.extend_from_slice(&known[candidates..gap.candidates]);
            self.generated += gap.generated - generated;
            (candidates, generated) = (gap.candidates, gap.generated);
            if gap.state == last.state {
                break;
            }

            let is_complete = self.expand_one(tables, gap.state, queue.state(gap.state));
            if !is_complete || self.candidates.len() > room {
                self.states.end = gap.state + 1;
                self.short = Some(if is_complete { Short::Full } else { Short::Unknown });
                break;
            }
        }
        self.scratch.spare = known;
        self.sort();
    }

    /// Adds the steps of a state, up to the first unknown one. Returns whether all are known.
    fn expand_one(&mut self, tables: &Tables, number: u32, state: State) -> bool {
        let (first, Chunk { candidates, unknown, .. }) = (self.candidates.len(), &mut *self);
        let complete = expand(tables, tables.results, (number, state), candidates, unknown);
        let (Ok(steps) | Err(steps)) = complete;
        self.generated += steps;

        if !tables.is_plain() {
            self.reduce(tables, state, first);
        }
        complete.is_ok()
    }

    /// Replaces each candidate from `first` on by one for each way to lose the excess of messages, with its key under
    /// symmetry.
    fn reduce(&mut self, tables: &Tables, state: State, first: usize) {
        let (end, Scratch { whole, thinned, kept, canonical, .. }) = (self.candidates.len(), &mut self.scratch);
        for index in first..end {
            let candidate = self.candidates[index];
            let transition = tables.results.transition(candidate.origin.transition);
            tables.successor(state.words, transition, candidate.judgement, whole);

            kept.start(tables, whole);
            for number in 0.. {
                kept.apply(tables, whole, thinned);
                let key =
                    if tables.is_symmetric() { canonical.key(tables, thinned) } else { tables.fingerprint(thinned) };
                self.candidates.push(Candidate { key, kept: number, ..candidate });

                let has_more = kept.advance();
                let is_last = number as usize + 1 == Report::ALTERNATIVES_MAX;
                self.truncated |= has_more && is_last;
                if !has_more || is_last {
                    break;
                }
            }
        }
        self.candidates.drain(first..end);
    }

    /// Removes most candidates that repeat an earlier one. Neighbouring states share many successors, and this is
    /// cheaper than to find them among the visited states.
    fn remove_repeats(&mut self) {
        const SLOTS: usize = 2048;
        let (mut latest, mut kept) = ([0_u32; SLOTS], 0);
        for index in 0..self.candidates.len() {
            let candidate = self.candidates[index];
            let earlier = &mut latest[candidate.key as usize % SLOTS];
            let is_new = index == 0 || self.candidates[*earlier as usize].key != candidate.key;

            // Without a branch, because the processor cannot predict it.
            self.candidates[kept as usize] = candidate;
            *earlier = if is_new { kept } else { *earlier };
            kept += u32::from(is_new);
        }
        self.candidates.truncate(kept as usize);
    }

    /// Sorts the indexes of the candidates by shard, and keeps their order within each.
    fn sort(&mut self) {
        self.remove_repeats();
        let mut next = [0; SHARDS];
        for candidate in &self.candidates {
            next[shard_of(candidate.key)] += 1;
        }
        let mut start = 0;
        for place in &mut next {
            start += std::mem::replace(place, start);
        }

        self.sorted.resize(self.candidates.len(), 0);
        self.keys.resize(self.candidates.len(), 0);
        for (candidate, index) in self.candidates.iter().zip(0..) {
            let place = &mut next[shard_of(candidate.key)];
            (self.keys[*place as usize], self.sorted[*place as usize]) = (candidate.key, index);
            *place += 1;
        }
        self.ends = next;
    }

    /// Returns the keys and the indexes of the candidates that belong to a shard.
    #[inline(always)]
    pub fn of_shard(&self, shard: usize) -> (&[u128], &[u32]) {
        let start = if shard == 0 { 0 } else { self.ends[shard - 1] };
        let part = start as usize..self.ends[shard] as usize;
        (&self.keys[part.clone()], &self.sorted[part])
    }

    /// Collects the new states from the shards, and writes those within the state constraint to the segment. `place` is
    /// the position of this chunk in its batch.
    pub fn collect(&mut self, place: usize, shards: &[Shard], tables: &Tables, queue: &Queue) {
        self.new.clear();
        for shard in shards {
            self.new.extend_from_slice(shard.new_in(place));
        }
        self.new.sort_unstable();

        self.origins.clear();
        let (parents, mut words) = (queue.states(self.states.clone()), 0);
        for index in &self.new {
            let origin = self.candidates[*index as usize].origin;
            let transition = tables.results.transition(origin.transition);
            if tables.results.is_within(transition.local) {
                let parent = parents[(origin.parent - self.states.start) as usize];
                words += parent.words.len() + tables.results.sent_messages(transition).len();
                self.origins.push(origin);
            }
        }
        self.segment = Segment::with_capacity(self.origins.len(), words);
        self.build(tables, &parents);
    }

    fn build(&mut self, tables: &Tables, parents: &[State]) {
        let Scratch { whole, thinned, kept, .. } = &mut self.scratch;
        for candidate in self.new.iter().map(|index| &self.candidates[*index as usize]) {
            let transition = tables.results.transition(candidate.origin.transition);
            if !tables.results.is_within(transition.local) {
                continue;
            }
            let parent = parents[(candidate.origin.parent - self.states.start) as usize];
            tables.successor(parent.words, transition, candidate.judgement, whole);
            if tables.is_plain() {
                self.segment.push(State { fingerprint: candidate.key, words: whole });
                continue;
            }

            // Under symmetry, the search goes on from the state that it has really reached. Its paths are then real.
            kept.start(tables, whole);
            for _ in 0..candidate.kept {
                kept.advance();
            }
            kept.apply(tables, whole, thinned);
            self.segment.push(State { fingerprint: tables.fingerprint(thinned), words: thinned });
        }
    }

    /// Returns about the size in bytes that the segment has if all candidates are new.
    pub fn segment_bytes_max(&self) -> usize {
        Segment::bytes_for(self.candidates.len(), self.candidates.len() * self.longest)
    }

    /// Returns the size in bytes.
    pub fn bytes(&self) -> usize {
        let candidates = room::of_list(&self.candidates, 0) + room::of_list(&self.scratch.spare, 0);
        let indexes = room::of_list(&self.keys, 0) + room::of_list(&self.sorted, 0) + room::of_list(&self.new, 0);
        candidates + indexes + room::of_list(&self.unknown, 0) + room::of_list(&self.origins, 0)
    }
}

/// Adds the steps of one state to the lists, up to the first unknown one. Returns their number, as an error if some are
/// unknown.
///
/// This is the inner loop of the search. Its references are separate parameters, because the compiler then knows that
/// they do not overlap, and keeps more in registers.
#[inline(never)]
fn expand(
    tables: &Tables,
    results: &Results,
    (number, state): (u32, State),
    candidates: &mut Vec<Candidate>,
    unknown: &mut Vec<(u32, usize, Cause)>,
) -> Result<u64, u64> {
    let mut expansion =
        Expansion { candidates, unknown, number, fingerprint: state.fingerprint, steps: 0, known: None };
    Tables { results, ..*tables }.visit(state, &mut expansion);

    let Some((steps, length)) = expansion.known else { return Ok(expansion.steps) };
    candidates.truncate(length);
    Err(steps)
}

struct Expansion<'e> {
    candidates: &'e mut Vec<Candidate>,
    unknown: &'e mut Vec<(u32, usize, Cause)>,
    number: u32,
    fingerprint: u128,
    steps: u64,
    /// The numbers of steps and of candidates before the first unknown step.
    known: Option<(u64, usize)>,
}

impl Visitor for Expansion<'_> {
    #[inline(always)]
    fn step(&mut self, Step { transition, judgement, fingerprint }: Step) {
        self.steps = self.steps.wrapping_add(1);
        if fingerprint != self.fingerprint {
            let origin = Origin { parent: self.number, transition };
            self.candidates.push(Candidate { key: fingerprint, origin, judgement, kept: 0 });
        }
    }

    #[inline(always)]
    fn idle(&mut self, _: State, _: u32) {
        self.steps = self.steps.wrapping_add(1);
    }

    #[inline(always)]
    fn unknown(&mut self, node: usize, cause: Cause) {
        self.known = self.known.or(Some((self.steps, self.candidates.len())));
        self.unknown.push((self.number, node, cause));
    }
}
