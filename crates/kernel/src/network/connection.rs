//! One end of a TCP connection (RFC 9293), with the timeouts of Linux.
//!
//! It has flow control, but no congestion control, and no fast retransmission: a lost segment waits for the timeout.

use super::packet::{Content, Data, Packet, Segment, Tokens};
use super::socket::{Error, Settings};
use splitbrain_core::node::Nanos;
use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddrV4;

/// The size of the buffer for each direction.
pub const BUFFER: usize = 256 << 10;
/// The maximum number of bytes in a segment, as with jumbo frames.
const SEGMENT_MAX: usize = 8960;

const ACK_DELAY: Nanos = Nanos::from_millis(40);
const TIMEOUT_MIN: Nanos = Nanos::from_millis(200);
const HANDSHAKE_TIMEOUT: Nanos = Nanos::from_secs(1);
/// Linux backs off to 120 s by default. A healed cluster would then seem stalled for minutes.
const TIMEOUT_MAX: Nanos = Nanos::from_secs(8);

/// The times after which Linux gives up a handshake, unacknowledged data, and the peer of a closed socket.
const HANDSHAKE_PATIENCE: Nanos = Nanos::from_secs(127);
const DATA_PATIENCE: Nanos = Nanos::from_secs(924);
const ORPHAN_PATIENCE: Nanos = Nanos::from_secs(60);

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    Connecting,
    Accepting,
    Open,
    /// It was refused or reset, or has timed out.
    Closed,
}

pub struct Connection {
    pub local: SocketAddrV4,
    pub remote: SocketAddrV4,
    pub tokens: Tokens,
    pub phase: Phase,

    /// The bytes from the offset `acknowledged` on. Those before `sent` are on their way.
    unacknowledged: VecDeque<u8>,
    acknowledged: u64,
    sent: u64,
    /// The offset up to which the peer has room.
    limit: u64,
    /// Whether the program has ended its stream, and whether the peer knows that.
    pub finishes: bool,
    has_finished: bool,

    /// The bytes before the offset `received` that the program has not read.
    pub readable: VecDeque<u8>,
    pub received: u64,
    /// The segments behind a gap.
    early: BTreeMap<u64, Vec<u8>>,
    peer_end: Option<u64>,
    pub ignores_input: bool,
    /// The acknowledgement and the limit in the last segment.
    announced: (u64, u64),

    /// When a segment must leave even if there is no data.
    reply_due: Option<Nanos>,
    retransmission_due: Option<Nanos>,
    must_probe: bool,
    /// The number of timeouts since the last progress, and the time of that progress.
    timeouts: u32,
    waiting_since: Nanos,
    round_trip: Nanos,
    /// The time of the last segment from the peer, and its stamp.
    heard_at: Nanos,
    echo: Nanos,
    /// The number of keepalive probes since, and the time of the last one.
    keepalives: (u64, Nanos),
}

impl Connection {
    pub fn new(local: SocketAddrV4, remote: SocketAddrV4, tokens: Tokens, phase: Phase, now: Nanos) -> Self {
        Connection {
            local,
            remote,
            tokens,
            phase,
            unacknowledged: VecDeque::new(),
            acknowledged: 0,
            sent: 0,
            limit: BUFFER as u64,
            finishes: false,
            has_finished: false,
            readable: VecDeque::new(),
            received: 0,
            early: BTreeMap::new(),
            peer_end: None,
            ignores_input: false,
            announced: (0, BUFFER as u64),
            reply_due: Some(now),
            retransmission_due: None,
            must_probe: false,
            timeouts: 0,
            waiting_since: now,
            round_trip: Nanos::ZERO,
            heard_at: now,
            echo: Nanos::ZERO,
            keepalives: (0, now),
        }
    }

    pub fn is_local(&self) -> bool {
        self.remote.ip().is_loopback() || self.remote.ip() == self.local.ip()
    }

    pub fn has_whole_stream(&self) -> bool {
        self.peer_end == Some(self.received)
    }

    pub fn is_at_end(&self) -> bool {
        self.has_whole_stream() || self.ignores_input || self.phase == Phase::Closed
    }

    /// As in Linux, a full buffer must drain by a third before a writer wakes.
    pub fn is_writable(&self) -> bool {
        let has_room = self.unacknowledged.len() <= BUFFER / 3 * 2;
        self.phase == Phase::Closed || (self.phase == Phase::Open && (has_room || self.finishes))
    }

    /// Returns whether the host can forget the connection after the program has closed it.
    pub fn is_done(&self) -> bool {
        self.phase == Phase::Closed || (self.has_finished && self.has_whole_stream() && self.reply_due.is_none())
    }

    /// Takes as many bytes as fit, and returns their number.
    pub fn write(&mut self, bytes: &[u8]) -> Result<usize, Error> {
        if self.phase == Phase::Closed || self.finishes {
            return Err(Error::BrokenPipe);
        }
        if !self.is_writable() {
            return Err(Error::WouldBlock);
        }
        let count = bytes.len().min(BUFFER - self.unacknowledged.len());
        self.unacknowledged.extend(&bytes[..count]);
        Ok(count)
    }

    /// Removes bytes that the program has read, and tells the peer if that frees much room.
    pub fn consume(&mut self, count: usize, now: Nanos) {
        self.readable.drain(..count);
        if self.own_limit() - self.announced.1 >= BUFFER as u64 / 2 {
            self.reply_due = Some(now);
        }
    }

    fn own_limit(&self) -> u64 {
        self.received + (BUFFER - self.readable.len()) as u64
    }

    /// Returns the offset after the last byte that the program has written.
    fn end(&self) -> u64 {
        self.acknowledged + self.unacknowledged.len() as u64
    }

    fn awaits_answer(&self) -> bool {
        self.phase != Phase::Open || !self.unacknowledged.is_empty() || (self.finishes && !self.has_finished)
    }

    /// Handles a segment of this connection. An error closes it.
    pub fn on_segment(&mut self, tokens: Tokens, segment: Segment, now: Nanos) -> Result<(), Error> {
        (self.heard_at, self.keepalives.0) = (now, 0);
        match (segment, self.phase) {
            (Segment::Reset, Phase::Connecting) => return Err(Error::Refused),
            (Segment::Reset, _) => return Err(Error::Reset),
            (Segment::SynAck, Phase::Connecting) => {
                (self.tokens.receiver, self.phase, self.reply_due) = (tokens.sender, Phase::Open, Some(now));
                self.note_progress(now);
            }
            // The peer has not received the answer to the first copy.
            (Segment::Syn | Segment::SynAck, _) => self.reply_due = Some(now),
            (Segment::Data(data), phase) => {
                if phase == Phase::Accepting {
                    self.phase = Phase::Open;
                    self.note_progress(now);
                }
                self.on_acknowledgement(&data, now);
                self.on_data(data, now);
            }
        }
        Ok(())
    }

    fn note_progress(&mut self, now: Nanos) {
        (self.timeouts, self.waiting_since, self.retransmission_due) = (0, now, None);
    }

    fn on_acknowledgement(&mut self, data: &Data, now: Nanos) {
        self.limit = self.limit.max(data.limit);
        // A peer that answers but has no room is not dead.
        if self.limit == self.acknowledged {
            self.waiting_since = now;
        }
        if data.acknowledged <= self.acknowledged || self.has_finished {
            return;
        }

        self.has_finished = data.acknowledged > self.end();
        let count = (data.acknowledged.min(self.end()) - self.acknowledged) as usize;
        self.unacknowledged.drain(..count);
        self.acknowledged += count as u64;
        self.sent = self.sent.max(data.acknowledged);

        let sample = now.saturating_sub(data.echo);
        self.round_trip =
            if self.round_trip == Nanos::ZERO { sample } else { Nanos((self.round_trip.0 * 7 + sample.0) / 8) };
        self.note_progress(now);
    }

    fn on_data(&mut self, data: Data, now: Nanos) {
        if data.is_probe {
            self.reply_due = Some(now);
        }
        if data.bytes.is_empty() && !data.is_last {
            return;
        }
        let end = data.offset + data.bytes.len() as u64;
        let is_copy = end <= self.received;
        self.echo = self.echo.max(data.stamp);
        self.peer_end = self.peer_end.or(data.is_last.then_some(end));

        // A retransmission can have other boundaries than the first copy.
        if self.early.get(&data.offset).is_none_or(|known| known.len() < data.bytes.len()) {
            self.early.insert(data.offset, data.bytes);
        }
        while let Some(next) = self.early.first_entry().filter(|next| *next.key() <= self.received) {
            let (offset, bytes) = next.remove_entry();
            let new = bytes.get((self.received - offset) as usize..).unwrap_or_default();
            self.readable.extend(new);
            self.received += new.len() as u64;
        }

        // An acknowledgement waits a moment, because data in the other direction can carry it.
        let is_much = self.received.saturating_sub(self.announced.0) >= 2 * SEGMENT_MAX as u64;
        let due = if is_copy || is_much || data.is_last || self.is_local() { now } else { now + ACK_DELAY };
        self.reply_due = Some(self.reply_due.map_or(due, |earlier| earlier.min(due)));
    }

    /// Returns the time of the next keepalive probe.
    fn keepalive_due(&self, settings: &Settings) -> Option<Nanos> {
        let is_watched = settings.keeps_alive && !self.awaits_answer() && !self.is_local();
        let (count, last) = self.keepalives;
        is_watched.then(|| if count == 0 { self.heard_at + settings.keep_idle } else { last + settings.keep_interval })
    }

    /// Returns when the connection fails unless the peer answers.
    fn failure_due(&self, settings: &Settings, is_orphan: bool) -> Option<Nanos> {
        if self.retransmission_due.is_none() {
            return is_orphan.then(|| self.heard_at.max(self.waiting_since) + ORPHAN_PATIENCE);
        }
        let usual = if self.phase == Phase::Open { DATA_PATIENCE } else { HANDSHAKE_PATIENCE };
        Some(self.waiting_since + settings.user_timeout.unwrap_or(usual))
    }

    pub fn deadline(&self, settings: &Settings, is_orphan: bool) -> Option<Nanos> {
        let times = [
            self.reply_due,
            self.retransmission_due,
            self.keepalive_due(settings),
            self.failure_due(settings, is_orphan),
        ];
        times.into_iter().flatten().min().filter(|_| self.phase != Phase::Closed)
    }

    /// Handles the timers that have expired. An error closes the connection.
    pub fn on_time(&mut self, settings: &Settings, is_orphan: bool, now: Nanos) -> Result<(), Error> {
        let has_come = |due: Option<Nanos>| due.is_some_and(|due| due <= now);
        if has_come(self.failure_due(settings, is_orphan)) {
            return Err(Error::TimedOut);
        }

        if has_come(self.retransmission_due) {
            self.timeouts += 1;
            (self.sent, self.retransmission_due) = (self.acknowledged, None);
            // The news that the peer has room again may have been lost too.
            (self.must_probe, self.reply_due) = (true, Some(now));
        }

        if has_come(self.keepalive_due(settings)) {
            if self.keepalives.0 >= settings.keep_count {
                return Err(Error::TimedOut);
            }
            self.keepalives = (self.keepalives.0 + 1, now);
            (self.must_probe, self.reply_due) = (true, Some(now));
        }
        Ok(())
    }

    /// Adds the packets that can leave now.
    pub fn transmit(&mut self, now: Nanos, packets: &mut Vec<Packet>) {
        if self.phase == Phase::Closed {
            return;
        }
        while self.phase == Phase::Open && self.can_send() {
            let start = (self.sent - self.acknowledged) as usize;
            let count = (self.end().min(self.limit) - self.sent).min(SEGMENT_MAX as u64) as usize;
            let bytes = self.unacknowledged.range(start..start + count).copied().collect();
            let is_last = self.finishes && self.sent + count as u64 == self.end();
            packets.push(self.data(bytes, is_last, now));
            self.sent += count as u64 + u64::from(is_last);
        }

        if self.reply_due.take_if(|due| *due <= now).is_some() {
            packets.push(match self.phase {
                Phase::Connecting => self.packet(Segment::Syn),
                Phase::Accepting => self.packet(Segment::SynAck),
                Phase::Open | Phase::Closed => self.data(Vec::new(), false, now),
            });
        }

        if self.retransmission_due.is_none() && self.awaits_answer() {
            let first = if self.phase == Phase::Open { TIMEOUT_MIN + self.round_trip * 2 } else { HANDSHAKE_TIMEOUT };
            self.retransmission_due = Some(now + (first * (1 << self.timeouts.min(6))).min(TIMEOUT_MAX));
            self.waiting_since = if self.timeouts == 0 { now } else { self.waiting_since };
        }
    }

    fn can_send(&self) -> bool {
        self.sent < self.end().min(self.limit) || (self.finishes && self.sent == self.end())
    }

    fn data(&mut self, bytes: Vec<u8>, is_last: bool, now: Nanos) -> Packet {
        self.announced = (self.received + u64::from(self.has_whole_stream()), self.own_limit());
        self.reply_due = None;
        let (acknowledged, limit) = self.announced;
        let (offset, is_probe) = (self.sent, std::mem::take(&mut self.must_probe));
        let data = Data { offset, bytes, is_last, is_probe, acknowledged, limit, stamp: now, echo: self.echo };
        self.packet(Segment::Data(data))
    }

    pub fn packet(&self, segment: Segment) -> Packet {
        Packet { from: self.local, to: self.remote, content: Content::Segment(self.tokens, segment) }
    }
}
