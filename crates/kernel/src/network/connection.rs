//! One end of a TCP connection (RFC 9293), with the timeouts of Linux.
//!
//! It has the handshake, the bytes and flow control. The crate `tcp` decides which bytes leave when.

use super::packet::{Content, Data, Packet, Segment, Tokens};
use super::socket::{Error, Settings, TcpState};
use splitbrain_core::node::Nanos;
use splitbrain_tcp::{
    ACK_DELAY, Block, DATA_TIMEOUT, DelayedAck, HANDSHAKE_TIMEOUT, MSS, Receiver, Sender, backed_off, syn_ack_timeout,
    syn_timeout,
};
use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;

/// The size of the buffer for each direction.
pub const BUFFER: usize = splitbrain_tcp::BUFFER as usize;
/// The later segments of a burst travel together, as with generic receive offload.
const OFFLOAD_MAX: u64 = 6 * MSS;

/// The time after which Linux gives up the peer of a closed socket.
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

    /// The bytes that the peer has not acknowledged. They begin at the offset `acknowledged`.
    pub send_buffer: VecDeque<u8>,
    acknowledged: u64,
    /// For it, the end of the stream is one more byte.
    sender: Sender,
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
    receiver: Receiver,
    /// The limit in the last segment.
    last_window_end: u64,
    delayed_ack: DelayedAck,

    /// When a segment must leave even if there is no data.
    reply_due: Option<Nanos>,
    /// When the handshake is repeated, or a peer without room is asked again.
    retry_due: Option<Nanos>,
    must_probe: bool,
    /// The number of such retries since the last progress, and the time of that progress.
    retries: u32,
    waiting_since: Nanos,
    /// The time of the last segment from the peer.
    heard_at: Nanos,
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
            acknowledged: 0,
            sender: Sender::default(),
            snd_window_end: BUFFER as u64,
            is_fin_queued: false,
            is_fin_acknowledged: false,
            closes_actively: false,
            receive_buffer: VecDeque::new(),
            rcv_nxt: 0,
            out_of_order: BTreeMap::new(),
            peer_fin: None,
            ignores_input: false,
            receiver: Receiver::default(),
            last_window_end: BUFFER as u64,
            delayed_ack: DelayedAck::default(),
            reply_due: Some(now),
            retry_due: None,
            must_probe: false,
            retries: 0,
            waiting_since: now,
            heard_at: now,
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
        self.phase == Phase::SynSent && self.retries >= 3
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
        self.acknowledged + self.send_buffer.len() as u64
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
                self.end_handshake(now);
            }
            // The peer has not received the answer to the first copy.
            (Segment::Syn | Segment::SynAck, _) => self.reply_due = Some(now),
            (Segment::Data(data), phase) => {
                if phase == Phase::SynReceived {
                    self.phase = Phase::Established;
                    self.end_handshake(now);
                }
                self.on_acknowledgement(&data, now);
                self.on_data(data, now);
            }
        }
        Ok(())
    }

    fn end_handshake(&mut self, now: Nanos) {
        // Karn's algorithm: the answer to one of several copies measures nothing.
        if self.retries == 0 {
            self.sender.measure(now - self.waiting_since);
        }
        self.note_progress(now);
    }

    fn note_progress(&mut self, now: Nanos) {
        (self.retries, self.waiting_since, self.retry_due) = (0, now, None);
    }

    fn is_window_closed(&self) -> bool {
        self.snd_window_end == self.acknowledged
    }

    fn on_acknowledgement(&mut self, Data { ack, limit, .. }: &Data, now: Nanos) {
        // A window that opens ends the backoff of its probes.
        if self.is_window_closed() && *limit > self.acknowledged {
            self.note_progress(now);
        }
        self.snd_window_end = self.snd_window_end.max(*limit);

        if ack.cumulative > self.sender.snd_una() {
            self.is_fin_acknowledged = ack.cumulative > self.end();
            let count = ack.cumulative.min(self.end()) - self.acknowledged;
            self.send_buffer.drain(..count as usize);
            self.acknowledged += count;
            self.note_progress(now);
        }
        self.sender.on_ack(ack, now);
    }

    fn on_data(&mut self, data: Data, now: Nanos) {
        if data.is_probe {
            self.reply_due = Some(now);
        }
        if data.bytes.is_empty() && !data.is_fin {
            return;
        }
        let end = data.offset + data.bytes.len() as u64;
        let arrival =
            self.receiver.on_segment(Block { start: data.offset, end: end + u64::from(data.is_fin) }, data.stamp);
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
        let may_wait = self.delayed_ack.on_data(arrival, &self.receiver, now) && !data.is_fin && !self.is_local();
        let due = if may_wait { now + ACK_DELAY } else { now };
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
        if self.retry_due.or(self.sender.deadline()).is_none() {
            return is_orphan.then(|| self.heard_at.max(self.waiting_since) + ORPHAN_TIMEOUT);
        }
        let usual = if self.phase == Phase::Established { DATA_TIMEOUT } else { HANDSHAKE_TIMEOUT };

        // A peer that answers but has no room is not dead. Only `TCP_USER_TIMEOUT` gives it up (tcp(7)).
        let since = if self.is_window_closed() { self.heard_at.max(self.waiting_since) } else { self.waiting_since };
        Some(settings.user_timeout.map_or(since + usual, |timeout| self.waiting_since + timeout))
    }

    pub fn deadline(&self, settings: &Settings, is_orphan: bool) -> Option<Nanos> {
        let times = [
            self.reply_due,
            self.retry_due,
            self.sender.deadline(),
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

        self.sender.on_timer(now);

        if has_come(self.reply_due) {
            self.delayed_ack.on_expired();
        }

        if has_come(self.retry_due) {
            (self.retries, self.retry_due) = (self.retries + 1, None);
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
        let was_waiting = self.retry_due.or(self.sender.deadline()).is_some();
        if self.phase == Phase::Established {
            self.transmit_data(now, packets);
        }

        if self.reply_due.take_if(|due| *due <= now).is_some() {
            packets.push(match self.phase {
                Phase::SynSent => self.packet(Segment::Syn),
                Phase::SynReceived => self.packet(Segment::SynAck),
                Phase::Established | Phase::Closed => {
                    let end = self.sender.snd_nxt();
                    self.data(Block { start: end, end }, now)
                }
            });
        }

        if self.sender.deadline().is_some() {
            self.retry_due = None;
        } else if self.retry_due.is_none() && self.awaits_answer() {
            let timeout = match self.phase {
                Phase::SynSent => syn_timeout(self.retries),
                Phase::SynReceived => syn_ack_timeout(self.retries),
                Phase::Established | Phase::Closed => backed_off(self.sender.rto(), self.retries),
            };
            self.retry_due = Some(now + timeout);
        }
        if !was_waiting && self.retries == 0 && self.awaits_answer() {
            self.waiting_since = now;
        }
    }

    fn transmit_data(&mut self, now: Nanos, packets: &mut Vec<Packet>) {
        let has_room_for_all = self.end() <= self.snd_window_end;
        let end = if has_room_for_all { self.end() + u64::from(self.is_fin_queued) } else { self.snd_window_end };

        let mut burst: Vec<Block> = Vec::new();
        while let Some(next) = self.sender.next_segment(end, now) {
            match &mut burst[..] {
                [_, .., last] if last.end == next.start && last.len() + next.len() <= OFFLOAD_MAX => {
                    last.end = next.end
                }
                _ => burst.push(next),
            }
        }

        if !burst.is_empty() {
            self.delayed_ack.on_data_sent(now);
        }
        packets.extend(burst.into_iter().map(|part| self.data(part, now)));
    }

    /// Returns the packet for a part of the stream, which may be empty.
    fn data(&mut self, part: Block, now: Nanos) -> Packet {
        let in_buffer = |offset: u64| (offset.min(self.end()) - self.acknowledged) as usize;
        let bytes = self.send_buffer.range(in_buffer(part.start)..in_buffer(part.end)).copied().collect();
        let is_fin = !part.is_empty() && part.end > self.end();

        (self.last_window_end, self.reply_due) = (self.rcv_window_end(), None);
        let (ack, limit) = (self.receiver.acknowledge(), self.last_window_end);
        let is_probe = std::mem::take(&mut self.must_probe);
        self.packet(Segment::Data(Data { offset: part.start, bytes, is_fin, is_probe, ack, limit, stamp: now }))
    }

    pub fn packet(&self, segment: Segment) -> Packet {
        Packet { from: self.local, to: self.remote, content: Content::Segment(self.tokens, segment) }
    }
}
