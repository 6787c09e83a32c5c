//! States as lists of numbers, and the queue of the states to expand.
//!
//! A state consists of its judgement, the numbers of remaining crashes, losses and timers, the local state of each
//! node, and the items in flight in ascending order. (A bag may contain an item several times.)

use crate::room;
use std::collections::VecDeque;
use std::ops::Range;

/// The index of the judgement in a state.
pub(super) const JUDGEMENT: usize = 0;
/// The index of the number of remaining crashes.
pub(super) const CRASHES_LEFT: usize = 1;
/// The index of the number of messages that may still be lost.
pub(super) const LOSSES_LEFT: usize = 2;
/// The index of the number of timers that may still fire, if there is a limit.
pub(super) const TIMERS_LEFT: usize = 3;
/// The index of the first local state.
pub(super) const LOCALS: usize = 4;

#[derive(Clone, Copy)]
pub(super) struct State<'w> {
    pub fingerprint: u128,
    pub words: &'w [u32],
}

/// Consecutive states in one allocation.
#[derive(Default)]
pub(super) struct Segment {
    words: Vec<u32>,
    /// For each state, the index of its end.
    ends: Vec<u32>,
    fingerprints: Vec<u128>,
}

impl Segment {
    pub fn with_capacity(states: usize, words: usize) -> Self {
        Segment {
            words: Vec::with_capacity(words),
            ends: Vec::with_capacity(states),
            fingerprints: Vec::with_capacity(states),
        }
    }

    /// Returns the size in bytes of a segment with this capacity.
    pub fn bytes_for(states: usize, words: usize) -> usize {
        size_of::<Segment>() + words * size_of::<u32>() + states * (size_of::<u32>() + size_of::<u128>())
    }

    #[inline]
    pub fn push(&mut self, state: State) {
        self.words.extend_from_slice(state.words);
        self.ends.push(u32::try_from(self.words.len()).expect("a segment is a small part of the memory"));
        self.fingerprints.push(state.fingerprint);
    }

    #[inline(always)]
    fn state(&self, index: usize) -> State<'_> {
        let start = if index == 0 { 0 } else { self.ends[index - 1] };
        State { fingerprint: self.fingerprints[index], words: &self.words[start as usize..self.ends[index] as usize] }
    }

    fn bytes(&self) -> usize {
        size_of::<Segment>()
            + room::of_list(&self.words, 0)
            + room::of_list(&self.ends, 0)
            + room::of_list(&self.fingerprints, 0)
    }
}

/// States in the order in which they were found. They are numbered from 0.
#[derive(Default)]
pub(super) struct Queue {
    /// Each segment with the number after that of its last state.
    segments: VecDeque<(u32, Segment)>,
    end: u32,
    bytes: usize,
}

impl Queue {
    /// Returns the number that the next state will get.
    pub fn end(&self) -> u32 {
        self.end
    }

    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub fn append(&mut self, segment: Segment) {
        if !segment.ends.is_empty() {
            self.end += segment.ends.len() as u32;
            self.bytes += segment.bytes();
            self.segments.push_back((self.end, segment));
        }
    }

    /// Frees the segments that contain only states before `number`.
    pub fn forget_before(&mut self, number: u32) {
        while let Some((_, segment)) = self.segments.pop_front_if(|(end, _)| *end <= number) {
            self.bytes -= segment.bytes();
        }
    }

    pub fn state(&self, number: u32) -> State<'_> {
        let (end, segment) = &self.segments[self.segment_of(number)];
        segment.state(segment.ends.len() - (end - number) as usize)
    }

    /// Returns the states with these numbers.
    pub fn states(&self, numbers: Range<u32>) -> Vec<State<'_>> {
        let mut states = Vec::with_capacity(numbers.len());
        let mut number = numbers.start;
        for (end, segment) in self.segments.range(self.segment_of(number)..) {
            let (first, count) = (segment.ends.len() - (end - number) as usize, numbers.end.min(*end) - number);
            states.extend((first..first + count as usize).map(|index| segment.state(index)));
            number += count;
            if number == numbers.end {
                break;
            }
        }
        states
    }

    fn segment_of(&self, number: u32) -> usize {
        self.segments.partition_point(|(end, _)| *end <= number)
    }
}
