//! The congestion window (RFC 5681). As in Linux, it counts segments, however small they are.

/// RFC 6928.
const INITIAL_WINDOW: u32 = 10;

#[derive(Clone, Debug)]
pub(crate) struct Window {
    pub cwnd: u32,
    ssthresh: u32,
    /// The segments that were acknowledged since congestion avoidance has last added one.
    acknowledged: u32,
    usage: Usage,
    reduction: Reduction,
}

/// How much of the window the latest round trip has needed.
#[derive(Clone, Copy, Debug, Default)]
struct Usage {
    most_outstanding: u32,
    was_full: bool,
    round_ends: u64,
}

/// The latest reduction: the state before it, and the segments since.
#[derive(Clone, Copy, Debug, Default)]
struct Reduction {
    prior_cwnd: u32,
    prior_ssthresh: u32,
    prr_delivered: u32,
    prr_out: u32,
}

impl Default for Window {
    fn default() -> Self {
        let (usage, reduction) = Default::default();
        Window { cwnd: INITIAL_WINDOW, ssthresh: u32::MAX, acknowledged: 0, usage, reduction }
    }
}

impl Window {
    /// Notes a transmission, after which `pipe` of the `outstanding` segments are in the network.
    #[inline]
    pub fn on_sent(&mut self, pipe: u32, outstanding: u32, snd_una: u64, snd_nxt: u64) {
        self.reduction.prr_out = self.reduction.prr_out.saturating_add(1);

        let (usage, is_full) = (self.usage, pipe >= self.cwnd);
        if snd_una >= usage.round_ends || is_full || !usage.was_full && outstanding > usage.most_outstanding {
            self.usage = Usage { most_outstanding: outstanding, was_full: is_full, round_ends: snd_nxt };
        }
    }

    /// Slow start and congestion avoidance (3.1). A window that is not used proves nothing, and stays (RFC 7661).
    #[inline]
    pub fn grow(&mut self, mut segments: u32) {
        let is_slow_start = self.cwnd < self.ssthresh;
        let is_used = self.usage.was_full || is_slow_start && self.cwnd < 2 * self.usage.most_outstanding;
        if !is_used {
            return;
        }

        if is_slow_start {
            let added = segments.min(self.ssthresh - self.cwnd);
            self.cwnd += added;
            segments -= added;
        }

        self.acknowledged += segments;
        if self.acknowledged >= self.cwnd {
            self.acknowledged -= self.cwnd;
            self.cwnd += 1;
        }
    }

    /// Begins a reduction: the threshold becomes half of the window, and at least two segments (equation 4).
    pub fn halve_threshold(&mut self) {
        self.reduction = Reduction { prior_cwnd: self.cwnd, prior_ssthresh: self.ssthresh, ..Reduction::default() };
        (self.ssthresh, self.acknowledged) = ((self.cwnd / 2).max(2), 0);
    }

    /// Proportional rate reduction (RFC 6937): in a recovery, only a segment that arrives lets another one leave. If
    /// those are lost too, nothing is sent until the timeout. `is_safe` says that the stream has advanced without a
    /// further loss.
    pub fn reduce(&mut self, delivered: u32, pipe: u32, is_safe: bool) {
        self.reduction.prr_delivered += delivered;
        let Reduction { prior_cwnd, prr_delivered, prr_out, .. } = self.reduction;

        let sndcnt = if pipe > self.ssthresh {
            (prr_delivered * self.ssthresh).div_ceil(prior_cwnd).saturating_sub(prr_out)
        } else {
            let limit = prr_delivered.saturating_sub(prr_out).max(delivered) + u32::from(is_safe);
            limit.min(self.ssthresh - pipe)
        };

        // The first retransmission always leaves.
        self.cwnd = pipe + sndcnt.max(u32::from(prr_out == 0));
    }

    pub fn end_reduction(&mut self) {
        self.cwnd = self.ssthresh;
    }

    /// Takes back a reduction for which nothing was lost (RFC 4015).
    pub fn undo_reduction(&mut self) {
        self.cwnd = self.cwnd.max(self.reduction.prior_cwnd);
        self.ssthresh = self.ssthresh.max(self.reduction.prior_ssthresh);
    }

    /// After a pause, the window halves for each timeout that has passed, but not below the initial one (4.1).
    #[inline]
    pub fn restart_after(&mut self, timeouts: impl FnOnce() -> u64) {
        if self.cwnd > INITIAL_WINDOW {
            self.cwnd = (self.cwnd >> timeouts().min(31)).max(INITIAL_WINDOW);
        }
    }
}
