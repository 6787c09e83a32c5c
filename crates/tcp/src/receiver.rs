//! The receiving end: which bytes have arrived, and what it tells the sender about them.

use crate::Block;
use splitbrain_core::node::Nanos;

/// Next to the timestamps, the options of a segment have room for three blocks (RFC 2018, section 3).
const SACK_BLOCKS: usize = 3;

/// What a receiver has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ack {
    /// All bytes before this offset have arrived.
    pub cumulative: u64,
    /// So have these, behind a gap. Empty blocks fill the list.
    pub selective: [Block; SACK_BLOCKS],
    /// Whether the last segment had bytes that had arrived before (D-SACK, RFC 2883).
    pub has_duplicate: bool,
    /// The time at which the sender has sent the segment that last advanced the stream (RFC 7323, section 4.3).
    pub echo: Nanos,
}

/// How a segment relates to the earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrival {
    /// It continues a stream without gaps. Its acknowledgement may wait.
    InOrder,
    /// It is a duplicate, lies behind a gap, or fills one. "A TCP receiver SHOULD send an immediate ACK" (RFC 5681,
    /// section 4.2).
    Irregular,
}

/// The receiving end of a stream.
#[derive(Clone, Debug, Default)]
pub struct Receiver {
    rcv_nxt: u64,
    /// The blocks behind a gap, with the latest first.
    out_of_order: Vec<Block>,
    has_duplicate: bool,
    last_ack_sent: u64,
    ts_recent: Nanos,
}

impl Receiver {
    /// Returns the offset before which all bytes have arrived.
    #[inline]
    pub fn rcv_nxt(&self) -> u64 {
        self.rcv_nxt
    }

    /// Returns the number of those bytes that no acknowledgement has covered yet.
    pub fn unacknowledged(&self) -> u64 {
        self.rcv_nxt - self.last_ack_sent
    }

    /// Takes a segment that was sent at the time `stamp`.
    #[inline]
    pub fn on_segment(&mut self, segment: Block, stamp: Nanos) -> Arrival {
        // "If SEG.TSval >= TS.Recent and SEG.SEQ <= Last.ACK.sent", unless the segment is wholly outside the window.
        if (segment.start..=segment.end).contains(&self.last_ack_sent) {
            self.ts_recent = self.ts_recent.max(stamp);
        }

        if segment.start == self.rcv_nxt && self.out_of_order.is_empty() {
            self.rcv_nxt = segment.end;
            return Arrival::InOrder;
        }
        self.reassemble(segment);
        Arrival::Irregular
    }

    fn reassemble(&mut self, segment: Block) {
        let overlaps = |known: &Block| known.start < segment.end && segment.start < known.end;
        self.has_duplicate |= segment.start < self.rcv_nxt || self.out_of_order.iter().any(overlaps);

        // "The first SACK block MUST specify the contiguous block of data containing the segment which triggered this
        // ACK" (RFC 2018, section 4).
        let mut joined = segment;
        for known in self.out_of_order.extract_if(.., |known| known.start <= segment.end && segment.start <= known.end)
        {
            joined = Block { start: joined.start.min(known.start), end: joined.end.max(known.end) };
        }

        if joined.start <= self.rcv_nxt {
            self.rcv_nxt = self.rcv_nxt.max(joined.end);
        } else {
            self.out_of_order.insert(0, joined);
        }
    }

    /// Returns the acknowledgement for a segment that leaves now.
    #[inline]
    pub fn acknowledge(&mut self) -> Ack {
        self.last_ack_sent = self.rcv_nxt;

        let has_duplicate = std::mem::take(&mut self.has_duplicate);
        let mut ack = Ack { cumulative: self.rcv_nxt, has_duplicate, echo: self.ts_recent, ..Ack::default() };
        ack.selective.iter_mut().zip(&self.out_of_order).for_each(|(place, block)| *place = *block);
        ack
    }
}
