//! The retransmission timeout (RFC 6298), and the times after which Linux gives up (tcp(7)).

use splitbrain_core::node::Nanos;

/// Linux adds at least this much to the smoothed round-trip time, where the RFC demands a whole second.
pub(crate) const RTO_MIN: Nanos = Nanos::from_millis(200);
const RTO_INITIAL: Nanos = Nanos::from_secs(1);
const RTO_MAX: Nanos = Nanos::from_secs(120);
/// `tcp_syn_linear_timeouts`.
const SYN_LINEAR_TIMEOUTS: u32 = 4;

/// The time after which Linux gives up a handshake (`tcp_syn_retries`).
pub const HANDSHAKE_TIMEOUT: Nanos = Nanos::from_secs(127);
/// The same for data that is not acknowledged (`tcp_retries2`).
pub const DATA_TIMEOUT: Nanos = Nanos::from_secs(924);

/// Returns a timeout after it has expired this many times in a row: "RTO <- RTO * 2" (5.5).
#[inline]
pub fn backed_off(timeout: Nanos, expiries: u32) -> Nanos {
    (timeout.min(RTO_MAX) * (1 << expiries.min(10))).min(RTO_MAX)
}

/// Returns how long a SYN waits for its answer, after this many others have had none.
pub fn syn_timeout(expiries: u32) -> Nanos {
    backed_off(RTO_INITIAL, expiries.saturating_sub(SYN_LINEAR_TIMEOUTS))
}

/// Returns the same for the answer to a SYN.
pub fn syn_ack_timeout(expiries: u32) -> Nanos {
    backed_off(RTO_INITIAL, expiries)
}

/// What a sender knows about the time of a round trip, in nanoseconds.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RoundTrips {
    pub srtt: u64,
    pub min_rtt: u64,
    /// The mean deviation, which the RFC calls RTTVAR.
    mdev: u64,
    /// What the timeout adds to `srtt`: four deviations. In Linux it rises at once, and falls only once in a round
    /// trip, towards the highest value of that round.
    margin: u64,
    highest_margin: u64,
    round_ends: u64,
}

impl RoundTrips {
    /// "When the first RTT measurement R is made, the host MUST set SRTT <- R, RTTVAR <- R/2" (2.2).
    pub fn of_first(Nanos(sample): Nanos) -> Self {
        let margin = (2 * sample).max(RTO_MIN.0);
        RoundTrips { srtt: sample, min_rtt: sample, mdev: sample / 2, margin, highest_margin: margin, round_ends: 0 }
    }

    /// Adds a later measurement (2.3).
    #[inline]
    pub fn measure(&mut self, Nanos(sample): Nanos, snd_una: u64, snd_nxt: u64) {
        // A round trip that becomes shorter is no reason for a longer timeout, so Linux gives it an eighth of the gain.
        let error = sample.abs_diff(self.srtt);
        let gain = if sample < self.srtt && error > self.mdev { 32 } else { 4 };
        self.mdev = (self.mdev * (gain - 1) + error) / gain;
        self.srtt = (self.srtt * 7 + sample) / 8;
        self.min_rtt = self.min_rtt.min(sample);

        self.highest_margin = self.highest_margin.max(4 * self.mdev);
        self.margin = self.margin.max(self.highest_margin);
        if snd_una > self.round_ends {
            self.margin -= (self.margin - self.highest_margin) / 4;
            (self.round_ends, self.highest_margin) = (snd_nxt, RTO_MIN.0);
        }
    }

    #[inline]
    pub fn rto(&self) -> Nanos {
        Nanos(self.srtt + self.margin)
    }

    /// Returns the timeout of a connection, which may have no measurement yet (2.1).
    #[inline]
    pub fn rto_of(known: Option<&RoundTrips>) -> Nanos {
        known.map_or(RTO_INITIAL, RoundTrips::rto)
    }
}
