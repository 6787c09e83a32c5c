//! RACK: a segment is lost if one that was sent after it has arrived, and it has had time to follow (RFC 8985, 6.2).

use crate::round_trips::RoundTrips;
use crate::scoreboard::{Scoreboard, Segment, State};
use splitbrain_core::node::Nanos;

/// The number of segments behind a gap that prove a loss on a path that keeps its order (RFC 5681).
const DUP_THRESH: u32 = 3;
/// The number of recoveries for which a larger reordering window lasts.
const PERSISTENCE: u32 = 16;

#[derive(Clone, Debug, Default)]
pub(crate) struct Rack {
    /// Of the segments that have arrived, the one that was sent last: the time of that, its end, and its round trip.
    xmit_ts: Nanos,
    end_seq: u64,
    rtt: Nanos,
    /// The highest offset that has arrived.
    fack: u64,
    reordering_seen: bool,
    /// The reordering window has one more quarter of a round trip for each of these.
    reo_wnd_steps: u64,
    reo_wnd_persist: u32,
    /// The end of the round trip in which it has last grown.
    dsack_round: u64,
}

impl Rack {
    /// Steps 2 and 3: notes a segment that has arrived.
    #[inline]
    pub fn on_delivered(&mut self, segment: &Segment, min_rtt: u64, now: Nanos) {
        self.reordering_seen |= segment.bytes.end < self.fack && !segment.is_retransmitted;
        self.fack = self.fack.max(segment.bytes.end);

        // So early an answer is for the first copy, whose time is forgotten.
        let rtt = now - segment.sent_at;
        if segment.is_retransmitted && rtt.0 < min_rtt {
            return;
        }
        self.rtt = rtt;
        (self.xmit_ts, self.end_seq) = (self.xmit_ts, self.end_seq).max((segment.sent_at, segment.bytes.end));
    }

    /// Step 4: a needless retransmission widens the reordering window, once in a round trip.
    pub fn on_duplicate(&mut self, snd_una: u64, snd_nxt: u64) {
        if snd_una >= self.dsack_round {
            (self.dsack_round, self.reo_wnd_persist) = (snd_nxt, PERSISTENCE);
            self.reo_wnd_steps += 1;
        }
    }

    /// Notes that a segment was only late, although it was taken for lost.
    pub fn on_reordering(&mut self) {
        self.reordering_seen = true;
    }

    pub fn on_recovered(&mut self) {
        self.reo_wnd_persist = self.reo_wnd_persist.saturating_sub(1);
        if self.reo_wnd_persist == 0 {
            self.reo_wnd_steps = 0;
        }
    }

    /// Step 4: returns how long a segment may take from its transmission before it counts as lost.
    pub fn patience(&self, sent: &Scoreboard, round_trips: Option<&RoundTrips>, is_recovering: bool) -> Nanos {
        let is_clear = !self.reordering_seen && (is_recovering || sent.count(State::Sacked) >= DUP_THRESH);
        let reo_wnd = |known: &RoundTrips| ((1 + self.reo_wnd_steps) * (known.min_rtt / 4)).min(known.srtt);
        self.rtt + Nanos(round_trips.filter(|_| !is_clear).map_or(0, reo_wnd))
    }

    /// Step 5: marks the lost segments. Returns when the others that were overtaken will be lost too.
    pub fn detect_loss(&self, sent: &mut Scoreboard, patience: Nanos, now: Nanos) -> Option<Nanos> {
        let mut timeout = None;
        sent.mark(|segment| {
            let is_overtaken = (self.xmit_ts, self.end_seq) > (segment.sent_at, segment.bytes.end);
            if segment.state != State::InFlight || !is_overtaken {
                return None;
            }

            let lost_at = segment.sent_at + patience;
            timeout = timeout.max((lost_at > now).then_some(lost_at));
            (lost_at <= now).then_some(State::Lost)
        });
        timeout
    }
}
