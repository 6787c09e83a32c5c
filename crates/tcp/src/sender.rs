//! The sending end: which segment leaves next, and what acknowledgements and timers change.

use crate::rack::Rack;
use crate::round_trips::{RTO_MIN, RoundTrips, backed_off};
use crate::scoreboard::{Scoreboard, Segment, State};
use crate::window::Window;
use crate::{Ack, Block, MSS};
use splitbrain_core::node::Nanos;

/// What Linux adds to the time of a loss probe for the granularity of its timers.
const PROBE_SLACK: Nanos = Nanos::from_millis(2);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Phase {
    #[default]
    Open,
    /// Later segments have shown a loss.
    FastRecovery,
    /// The retransmission timer has expired.
    RtoRecovery,
}

/// Only one of them runs at a time (RFC 8985, section 8).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TimerKind {
    Reordering,
    LossProbe,
    Retransmission,
}

#[derive(Clone, Copy, Debug)]
struct Timer {
    kind: TimerKind,
    expires: Nanos,
}

/// A tail loss probe whose result is open.
#[derive(Clone, Copy, Debug)]
struct Probe {
    end_seq: u64,
    is_retransmission: bool,
}

/// The retransmissions since the window was last reduced.
#[derive(Clone, Copy, Debug, Default)]
struct Episode {
    first_sent_at: Option<Nanos>,
    /// Those that the receiver has not reported as duplicates.
    unrefuted: u32,
}

/// What one acknowledgement has covered for the first time.
#[derive(Default)]
struct Delivery {
    segments: u32,
    /// The time at which the oldest of them was sent, if its acknowledgement is unambiguous.
    sent_at: Option<Nanos>,
}

/// The sending end of a stream.
#[derive(Clone, Debug, Default)]
pub struct Sender {
    snd_una: u64,
    snd_nxt: u64,
    sent: Scoreboard,
    last_sent_at: Nanos,

    round_trips: Option<RoundTrips>,
    window: Window,
    rack: Rack,

    phase: Phase,
    /// The recovery ends when this offset is acknowledged.
    recovery_point: u64,
    episode: Option<Episode>,

    timer: Option<Timer>,
    /// The number of timeouts since the last measurement of a round trip.
    backoff: u32,
    must_probe: bool,
    probe: Option<Probe>,
}

impl Sender {
    /// Returns the offset of the first byte that is not acknowledged.
    #[inline]
    pub fn snd_una(&self) -> u64 {
        self.snd_una
    }

    /// Returns the offset of the first byte that was never sent.
    #[inline]
    pub fn snd_nxt(&self) -> u64 {
        self.snd_nxt
    }

    /// Returns when [`Sender::on_timer`] has work. `None` if nothing is outstanding.
    #[inline]
    pub fn deadline(&self) -> Option<Nanos> {
        self.timer.map(|timer| timer.expires)
    }

    /// Returns the retransmission timeout.
    #[inline]
    pub fn rto(&self) -> Nanos {
        backed_off(RoundTrips::rto_of(self.round_trips.as_ref()), self.backoff)
    }

    /// Adds a measurement of a round trip, such as that of the handshake.
    #[inline]
    pub fn measure(&mut self, sample: Nanos) {
        match &mut self.round_trips {
            Some(known) => known.measure(sample, self.snd_una, self.snd_nxt),
            None => self.round_trips = Some(RoundTrips::of_first(sample)),
        }
        self.backoff = 0;
    }

    /// Returns the next segment that may leave now. The stream has bytes up to the offset `end`.
    #[inline]
    pub fn next_segment(&mut self, end: u64, now: Nanos) -> Option<Block> {
        if self.must_probe {
            return self.send_probe(end, now);
        }
        if self.sent.pipe() >= self.window.cwnd {
            return None;
        }

        // NextSeg of RFC 6675: lost segments go before new ones.
        if self.sent.count(State::Lost) > 0 {
            return Some(self.send_lost(now));
        }
        (self.snd_nxt < end).then(|| self.send_new(end, now))
    }

    #[inline]
    fn send_new(&mut self, end: u64, now: Nanos) -> Block {
        if self.sent.len() == 0 {
            let (pause, known) = (now - self.last_sent_at, self.round_trips.as_ref());
            self.window.restart_after(|| pause.0 / RoundTrips::rto_of(known).0);
        }

        let bytes = Block { start: self.snd_nxt, end: end.min(self.snd_nxt + MSS) };
        self.snd_nxt = bytes.end;
        self.sent.add(bytes, now);
        self.note_sent(now);

        // New data postpones a probe, but never the timeout of the oldest segment.
        if self.may_probe() || self.timer.is_none() {
            self.start_timer(self.timeout_of_oldest(now), now);
        }
        bytes
    }

    fn send_lost(&mut self, now: Nanos) -> Block {
        let place = self.sent.first_lost().expect("the scoreboard counts one");
        let bytes = self.sent.retransmit(place, now);
        self.note_sent(now);
        if let Some(episode) = &mut self.episode {
            episode.first_sent_at.get_or_insert(now);
            episode.unrefuted += 1;
        }

        if place == 0 && self.timer.is_none_or(|timer| timer.kind != TimerKind::Reordering) {
            self.await_timeout(now + self.rto());
        }
        bytes
    }

    /// Provokes an acknowledgement that shows what is lost at the end of a flight (RFC 8985, 7.3): "a previously unsent
    /// segment" if there is one, and otherwise "the highest-sequence segment sent so far".
    fn send_probe(&mut self, end: u64, now: Nanos) -> Option<Block> {
        self.must_probe = false;
        let last = self.sent.len().checked_sub(1)?;

        let is_retransmission = self.snd_nxt >= end;
        let bytes = if is_retransmission { self.sent.retransmit(last, now) } else { self.send_new(end, now) };
        self.probe = Some(Probe { end_seq: self.snd_nxt, is_retransmission });
        self.await_timeout(now + self.rto());
        Some(bytes)
    }

    #[inline]
    fn note_sent(&mut self, now: Nanos) {
        self.last_sent_at = now;
        self.window.on_sent(self.sent.pipe(), self.sent.len() as u32, self.snd_una, self.snd_nxt);
    }

    /// Handles an acknowledgement. It may be older than an earlier one.
    #[inline]
    pub fn on_ack(&mut self, ack: &Ack, now: Nanos) {
        assert!(ack.cumulative <= self.snd_nxt, "the peer acknowledges only what was sent");
        let has_advanced = ack.cumulative > self.snd_una;
        self.snd_una = self.snd_una.max(ack.cumulative);

        // Karn's algorithm leaves out retransmitted segments. The timestamp has no such ambiguity (RFC 7323, 4.1).
        let delivery = self.take_delivery(ack, now);
        if let Some(sent_at) = delivery.sent_at.or(has_advanced.then_some(ack.echo)) {
            self.measure(now.saturating_sub(sent_at));
        }

        let is_calm = self.phase == Phase::Open && self.probe.is_none() && !ack.has_duplicate;
        if !is_calm {
            self.review_recovery(ack, has_advanced);
        }
        if has_advanced {
            self.start_timer(now + self.rto(), now);
        }

        let may_have_loss = self.phase != Phase::Open || self.sent.count(State::Sacked) > 0;
        let has_new_loss = may_have_loss && self.detect_loss(now);
        match self.phase {
            Phase::FastRecovery if delivery.segments > 0 => {
                self.window.reduce(delivery.segments, self.sent.pipe(), has_advanced && !has_new_loss);
            }
            Phase::Open | Phase::RtoRecovery if has_advanced => self.window.grow(delivery.segments),
            _ => {}
        }
    }

    /// Updates the scoreboard.
    #[inline]
    fn take_delivery(&mut self, ack: &Ack, now: Nanos) -> Delivery {
        let min_rtt = self.round_trips.map_or(0, |known| known.min_rtt);
        let (mut delivery, mut is_ambiguous) = (Delivery::default(), false);
        let mut deliver = |segment: &Segment, delivery: &mut Delivery| {
            self.rack.on_delivered(segment, min_rtt, now);
            delivery.segments += 1;
            delivery.sent_at = delivery.sent_at.or((!segment.is_retransmitted).then_some(segment.sent_at));
        };

        while let Some(segment) = self.sent.pop_before(ack.cumulative) {
            is_ambiguous |= segment.is_retransmitted;
            if segment.state != State::Sacked {
                deliver(&segment, &mut delivery);
            }
        }
        // The other segments may have waited for the retransmitted one.
        delivery.sent_at = delivery.sent_at.filter(|_| !is_ambiguous);

        if !ack.selective[0].is_empty() {
            self.sent.mark(|segment| {
                let is_new = segment.state != State::Sacked && ack.selective.iter().any(|it| it.covers(segment.bytes));
                is_new.then(|| deliver(segment, &mut delivery)).map(|()| State::Sacked)
            });
        }
        delivery
    }

    /// Ends a probe or a recovery, and takes back a reduction that was needless.
    fn review_recovery(&mut self, ack: &Ack, has_advanced: bool) {
        // A probe that has repaired a loss counts as a recovery (RFC 8985, 7.4.2).
        if let Some(probe) = self.probe.filter(|probe| ack.cumulative >= probe.end_seq) {
            if !probe.is_retransmission || ack.has_duplicate {
                self.probe = None;
            } else if ack.cumulative > probe.end_seq {
                self.window.halve_threshold();
                self.window.end_reduction();
                (self.probe, self.episode) = (None, None);
            }
        }

        if let Some(Episode { first_sent_at: Some(first_sent_at), unrefuted }) = &mut self.episode {
            *unrefuted = unrefuted.saturating_sub(ack.has_duplicate.into());

            // The first copy has caused this acknowledgement (RFC 3522), or each retransmission was a duplicate (3708).
            let was_late = self.phase != Phase::Open && has_advanced && ack.echo < *first_sent_at;
            if was_late || *unrefuted == 0 {
                self.undo_recovery();
            }
        }
        if ack.has_duplicate {
            self.rack.on_duplicate(self.snd_una, self.snd_nxt);
        }

        if self.phase != Phase::Open && self.snd_una >= self.recovery_point {
            if self.phase == Phase::FastRecovery {
                self.window.end_reduction();
            }
            self.rack.on_recovered();
            self.phase = Phase::Open;
        }
    }

    fn undo_recovery(&mut self) {
        if self.phase == Phase::FastRecovery {
            self.rack.on_reordering();
        }
        self.window.undo_reduction();
        self.sent.mark(|segment| (segment.state == State::Lost).then_some(State::InFlight));
        (self.phase, self.episode) = (Phase::Open, None);
    }

    /// Marks the segments that others have overtaken, and begins a fast recovery for them. Returns whether any is new.
    fn detect_loss(&mut self, now: Nanos) -> bool {
        let known = self.sent.count(State::Lost);
        let patience = self.rack.patience(&self.sent, self.round_trips.as_ref(), self.phase != Phase::Open);
        if let Some(expires) = self.rack.detect_loss(&mut self.sent, patience, now) {
            self.timer = Some(Timer { kind: TimerKind::Reordering, expires });
        }

        if self.phase == Phase::Open && self.sent.count(State::Lost) > 0 {
            self.begin_episode();
            (self.phase, self.recovery_point) = (Phase::FastRecovery, self.snd_nxt);
        }
        self.sent.count(State::Lost) > known
    }

    fn begin_episode(&mut self) {
        self.window.halve_threshold();
        (self.episode, self.probe) = (Some(Episode::default()), None);
    }

    /// Handles the timer, if it has expired. Returns whether it was the retransmission timer.
    pub fn on_timer(&mut self, now: Nanos) -> bool {
        let Some(Timer { kind, .. }) = self.timer.filter(|timer| timer.expires <= now) else { return false };
        match kind {
            TimerKind::Reordering => {
                let was_open = self.phase == Phase::Open;
                self.await_timeout(self.timeout_of_oldest(now));
                if self.detect_loss(now) && was_open {
                    self.window.reduce(1, self.sent.pipe(), false);
                }
            }
            // Only one probe may be outstanding, and a recovery needs none.
            TimerKind::LossProbe => {
                self.must_probe = self.probe.is_none() && self.phase == Phase::Open;
                self.await_timeout(self.timeout_of_oldest(now));
            }
            TimerKind::Retransmission => self.on_timeout(now),
        }
        kind == TimerKind::Retransmission
    }

    /// "Retransmit the earliest segment", and "back off the timer" (RFC 6298, 5.4 and 5.5). The window shrinks to that
    /// segment, so all others wait for its acknowledgement (RFC 5681, 3.1).
    fn on_timeout(&mut self, now: Nanos) {
        // The threshold is reduced only once for the same loss.
        if self.phase == Phase::Open || self.phase == Phase::RtoRecovery && self.backoff == 0 {
            self.begin_episode();
        }

        // A segment that has left a moment ago can still arrive (RFC 8985, 6.3).
        let (patience, snd_una) = (self.rack.patience(&self.sent, self.round_trips.as_ref(), true), self.snd_una);
        self.sent.mark(|segment| {
            let is_overdue = segment.state == State::InFlight && segment.sent_at + patience <= now;
            (is_overdue || segment.bytes.start == snd_una).then_some(State::Lost)
        });

        self.window.cwnd = self.sent.pipe() + 1;
        (self.phase, self.recovery_point) = (Phase::RtoRecovery, self.snd_nxt);
        (self.backoff, self.must_probe) = (self.backoff + 1, false);
        self.await_timeout(now + self.rto());
    }

    /// Forgets all congestion, and sends everything again that may be lost. No real sender can know that the time for
    /// this has come.
    pub fn start_afresh(&mut self, now: Nanos) {
        self.sent.mark(|segment| (segment.state == State::InFlight).then_some(State::Lost));
        (self.phase, self.recovery_point, self.window) = (Phase::RtoRecovery, self.snd_nxt, Window::default());
        (self.backoff, self.must_probe, self.probe, self.episode) = (0, false, None, None);
        self.start_timer(now + self.rto(), now);
    }

    #[inline]
    fn may_probe(&self) -> bool {
        self.phase == Phase::Open && self.sent.count(State::Sacked) == 0
    }

    #[inline]
    fn timeout_of_oldest(&self, now: Nanos) -> Nanos {
        self.sent.oldest().map_or(now, |oldest| (oldest.sent_at + self.rto()).max(now))
    }

    /// Starts the timer of a loss probe if one is allowed, and otherwise that of the `timeout` (RFC 8985, 7.2).
    #[inline]
    fn start_timer(&mut self, timeout: Nanos, now: Nanos) {
        match self.round_trips {
            _ if self.sent.len() == 0 => self.timer = None,
            Some(RoundTrips { srtt, .. }) if self.may_probe() => {
                // The acknowledgement of a single segment may be delayed.
                let pto = Nanos(2 * srtt) + if self.sent.len() == 1 { RTO_MIN } else { PROBE_SLACK };
                self.timer = Some(Timer { kind: TimerKind::LossProbe, expires: timeout.min(now + pto) });
            }
            _ => self.await_timeout(timeout),
        }
    }

    #[inline]
    fn await_timeout(&mut self, expires: Nanos) {
        self.timer = Some(Timer { kind: TimerKind::Retransmission, expires });
    }
}
