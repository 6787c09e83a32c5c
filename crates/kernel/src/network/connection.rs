//! One end of a TCP connection (RFC 9293), with the timeouts of Linux.
//!
//! It has flow control, but no congestion control, and no fast retransmission: a lost segment waits for the timeout.

use super::packet::{Content, Data, Packet, Segment, Tokens};
use super::socket::{Error, Settings, TcpState};
use splitbrain_core::node::Nanos;
use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;

/// The size of the buffer for each direction.
pub const BUFFER: usize = 256 << 10;
/// The maximum number of bytes in a segment on Ethernet.
const MSS: usize = 1448;
/// The later segments of a burst travel together, as with generic receive offload.
const OFFLOAD_MAX: usize = 6 * MSS;

const ACK_DELAY: Nanos = Nanos::from_millis(40);
const RTO_MIN: Nanos = Nanos::from_millis(200);
const RTO_INITIAL: Nanos = Nanos::from_secs(1);
const RTO_MAX: Nanos = Nanos::from_secs(120);
/// `tcp_syn_linear_timeouts`.
const SYN_LINEAR_TIMEOUTS: u32 = 4;

/// The times after which Linux gives up a handshake, unacknowledged data, and the peer of a closed socket.
const HANDSHAKE_TIMEOUT: Nanos = Nanos::from_secs(127);
const DATA_TIMEOUT: Nanos = Nanos::from_secs(924);
const ORPHAN_TIMEOUT: Nanos = Nanos::from_secs(60);

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    SynSent,
    SynReceived,
    /// Also the states up to LAST-ACK, which follow from the FIN of each side.
    Established,
    /// It was refused or reset, or has timed out.
    Closed,
}

#[derive(Clone)]
pub struct Connection {
    pub local: SocketAddr,
    pub remote: SocketAddr,
    pub tokens: Tokens,
    pub phase: Phase,

    /// The bytes from the offset `snd_una` on. Those before `snd_nxt` are on their way.
    pub send_buffer: VecDeque<u8>,
    snd_una: u64,
    snd_nxt: u64,
    /// The offset up to which the peer has room.
    snd_window_end: u64,
    /// Whether the program has ended its stream, and whether the peer knows that.
    pub is_fin_queued: bool,
    is_fin_acknowledged: bool,
    /// Whether this end has closed first.
    pub closes_actively: bool,

    /// The bytes before the offset `rcv_nxt` that the program has not read.
    pub receive_buffer: VecDeque<u8>,
    pub rcv_nxt: u64,
    /// The segments behind a gap.
    out_of_order: BTreeMap<u64, Vec<u8>>,
    peer_fin: Option<u64>,
    pub ignores_input: bool,
    /// The acknowledgement and the limit in the last segment.
    last_ack_sent: u64,
    last_window_end: u64,

    /// When a segment must leave even if there is no data.
    reply_due: Option<Nanos>,
    retransmission_due: Option<Nanos>,
    must_probe: bool,
    /// The number of timeouts since the last progress, and the time of that progress.
    timeouts: u32,
    waiting_since: Nanos,
    srtt: Nanos,
    /// The time of the last segment from the peer, and its stamp.
    heard_at: Nanos,
    ts_recent: Nanos,
    /// The number of keepalive probes since, and the time of the last one.
    keepalives: u64,
    last_keepalive: Nanos,
}

impl Connection {
    pub fn new(local: SocketAddr, remote: SocketAddr, tokens: Tokens, phase: Phase, now: Nanos) -> Self {
        Connection {
            local,
            remote,
            tokens,
            phase,
            send_buffer: VecDeque::new(),
            snd_una: 0,
            snd_nxt: 0,
            snd_window_end: BUFFER as u64,
            is_fin_queued: false,
            is_fin_acknowledged: false,
            closes_actively: false,
            receive_buffer: VecDeque::new(),
            rcv_nxt: 0,
            out_of_order: BTreeMap::new(),
            peer_fin: None,
            ignores_input: false,
            last_ack_sent: 0,
            last_window_end: BUFFER as u64,
            reply_due: Some(now),
            retransmission_due: None,
            must_probe: false,
            timeouts: 0,
            waiting_since: now,
            srtt: Nanos::ZERO,
            heard_at: now,
            ts_recent: Nanos::ZERO,
            keepalives: 0,
            last_keepalive: now,
        }
    }

    pub fn state(&self) -> TcpState {
        match (self.phase, self.is_fin_queued, self.has_whole_stream()) {
            (Phase::SynSent, ..) => TcpState::SynSent,
            (Phase::SynReceived, ..) => TcpState::SynReceived,
            (Phase::Closed, ..) => TcpState::Closed,
            (_, false, false) => TcpState::Established,
            (_, false, true) => TcpState::CloseWait,
            (_, true, false) if self.is_fin_acknowledged => TcpState::FinWait2,
            (_, true, false) => TcpState::FinWait1,
            (_, true, true) if self.is_fin_acknowledged => TcpState::Closed,
            (_, true, true) if self.closes_actively => TcpState::Closing,
            (_, true, true) => TcpState::LastAck,
        }
    }

    /// Ends the stream after the bytes that the program has written.
    pub fn queue_fin(&mut self) {
        self.closes_actively |= !self.is_fin_queued && !self.has_whole_stream();
        self.is_fin_queued = true;
    }

    /// Returns whether its SYN has had no answer for as long as ARP asks for a neighbour: three times in 3 s.
    pub fn has_outlasted_arp(&self) -> bool {
        self.phase == Phase::SynSent && self.timeouts >= 3
    }

    pub fn is_local(&self) -> bool {
        self.remote.ip().is_loopback() || self.remote.ip() == self.local.ip()
    }

    pub fn has_whole_stream(&self) -> bool {
        self.peer_fin == Some(self.rcv_nxt)
    }

    pub fn is_at_end(&self) -> bool {
        self.has_whole_stream() || self.ignores_input || self.phase == Phase::Closed
    }

    /// As in Linux, a full buffer must drain by a third before a writer wakes.
    pub fn is_writable(&self) -> bool {
        let has_room = self.send_buffer.len() <= BUFFER / 3 * 2;
        self.phase == Phase::Closed || (self.phase == Phase::Established && (has_room || self.is_fin_queued))
    }

    /// Returns whether the host can forget the connection after the program has closed it.
    pub fn is_done(&self) -> bool {
        self.phase == Phase::Closed || (self.is_fin_acknowledged && self.has_whole_stream() && self.reply_due.is_none())
    }

    /// Takes as many bytes as fit, and returns their number.
    pub fn write(&mut self, bytes: &[u8]) -> Result<usize, Error> {
        if self.phase == Phase::Closed || self.is_fin_queued {
            return Err(Error::BrokenPipe);
        }
        if !self.is_writable() {
            return Err(Error::WouldBlock);
        }
        let count = bytes.len().min(BUFFER - self.send_buffer.len());
        self.send_buffer.extend(&bytes[..count]);
        Ok(count)
    }

    /// Removes bytes that the program has read, and tells the peer if that frees much room.
    pub fn consume(&mut self, count: usize, now: Nanos) {
        self.receive_buffer.drain(..count);
        if self.rcv_window_end() - self.last_window_end >= BUFFER as u64 / 2 {
            self.reply_due = Some(now);
        }
    }

    fn rcv_window_end(&self) -> u64 {
        self.rcv_nxt + (BUFFER - self.receive_buffer.len()) as u64
    }

    /// Returns the offset after the last byte that the program has written.
    fn end(&self) -> u64 {
        self.snd_una + self.send_buffer.len() as u64
    }

    fn awaits_answer(&self) -> bool {
        self.phase != Phase::Established
            || !self.send_buffer.is_empty()
            || (self.is_fin_queued && !self.is_fin_acknowledged)
    }

    /// Handles a segment of this connection. An error closes it.
    pub fn on_segment(&mut self, tokens: Tokens, segment: Segment, now: Nanos) -> Result<(), Error> {
        (self.heard_at, self.keepalives) = (now, 0);
        match (segment, self.phase) {
            (Segment::Reset, Phase::SynSent) => return Err(Error::Refused),
            (Segment::Reset, _) => return Err(Error::Reset),
            (Segment::SynAck, Phase::SynSent) => {
                (self.tokens.receiver, self.phase, self.reply_due) = (tokens.sender, Phase::Established, Some(now));
                self.note_progress(now);
            }
            // The peer has not received the answer to the first copy.
            (Segment::Syn | Segment::SynAck, _) => self.reply_due = Some(now),
            (Segment::Data(data), phase) => {
                if phase == Phase::SynReceived {
                    self.phase = Phase::Established;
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
        // A window that opens ends the backoff of its probes.
        if self.snd_window_end == self.snd_una && data.limit > self.snd_una {
            self.note_progress(now);
        }
        self.snd_window_end = self.snd_window_end.max(data.limit);
        if data.acknowledged <= self.snd_una || self.is_fin_acknowledged {
            return;
        }

        assert!(data.acknowledged <= self.end() + 1, "the peer acknowledges only what was sent, and the FIN");
        self.is_fin_acknowledged = data.acknowledged > self.end();
        let count = (data.acknowledged.min(self.end()) - self.snd_una) as usize;
        self.send_buffer.drain(..count);
        self.snd_una += count as u64;
        self.snd_nxt = self.snd_nxt.max(data.acknowledged);

        // RFC 6298, section 2, with the timestamp of RFC 7323 as the sample.
        let sample = now.saturating_sub(data.echo);
        self.srtt = if self.srtt == Nanos::ZERO { sample } else { Nanos((self.srtt.0 * 7 + sample.0) / 8) };
        self.note_progress(now);
    }

    fn on_data(&mut self, data: Data, now: Nanos) {
        if data.is_probe {
            self.reply_due = Some(now);
        }
        if data.bytes.is_empty() && !data.is_fin {
            return;
        }
        let end = data.offset + data.bytes.len() as u64;
        let is_copy = end <= self.rcv_nxt;
        self.ts_recent = self.ts_recent.max(data.stamp);
        self.peer_fin = self.peer_fin.or(data.is_fin.then_some(end));

        // A retransmission can have other boundaries than the first copy.
        if self.out_of_order.get(&data.offset).is_none_or(|known| known.len() < data.bytes.len()) {
            self.out_of_order.insert(data.offset, data.bytes);
        }
        while let Some(next) = self.out_of_order.first_entry().filter(|next| *next.key() <= self.rcv_nxt) {
            let (offset, bytes) = next.remove_entry();
            let new = bytes.get((self.rcv_nxt - offset) as usize..).unwrap_or_default();
            self.receive_buffer.extend(new);
            self.rcv_nxt += new.len() as u64;
        }

        assert!(self.receive_buffer.len() <= BUFFER, "the peer stays within the window");

        // An acknowledgement waits a moment, because data in the other direction can carry it.
        let is_much = self.rcv_nxt.saturating_sub(self.last_ack_sent) >= 2 * MSS as u64;
        let due = if is_copy || is_much || data.is_fin || self.is_local() { now } else { now + ACK_DELAY };
        self.reply_due = Some(self.reply_due.map_or(due, |earlier| earlier.min(due)));
    }

    /// Returns the time of the next keepalive probe.
    fn keepalive_due(&self, settings: &Settings) -> Option<Nanos> {
        let is_watched = settings.keeps_alive && !self.awaits_answer() && !self.is_local();
        let (count, last) = (self.keepalives, self.last_keepalive);
        is_watched.then(|| if count == 0 { self.heard_at + settings.keep_idle } else { last + settings.keep_interval })
    }

    /// Returns when the connection fails unless the peer answers.
    fn failure_due(&self, settings: &Settings, is_orphan: bool) -> Option<Nanos> {
        if self.retransmission_due.is_none() {
            return is_orphan.then(|| self.heard_at.max(self.waiting_since) + ORPHAN_TIMEOUT);
        }
        let usual = if self.phase == Phase::Established { DATA_TIMEOUT } else { HANDSHAKE_TIMEOUT };

        // A peer that answers but has no room is not dead. Only `TCP_USER_TIMEOUT` gives it up (tcp(7)).
        let is_window_closed = self.snd_window_end == self.snd_una;
        let since = if is_window_closed { self.heard_at.max(self.waiting_since) } else { self.waiting_since };
        Some(settings.user_timeout.map_or(since + usual, |timeout| self.waiting_since + timeout))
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
            (self.snd_nxt, self.retransmission_due) = (self.snd_una, None);
            // The news that the peer has room again may have been lost too.
            (self.must_probe, self.reply_due) = (true, Some(now));
        }

        if has_come(self.keepalive_due(settings)) {
            if self.keepalives >= settings.keep_count {
                return Err(Error::TimedOut);
            }
            (self.keepalives, self.last_keepalive) = (self.keepalives + 1, now);
            (self.must_probe, self.reply_due) = (true, Some(now));
        }
        Ok(())
    }

    /// Adds the packets that can leave now.
    pub fn transmit(&mut self, now: Nanos, packets: &mut Vec<Packet>) {
        if self.phase == Phase::Closed {
            return;
        }
        let mut most = MSS;
        while self.phase == Phase::Established && self.can_send() {
            let start = (self.snd_nxt - self.snd_una) as usize;
            let count = (self.end().min(self.snd_window_end) - self.snd_nxt).min(most as u64) as usize;
            most = OFFLOAD_MAX;
            let bytes = self.send_buffer.range(start..start + count).copied().collect();
            let is_fin = self.is_fin_queued && self.snd_nxt + count as u64 == self.end();
            packets.push(self.data(bytes, is_fin, now));
            self.snd_nxt += count as u64 + u64::from(is_fin);
        }

        if self.reply_due.take_if(|due| *due <= now).is_some() {
            packets.push(match self.phase {
                Phase::SynSent => self.packet(Segment::Syn),
                Phase::SynReceived => self.packet(Segment::SynAck),
                Phase::Established | Phase::Closed => self.data(Vec::new(), false, now),
            });
        }

        if self.retransmission_due.is_none() && self.awaits_answer() {
            let first = if self.phase == Phase::Established { RTO_MIN + self.srtt * 2 } else { RTO_INITIAL };
            let doublings =
                self.timeouts.saturating_sub(if self.phase == Phase::SynSent { SYN_LINEAR_TIMEOUTS } else { 0 });
            self.retransmission_due = Some(now + (first * (1 << doublings.min(10))).min(RTO_MAX));
            self.waiting_since = if self.timeouts == 0 { now } else { self.waiting_since };
        }
    }

    fn can_send(&self) -> bool {
        self.snd_nxt < self.end().min(self.snd_window_end) || (self.is_fin_queued && self.snd_nxt == self.end())
    }

    fn data(&mut self, bytes: Vec<u8>, is_fin: bool, now: Nanos) -> Packet {
        (self.last_ack_sent, self.last_window_end) =
            (self.rcv_nxt + u64::from(self.has_whole_stream()), self.rcv_window_end());
        self.reply_due = None;
        let (acknowledged, limit) = (self.last_ack_sent, self.last_window_end);
        let (offset, is_probe) = (self.snd_nxt, std::mem::take(&mut self.must_probe));
        let data = Data { offset, bytes, is_fin, is_probe, acknowledged, limit, stamp: now, echo: self.ts_recent };
        self.packet(Segment::Data(data))
    }

    pub fn packet(&self, segment: Segment) -> Packet {
        Packet { from: self.local, to: self.remote, content: Content::Segment(self.tokens, segment) }
    }
}
