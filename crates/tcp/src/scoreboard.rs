//! The segments that no cumulative acknowledgement has covered yet (RFC 6675, section 3).

use crate::{Block, MSS};
use splitbrain_core::node::Nanos;
use std::collections::VecDeque;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum State {
    InFlight,
    Sacked,
    /// It waits for its retransmission.
    Lost,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Segment {
    pub bytes: Block,
    /// The time of its latest transmission.
    pub sent_at: Nanos,
    pub state: State,
    pub is_retransmitted: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Scoreboard {
    segments: VecDeque<Segment>,
    /// The number of segments in each [`State`].
    counts: [u32; 3],
}

impl Scoreboard {
    #[inline]
    pub fn count(&self, state: State) -> u32 {
        self.counts[state as usize]
    }

    /// Returns the number of segments in the network.
    #[inline]
    pub fn pipe(&self) -> u32 {
        self.count(State::InFlight)
    }

    #[inline]
    pub fn len(&self) -> usize {
        self.segments.len()
    }

    #[inline]
    pub fn oldest(&self) -> Option<&Segment> {
        self.segments.front()
    }

    #[inline]
    pub fn add(&mut self, bytes: Block, now: Nanos) {
        self.segments.push_back(Segment { bytes, sent_at: now, state: State::InFlight, is_retransmitted: false });
        self.counts[State::InFlight as usize] += 1;
    }

    /// Removes the oldest segment if it ends at or before an offset.
    #[inline]
    pub fn pop_before(&mut self, offset: u64) -> Option<Segment> {
        let oldest = self.segments.front_mut()?;
        if oldest.bytes.end > offset {
            // A retransmission can have other boundaries than the copy that has arrived.
            oldest.bytes.start = oldest.bytes.start.max(offset);
            return None;
        }
        self.counts[oldest.state as usize] -= 1;
        self.segments.pop_front()
    }

    /// Gives each segment the state that `judge` returns for it, if any.
    pub fn mark(&mut self, mut judge: impl FnMut(&Segment) -> Option<State>) {
        for segment in &mut self.segments {
            if let Some(state) = judge(segment) {
                self.counts[segment.state as usize] -= 1;
                self.counts[state as usize] += 1;
                segment.state = state;
            }
        }
    }

    pub fn first_lost(&self) -> Option<usize> {
        self.segments.iter().position(|segment| segment.state == State::Lost)
    }

    /// Sends a segment again. Small ones that follow it travel with it (`tcp_retrans_collapse`).
    pub fn retransmit(&mut self, place: usize, now: Nanos) -> Block {
        let mut bytes = self.segments[place].bytes;
        let fits = |next: &&Segment| next.state != State::Sacked && next.bytes.end - bytes.start <= MSS;
        let count = 1 + self.segments.range(place + 1..).take_while(fits).count();

        for part in self.segments.drain(place..place + count) {
            self.counts[part.state as usize] -= 1;
            bytes.end = part.bytes.end;
        }
        self.segments.insert(place, Segment { bytes, sent_at: now, state: State::InFlight, is_retransmitted: true });
        self.counts[State::InFlight as usize] += 1;
        bytes
    }
}
